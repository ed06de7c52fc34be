#include "node/key_files.h"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "security/keys/certificate_view.h"
#include "security/keys/key_store.h"
#include "security/keys/trust.h"
#include "security/login/hide_secrets.h"
#include "security/tls/node_uri.h"

namespace quorate {
namespace {

constexpr int64_t kMostBytes = 16 << 20;

// Where a listener's keys may stand: in a file with a password, or in the settings themselves.
struct Source {
  std::string_view file;
  std::string_view password;
  std::string_view text;
  std::string_view more_text;  // or empty
};
constexpr Source kOwn = {"ssl.keystore.location", "ssl.keystore.password", "ssl.keystore.key",
                         "ssl.keystore.certificate.chain"};
constexpr Source kTrusted = {"ssl.truststore.location", "ssl.truststore.password",
                             "ssl.truststore.certificates", ""};
constexpr Source kOwnOfNode = {"quorate.node.keystore.location", "quorate.node.keystore.password",
                               "", ""};
constexpr Source kTrustedOfNode = {"quorate.node.truststore.location",
                                   "quorate.node.truststore.password", "", ""};

std::string KeySetting(const ServerConfig& config, const std::string& place, std::string_view key) {
  if (place != kNodeKeysPlace) return config.TextFor(place, key);
  return key.starts_with("quorate.node.") ? config.Text(key) : "";
}

absl::StatusOr<KeyStore> ReadFile(FileSystem& files, const std::string& path,
                                  const KeyStorePasswords& passwords) {
  Q_ASSIGN_OR_RETURN(const std::string bytes, files.ReadFile(path, kMostBytes));
  absl::StatusOr<KeyStore> store = ReadKeyStore(bytes, passwords);
  if (store.ok()) return store;
  return absl::InvalidArgumentError(
      absl::StrFormat("%s: %s", path, std::string(store.status().message())));
}

// Empty if the settings say nothing.
absl::StatusOr<KeyStore> ReadSource(const ServerConfig& config, FileSystem& files,
                                    const std::string& listener, const Source& source) {
  std::string file = KeySetting(config, listener, source.file);
  const std::string text = KeySetting(config, listener, source.text);
  if (!file.empty() && !text.empty()) {
    const auto is_own = [&](std::string_view key) { return config.KeyFor(listener, key) != key; };
    if (is_own(source.file) == is_own(source.text))
      return config.ErrorAt(config.KeyFor(listener, source.text),
                            absl::StrFormat("%s is set too: remove one of them", source.file));
    if (is_own(source.text)) file.clear();
  }
  if (HoldsSecret(file) && !files.Exists(file))
    return config.ErrorAt(config.KeyFor(listener, source.file),
                          "a path is expected, not the key itself");
  const KeyStorePasswords passwords{KeySetting(config, listener, source.password),
                                    KeySetting(config, listener, "ssl.key.password")};
  absl::StatusOr<KeyStore> store = KeyStore();
  if (!file.empty()) {
    store = ReadFile(files, file, passwords);
  } else if (!text.empty()) {
    const std::string more =
        source.more_text.empty() ? "" : "\n" + config.TextFor(listener, source.more_text);
    store = ReadKeyStore(text + more, passwords);
  }
  if (store.ok()) return store;
  return ExplainSetting(config, listener, file.empty() ? source.text : source.file, store.status());
}

absl::Status CheckDate(const Certificate& certificate, int64_t now_ms) {
  const CertificateView view = ViewOf(certificate);
  if (now_ms <= view.not_after_ms) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrFormat("the certificate of %s has expired", view.subject));
}

absl::Status CheckCertificateOwner(const Certificate& certificate, NodeId node) {
  const NodeId named = NodeIn(ViewOf(certificate).uris);
  if (named == node) return absl::OkStatus();
  return absl::InvalidArgumentError(
      named == kNoNode ? "the certificate is not that of a node: see `quorate security init`"
                       : absl::StrFormat("the certificate is that of node %d, and this is node %d",
                                         named.value(), node.value()));
}

}  // namespace

absl::Status ExplainSetting(const ServerConfig& config, const std::string& listener,
                            std::string_view key, const absl::Status& status) {
  return config.ErrorAt(config.KeyFor(listener, key), std::string(status.message()));
}

absl::Status KeystoreError(const ServerConfig& config, const std::string& place,
                           const std::string& what) {
  return config.ErrorAt(config.KeyFor(place, (place == kNodeKeysPlace ? kOwnOfNode : kOwn).file),
                        what);
}

absl::Status ReadKeystoreOf(const ServerConfig& config, FileSystem& files, const std::string& place,
                            int64_t now_ms, TlsKeys* keys) {
  const bool of_node = place == kNodeKeysPlace;
  Q_ASSIGN_OR_RETURN(const KeyStore store,
                     ReadSource(config, files, place, of_node ? kOwnOfNode : kOwn));
  const absl::StatusOr<KeyEntry> entry = KeyOf(store);
  absl::Status usable = entry.status();
  if (usable.ok() && of_node) usable = CheckCertificateOwner(entry->chain.front(), config.node_id);
  if (usable.ok()) usable = CheckDate(entry->chain.front(), now_ms);
  if (!usable.ok()) return KeystoreError(config, place, std::string(usable.message()));
  keys->key = entry->key;
  keys->chain = entry->chain;
  return absl::OkStatus();
}

absl::Status ReadTruststoreOf(const ServerConfig& config, FileSystem& files,
                              const std::string& place, TlsKeys* keys) {
  const Source& source = place == kNodeKeysPlace ? kTrustedOfNode : kTrusted;
  if (KeySetting(config, place, source.file).empty() &&
      KeySetting(config, place, source.text).empty())
    return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(const KeyStore store, ReadSource(config, files, place, source));
  absl::StatusOr<std::vector<Certificate>> trusted = TrustedIn(store);
  if (!trusted.ok()) return ExplainSetting(config, place, source.file, trusted.status());
  keys->trusted = *std::move(trusted);
  return absl::OkStatus();
}

absl::Status CheckNodesAccept(const ServerConfig& config, const TlsKeys& keys, int64_t now_ms) {
  const absl::Status accepted = CheckMutualTrust(keys, now_ms);
  if (accepted.ok()) return accepted;
  return KeystoreError(config, kNodeKeysPlace,
                       absl::StrFormat("nodes with the CAs of %s would reject the certificate: %s",
                                       kTrustedOfNode.file, std::string(accepted.message())));
}

absl::StatusOr<TlsKeys> ReadKeysOf(const ServerConfig& config, FileSystem& files,
                                   const std::string& place, int64_t now_ms) {
  TlsKeys keys;
  Q_RETURN_IF_ERROR(ReadKeystoreOf(config, files, place, now_ms, &keys));
  Q_RETURN_IF_ERROR(ReadTruststoreOf(config, files, place, &keys));
  if (place != kNodeKeysPlace) return keys;
  // A machine may start before its clock is set.
  now_ms = std::max(now_ms, ViewOf(keys.chain.front()).not_before_ms);
  Q_RETURN_IF_ERROR(CheckNodesAccept(config, keys, now_ms));
  return keys;
}

}  // namespace quorate
