// quorate metadata undo: takes back what one request changed, all of it or nothing.
#include <memory>
#include <set>

#include "absl/strings/str_format.h"
#include "admin/deleted_topics.h"
#include "admin/inverse.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/metadata/metadata_commands.h"
#include "cli/shared/acl_options.h"
#include "cli/shared/metadata_source.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "cli/topic/topic_options.h"
#include "client/blocking/admin_client.h"
#include "diagnosis/config_risks.h"

namespace quorate {
namespace {

struct UndoOptions {
  MetadataAddress place;
  int64_t index = -1;
  bool dry_run = false;
  bool yes = false;
  bool force = false;
};

absl::Status Undo(const UndoOptions& options) {
  Q_ASSIGN_OR_RETURN(const auto past, OpenPast(options.place));
  Q_ASSIGN_OR_RETURN(const Inverse inverse, InverseOf(past.get(), LogIndex(options.index),
                                                      OptionsToRepeat(options.place.client)));
  const int timeout_ms = options.place.client.timeout_ms;
  Q_ASSIGN_OR_RETURN(const auto client,
                     AdminClient::Connect(options.place.client.access, timeout_ms));
  Q_RETURN_IF_ERROR(ApplyInverse(*client, inverse, /*dry_run=*/true).status());
  for (const TopicToRestore& topic : inverse.topics_to_restore)
    Q_RETURN_IF_ERROR(CheckNewerTopicIsUnread(options.place.client, topic.name));
  if (!inverse.acls_to_delete.empty() && !options.force) {
    const std::set<Acl> gone(inverse.acls_to_delete.begin(), inverse.acls_to_delete.end());
    Q_RETURN_IF_ERROR(CheckOpensNothing(options.place.client,
                                        [&gone](const Acl& acl) { return gone.contains(acl); }));
  }
  for (const std::string& line : inverse.words) PrintLine(Printable(line));
  if (!inverse.acls_to_delete.empty())
    WarnAfterRemoval(options.place.client, inverse.acls_to_delete);
  if (inverse.changes_acls())
    WarnOfLostAccess(options.place.client, inverse.acls_to_create, inverse.acls_to_delete);
  if (!inverse.settings.empty() && (options.dry_run || !options.yes)) {
    Q_ASSIGN_OR_RETURN(BlockingBrokers clients, ConnectBrokers(options.place.client));
    Gaps gaps;
    for (const std::string& line :
         RecordsAtRisk(clients, inverse.Edits()).Take(options.dry_run ? CommandGaps() : &gaps))
      PrintLine("  " + Printable(line));
    for (const std::string& line : gaps) PrintLine("  not counted: " + Printable(line));
  }
  if (options.dry_run) return absl::OkStatus();
  if (!Confirmed(options.yes, "Apply these changes?")) return NotConfirmed();
  Q_ASSIGN_OR_RETURN(const auto displaced, ApplyInverse(*client, inverse, /*dry_run=*/false));
  Q_RETURN_IF_ERROR(RestoreDisplaced(*client, displaced, options.place.client));
  PrintLine(absl::StrFormat("Undid the change at offset %d", options.index));
  return absl::OkStatus();
}

}  // namespace

void RegisterMetadataUndoCommand(Command metadata) {
  auto options = std::make_shared<UndoOptions>();
  Command undo = metadata.AddCommand(
      "undo",
      "Undo one request: revert its configuration or ACL changes, topic creations or deletions");
  AddServerOptions(undo, &options->place.client);
  undo.Add("offset", &options->index,
           "Offset of the change, as `metadata log` and `metadata blame` show it")
      .Required();
  undo.AddFlag("--dry-run", &options->dry_run, "Only show what would change");
  undo.AddFlag("-y,--yes", &options->yes, "Do not ask for confirmation");
  undo.AddFlag("--force", &options->force, "Undo even if that opens a resource to all users");
  undo.OnRun([options] { return MetadataExitCode("not undone", Undo(*options)); });
  undo.Footer("Examples:\n  quorate metadata undo 12345 --dry-run\n  quorate metadata undo 12345");
}

}  // namespace quorate
