#include "admin/inverse.h"

#include <algorithm>
#include <cstdint>

#include "absl/strings/str_format.h"
#include "admin/configs.h"
#include "base/status_macros.h"
#include "history/state_parts.h"

namespace quorate {
namespace {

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
      inverse->topics_to_restore.emplace_back(parts[1], *uuid);
      inverse->words.push_back(absl::StrFormat("%s: comes back, with its records", name));
      return absl::OkStatus();
    }
    return Refusal(absl::StrFormat("%s: partitions cannot be removed", name));
  }
  if (parts[0] == "acl" || parts[0] == "user_credential") {
    return Refusal(
        absl::StrFormat("%s: use quorate acl or quorate user to change ACLs and users", name));
  }
  return Refusal(absl::StrFormat("%s: the cluster made that change automatically (%s)", name,
                                 InWords(change)));
}

// Whether all that is to be taken back is still as the change left it; else names who changed it.
absl::Status CheckUntouched(MetadataPast* past, LogIndex behind, const PartChange& change) {
  Q_ASSIGN_OR_RETURN(PastWalk walk, past->WalkTo(behind, RecordFocus(change.path)));
  return walk.GoTo(std::nullopt, [&](const PastChange& later) {
    for (const PartChange& one : ChangesIn(later.before, later.after, later.delta, change.path)) {
      if (one.path != change.path) continue;
      return Refusal(absl::StrFormat("record %d changed %s since (%s): undo that first",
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

}  // namespace

absl::StatusOr<Inverse> InverseOf(MetadataPast* past, LogIndex index) {
  Q_ASSIGN_OR_RETURN(PastWalk walk, past->WalkTo(index, RecordFocus(StatePath())));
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

absl::StatusOr<std::vector<DisplacedTopic>> ApplyInverse(BrokerChannel& broker,
                                                         const Inverse& inverse, bool dry_run) {
  ConfigEdits edits;
  for (const OldSetting& old : inverse.settings) {
    const auto& parts = old.path.parts();  // configs, topics or brokers, name, key
    const int8_t type = parts[1] == "topics" ? kTopicResource : kBrokerResource;
    const std::string name = parts[1] == "brokers" && parts[2] == kDefaultConfigs ? "" : parts[2];
    edits[{type, name}].push_back({parts[3], old.value});
  }
  if (!edits.empty()) Q_RETURN_IF_ERROR(ChangeConfigs(broker, edits, dry_run));
  if (!dry_run) Q_RETURN_IF_ERROR(DeleteTopics(broker, inverse.topics_to_delete).status());
  if (inverse.topics_to_restore.empty()) return std::vector<DisplacedTopic>();
  return RestoreTopics(broker, inverse.topics_to_restore, dry_run);
}

}  // namespace quorate
