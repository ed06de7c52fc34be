#include "node/key_files.h"

#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "security/keys/certificate_view.h"
#include "security/keys/key_store.h"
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

absl::Status KeyFileError(const ServerConfig& config, std::string_view key,
                          const absl::Status& status) {
  return config.ErrorAt(key, std::string(status.message()));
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
  const std::string& file = config.TextFor(listener, source.file);
  const std::string& text = config.TextFor(listener, source.text);
  const KeyStorePasswords passwords{config.TextFor(listener, source.password),
                                    config.TextFor(listener, "ssl.key.password")};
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
  return KeyFileError(config, config.KeyFor(listener, key), status);
}

absl::StatusOr<TlsKeys> ReadKeysOfListener(const ServerConfig& config, FileSystem& files,
                                           const std::string& listener, int64_t now_ms) {
  const auto explain = [&](const Source& source, const absl::Status& status) {
    return ExplainSetting(config, listener, source.file, status);
  };
  TlsKeys keys;
  Q_ASSIGN_OR_RETURN(const KeyStore own, ReadSource(config, files, listener, kOwn));
  const absl::StatusOr<KeyEntry> entry = KeyOf(own);
  if (!entry.ok()) return explain(kOwn, entry.status());
  const absl::Status current = CheckDate(entry->chain.front(), now_ms);
  if (!current.ok()) return explain(kOwn, current);
  keys.key = entry->key;
  keys.chain = entry->chain;
  Q_ASSIGN_OR_RETURN(const KeyStore others, ReadSource(config, files, listener, kTrusted));
  const bool says_nothing = config.TextFor(listener, kTrusted.file).empty() &&
                            config.TextFor(listener, kTrusted.text).empty();
  if (says_nothing) return keys;
  absl::StatusOr<std::vector<Certificate>> trusted = TrustedIn(others);
  if (!trusted.ok()) return explain(kTrusted, trusted.status());
  keys.trusted = *std::move(trusted);
  return keys;
}

absl::StatusOr<TlsKeys> ReadKeysOfNode(const ServerConfig& config, FileSystem& files,
                                       int64_t now_ms) {
  constexpr std::string_view kKey = "quorate.node.keystore.location";
  constexpr std::string_view kAuthority = "quorate.node.truststore.location";
  const absl::StatusOr<KeyStore> own = ReadFile(files, config.Text(kKey), {});
  if (!own.ok()) return KeyFileError(config, kKey, own.status());
  const absl::StatusOr<KeyEntry> entry = KeyOf(*own);
  if (!entry.ok()) return KeyFileError(config, kKey, entry.status());
  absl::Status usable = CheckCertificateOwner(entry->chain.front(), config.node_id);
  usable.Update(CheckDate(entry->chain.front(), now_ms));
  if (!usable.ok()) return KeyFileError(config, kKey, usable);
  const absl::StatusOr<KeyStore> others = ReadFile(files, config.Text(kAuthority), {});
  if (!others.ok()) return KeyFileError(config, kAuthority, others.status());
  absl::StatusOr<std::vector<Certificate>> trusted = TrustedIn(*others);
  if (!trusted.ok()) return KeyFileError(config, kAuthority, trusted.status());
  return TlsKeys{entry->key, entry->chain, *std::move(trusted)};
}

}  // namespace quorate
