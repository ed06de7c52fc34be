#include "cli/terminal/usage.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "base/edit_distance.h"

namespace quorate {
namespace {

// Commands and options of Kafka's tools, and of others, that have another name here.
const std::map<std::string_view, std::string_view>& KnownElsewhere() {
  static const auto& names = *new std::map<std::string_view, std::string_view>{
      {"--acks", "--request-required-acks"},
      {"--broker-list", "--bootstrap-server"},
      {"--brokers", "--bootstrap-server"},
      {"--zookeeper", "--bootstrap-server"},
      {"--include", "--topic"},
      {"--whitelist", "--topic"},
      {"--create", "quorate topic create"},
      {"--delete", "quorate topic delete"},
      {"--describe", "quorate topic describe"},
      {"--list", "quorate topic list"},
      {"help", "quorate help"},
      {"version", "quorate version"},
      {"kafka-configs", "quorate config"},
      {"kafka-console-consumer", "quorate consume"},
      {"kafka-console-producer", "quorate produce"},
      {"kafka-consumer-groups", "quorate group"},
      {"kafka-delegation-tokens", "quorate token"},
      {"kafka-get-offsets", "quorate topic offsets"},

      {"kafka-server-start", "quorate server"},
      {"kafka-storage", "quorate storage"},
      {"kafka-topics", "quorate topic"}};
  return names;
}

bool IsOption(std::string_view word) { return word.size() > 1 && word[0] == '-'; }

// A word that begins another one is near to it, however much is missing.
std::optional<std::string> Nearest(const std::string& word, const std::vector<std::string>& names) {
  std::optional<std::string> best;
  size_t least = std::max<size_t>(word.size() / 3, 1) + 1;
  for (const std::string& name : names) {
    const bool begins = word.size() > 3 && absl::StartsWith(name, word);
    const size_t distance = begins ? 1 : EditDistance(word, name, least);
    if (distance >= least) continue;
    least = distance;
    best = name;
  }
  return best;
}

std::string WithNearest(std::string text, const std::string& word,
                        const std::vector<std::string>& names) {
  std::string_view name = word;
  if (name.ends_with(".sh")) name.remove_suffix(3);
  const auto elsewhere = KnownElsewhere().find(name);
  if (elsewhere != KnownElsewhere().end() &&
      (!IsOption(elsewhere->second) ||
       std::find(names.begin(), names.end(), elsewhere->second) != names.end())) {
    return absl::StrFormat("%s; here it is %s", text, elsewhere->second);
  }
  if (const auto nearest = Nearest(word, names)) return text + "; the nearest is " + *nearest;
  return text;
}

std::string UnknownOption(const std::vector<NamedCommand>& chain, const NamedCommand& where,
                          const std::string& word) {
  const std::string name = word.substr(0, word.find('='));
  const NamedCommand& command = chain.back();
  const bool is_elsewhere =
      &where != &command &&
      std::find(command.options.begin(), command.options.end(), name) != command.options.end();
  if (is_elsewhere) return absl::StrFormat("%s belongs behind '%s'", name, PathOf(chain));
  return WithNearest(absl::StrFormat("there is no option %s", name), name, command.options);
}

}  // namespace

std::string PathOf(const std::vector<NamedCommand>& chain) {
  std::string path;
  for (const NamedCommand& command : chain) path += (path.empty() ? "" : " ") + command.name;
  return path;
}

std::string AboutLeftOver(const std::vector<NamedCommand>& chain) {
  for (const NamedCommand& command : chain) {
    const std::vector<std::string>& words = command.left_over;
    if (words.empty()) continue;
    // Behind an unknown option its value is left over too.
    const auto option = std::find_if(words.begin(), words.end(), IsOption);
    if (option != words.end()) return UnknownOption(chain, command, *option);
    const std::string& word = words.front();
    if (command.commands.empty()) return absl::StrFormat("'%s' is one word too many", word);
    return WithNearest(absl::StrFormat("there is no command '%s'", word), word, command.commands);
  }
  return "";
}

}  // namespace quorate
