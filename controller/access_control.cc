#include "controller/access_control.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/check.h"
#include "base/status_macros.h"
#include "controller/token_control.h"
#include "metadata/acls.h"
#include "metadata/kinds.h"
#include "metadata/users.h"
#include "proto/kafka/status_to_error.h"
#include "proto/quorate/controller.pb.h"
#include "security/rights/acl_filter.h"
#include "security/rights/acl_validation.h"

namespace quorate {
namespace {

using kafka::KafkaError;

AclFilter FilterOf(const pb::AclFilter& in) {
  AclFilter filter;
  filter.resource = static_cast<int8_t>(in.resource_type());
  filter.pattern = static_cast<int8_t>(in.pattern_type());
  if (in.has_resource_name()) filter.name = in.resource_name();
  if (in.has_principal()) filter.principal = in.principal();
  if (in.has_host()) filter.host = in.host();
  filter.operation = static_cast<int8_t>(in.operation());
  filter.permission = static_cast<int8_t>(in.permission());
  return filter;
}

std::optional<pb::MetadataRecord> FindCredentialRecord(const MetadataImage& image,
                                                       const std::string& user,
                                                       ScramMechanism mechanism) {
  return FindEntry(image, pb::MetadataRecord::kUserCredential,
                   KeyOfCredential(RecordOf(user, mechanism, std::nullopt).user_credential()));
}

// `quorate user set` gives both mechanisms one salt, which shows that they were set together.
void SupersedeOtherMechanisms(const pb::UserCredentialRecord& newest, ChangeSet* changes) {
  for (const ScramMechanism mechanism : kScramMechanisms) {
    auto other = FindCredentialRecord(changes->image(), newest.user(), mechanism);
    if (!other) continue;
    const bool is_superseded = other->user_credential().salt() != newest.salt();
    if (other->user_credential().superseded() == is_superseded) continue;
    other->mutable_user_credential()->set_superseded(is_superseded);
    changes->Add(*other);
  }
}

}  // namespace

bool AccessControl::HasBegun(const MetadataImage& image) {
  return !image.brokers().empty() || !image.entries().empty();
}

void AccessControl::AddFirstUsers(const std::vector<ScramUser>& users, ChangeSet* changes) {
  if (HasBegun(changes->image())) return;
  // No voter is asked for its level: a cluster that is formatted with users needs nodes that know
  // users from its first record on, and a majority of its voters is enough to begin.
  const QuorumStatus nobody;
  for (const ScramUser& user : users) {
    QCHECK(changes->AddEntry(RecordOf(user.name, user.mechanism, user.credential), nobody).ok());
  }
}

absl::Status AccessControl::AlterUsers(const pb::AlterUsersRequest& request,
                                       const QuorumStatus& quorum, ChangeSet* changes,
                                       pb::AlterUsersResponse* response) {
  // A user has one result, so all changes of a user fail together (KIP-554).
  std::set<std::string> rejected;
  for (const pb::UserCredentialRecord& credential : request.credentials()) {
    if (credential.gone() && !FindEntry(changes->image(), pb::MetadataRecord::kUserCredential,
                                        KeyOfCredential(credential)))
      rejected.insert(credential.user());
  }
  for (const pb::UserCredentialRecord& credential : request.credentials()) {
    auto* const result = response->add_results();
    const std::string key = KeyOfCredential(credential);
    const auto stored = FindEntry(changes->image(), pb::MetadataRecord::kUserCredential, key);
    if (rejected.contains(credential.user())) {
      result->set_error(Code(KafkaError::kResourceNotFound));
      result->set_error_message("Attempt to delete a user credential that does not exist");
      continue;
    }
    pb::MetadataRecord record;
    *record.mutable_user_credential() = credential;
    // Both mechanisms get the new password, but only the current one may give the old one a grace.
    const bool renews_both = credential.old_until_ms() != 0 && request.credentials_size() > 1;
    record.mutable_user_credential()->set_superseded(renews_both && stored &&
                                                     stored->user_credential().superseded());
    Q_RETURN_IF_ERROR(changes->AddEntry(record, quorum));
    if (!credential.gone() && !renews_both) SupersedeOtherMechanisms(credential, changes);
  }
  for (const pb::UserCredentialRecord& credential : request.credentials()) {
    const auto is_left = [&](ScramMechanism mechanism) {
      return FindCredentialRecord(changes->image(), credential.user(), mechanism).has_value();
    };
    if (!rejected.contains(credential.user()) && std::ranges::none_of(kScramMechanisms, is_left))
      RemoveTokensOf("User:" + credential.user(), changes);
  }
  return absl::OkStatus();
}

absl::Status AccessControl::AlterAcls(const pb::AlterAclsRequest& request,
                                      const QuorumStatus& quorum, ChangeSet* changes,
                                      pb::AlterAclsResponse* response) {
  for (const pb::AclRecord& added : request.added()) {
    const absl::StatusOr<Acl> acl = AclOf(added);
    if (!acl.ok()) {
      return kafka::KafkaStatus(KafkaError::kInvalidRequest, std::string(acl.status().message()));
    }
    pb::MetadataRecord record = RecordOf(*acl);
    record.mutable_acl()->set_normalized(NeedsNormalizing(*acl));
    Q_RETURN_IF_ERROR(changes->RequireLevel(kUsersLevel, quorum));
    if (record.acl().normalized() && !KnowsHostRanges(changes->image())) {
      return kafka::KafkaStatus(KafkaError::kUnsupportedVersion,
                                "the previous version would never match the host " + acl->host +
                                    ": upgrade every node, then run `quorate upgrade finish`");
    }
    const auto stored = FindEntry(changes->image(), pb::MetadataRecord::kAcl, KeyOfAcl(added));
    if (!stored || stored->acl().normalized() != record.acl().normalized()) changes->Add(record);
  }
  if (request.removed().empty()) return absl::OkStatus();
  const std::vector<Acl> before = AclsIn(changes->image());
  std::vector<bool> gone(before.size());
  for (const pb::AclFilter& in : request.removed()) {
    const AclFilter filter = FilterOf(in);
    auto* const removed = response->add_removed();
    for (size_t i = 0; i < before.size(); ++i) {
      if (!Fits(filter, before[i])) continue;
      const pb::MetadataRecord record = RecordOf(before[i], /*gone=*/true);
      *removed->add_acls() = record.acl();
      if (!gone[i]) Q_RETURN_IF_ERROR(changes->AddEntry(record, quorum));
      gone[i] = true;
    }
  }
  return absl::OkStatus();
}

}  // namespace quorate
