// diagnosis/lacking_rights.h
//
// The rights that a client lacked, with the rule that decided and the command that helps.
//
// Pure.
#pragma once

#include <string>
#include <vector>

#include "diagnosis/findings.h"
#include "proto/quorate/question.pb.h"
#include "security/rights/acl.h"

namespace quorate {

// `answers`: of brokers to ReadRights. `client`: a client's id, its host or its user. One finding
// for each user, host and right, the latest first; 20 at most.
WhyFindings LackingRights(const std::vector<pb::NodeAnswer>& answers, const std::string& client,
                          const std::vector<Acl>& acls = {});

}  // namespace quorate
