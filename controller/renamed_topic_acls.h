// controller/renamed_topic_acls.h
//
// ACLs go by name, and a restore gives the topic that it displaces another name. So its ACLs are
// copied, and its records stay as secured as they were.
//
// Pure.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "controller/change_set.h"

namespace quorate {

// Adds a literal ACL on `to` for each one that applies to `from` but not to `to`.
// ERRORS: POLICY_VIOLATION: an ACL on `to` would let another principal read or change it.
absl::Status CopyTopicAcls(const std::string& from, const std::string& to, ChangeSet* changes);

}  // namespace quorate
