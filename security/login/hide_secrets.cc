#include "security/login/hide_secrets.h"

#include <re2/re2.h>

namespace quorate {
namespace {

constexpr char kSecretKeyEnd[] =
    R"((?i:passw(?:or)?d|secret|token|jaas\.config|oauthbearer\.config|keystore\.key|key\.pem|)"
    R"(\.user\.info|\buser_[\w.@-]+))";
// As PEM text, or that or DER in Base64.
constexpr char kPrivateKeyText[] =
    R"((?s:-----BEGIN [A-Z ]*PRIVATE KEY.*?(?:-----END [A-Z ]*-----|$))|)"
    R"(\b(?:LS0tLS1CRUdJTi|MI[GHI])[A-Za-z0-9+/=]{60,})";

}  // namespace

bool IsSecretKey(std::string_view key) {
  static const RE2 kKey(kSecretKeyEnd, RE2::Latin1);
  return RE2::PartialMatch({key.data(), key.size()}, kKey);
}

bool HoldsSecret(std::string_view value) {
  static const RE2 kSecret(
      std::string(kPrivateKeyText) + "|" + kSecretKeyEnd + R"((?:\s*=|:\s)|://[^\s/@,]*:[^\s/]*@)",
      RE2::Latin1);
  return RE2::PartialMatch({value.data(), value.size()}, kSecret);
}

std::string HideSecrets(std::string message) {
  static const RE2 kPrivateKey(kPrivateKeyText, RE2::Latin1);
  static const RE2 kAssignment(
      std::string("(") + kSecretKeyEnd + R"(\s*=\s*)(?:"(?:\\.|[^"])*"?|'[^']*'?|\S*[^\s:]))",
      RE2::Latin1);
  RE2::GlobalReplace(&message, kPrivateKey, "[hidden]");
  RE2::GlobalReplace(&message, kAssignment, R"(\1[hidden])");
  // A mistyped separator.
  static const RE2 kRunOn(R"((\b(?:ssl|sasl|quorate)\.[\w.]*password[-:;])\S*[^\s:])", RE2::Latin1);
  RE2::GlobalReplace(&message, kRunOn, R"(\1[hidden])");
  // "user:password@host:port", but no list of voters.
  static const RE2 kInAddress(R"((\w:)[^\s/@,;]+(@[\w.-]+:\d))", RE2::Latin1);
  RE2::GlobalReplace(&message, kInAddress, R"(\1[hidden]\2)");
  return message;
}

}  // namespace quorate
