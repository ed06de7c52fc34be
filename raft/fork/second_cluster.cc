#include "raft/fork/second_cluster.h"

#include <glog/logging.h>

#include "absl/strings/str_format.h"
#include "proto/quorate/raft.pb.h"

namespace quorate {
namespace {

constexpr char kSecondClusterFile[] = "/second-cluster";

absl::Status SecondClusterError(const std::string& path) {
  return absl::FailedPreconditionError(absl::StrFormat(
      "this controller began a new cluster on an empty disk, but its earlier cluster still runs. "
      "To rejoin that one, mount the earlier disk or move this node's data directories away, and "
      "start it again. To keep the new cluster instead, stop the other controllers and delete %s",
      path));
}

}  // namespace

bool RevealsSecondCluster(std::string_view begin_term, const QuorumName& name,
                          const raft::VoterSet& voters, const raft::Lineage& lineage) {
  const bool began_empty =
      !lineage.origins().empty() && lineage.origins().front().first == LogIndex(0);
  if (!began_empty || voters.size() != 1 || name.first_batch == 0) return false;
  pb::BeginTermRequest request;
  return request.ParseFromString(std::string(begin_term)) &&
         request.cluster_id() == name.cluster_id && request.first_batch() != 0 &&
         request.first_batch() != name.first_batch;
}

absl::Status MarkSecondCluster(FileSystem& files, const std::string& log_directory) {
  const std::string path = log_directory + kSecondClusterFile;
  const absl::Status written = files.WriteFileAtomically(path, "");
  LOG_IF(WARNING, !written.ok()) << "cannot mark the metadata log: " << written;
  return SecondClusterError(path);
}

absl::Status CheckNoSecondCluster(FileSystem& files, const std::string& log_directory) {
  const std::string path = log_directory + kSecondClusterFile;
  return files.Exists(path) ? SecondClusterError(path) : absl::OkStatus();
}

}  // namespace quorate
