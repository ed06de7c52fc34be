#include "cli/terminal/help_page.h"

#include <algorithm>
#include <array>
#include <map>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "cli/terminal/text.h"

namespace quorate {
namespace {

constexpr size_t kHelpWidthMax = 100;
constexpr size_t kHelpWidthMin = 40;
// Explanations start in this column. On a narrow terminal they start below their names instead.
constexpr size_t kExplanationColumn = 28;
constexpr size_t kNarrowHelpWidth = 64;
constexpr size_t kNarrowExplanationColumn = 6;
constexpr size_t kInlineChoicesMax = 24;  // characters
// A line of a footer that is at least this long was broken by its author for lack of room.
constexpr size_t kBrokenLineMin = 80;

// Appends the words of `text` to `line`, and continues on lines with `indent` blanks.
std::string WrapWords(std::string line, std::string_view text, size_t indent, size_t width) {
  std::string lines;
  bool has_word = false;
  for (const auto& word : absl::StrSplit(std::string(text), ' ', absl::SkipEmpty())) {
    const std::string next(word);
    if (has_word && DisplayWidth(line) + 1 + DisplayWidth(next) > width) {
      lines += line + "\n";
      line.assign(indent, ' ');
    } else if (has_word) {
      line += ' ';
    }
    line += next;
    has_word = true;
  }
  absl::StripTrailingAsciiWhitespace(&line);
  return lines + line + "\n";
}

std::string HelpEntry(const std::string& names, const std::string& explanation, size_t width) {
  const size_t column = width < kNarrowHelpWidth ? kNarrowExplanationColumn : kExplanationColumn;
  std::string line = "  " + names;
  std::string above;
  if (line.size() + 2 > column) {
    above = WrapWords("  ", names, 4, width);
    if (explanation.empty()) return above;
    line.clear();
  }
  line.resize(column, ' ');
  return above + WrapWords(line, explanation, column, width);
}

// Wraps the prose of an introduction or a footer. Indented lines are list items or commands.
std::string WrapFreeText(const std::string& text, size_t width) {
  const std::vector<std::string> lines = absl::StrSplit(text, '\n');
  std::string wrapped;
  bool is_example = false;
  for (size_t i = 0; i < lines.size(); ++i) {
    std::string line = lines[i];
    const size_t indent = std::min(line.find_first_not_of(' '), line.size());
    if (indent == 0) is_example = line.starts_with("Example");
    if (DisplayWidth(line) <= width || (indent > 0 && is_example) ||
        line.substr(indent).starts_with("quorate ")) {
      wrapped += line + "\n";
      continue;
    }
    while (indent == 0 && lines[i].size() >= kBrokenLineMin && !lines[i].ends_with('.') &&
           i + 1 < lines.size() && !lines[i + 1].empty() && !lines[i + 1].starts_with(' ') &&
           !lines[i + 1].starts_with("Example")) {
      line += " " + lines[++i];
    }
    wrapped += WrapWords(std::string(indent, ' '), line, indent == 0 ? 0 : indent + 2, width);
  }
  return wrapped;
}

// What stands for the value of an option: its choices, N, or the last word of its name.
std::string PlaceholderOf(const OptionHelp& option) {
  if (!option.argument.empty()) return absl::AsciiStrToUpper(option.argument);
  const std::string choices = absl::StrJoin(option.choices, "|");
  if (!choices.empty() && choices.size() <= kInlineChoicesMax) return choices;
  if (option.value == OptionHelp::Value::kInteger) return "N";
  if (option.value == OptionHelp::Value::kNumber) return "NUMBER";
  const std::string& flag = option.flags.back();
  if (flag == "--command-config" || flag.ends_with(".config")) return "FILE";
  const std::string word = flag.substr(flag.find_last_of("-.") + 1);
  constexpr auto kNoNouns = std::to_array<std::string_view>(
      {"accept", "after",  "at",    "before", "by",     "every",  "for",   "from",
       "keep",   "listen", "match", "kafka",  "only",   "set",    "since", "skip",
       "to",     "trip",   "until", "watch",  "within", "without"});
  return std::ranges::count(kNoNouns, word) > 0 ? "VALUE" : absl::AsciiStrToUpper(word);
}

// "-p, --partitions N", or "TOPIC, --topic TOPIC" for a value that needs no flag.
std::string SpellingsOf(const OptionHelp& option) {
  std::string flags = absl::StrJoin(option.flags, ", ");
  if (option.value == OptionHelp::Value::kNone) return flags;
  const std::string placeholder = PlaceholderOf(option);
  if (flags.empty()) return placeholder;
  return (option.argument.empty() ? "" : placeholder + ", ") + flags + " " + placeholder;
}

std::string ExplanationOf(const OptionHelp& option) {
  std::vector<std::string> notes;
  if (option.is_required) notes.emplace_back("required");
  if (!option.choices.empty() && PlaceholderOf(option) != absl::StrJoin(option.choices, "|")) {
    notes.push_back("one of " + absl::StrJoin(option.choices, ", "));
  }
  if (!option.range.empty()) notes.push_back(option.range);
  if (!option.default_value.empty()) notes.push_back("default: " + option.default_value);
  if (!option.needs.empty()) notes.push_back("needs " + absl::StrJoin(option.needs, " and "));
  if (!option.excludes.empty()) notes.push_back("not with " + absl::StrJoin(option.excludes, ", "));
  if (notes.empty()) return option.sentence;
  return option.sentence + " [" + absl::StrJoin(notes, "; ") + "]";
}

std::string UsageOf(const CommandHelp& command) {
  std::string usage = command.path + " [OPTIONS]";
  for (const OptionHelp& option : command.options) {
    if (option.argument.empty()) continue;
    const std::string word = PlaceholderOf(option) + (option.is_repeatable ? "..." : "");
    usage += option.is_required ? " " + word : " [" + word + "]";
  }
  if (command.takes_rest) usage += " [-- COMMAND...]";
  if (!command.commands.empty()) usage += command.needs_command ? " COMMAND" : " [COMMAND]";
  return usage;
}

std::string CommandSections(const CommandHelp& command, size_t width) {
  const auto entry = [width](const CommandHelp& one) {
    return HelpEntry(absl::StrJoin(one.names, ", "), one.sentence, width);
  };
  std::string sections;
  for (const CommandHelp& one : command.commands) {
    const auto has_it = [&one](const CommandGroup& group) {
      return std::ranges::count(group.names, one.names.front()) > 0;
    };
    if (std::ranges::any_of(command.groups, has_it)) continue;
    sections += (sections.empty() ? "\nCommands:\n" : "") + entry(one);
  }
  for (const CommandGroup& group : command.groups) {
    sections += "\n" + WrapWords("", group.heading + ":", 0, width);
    for (const std::string& name : group.names) sections += entry(*command.CommandNamed(name));
  }
  return sections;
}

std::string OptionSections(const CommandHelp& command, size_t width) {
  std::string arguments;
  std::string options;
  std::string about_help;
  std::map<std::string, std::string> apart;
  for (const OptionHelp& option : command.options) {
    const bool is_help = !option.flags.empty() && option.flags.back().starts_with("--help");
    std::string& section = !option.argument.empty()  ? arguments
                           : !option.heading.empty() ? apart[option.heading]
                           : is_help                 ? about_help
                                                     : options;
    section += HelpEntry(SpellingsOf(option), ExplanationOf(option), width);
  }
  std::string sections = arguments.empty() ? "" : "\nArguments:\n" + arguments;
  sections += "\nOptions:\n" + options + about_help;
  for (const auto& [heading, entries] : apart) {
    sections.append("\n").append(heading).append(":\n").append(entries);
  }
  return sections;
}

}  // namespace

std::string HelpPage(const CommandHelp& command, size_t terminal_width) {
  const size_t width = terminal_width == 0
                           ? kHelpWidthMax
                           : std::clamp(terminal_width, kHelpWidthMin, kHelpWidthMax);
  std::string page = WrapWords("", command.sentence, 0, width);
  if (!command.introduction.empty()) page += "\n" + WrapFreeText(command.introduction, width);
  page += "\n" + WrapWords("Usage: ", UsageOf(command), 7, width);
  page += CommandSections(command, width) + OptionSections(command, width);
  if (!command.footer.empty()) page += "\n" + WrapFreeText(command.footer, width);
  return page;
}

std::string AllHelpPages(const CommandHelp& command, size_t terminal_width) {
  std::string pages = HelpPage(command, terminal_width);
  for (const CommandHelp& below : command.commands) {
    pages += "\n\n" + AllHelpPages(below, terminal_width);
  }
  return pages;
}

}  // namespace quorate
