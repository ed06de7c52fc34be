#include "cli/terminal/command_line.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <limits>
#include <set>
#include <span>
#include <sstream>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/check.h"
#include "cli/terminal/completion.h"
#include "cli/terminal/help_page.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/terminal/terminal.h"
#include "cli/terminal/text.h"
#include "cli/terminal/usage.h"
#include "security/login/hide_secrets.h"

namespace quorate {
namespace {

std::vector<std::string> CommandsOf(const CLI::App& app) {
  std::vector<std::string> names;
  for (const CLI::App* command : app.get_subcommands([](const CLI::App*) { return true; })) {
    names.push_back(command->get_name());
  }
  return names;
}

NamedCommand Named(const CLI::App& app) {
  NamedCommand named{app.get_name(), {}, CommandsOf(app), app.remaining()};
  for (const CLI::Option* option : app.get_options()) {
    for (const std::string& name : option->get_lnames()) named.options.push_back("--" + name);
  }
  return named;
}

// About an option that was given more often than it can be.
std::string AboutRepeated(const CLI::App& command) {
  for (const CLI::Option* option : command.get_options()) {
    if (option->get_items_expected_max() != 1 || option->results().size() < 2) continue;
    return absl::StrFormat("%s takes one value, and got %d: %s", option->get_name(),
                           option->results().size(), absl::StrJoin(option->results(), ", "));
  }
  return "";
}

// In one or two lines, or the help where that says more.
std::string ExplainParseError(const CLI::App& app, const CLI::ParseError& error) {
  // The command that was meant, as far as it was understood, and the way to it.
  const CLI::App* command = &app;
  std::vector<NamedCommand> chain = {Named(app)};
  while (!command->get_subcommands().empty()) {
    command = command->get_subcommands().front();
    chain.push_back(Named(*command));
  }
  std::string why;
  // A value that does not fit is named by the library; a word that is missing may be there under a
  // name that is not known.
  const bool missing = dynamic_cast<const CLI::RequiredError*>(&error) != nullptr;
  if (missing || dynamic_cast<const CLI::ExtrasError*>(&error) != nullptr) {
    why = AboutLeftOver(chain);
  } else if (dynamic_cast<const CLI::ArgumentMismatch*>(&error) != nullptr) {
    why = AboutRepeated(*command);
  }
  // Nothing is wrong with it but that it is no command yet: what can follow helps most.
  if (why.empty() && missing && !chain.back().commands.empty()) return app.help();
  const std::string path = PathOf(chain);
  return absl::StrFormat("error: %s: %s\n  next  %s --help\n", path,
                         Printable(HideSecrets(why.empty() ? error.what() : why)), path);
}

// CLI11 takes `--topic=` for `--topic` with the next word, `--all=` for `--all`, and `[]` for no
// word.
void MakeEmptyValuesExplicit(const CLI::App& command, std::vector<std::string>* words) {
  for (auto word = words->begin(); word != words->end() && *word != "--"; ++word) {
    if (word->starts_with('[') && word->find_first_not_of("[,]") == std::string::npos &&
        word->ends_with(']'))
      throw CLI::ValidationError(*word, "an empty list is no value");
    if (!word->starts_with("--") || !word->ends_with('=')) continue;
    const CLI::Option* const option =
        command.get_option_no_throw(word->substr(0, word->size() - 1));
    if (option == nullptr) continue;
    if (option->get_items_expected_max() == 0)
      throw CLI::ValidationError(*word, "the value is empty");
    word->pop_back();
    word = words->insert(word + 1, "");
  }
}

// With an empty variable, `--topic $T --deny` would name a topic and leave out the flag.
void RejectOptionsAsValues(const CLI::App& command, const std::vector<std::string>& words) {
  const auto option_of = [&command](const std::string& word) {
    return word.starts_with('-') ? command.get_option_no_throw(word) : nullptr;
  };
  for (size_t i = 0; i + 1 < words.size() && words[i] != "--"; ++i) {
    const CLI::Option* const option = option_of(words[i]);
    const std::string& next = words[i + 1];
    if (option != nullptr && option->get_items_expected_min() > 0 && next.starts_with("--") &&
        option_of(next.substr(0, next.find('='))) != nullptr)
      throw CLI::ValidationError(
          words[i], "the value is missing; one that is the name of an option needs `=` before it");
  }
}

// Kafka's tools take -t=ID for -t ID. CLI11 would keep the equals sign in the value.
void SplitShortOptions(const CLI::App& command, std::vector<std::string>* words) {
  const auto takes_value = [&command](const std::string& word) {
    const CLI::Option* const option =
        word.starts_with('-') ? command.get_option_no_throw(word) : nullptr;
    return option != nullptr && option->get_items_expected_min() > 0;
  };
  for (auto word = words->begin(); word != words->end() && *word != "--"; ++word) {
    if (word->size() > 2 && (*word)[2] == '=' && takes_value(word->substr(0, 2))) {
      const std::string value = word->substr(3);
      word->resize(2);
      word = words->insert(word + 1, value);
    } else if (takes_value(*word) && word + 1 != words->end()) {
      ++word;
    }
  }
}

// A script may append the servers to a suggested command that has them already.
void DropRepeatedServers(std::vector<std::string>* words) {
  const auto first = std::ranges::find(*words, "--bootstrap-server");
  if (words->end() - first < 4) return;
  const auto second = std::search(first + 2, words->end(), first, first + 2);
  if (second != words->end()) words->erase(second, second + 2);
}

// CLI11 gives what follows a -- to the command above the one that takes the rest: that one begins
// with its first word anyway.
void PrepareWords(const CLI::App& app, std::vector<std::string>* words) {
  const CLI::App* command = &app;
  auto word = words->begin();
  if (word != words->end() && *word == "--check-usage") ++word;
  for (; word != words->end(); ++word) {
    const auto below =
        command->get_subcommands([&](const CLI::App* one) { return one->check_name(*word); });
    if (below.empty()) break;
    command = below.front();
  }
  const auto mark = std::find(word, words->end(), "--");
  if (command->get_prefix_command() && mark != words->end()) words->erase(mark);
  if (command->get_prefix_command()) return;
  RejectOptionsAsValues(*command, *words);
  SplitShortOptions(*command, words);
  DropRepeatedServers(words);
  MakeEmptyValuesExplicit(*command, words);
}

std::vector<std::string> SortedNames(const std::set<CLI::Option*>& options) {
  std::vector<std::string> names;
  for (const CLI::Option* const option : options) names.push_back(option->get_name());
  std::ranges::sort(names);
  return names;
}

}  // namespace

Option Option::Required() {
  option_->required();
  return *this;
}

Option Option::OnlyTrue() {
  option_->disable_flag_override();
  return *this;
}

Option Option::ShowDefault() {
  option_->capture_default_str();
  return *this;
}

Option Option::Describe(const std::string& sentence) {
  option_->description(sentence);
  return *this;
}

Option Option::OneOf(const std::vector<std::string>& values) {
  option_->check(CLI::IsMember(values));
  help_->choices = values;
  return *this;
}

Option Option::Between(int least, int most) {
  option_->check(CLI::Range(least, most));
  help_->range = most == std::numeric_limits<int>::max() ? absl::StrFormat("at least %d", least)
                                                         : absl::StrFormat("%d to %d", least, most);
  return *this;
}

Option Option::Check(const ValueCheck& check) {
  option_->check(CLI::Validator(
      [complaint = check.complaint](const std::string& value) { return complaint(value); },
      check.range));
  if (!check.range.empty()) help_->range = check.range;
  return *this;
}

Option Option::SplitAt(char delimiter) {
  option_->delimiter(delimiter);
  return *this;
}

Option Option::TakesWords() {
  option_->allow_extra_args(true);
  return *this;
}

Option Option::Needs(Option other) {
  option_->needs(other.option_);
  return *this;
}

Option Option::Excludes(Option other) {
  option_->excludes(other.option_);
  return *this;
}

bool Option::given() const { return option_->count() > 0; }

std::string Option::Give(const std::vector<std::string>& values) {
  try {
    option_->add_result(values);
    option_->run_callback();
  } catch (const CLI::Error& error) {
    return error.what();
  }
  return "";
}

Command Command::AddCommand(const std::string& name, const std::string& sentence) {
  app_->require_subcommand(1);
  return Command(app_->add_subcommand(name, sentence), line_);
}

Command Command::Alias(const std::string& name) {
  app_->alias(name);
  return *this;
}

template <typename Value>
Option Command::Add(const std::string& names, Value* value, const std::string& sentence) {
  // Otherwise what follows is swallowed: `-c a=1 orders` is a config and a topic.
  CLI::Option* const option = app_->add_option(names, *value, sentence)->allow_extra_args(false);
  if constexpr (std::is_integral_v<Value>) {
    option->transform([](std::string text) {  // The library would read 010 as octal.
      const size_t at = text.starts_with('-') || text.starts_with('+');
      while (text[at] == '0' && text[at + 1] >= '0' && text[at + 1] <= '9') text.erase(at, 1);
      return text;
    });
  }
  OptionHelp* const help = &line_->option_help_[option];
  help->value = std::is_integral_v<Value>         ? OptionHelp::Value::kInteger
                : std::is_floating_point_v<Value> ? OptionHelp::Value::kNumber
                                                  : OptionHelp::Value::kText;
  help->is_repeatable = std::is_same_v<Value, std::vector<std::string>>;
  return Option(option, help);
}
template Option Command::Add(const std::string&, std::string*, const std::string&);
template Option Command::Add(const std::string&, int*, const std::string&);
template Option Command::Add(const std::string&, int64_t*, const std::string&);
template Option Command::Add(const std::string&, uint64_t*, const std::string&);
template Option Command::Add(const std::string&, double*, const std::string&);
template Option Command::Add(const std::string&, std::vector<std::string>*, const std::string&);

Option Command::AddFlag(const std::string& names, bool* value, const std::string& sentence) {
  CLI::Option* const option = app_->add_flag(names, *value, sentence);
  return Option(option, &line_->option_help_[option]);
}

Option Command::Get(const std::string& name) const {
  CLI::Option* const option = app_->get_option(name);
  return Option(option, &line_->option_help_[option]);
}

std::vector<std::string> Command::OptionNames() const {
  std::vector<std::string> names;
  for (const CLI::Option* const option : app_->get_options())
    names.insert(names.end(), option->get_lnames().begin(), option->get_lnames().end());
  return names;
}

Command Command::Sibling(const std::string& name) const {
  return Command(app_->get_parent()->get_subcommand(name), line_);
}

void Command::RequireIf(Option option, std::function<bool()> needed) {
  app_->parse_complete_callback([option, needed = std::move(needed)] {
    const std::vector<std::string>& values = option.option_->results();
    const bool says_nothing =
        std::all_of(values.begin(), values.end(), [](const std::string& v) { return v.empty(); });
    if (says_nothing && needed()) throw CLI::RequiredError(option.option_->get_name());
  });
}

void Command::TakeRest(std::vector<std::string>* words, const std::string& name) {
  app_->prefix_command();
  app_->parse_complete_callback([app = app_, words, name] {
    *words = app->remaining();
    if (words->empty() && !name.empty()) throw CLI::RequiredError(name);
    if (!words->empty() && words->front().starts_with('-')) throw CLI::ExtrasError(*words);
  });
}

void Command::Footer(const std::string& text) { app_->footer(text); }

void Command::OnRun(std::function<int()> run) {
  if (!app_->get_subcommands({}).empty()) app_->require_subcommand(0, 1);
  app_->callback([app = app_, run = std::move(run), line = line_] {
    if (!app->get_subcommands().empty() || line->only_checks_) return;
    const auto prepare = line->before_run_.find(app);
    line->exit_code_ = prepare == line->before_run_.end() ? +kExitDone : prepare->second();
    if (line->exit_code_ == kExitDone) line->exit_code_ = run();
  });
}

void Command::BeforeRun(std::function<int()> prepare) {
  std::function<int()>& all = line_->before_run_[app_];
  if (!all) {
    all = std::move(prepare);
    return;
  }
  all = [first = std::move(all), then = std::move(prepare)] {
    const int code = first();
    return code == 0 ? then() : code;
  };
}

CommandLine::CommandLine(const std::string& name, const std::string& sentence,
                         const std::string& version)
    : app_(std::make_unique<CLI::App>(sentence, name)) {
  app_->formatter_fn([this](const CLI::App* command, const std::string&, CLI::AppFormatMode mode) {
    const auto format = mode == CLI::AppFormatMode::All ? AllHelpPages : HelpPage;
    return format(Describe(*command), TerminalWidth());
  });
  app_->set_help_flag("-h,--help", "Show this help");
  app_->set_version_flag("--version", version, "Print the version");
  app_->set_help_all_flag("--help-all", "Also show the help of the commands below this one");
  app_->add_flag("--check-usage", only_checks_,
                 "Only check the command line that follows; run nothing");
}

CommandLine::~CommandLine() = default;

void CommandLine::RejectEmptyValues(const std::string& path, std::vector<std::string> except) {
  CLI::App* command = app_.get();
  std::istringstream names(path);
  for (std::string name; names >> name;) command = command->get_subcommand(name);
  except.insert(except.end(), {"--command-config", "--bootstrap-server"});
  for (CLI::Option* option : command->get_options()) {
    const auto is_it = [option](const std::string& name) { return option->check_name(name); };
    if (option->get_items_expected_max() == 0 || std::ranges::any_of(except, is_it)) continue;
    option->check(
        [](const std::string& value) { return value.empty() ? "the value is empty" : ""; });
  }
}

void CommandLine::GroupCommands(const std::string& heading, const std::vector<std::string>& names) {
  const std::vector<std::string> known = CommandsOf(*app_);
  for (const std::string& name : names) QCHECK(std::ranges::count(known, name) == 1);
  groups_.push_back({heading, names});
}

void CommandLine::GroupOptions(const std::string& heading, const std::vector<std::string>& flags) {
  for (const std::string& flag : flags) heading_of_flag_[flag] = heading;
}

OptionHelp CommandLine::Describe(const CLI::Option& option) const {
  const auto known = option_help_.find(&option);
  OptionHelp help = known == option_help_.end() ? OptionHelp() : known->second;
  if (option.get_positional()) help.argument = option.get_name(/*positional=*/true);
  for (const std::string& name : option.get_snames()) help.flags.push_back("-" + name);
  for (const std::string& name : option.get_lnames()) help.flags.push_back("--" + name);
  for (const std::string& flag : help.flags) {
    if (heading_of_flag_.contains(flag)) help.heading = heading_of_flag_.at(flag);
  }
  help.sentence = option.get_description();
  help.default_value = option.get_default_str();
  help.is_required = option.get_required();
  help.needs = SortedNames(option.get_needs());
  help.excludes = SortedNames(option.get_excludes());
  return help;
}

CommandHelp CommandLine::Describe(const CLI::App& command) const {
  CommandHelp help;
  help.path = command.get_name();
  for (const CLI::App* above = command.get_parent(); above != nullptr; above = above->get_parent())
    help.path = above->get_name() + " " + help.path;
  help.names = command.get_aliases();
  help.names.insert(help.names.begin(), command.get_name());
  help.sentence = command.get_description();
  help.footer = command.get_footer();
  help.needs_command = command.get_require_subcommand_min() > 0;
  help.takes_rest = command.get_prefix_command();
  for (const CLI::Option* const option : command.get_options())
    help.options.push_back(Describe(*option));
  for (const CLI::App* const below : command.get_subcommands({}))
    help.commands.push_back(Describe(*below));
  if (&command == app_.get()) {
    help.introduction = introduction_;
    help.groups = groups_;
  }
  return help;
}

CommandHelp CommandLine::Describe() const { return Describe(*app_); }

int CommandLine::Run(std::vector<std::string> words) {
  if (words.size() > 1 && words[1] == kCompleteCommand) {
    Print(CompletionsFor(Describe(), std::span(words).subspan(2)));
    return kExitDone;
  }
  try {
    // CLI11 takes the arguments alone, the last one first.
    if (!words.empty()) words.erase(words.begin());
    PrepareWords(*app_, &words);
    std::reverse(words.begin(), words.end());
    app_->parse(std::move(words));
  } catch (const CLI::ParseError& error) {
    // Help and version are "errors" of CLI11 with exit code 0; the rest is wrong usage.
    if (error.get_exit_code() == 0) {
      std::ostringstream text;
      app_->exit(error, text, text);
      Print(text.str());
      return kExitDone;
    }
    std::fputs(ExplainParseError(*app_, error).c_str(), stderr);
    return kExitUsage;
  }
  return exit_code_;
}

}  // namespace quorate
