// security/rights/acl_validation.h
//
// Finds ACLs that would not match the requests that their author means.
//
// Pure.
#pragma once

#include <string>
#include <string_view>

#include "security/rights/acl.h"

namespace quorate {

// As a client's principal is spelt: "user: CN=a, O=b" is "User:CN=a,O=b".
std::string NormalizedPrincipal(std::string_view principal);

// True if the ACL has a range, or spells its address or its principal in another way than a
// connection does. Such an ACL does not match as long as it is compared as text.
bool NeedsNormalizing(const Acl& acl);

// What is wrong with its principal, host or resource name; empty if nothing is.
std::string WhyInvalid(const Acl& acl);

// Why a valid ACL is probably a mistake; empty if nothing suggests that. A name may really have a *
// in it, and tools routinely add operations that a resource does not have.
std::string WhyDoubtful(const Acl& acl);

}  // namespace quorate
