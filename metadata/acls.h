// metadata/acls.h
//
// The ACLs of the cluster: entries of a flat kind (kinds.h), each under a name made of all that it
// says.
//
// Pure.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "metadata/metadata_delta.h"
#include "metadata/metadata_image.h"
#include "proto/quorate/metadata.pb.h"
#include "security/rights/acl.h"
#include "security/rights/acl_index.h"

namespace quorate {

// The name of an entry; empty if AclOf refuses the record.
std::string KeyOfAcl(const pb::AclRecord& record);

// ERRORS: kInvalidArgument: the resource has no name, or a number means nothing to this version.
absl::StatusOr<Acl> AclOf(const pb::AclRecord& record);

// The record that adds the ACL, or removes it. REQUIRES: its texts are UTF-8, as what came in a
// protobuf message is.
pb::MetadataRecord RecordOf(const Acl& acl, bool gone = false);

std::vector<Acl> AclsIn(const MetadataImage& image);

bool KnowsHostRanges(const MetadataImage& image);

// How an ACL of `image` matches. All brokers change over at one record, which raises the level. A
// stored DENY is normalized from then on, and a stored ALLOW once it is added again.
AclMatching MatchingOf(const Acl& acl, const MetadataImage& image);

// Brings an index that has the ACLs of `delta.previous` to those of `image`, to which `delta`
// leads. Takes time with the changes. An empty index has the ACLs of the empty image, which is the
// previous one of a first delta.
void FollowAcls(const MetadataImage& image, const MetadataDelta& delta, AclIndex* index);

}  // namespace quorate
