#include "cli/terminal/command_help.h"

#include <algorithm>

namespace quorate {

const CommandHelp* CommandHelp::CommandNamed(std::string_view name) const {
  for (const CommandHelp& command : commands) {
    if (std::ranges::count(command.names, name) > 0) return &command;
  }
  return nullptr;
}

const OptionHelp* CommandHelp::OptionNamed(std::string_view flag) const {
  for (const OptionHelp& option : options) {
    if (std::ranges::count(option.flags, flag) > 0) return &option;
  }
  return nullptr;
}

}  // namespace quorate
