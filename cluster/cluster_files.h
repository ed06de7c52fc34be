// cluster/cluster_files.h
//
// ClusterFiles shows the metadata log of a running cluster as files in a directory, so that what
// reads a disk (history) answers questions to a cluster too. It takes them from the
// broker whose log reaches back furthest, through the one that was connected to.
//
// Thread-compatible, and so are its files; calls BLOCK. Nothing can be written.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/read_only_files.h"
#include "client/blocking/admin_client.h"
#include "proto/quorate/question.pb.h"

namespace quorate {

class BrokerClients;

// Asks a node about itself through the broker that `client` is connected to; `node` -1 is that one.
// ERRORS: as AdminClient; a KafkaStatus of what it answered: UNSUPPORTED_VERSION if it is older
// than the question.
absl::StatusOr<pb::NodeAnswer> AskNode(AdminClient& client, int32_t node,
                                       const pb::NodeQuestion& question, int timeout_ms);

// Asks a broker about itself, on a connection to it. ERRORS: as BrokerClients, and as above.
absl::StatusOr<pb::NodeAnswer> AskNode(BrokerClients& clients, int32_t broker,
                                       const pb::NodeQuestion& question);

class ClusterFiles final : public ReadOnlyFileSystem {
 public:
  // Connects to a broker, and chooses a node.
  // ERRORS: as AdminClient and AskNode; kNotFound if no broker has a metadata log.
  static absl::StatusOr<std::unique_ptr<ClusterFiles>> Connect(const ClusterAccess& access,
                                                               int timeout_ms);

  // The one directory there is; it says whose it is.
  const std::string& directory() const { return directory_; }

  // ERRORS of all that reads: kNotFound; as AskNode.
  absl::StatusOr<std::shared_ptr<File>> Open(const std::string& path, OpenMode mode) override;
  absl::StatusOr<std::vector<std::string>> List(const std::string& path) override;
  bool Exists(const std::string& path) override;
  bool IsDirectory(const std::string& path) override { return path == directory_; }

 private:
  ClusterFiles(std::unique_ptr<AdminClient> client, int timeout_ms)
      : client_(std::move(client)), timeout_ms_(timeout_ms) {}
  absl::Status Choose();
  absl::Status Refresh();
  void Remember(const pb::MetadataFiles& files);

  const std::unique_ptr<AdminClient> client_;
  const int timeout_ms_;
  int32_t node_ = -1;
  std::string directory_;
  std::map<std::string, int64_t> sizes_;  // of the files, by name, as last listed
};

}  // namespace quorate
