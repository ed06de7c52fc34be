#include "cli/terminal/completion.h"

#include <algorithm>
#include <cstddef>

#include "base/check.h"

namespace quorate {
namespace {

constexpr char kBashCompletion[] = R"sh(# Completion of quorate for bash.
_quorate() {
  mapfile -t COMPREPLY < <("${1/#\~/$HOME}" __complete "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)
  COMPREPLY=("${COMPREPLY[@]%%$'\t'*}")
}
complete -o default -F _quorate quorate
)sh";

constexpr char kZshCompletion[] = R"sh(#compdef quorate
_quorate() {
  local -a candidates
  candidates=(${(f)"$(${~words[1]} __complete "${(@)words[2,CURRENT]}" 2>/dev/null)"})
  candidates=("${(@)candidates/$'\t'/:}")
  if (( $#candidates )); then _describe quorate candidates; else _files; fi
}
if [[ $funcstack[1] == _quorate ]]; then _quorate "$@"; else compdef _quorate quorate; fi
)sh";

constexpr char kFishCompletion[] = R"sh(# Completion of quorate for fish.
function __quorate_candidates
    set -l words (commandline -opc)
    set -l current (commandline -ct)
    $words[1] __complete $words[2..] "$current" 2>/dev/null | string match '*'
end
complete -c quorate -f -n '__quorate_candidates >/dev/null' -a '(__quorate_candidates)'
)sh";

// Where the words before the last one have led.
struct TypedWords {
  const CommandHelp* command = nullptr;
  const OptionHelp* awaits_value = nullptr;
  size_t arguments = 0;
  bool is_other_program = false;  // after --
};

TypedWords FollowWords(const CommandHelp& root, std::span<const std::string> words) {
  TypedWords typed{.command = &root};
  if (!words.empty() && words.front() == "help") words = words.subspan(1);
  for (const std::string& word : words) {
    if (word == "--") typed.is_other_program = true;
    if (typed.awaits_value != nullptr) {
      if (word != "=") typed.awaits_value = nullptr;  // bash splits --output=json into three words.
    } else if (word.starts_with('-')) {
      const OptionHelp* const option = typed.command->OptionNamed(word);
      const bool has_value = option != nullptr && option->value != OptionHelp::Value::kNone;
      if (has_value) typed.awaits_value = option;
    } else if (const CommandHelp* const below = typed.command->CommandNamed(word)) {
      typed = {.command = below, .is_other_program = typed.is_other_program};
    } else {
      ++typed.arguments;
    }
  }
  return typed;
}

// Returns null if the command takes fewer arguments.
const OptionHelp* ArgumentAt(const CommandHelp& command, size_t index) {
  for (const OptionHelp& option : command.options) {
    if (!option.argument.empty() && index-- == 0) return &option;
  }
  return nullptr;
}

}  // namespace

std::vector<std::string> CompletionShells() { return {"bash", "zsh", "fish"}; }

std::string CompletionScript(std::string_view shell) {
  if (shell == "bash") return kBashCompletion;
  if (shell == "zsh") return kZshCompletion;
  QCHECK(shell == "fish");
  return kFishCompletion;
}

std::string CompletionsFor(const CommandHelp& root, std::span<const std::string> words) {
  if (words.empty()) return "";
  const TypedWords typed = FollowWords(root, words.first(words.size() - 1));
  if (typed.is_other_program) return "";
  const std::string& begun = words.back();
  std::string lines;
  const auto offer = [&](const std::string& word, const std::string& explanation) {
    if (word.starts_with(begun)) lines += word + "\t" + explanation + "\n";
  };
  if (typed.awaits_value == nullptr && begun.starts_with('-')) {
    for (const OptionHelp& option : typed.command->options) {
      for (const std::string& flag : option.flags) {
        if (flag.starts_with("--")) offer(flag, option.sentence);
      }
    }
    return lines;
  }
  const OptionHelp* const valued = typed.awaits_value != nullptr
                                       ? typed.awaits_value
                                       : ArgumentAt(*typed.command, typed.arguments);
  if (valued != nullptr) {
    for (const std::string& choice : valued->choices) offer(choice, "");
  }
  if (typed.awaits_value == nullptr && typed.arguments == 0) {
    for (const CommandHelp& below : typed.command->commands) {
      offer(below.names.front(), below.sentence);
    }
  }
  return lines;
}

}  // namespace quorate
