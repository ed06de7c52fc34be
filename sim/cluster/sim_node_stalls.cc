// Disks that are slow or stall. Part of SimNode (sim_node.h).
#include <algorithm>
#include <string>

#include "base/paths.h"
#include "raft/metadata_copy.h"
#include "sim/cluster/sim_node.h"
#include "storage/cached_files.h"

namespace quorate::sim {

void SimNode::Running::AddDisks(SimNode& owner, const ServerConfig& config, NodeSeams* seams) {
  const ThreadPlan& plan = owner.around_.scenario.threads;
  const bool has_writers = (plan.writers >> owner.id_.value()) % 2 == 1;
  for (const std::string& directory : config.log_dirs) {
    SimPool* const thread =
        has_writers ? &writer_threads.emplace_back(process, owner.pool_latency_.OfWrites(), 1)
                    : nullptr;
    const DiskWriter::WalPools wal{&wal_pools.emplace_back(process, owner.pool_latency_, 1),
                                   &wal_pools.emplace_back(process, owner.pool_latency_, 8)};
    seams->writers[directory] = &writers.emplace_back(&process.cluster_clock(), thread, wal);
  }
  seams->files = &files;
  if (plan.cached_files == 0) return;
  seams->files = &cache.emplace(
      &files, &process.cluster_clock(),
      FileCache::Options{config.log_dirs, plan.cached_files, plan.cached_files, &CacheKindOf});
}

void SimNode::StallDisk(Micros time) {
  slow_.directory.clear();
  slow_.stalled_from = around_.world.now();
  slow_.stalled_until = slow_.stalled_from + time;
  // What has queued up meanwhile is done a moment later.
  slow_.quick_from = std::max(slow_.quick_from, slow_.stalled_until + Millis(100));
  disk_.before_change = [this](DiskChange, const std::string& path) {
    WaitForDisk(Micros(0), path);
    return absl::OkStatus();
  };
}

std::string SimNode::StallLogDir(Random& random, Micros time, Micros limit, bool is_any) {
  std::string directory =
      is_any ? log_dirs_[random.Below(log_dirs_.size())] : AnySpareLogDir(random);
  if (directory.empty() || running_->writer_threads.empty() || disk_.before_change) return "";
  StallDisk(time);
  slow_.directory = directory;
  World& world = around_.world;
  if (time > limit) {
    world.ScheduleIn(limit, &running_->process, [this, directory] {
      running_->node->NoteHangingDirectory(directory, absl::UnavailableError("it hangs"), [] {});
    });
  }
  world.ScheduleIn(time, &running_->process, [this, directory] {
    if (!slow_.directory.empty()) disk_.before_change = nullptr;
    running_->node->NoteRespondingDirectory(directory);
  });
  return directory;
}

void SimNode::WaitForDisk(Micros time, const std::string& path) {
  World& world = around_.world;
  if (!up() || (time == Micros(0) && world.now() >= slow_.stalled_until)) return;
  const bool is_on_loop = world.current_loop() != nullptr;
  const MonoTime now = world.now() + (is_on_loop ? world.spent() : running_->process.post_delay());
  if (slow_.directory.empty() || LiesIn(path, slow_.directory))
    time += std::max(slow_.stalled_until - now, Micros(0));
  if (is_on_loop) return world.Spend(time);
  running_->pool.Spend(time);
  running_->quorum_pool.Spend(time);
  for (SimPool& pool : running_->wal_pools) pool.Spend(time);
  for (SimPool& writer : running_->writer_threads) writer.Spend(time);
}

PendingIo SimNode::OldestIo() const {
  const MonoTime now = around_.world.now();
  // A piece of work may have many fsyncs.
  Micros longest = slow_.sync_time + pool_latency_.high;
  if (now < slow_.stalled_until) longest += now - slow_.stalled_from;
  Micros oldest = std::max(running_->pool.OldestRunning(), running_->quorum_pool.OldestRunning());
  for (const SimPool& writer : running_->writer_threads)
    oldest = std::max(oldest, writer.OldestRunning());
  for (const SimPool& pool : running_->wal_pools) oldest = std::max(oldest, pool.OldestRunning());
  PendingIo io{std::min(oldest, longest), kDirectory};
  const auto alone = running_->notes_at_start.find(slow_.directory);
  if (alone != running_->notes_at_start.end() && now < slow_.stalled_until &&
      !disk_.IsDirectory(MetadataLogIn(slow_.directory))) {
    io.essential_age = std::min(io.age, slow_.sync_time + pool_latency_.high);
    io.directories[alone->second.directory_id] = io.age;
  }
  return io;
}

}  // namespace quorate::sim
