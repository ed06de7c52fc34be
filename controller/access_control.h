// controller/access_control.h
//
// AccessControl changes who can log in to the cluster, and what each may do there.
//
// Pure.
#pragma once

#include <vector>

#include "absl/status/status.h"
#include "controller/change_set.h"
#include "metadata/metadata_image.h"
#include "raft/raft_status.h"
#include "security/login/scram_user.h"

namespace quorate {

namespace pb {
class AlterAclsRequest;
class AlterAclsResponse;
class AlterUsersRequest;
class AlterUsersResponse;
}  // namespace pb

class AccessControl {
 public:
  // False until a broker has registered or first users were added; true for ever from then on.
  static bool HasBegun(const MetadataImage& image);

  // Adds `users` unless the cluster has begun, so a user that was deleted does not come back.
  static void AddFirstUsers(const std::vector<ScramUser>& users, ChangeSet* changes);

  // Adds the changes and fills one result for each credential: RESOURCE_NOT_FOUND for one that is
  // to go and is not there.
  // ERRORS: UNSUPPORTED_VERSION: not every node knows users yet. Nothing is changed then.
  static absl::Status AlterUsers(const pb::AlterUsersRequest& request, const QuorumStatus& quorum,
                                 ChangeSet* changes, pb::AlterUsersResponse* response);

  // Adds and removes ACLs. One that is there already, or is removed by two filters, is no error.
  // ERRORS: as AlterUsers; INVALID_REQUEST: one that cannot be.
  static absl::Status AlterAcls(const pb::AlterAclsRequest& request, const QuorumStatus& quorum,
                                ChangeSet* changes, pb::AlterAclsResponse* response);
};

}  // namespace quorate
