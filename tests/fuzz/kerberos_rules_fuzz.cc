// Fuzzes sasl.kerberos.principal.to.local.rules. An input has a rule on each line, and a principal
// on the last.
#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "base/check.h"
#include "security/kerberos/kerberos_rules.h"

namespace quorate {

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  // A rule can repeat its input in both its format and its substitution.
  if (size > 256) return 0;
  std::vector<std::string> lines =
      absl::StrSplit(std::string(reinterpret_cast<const char*>(data), size), '\n');
  const std::string principal = lines.back();
  lines.pop_back();
  const auto rules = KerberosRules::Parse(lines);
  if (!rules.ok()) return 0;
  if (const auto name = rules->NameOf(principal, "HOME"); name.ok()) {
    QCHECK(!name->empty());
    QCHECK_EQ(name->find_first_of("/@"), std::string::npos);
  }
  return 0;
}

}  // namespace quorate
