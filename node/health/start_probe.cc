#include "node/health/start_probe.h"

#include <errno.h>
#include <fcntl.h>
#include <glog/logging.h>
#include <unistd.h>

#include <algorithm>
#include <future>
#include <map>
#include <thread>
#include <utility>
#include <vector>

#include "base/error_reason.h"
#include "base/paths.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_error.h"
#include "base/posix/posix_file_system.h"
#include "base/status_macros.h"
#include "metadata/directory_note.h"
#include "node/node_directory.h"
#include "raft/metadata_copy.h"

namespace quorate {
namespace {

constexpr char kOnlyTimeCounts[] = "the start reports errors itself";

// Reads what a start reads, which then finds it in the kernel's cache.
absl::Status ProbeReads(const std::string& directory) {
  PosixFileSystem files;
  Q_RETURN_IF_ERROR(CheckDiskIsReadable(files, directory));
  IgnoreError(ReadDirectoryNote(files, directory).status(), kOnlyTimeCounts);
  for (const std::string& name : files.List(directory).value_or(std::vector<std::string>())) {
    if (name.ends_with("-checkpoint"))
      IgnoreError(files.ReadFile(directory + "/" + name, 64 << 20).status(), kOnlyTimeCounts);
  }
  // ext4 and btrfs turn read-only after an I/O error, and the directory can then not be locked.
  const std::string lock = directory + "/.lock";
  const int descriptor = open(lock.c_str(), O_RDWR | O_CLOEXEC);
  if (descriptor < 0) return errno == EROFS ? FileError(EROFS, "open", lock) : absl::OkStatus();
  close(descriptor);
  return absl::OkStatus();
}

absl::Status ProbeWrites(const std::string& directory) {
  PosixFileSystem files;
  const std::string path = directory + "/.start-probe";
  const absl::Status written = files.WriteFileAtomically(path, "probe\n");
  IgnoreError(files.Remove(path), kOnlyTimeCounts);
  return absl::IsDataLoss(written) ? written : absl::OkStatus();
}

// The directories whose probe fails, or with kUnavailable, does not end.
std::map<std::string, absl::Status> FailuresOf(const std::vector<std::string>& directories,
                                               absl::Status (*probe)(const std::string&),
                                               Micros timeout) {
  std::map<std::string, std::future<absl::Status>> probes;
  for (const std::string& directory : directories) {
    std::promise<absl::Status> ended;
    probes[directory] = ended.get_future();
    std::thread([probe, directory, ended = std::move(ended)]() mutable {
      ended.set_value(probe(directory));
    }).detach();
  }
  const PosixClock clock;
  const MonoTime deadline = clock.Now() + timeout;
  std::map<std::string, absl::Status> failures;
  for (auto& [directory, ended] : probes) {
    const absl::Status status =
        ended.wait_for(deadline - clock.Now()) == std::future_status::ready
            ? ended.get()
            : absl::UnavailableError(directory + ": a call has not returned");
    if (!status.ok()) failures[directory] = status;
  }
  return failures;
}

}  // namespace

absl::StatusOr<std::vector<std::string>> DropUnreadableDirectories(const ProcessLimits& limits,
                                                                   ServerConfig* config) {
  std::vector<std::string> dropped;
  if (!config->is_broker || config->log_dirs.size() < 2) return dropped;
  const auto unreadable = FailuresOf(config->log_dirs, &ProbeReads, limits.disk_stall);
  if (unreadable.empty()) return dropped;
  std::vector<std::string> left = config->log_dirs;
  std::erase_if(left, [&](const std::string& one) { return unreadable.contains(one); });
  std::string metadata = config->metadata_dir_is_set() ? config->metadata_log_dir : "";
  PosixFileSystem files;
  for (const std::string& directory : left) {
    if (metadata.empty() && FindMetadataTrace(files, directory) == MetadataTrace::kLog)
      metadata = directory;
  }
  absl::Status needed;
  for (const auto& [directory, why] : unreadable) {
    if (!left.empty() && !metadata.empty() && !LiesIn(metadata, directory)) continue;
    needed = Reworded(why, std::string(why.message()) + ", and the node needs this directory");
    if (!absl::IsUnavailable(why) || limits.exits_on_stall) continue;
    LOG(ERROR) << "the start waits: " << needed.message();
    // Each attempt leaves a thread behind.
    return DropUnreadableDirectories({.disk_stall = 2 * limits.disk_stall}, config);
  }
  Q_RETURN_IF_ERROR(needed);
  for (const auto& [directory, why] : unreadable) {
    LOG(ERROR) << why.message() << ", so log directory " << directory
               << " counts as absent until the next start";
    dropped.push_back(directory);
  }
  config->log_dirs = std::move(left);
  config->metadata_log_dir = metadata;
  return dropped;
}

std::set<std::string> FindHangingDirectories(Micros timeout, const ServerConfig& config) {
  if (!config.is_broker || config.log_dirs.size() < 2) return {};
  std::vector<std::string> dispensable = config.log_dirs;
  std::erase_if(dispensable,
                [&config](const std::string& one) { return LiesIn(config.metadata_log_dir, one); });
  const auto failures = FailuresOf(dispensable, &ProbeWrites, timeout);
  if (failures.size() == config.log_dirs.size()) return {};
  std::set<std::string> hanging;
  for (const auto& [directory, why] : failures) {
    LOG(ERROR) << why.message() << ", so the node starts without log directory " << directory;
    hanging.insert(directory);
  }
  return hanging;
}

}  // namespace quorate
