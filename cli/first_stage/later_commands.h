// cli/first_stage/later_commands.h
//
// The commands that only the complete binary has.
//
// Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/terminal/command_line.h"

namespace quorate {

// Adds their names and sentences, for the first page of the help, completion and "did you mean".
void RegisterLaterCommands(Command app);

// Returns what `words`, from the program's name on, need of the complete binary: "quorate chaos",
// for example. Nothing if the first stage can respond exactly as the complete binary does.
std::optional<std::string> LaterCommandIn(const std::vector<std::string>& words);

}  // namespace quorate
