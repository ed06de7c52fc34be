#include "cli/kafka_tools/kafka_options.h"

#include <map>

#include "absl/strings/str_format.h"

namespace quorate {
namespace {

// What becomes of one option.
struct KafkaOptionRule {
  // Each says what `text` is.
  enum Action {
    kRename,             // the native name
    kDefault,            // the value if none follows
    kClientProperty,     // its key; as in Kafka, the option overrides the property
    kFormatterProperty,  // likewise
    kEntityName,         // the entity type
    kOnlyClass,          // the one Java class that is built in
    kIdleFlag,           // why it has no effect
    kIdleValue,          // likewise
    kRefuse,             // the reason and the alternative
  };
  std::string_view tool;  // without "kafka-"; empty: all
  std::string_view option;
  Action action;
  std::string_view text;
  std::string_view verb = {};  // empty: all
};

const std::vector<KafkaOptionRule>& KafkaOptionRules() {
  using enum KafkaOptionRule::Action;
  constexpr std::string_view kProducer = "console-producer", kConsumer = "console-consumer",
                             kGroups = "consumer-groups";
  constexpr std::string_view kControllers =
      "controllers only describe the quorum and the features; use --bootstrap-server";
  constexpr std::string_view kLevels =
      "a new cluster has fixed feature levels; use kafka-features describe";
  constexpr std::string_view kIndexCheck =
      "indexes are checked with their log; use quorate log check DIRECTORY";
  constexpr std::string_view kJavaDecoders =
      "that decoder is a Java class; use Apache Kafka's tool, which reads these segments";
  constexpr std::string_view kOtherAction = "it belongs to another action";
  static const auto& rules = *new std::vector<KafkaOptionRule>{
      {"cluster", "-b", kRename, "--bootstrap-server"},
      {"cluster", "-c", kRename, "--command-config"},
      {"cluster", "--config", kRename, "--command-config"},
      {"cluster", "-C", kRefuse, kControllers},
      {"configs", "--user", kEntityName, "users"},
      {"configs", "--all", kIdleFlag, kOtherAction, "set"},
      {"configs", "--force", kIdleFlag, "the tool never asks"},
      {"configs", "--client", kEntityName, "clients"},
      {"configs", "--ip", kEntityName, "ips"},
      {"configs", "--broker-logger", kRefuse, "there are no Log4j loggers; use quorate why"},
      {"configs", "--client-metrics", kRefuse, "clients cannot push metrics; use /metrics"},
      {"configs", "--group", kEntityName, "groups"},
      {kConsumer, "--timeout-ms", kRename, "--idle-ms"},
      {kConsumer, "--key-deserializer", kFormatterProperty, "key.deserializer"},
      {kConsumer, "--value-deserializer", kFormatterProperty, "value.deserializer"},
      {kConsumer, "--enable-systest-events", kRefuse, "it is for Kafka's tests; use the exit code"},
      {kProducer, "--compression-codec", kDefault, "gzip"},
      {kProducer, "--line-reader", kOnlyClass, "LineMessageReader"},
      {kProducer, "--batch-size", kClientProperty, "batch.size"},
      {kProducer, "--max-block-ms", kClientProperty, "max.block.ms"},
      {kProducer, "--max-memory-bytes", kClientProperty, "buffer.memory"},
      {kProducer, "--max-partition-memory-bytes", kClientProperty, "batch.size"},
      {kProducer, "--message-send-max-retries", kClientProperty, "retries"},
      {kProducer, "--metadata-expiry-ms", kClientProperty, "topic.metadata.refresh.interval.ms"},
      {kProducer, "--request-required-acks", kClientProperty, "acks"},
      {kProducer, "--request-timeout-ms", kClientProperty, "request.timeout.ms"},
      {kProducer, "--retry-backoff-ms", kClientProperty, "retry.backoff.ms"},
      {kProducer, "--socket-buffer-size", kClientProperty, "send.buffer.bytes"},
      {kProducer, "--timeout", kClientProperty, "linger.ms"},
      {kGroups, "--timeout", kRename, "--timeout-ms"},
      {kGroups, "--state", kDefault, "all", "list"},
      {kGroups, "--type", kDefault, "all", "list"},
      {kGroups, "--all-groups", kIdleFlag, kOtherAction, "list"},
      {kGroups, "--verbose", kIdleFlag, kOtherAction, "list"},
      {kGroups, "--all-topics", kIdleFlag, kOtherAction, "describe"},
      {kGroups, "--execute", kRename, "--yes", "delete"},
      {kGroups, "--execute", kRename, "--yes", "delete-offsets"},
      {kGroups, "--validate-regex", kRename, "--pattern"},
      {"reassign-partitions", "--broker-list", kRename, "--broker-list"},
      {"server-start", "--daemon", kRefuse, "a node runs in the foreground; use systemd or nohup"},
      {"storage", "feature-dependencies", kRefuse, kLevels},
      {"storage", "version-mapping", kRefuse, kLevels},
      {"topics", "--exclude-internal", kIdleFlag, "patterns skip internal topics", "alter"},
      {"topics", "--exclude-internal", kIdleFlag, "patterns skip internal topics", "delete"},
      {"topics", "--partition-size-limit-per-response", kIdleValue, "the page size is fixed"},
      {"dump-log", "--index-sanity-check", kRefuse, kIndexCheck},
      {"dump-log", "--verify-index-only", kRefuse, kIndexCheck},
      {"dump-log", "--max-message-size", kIdleValue, "batches of any size are read"},
      {"dump-log", "--key-decoder-class", kRefuse, kJavaDecoders},
      {"dump-log", "--value-decoder-class", kRefuse, kJavaDecoders},
      {"dump-log", "--remote-log-metadata-decoder", kRefuse, kJavaDecoders},
      {"dump-log", "--share-group-state-decoder", kRefuse, kJavaDecoders},
      {"features", "--bootstrap-controller", kRename, "--bootstrap-controller"},
      {"features", "--node-id", kRefuse,
       "each node describes itself; use that node as --bootstrap-server"},
      {"features", "version-mapping", kRefuse, kLevels},
      {"features", "feature-dependencies", kRefuse, kLevels},
      {"metadata-quorum", "--bootstrap-controller", kRename, "--bootstrap-controller", "describe"},
      {"metadata-quorum", "--bootstrap-controller", kRename, "--controllers"},
      {"metadata-quorum", "--command-config", kRename, "--config", "add-controller"},
      {"metadata-quorum", "-i", kRename, "--id"},
      {"metadata-quorum", "--controller-id", kRename, "--id"},
      {"metadata-quorum", "-d", kRename, "--directory-id"},
      {"metadata-quorum", "--controller-directory-id", kRename, "--directory-id"},
      {"metadata-quorum", "--unregister", kIdleFlag, "a removed voter leaves no registration"},
      {"", "--bootstrap-controller", kRefuse, kControllers},
      {"", "--broker-list", kRename, "--bootstrap-server"},
  };
  return rules;
}

// The first rule that applies, or nullptr.
const KafkaOptionRule* FindKafkaOptionRule(std::string_view tool, std::string_view verb,
                                           std::string_view option) {
  tool.remove_prefix(tool.find('-') + 1);
  for (const KafkaOptionRule& rule : KafkaOptionRules()) {
    if (rule.option == option && (rule.tool.empty() || rule.tool == tool) &&
        (rule.verb.empty() || rule.verb == verb))
      return &rule;
  }
  return nullptr;
}

// The value of the option at `*at`, after "=" or in the next word, to which `*at` then moves.
std::string TakeOptionValue(const std::vector<std::string>& arguments, size_t* at) {
  const std::string& word = arguments[*at];
  if (const size_t equals = word.find('='); equals != std::string::npos)
    return word.substr(equals + 1);
  const bool follows = *at + 1 < arguments.size() && !arguments[*at + 1].starts_with("--");
  return follows ? arguments[++*at] : "";
}

// An option of a tool that parses with argparse4j.
struct ArgparseOption {
  std::string_view tool;
  char letter;
  std::string_view name;
  bool has_value;
};
constexpr ArgparseOption kArgparseOptions[] = {
    {"kafka-storage", 'c', "--config", true},
    {"kafka-storage", 't', "--cluster-id", true},
    {"kafka-storage", 'S', "--add-scram", true},
    {"kafka-storage", 'g', "--ignore-formatted", false},
    {"kafka-storage", 'r', "--release-version", true},
    {"kafka-storage", 'f', "--feature", true},
    {"kafka-storage", 's', "--standalone", false},
    {"kafka-storage", 'N', "--no-initial-controllers", false},
    {"kafka-storage", 'I', "--initial-controllers", true},
    {"kafka-cluster", 'b', "--bootstrap-server", true},
    {"kafka-cluster", 'C', "--bootstrap-controller", true},
    {"kafka-cluster", 'c', "--command-config", true},
    {"kafka-cluster", 'i', "--id", true},
};

// The one option of `tool` that `name` is or begins, or nullptr.
const ArgparseOption* FindArgparseOption(std::string_view tool, std::string_view name) {
  const ArgparseOption* found = nullptr;
  for (const ArgparseOption& option : kArgparseOptions) {
    if (option.tool != tool) continue;
    if (name.size() == 2 ? name[1] != option.letter : !option.name.starts_with(name)) continue;
    if (found != nullptr) return nullptr;
    found = &option;
  }
  return found;
}

}  // namespace

std::vector<std::string> AsArgparseReads(std::string_view tool,
                                         const std::vector<std::string>& arguments) {
  std::vector<std::string> words;
  bool is_value = false;
  for (const std::string& word : arguments) {
    const std::string name = word.substr(0, word.find('='));
    const bool is_option = !is_value && name.size() >= 2 && name[0] == '-';
    const bool is_short = is_option && name[1] != '-';
    // A long option may have one dash: -cluster-id.
    const ArgparseOption* option = is_option && name.size() > 2
                                       ? FindArgparseOption(tool, is_short ? "-" + name : name)
                                       : nullptr;
    std::string value = word.substr(name.size());
    if (option == nullptr && is_short) {
      option = FindArgparseOption(tool, word.substr(0, 2));
      if (name.size() > 2) value = "=" + word.substr(2);
      if (option != nullptr && !option->has_value && !value.empty()) option = nullptr;
    }
    is_value = option != nullptr && option->has_value && value.empty();
    const bool stays = option == nullptr || word.size() == 2;
    words.push_back(stays ? word : std::string(option->name) + value);
  }
  return words;
}

std::vector<std::string> TranslateKafkaOptions(std::string_view tool, std::string_view verb,
                                               const std::vector<std::string>& arguments,
                                               ToolRemarks* remarks) {
  using enum KafkaOptionRule::Action;
  std::vector<std::string> words;
  std::map<const KafkaOptionRule*, std::string> properties;  // A later rule wins.
  for (size_t i = 0; i < arguments.size() && remarks->refusal.empty(); ++i) {
    const std::string& word = arguments[i];
    const std::string name = word.substr(0, word.find('='));
    const KafkaOptionRule* const rule = FindKafkaOptionRule(tool, verb, name);
    if (rule == nullptr) {
      words.push_back(word);
      continue;
    }
    const std::string text(rule->text);
    const auto value = [&] {
      std::string taken = TakeOptionValue(arguments, &i);
      if (taken.empty()) remarks->refusal = name + " needs a value";
      return taken;
    };
    switch (rule->action) {
      case kRename:
        words.push_back(text + word.substr(name.size()));
        break;
      case kDefault:
        words.push_back(word);
        if (word == name && (i + 1 == arguments.size() || arguments[i + 1].starts_with('-')))
          words.back() += "=" + text;
        break;
      case kClientProperty:
        properties[rule] = absl::StrFormat("--command-property=%s=%s", text, value());
        break;
      case kFormatterProperty:
        properties[rule] = absl::StrFormat("--property=%s=%s", text, value());
        break;
      case kEntityName:
        words.insert(words.end(), {"--entity-type=" + text, "--entity-name=" + value()});
        break;
      case kOnlyClass:
        if (const std::string path = value(); path.substr(path.find_last_of(".$") + 1) != text)
          remarks->refusal = absl::StrFormat(
              "%s is not supported with a custom class; use %s with --reader-property", name, text);
        break;
      case kIdleValue:
        value();
        [[fallthrough]];
      case kIdleFlag:
        remarks->notes.push_back(absl::StrFormat("%s has no effect: %s", name, text));
        break;
      case kRefuse:
        remarks->refusal = absl::StrFormat("%s is not supported: %s", name, text);
        break;
    }
  }
  for (const auto& [rule, property] : properties) words.push_back(property);
  return words;
}

}  // namespace quorate
