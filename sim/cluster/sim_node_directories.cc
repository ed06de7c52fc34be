// What happens to the log directories of a SimNode that has several.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/metadata_topic.h"
#include "broker/replica/log_dirs/kept_logs.h"
#include "sim/cluster/sim_node.h"

namespace quorate::sim {

std::vector<std::string> SimNode::AllLogDirs() const {
  const Scenario& scenario = around_.scenario;
  if (scenario.log_dirs == 1) return {kDirectory};
  std::vector<std::string> all;
  for (int i = 1; i <= scenario.log_dirs; ++i) {
    all.push_back(absl::StrFormat("%s/%d", kDirectory, i));
  }
  return all;
}

std::string SimNode::AnySpareLogDir(Random& random) {
  std::vector<std::string> spare;
  for (const std::string& directory : log_dirs_) {
    if (!disk_.IsDirectory(directory + "/" + std::string(kMetadataLogName))) {
      spare.push_back(directory);
    }
  }
  if (spare.size() == log_dirs_.size()) spare.pop_back();  // one has to stay
  return spare.empty() ? "" : spare[random.Below(spare.size())];
}

void SimNode::ShuffleLogDirs(Random& random) {
  for (size_t i = log_dirs_.size(); i > 1; --i)
    std::swap(log_dirs_[i - 1], log_dirs_[random.Below(i)]);
}

std::string SimNode::TakeLogDirAway(Random& random) {
  const std::string gone = AnySpareLogDir(random);
  if (gone.empty()) return "";
  std::erase(log_dirs_, gone);
  other_log_dirs_ = true;
  return gone;
}

std::string SimNode::ReplaceLogDir(Random& random) {
  const std::string replaced = AnySpareLogDir(random);
  if (replaced.empty()) return "";
  disk_.Replace(replaced, {});
  if (on_wipe) on_wipe(*this);
  return replaced;
}

bool SimNode::BringLogDirsBack(Random& random) {
  std::vector<std::string> all = AllLogDirs();
  if (log_dirs_.size() == all.size()) return false;
  log_dirs_ = std::move(all);
  other_log_dirs_ = true;
  ShuffleLogDirs(random);
  return true;
}

std::string SimNode::FailLogDir(Random& random) {
  const std::string failed = AnySpareLogDir(random);
  if (failed.empty()) return "";
  failure_expected_ = true;
  slow_.directory.clear();  // The error replaces a stall.
  slow_.stalled_until = MonoTime();
  disk_.before_change = [failed](DiskChange, const std::string& path) {
    const bool is_in_it = path == failed || path.starts_with(failed + "/");
    return is_in_it ? absl::PermissionDeniedError(path + ": Read-only file system")
                    : absl::OkStatus();
  };
  return failed;
}

void SimNode::Running::NoteStrandedMoves(SimNode& node, const std::vector<Uuid>& ids) {
  for (const std::string& directory : node.log_dirs_) {
    const std::vector<std::string> none;
    for (const std::string& name : node.disk_.List(directory).value_or(none)) {
      names_at_start.insert(name);
      const auto moving = ParseMovingDirectory(name);
      if (moving && std::ranges::count(ids, moving->second) == 0) {
        stranded_moves.insert(moving->first);
      }
    }
  }
}

}  // namespace quorate::sim
