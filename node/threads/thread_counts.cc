#include "node/threads/thread_counts.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "base/check.h"

namespace quorate {
namespace {

int LimitByGroup(FileSystem& files, const std::string& group, bool is_v1, int cores) {
  const std::string text = is_v1 ? files.ReadKernelFile(group + "/cpu.cfs_quota_us") + " " +
                                       files.ReadKernelFile(group + "/cpu.cfs_period_us")
                                 : files.ReadKernelFile(group + "/cpu.max");
  const std::pair<std::string, std::string> words = absl::StrSplit(text, ' ');
  int64_t quota = 0;
  int64_t period = 0;
  if (!absl::SimpleAtoi(words.first, &quota) || !absl::SimpleAtoi(words.second, &period) ||
      quota <= 0 || period <= 0) {
    return cores;
  }
  return static_cast<int>(std::clamp<int64_t>(quota / period, 1, cores));
}

}  // namespace

ThreadCounts ThreadCountsFor(const ServerConfig& config, int usable_cores) {
  QCHECK_GT(usable_cores, 0);
  if (!config.is_broker) return {};
  // One data loop cannot keep more than eight threads of a kind busy.
  const int by_cores = usable_cores <= 3 ? 0 : std::min(usable_cores / 2, 8);
  const auto count = [&](std::string_view key) {
    return config.Text(key).empty() ? by_cores : static_cast<int>(config.Int(key));
  };
  const bool has_writers = absl::AsciiStrToLower(config.Text("quorate.log.writers")) != "false";
  return {count("quorate.stream.loops"), count("quorate.validation.threads"), has_writers};
}

uint64_t LogFileLimit(uint64_t open_files_max) {
  return open_files_max / 2 - std::min<uint64_t>(open_files_max / 4, 2048);
}

absl::Status CheckFileLimit(const ThreadCounts& counts, uint64_t open_files_max) {
  constexpr uint64_t kFilesPerLoop = 2;
  const uint64_t needed = 4 * kFilesPerLoop * static_cast<uint64_t>(counts.stream_loops);
  if (open_files_max >= needed) return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrFormat(
      "quorate.stream.loops=%d needs a limit of at least %d open files, but the hard limit is %d. "
      "Lower the setting or raise the limit",
      counts.stream_loops, needed, open_files_max));
}

int QuotaCores(FileSystem& files, int cores) {
  const std::string groups = files.ReadKernelFile("/proc/self/cgroup");
  for (const absl::string_view line : absl::StrSplit(groups, '\n')) {
    // id:controllers:path, without controllers in cgroup v2.
    const std::vector<std::string> fields = absl::StrSplit(line, absl::MaxSplits(':', 2));
    if (fields.size() != 3) continue;
    const bool is_v1 = !fields[1].empty();
    if (is_v1 && !absl::StrContains("," + fields[1] + ",", ",cpu,")) continue;
    const std::string mount = is_v1 ? "/sys/fs/cgroup/cpu" : "/sys/fs/cgroup";
    // A container may have its own group mounted as the root.
    for (std::string path = fields[2];; path.resize(path.rfind('/'))) {
      cores = LimitByGroup(files, mount + path, is_v1, cores);
      if (!absl::StrContains(path, '/')) break;
    }
  }
  return cores;
}

}  // namespace quorate
