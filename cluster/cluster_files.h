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
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/read_only_files.h"
#include "client/blocking/admin_client.h"
#include "proto/quorate/question.pb.h"

namespace quorate {

class ClusterFiles final : public ReadOnlyFileSystem {
 public:
  // Connects to a broker, and chooses a node other than the `skipped` ones.
  // ERRORS: as AdminClient and AskNode; kNotFound if no broker has a metadata log.
  static absl::StatusOr<std::unique_ptr<ClusterFiles>> Connect(
      const ClusterAccess& access, int timeout_ms, const std::set<int32_t>& skipped = {});

  // The one directory there is; it says whose it is.
  const std::string& directory() const { return directory_; }

  // ERRORS of all that reads: kNotFound; as AskNode.
  absl::StatusOr<std::shared_ptr<File>> Open(const std::string& path, OpenMode mode) override;
  absl::StatusOr<std::vector<std::string>> List(const std::string& path) override;
  bool Exists(const std::string& path) override;
  bool IsDirectory(const std::string& path) override { return path == directory_; }

 private:
  explicit ClusterFiles(std::unique_ptr<AdminClient> client) : client_(std::move(client)) {}
  absl::Status Choose(const std::set<int32_t>& skipped);
  absl::Status Refresh();
  void Remember(const pb::MetadataFiles& files);

  const std::unique_ptr<AdminClient> client_;
  int32_t node_ = -1;
  std::string directory_;
  std::map<std::string, int64_t> sizes_;  // of the files, by name, as last listed
};

}  // namespace quorate
