// Faults of disks. Part of FaultInjector (fault_injector.h).
#include <algorithm>

#include "absl/strings/str_format.h"
#include "broker/broker.h"
#include "broker/replica/log_dirs/log_directory.h"
#include "sim/cluster/fault_injector.h"
#include "sim/cluster/rot.h"
#include "storage/trusted_batches.h"

namespace quorate::sim {
namespace {

// How long a sync may take until the server leaves (quorate.disk.stall.timeout.ms).
constexpr Micros kStallLimit = std::chrono::seconds(5);
// How late a response may reach its client.
constexpr Micros kLateResponse = std::chrono::seconds(20);

}  // namespace

void FaultInjector::Wipe(SimNode& node, const char* what) {
  if (!MayDamage(node)) return;
  Fault(FaultKind::kWipe, node, absl::StrFormat("the data disk of %s, %s", node.host(), what));
  wounded_ = &node;
  node.Crash(MachineEnd());
  node.ReplaceDataDisk();
  node.StartLater(RestartDelay());
}

void FaultInjector::FillDisk(SimNode& node, const char* what) {
  if (disk_full_) return;
  const Micros time = CutTime();
  const bool is_like_xfs = draw_.Chance(0.5);
  Fault(FaultKind::kFullDisk, node,
        absl::StrFormat("%s, %s, %d ms%s", node.host(), what, time.count() / 1000,
                        is_like_xfs ? ", also for renames" : ""));
  disk_full_ = true;
  node.disk().faults().names_need_space = is_like_xfs;
  node.SetDiskFull(true);
  RunLater(time, [this, &node] {
    disk_full_ = false;
    node.SetDiskFull(false);
    targets_.log.FaultEnds("the disk of " + node.host() + " has space again", {node.id().value()});
  });
}

void FaultInjector::SlowDisk(SimNode& node, const char* what) {
  const Micros time = CutTime();
  const int64_t slowest = draw_.Between(20'000, 700'000);
  Fault(FaultKind::kSlowDisk, node,
        absl::StrFormat("%s, %s, up to %d ms, for %d ms", node.host(), what, slowest / 1000,
                        time.count() / 1000));
  node.SlowDown({Micros(1000), Micros(slowest)});
  RunLater(time, [this, &node] {
    if (stuck_ != &node) node.SlowDown(targets_.scenario.pool);
  });
}

void FaultInjector::StickDisk(SimNode& node, const char* what) {
  Fault(FaultKind::kSlowDisk,
        absl::StrFormat("%s, %s, hangs; the process exits after %d s", node.host(), what,
                        kStallLimit / std::chrono::seconds(1)),
        {node.id().value()});
  stuck_ = &node;
  node.Stick();
  RunLater(kStallLimit, [this, &node] {
    stuck_ = nullptr;
    node.SlowDown(targets_.scenario.pool);
    node.Crash(SimNode::End::kProcess);
    node.StartLater(RestartDelay());
  });
}

void FaultInjector::RestoreOldDirectory(SimNode& node, const char* what) {
  // Now and then only a copy is made, for later.
  if (!node.has_backup() || draw_.Chance(0.2)) return node.BackUpDataDisk();
  if (!MayDamage(node)) return;
  Fault(FaultKind::kOldDirectory, node,
        absl::StrFormat("the partitions of %s, %s", node.host(), what));
  wounded_ = &node;
  node.Crash(MachineEnd());
  node.RestoreDataDisk();
  node.StartLater(RestartDelay());
}

void FaultInjector::SwapDirectories() {
  const size_t one = draw_.Below(targets_.nodes.size());
  const size_t two = (one + 1 + draw_.Below(targets_.nodes.size() - 1)) % targets_.nodes.size();
  SimNode& a = *targets_.nodes[one];
  SimNode& b = *targets_.nodes[two];
  if (!a.up() || !b.up() || a.doomed() || b.doomed() || disk_full_) return;
  Fault(FaultKind::kSwap, absl::StrFormat("%s and %s", a.host(), b.host()),
        {a.id().value(), b.id().value()});
  a.Crash(SimNode::End::kProcess);
  b.Crash(SimNode::End::kProcess);
  a.TryWithDirectoryOf(b);
  a.StartLater(RestartDelay());
  b.StartLater(RestartDelay());
}

void FaultInjector::FailDirectory(SimNode& node, const char* what) {
  if (node.doomed() || !node.started()) return;
  const Micros time(draw_.Between(1'000'000, 15'000'000));
  const Micros limit(draw_.Between(200'000, 12'000'000));
  if (const std::string stalled =
          draw_.Chance(0.5) ? node.StallLogDir(draw_, time, limit, /*is_any=*/true) : "";
      !stalled.empty()) {
    return Fault(FaultKind::kFailedDirectory, node,
                 absl::StrFormat("%s, %s, %s stalls for %d ms, with a timeout of %d ms",
                                 node.host(), what, stalled, time / Millis(1), limit / Millis(1)));
  }
  const std::string failed = node.FailLogDir(draw_);
  if (failed.empty()) return;
  Fault(FaultKind::kFailedDirectory, node,
        absl::StrFormat("%s, %s, %s", node.host(), what, failed));
  RunLater(Micros(draw_.Between(2'000'000, 20'000'000)),
           [this, &node, incarnation = node.incarnation()] {
             if (node.up() && node.incarnation() == incarnation) Restart(node);
           });
}

void FaultInjector::FailSync(SimNode& node, const char* what) {
  const std::string whom = absl::StrFormat("%s, %s", node.host(), what);
  if (draw_.Chance(0.3)) {
    Fault(FaultKind::kFailedSync, node, whom + ", a write");
    node.FailNextWrite();
  } else if (draw_.Chance(0.3) && MayEndProcess() && !node.doomed()) {
    Fault(FaultKind::kFailedSync, node, whom + ", all of segments after a power loss");
    node.Crash(MachineEnd());
    node.FailSegmentSyncs();
    node.Start();
  } else {
    Fault(FaultKind::kFailedSync, node, whom);
    node.FailNextSync();
  }
  RestartAfterFailure(node);
}

void FaultInjector::RestartAfterFailure(SimNode& node) {
  if (targets_.scenario.log_dirs == 1) return;  // it ends by itself
  RunLater(Micros(draw_.Between(500'000, 8'000'000)),
           [this, &node, incarnation = node.incarnation()] {
             if (!node.up() || node.incarnation() != incarnation) return;
             if (node.HasFailedDirectory()) return RestartIfNeeded(node);
             RestartAfterFailure(node);
           });
}

void FaultInjector::FailReads(SimNode& node, const char* what) {
  const int count = draw_.Chance(0.6) ? static_cast<int>(draw_.Between(1, 3)) : -1;
  const Micros time = CutTime();
  const std::string how = count > 0 ? absl::StrFormat("%d", count)
                                    : absl::StrFormat("all, for %d ms", time.count() / 1000);
  Fault(FaultKind::kReadError, node, absl::StrFormat("%s, %s, %s", node.host(), how, what));
  unreadable_ = &node;
  failed_reads_before_ = node.disk().failed_reads();
  node.FailReads(count);
  RunLater(time, [this, &node] {
    node.FailReads(0);
    RestartIfNeeded(node);
  });
}

void FaultInjector::RestartIfNeeded(SimNode& node) {
  if (!node.NeedsRestart()) return;
  targets_.log.FaultEnds(node.host() + " is started again: some of its partitions are offline",
                         {node.id().value()});
  node.Crash(SimNode::End::kProcess);
  node.StartLater(std::chrono::milliseconds(50));
}

PartitionName FaultInjector::AnyPartition() {
  const auto& topics = targets_.scenario.topics;
  const TopicPlan& topic = topics[draw_.Below(topics.size())];
  return {topic.name, static_cast<int32_t>(draw_.Below(static_cast<uint64_t>(topic.partitions)))};
}

bool FaultInjector::LoseFile(SimNode& node) {
  const PartitionName partition = AnyPartition();
  const std::string path =
      node.disk().AnyFile(SimNode::kDirectory, "/" + partition.ToString() + "/000",
                          draw_);  // segments and their indexes
  if (path.empty() || Wounded() || !MayDamage(node)) return false;
  wounded_ = &node;
  node.Crash(SimNode::End::kProcess);
  node.disk().Lose(path);
  node.set_has_corruption(true);
  Fault(FaultKind::kFlippedBit, node,
        absl::StrFormat("%s is killed, %s is gone", node.host(), path));
  node.StartLater(RestartDelay());
  return true;
}

void FaultInjector::Rot(SimNode& node, const char* what) {
  if (Wounded() || !MayDamage(node)) return;
  const ImagePtr image = targets_.view.NewestImage();
  PartitionName partition = AnyPartition();
  // Mostly one that the node leads, because consumers read there.
  for (int i = 0; i < 4; ++i) {
    const PartitionState* const state = image->FindPartition(IdIn(image.get(), partition));
    if (state == nullptr || state->leader != node.id()) partition = AnyPartition();
  }
  // Not what is in memory alone: neither notes of a log that is gone nor the log itself say so.
  const auto at = node.broker().replicas().Positions(IdIn(image.get(), partition));
  const int64_t end =
      at ? std::min(NotedEnd(node, partition), at->flushed_end_offset.value()) : int64_t{0};
  if (end == 0) return;
  const int64_t offset = draw_.Between(0, end - 1);
  const std::string where = FlipBitAt(node, partition, offset, draw_);
  if (where.empty()) return;
  wounded_ = &node;
  rotten_ = &node;
  node.set_has_corruption(true);
  rotten_partition_ = partition;
  wants_reader_ = draw_.Chance(0.7);
  Partition* const replica = node.broker().replicas().Find(IdIn(image.get(), partition));
  const bool is_trusted = replica->reads().MayTrust(Offset(offset));
  rot_excused_until_ =
      is_trusted ? targets_.world.now() + TrustedBatches::kTrust + kLateResponse : MonoTime();
  Fault(FaultKind::kRot, node, absl::StrFormat("%s, %s, %s", node.host(), what, where));
}

std::string FaultInjector::Rotten() {
  if (std::string corrupt = Corrupt(); !corrupt.empty() || rotten_ == nullptr) return corrupt;
  const std::string bad = DamageIn(*rotten_, rotten_partition_);
  if (bad.empty() && IsWholeOnDisk(*rotten_, rotten_partition_)) {
    rotten_ = nullptr;
    mended_at_ = targets_.world.now();
  }
  return bad;
}

bool FaultInjector::MayBeRotten(const PartitionName& partition) const {
  const MonoTime now = targets_.world.now();
  return partition == rotten_partition_ && now < rot_excused_until_ &&
         (rotten_ != nullptr || now < mended_at_ + kLateResponse);
}

void FaultInjector::FlipBit(SimNode& node) {
  if (draw_.Chance(0.1) && LoseFile(node)) return;
  if (draw_.Chance(0.4) && FlipBitOfBatch(node)) return;
  const std::string where = node.FlipBit({".index", ".timeindex", ".snapshot"}, draw_);
  if (where.empty()) return;
  Fault(FaultKind::kFlippedBit, node, absl::StrFormat("%s, %s", node.host(), where));
}

bool FaultInjector::FlipBitOfBatch(SimNode& node) {
  if (Wounded() || !MayDamage(node)) return false;
  const PartitionName partition = AnyPartition();
  const int64_t end = NotedEnd(node, partition);
  const int64_t begin = ReadBackFrom(node, partition, end);
  if (begin >= end) return false;
  wounded_ = &node;
  node.Crash(SimNode::End::kProcess);
  node.set_has_corruption(true);
  // The next start reads nothing back after a clean mark. Rot flips bits that only a scrub finds.
  const std::string where =
      node.disk().Exists(absl::StrFormat("%s/%s", SimNode::kDirectory, kCleanMarkName))
          ? "after it has written its clean mark"
          : FlipBitAt(node, partition, draw_.Between(begin, end - 1), draw_);
  Fault(FaultKind::kFlippedBit, node, absl::StrFormat("%s is killed, %s", node.host(), where));
  node.StartLater(RestartDelay());
  return true;
}

}  // namespace quorate::sim
