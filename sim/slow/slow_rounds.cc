#include "sim/slow/slow_rounds.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "broker/broker.h"
#include "metadata/partition_health.h"
#include "proto/kafka/cut_step.h"
#include "proto/kafka/messages/alter_partition_reassignments.h"
#include "proto/kafka/messages/take_cut.h"

namespace quorate::sim {
namespace {

// By then a fencing that a fault has caused is committed and applied, on the slowest disks.
constexpr Micros kFencingShows = std::chrono::seconds(10);
constexpr char kCutTaken[] = "taken";

}  // namespace

void SlowRounds::Run(Stage& stage, Micros time) {
  p_.world.RunAs(p_.client_process, [this] { writer_.Start(); });
  AwaitProgress(stage);
  for (const MonoTime end = p_.world.now() + time; stage.ok() && p_.world.now() < end;) {
    RunOne(stage);
    AwaitProgress(stage);
  }
}

void SlowRounds::RunOne(Stage& stage) {
  constexpr std::array kRounds = {&SlowRounds::CrashController, &SlowRounds::CrashController,
                                  &SlowRounds::StallBriefly,    &SlowRounds::StallBriefly,
                                  &SlowRounds::StallForLong,    &SlowRounds::PauseLeader,
                                  &SlowRounds::ResetLinks,      &SlowRounds::RestartBroker,
                                  &SlowRounds::TakeCut,         &SlowRounds::RemoveLeader};
  fenced_.clear();
  (this->*kRounds[p_.world.random().Below(kRounds.size())])(stage);
}

Micros SlowRounds::Between(Micros low, Micros high) const {
  return Micros(p_.world.random().Between(low.count(), high.count()));
}

SimNode* SlowRounds::WritersLeader() const {
  const ImagePtr image = p_.view.NewestImage();
  const PartitionState* const state =
      image->FindPartition(IdIn(image.get(), {AcksOneTopic().name, 0}));
  return state == nullptr ? nullptr : p_.view.NodeOf(state->leader);
}

void SlowRounds::AwaitProgress(Stage& stage) {
  const uint64_t acked = stage.Acked();
  const uint64_t committed = p_.committed_transactions();
  stage.Wait("an acknowledged record", [&] { return stage.Acked() > acked; });
  // The transactor also aborts, and lets transactions time out.
  stage.Wait(
      "a committed transaction", [&] { return p_.committed_transactions() > committed; },
      std::chrono::minutes(10));
  stage.Wait("all replicas in sync, under their preferred leaders", [&] {
    if (stage.ActiveController() == nullptr) return false;
    const ImagePtr image = p_.view.NewestImage();
    for (const auto& node : stage.nodes()) {
      if (!node->started() || !node->broker().active() ||
          node->broker().images().image()->index() < image->index())
        return false;
    }
    for (const auto& [id, topic] : image->topics()) {
      for (const auto& [index, state] : topic.partitions) {
        if (state.isr.size() < state.replicas.size() || state.leader != state.replicas.front())
          return false;
      }
    }
    return true;
  });
}

void SlowRounds::CrashController(Stage& stage) {
  SimNode& old = *stage.ActiveController();
  stage.Crash(old, SimNode::End::kProcess);
  stage.WaitForAnotherController(&old);
  stage.Wait("the crashed broker's fencing",
             [&] { return !p_.view.NewestImage()->IsUnfenced(old.id()); });
  const uint64_t acked = stage.Acked();
  stage.Wait("a record without the crashed node", [&] { return stage.Acked() > acked; });
  old.Start();
}

MonoTime SlowRounds::WriteThrough(Stage& stage, const std::function<void()>& fault) {
  writer_.Pause(false);
  stage.Wait("a record with acks=1", [this] { return writer_.acknowledged() > 0; });
  const MonoTime begun = p_.world.now();
  fault();
  stage.RunFor(Millis(500));
  writer_.Pause(true);
  stage.Wait("the responses to acks=1", [this] { return writer_.is_idle(); });
  return begun;
}

void SlowRounds::ExpectRecords(Stage& stage, MonoTime since) {
  AwaitProgress(stage);
  if (!stage.ok()) return;
  ReplicaManager& replicas = WritersLeader()->broker().replicas();
  const TopicPartition partition = IdIn(p_.view.NewestImage().get(), {AcksOneTopic().name, 0});
  for (const AcksOneWriter::Acknowledged& record : writer_.TakeAcknowledged()) {
    if (record.sent < since) continue;
    const auto read = replicas.Read(partition, record.offset, record.offset + 1, 1 << 20);
    const auto bytes = read.ok() ? read->ToBytes() : read.status();
    if (bytes.ok() && bytes->find(record.value) != std::string::npos) continue;
    return stage.Expect(false, absl::StrFormat("%s, acknowledged with acks=1 at offset %d, is kept",
                                               record.value, record.offset.value()));
  }
}

void SlowRounds::WatchFencing(Stage& stage, Micros time) {
  for (const MonoTime end = p_.world.now() + time; stage.ok() && p_.world.now() < end;) {
    stage.RunFor(std::min<Micros>(Millis(5), end - p_.world.now()));
    const ImagePtr image = p_.view.NewestImage();
    for (const auto& [id, broker] : image->brokers()) {
      if (broker.fenced) fenced_.insert(id.value());
    }
  }
}

void SlowRounds::ExpectNobodyFenced(Stage& stage, const std::string& after) {
  stage.Expect(fenced_.empty(), absl::StrFormat("%s fences no broker (it fenced %s)", after,
                                                absl::StrJoin(fenced_, ", ")));
}

void SlowRounds::StallBriefly(Stage& stage) {
  SimNode& node = p_.world.random().Chance(0.3) ? *stage.ActiveController() : *WritersLeader();
  // With the fsync that it prolongs, the stall stays below 9 s.
  const Micros time = Between(Millis(1000), Millis(7500));
  WriteThrough(stage, [&] {
    stage.StallDisk(node, time);
    WatchFencing(stage, time);
  });
  WatchFencing(stage, kFencingShows);
  ExpectRecords(stage, MonoTime());
  ExpectNobodyFenced(stage, "a short stall");
}

void SlowRounds::StallForLong(Stage& stage) {
  SimNode& node = *WritersLeader();
  // The active controller cannot store its own broker's fencing, and has to be replaced first.
  const Micros election = &node == stage.ActiveController() ? Millis(30'000) : Millis(0);
  const Micros time = Between(Millis(12'000), Millis(25'000)) + election;
  const MonoTime begun = WriteThrough(stage, [&] {
    stage.StallDisk(node, time);
    WatchFencing(stage, time);
  });
  WatchFencing(stage, kFencingShows);
  ExpectRecords(stage, begun);
  stage.Expect(fenced_ == std::set{node.id().value()}, "a long stall fences its broker alone");
}

void SlowRounds::PauseLeader(Stage& stage) {
  SimNode& node = *WritersLeader();
  const Micros time = Between(Millis(500), Millis(8000));
  ExpectRecords(stage, WriteThrough(stage, [&] { stage.Hang(node, time); }));
}

void SlowRounds::ResetLinks(Stage& stage) {
  SimNode& node = *stage.nodes()[p_.world.random().Below(stage.nodes().size())];
  for (int64_t left = p_.world.random().Between(1, 3); left > 0; --left) {
    stage.ResetCalls(node);
    WatchFencing(stage, Between(Millis(500), Millis(2000)));
  }
  WatchFencing(stage, kFencingShows);
  ExpectNobodyFenced(stage, "a reset");
}

void SlowRounds::RestartBroker(Stage& stage) {
  SimNode& node = *stage.nodes()[p_.world.random().Below(stage.nodes().size())];
  stage.Say(node.host() + " shuts down");
  WriteThrough(stage, [&] {
    node.ShutDown(std::chrono::minutes(2));
    stage.Wait("the end of the shutdown", [&] { return !node.up(); });
    node.Start();
    AwaitProgress(stage);  // which includes the preferred elections
  });
  ExpectRecords(stage, MonoTime());
}

void SlowRounds::Reassign(Stage& stage, const ReplicaList& replicas) {
  MonoTime next_request;
  stage.Wait("the end of a reassignment", [&] {
    const ImagePtr image = p_.view.NewestImage();
    const PartitionState& state =
        *image->FindPartition(IdIn(image.get(), {AcksOneTopic().name, 0}));
    if (state.Target() == replicas) return state.move.empty();
    if (p_.world.now() < next_request) return false;
    next_request = p_.world.now() + Millis(20'000);
    p_.world.RunAs(p_.client_process, [&] {
      kafka::AlterPartitionReassignmentsRequest request;
      auto& topic = request.topics.emplace_back();
      topic.name = AcksOneTopic().name;
      topic.partitions.push_back({0, NumbersOf(replicas)});
      p_.client.AnyPeer()->Call(
          0, request, Millis(3000),
          [](const absl::StatusOr<kafka::AlterPartitionReassignmentsResponse>&) {});
    });
    return false;
  });
}

void SlowRounds::RemoveLeader(Stage& stage) {
  const ImagePtr image = p_.view.NewestImage();
  const PartitionState& state = *image->FindPartition(IdIn(image.get(), {AcksOneTopic().name, 0}));
  stage.Say(absl::StrFormat("a reassignment removes leader %d", state.leader.value()));
  WriteThrough(stage, [&] {
    Reassign(stage, Without(state.replicas, state.leader));
    Reassign(stage, state.replicas);
    AwaitProgress(stage);
  });
  ExpectRecords(stage, MonoTime());
}

void SlowRounds::TakeCut(Stage& stage) {
  constexpr int kAttempts = 4;
  for (int attempt = 0; attempt < kAttempts && stage.ok(); ++attempt) {
    cut_outcome_.clear();
    p_.world.RunAs(p_.client_process, [this] {
      kafka::TakeCutRequest request;
      request.step = kafka::kTakeCut;
      p_.client.AnyPeer()->Call(0, request, Millis(3000),
                                [this](const absl::StatusOr<kafka::TakeCutResponse>& response) {
                                  cut_outcome_ = !response.ok() ? response.status().ToString()
                                                 : response->error_code == 0
                                                     ? kCutTaken
                                                     : response->error_message.value_or("an error");
                                });
    });
    stage.Wait("the response to a cut", [this] { return !cut_outcome_.empty(); });
    if (cut_outcome_ == kCutTaken) return;
    stage.RunFor(Millis(2000));
  }
  stage.Expect(false, "a backup takes its cut (" + cut_outcome_ + ")");
}

}  // namespace quorate::sim
