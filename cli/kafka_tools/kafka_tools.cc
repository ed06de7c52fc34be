#include "cli/kafka_tools/kafka_tools.h"

#include <algorithm>
#include <iterator>

#include "absl/strings/ascii.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"

namespace quorate {
namespace {

// What a tool is to do is an option there, of which it takes one, wherever it stands; here it is a
// command, with options of its own.
struct Verb {
  std::string_view option;
  std::vector<std::string> words;
  bool has_value = false;  // The option then stays, and kafka_options.cc renames it.
};

struct Tool {
  std::string_view name;
  std::vector<std::string> command;
  std::vector<Verb> verbs = {};
};

const std::vector<Tool>& Tools() {
  static const auto& tools = *new std::vector<Tool>{
      {"kafka-acls", {"kafka-acls"}},
      {"kafka-broker-api-versions", {"cluster", "api-versions"}},
      {"kafka-cluster", {"cluster"}},
      {"kafka-configs", {"config"}, {{"--alter", {"set"}}, {"--describe", {"describe"}}}},
      {"kafka-console-consumer", {"consume"}},
      {"kafka-console-producer", {"produce", "--crlf"}},
      {"kafka-consumer-groups",
       {"group"},
       {{"--delete", {"delete", "--yes"}},  // Kafka's does not ask.
        {"--delete-offsets", {"delete-offsets", "--yes"}},
        {"--describe", {"describe"}},
        {"--list", {"list"}},
        {"--reset-offsets", {"reset"}},
        {"--validate-regex", {"validate-regex"}, true}}},
      {"kafka-dump-log", {"kafka-dump-log"}},
      {"kafka-features", {"kafka-features"}},
      {"kafka-metadata-quorum", {"kafka-metadata-quorum"}},
      {"kafka-metadata-shell", {"kafka-metadata-shell"}},
      {"kafka-get-offsets", {"topic", "offsets", "--kafka-output"}},
      {"kafka-reassign-partitions", {"kafka-reassign-partitions"}},
      {"kafka-server-start", {"server"}},
      {"kafka-storage", {"storage"}},
      {"kafka-topics",
       {"topic"},
       {{"--alter", {"alter"}},
        {"--create", {"create"}},
        {"--delete", {"delete", "--yes"}},
        {"--describe", {"describe"}},
        {"--list", {"list"}}}}};
  return tools;
}

const Tool* FindTool(std::string_view program) {
  program.remove_prefix(program.rfind('/') + 1);  // npos + 1 is 0
  if (program.ends_with(".sh")) program.remove_suffix(3);
  const auto at = std::find_if(Tools().begin(), Tools().end(),
                               [&](const Tool& tool) { return tool.name == program; });
  return at == Tools().end() ? nullptr : &*at;
}

// Takes the first of the tool's verbs out of `arguments`, and returns its words.
std::vector<std::string> TakeVerb(const Tool& tool, std::vector<std::string>* arguments) {
  for (auto at = arguments->begin(); at != arguments->end(); ++at) {
    const auto verb = std::find_if(tool.verbs.begin(), tool.verbs.end(), [&](const Verb& one) {
      return one.option == (one.has_value ? at->substr(0, at->find('=')) : *at);
    });
    if (verb == tool.verbs.end()) continue;
    std::vector<std::string> words = verb->words;
    words.insert(words.begin() + 1, "--kafka-output");
    if (!verb->has_value) arguments->erase(at);
    return words;
  }
  return {};
}

bool HasSubcommands(std::string_view tool) {
  return tool == "kafka-features" || tool == "kafka-metadata-quorum";
}

// Those tools take their servers before the subcommand, and ours after it. Appends it to `words`,
// and returns it.
std::string TakeSubcommand(std::vector<std::string>* arguments, std::vector<std::string>* words) {
  auto at = arguments->begin();
  // Each option before it has a value.
  while (at != arguments->end() && at->starts_with('-'))
    at += at->find('=') == std::string::npos && at + 1 != arguments->end() ? 2 : 1;
  if (at == arguments->end() || *at == "version-mapping" || *at == "feature-dependencies")
    return "";
  const std::string name = *at;
  arguments->erase(at);
  if (name == "add-controller" || name == "remove-controller") {
    words->back() = "quorum";
    words->emplace_back(name == "add-controller" ? "add-voter" : "remove-voter");
  } else {
    words->push_back(name);
  }
  return name;
}

// kafka-configs pairs its nth entity type with its nth name. Quota entities, which can have two
// parts, become --quota-entity options; a single user stays, as it may have SCRAM credentials.
void PairQuotaEntities(std::vector<std::string>* arguments) {
  std::vector<std::string> types, names, rest;
  for (size_t i = 0; i < arguments->size(); ++i) {
    const std::string& word = (*arguments)[i];
    const std::string option = word.substr(0, word.find('='));
    if (option == "--entity-type" || option == "--entity-name") {
      if (word == option && ++i == arguments->size()) return;
      const std::string value = word == option ? (*arguments)[i] : word.substr(option.size() + 1);
      option == "--entity-type" ? types.push_back(value) : names.push_back("=" + value);
    } else if (word == "--entity-default") {
      names.emplace_back(":default");
    } else if (word == "--user-defaults" || word == "--client-defaults" ||
               word == "--ip-defaults") {
      types.push_back(word.substr(2, word.rfind('-') - 2) + "s");
      names.emplace_back(":default");
    } else {
      rest.push_back(word);
    }
  }
  const auto count = [&types](const char* type) { return std::ranges::count(types, type); };
  const bool has_default_user = count("users") > 0 && std::ranges::count(names, ":default") > 0;
  if (count("clients") + count("ips") == 0 && !has_default_user) return;
  types.resize(std::max(types.size(), names.size()));
  names.resize(types.size());
  for (size_t i = 0; i < types.size(); ++i) rest.push_back("--quota-entity=" + types[i] + names[i]);
  *arguments = std::move(rest);
}

}  // namespace

bool IsKafkaTool(std::string_view program) { return FindTool(program) != nullptr; }

std::vector<std::string> NativeCommandLine(std::vector<std::string> words, ToolRemarks* remarks) {
  // As commands of ours, these two take Kafka's order of words as well.
  if (words.size() > 2 && !IsKafkaTool(words[0]) && HasSubcommands(words[1]) &&
      words[2].starts_with("--"))
    words.erase(words.begin());
  const Tool* tool = words.empty() ? nullptr : FindTool(words[0]);
  if (tool == nullptr) return words;
  std::vector<std::string> arguments(std::next(words.begin()), words.end());
  if (tool->name == "kafka-storage" || tool->name == "kafka-cluster")
    arguments = AsArgparseReads(tool->name, arguments);
  // Kafka's tools take a long option with one dash, too: -bootstrap-server.
  for (std::string& word : arguments) {
    const bool is_long = word.size() > 2 && word[0] == '-' && absl::ascii_isalpha(word[1]);
    if (is_long) word.insert(0, 1, '-');
  }
  words.resize(1);
  if (std::find(arguments.begin(), arguments.end(), "--version") != arguments.end()) {
    words.emplace_back("--version");  // Each of Kafka's tools has it; here the program does.
    return words;
  }
  if (std::erase(arguments, "--check-usage") > 0) words.emplace_back("--check-usage");
  words.insert(words.end(), tool->command.begin(), tool->command.end());
  if (tool->name == "kafka-cluster" &&
      (arguments.empty() || arguments[0].starts_with('-') || arguments[0] == "list-endpoints" ||
       arguments[0] == "unregister" || arguments[0] == "unregister-controller"))
    words.back() = "kafka-cluster";
  const std::vector<std::string> verb = TakeVerb(*tool, &arguments);
  words.insert(words.end(), verb.begin(), verb.end());
  std::string action = verb.empty() ? "" : verb[0];
  if (HasSubcommands(tool->name)) action = TakeSubcommand(&arguments, &words);
  ToolRemarks unwanted;
  arguments = TranslateKafkaOptions(tool->name, action, arguments,
                                    remarks == nullptr ? &unwanted : remarks);
  if (tool->name == "kafka-configs") PairQuotaEntities(&arguments);
  words.insert(words.end(), std::make_move_iterator(arguments.begin()),
               std::make_move_iterator(arguments.end()));
  return words;
}

int RunTranslated(const std::vector<std::string>& words,
                  int (*run)(const std::vector<std::string>&)) {
  ToolRemarks remarks;
  const std::vector<std::string> native = NativeCommandLine(words, &remarks);
  if (!remarks.refusal.empty())
    return ReportUsage(FindTool(words[0])->name, absl::InvalidArgumentError(remarks.refusal));
  for (const std::string& note : remarks.notes) SayOnStderr("note: " + note);
  return run(native);
}

}  // namespace quorate
