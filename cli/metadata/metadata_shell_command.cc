// quorate metadata shell
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "cli/metadata/metadata_commands.h"
#include "cli/metadata/metadata_shell.h"
#include "cli/metadata/metadata_source.h"
#include "cli/terminal/line_editor.h"
#include "cli/terminal/terminal.h"
#include "history/metadata_past.h"

namespace quorate {
namespace {

// Returns the exit code of the last line, as shells do.
int RunShell(const MetadataAddress& place) {
  // What is wrong with the place, or to be said of it, belongs before the first line.
  const absl::Status status = OpenPast(place).status();
  if (!status.ok()) return MetadataExitCode("metadata shell", status);
  MetadataShell shell(place);
  LineEditor lines([&shell](std::string_view before, std::string_view word) {
    return shell.Complete(before, word);
  });
  int code = kExitDone;
  while (!shell.ended()) {
    const std::optional<std::string> line = lines.Next(shell.Prompt());
    if (!line) break;
    code = shell.Run(*line);
  }
  return code;
}

}  // namespace

void RegisterMetadataShellCommand(Command metadata) {
  auto place = std::make_shared<MetadataAddress>();
  Command shell = metadata.AddCommand(
      "shell", "Browse the metadata and its history: ls, cd, cat, blame, diff, log, at");
  AddMetadataAddress(shell, place.get());
  shell.OnRun([place] { return RunShell(*place); });
  shell.Footer(
      "Examples:\n  quorate metadata shell /var/lib/quorate/data\n"
      "  echo 'cat brokers' | quorate metadata shell");
}

}  // namespace quorate
