// security/kerberos/kerberos_rules.h
//
// Maps a Kerberos principal to a user name by sasl.kerberos.principal.to.local.rules:
//
//   DEFAULT                                     the first component, in the default realm only
//   RULE:[N:FORMAT](FILTER)s/FROM/TO/g/L        for principals with N components
//
// In FORMAT, $0 is the realm, and $1 and $2 are the components. All parts after it are optional.
//
// Pure. Source: Kafka's KerberosShortNamer and KerberosRule.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace quorate {

// An ordered list of rules, of which the first match applies. A value.
class KerberosRules {
 public:
  // ERRORS: kInvalidArgument, with the number of the rule.
  static absl::StatusOr<KerberosRules> Parse(const std::vector<std::string>& rules);

  // ERRORS: kUnauthenticated: no rule matches, or the name would be empty or contain / or @.
  // As JavaPattern::Match.
  absl::StatusOr<std::string> NameOf(const std::string& principal,
                                     std::string_view default_realm) const;

 private:
  struct Rule;

  std::vector<std::shared_ptr<const Rule>> rules_;  // null: DEFAULT
};

}  // namespace quorate
