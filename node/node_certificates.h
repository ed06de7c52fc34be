// node/node_certificates.h
//
// NodeCertificates: what a node proves itself with, and whom it trusts, as its settings say:
// towards clients on each listener that encrypts, and towards other nodes.
//
//   ssl.keystore.location ... ------> Of("EXTERNAL"), Of(kHttpListener)
//   quorate.node.keystore.location -> server_of_nodes(), client_of_nodes(), for_rpc()
//
// Thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "base/mutex.h"
#include "base/posix/memory_file.h"
#include "node/config/server_config.h"
#include "proto/rpc/grpc_rpc.h"
#include "security/keys/shown_certificate.h"
#include "security/keys/tls_keys.h"
#include "security/tls/tls_context.h"

namespace quorate {

class NodeCertificates {
 public:
  // Reads all files that `config` names. `now_ms`: wall clock. A node that makes its own
  // certificate makes it here, and nobody but this process ever has it. `config` and `files`
  // outlive the result. BLOCKS. ERRORS: kInvalidArgument, naming setting and file: what cannot be
  // used, has expired, or lets nobody in.
  static absl::StatusOr<std::unique_ptr<NodeCertificates>> Read(const ServerConfig& config,
                                                                FileSystem& files, int64_t now_ms);

  // How a client listener or kHttpListener encrypts; null: it does not.
  std::shared_ptr<const CurrentTls> Of(std::string_view listener) const;
  // How nodes encrypt what they say to each other; null: they do not.
  std::shared_ptr<const CurrentTls> server_of_nodes() const { return server_of_nodes_; }
  std::shared_ptr<const CurrentTls> client_of_nodes() const { return client_of_nodes_; }
  const RpcCertificates& for_rpc() const { return for_rpc_; }

  // Those that are shown at present, by the name of the listener, "HTTP" or "nodes"; without one
  // that this node has made for itself.
  ShownCertificates Certificates() const;

  // Reads the files again; new connections use what changed. Returns a line for each place
  // where the old keys stay (key_renewal.h). BLOCKS.
  std::vector<std::string> ReadAgain(int64_t now_ms);

  // What setting `key`, "listener.name.<listener>.ssl...", at run time does: it reads the
  // listener's files again. BLOCKS. ERRORS: kInvalidArgument: `value` is not the configured one; as
  // ReadAgain.
  absl::Status Reload(const std::string& key, const std::string& value, bool validate_only,
                      int64_t now_ms);

 private:
  // What a listener shows at present.
  struct Shown {
    std::shared_ptr<CurrentTls> tls;
    TlsKeys keys;
  };

  NodeCertificates(const ServerConfig& config, FileSystem& files)
      : config_(config), files_(files) {}

  absl::Status MakeOwn(int64_t now_ms);
  // ERRORS of these: the keys in use stay.
  absl::Status UseForNodes(const TlsKeys& keys);
  absl::Status UseForListener(const std::string& listener, const TlsKeys& keys);
  absl::Status Renew(const std::string& place, int64_t now_ms);

  const ServerConfig& config_;
  FileSystem& files_;
  std::map<std::string, Shown, std::less<>> of_listeners_;
  std::shared_ptr<CurrentTls> server_of_nodes_;
  std::shared_ptr<CurrentTls> client_of_nodes_;
  TlsKeys keys_of_node_;
  // gRPC renews keys only from files. It gets these, which have only what was validated.
  MemoryFile rpc_key_, rpc_authorities_;
  RpcCertificates for_rpc_;
  Mutex renewing_;  // held while keys change after the start; taken before mu_
  mutable Mutex mu_;
  // What the last ReadAgain found, by the names of Certificates().
  std::map<std::string, std::string> not_renewed_ ABSL_GUARDED_BY(mu_);
};

}  // namespace quorate
