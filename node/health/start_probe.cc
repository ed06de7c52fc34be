#include "node/health/start_probe.h"

#include <glog/logging.h>

#include <algorithm>
#include <future>
#include <map>
#include <thread>
#include <utility>
#include <vector>

#include "base/paths.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_file_system.h"
#include "base/status_macros.h"
#include "metadata/directory_note.h"
#include "node/node_directory.h"
#include "raft/metadata_copy.h"

namespace quorate {
namespace {

constexpr char kOnlyTimeCounts[] = "the start reports errors itself";

// Reads what a start reads, which then finds it in the kernel's cache.
void ProbeReads(const std::string& directory) {
  PosixFileSystem files;
  IgnoreError(ReadDirectoryIdentity(files, directory).status(), kOnlyTimeCounts);
  IgnoreError(ReadDirectoryNote(files, directory).status(), kOnlyTimeCounts);
  for (const std::string& name : files.List(directory).value_or(std::vector<std::string>())) {
    if (name.ends_with("-checkpoint"))
      IgnoreError(files.ReadFile(directory + "/" + name, 64 << 20).status(), kOnlyTimeCounts);
  }
}

void ProbeWrites(const std::string& directory) {
  PosixFileSystem files;
  const std::string path = directory + "/.start-probe";
  IgnoreError(files.WriteFileAtomically(path, "probe\n"), kOnlyTimeCounts);
  IgnoreError(files.Remove(path), kOnlyTimeCounts);
}

std::set<std::string> UnresponsiveOf(const std::vector<std::string>& directories,
                                     void (*probe)(const std::string&), Micros timeout) {
  std::map<std::string, std::future<void>> probes;
  for (const std::string& directory : directories) {
    std::promise<void> ended;
    probes[directory] = ended.get_future();
    std::thread([probe, directory, ended = std::move(ended)]() mutable {
      probe(directory);
      ended.set_value();
    }).detach();
  }
  const PosixClock clock;
  const MonoTime deadline = clock.Now() + timeout;
  std::set<std::string> unresponsive;
  for (const auto& [directory, ended] : probes) {
    if (ended.wait_for(deadline - clock.Now()) != std::future_status::ready)
      unresponsive.insert(directory);
  }
  return unresponsive;
}

}  // namespace

absl::Status DropUnreadableDirectories(Micros timeout, ServerConfig* config) {
  if (!config->is_broker || config->log_dirs.size() < 2) return absl::OkStatus();
  const std::set<std::string> unreadable = UnresponsiveOf(config->log_dirs, &ProbeReads, timeout);
  if (unreadable.empty()) return absl::OkStatus();
  std::erase_if(config->log_dirs, [&](const std::string& one) { return unreadable.contains(one); });
  bool has_metadata = config->metadata_dir_is_set();
  PosixFileSystem files;
  for (const std::string& directory : config->log_dirs) {
    if (has_metadata || FindMetadataTrace(files, directory) != MetadataTrace::kLog) continue;
    config->metadata_log_dir = directory;
    has_metadata = true;
  }
  for (const std::string& directory : unreadable) {
    if (config->log_dirs.empty() || !has_metadata || LiesIn(config->metadata_log_dir, directory))
      return absl::UnavailableError(directory +
                                    ": a read has not returned, and the node needs this directory");
    LOG(ERROR)
        << directory
        << ": a read has not returned, so this log directory counts as absent until the next start";
  }
  return absl::OkStatus();
}

std::set<std::string> FindHangingDirectories(Micros timeout, const ServerConfig& config) {
  if (!config.is_broker || config.log_dirs.size() < 2) return {};
  std::vector<std::string> dispensable = config.log_dirs;
  std::erase_if(dispensable,
                [&config](const std::string& one) { return LiesIn(config.metadata_log_dir, one); });
  std::set<std::string> hanging = UnresponsiveOf(dispensable, &ProbeWrites, timeout);
  if (hanging.size() == config.log_dirs.size()) return {};
  for (const std::string& directory : hanging)
    LOG(ERROR) << "log directory " << directory << " hangs, so the node starts without it";
  return hanging;
}

}  // namespace quorate
