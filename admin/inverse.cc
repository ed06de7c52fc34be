#include "admin/inverse.h"

#include <algorithm>
#include <cstdint>

#include "absl/strings/str_format.h"
#include "admin/acls.h"
#include "admin/configs.h"
#include "admin/suggestion.h"
#include "base/status_macros.h"
#include "history/access_words.h"
#include "history/past_answers.h"
#include "history/state_parts.h"
#include "metadata/deleted_topics.h"
#include "security/rights/acl_validation.h"

namespace quorate {
namespace {

absl::Status CannotUndo(const std::string& why) { return absl::FailedPreconditionError(why); }

absl::Status AddAclInverse(const PartChange& change, const Acl& acl, Inverse* inverse) {
  if (change.kind == PartChange::Kind::kCreated) {
    inverse->acls_to_delete.push_back(acl);
    inverse->words.push_back("delete ACL: " + AclSentence(acl));
    return absl::OkStatus();
  }
  const bool was_normalized = std::ranges::any_of(change.fields, [](const FieldChange& field) {
    return field.now.name == "normalized" && field.now.value == PartValue(true);
  });
  const bool would_grant_more =
      acl.permission == AclPermission::kAllow && NeedsNormalizing(acl) && !was_normalized;
  if (change.kind == PartChange::Kind::kChanged || would_grant_more)
    return CannotUndo(
        "this ACL was stored by an earlier version, and would match other clients now: " +
        AclSentence(acl));
  inverse->acls_to_create.push_back(acl);
  inverse->words.push_back("create ACL: " + AclSentence(acl));
  return absl::OkStatus();
}

absl::Status ApplyAclInverse(BrokerChannel& broker, const Inverse& inverse) {
  if (!inverse.acls_to_create.empty())
    Q_RETURN_IF_ERROR(CreateAcls(broker, inverse.acls_to_create));
  std::vector<AclFilter> filters;
  filters.reserve(inverse.acls_to_delete.size());
  for (const Acl& acl : inverse.acls_to_delete) {
    filters.push_back({static_cast<int8_t>(acl.resource), static_cast<int8_t>(acl.pattern),
                       acl.name, acl.principal, acl.host, static_cast<int8_t>(acl.operation),
                       static_cast<int8_t>(acl.permission)});
  }
  return filters.empty() ? absl::OkStatus() : DeleteAcls(broker, filters).status();
}

std::optional<Uuid> TopicIdIn(const PartChange& change) {
  for (const FieldChange& field : change.fields) {
    if (field.now.name == "topic_id") return Uuid::Parse(ToString(field.now.value));
  }
  return std::nullopt;
}

// What to do if `later` prevents undoing `change`. Undoing a later creation would delete a live
// topic.
std::string AdviceOnConflict(const PartChange& change, const PartChange& later,
                             const std::string& options) {
  if (AclAt(change.path) && later.kind != PartChange::Kind::kChanged)
    return "the change to this ACL is already undone; undo any others of that request with "
           "`quorate acl`";
  if (change.path.parts()[0] != "topics") return "undo that first";
  const std::optional<Uuid> id = TopicIdIn(change);
  if (change.kind != PartChange::Kind::kRemoved || !id) return "use `quorate topic delete` instead";
  if (id == TopicIdIn(later)) return "that already undid the deletion";
  return "restore the earlier topic with " +
         Suggestion("topic restore {topic} --id {id}", change.path.parts()[1], id->ToString())
             .text() +
         options;
}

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
    inverse->words.push_back(old.value ? absl::StrFormat("%s: revert to %s", name, *old.value)
                                       : absl::StrFormat("%s: remove the config", name));
    inverse->settings.push_back(std::move(old));
    return absl::OkStatus();
  }
  if (parts[0] == "topics" && parts.size() == 2) {
    if (change.kind == PartChange::Kind::kCreated) {
      inverse->topics_to_delete.push_back(parts[1]);
      inverse->words.push_back(absl::StrFormat("%s: delete the topic and all its records", name));
      return absl::OkStatus();
    }
    if (change.kind == PartChange::Kind::kRemoved) {
      const auto uuid = TopicIdIn(change);
      if (!uuid) return absl::InternalError("a topic without an id");
      inverse->topics_to_restore.emplace_back(parts[1], *uuid);
      inverse->words.push_back(absl::StrFormat("%s: restore the topic and its records", name));
      return absl::OkStatus();
    }
    return CannotUndo(absl::StrFormat("%s: partitions cannot be removed", name));
  }
  if (const std::optional<Acl> acl = AclAt(change.path))
    return AddAclInverse(change, *acl, inverse);
  if (parts[0] == "quota")
    return CannotUndo(name + ": use `quorate quota set` or `quorate quota unset` (" +
                      InWords(change) + ")");
  if (parts[0] == "delegation_token")
    return CannotUndo(name + ": use `quorate token expire` or `quorate token create`");
  if (parts[0] == "user_credential") {
    return CannotUndo(
        name +
        ": passwords cannot be read from the log; use `quorate user set` or `quorate user delete`");
  }
  return CannotUndo(absl::StrFormat("%s: the cluster made that change automatically (%s)", name,
                                    InWords(change)));
}

// False if `config` belongs to a topic that was deleted or recreated after `since`.
bool IsSameTopic(MetadataPast* past, LogIndex since, const StatePath& config) {
  if (config.parts()[1] != "topics") return true;
  const StatePath topic({"topics", config.parts()[2]});
  const auto diff = DiffBetween(past, since, std::nullopt, topic);
  return diff.ok() && std::ranges::none_of(diff->changes, [&](const PartChange& one) {
           return one.path == topic && one.kind == PartChange::Kind::kRemoved;
         });
}

// Whether all that is to be taken back is still as the change left it; else names who changed it.
absl::Status CheckUntouched(MetadataPast* past, LogIndex behind, const PartChange& change,
                            const std::string& options) {
  if (change.path.parts()[0] != "topics") {  // Later changes may have been undone.
    const auto since = DiffBetween(past, behind, std::nullopt, change.path);
    const bool is_acl = AclAt(change.path).has_value();
    if (is_acl && absl::IsNotFound(since.status())) return absl::OkStatus();
    if (since.ok() && since->changes.empty() && (is_acl || IsSameTopic(past, behind, change.path)))
      return absl::OkStatus();
  }
  Q_ASSIGN_OR_RETURN(PastWalk walk, past->WalkTo(behind, RecordFocus(change.path)));
  return walk.GoTo(std::nullopt, [&](const PastChange& later) {
    for (const PartChange& one : ChangesIn(later.before, later.after, later.delta, change.path)) {
      if (one.path != change.path) continue;
      return CannotUndo(absl::StrFormat("%s was changed again at offset %d (%s): %s",
                                        change.path.ToShortString(), later.records.front().value(),
                                        InWords(one), AdviceOnConflict(change, one, options)));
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

ConfigEdits Inverse::Edits() const {
  ConfigEdits edits;
  for (const OldSetting& old : settings) {
    const auto [type, name] = ConfigResourceAt(old.path);
    edits[{static_cast<int8_t>(type), name}].push_back({old.path.parts().back(), old.value});
  }
  return edits;
}

absl::StatusOr<Inverse> InverseOf(MetadataPast* past, LogIndex index, const std::string& options) {
  Q_ASSIGN_OR_RETURN(PastWalk walk, past->WalkTo(index, RecordFocus(StatePath())));
  std::vector<PartChange> changes;
  std::optional<LogIndex> end;
  Q_RETURN_IF_ERROR(past->log().Read(index, [&](const MetadataBatchView& batch) {
    end = batch.end();
    return absl::StatusOr<bool>(false);
  }));
  if (!end)
    return absl::OutOfRangeError(absl::StrFormat("the log has no offset %d", index.value()));
  Q_RETURN_IF_ERROR(walk.GoTo(*end, [&](const PastChange& change) {
    changes = ChangesIn(change.before, change.after, change.delta, StatePath());
    return absl::OkStatus();
  }));
  if (changes.empty()) return CannotUndo("the record at that offset changed nothing");
  Inverse inverse;
  for (const PartChange& change : changes) {
    if (GoesWithATopic(change, changes)) continue;
    // The first ACL or user may raise the metadata level.
    if (change.path.parts()[0] == "feature_level" && !OwnerAt(changes.back().path).empty())
      continue;
    Q_RETURN_IF_ERROR(Add(change, &inverse));
    Q_RETURN_IF_ERROR(CheckUntouched(past, *end, change, options));
  }
  if (!inverse.topics_to_restore.empty() && !inverse.topics_to_delete.empty()) {
    return CannotUndo(
        "that restore displaced a newer topic, which cannot get its name back: look for " +
        inverse.topics_to_delete[0] + std::string(kDisplacedSuffix));
  }
  if (inverse.changes_acls() && !inverse.topics_to_delete.empty())
    return CannotUndo("that restore also copied ACLs: delete the topic and its ACLs separately");
  return inverse;
}

absl::StatusOr<std::vector<DisplacedTopic>> ApplyInverse(BrokerChannel& broker,
                                                         const Inverse& inverse, bool dry_run) {
  if (inverse.changes_acls())
    Q_RETURN_IF_ERROR(dry_run ? CheckMayAlterCluster(broker) : ApplyAclInverse(broker, inverse));
  const ConfigEdits edits = inverse.Edits();
  if (!edits.empty()) Q_RETURN_IF_ERROR(ChangeConfigs(broker, edits, dry_run));
  if (!dry_run) Q_RETURN_IF_ERROR(DeleteTopics(broker, inverse.topics_to_delete).status());
  if (inverse.topics_to_restore.empty()) return std::vector<DisplacedTopic>();
  return RestoreTopics(broker, inverse.topics_to_restore, dry_run);
}

}  // namespace quorate
