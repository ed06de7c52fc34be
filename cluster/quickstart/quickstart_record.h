// cluster/quickstart/quickstart_record.h
//
// QuickstartRecord: how commands find the cluster of `quorate quickstart`.
//
// Files on disk, in the runtime directory (cluster/runtime_directory.h): quickstart-PORT-ID.record
// has the record as JSON, and quickstart-PORT-ID.socket leads to the supervisor. A supervisor that
// was killed leaves both behind, so a record does not prove that its cluster runs.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "base/file_system.h"

namespace quorate {

struct QuickstartRecord {
  std::string path;  // of both files, without the ending
  std::string cluster_id;
  std::vector<std::string> servers;  // "host:port" of node 1, 2, ...; at least one
  std::string command_config;        // the client settings of a secured cluster; else empty

  std::string record_path() const { return path + ".record"; }
  std::string socket_path() const { return path + ".socket"; }
};

// BLOCKS. ERRORS: as FileSystem.
absl::Status WriteQuickstartRecord(FileSystem& files, const QuickstartRecord& record);

// All readable records of this user. BLOCKS.
std::vector<QuickstartRecord> ReadQuickstartRecords(FileSystem& files);

}  // namespace quorate
