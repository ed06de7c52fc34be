#include "controller/renamed_topic_acls.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_format.h"
#include "metadata/acls.h"
#include "proto/kafka/status_to_error.h"
#include "security/rights/acl_filter.h"
#include "security/rights/acl_text.h"

namespace quorate {
namespace {

bool AppliesToTopic(const Acl& acl, const std::string& topic) {
  AclFilter filter;
  filter.resource = static_cast<int8_t>(ResourceType::kTopic);
  filter.pattern = kMatchNumber;
  filter.name = topic;
  return Fits(filter, acl);
}

// The renamed topic accepts no more records, so Write does not count.
bool MayReadOrChangeRecords(const Acl& acl) {
  using enum AclOperation;
  return acl.operation == kAll || acl.operation == kRead || acl.operation == kDelete ||
         acl.operation == kAlter || acl.operation == kAlterConfigs;
}

}  // namespace

absl::Status CopyTopicAcls(const std::string& from, const std::string& to, ChangeSet* changes) {
  const MetadataImage image = changes->image();
  std::vector<Acl> before;
  std::vector<Acl> gained;
  for (const Acl& acl : AclsIn(image)) {
    if (AppliesToTopic(acl, from)) {
      before.push_back(acl);
    } else if (AppliesToTopic(acl, to) && MayReadOrChangeRecords(acl) &&
               acl.permission == AclPermission::kAllow) {
      gained.push_back(acl);
    }
  }
  for (const Acl& grant : gained) {
    // An ALLOW shows that it had that access before, and a DENY is copied.
    const auto decides = [&grant](const Acl& acl) {
      return (acl.operation == grant.operation || acl.operation == AclOperation::kAll) &&
             (acl.principal == grant.principal || acl.principal == kAnybody) &&
             (acl.host == grant.host || acl.host == kAnyName);
    };
    if (std::ranges::any_of(before, decides)) continue;
    return kafka::KafkaStatus(
        kafka::KafkaError::kPolicyViolation,
        absl::StrFormat(
            "the new topic '%s' would become '%s', on which an ACL gives another principal %s: "
            "allow or deny them that on '%s' too, or delete the new topic first",
            from, to, NameOf(grant.operation), from));
  }
  for (const Acl& acl : before) {
    if (AppliesToTopic(acl, to)) continue;
    Acl copy = acl;
    copy.pattern = PatternType::kLiteral;
    copy.name = to;
    pb::MetadataRecord record = RecordOf(copy);
    record.mutable_acl()->set_normalized(MatchingOf(acl, image) == AclMatching::kNormalized);
    changes->Add(record);
  }
  return absl::OkStatus();
}

}  // namespace quorate
