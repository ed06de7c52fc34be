#include "node/node_certificates.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "metadata/config_text.h"
#include "node/key_files.h"
#include "security/keys/authority.h"
#include "security/keys/certificate_view.h"
#include "security/keys/key_store.h"
#include "security/tls/node_uri.h"

namespace quorate {
namespace {

constexpr std::string_view kKeyStore = "ssl.keystore.location";
constexpr char kNodes[] = "nodes";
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

absl::StatusOr<TlsSettings> NodeCertificates::SettingsOf(const std::string& listener,
                                                         int64_t now_ms) const {
  TlsSettings settings;
  Q_ASSIGN_OR_RETURN(settings.keys, ReadKeysOfListener(config_, files_, listener, now_ms));
  settings.client_certificate = AskedFor(config_.ClientAuth(listener));
  if (settings.client_certificate != ClientCertificate::kNone && settings.keys.trusted.empty()) {
    return ExplainSetting(config_, listener, kClientAuth,
                          absl::InvalidArgumentError("no client could be trusted: "
                                                     "ssl.truststore.location is missing"));
  }
  settings.protocols = SplitList(config_.TextFor(listener, "ssl.enabled.protocols"));
  settings.ciphers = SplitList(config_.TextFor(listener, "ssl.cipher.suites"));
  return settings;
}

absl::Status NodeCertificates::UseForNodes(const TlsKeys& keys) {
  if (server_of_nodes_ != nullptr && SameKeys(keys_of_node_, keys)) return absl::OkStatus();
  TlsSettings settings;
  settings.keys = keys;
  settings.between_nodes = true;
  Q_ASSIGN_OR_RETURN(auto server, TlsContext::Make(settings));
  settings.side = TlsSide::kClient;
  Q_ASSIGN_OR_RETURN(auto client, TlsContext::Make(settings));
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
    Q_ASSIGN_OR_RETURN(const TlsSettings settings, made->SettingsOf(listener, now_ms));
    auto context = TlsContext::Make(settings);
    if (!context.ok()) return ExplainSetting(config, listener, kKeyStore, context.status());
    made->of_listeners_[listener] = {std::make_shared<CurrentTls>(*std::move(context)),
                                     settings.keys};
  }
  if (config.makes_own_certificate) {
    Q_RETURN_IF_ERROR(made->MakeOwn(now_ms));
  } else if (config.node_has_certificate()) {
    Q_ASSIGN_OR_RETURN(const TlsKeys keys, ReadKeysOfNode(config, files, now_ms));
    Q_RETURN_IF_ERROR(made->UseForNodes(keys));
    made->for_rpc_ = {config.Text("quorate.node.keystore.location"),
                      config.Text("quorate.node.truststore.location"), /*are_files=*/true,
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
    all[kNodes].view = ViewOf(server_of_nodes_->Get()->certificate());
  }
  const MutexLock lock(&mu_);
  for (const auto& [place, why] : not_renewed_) all.at(place).not_renewed = why;
  return all;
}

absl::Status NodeCertificates::Renew(const std::string& listener, Shown* shown,
                                     int64_t now_ms) const {
  Q_ASSIGN_OR_RETURN(const TlsSettings settings, SettingsOf(listener, now_ms));
  if (SameKeys(settings.keys, shown->keys)) return absl::OkStatus();
  const CertificateView before = ViewOf(shown->keys.chain.front());
  const CertificateView after = ViewOf(settings.keys.chain.front());
  const auto refused = [&](std::string_view what, std::string_view allowed_by) {
    return ExplainSetting(config_, listener, kKeyStore,
                          absl::InvalidArgumentError(absl::StrFormat(
                              "the new certificate has %s than the old one, and is not used; %s "
                              "allows it",
                              what, allowed_by)));
  };
  if (before.subject != after.subject && !config_.Bool("ssl.allow.dn.changes")) {
    return refused("another subject", "ssl.allow.dn.changes");
  }
  if (before.hosts != after.hosts && !config_.Bool("ssl.allow.san.changes")) {
    return refused("other names of hosts", "ssl.allow.san.changes");
  }
  auto context = TlsContext::Make(settings);
  if (!context.ok()) return ExplainSetting(config_, listener, kKeyStore, context.status());
  shown->tls->Replace(*std::move(context));
  shown->keys = settings.keys;
  return absl::OkStatus();
}

std::vector<std::string> NodeCertificates::ReadAgain(int64_t now_ms) {
  std::vector<std::string> problems;
  std::map<std::string, std::string> by_place;
  const auto note = [&](const std::string& place, const absl::Status& status) {
    if (!status.ok()) problems.push_back(by_place[place] = std::string(status.message()));
  };
  for (auto& [listener, shown] : of_listeners_) note(listener, Renew(listener, &shown, now_ms));
  if (config_.node_has_certificate() && !config_.makes_own_certificate) {
    const absl::StatusOr<TlsKeys> keys = ReadKeysOfNode(config_, files_, now_ms);
    note(kNodes, keys.ok() ? UseForNodes(*keys) : keys.status());
  }
  const MutexLock lock(&mu_);
  not_renewed_ = std::move(by_place);
  return problems;
}

}  // namespace quorate
