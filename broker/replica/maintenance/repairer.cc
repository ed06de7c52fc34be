#include "broker/replica/maintenance/repairer.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/guard.h"
#include "broker/replica/maintenance/batch_request.h"
#include "broker/replica/partition/partition.h"
#include "storage/log/log_scrubber.h"

namespace quorate {
namespace {

// Each round asks for twice as much, since the corruption may be larger, and waits twice as long.
constexpr int kRepairRounds = 6;
constexpr int32_t kFirstRepairBytes = 1 << 20;
constexpr Micros kFirstRepairPause = std::chrono::milliseconds(100);
constexpr Micros kFirstRepairTimeout = std::chrono::seconds(2);
// No further round begins after this time, so that readers are not blocked for long.
constexpr Micros kRepairTimeLimit = std::chrono::seconds(20);

// The replicas to ask, the most promising last.
std::vector<NodeId> RepairSourcesFor(const PartitionState& state, NodeId self) {
  if (state.leader != self) return {state.leader};
  std::vector<NodeId> sources;
  for (const NodeId replica : state.replicas) {
    if (replica == self) continue;
    sources.insert(Contains(state.isr, replica) ? sources.end() : sources.begin(), replica);
  }
  return sources;
}

}  // namespace

// The repair of one place.
class Repairer::Repair {
 public:
  Repair(Repairer* owner, Partition* partition, ScrubPlace place, absl::Status why, Done done)
      : owner_(owner),
        env_(owner->env_),
        partition_(partition),
        place_(std::move(place)),
        why_(std::move(why)),
        done_(std::move(done)),
        deadline_(env_.loop->Now() + kRepairTimeLimit) {
    env_.loop->Post(guard_.Wrap([this] { ReadBack(); }));
  }

  Done TakeDone() { return std::move(done_); }

 private:
  // The log, if it still has the place.
  const Log* log() const {
    const Log* const log = partition_->log();
    const bool is_used = log != nullptr && !partition_->Is<replica::Offline>();
    return is_used && log->Holds(place_) ? log : nullptr;
  }

  // The failure may have been transient, or only in the page cache.
  void ReadBack() {
    if (log() == nullptr) return Finish(absl::OkStatus());
    // Batches are missing at the end of the segment.
    if (place_.position >= log()->state().segments.Find(place_.segment)->size()) return GiveUp();
    auto job = LogScrubber::Prepare(log()->state(), place_, place_.next + 1, /*bytes=*/1);
    if (!job.ok() || !job->has_value()) return Finish(absl::OkStatus());
    partition_->handle().directory()->Submit(
        DiskJob::kRead, [job = **std::move(job)]() mutable { return job.Run(); },
        guard_.Wrap([this](const absl::Status& read) { OnReadBack(read); }));
  }

  void OnReadBack(const absl::Status& read) {
    if (log() == nullptr || read.ok() || absl::IsResourceExhausted(read))
      return Finish(absl::OkStatus());
    why_ = read;
    owner_->NoteCorrupt(partition_->id(), place_, why_);
    sources_ = RepairSourcesFor(partition_->metadata(), env_.broker);
    if (sources_.empty()) return GiveUp();
    AskNext();
  }

  void AskNext() {
    if (log() == nullptr) return Finish(absl::OkStatus());
    while (!sources_.empty()) {
      const NodeId source = sources_.back();
      sources_.pop_back();
      if (const std::optional<Endpoint> endpoint = env_.endpoint_of(source))
        return Ask(source, *endpoint);
    }
    if (round_ + 1 == kRepairRounds || env_.loop->Now() > deadline_) return GiveUp();
    env_.loop->RunAfter(kFirstRepairPause * (1 << round_++), guard_.Wrap([this] { ReadBack(); }));
  }

  void Ask(NodeId source, const Endpoint& endpoint) {
    FetchPartition wanted;
    wanted.partition = partition_->id();
    wanted.current_leader_epoch = partition_->metadata().leader_epoch;
    wanted.fetch_offset = std::max(place_.next, log()->log_start_offset());
    wanted.max_bytes = kFirstRepairBytes << round_;
    wanted.last_fetched_epoch = log()->EpochAt(wanted.fetch_offset - 1).value_or(kNoLeaderEpoch);
    request_ = std::make_unique<BatchRequest>(
        env_.loop, env_.network, endpoint, wanted, kFirstRepairTimeout * (1 << round_),
        [this, source](const absl::StatusOr<SharedBytes>& batches) {
          request_.reset();
          if (!batches.ok()) return OnOverwritten(source, batches.status());
          partition_->maintenance().Repair(
              place_, std::string(batches->view()),
              guard_.Wrap([this, source](const absl::Status& overwritten) {
                OnOverwritten(source, overwritten);
              }));
        });
  }

  void OnOverwritten(NodeId source, const absl::Status& overwritten) {
    const std::string name = partition_->log_name().DirectoryName();
    if (!overwritten.ok()) {
      LOG(WARNING) << name << ": not repaired from broker " << source << " at offset "
                   << place_.next << ": " << overwritten;
      return AskNext();
    }
    LOG(INFO) << name << ": repaired at offset " << place_.next << " with what broker " << source
              << " has";
    owner_->NoteRepaired(partition_->id());
    Finish(absl::OkStatus());
  }

  void GiveUp() {
    owner_->NoteCorrupt(partition_->id(), place_, why_);
    LOG_EVERY_T(ERROR, 1) << partition_->log_name().DirectoryName() << ": still corrupt at offset "
                          << place_.next << ": no other replica could help";
    Finish(why_);
  }

  // Later, because this object may be in the middle of a call.
  void Finish(const absl::Status& outcome) {
    env_.loop->Post(guard_.Wrap([this, outcome] {
      const auto self = owner_->repairs_.extract(partition_->id());
      QCHECK(!self.empty());
      done_(outcome);
    }));
  }

  Repairer* const owner_;
  const PartitionEnv& env_;
  Partition* const partition_;  // Cancel precedes its destruction.
  const ScrubPlace place_;
  absl::Status why_;
  Done done_;
  const MonoTime deadline_;
  int round_ = 0;
  std::vector<NodeId> sources_;  // still to be asked in this round
  std::unique_ptr<BatchRequest> request_;
  Guard guard_;
};

Repairer::Repairer(const PartitionEnv& env) : env_(env), producers_(env_) {}

Repairer::~Repairer() = default;

bool Repairer::Start(const TopicPartition& id, const ScrubPlace& place, const absl::Status& why,
                     Done done) {
  env_.loop->AssertOnLoop();
  QCHECK(!why.ok());
  const auto partition = env_.partitions->find(id);
  if (is_stopped_ || partition == env_.partitions->end() || repairs_.contains(id) ||
      repairs_.size() == kMaxRepairs) {
    return false;
  }
  repairs_[id] =
      std::make_unique<Repair>(this, partition->second.get(), place, why, std::move(done));
  return true;
}

void Repairer::Cancel(const TopicPartition& id) {
  const auto repair = repairs_.extract(id);
  if (repair.empty()) return;
  env_.loop->Post([done = repair.mapped()->TakeDone()]() mutable { done(absl::OkStatus()); });
}

void Repairer::Stop() {
  is_stopped_ = true;
  repairs_.clear();
}

void Repairer::NoteCorrupt(const TopicPartition& id, const ScrubPlace& place,
                           const absl::Status& why) {
  Offset& last = unrepaired_.try_emplace(id, kNoOffset).first->second;
  if (std::exchange(last, place.next) == place.next) return;
  ++corrupt_places_;
  LOG(ERROR) << why;
}

void Repairer::NoteRepaired(const TopicPartition& id) {
  unrepaired_.erase(id);
  ++repaired_places_;
}

}  // namespace quorate
