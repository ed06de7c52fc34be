// The transitions of one replica over a disk in memory. The test plays the controller and the
// leader, so there is no other broker and no network.
#include "broker/replica/partition/replica_lifecycle.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/replica/log_dirs/kept_logs.h"
#include "broker/replica/testing/replica_cluster.h"
#include "proto/kafka/status_to_error.h"
#include "storage/log_copy.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using replica::Following;
using replica::Leading;
using replica::Leaving;
using replica::Moving;
using replica::Offline;
using replica::Opening;
using replica::Truncating;

struct RecordingController final : IsrUpdater {
  void WhenReady(Task task) override { task(); }
  void Submit(IsrProposal proposal, Done) override { proposals.push_back(std::move(proposal)); }
  std::vector<IsrProposal> proposals;
};

// Broker 1 has the directories /a and /b, and a replica in /a whose log is not open yet.
struct ReplicaLifecycleTest : ::testing::Test {
  ReplicaLifecycleTest() {
    for (const char* path : {"/a", "/b"}) EXPECT_TRUE(files.CreateDirectories(path).ok());
    EXPECT_TRUE(logs.Start().ok());
    env->pool = &pool;
    env->partitions = &none;
    env->endpoint_of = [](NodeId) { return std::nullopt; };
    env->logs = &logs;
    env->times = &times;
    env->repairer = &repairer;
    env->fetchers = &fetchers;
    env->observers = &observers;
    env->isr_updater = &controller;
    env->broker = NodeId(1);
    env->lag_max = std::chrono::seconds(30);
    env->directories_known = true;
    env->brokers = [](NodeId) { return BrokerView{BrokerEpoch(1), true, false}; };
    metadata.replicas = metadata.isr = {NodeId(1), NodeId(2), NodeId(3)};
    metadata.directories = {disk_a, Uuid(), Uuid()};
    partition = std::make_unique<Partition>(env, name, ReplicaConfig());
  }
  ReplicaLifecycle& lifecycle() { return partition->lifecycle(); }
  void Apply() {
    ++metadata.partition_epoch;
    lifecycle().Apply(metadata);
    loop.Run();
  }
  void Elect(int leader) {
    metadata.leader = NodeId(leader);
    ++metadata.leader_epoch;
    Apply();
  }
  void OpenUnder(int leader) {
    Elect(leader);
    lifecycle().Open();
    loop.Run();
  }
  void Release() {
    pool.Release();
    loop.Run();
  }
  // Appends one record with acks=all, which no follower will fetch.
  std::shared_ptr<std::optional<KafkaError>> Produce() {
    auto error = std::make_shared<std::optional<KafkaError>>();
    AppendRequest request;
    request.batches = SharedBytes::FromString(testing::OneRecordBatch("v", loop.clock().WallNow()));
    partition->appends().Append(std::move(request), [error](const AppendOutcome& outcome) {
      *error = kafka::ErrorFor(outcome.status);
    });
    loop.Run();
    return error;
  }
  // The replica writes two records as the leader, and then follows broker 2.
  void FollowWithTwoRecords() {
    OpenUnder(1);
    Produce();
    Produce();
    Elect(2);
  }
  // The leader responds to `fetch` that it has only the first record.
  void Diverge(const FetchPartition& fetch) {
    LeaderResponse response;
    response.log_start_offset = Offset(0);
    response.diverging = EpochEndOffset{fetch.last_fetched_epoch, Offset(1)};
    partition->follower().HandleResponse(fetch, response, [](FollowerRole::Result) {});
    loop.Run();
  }
  FetchPartition NextFetch() { return partition->follower().NextFetch().value(); }
  // A copy of the log in /b has caught up, and `metadata` names /b without being applied.
  std::shared_ptr<DiskMove> PrepareMove() {
    auto move = std::make_shared<DiskMove>();
    move->from = "/a";
    move->to = "/b";
    move->copy = std::make_shared<LogCopy>(
        &files, "/a/t-0", "/b/" + MovingDirectoryName(partition->id(), disk_a), name.topic_id);
    EXPECT_TRUE(move->copy->Begin().ok());
    move->phase = DiskMove::Phase::kCaughtUp;
    move->on_end = [] {};
    lifecycle().SetDiskMove(move);
    metadata.directories[0] = disk_b;
    return move;
  }
  // The result is set once the log was given away, and says whether it was open.
  std::shared_ptr<std::optional<bool>> Leave() {
    auto was_open = std::make_shared<std::optional<bool>>();
    lifecycle().Leave([was_open](std::unique_ptr<Log> log) { *was_open = log != nullptr; });
    return was_open;
  }
  LogDirsEnv LogEnv() {
    LogDirsEnv result{{&loop, &pool, &files, &random}};
    result.on_failed = [](const std::string&, const absl::Status&) {};
    result.is_assigned = [](const TopicPartition&) { return true; };
    result.directory_ids = {disk_a, disk_b};
    return result;
  }

  const Uuid disk_a{{101}};
  const Uuid disk_b{{102}};
  const LogName name{"t", PartitionIndex(0), Uuid({7})};
  MemoryFileSystem files;
  SeededRandom random{1};
  TestLoop loop;
  TestPool pool{&loop};
  LogManager logs{LogEnv(), {"/a", "/b"}, Millis(5000)};
  RecordingController controller;
  PartitionTable::Map none;
  TimeChecker times{&loop};
  PartitionEnv partition_env = testing::EnvOn(&loop);
  PartitionEnv* const env = &partition_env;
  Repairer repairer{*env};
  LeaderFetchers fetchers{{.shared = env}};
  Observers observers{*env};
  PartitionState metadata;
  std::unique_ptr<Partition> partition;
};

TEST_F(ReplicaLifecycleTest, OpeningEndsInTheRoleOfTheNewestMetadata) {
  pool.hold = true;
  OpenUnder(2);
  Elect(1);
  Produce();
  EXPECT_TRUE(partition->Is<Opening>());
  Release();
  ASSERT_TRUE(partition->Is<Leading>());
  EXPECT_EQ(partition->leader_state()->leader_epoch(), metadata.leader_epoch);
  EXPECT_EQ(partition->log()->end_offset(), Offset(1));
}

TEST_F(ReplicaLifecycleTest, ALogThatOpensBeforeAnyMetadataWaitsForIt) {
  lifecycle().Open();
  loop.Run();
  EXPECT_TRUE(partition->Is<Opening>());
  Elect(2);
  EXPECT_TRUE(partition->Is<Following>());
}

TEST_F(ReplicaLifecycleTest, OpeningWithoutSpaceIsRepeated) {
  // A new log touches no file when it opens, but that of a restored topic has to be renamed.
  FollowWithTwoRecords();
  logs.restorable().SetDeletedTopics({name.topic_id});
  lifecycle().Leave(
      [this](std::unique_ptr<Log> log) { logs.remover().Keep(name, std::move(log), Offset(0)); });
  loop.Run();
  partition = std::make_unique<Partition>(env, name, ReplicaConfig());
  files.set_hook([](MemoryFileSystem::Op op, const std::string&) {
    return op == MemoryFileSystem::Op::kRename ? absl::ResourceExhaustedError("no space")
                                               : absl::OkStatus();
  });
  OpenUnder(2);
  EXPECT_TRUE(partition->Is<Opening>());
  EXPECT_TRUE(lifecycle().is_unreadable());
  files.set_hook(nullptr);
  loop.Advance(kShortageRetry);
  EXPECT_TRUE(partition->Is<Following>());
  EXPECT_FALSE(lifecycle().is_unreadable());
}

TEST_F(ReplicaLifecycleTest, AReplicaInAnAbsentDirectoryIsOfflineUntilItGetsAnotherOne) {
  metadata.directories[0] = Uuid({103});
  OpenUnder(2);
  ASSERT_TRUE(partition->Is<Offline>());
  EXPECT_TRUE(lifecycle().current().As<Offline>().is_directory_absent());
  metadata.directories[0] = controller.proposals.at(0).directory;
  Apply();
  EXPECT_TRUE(partition->Is<Following>());
}

TEST_F(ReplicaLifecycleTest, ALeaderKeepsWaitingAppendsUntilAnotherBrokerLeads) {
  OpenUnder(1);
  const auto error = Produce();
  Elect(1);
  EXPECT_EQ(partition->leader_state()->leader_epoch(), metadata.leader_epoch);
  EXPECT_EQ(*error, std::nullopt);
  Elect(2);
  EXPECT_TRUE(partition->Is<Following>());
  EXPECT_EQ(*error, KafkaError::kNotLeaderOrFollower);
}

TEST_F(ReplicaLifecycleTest, AFollowerTakesEachNewerEpochAndIgnoresOlderOnes) {
  OpenUnder(2);
  const PartitionState older = metadata;
  Elect(3);
  lifecycle().Apply(older);
  EXPECT_EQ(lifecycle().current().As<Following>().leader, NodeId(3));
  Elect(1);
  EXPECT_TRUE(partition->Is<Leading>());
}

TEST_F(ReplicaLifecycleTest, AFollowerThatIsElectedDuringAWriteWaitsForIt) {
  FollowWithTwoRecords();
  // Without a writer thread, only a task within the write can see it in progress.
  std::optional<bool> was_preparing;
  files.set_hook([&](MemoryFileSystem::Op, const std::string&) {
    if (!was_preparing && partition->handle().is_writing()) {
      metadata.leader = NodeId(1);
      ++metadata.leader_epoch;
      lifecycle().Apply(metadata);
      was_preparing = partition->Is<replica::PreparingToLead>();
    }
    return absl::OkStatus();
  });
  LeaderResponse response;
  std::string batch = testing::OneRecordBatch("v", loop.clock().WallNow());
  batch[7] = 2;                        // The base offset, which the checksum does not cover.
  batch.replace(12, 4, {0, 0, 0, 2});  // The leader epoch, likewise.
  response.records = SharedBytes::FromString(std::move(batch));
  partition->follower().HandleResponse(NextFetch(), response, [](FollowerRole::Result) {});
  loop.Run();
  files.set_hook(nullptr);
  EXPECT_EQ(was_preparing, true);
  ASSERT_TRUE(partition->Is<Leading>());
  EXPECT_EQ(partition->leader_state()->epoch_start(), Offset(3));
}

TEST_F(ReplicaLifecycleTest, ADivergingFollowerTruncatesAndFollowsAgain) {
  FollowWithTwoRecords();
  pool.hold = true;
  Diverge(NextFetch());
  EXPECT_TRUE(partition->Is<Truncating>());
  EXPECT_EQ(partition->follower().NextFetch(), std::nullopt);
  Release();
  EXPECT_EQ(NextFetch().fetch_offset, Offset(1));
}

TEST_F(ReplicaLifecycleTest, AnElectionWaitsForTheTruncation) {
  FollowWithTwoRecords();
  pool.hold = true;
  Diverge(NextFetch());
  Elect(1);
  EXPECT_TRUE(partition->Is<Truncating>());
  Release();
  ASSERT_TRUE(partition->Is<Leading>());
  EXPECT_EQ(partition->leader_state()->epoch_start(), Offset(1));
}

TEST_F(ReplicaLifecycleTest, AMoveThatIsDueAfterATruncationGoesBeforeTheRole) {
  FollowWithTwoRecords();
  PrepareMove();
  pool.hold = true;
  Diverge(NextFetch());
  Apply();
  EXPECT_TRUE(partition->Is<Truncating>());
  Release();
  EXPECT_EQ(partition->directory(), "/b");
  EXPECT_EQ(NextFetch().fetch_offset, Offset(1));
}

TEST_F(ReplicaLifecycleTest, AReplicaThatGoesOfflineWhileTruncatingStaysOffline) {
  FollowWithTwoRecords();
  pool.hold = true;
  Diverge(NextFetch());
  lifecycle().GoOffline(absl::UnavailableError("the disk has failed"));
  Release();
  EXPECT_TRUE(partition->Is<Offline>());
}

TEST_F(ReplicaLifecycleTest, AFollowerWhoseLeaderChangesWhileMovingFollowsTheNewOneAfterwards) {
  FollowWithTwoRecords();
  const FetchPartition to_old_leader = NextFetch();
  const auto move = PrepareMove();
  pool.hold = true;
  Apply();
  Elect(3);
  Diverge(to_old_leader);
  EXPECT_TRUE(partition->Is<Moving>());
  Release();
  EXPECT_TRUE(move->outcome.ok()) << move->outcome;
  EXPECT_EQ(partition->directory(), "/b");
  EXPECT_EQ(lifecycle().current().As<Following>().leader, NodeId(3));
  EXPECT_EQ(NextFetch().fetch_offset, Offset(2));
}

TEST_F(ReplicaLifecycleTest, ALeaderMovesOnlyInANewEpoch) {
  OpenUnder(1);
  PrepareMove();
  pool.hold = true;
  Apply();
  EXPECT_TRUE(partition->Is<Leading>());
  Elect(1);
  EXPECT_TRUE(partition->Is<Moving>());
  Release();
  EXPECT_TRUE(partition->Is<Leading>());
  EXPECT_EQ(partition->directory(), "/b");
}

TEST_F(ReplicaLifecycleTest, AfterAMoveToAHangingDirectoryTheMetadataHasToNameTheOldOne) {
  FollowWithTwoRecords();
  PrepareMove();
  logs.directories().ByPath("/b")->Hang(absl::UnavailableError("it hangs"));
  Apply();
  ASSERT_TRUE(partition->Is<Moving>());
  EXPECT_TRUE(lifecycle().current().As<Moving>().awaits_old_directory);
  metadata.directories[0] = disk_a;
  Apply();
  EXPECT_TRUE(partition->Is<Following>());
  EXPECT_EQ(partition->directory(), "/a");
}

TEST_F(ReplicaLifecycleTest, AMoveIsAbortedIfTheReplicaGoesOfflineBeforeItsLogIsIdle) {
  OpenUnder(1);
  pool.hold = true;
  Produce();
  const auto move = PrepareMove();
  Elect(2);
  EXPECT_TRUE(partition->Is<Moving>());
  lifecycle().GoOffline(absl::UnavailableError("the disk has failed"));
  Release();
  EXPECT_TRUE(partition->Is<Offline>());
  EXPECT_TRUE(absl::IsAborted(move->outcome));
}

TEST_F(ReplicaLifecycleTest, ALeaderThatGoesOfflineRejectsAppends) {
  OpenUnder(1);
  const auto waiting = Produce();
  lifecycle().GoOffline(absl::UnavailableError("the disk has failed"));
  EXPECT_EQ(*waiting, KafkaError::kNotLeaderOrFollower);
  EXPECT_EQ(*Produce(), KafkaError::kKafkaStorageError);
  Elect(1);
  EXPECT_TRUE(partition->Is<Offline>());
}

TEST_F(ReplicaLifecycleTest, AReplicaThatIsOfflineFromTheStartRejectsAppends) {
  metadata.directories[0] = Uuid({103});
  OpenUnder(1);
  ASSERT_TRUE(partition->Is<Offline>());
  EXPECT_EQ(*Produce(), KafkaError::kKafkaStorageError);
}

TEST_F(ReplicaLifecycleTest, ACorruptLogIsReplacedOnceTheReplicaIsNotElectable) {
  FollowWithTwoRecords();
  lifecycle().QuarantineLog(absl::DataLossError("corrupt"));
  loop.Run();
  EXPECT_TRUE(partition->Is<Offline>());
  EXPECT_TRUE(controller.proposals.at(0).damaged);
  metadata.isr = {NodeId(2), NodeId(3)};
  Apply();
  EXPECT_EQ(NextFetch().fetch_offset, Offset(0));
}

TEST_F(ReplicaLifecycleTest, ALeavingLeaderRejectsAppendsAndIgnoresMetadata) {
  OpenUnder(1);
  const auto waiting = Produce();
  EXPECT_EQ(*Leave(), true);
  EXPECT_EQ(*waiting, KafkaError::kNotLeaderOrFollower);
  Elect(1);
  lifecycle().GoOffline(absl::UnavailableError("the disk has failed"));
  EXPECT_TRUE(partition->Is<Leaving>());
}

TEST_F(ReplicaLifecycleTest, LeavingWaitsForTheLogToOpen) {
  pool.hold = true;
  OpenUnder(1);
  const auto was_open = Leave();
  EXPECT_EQ(*was_open, std::nullopt);
  Release();
  EXPECT_EQ(*was_open, true);
  EXPECT_TRUE(partition->Is<Leaving>());
}

TEST_F(ReplicaLifecycleTest, LeavingWaitsForATruncation) {
  FollowWithTwoRecords();
  pool.hold = true;
  Diverge(NextFetch());
  const auto was_open = Leave();
  EXPECT_EQ(*was_open, std::nullopt);
  Release();
  EXPECT_EQ(*was_open, true);
}

TEST_F(ReplicaLifecycleTest, LeavingWaitsForAMoveAndDoesNotOpenTheLogAgain) {
  FollowWithTwoRecords();
  PrepareMove();
  pool.hold = true;
  Apply();
  const auto was_open = Leave();
  EXPECT_EQ(*was_open, std::nullopt);
  Release();
  EXPECT_EQ(*was_open, false);
}

}  // namespace
}  // namespace quorate
