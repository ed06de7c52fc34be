#include "node/node_certificates.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "metadata/config/config_text.h"
#include "node/key_files.h"
#include "node/key_renewal.h"
#include "security/keys/authority.h"
#include "security/keys/certificate_view.h"
#include "security/keys/key_store.h"
#include "security/tls/node_uri.h"

namespace quorate {
namespace {

constexpr std::string_view kKeyStore = "ssl.keystore.location";
constexpr std::string_view kClientAuth = "ssl.client.auth";

// Whether both show the same certificates, and trust the same authorities.
bool SameKeys(const TlsKeys& a, const TlsKeys& b) {
  const auto same = [](const std::vector<Certificate>& ours,
                       const std::vector<Certificate>& theirs) {
    return std::equal(ours.begin(), ours.end(), theirs.begin(), theirs.end(),
                      [](const Certificate& one, const Certificate& other) {
                        return ViewOf(one).fingerprint == ViewOf(other).fingerprint;
                      });
  };
  return same(a.chain, b.chain) && same(a.trusted, b.trusted);
}

ClientCertificate AskedFor(std::string_view client_auth) {
  if (client_auth == "required") return ClientCertificate::kRequired;
  return client_auth == "requested" ? ClientCertificate::kRequested : ClientCertificate::kNone;
}

}  // namespace

absl::Status NodeCertificates::UseForListener(const std::string& listener, const TlsKeys& keys) {
  Shown& shown = of_listeners_[listener];
  if (SameKeys(shown.keys, keys)) return absl::OkStatus();
  TlsSettings settings;
  settings.keys = keys;
  settings.client_certificate = AskedFor(config_.ClientAuth(listener));
  if (settings.client_certificate != ClientCertificate::kNone && settings.keys.trusted.empty()) {
    return ExplainSetting(config_, listener, kClientAuth,
                          absl::InvalidArgumentError("no client could be trusted: "
                                                     "ssl.truststore.location is missing"));
  }
  settings.protocols = SplitList(config_.TextFor(listener, "ssl.enabled.protocols"));
  settings.ciphers = SplitList(config_.TextFor(listener, "ssl.cipher.suites"));
  auto context = TlsContext::Make(settings);
  if (!context.ok()) return ExplainSetting(config_, listener, kKeyStore, context.status());
  if (shown.tls == nullptr) shown.tls = std::make_shared<CurrentTls>(nullptr);
  shown.tls->Replace(*std::move(context));
  shown.keys = keys;
  return absl::OkStatus();
}

absl::Status NodeCertificates::UseForNodes(const TlsKeys& keys) {
  if (server_of_nodes_ != nullptr && SameKeys(keys_of_node_, keys)) return absl::OkStatus();
  TlsSettings settings;
  settings.keys = keys;
  settings.between_nodes = true;
  Q_ASSIGN_OR_RETURN(auto server, TlsContext::Make(settings));
  settings.side = TlsSide::kClient;
  Q_ASSIGN_OR_RETURN(auto client, TlsContext::Make(settings));
  if (!config_.makes_own_certificate) {
    Q_RETURN_IF_ERROR(rpc_authorities_.Replace(ToPem(keys.trusted)));
    Q_RETURN_IF_ERROR(rpc_key_.Replace(ToPem(keys.key) + ToPem(keys.chain)));
  }
  if (server_of_nodes_ == nullptr) {
    server_of_nodes_ = std::make_shared<CurrentTls>(std::move(server));
    client_of_nodes_ = std::make_shared<CurrentTls>(std::move(client));
  } else {
    server_of_nodes_->Replace(std::move(server));
    client_of_nodes_->Replace(std::move(client));
  }
  keys_of_node_ = keys;
  return absl::OkStatus();
}

absl::Status NodeCertificates::MakeOwn(int64_t now_ms) {
  constexpr std::chrono::hours kLongerThanAnyProcess{24 * 365 * 20};
  Q_ASSIGN_OR_RETURN(const Authority authority,
                     Authority::Make("this process", now_ms, kLongerThanAnyProcess));
  CertificateRequest request;
  request.common_name = absl::StrFormat("node %d", config_.node_id.value());
  request.uri = NodeUri(config_.node_id);
  request.hosts = {kHostOfNodes};
  request.for_server = true;
  request.for_client = true;
  request.lifetime = kLongerThanAnyProcess;
  Q_ASSIGN_OR_RETURN(const IssuedCertificate own, authority.Issue(request, now_ms));
  for_rpc_ = {own.key + own.certificate, authority.certificate_pem(), /*are_files=*/false};
  Q_ASSIGN_OR_RETURN(const KeyStore store, ReadKeyStore(for_rpc_.key, {}));
  Q_ASSIGN_OR_RETURN(const KeyEntry entry, KeyOf(store));
  Q_ASSIGN_OR_RETURN(const KeyStore others, ReadKeyStore(for_rpc_.authorities, {}));
  Q_ASSIGN_OR_RETURN(std::vector<Certificate> trusted, TrustedIn(others));
  return UseForNodes({entry.key, entry.chain, std::move(trusted)});
}

absl::StatusOr<std::unique_ptr<NodeCertificates>> NodeCertificates::Read(const ServerConfig& config,
                                                                         FileSystem& files,
                                                                         int64_t now_ms) {
  std::unique_ptr<NodeCertificates> made(new NodeCertificates(config, files));
  for (const std::string& listener : config.EncryptedListeners()) {
    Q_ASSIGN_OR_RETURN(const TlsKeys keys, ReadKeysOf(config, files, listener, now_ms));
    Q_RETURN_IF_ERROR(made->UseForListener(listener, keys));
  }
  if (config.makes_own_certificate) {
    Q_RETURN_IF_ERROR(made->MakeOwn(now_ms));
  } else if (config.node_has_certificate()) {
    Q_ASSIGN_OR_RETURN(const TlsKeys keys, ReadKeysOf(config, files, kNodeKeysPlace, now_ms));
    Q_RETURN_IF_ERROR(made->UseForNodes(keys));
    made->for_rpc_ = {made->rpc_key_.path(), made->rpc_authorities_.path(), /*are_files=*/true,
                      config.nodes_change_over()};
  }
  return made;
}

std::shared_ptr<const CurrentTls> NodeCertificates::Of(std::string_view listener) const {
  const auto found = of_listeners_.find(listener);
  return found == of_listeners_.end() ? nullptr : found->second.tls;
}

ShownCertificates NodeCertificates::Certificates() const {
  ShownCertificates all;
  for (const auto& [listener, shown] : of_listeners_) {
    all[listener].view = ViewOf(shown.tls->Get()->certificate());
  }
  if (server_of_nodes_ != nullptr && !config_.makes_own_certificate) {
    all[kNodeKeysPlace].view = ViewOf(server_of_nodes_->Get()->certificate());
  }
  const MutexLock lock(&mu_);
  for (const auto& [place, why] : not_renewed_) all.at(place).not_renewed = why;
  return all;
}

absl::Status NodeCertificates::Renew(const std::string& place, int64_t now_ms) {
  const MutexLock renewing(&renewing_);
  const bool of_node = place == kNodeKeysPlace;
  absl::Status status;
  // In this order, a node's certificate from a new CA waits one round for its peers' truststores.
  for (const auto renew : {WithRenewedKeystore, WithRenewedTruststore}) {
    const absl::StatusOr<TlsKeys> keys = renew(
        config_, files_, place, of_node ? keys_of_node_ : of_listeners_.at(place).keys, now_ms);
    status.Update(keys.status());
    if (keys.ok()) status.Update(of_node ? UseForNodes(*keys) : UseForListener(place, *keys));
  }
  const MutexLock lock(&mu_);
  not_renewed_[place] = std::string(status.message());
  return status;
}

std::vector<std::string> NodeCertificates::ReadAgain(int64_t now_ms) {
  std::vector<std::string> problems;
  for (const auto& [place, shown] : Certificates()) {
    const absl::Status renewed = Renew(place, now_ms);
    if (!renewed.ok()) problems.emplace_back(renewed.message());
  }
  return problems;
}

absl::Status NodeCertificates::Reload(const std::string& key, const std::string& value,
                                      bool validate_only, int64_t now_ms) {
  for (const auto& [listener, shown] : of_listeners_) {
    const std::string prefix =
        absl::StrFormat("listener.name.%s.", absl::AsciiStrToLower(listener));
    if (!absl::AsciiStrToLower(key).starts_with(prefix + "ssl.")) continue;
    const ConfigKey* const known = config_.table->Find(key.substr(prefix.size()));
    if (known == nullptr) break;
    if (known->use != ConfigUse::kWithoutEffect &&
        CanonicalConfigValue(*known, value) != config_.TextFor(listener, known->name)) {
      return absl::InvalidArgumentError(
          key +
          " can only repeat its configured value while the broker runs. Replace the "
          "configured file, which the broker reads again by itself, or restart it with the new "
          "setting");
    }
    return validate_only ? absl::OkStatus() : Renew(listener, now_ms);
  }
  return absl::InvalidArgumentError(key + " is no setting of a TLS listener of this broker");
}

}  // namespace quorate
