// Runs of Profile::kBeyond. Part of Simulation (simulation.h).
#include <algorithm>
#include <chrono>

#include "base/sim/process.h"
#include "broker/broker.h"
#include "sim/checkers/safe_halt_checker.h"
#include "sim/cluster/rot.h"
#include "sim/cluster/simulation.h"

namespace quorate::sim {
namespace {

constexpr Micros kWhile = std::chrono::milliseconds(100);
constexpr Micros kAftermath = std::chrono::seconds(10);
constexpr Micros kBeyondTimeout = std::chrono::seconds(40);
constexpr Micros kShortReadPatience = std::chrono::seconds(20);

}  // namespace

void Simulation::RunBeyond() {
  StartFaults();
  RunUnderFaults(MonoTime(scenario_.faults.excess_at));
  // With a machine that lacks what was acknowledged it would be two excesses. And a replica that
  // gets in sync only while syncs lie brings what was acknowledged long before into danger.
  const auto is_ready = [this] {
    return !faults_->Wounded() &&
           (scenario_.faults.excess != ExcessKind::kLyingSyncs || view_.AllInSync());
  };
  const auto recovers = [&, this] {
    const MonoTime late = world_.now() + kBeyondTimeout;
    while (verdict_.ok() && !is_ready() && world_.now() < late) {
      RunUnderFaults(world_.now() + kWhile);
    }
    return is_ready();
  };
  if (!recovers()) {  // cut links can keep it from that for as long as new ones are cut
    faults_->Heal();
    if (!recovers() && verdict_.ok()) {
      verdict_.Add("liveness", "still not whole again: " + view_.WhatIsMissing());
    }
  }
  if (!verdict_.ok()) return;
  faults_->StandBack();
  excess_ = std::make_unique<Excess>(Targets(), partitions_);
  excess_->Begin(records_);
  if (excess_->costs_tail()) watcher_->Stop();  // what was acknowledged may go
  if (excess_->kind() == ExcessKind::kLyingSyncs) {
    RunUnderFaults(world_.now() + Micros(world_.random().Between(100'000, 5'000'000)));
  }
  if (excess_->costs_tail()) {
    for (Process* producer : producer_processes_) producer->Kill();
  }
  excess_->Strike();
  for (const PartitionName& name : partitions_) reads_.Forget(name, excess_->TailOf(name));
  RunUnderFaults(world_.now() + kAftermath);
  StopClients();
  if (verdict_.ok()) JudgeBeyond();
}

void Simulation::JudgeBeyond() {
  faults_->Heal();
  const bool well = RunUntil([this] { return view_.WhatIsMissing().empty(); }, kBeyondTimeout);
  // What waits for an acknowledgement that never comes holds the memory for requests.
  for (Process* producer : producer_processes_) producer->Kill();
  bad_crcs_.clear();
  SimConsumer& reader =
      *readers_.emplace_back(StartConsumer("final-reader", partitions_, {.last = true}));
  const SimClient& client = reader.client();
  const auto is_whole = [&, this](const PartitionName& name) {
    const int64_t high_watermark = reader.high_watermark(name);
    return high_watermark >= records_.acked_end(name) && reader.position(name) >= high_watermark &&
           reader.last_error(name) == 0;
  };
  RunUntil([&] { return std::all_of(partitions_.begin(), partitions_.end(), is_whole); },
           kShortReadPatience);
  SafeHaltChecker checker(verdict_, records_);
  for (const PartitionName& name : partitions_) {
    const bool told = reader.last_error(name) != 0 || reader.is_stopped_by_storage(name) ||
                      bad_crcs_.contains(name) || client.LeaderOf(name) == nullptr;
    SafeHaltChecker::ReadOut read{reader.position(name), reader.high_watermark(name), -1, told};
    if (!told) read.log_end = LogEndAt(NodeId(client.LeaderOf(name)->leader), name);
    int64_t tail = excess_->TailOf(name);
    // Deposed, and nobody is left to tell it.
    const bool deposed = excess_->kind() == ExcessKind::kWipedVoters && !told &&
                         !Leads(name, client.LeaderOf(name)->leader);
    if (deposed) tail = read.high_watermark;
    checker.OnPartition(name, read, tail);
  }
  after_excess_.whole = checker.whole();
  after_excess_.refused = checker.refused() + checker.withheld();
  if (!well || after_excess_.refused > 0) return;
  // The reader may have had a batch as soon as one replica was repaired, and the others follow.
  const auto is_repaired = [this] {
    const auto is_intact = [this](const auto& node) {
      return std::ranges::all_of(
          partitions_, [&](const PartitionName& name) { return DamageIn(*node, name).empty(); });
    };
    return view_.WhatIsMissing().empty() && std::ranges::all_of(nodes_, is_intact);
  };
  RunUntil(is_repaired, kBeyondTimeout);
  if (verdict_.ok()) CompareReplicas();
}

int64_t Simulation::LogEndAt(NodeId broker, const PartitionName& partition) const {
  SimNode* const node = view_.NodeOf(broker);
  if (node == nullptr || !node->up()) return -1;
  const auto at = node->broker().replicas().Positions(IdIn(view_.NewestImage().get(), partition));
  return at ? at->end_offset.value() : -1;
}

bool Simulation::MaySendCorruptBytes(const PartitionName& partition) const {
  return excess_ != nullptr || scenario_.leader_rots ||
         (faults_ != nullptr && faults_->MayBeRotten(partition));
}

bool Simulation::IsRefusal(const std::string& checker, const Subject& subject) {
  if (excess_ == nullptr) return checker == "integrity" && MaySendCorruptBytes(subject.partition);
  if (checker == "integrity") bad_crcs_.insert(subject.partition);
  return checker == "integrity" || checker == "consumer" || checker == "producer" ||
         checker == "consistent-read";
}

}  // namespace quorate::sim
