// node/formatting_record.h
//
// A disk that is not mounted looks like a new one. A node that formats its directories by itself
// therefore keeps the record that it has done so elsewhere, by default beside its settings.
//
// On disk: node-ID.formatted holds the cluster id. Each directory has a file .directories, which
// names all of them, one on each line, because a new container keeps nothing but its volumes.
// Calls BLOCK.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "base/file_system.h"
#include "node/config/server_config.h"

namespace quorate {

inline constexpr char kFormatRecordKey[] = "quorate.format.record.dir";

// The record of one node. Thread-compatible.
class FormattingRecord {
 public:
  // `file` has all of the node's settings; it is empty if the environment has some.
  // `config` outlives this.
  FormattingRecord(const ServerConfig& config, std::string file);

  // Empty if the node keeps no record.
  const std::string& path() const { return path_; }

  // OK if each empty directory is an added one, or if the node is known never to have had data.
  // ERRORS: kFailedPrecondition, which names the commands that format the directories anyway.
  absl::Status CheckMayFormat(FileSystem& files) const;
  // Writes the files that are not current, except in a read-only place. DURABLE: when OK.
  absl::Status Write(FileSystem& files) const;

 private:
  bool HasAllSettingsInFile() const;
  // CheckMayFormat for a node that has formatted directories too.
  absl::Status CheckMayAdd(FileSystem& files, const std::vector<std::string>& empty,
                           const std::string& formatted) const;
  std::string WaysToFormat(const std::string& cluster_id) const;
  std::string FormatCommand() const;

  const ServerConfig& config_;
  const std::string file_;
  const bool is_off_;
  std::string directory_;
  std::string path_;
};

}  // namespace quorate
