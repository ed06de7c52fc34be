// history/access_words.h
//
// ACLs and SCRAM credentials in words. Their paths hold storage keys, which only JSON shows; people
// write acl/User:billing, acl/billing, acl/topic:orders and users/alice.
//
// Pure.
#pragma once

#include <optional>

#include "history/state_parts.h"
#include "security/rights/acl.h"

namespace quorate {

// nullopt unless `path` is that of one stored ACL.
std::optional<Acl> AclAt(const StatePath& path);
// The principal of such an ACL, or the user of a stored credential; else empty.
std::string OwnerAt(const StatePath& path);
// Whether a person means the stored ACL or credential at `path` by `name`.
bool SelectsEntry(const std::string& name, const StatePath& path);

// "User:billing may read topic invoices".
std::string AclSentence(const Acl& acl);
// "created ACL: ...", "changed the SCRAM-SHA-256 password of user alice"; empty for other things.
std::string AccessChangeText(const PartChange& change);

}  // namespace quorate
