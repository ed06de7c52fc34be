// quorate metadata shell
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/metadata/metadata_commands.h"
#include "cli/metadata/metadata_shell.h"
#include "cli/shared/metadata_source.h"
#include "cli/terminal/line_editor.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "history/metadata_past.h"

namespace quorate {
namespace {

// Returns the exit code of the last line, as shells do.
int RunShell(const MetadataAddress& place, bool takes_kafka_paths,
             const std::vector<std::string>& command) {
  // What is wrong with the place belongs before the first line.
  const absl::StatusOr<std::shared_ptr<MetadataPast>> past = OpenPast(place);
  if (!past.ok()) return MetadataExitCode("metadata shell", past.status());
  MetadataShell shell(place, takes_kafka_paths);
  if (!place.directory.empty()) {
    (*past)->EndAtDamage();
    IgnoreError((*past)->WalkTo(std::nullopt, RecordFocus()).status(), "each line reports it");
    if (!(*past)->damage().ok())
      SayOnStderr(Printable(absl::StrFormat("warning: %s", (*past)->damage().message())));
  }
  if (!command.empty()) {
    const int code =
        shell.Run(absl::StrJoin(command, " ", [](std::string* out, const std::string& word) {
          const char quote = word.find('"') == std::string::npos ? '"' : '\'';
          *out += quote + word + quote;
        }));
    return (*past)->damage().ok() ? code : +kExitProblemsFound;
  }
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
  shell.OnRun([place] { return RunShell(*place, /*takes_kafka_paths=*/false, {}); });
  shell.Footer(
      "Examples:\n  quorate metadata shell /var/lib/quorate/data\n"
      "  echo 'cat brokers' | quorate metadata shell");
}

void RegisterKafkaMetadataShell(Command app) {
  const auto place = std::make_shared<MetadataAddress>();
  const auto words = std::make_shared<std::vector<std::string>>();
  Command shell =
      app.AddCommand("kafka-metadata-shell",
                     "Browse a metadata snapshot, with the flags and paths of Kafka's tool");
  shell.Add("-s,--snapshot", &place->directory, "A snapshot, a segment or a log directory")
      .Required();
  shell.TakeRest(words.get(), "");
  shell.OnRun([place, words] { return RunShell(*place, /*takes_kafka_paths=*/true, *words); });
}

}  // namespace quorate
