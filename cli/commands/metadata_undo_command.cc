// quorate metadata undo: takes back what one request changed, all of it or nothing.
#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "cli/commands/deleted_topics.h"
#include "cli/commands/metadata_commands.h"
#include "cli/commands/metadata_source.h"
#include "cli/terminal/output.h"
#include "cli/terminal/text.h"
#include "cluster/admin_client.h"
#include "history/metadata_past.h"
#include "history/state_parts.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/delete_topics.h"
#include "proto/kafka/messages/incremental_alter_configs.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

constexpr int8_t kSet = 0;
constexpr int8_t kUnset = 1;

struct UndoOptions {
  MetadataAddress place;
  int64_t index = -1;
  bool dry_run = false;
  bool yes = false;
};

// A setting to go back to.
struct OldSetting {
  StatePath path;                    // configs/topics/orders/retention.ms
  std::optional<std::string> value;  // none: it was not set
};

struct Inverse {
  std::vector<OldSetting> settings;
  std::vector<std::string> topics_to_delete;
  std::vector<TopicToRestore> topics_to_restore;
  std::vector<std::string> words;
};

absl::Status Refusal(const std::string& why) { return absl::FailedPreconditionError(why); }

// What takes `change` back. ERRORS: kFailedPrecondition: nothing does.
absl::Status Add(const PartChange& change, Inverse* inverse) {
  const std::vector<std::string>& parts = change.path.parts();
  const std::string name = change.path.ToShortString();
  if (parts[0] == "configs" && parts.size() == 4) {
    OldSetting old{change.path, std::nullopt};
    for (const FieldChange& field : change.fields) {
      if (change.kind == PartChange::Kind::kRemoved) old.value = ToString(field.now.value);
      if (field.before) old.value = ToString(*field.before);
    }
    inverse->words.push_back(old.value ? absl::StrFormat("%s: set to %s again", name, *old.value)
                                       : absl::StrFormat("%s: not set any more", name));
    inverse->settings.push_back(std::move(old));
    return absl::OkStatus();
  }
  if (parts[0] == "topics" && parts.size() == 2) {
    if (change.kind == PartChange::Kind::kCreated) {
      inverse->topics_to_delete.push_back(parts[1]);
      inverse->words.push_back(absl::StrFormat("%s: deleted, with all its records", name));
      return absl::OkStatus();
    }
    if (change.kind == PartChange::Kind::kRemoved) {
      const auto id = std::find_if(change.fields.begin(), change.fields.end(),
                                   [](const FieldChange& f) { return f.now.name == "topic_id"; });
      const auto uuid =
          id == change.fields.end() ? std::nullopt : Uuid::Parse(ToString(id->now.value));
      if (!uuid) return absl::InternalError("a topic without an id");
      inverse->topics_to_restore.push_back({parts[1], *uuid});
      inverse->words.push_back(absl::StrFormat("%s: comes back, with its records", name));
      return absl::OkStatus();
    }
    return Refusal(absl::StrFormat("%s: partitions cannot be taken away again", name));
  }
  if (parts[0] == "acl" || parts[0] == "user_credential") {
    return Refusal(absl::StrFormat(
        "%s: rights and users are changed by quorate acl and quorate user alone", name));
  }
  return Refusal(absl::StrFormat("%s: nobody asked for that change, the cluster made it (%s)", name,
                                 InWords(change)));
}

// Whether all that is to be taken back is still as the change left it; else names who changed it.
absl::Status CheckUntouched(MetadataPast* past, LogIndex behind, const PartChange& change) {
  Q_ASSIGN_OR_RETURN(PastWalk walk, past->From(behind, RecordFocus(change.path)));
  Q_RETURN_IF_ERROR(walk.GoTo(behind));
  return walk.GoTo(std::nullopt, [&](const PastChange& later) {
    for (const PartChange& one : ChangesIn(later.before, later.after, later.delta, change.path)) {
      if (one.path != change.path) continue;
      return Refusal(absl::StrFormat("record %d changed %s since (%s): take that back first",
                                     later.records.front().value(), change.path.ToShortString(),
                                     InWords(one)));
    }
    return absl::OkStatus();
  });
}

// Whether `change` is part of what happens when a topic among `changes` comes or goes.
bool GoesWithATopic(const PartChange& change, const std::vector<PartChange>& changes) {
  const std::vector<std::string>& parts = change.path.parts();
  return std::any_of(changes.begin(), changes.end(), [&](const PartChange& other) {
    const std::vector<std::string>& topic = other.path.parts();
    if (other.kind == PartChange::Kind::kChanged || topic.size() != 2 || topic[0] != "topics" ||
        other.path == change.path) {
      return false;
    }
    const bool settings = parts.size() == 4 && parts[1] == "topics" && parts[2] == topic[1];
    return other.path.Covers(change.path) || settings || parts[0] == "deleted_topic" ||
           parts[0] == "feature_level";
  });
}

absl::StatusOr<Inverse> InverseOf(MetadataPast* past, LogIndex index) {
  Q_ASSIGN_OR_RETURN(PastWalk walk, past->From(index, RecordFocus(StatePath())));
  Q_RETURN_IF_ERROR(walk.GoTo(index));
  std::vector<PartChange> changes;
  std::optional<LogIndex> end;
  Q_RETURN_IF_ERROR(past->log().Read(index, [&](const MetadataBatchView& batch) {
    end = batch.end();
    return absl::StatusOr<bool>(false);
  }));
  if (!end) return absl::OutOfRangeError(absl::StrFormat("there is no record %d", index.value()));
  Q_RETURN_IF_ERROR(walk.GoTo(*end, [&](const PastChange& change) {
    changes = ChangesIn(change.before, change.after, change.delta, StatePath());
    return absl::OkStatus();
  }));
  if (changes.empty()) return Refusal("that record changed nothing");
  Inverse inverse;
  for (const PartChange& change : changes) {
    if (GoesWithATopic(change, changes)) continue;
    Q_RETURN_IF_ERROR(Add(change, &inverse));
    Q_RETURN_IF_ERROR(CheckUntouched(past, *end, change));
  }
  return inverse;
}

absl::Status ApplySettings(AdminClient& client, const std::vector<OldSetting>& settings,
                           bool dry_run, int timeout_ms) {
  kafka::IncrementalAlterConfigsRequest request;
  request.validate_only = dry_run;
  for (const OldSetting& old : settings) {
    const auto& parts = old.path.parts();  // configs, topics or brokers, name, key
    const auto type = static_cast<int8_t>(parts[1] == "topics" ? ConfigResourceType::kTopic
                                                               : ConfigResourceType::kBroker);
    const std::string name = parts[1] == "brokers" && parts[2] == kDefaultConfigs ? "" : parts[2];
    if (request.resources.empty() || request.resources.back().resource_name != name ||
        request.resources.back().resource_type != type) {
      auto& resource = request.resources.emplace_back();
      resource.resource_type = type;
      resource.resource_name = name;
    }
    auto& config = request.resources.back().configs.emplace_back();
    config.name = parts[3];
    config.config_operation = old.value ? kSet : kUnset;
    config.value = old.value;
  }
  Q_ASSIGN_OR_RETURN(const auto answer, client.Call(request, timeout_ms));
  for (const auto& result : answer.responses) {
    if (result.error_code == 0) continue;
    return kafka::KafkaStatus(kafka::ErrorFromCode(result.error_code),
                              result.error_message.value_or(""));
  }
  return absl::OkStatus();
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
  Q_ASSIGN_OR_RETURN(const MetadataSource source, OpenMetadataSource(options.place));
  Q_ASSIGN_OR_RETURN(const auto past, MetadataPast::Open(source.files.get(), source.directory));
  Q_ASSIGN_OR_RETURN(const Inverse inverse, InverseOf(past.get(), LogIndex(options.index)));
  for (const std::string& line : inverse.words) PrintLine(Printable(line));
  const int timeout_ms = options.place.client.timeout_ms;
  Q_ASSIGN_OR_RETURN(const auto client,
                     AdminClient::Connect(options.place.client.access, timeout_ms));
  if (!inverse.settings.empty()) {
    Q_RETURN_IF_ERROR(ApplySettings(*client, inverse.settings, /*dry_run=*/true, timeout_ms));
  }
  if (!inverse.topics_to_restore.empty()) {
    Q_RETURN_IF_ERROR(
        RestoreTopics(*client, inverse.topics_to_restore, /*dry_run=*/true, timeout_ms).status());
  }
  if (options.dry_run) return absl::OkStatus();
  if (!Confirmed(options.yes, "Do that?")) return Refusal("not confirmed; --yes confirms");
  if (!inverse.settings.empty()) {
    Q_RETURN_IF_ERROR(ApplySettings(*client, inverse.settings, /*dry_run=*/false, timeout_ms));
  }
  if (!inverse.topics_to_delete.empty()) {
    Q_RETURN_IF_ERROR(DeleteTopics(*client, inverse.topics_to_delete, timeout_ms));
  }
  if (!inverse.topics_to_restore.empty()) {
    Q_ASSIGN_OR_RETURN(
        const std::vector<DisplacedTopic> displaced,
        RestoreTopics(*client, inverse.topics_to_restore, /*dry_run=*/false, timeout_ms));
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
