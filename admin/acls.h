// admin/acls.h
//
// Lists, creates and deletes ACLs. A change reports the first entry that is rejected.
#pragma once

#include "client/broker_channel.h"
#include "security/rights/acl.h"
#include "security/rights/acl_filter.h"

namespace quorate {

// ERRORS: kUnimplemented if an ACL has a value that this version does not know.
absl::StatusOr<std::vector<Acl>> ReadAcls(BrokerChannel& broker, const AclFilter& filter);

// For dry runs of requests that cannot be validated. ERRORS: CLUSTER_AUTHORIZATION_FAILED.
absl::Status CheckMayAlterCluster(BrokerChannel& broker);

absl::Status CreateAcls(BrokerChannel& broker, const std::vector<Acl>& acls);

// Returns the deleted ACLs; nullopt for one that this version cannot represent.
absl::StatusOr<std::vector<std::optional<Acl>>> DeleteAcls(BrokerChannel& broker,
                                                           const std::vector<AclFilter>& filters);

}  // namespace quorate
