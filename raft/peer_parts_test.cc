// The parts of a RaftNode that talk to other nodes, and the one that flushes the log; each alone.
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>

#include "raft/log_flusher.h"
#include "raft/peer_calls.h"
#include "raft/peer_requests.h"
#include "raft/raft_wire.h"
#include "raft/testing/part_world.h"

namespace quorate {
namespace {

const Endpoint kSelf{"node", 9001}, kTwo{"node", 9002};

// --- PeerCalls ---

struct CallsTest : ::testing::Test {
  CallsTest() {
    at.Open();
    addresses.emplace(at.config, *at.core);
    identity.emplace(at.config, at.environment, *at.core, *at.stored.log);
    calls.emplace(at.config, at.environment, &*addresses, &*identity, &at);
  }
  // Node 2 answers every fetch like this.
  void Answer(const raft::FetchResponse& response) {
    peer.Register("Raft.Fetch", &at.loop, [response](std::unique_ptr<RpcCall> call) {
      call->Reply(Serialise(response, {}));
    });
    ASSERT_TRUE(peer.Start(kTwo).ok());
  }
  static raft::OutgoingRequest Fetch(int call, int to) {
    raft::FetchRequest fetch;
    fetch.term = Term(1);
    return {raft::CallId(call), NodeId(to), fetch};
  }

  PartWorld at;
  TestRpcServer peer{&at.world};
  std::optional<PeerAddresses> addresses;
  std::optional<QuorumIdentity> identity;
  std::optional<PeerCalls> calls;
};

TEST_F(CallsTest, AnAnswerGoesToTheCoreWithItsCall) {
  raft::FetchResponse response;
  response.term = Term(4);
  Answer(response);
  at.Run([&] {
    calls->Send(Fetch(7, 2));
    EXPECT_FALSE(calls->idle());
  });
  EXPECT_TRUE(calls->idle());
  const auto given = at.Given<raft::Response<raft::FetchResponse>>();
  ASSERT_EQ(given.size(), 1u);
  EXPECT_EQ(given[0].call, raft::CallId(7));
  EXPECT_EQ(given[0].from, NodeId(2));
  EXPECT_EQ(given[0].message.term, Term(4));
}

TEST_F(CallsTest, WhoIsNotReachedOrNotKnownIsACallThatFailed) {
  at.Run([&] {
    calls->Send(Fetch(7, 2));  // nobody listens there
    calls->Send(Fetch(8, 9));  // no address
    EXPECT_TRUE(at.inputs.empty());
  });
  EXPECT_EQ(at.Given<raft::CallFailed>().size(), 2u);
}

TEST_F(CallsTest, AFetchThatIsNotWantedAnyMoreIsCancelled) {
  Answer({});
  at.Run([&] {
    calls->Send(Fetch(7, 2));
    calls->KeepOnlyFetch(raft::CallId(7));
    EXPECT_FALSE(calls->idle());
    calls->KeepOnlyFetch(raft::CallId(8));
    EXPECT_TRUE(calls->idle());
  });
  EXPECT_TRUE(at.inputs.empty());
}

TEST_F(CallsTest, ABrokerOfAnotherClusterStops) {  // scenario C29
  at.config.is_controller = false;
  raft::FetchResponse response;
  response.outcome = raft::FetchOutcome::kWrongCluster;
  Answer(response);
  at.Run([&] { calls->Send(Fetch(7, 2)); });
  EXPECT_EQ(at.failure.code(), absl::StatusCode::kFailedPrecondition);
  EXPECT_TRUE(at.inputs.empty());
}

// --- PeerRequests ---

struct RequestsTest : ::testing::Test {
  // Over a log of two records.
  RequestsTest() {
    at.Open(2);
    addresses.emplace(at.config, *at.core);
    identity.emplace(at.config, at.environment, *at.core, *at.stored.log);
    requests.emplace(at.config, at.environment, *at.stored.log, *at.stored.snapshots, *identity,
                     &*addresses, &at);
    requests->Serve();
    EXPECT_TRUE(at.server.Start(kSelf).ok());
  }
  // Node 2 fetches.
  void Fetch(const QuorumName& quorum = {"cluster"}) {
    raft::FetchRequest fetch;
    fetch.term = Term(1);
    fetch.replica = {NodeId(2), Uuid({2})};
    fetch.max_bytes = 1000;
    at.Run([&] {
      peer.Call(kSelf, "Raft.Fetch", Serialise(fetch, quorum), Millis(1000), &at.loop,
                [&](absl::StatusOr<std::string> response) { answer = response; });
    });
  }

  PartWorld at;
  TestRpcClient peer{&at.world, kTwo};
  std::optional<PeerAddresses> addresses;
  std::optional<QuorumIdentity> identity;
  std::optional<PeerRequests> requests;
  std::optional<absl::StatusOr<std::string>> answer;
};

TEST_F(RequestsTest, OneOfAnotherMetadataLogIsRefused) {
  Fetch({"cluster", 17});  // while the first batch may still be replaced, nobody is
  EXPECT_EQ(at.inputs.size(), 1u);
  at.OpenCore(raft::VoterHistory(raft::VoterSet(
      std::map<NodeId, raft::Voter>{{NodeId(1), {at.config.directory_id, at.config.endpoint}}})));
  addresses.emplace(at.config, *at.core);
  identity.emplace(at.config, at.environment, *at.core, *at.stored.log);
  at.Lead();
  at.Run([&] { identity->MaybeLearn(); });
  ASSERT_NE(identity->name().first_batch, 0u);
  answer.reset();
  at.inputs.clear();
  Fetch({"cluster", 17});
  ASSERT_TRUE(answer.has_value());
  EXPECT_TRUE(absl::IsPermissionDenied(answer->status())) << answer->status();
  EXPECT_TRUE(at.inputs.empty());
  Fetch(identity->name());
  EXPECT_EQ(at.inputs.size(), 1u);
  // It is known again at the next start, before anything is committed.
  const QuorumIdentity next(at.config, at.environment, *at.core, *at.stored.log);
  EXPECT_EQ(next.name().first_batch, identity->name().first_batch);
}

TEST_F(RequestsTest, AnAnswerGetsTheRecordsOfTheLog) {
  Fetch();
  ASSERT_EQ(at.inputs.size(), 1u);
  EXPECT_FALSE(answer.has_value());  // until the core says so
  const auto request = at.Given<raft::Request<raft::FetchRequest>>().at(0);
  raft::FetchAnswer reply;
  reply.with_records = true;
  reply.fetch_index = LogIndex(1);
  reply.max_bytes = 1000;
  at.Run([&] { requests->Answer({request.id, reply}); });
  ASSERT_TRUE(answer.has_value() && answer->ok());
  raft::FetchResponse response;
  SharedBytes batches;
  ASSERT_TRUE(Parse(**answer, &response, &batches).ok());
  ASSERT_EQ(response.batches.size(), 1u);
  EXPECT_EQ(response.batches[0].first, LogIndex(1));
}

TEST_F(RequestsTest, ANodeThatDoesNotRunRefuses) {
  at.node.starved = true;
  Fetch();
  EXPECT_TRUE(at.inputs.empty());
  EXPECT_EQ(answer->status().code(), absl::StatusCode::kUnavailable);
}

TEST_F(RequestsTest, AllThatWaitCanBeFailed) {
  Fetch();
  const auto request = at.Given<raft::Request<raft::FetchRequest>>().at(0);
  at.Run([&] {
    EXPECT_EQ(requests->FailAll(absl::UnavailableError("")), std::vector{request.id});
    requests->Answer({request.id, raft::FetchAnswer{}});  // of no effect
  });
  EXPECT_EQ(answer->status().code(), absl::StatusCode::kUnavailable);
}

// --- LogFlusher ---

struct FlusherTest : ::testing::Test {
  FlusherTest() {
    at.Open(1);
    flusher.emplace(at.environment, *at.core, &at, at.stored.log.get(),
                    std::move(at.stored.recovery_point), [this] { ++ended; });
  }
  void Append() {
    at.Append("another");
    at.Run([&] { flusher->MaybeFlush(); });
  }

  PartWorld at;
  int ended = 0;
  std::optional<LogFlusher> flusher;
};

TEST_F(FlusherTest, TellsTheCoreWhatIsDurable) {
  at.Run([&] { flusher->MaybeFlush(); });
  EXPECT_EQ(ended, 0);  // there is nothing to flush
  Append();
  ASSERT_EQ(at.Given<raft::Flushed>().size(), 1u);
  EXPECT_EQ(at.Given<raft::Flushed>()[0].end, LogIndex(2));
  EXPECT_EQ(ended, 1);
  EXPECT_FALSE(flusher->flushing());
}

TEST_F(FlusherTest, AFailedFlushStopsTheNode) {
  at.files.set_hook([](MemoryFileSystem::Op op, const std::string&) {
    return op == MemoryFileSystem::Op::kSync ? absl::DataLossError("EIO") : absl::OkStatus();
  });
  Append();
  EXPECT_FALSE(at.failure.ok());
  EXPECT_TRUE(at.Given<raft::Flushed>().empty());
}

TEST_F(FlusherTest, AStarvedNodeFlushesNothing) {
  at.node.starved = true;
  Append();
  EXPECT_FALSE(flusher->flushing());
  EXPECT_TRUE(at.inputs.empty());
}

}  // namespace
}  // namespace quorate
