// cli/terminal/help_page.h
//
// The help page of a command:
//
//   Create a topic
//
//   Usage: quorate topic create [OPTIONS] TOPIC
//
//   Arguments:
//     TOPIC, --topic TOPIC      Its name (required)
//
//   Options:
//     -p, --partitions N        How many partitions (1 to 9; default: 3)
//
// deploy/packager/help_text.py reads this layout.
//
// Pure.
#pragma once

#include <cstddef>
#include <string>

#include "cli/terminal/command_help.h"

namespace quorate {

// `terminal_width`: in columns; 0 for a pipe. Lines wrap there, or at 100 columns if that is less.
// Example commands are never wrapped, so that they run as printed.
std::string HelpPage(const CommandHelp& command, size_t terminal_width);

// The pages of `command` and of all commands below it.
std::string AllHelpPages(const CommandHelp& command, size_t terminal_width);

}  // namespace quorate
