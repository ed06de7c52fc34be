#include "security/login/scram_user.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

using CredentialFields = std::map<std::string, std::string, std::less<>>;

constexpr std::string_view kKeys[] = {"name", "password", "saltedpassword", "salt", "iterations"};

std::string_view WithoutBlanks(std::string_view text) {
  while (text.starts_with(' ')) text.remove_prefix(1);
  while (text.ends_with(' ')) text.remove_suffix(1);
  return text;
}

// Takes one value and the comma behind it from the beginning of `text`.
std::string TakeValue(std::string_view* text) {
  size_t closing = std::string_view::npos;
  if (text->size() > 1 && text->starts_with('"')) {
    closing = text->find("\",", 1);
    if (closing == std::string_view::npos && text->ends_with('"')) closing = text->size() - 1;
  }
  const bool is_quoted = closing != std::string_view::npos;
  const size_t end = is_quoted ? closing + 1 : std::min(text->find(','), text->size());
  std::string value(is_quoted ? text->substr(1, closing - 1) : text->substr(0, end));
  text->remove_prefix(std::min(end + 1, text->size()));
  return value;
}

absl::StatusOr<CredentialFields> ParseFields(std::string_view text) {
  CredentialFields fields;
  while (!text.empty()) {
    const size_t equals = text.find('=');
    const std::string key(WithoutBlanks(text.substr(0, equals)));
    if (equals == std::string_view::npos ||
        std::find(std::begin(kKeys), std::end(kKeys), key) == std::end(kKeys)) {
      return absl::InvalidArgumentError(absl::StrFormat(
          "part %d is none of name, password, saltedpassword, salt, iterations; a value with "
          "a comma needs double quotes",
          fields.size() + 1));
    }
    text.remove_prefix(equals + 1);
    if (!fields.emplace(key, TakeValue(&text)).second) {
      return absl::InvalidArgumentError(key + " is given twice");
    }
  }
  return fields;
}

absl::StatusOr<std::string> DecodeField(const CredentialFields& fields, const std::string& key) {
  std::string bytes;
  if (absl::Base64Unescape(fields.at(key), &bytes) && !bytes.empty()) return bytes;
  return absl::InvalidArgumentError(key + ": Base64 expected");
}

absl::StatusOr<int32_t> IterationsOf(const CredentialFields& fields) {
  const auto given = fields.find("iterations");
  int32_t iterations = kLeastScramIterations;
  if (given != fields.end() && !absl::SimpleAtoi(given->second, &iterations)) iterations = 0;
  if (iterations >= kLeastScramIterations && iterations <= kMostScramIterations) return iterations;
  return absl::InvalidArgumentError(absl::StrFormat("iterations: %d to %d expected",
                                                    kLeastScramIterations, kMostScramIterations));
}

absl::StatusOr<ScramCredential> CredentialIn(const CredentialFields& fields,
                                             ScramMechanism mechanism, SecretSource& secrets) {
  if (fields.contains("password") == fields.contains("saltedpassword")) {
    return absl::InvalidArgumentError("either password or saltedpassword expected");
  }
  Q_ASSIGN_OR_RETURN(const int32_t iterations, IterationsOf(fields));
  std::string salt = NewNonce(secrets);
  if (fields.contains("salt")) {
    Q_ASSIGN_OR_RETURN(salt, DecodeField(fields, "salt"));
  }
  if (const auto password = fields.find("password"); password != fields.end()) {
    if (password->second.empty()) return absl::InvalidArgumentError("the password is empty");
    return CredentialOf(mechanism, password->second, std::move(salt), iterations);
  }
  if (!fields.contains("salt")) {
    return absl::InvalidArgumentError("saltedpassword needs the salt that it was made with");
  }
  Q_ASSIGN_OR_RETURN(const std::string salted, DecodeField(fields, "saltedpassword"));
  ScramCredential credential = CredentialOfSalted(mechanism, salted, std::move(salt), iterations);
  // Both are as long as the mechanism's hash.
  if (salted.size() == credential.stored_key.size()) return credential;
  return absl::InvalidArgumentError(absl::StrFormat("saltedpassword has %d bytes, one of %s has %d",
                                                    salted.size(), NameOf(mechanism),
                                                    credential.stored_key.size()));
}

absl::StatusOr<ScramUser> UserIn(const CredentialFields& fields, ScramMechanism mechanism,
                                 SecretSource& secrets) {
  const auto name = fields.find("name");
  if (name == fields.end() || name->second.empty()) {
    return absl::InvalidArgumentError("the name is missing");
  }
  if (!IsUtf8(name->second)) return absl::InvalidArgumentError("the name is not UTF-8");
  Q_ASSIGN_OR_RETURN(ScramCredential credential, CredentialIn(fields, mechanism, secrets));
  return ScramUser{name->second, mechanism, std::move(credential)};
}

}  // namespace

absl::StatusOr<ScramUser> MakeScramUser(const std::string& name, ScramMechanism mechanism,
                                        std::string_view password, SecretSource& secrets) {
  return UserIn({{"name", name}, {"password", std::string(password)}}, mechanism, secrets);
}

absl::StatusOr<ScramUser> ParseScramUser(std::string_view text, SecretSource& secrets) {
  text = WithoutBlanks(text);
  const size_t open = text.find("=[");
  const std::optional<ScramMechanism> mechanism = ScramMechanismOf(text.substr(0, open));
  if (open == std::string_view::npos || !mechanism || !text.ends_with(']')) {
    return absl::InvalidArgumentError(
        "'SCRAM-SHA-256=[name=NAME,...]' with a password expected, or the same with SCRAM-SHA-512");
  }
  text.remove_suffix(1);
  Q_ASSIGN_OR_RETURN(const CredentialFields fields, ParseFields(text.substr(open + 2)));
  return UserIn(fields, *mechanism, secrets);
}

}  // namespace quorate
