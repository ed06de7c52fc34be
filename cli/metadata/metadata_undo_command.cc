// quorate metadata undo: takes back what one request changed, all of it or nothing.
#include <memory>

#include "admin/inverse.h"
#include "base/status_macros.h"
#include "cli/config/described_configs.h"
#include "cli/metadata/metadata_commands.h"
#include "cli/metadata/metadata_source.h"
#include "cli/terminal/output.h"
#include "cli/terminal/text.h"
#include "cli/topic/deleted_topics.h"
#include "client/blocking/admin_client.h"
#include "history/metadata_past.h"
#include "proto/kafka/messages/delete_topics.h"
#include "proto/kafka/messages/incremental_alter_configs.h"

namespace quorate {
namespace {

struct UndoOptions {
  MetadataAddress place;
  int64_t index = -1;
  bool dry_run = false;
  bool yes = false;
};

absl::Status ApplySettings(AdminClient& client, const std::vector<OldSetting>& settings,
                           bool dry_run, int timeout_ms) {
  kafka::IncrementalAlterConfigsRequest request = RequestToSet(settings);
  request.validate_only = dry_run;
  return ChangeConfigs(client, request, timeout_ms);
}

absl::Status DeleteTopics(AdminClient& client, const std::vector<std::string>& topics,
                          int timeout_ms) {
  kafka::DeleteTopicsRequest request;
  request.timeout_ms = timeout_ms;
  for (const std::string& topic : topics) request.topics.emplace_back().name = topic;
  Q_ASSIGN_OR_RETURN(const auto answer, client.Call(request, timeout_ms + 1000));
  for (const auto& result : answer.responses) Q_RETURN_IF_ERROR(CheckCode(result.error_code));
  return absl::OkStatus();
}

absl::Status Undo(const UndoOptions& options) {
  Q_ASSIGN_OR_RETURN(const auto past, OpenPast(options.place));
  Q_ASSIGN_OR_RETURN(const Inverse inverse, InverseOf(past.get(), LogIndex(options.index)));
  for (const std::string& line : inverse.words) PrintLine(Printable(line));
  const int timeout_ms = options.place.client.timeout_ms;
  Q_ASSIGN_OR_RETURN(const auto client,
                     AdminClient::Connect(options.place.client.access, timeout_ms));
  if (!inverse.settings.empty()) {
    Q_RETURN_IF_ERROR(ApplySettings(*client, inverse.settings, /*dry_run=*/true, timeout_ms));
  }
  std::vector<TopicToRestore> to_restore;
  for (const auto& [name, id] : inverse.topics_to_restore) to_restore.push_back({name, id});
  if (!to_restore.empty()) {
    Q_RETURN_IF_ERROR(RestoreTopics(*client, to_restore, /*dry_run=*/true, timeout_ms).status());
  }
  if (options.dry_run) return absl::OkStatus();
  if (!Confirmed(options.yes, "Do that?")) return NotConfirmed();
  if (!inverse.settings.empty()) {
    Q_RETURN_IF_ERROR(ApplySettings(*client, inverse.settings, /*dry_run=*/false, timeout_ms));
  }
  if (!inverse.topics_to_delete.empty()) {
    Q_RETURN_IF_ERROR(DeleteTopics(*client, inverse.topics_to_delete, timeout_ms));
  }
  if (!to_restore.empty()) {
    Q_ASSIGN_OR_RETURN(const std::vector<DisplacedTopic> displaced,
                       RestoreTopics(*client, to_restore, /*dry_run=*/false, timeout_ms));
    Q_RETURN_IF_ERROR(RestoreDisplaced(*client, displaced, options.place.client));
  }
  PrintLine("Done");
  return absl::OkStatus();
}

}  // namespace

void RegisterMetadataUndoCommand(Command metadata) {
  auto options = std::make_shared<UndoOptions>();
  Command undo = metadata.AddCommand(
      "undo", "Take back what one request changed: settings, and topics that it made or deleted");
  AddServerOptions(undo, &options->place.client);
  undo.Add("index", &options->index, "A record of it, as `metadata blame` shows them").Required();
  undo.AddFlag("--dry-run", &options->dry_run, "Only show what would change");
  undo.AddFlag("-y,--yes", &options->yes, "Do not ask");
  undo.OnRun([options] { return MetadataExitCode("not taken back", Undo(*options)); });
  undo.Footer("Examples:\n  quorate metadata undo 12345 --dry-run\n  quorate metadata undo 12345");
}

}  // namespace quorate
