#include "metadata/users.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "metadata/kinds.h"

namespace quorate {
namespace {

using Credential = pb::UserCredentialRecord;
constexpr auto kKind = pb::MetadataRecord::kUserCredential;

// The record has Kafka's numbers, too.
Credential::Mechanism ToRecord(ScramMechanism mechanism) {
  return static_cast<Credential::Mechanism>(mechanism);
}

std::optional<Credential> Find(const MetadataImage& image, std::string_view user,
                               ScramMechanism mechanism) {
  Credential wanted;
  wanted.set_user(std::string(user));
  wanted.set_mechanism(ToRecord(mechanism));
  const std::string key = KeyOfCredential(wanted);
  const auto record = key.empty() ? std::nullopt : FindEntry(image, kKind, key);
  return record ? std::optional(record->user_credential()) : std::nullopt;
}

}  // namespace

std::string KeyOfCredential(const Credential& record) {
  if (record.user().empty() || !ScramMechanismOf(record.mechanism())) return "";
  return NameOfParts({record.user(), std::to_string(record.mechanism())});
}

std::optional<ScramCredential> FindCredential(const MetadataImage& image, std::string_view user,
                                              ScramMechanism mechanism, WallMillis now) {
  const std::optional<Credential> found = Find(image, user, mechanism);
  if (!found) return std::nullopt;
  ScramCredential credential{found->salt(), found->stored_key(), found->server_key(),
                             found->iterations()};
  credential.is_superseded = found->superseded();
  if (now < found->old_until_ms()) {
    credential.old_stored_key = found->old_stored_key();
    credential.old_server_key = found->old_server_key();
  }
  return credential;
}

std::map<std::pair<std::string, ScramMechanism>, int32_t> CredentialsIn(
    const MetadataImage& image) {
  std::map<std::pair<std::string, ScramMechanism>, int32_t> users;
  for (auto it = image.entries().LowerBound(EntryKey{kKind, ""});
       it != image.entries().end() && it->first.kind == kKind; ++it) {
    pb::MetadataRecord record;
    QCHECK(record.ParseFromString(it->second));  // replay parsed it
    const Credential& found = record.user_credential();
    // No image has others: KeyOfCredential has no name for them.
    users[{found.user(), *ScramMechanismOf(found.mechanism())}] = found.iterations();
  }
  return users;
}

pb::MetadataRecord RecordOf(std::string_view user, ScramMechanism mechanism,
                            const std::optional<ScramCredential>& credential) {
  pb::MetadataRecord record;
  Credential& out = *record.mutable_user_credential();
  out.set_user(std::string(user));
  out.set_mechanism(ToRecord(mechanism));
  out.set_gone(!credential.has_value());
  if (!credential) return record;
  out.set_salt(credential->salt);
  out.set_stored_key(credential->stored_key);
  out.set_server_key(credential->server_key);
  out.set_iterations(credential->iterations);
  return record;
}

absl::StatusOr<pb::MetadataRecord> RecordWithGrace(const MetadataImage& image,
                                                   std::string_view user, ScramMechanism mechanism,
                                                   const ScramCredential& credential,
                                                   WallMillis until) {
  const std::optional<Credential> old = Find(image, user, mechanism);
  if (!old) {
    return absl::FailedPreconditionError(absl::StrFormat(
        "user '%s' has no password for %s that could stay", user, NameOf(mechanism)));
  }
  if (old->salt() != credential.salt || old->iterations() != credential.iterations) {
    return absl::FailedPreconditionError(
        absl::StrFormat("the old password of user '%s' can only stay beside one with the same salt "
                        "and iterations",
                        user));
  }
  pb::MetadataRecord record = RecordOf(user, mechanism, credential);
  Credential& out = *record.mutable_user_credential();
  if (old->stored_key() == credential.stored_key && old->old_until_ms() != 0) {
    out = *old;  // A repeated change neither ends the grace nor prolongs it.
    out.set_old_until_ms(std::min(until, old->old_until_ms()));
    return record;
  }
  out.set_old_stored_key(old->stored_key());
  out.set_old_server_key(old->server_key());
  out.set_old_until_ms(until);
  return record;
}

}  // namespace quorate
