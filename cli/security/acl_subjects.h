// cli/security/acl_subjects.h
//
// ACLs that name a certificate's subject, which the brokers' mapping rules turn into another name.
//
// BLOCKS.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "cli/shared/with_brokers.h"
#include "security/rights/acl.h"

namespace quorate {

// A sentence for each such principal, or one that says why the rules could not be read. Connects
// only if a principal looks like a subject.
std::set<std::string> MappedSubjectWarnings(const ClientOptions& options,
                                            const std::vector<Acl>& acls);

}  // namespace quorate
