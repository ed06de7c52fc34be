#include "broker/auth/audit.h"

#include <glog/logging.h>

#include <optional>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/printable.h"
#include "broker/auth/right_uses.h"
#include "metadata/acls.h"
#include "metadata/kinds.h"
#include "security/login/scram.h"
#include "security/rights/right_words.h"

namespace quorate {
namespace {

constexpr size_t kMostShown = 200;  // bytes of what a client chose

void WriteToLog(const std::string& line) { LOG(INFO) << line; }

std::string Shown(std::string_view text) { return Printable(text.substr(0, kMostShown)); }

std::string Who(const AclSubject& who) {
  return absl::StrFormat("%s at %s", who.principal.empty() ? "somebody" : Shown(who.principal),
                         who.host);
}

// " by User:admin". A delta does not say which of its batches changed what, so this names all whose
// requests were about rights or users.
std::string ByWhom(const MetadataDelta& delta) {
  std::set<std::string> principals;
  for (const AppliedBatch& batch : delta.batches) {
    const std::string& request = batch.cause.trigger;
    if (request.ends_with("Acls") || request == "AlterUserScramCredentials") {
      principals.insert(Shown(batch.cause.principal));
    }
  }
  return principals.empty() ? "" : " by " + absl::StrJoin(principals, " or ");
}

// `record` is the entry's newest one, or its last one if it is `gone`.
std::string ChangeText(const pb::MetadataRecord& record, bool gone) {
  if (record.has_acl()) {
    // No image has a rule that AclOf refuses.
    return absl::StrFormat("rule %s: %s", gone ? "removed" : "added",
                           RuleText(AclOf(record.acl()).value()));
  }
  const pb::UserCredentialRecord& credential = record.user_credential();
  return absl::StrFormat("password of user %s for %s %s", Shown(credential.user()),
                         NameOf(ScramMechanismOf(credential.mechanism()).value()),
                         gone ? "removed" : "set");
}

}  // namespace

Audit::Audit(EventLoop* loop, SummedLog::Write write)
    : write_(write ? std::move(write) : WriteToLog),
      logins_(loop, "logins", write_),
      failed_logins_(loop, "failed logins", write_),
      refusals_(loop, "refusals", write_) {}

void Audit::LoggedIn(const AclSubject& who, const std::string& listener, std::string_view how) {
  ++counts_.listeners[listener].logins;
  logins_.Add(absl::StrFormat("login: %s on listener %s, by %s", Who(who), listener, how));
}

void Audit::LoginFailed(const AclSubject& who, const std::string& listener, std::string_view why) {
  ++counts_.listeners[listener].failed_logins;
  failed_logins_.Add(
      absl::StrFormat("login failed: %s on listener %s: %s", Who(who), listener, Shown(why)));
}

void Audit::Refused(const RightAsked& asked, const AclDecision& decision, bool on_trial) {
  ++counts_.refusals;
  refusals_.Add(absl::StrFormat(
      "%s: %s (client %s) may not %s: %s", on_trial ? "would be refused" : "refused",
      Who(asked.who), asked.client_id.empty() ? "without id" : Shown(asked.client_id),
      RightText(asked.operation, asked.type, asked.name), RefusalText(decision.by)));
}

void Audit::Changed(const MetadataImage& image, const MetadataDelta& delta) {
  int changes = 0;
  for (const EntryKey& key : delta.entries) {
    const auto kind = static_cast<pb::MetadataRecord::RecordCase>(key.kind);
    const bool is_rule = kind == pb::MetadataRecord::kAcl;
    if (!is_rule && kind != pb::MetadataRecord::kUserCredential) continue;
    const std::optional<pb::MetadataRecord> now = FindEntry(image, kind, key.name);
    const std::optional<pb::MetadataRecord> record =
        now ? now : FindEntry(*delta.previous, kind, key.name);
    if (!record) continue;  // it came and went
    ++(is_rule ? counts_.rule_changes : counts_.user_changes);
    if (++changes > kMostChanges) continue;
    write_(absl::StrFormat("permissions changed%s: %s", ByWhom(delta), ChangeText(*record, !now)));
  }
  if (changes > kMostChanges) {
    write_(absl::StrFormat("permissions changed%s: %d more ACLs and users, before record %d",
                           ByWhom(delta), changes - kMostChanges, image.index().value()));
  }
}

}  // namespace quorate
