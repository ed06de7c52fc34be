#include "security/kerberos/kerberos_rules.h"

#include <re2/re2.h>

#include <optional>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "base/status_macros.h"
#include "security/keys/java_replacement.h"
#include "security/keys/letter_case.h"

namespace quorate {

// One RULE:... of the list.
struct KerberosRules::Rule {
  absl::Status Read(const std::string& text);
  // nullopt if the filter does not match. `host` is the second component, if any.
  absl::StatusOr<std::optional<std::string>> Apply(const std::string& realm,
                                                   const std::string& name,
                                                   const std::string& host) const;

  int components = 0;
  std::string format;
  std::optional<JavaPattern> filter;
  std::optional<JavaReplacement> replacement;
  std::string repeat;   // "g" or empty
  std::string letters;  // "L", "U" or empty
};

absl::Status KerberosRules::Rule::Read(const std::string& text) {
  static const RE2 kRule(
      R"(RULE:\[(\d+):([^\]]*)\](\([^)]*\))?(s/([^/]*)/([^/]*)/(g?))?/?([LU]?))");
  static const RE2 kParameter(R"(\$(\d*))");
  std::string bracketed;
  std::string substitution;
  std::string from;
  std::string to;
  if (!RE2::FullMatch(text, kRule, &components, &format, &bracketed, &substitution, &from, &to,
                      &repeat, &letters))
    return absl::InvalidArgumentError("DEFAULT or RULE:[N:FORMAT](FILTER)s/FROM/TO/ is expected");
  re2::StringPiece rest(format);
  for (std::string digits; RE2::FindAndConsume(&rest, kParameter, &digits);) {
    if (digits.size() != 1 || digits[0] - '0' > components)
      return absl::InvalidArgumentError(
          absl::StrFormat("the format can use $0 to $%d", components));
  }
  if (!bracketed.empty()) {
    Q_ASSIGN_OR_RETURN(filter, JavaPattern::Compile(bracketed.substr(1, bracketed.size() - 2)));
  }
  if (substitution.empty()) return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(const JavaPattern pattern, JavaPattern::Compile(from));
  Q_ASSIGN_OR_RETURN(replacement, JavaReplacement::Parse(pattern, to));
  return absl::OkStatus();
}

absl::StatusOr<std::optional<std::string>> KerberosRules::Rule::Apply(
    const std::string& realm, const std::string& name, const std::string& host) const {
  std::string text = absl::StrReplaceAll(format, {{"$0", realm}, {"$1", name}, {"$2", host}});
  if (filter) {
    Q_ASSIGN_OR_RETURN(const auto match, filter->Match(text, 0, JavaPattern::Extent::kWhole));
    if (match.empty()) return std::optional<std::string>();
  }
  if (replacement) {
    using Scope = JavaReplacement::Scope;
    Q_ASSIGN_OR_RETURN(text,
                       replacement->Apply(text, repeat.empty() ? Scope::kFirst : Scope::kAll));
  }
  if (letters == "L") text = LowerCase(text);
  if (letters == "U") text = UpperCase(text);
  return std::optional(std::move(text));
}

absl::StatusOr<KerberosRules> KerberosRules::Parse(const std::vector<std::string>& rules) {
  KerberosRules parsed;
  for (const std::string& text : rules) {
    const auto rule = text == "DEFAULT" ? nullptr : std::make_shared<Rule>();
    parsed.rules_.push_back(rule);
    if (rule == nullptr) continue;
    if (const absl::Status status = rule->Read(text); !status.ok()) {
      return absl::InvalidArgumentError(
          absl::StrFormat("rule %d: %s", parsed.rules_.size(), status.message()));
    }
  }
  return parsed;
}

absl::StatusOr<std::string> KerberosRules::NameOf(const std::string& principal,
                                                  std::string_view default_realm) const {
  // A backslash escapes a separator, which must not be taken for a real one.
  static const RE2 kPrincipal(R"(([^/@\\]+)(?:/([^/@\\]+))?@([^/@\\]+))");
  std::string name;
  std::string host;
  std::string realm;
  if (!RE2::FullMatch(principal, kPrincipal, &name, &host, &realm))
    return absl::UnauthenticatedError("the principal " + principal + " is not NAME[/HOST]@REALM");
  for (const auto& rule : rules_) {
    if (rule == nullptr && realm == default_realm) return name;
    if (rule == nullptr || rule->components != (host.empty() ? 1 : 2)) continue;
    Q_ASSIGN_OR_RETURN(const auto local, rule->Apply(realm, name, host));
    if (!local) continue;
    if (!local->empty() && local->find_first_of("/@") == std::string::npos) return *local;
    return absl::UnauthenticatedError(
        absl::StrFormat("sasl.kerberos.principal.to.local.rules maps %s to the invalid name '%s'",
                        principal, *local));
  }
  return absl::UnauthenticatedError("no rule of sasl.kerberos.principal.to.local.rules matches " +
                                    principal);
}

}  // namespace quorate
