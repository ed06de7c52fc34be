#include "metadata/acls.h"

#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_format.h"
#include "base/check.h"
#include "metadata/features.h"
#include "metadata/kinds.h"
#include "security/rights/acl_text.h"
#include "security/rights/acl_validation.h"

namespace quorate {
namespace {

constexpr int kAclKind = pb::MetadataRecord::kAcl;

// Of an entry in an image, which KeyOfAcl had a name for.
Acl AclOfEntry(const std::string& bytes) {
  absl::StatusOr<Acl> acl = AclOf(ParseEntry(bytes).acl());
  QCHECK(acl.ok());
  return *std::move(acl);
}

}  // namespace

absl::StatusOr<Acl> AclOf(const pb::AclRecord& record) {
  const auto resource = ResourceTypeOf(record.resource_type());
  const auto pattern = PatternTypeOf(record.pattern_type());
  const auto operation = AclOperationOf(record.operation());
  const auto permission = AclPermissionOf(record.permission());
  if (!resource || !pattern || !operation || !permission) {
    return absl::InvalidArgumentError(absl::StrFormat(
        "an ACL with resource type %d, pattern type %d, operation %d, permission %d",
        record.resource_type(), record.pattern_type(), record.operation(), record.permission()));
  }
  if (record.resource_name().empty()) {
    return absl::InvalidArgumentError("an ACL for a resource without a name");
  }
  return Acl{.resource = *resource,
             .pattern = *pattern,
             .name = record.resource_name(),
             .principal = record.principal(),
             .host = record.host(),
             .operation = *operation,
             .permission = *permission};
}

std::string KeyOfAcl(const pb::AclRecord& record) {
  if (!AclOf(record).ok()) return "";
  return NameOfParts({std::to_string(record.resource_type()), std::to_string(record.pattern_type()),
                      record.resource_name(), record.principal(), record.host(),
                      std::to_string(record.operation()), std::to_string(record.permission())});
}

pb::MetadataRecord RecordOf(const Acl& acl, bool gone) {
  pb::MetadataRecord record;
  pb::AclRecord& out = *record.mutable_acl();
  out.set_resource_type(static_cast<pb::AclRecord::ResourceType>(acl.resource));
  out.set_pattern_type(static_cast<pb::AclRecord::PatternType>(acl.pattern));
  out.set_resource_name(acl.name);
  out.set_principal(acl.principal);
  out.set_host(acl.host);
  out.set_operation(static_cast<pb::AclRecord::Operation>(acl.operation));
  out.set_permission(static_cast<pb::AclRecord::Permission>(acl.permission));
  out.set_gone(gone);
  return record;
}

std::vector<Acl> AclsIn(const MetadataImage& image) {
  std::vector<Acl> acls;
  for (auto it = image.entries().LowerBound(EntryKey{kAclKind, ""});
       it != image.entries().end() && it->first.kind == kAclKind; ++it) {
    acls.push_back(AclOfEntry(it->second));
  }
  return acls;
}

bool KnowsHostRanges(const MetadataImage& image) {
  return FeatureLevel(image, kMetadataLevelFeature, 0) >= kHostRangesLevel;
}

AclMatching MatchingOf(const Acl& acl, const MetadataImage& image) {
  if (!NeedsNormalizing(acl) || !KnowsHostRanges(image)) return AclMatching::kAsText;
  const auto stored = FindEntry(image, pb::MetadataRecord::kAcl, KeyOfAcl(RecordOf(acl).acl()));
  const bool is_normalized =
      acl.permission == AclPermission::kDeny || (stored && stored->acl().normalized());
  return is_normalized ? AclMatching::kNormalized : AclMatching::kAsText;
}

void FollowAcls(const MetadataImage& image, const MetadataDelta& delta, AclIndex* index) {
  const auto add = [&](const Acl& acl) { index->Add(acl, MatchingOf(acl, image)); };
  if (index->size() > 0 && delta.TouchesKind(pb::MetadataRecord::kFeatureLevel)) {
    for (const Acl& acl : AclsIn(image)) add(acl);
  }
  for (auto it = delta.entries.lower_bound(EntryKey{kAclKind, ""});
       it != delta.entries.end() && it->kind == kAclKind; ++it) {
    if (const std::string* now = image.entries().Find(*it)) {
      add(AclOfEntry(*now));
    } else if (const std::string* before = delta.previous->entries().Find(*it)) {
      index->Remove(AclOfEntry(*before));
    }
  }
}

}  // namespace quorate
