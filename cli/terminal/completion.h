// cli/terminal/completion.h
//
// Shell completion. The script of a shell only passes the words that were typed to
// `quorate __complete`, which prints the candidates. So a script never goes out of date.
//
// Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cli/terminal/command_help.h"

namespace quorate {

inline constexpr char kCompleteCommand[] = "__complete";

// "bash", "zsh" and "fish".
std::vector<std::string> CompletionShells();

// REQUIRES: `shell` is one of CompletionShells.
std::string CompletionScript(std::string_view shell);

// Returns a line "WORD\tEXPLANATION" for each word that can replace the last of `words`, which
// follow the program's name. Without any, the scripts complete file names.
std::string CompletionsFor(const CommandHelp& root, std::span<const std::string> words);

}  // namespace quorate
