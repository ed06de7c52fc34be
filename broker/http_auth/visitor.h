// broker/http_auth/visitor.h
//
// Visitor: somebody who looks at the console.
//
// A value.
#pragma once

#include <compare>
#include <string>

#include "security/rights/acl_advice.h"

namespace quorate {

struct Visitor {
  std::string principal{kAnonymous};
  std::string host = "127.0.0.1";  // the address that counts for his rights

  bool has_logged_in() const { return principal != kAnonymous; }
  auto operator<=>(const Visitor&) const = default;
};

}  // namespace quorate
