#include "cli/security/acl_subjects.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "admin/configs.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "security/keys/principal_rules.h"

namespace quorate {
namespace {

constexpr char kMappingRulesKey[] = "ssl.principal.mapping.rules";

absl::Status AddMappedSubjects(const ClientOptions& options, const std::set<std::string>& subjects,
                               std::set<std::string>* warnings) {
  Q_ASSIGN_OR_RETURN(BlockingBrokers clients, ConnectBrokers(options));
  Q_ASSIGN_OR_RETURN(
      BrokerSettings settings,
      SettingsOfBrokers(clients, {kMappingRulesKey}).IgnoreGaps("only for a warning"));
  for (const auto& [broker, text] : settings[kMappingRulesKey]) {
    Q_ASSIGN_OR_RETURN(const PrincipalRules rules, PrincipalRules::Parse(text));
    for (const std::string& subject : subjects) {
      const std::string name = rules.NameOf(subject).value_or(subject);
      if (name == subject) continue;
      warnings->insert(
          Printable(absl::StrFormat("an ACL for User:%s does not match the certificate with that "
                                    "subject: %s makes it User:%s",
                                    subject, kMappingRulesKey, name)));
    }
  }
  return absl::OkStatus();
}

}  // namespace

std::set<std::string> MappedSubjectWarnings(const ClientOptions& options,
                                            const std::vector<Acl>& acls) {
  std::set<std::string> subjects;
  for (const Acl& acl : acls) {
    if (acl.principal.find('=') != std::string::npos)
      subjects.insert(acl.principal.substr(acl.principal.find(':') + 1));
  }
  std::set<std::string> warnings;
  for (const Acl& acl : acls) {
    // Realms are written in capitals, unlike the domains of e-mail addresses.
    const size_t at = acl.principal.rfind('@');
    if (at == std::string::npos || acl.principal.find('=') != std::string::npos ||
        std::ranges::any_of(acl.principal.substr(at), absl::ascii_islower))
      continue;
    warnings.insert(Printable(
        "an ACL for " + acl.principal +
        " matches no Kerberos client: sasl.kerberos.principal.to.local.rules removes the realm"));
  }
  if (subjects.empty()) return warnings;
  if (const absl::Status read = AddMappedSubjects(options, subjects, &warnings); !read.ok()) {
    warnings.insert(Printable(absl::StrFormat("subjects in ACLs were not checked against %s: %s",
                                              kMappingRulesKey, read.message())));
  }
  return warnings;
}

}  // namespace quorate
