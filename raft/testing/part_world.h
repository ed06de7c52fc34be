// raft/testing/part_world.h
//
// PartWorld is what one part of a RaftNode stands on in a test, without the node: a loop, a pool,
// files, a log, a core that knows it, and a StepQueue that writes down what it is told.
//
// Tests only.
#pragma once

#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/random.h"
#include "raft/core/raft_core.h"
#include "raft/metadata_batch_codec.h"
#include "raft/quorum_state_file.h"
#include "raft/step_queue.h"
#include "raft/stored_state.h"
#include "raft/testing/test_world.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {

class PartWorld final : public StepQueue {
 public:
  static constexpr char kDirectory[] = "/meta/__cluster_metadata-0";

  // Node 1, a controller, of three voters "node":9001 to 9003.
  PartWorld() {
    config.node_id = NodeId(1);
    config.directory_id = Uuid({1});
    config.cluster_id = "cluster";
    config.is_controller = true;
    config.endpoint = {"node", 9001};
    config.metadata_directory = "/meta";
    for (int i = 1; i <= 3; ++i) config.voters[NodeId(i)] = {{"node", 9000 + i}, Uuid()};
    EXPECT_TRUE(files.CreateDirectories(kDirectory).ok());
    node.started = true;
  }

  // The log holds so many batches of one record, all of term 1; the core starts with them.
  void Open(int batches = 0) {
    const std::string state = std::string(kDirectory) + "/quorum-state";
    ASSERT_TRUE(WriteQuorumState(&files, state, {Term(1), {}, kNoNode}).ok());
    OpenFiles();
    for (int i = 0; i < batches; ++i) Append("record " + std::to_string(i));
    ASSERT_TRUE(stored.log->Flush().ok());
    ASSERT_TRUE(stored.log->Close(/*clean=*/true).ok());
    OpenFiles();
    OpenCore();
  }
  // The core begins anew, with these voters if any are given.
  void OpenCore(const std::optional<raft::VoterHistory>& voters = std::nullopt) {
    if (voters.has_value()) stored.initial.voters = voters;
    core = std::make_unique<raft::RaftCore>(CoreConfigOf(config), stored.initial);
    core->Start(world.Now(), 1);
  }

  // A batch of one record in the log, of which the core does not know yet.
  void Append(const std::string& record) {
    LeaderAppend piece;
    piece.batches = SharedBytes::FromString(EncodeMetadataBatch({record}, "", Term(1), 1000));
    piece.origin = AppendOrigin::kRaft;
    ASSERT_TRUE(stored.log->AppendAsLeader(piece, LeaderEpoch(1), 1000).ok());
  }

  // The core takes `event`; what it wants to be durable is so at once.
  void Feed(const raft::Event& event) {
    const raft::Ready ready = core->Step(world.Now(), 1, event);
    if (ready.persist) Feed(raft::StatePersisted{});
    if (core->durable_end() < core->log_end()) {
      Feed(raft::Flushed{core->log_end(), core->truncations()});
    }
  }
  // The core, its only voter, becomes the active leader.
  void Lead() {
    world.RunFor(std::chrono::seconds(2));
    Feed(raft::Tick{});
    ASSERT_TRUE(core->is_active_leader());
  }

  // Runs `function` on the loop, then all that follows within `time`.
  void Run(const std::function<void()>& function, Micros time = Millis(10)) {
    world.On(&loop, function);
    world.RunFor(time);
  }

  // The events of type `Event` that the part gave to the queue.
  template <typename Event>
  std::vector<Event> Given() const {
    std::vector<Event> found;
    for (const StepInput& input : inputs) {
      if (const auto* event = std::get_if<Event>(&input.event)) found.push_back(*event);
    }
    return found;
  }

  void Enqueue(StepInput input) override { inputs.push_back(std::move(input)); }
  void Fail(const absl::Status& why) override { failure = why; }
  const NodeState& state() const override { return node; }

  TestWorld world;
  MemoryFileSystem files;
  WorldLoop loop{&world};
  WorldPool pool{&world};
  TestRpcServer server{&world};
  TestRpcClient client{&world, {"node", 9001}};
  SeededRandom random{1};
  RaftConfig config;
  const RaftEnvironment environment{&loop, &pool, &files, &server, &client, &random};

  StoredState stored;
  std::unique_ptr<raft::RaftCore> core;
  raft::Lineage lineage;
  NodeState node;
  std::vector<StepInput> inputs;
  absl::Status failure;

 private:
  void OpenFiles() {
    auto opened = OpenStoredState(config, environment);
    ASSERT_TRUE(opened.ok()) << opened.status();
    stored = *std::move(opened);
  }
};

}  // namespace quorate
