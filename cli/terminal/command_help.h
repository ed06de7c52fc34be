// cli/terminal/command_help.h
//
// CommandHelp: what a command takes, as a value that does not depend on the parser. Help pages
// (help_page.h) and shell completion (completion.h) are made from it.
//
// Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace quorate {

// An option, an argument, or a value that can be given as either.
struct OptionHelp {
  enum class Value { kNone, kText, kInteger, kNumber };

  std::string argument;            // "topic" if the value can stand without a flag; else empty
  std::vector<std::string> flags;  // "-p", "--partitions"
  std::string sentence;
  std::string heading;  // empty: with the ordinary arguments or options
  Value value = Value::kNone;
  std::vector<std::string> choices;  // empty: any value
  std::string range;                 // "1 to 9"
  std::string default_value;
  bool is_required = false;
  bool is_repeatable = false;
  std::vector<std::string> needs;  // flags
  std::vector<std::string> excludes;
};

// Commands that the help lists together.
struct CommandGroup {
  std::string heading;
  std::vector<std::string> names;
};

// A command with all commands below it.
struct CommandHelp {
  std::string path;                // "quorate topic create"
  std::vector<std::string> names;  // its name, then its aliases
  std::string sentence;
  std::string introduction;  // before the usage
  std::string footer;        // after the options
  std::vector<OptionHelp> options;
  std::vector<CommandHelp> commands;
  std::vector<CommandGroup> groups;  // of `commands`; those in none are listed first
  bool needs_command = false;        // it does nothing by itself
  bool takes_rest = false;           // see Command::TakeRest

  // Return null if there is none.
  const CommandHelp* CommandNamed(std::string_view name) const;
  const OptionHelp* OptionNamed(std::string_view flag) const;
};

}  // namespace quorate
