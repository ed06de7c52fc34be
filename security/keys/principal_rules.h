// security/keys/principal_rules.h
//
// PrincipalRules makes the name of a user out of the subject of a certificate, by Kafka's
// ssl.principal.mapping.rules:
//
//   RULE:^CN=(.*?),OU=.*$/$1/L,DEFAULT      "CN=Alice,OU=Billing" is alice
//
// The first rule whose pattern fits the whole subject counts; DEFAULT is the subject itself.
// Without any rule, nobody has a name.
//
// Pure.
// Source: org.apache.kafka.common.security.ssl.SslPrincipalMapper.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace quorate {

class PrincipalRules {
 public:
  // DEFAULT alone.
  PrincipalRules();
  // ERRORS: kInvalidArgument, naming the rule: it is malformed; as JavaPattern::Compile.
  static absl::StatusOr<PrincipalRules> Parse(std::string_view rules);

  // ERRORS: kNotFound: no rule fits, so nobody may come in by this certificate. As
  // JavaPattern::Match.
  absl::StatusOr<std::string> NameOf(std::string_view subject) const;

 private:
  struct Rule;
  std::vector<std::shared_ptr<const Rule>> rules_;  // null: DEFAULT
};

}  // namespace quorate
