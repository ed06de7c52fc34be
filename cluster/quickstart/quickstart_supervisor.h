// cluster/quickstart/quickstart_supervisor.h
//
// QuickstartSupervisor announces a LocalCluster to its user's commands, and injects the node faults
// that they request over a private socket. quickstart_client.h is the other end. The messages are
// JSON:
//
//   request:   {"node": 2, "fault": "stop", "anyway": false}, or {} to inject nothing
//   response:  {"pids": [311, 0, 313], "withheld": [2]}, the nodes as the request found them
//   error:     {"code": 9, "error": "...", "loses_majority": true}
//
// A pid of 0 is a node that does not run. "withheld" has the nodes that were stopped or paused.
//
// Thread-compatible: owned by the thread that supervises the cluster.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "base/file_system.h"
#include "base/posix/private_socket.h"
#include "cluster/local_cluster.h"
#include "cluster/quickstart/quickstart_record.h"

namespace quorate {

class QuickstartSupervisor {
 public:
  // Also removes the files of supervisors that were killed. Both arguments outlive the result.
  // ERRORS: as MakeRuntimeDirectory, PrivateSocket::Listen and FileSystem.
  static absl::StatusOr<std::unique_ptr<QuickstartSupervisor>> Start(LocalCluster& cluster,
                                                                     FileSystem& files);
  // Removes the record and the socket.
  ~QuickstartSupervisor();
  QuickstartSupervisor(const QuickstartSupervisor&) = delete;
  QuickstartSupervisor& operator=(const QuickstartSupervisor&) = delete;

  // Handles the requests that are waiting.
  void Serve();

 private:
  QuickstartSupervisor(LocalCluster& cluster, FileSystem& files, QuickstartRecord record,
                       std::unique_ptr<PrivateSocket> socket)
      : cluster_(cluster), files_(files), record_(std::move(record)), socket_(std::move(socket)) {}

  std::string HandleRequest(const std::string& text);

  LocalCluster& cluster_;
  FileSystem& files_;
  const QuickstartRecord record_;
  const std::unique_ptr<PrivateSocket> socket_;
};

}  // namespace quorate
