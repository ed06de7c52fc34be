// What moments are called, and what a director has happen at one.
#include "chaos/sweep/try_director.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "base/testing/test_loop.h"
#include "proto/kafka/messages/consumer_group_heartbeat.h"
#include "proto/kafka/messages/end_txn.h"
#include "proto/kafka/messages/fetch.h"
#include "proto/kafka/messages/heartbeat.h"
#include "proto/kafka/messages/init_producer_id.h"
#include "proto/kafka/messages/join_group.h"
#include "proto/kafka/messages/metadata.h"
#include "proto/kafka/messages/offset_commit.h"
#include "proto/kafka/messages/offset_fetch.h"
#include "proto/kafka/messages/produce.h"
#include "proto/kafka/messages/share_fetch.h"
#include "proto/kafka/messages/share_group_heartbeat.h"
#include "proto/kafka/messages/streams_group_heartbeat.h"
#include "storage/records/record_batch_builder.h"

namespace quorate::chaos {
namespace {

using Kind = Effect::Kind;
using Keys = std::vector<std::string>;

kafka::Records Batch(const Keys& keys, int64_t offset = 0) {
  RecordBatchBuilder builder({.base_offset = Offset(offset)});
  for (const std::string& key : keys) builder.Add(1000, key, "value");
  return kafka::Records(SharedBytes::FromString(keys.empty() ? "" : builder.Build()));
}

class TryDirectorTest : public testing::Test {
 protected:
  void AimAt(const std::string& moment, Mishap mishap, int32_t backlog = 0) {
    director.emplace(
        &loop.clock(), "orders", Aim{moment, mishap, backlog},
        [this](const std::string&) { ++kills; }, [this](const std::string&) { ++pauses; });
  }
  template <typename Request>
  std::optional<Rule> Ask(const Request& request, bool answered = true) {
    kafka::Writer body;
    const int16_t version = std::min(kVersion, Request::kMaxVersion);
    request.Encode(body, version);
    kafka::RequestHeader header;
    header.api_key = Request::kApiKey;
    header.api_version = version;
    return director->OnRequest(
        {++number, connection, header, SharedBytes::FromString(body.ToString()), answered, service},
        topics);
  }
  template <typename Response>
  std::optional<Rule> Answer(uint64_t to, const Response& response) {
    kafka::Writer frame;
    const int16_t version = std::min(kVersion, Response::kMaxVersion);
    EncodeResponseHeader(frame, static_cast<kafka::ApiKey>(Response::kApiKey), version, 1);
    response.Encode(frame, version);
    return director->OnAnswer(to, SharedBytes::FromString(frame.ToString()), topics);
  }

  // Asks from `from` on, and gets a batch that begins at 0.
  std::optional<Rule> Read(const Keys& keys, int64_t from = 0) {
    kafka::FetchRequest request;
    request.topics.emplace_back().topic = "orders";
    request.topics[0].partitions.emplace_back().fetch_offset = from;
    EXPECT_FALSE(Ask(request));
    kafka::FetchResponse response;
    response.responses.emplace_back().topic = "orders";
    response.responses[0].partitions.emplace_back().records = Batch(keys);
    return Answer(number, response);
  }
  std::optional<Rule> Write(const Keys& keys, bool answered = true) {
    kafka::ProduceRequest request;
    request.topic_data.emplace_back().name = "invoices";
    request.topic_data[0].partition_data.emplace_back().records = Batch(keys);
    return Ask(request, answered);
  }
  std::optional<Rule> Commit(int64_t next) {
    kafka::OffsetCommitRequest request;
    request.topics.emplace_back().name = "orders";
    request.topics[0].partitions.emplace_back().committed_offset = next;
    return Ask(request);
  }
  std::optional<Rule> Join(const std::string& as, const std::string& becomes) {
    kafka::JoinGroupRequest request;
    request.group_id = "billing";
    request.member_id = as;
    Ask(request);
    kafka::JoinGroupResponse response;
    response.member_id = becomes;
    return Answer(number, response);
  }
  // Each moment as one text.
  Keys Seen() const {
    Keys seen;
    for (const Moment& moment : director->moments())
      seen.push_back(absl::StrJoin(moment.names, ", "));
    return seen;
  }

  static constexpr int16_t kVersion = 4;
  TestLoop loop;
  std::optional<TryDirector> director{std::in_place, &loop.clock(), "orders",
                                      std::nullopt,  nullptr,       nullptr};
  TopicNames topics;
  uint64_t number = 0;
  uint64_t connection = 1;
  std::string service;
  int kills = 0;
  int pauses = 0;
};

TEST_F(TryDirectorTest, AKillSilencesOnlyTheServiceOfItsMoment) {
  AimAt("billing write invoices:1", Mishap::kKillBefore);
  service = "audit";
  EXPECT_FALSE(Write({"1"}));
  service = "billing";
  ++connection;
  EXPECT_TRUE(Write({"1"}));
  EXPECT_TRUE(Write({"2"}));
  EXPECT_TRUE(director->WasKilled("billing") && !director->WasKilled("audit"));
  director->Resume("billing");
  service = "audit";
  --connection;
  EXPECT_FALSE(Write({"2"}));
  EXPECT_TRUE(director->HasSeen({"write invoices:2"}));
}

TEST_F(TryDirectorTest, CallsAreNamedByTheirVerbsAndPollsOnlyOnce) {
  AimAt("call db insert after input:1 (2)", Mishap::kOutage);
  const auto call = [this](std::string_view bytes) { return director->OnCall({"db", "", bytes}); };
  call("user secret");
  director->OnInputsSent(1);
  for (const char* bytes : {"Q  xSELECT 1", "Q  xSELECT 1", "insert into t values (1)"})
    EXPECT_EQ(call(bytes), DependencyDirector::Fate::kPass);
  EXPECT_EQ(call("INSERT into t values (2)"), DependencyDirector::Fate::kClose);
  EXPECT_EQ(Seen(), (Keys{"call db request", "call db select after input:1",
                          "call db insert after input:1", "call db insert after input:1 (2)"}));
  EXPECT_TRUE(!director->IsReachable("db") && director->IsReachable("cache"));
  loop.Advance(kOutageTime);
  EXPECT_TRUE(director->IsReachable("db"));
}

TEST_F(TryDirectorTest, AReadAtWhichAMishapBeginsHasPassedUnlessItsResponseIsLost) {
  for (const Mishap mishap : {Mishap::kTerminate, Mishap::kLose}) {
    AimAt("read orders:1", mishap);
    Read({"1"});
    EXPECT_EQ(director->HasPassed({"read orders:1"}), mishap == Mishap::kTerminate);
  }
}

TEST_F(TryDirectorTest, AnAcceptedInputIsAMoment) {
  AimAt("accept input:2", Mishap::kKill);
  director->OnAccepted("", 1);
  EXPECT_EQ(kills, 0);
  director->OnAccepted("", 2);
  EXPECT_EQ(kills, 1);
}

TEST_F(TryDirectorTest, MomentsAreNamedByWhatTheyCarry) {
  Join("", "m");
  Join("m", "m");
  Read({"16", "17"});
  Write({"16", "x", "17"});
  Commit(2);
  Ask(kafka::EndTxnRequest());
  Read({"16", "17"}, /*from=*/1);
  Commit(5);
  EXPECT_EQ(Seen(), (Keys{"join-group", "join-group (2)", "read orders:16, read orders:17",
                          "write invoices:16, write invoices#1, write invoices:17",
                          "commit orders:17, commit orders:16", "end-txn after orders:17",
                          "read orders:17 (2)", "commit orders/0@5"}));
  Keys kinds;
  for (const Moment& moment : director->moments()) kinds.push_back(moment.kind());
  EXPECT_EQ(kinds, (Keys{"join-group", "join-group", "read orders", "write invoices",
                         "commit orders", "end-txn", "read orders", "commit orders"}));
}

TEST_F(TryDirectorTest, WhatRepeatsWithoutEffectIsNoMoment) {
  EXPECT_FALSE(director->progress().awaits_input);
  Read({});
  EXPECT_TRUE(director->progress().awaits_input);
  Ask(kafka::HeartbeatRequest());
  Commit(0);
  for (int i = 0; i < 3; ++i) {
    Ask(kafka::OffsetFetchRequest());
    Commit(1);
  }
  EXPECT_EQ(Seen(), (Keys{"offset-fetch", "commit orders/0@1"}));
}

TEST_F(TryDirectorTest, AMomentIsFoundHoweverRecordsAreBatchedAndStruckOnce) {
  AimAt("write invoices:2", Mishap::kRefuse);
  const std::optional<Rule> rule = Write({"1", "2", "3"});
  ASSERT_TRUE(rule);
  EXPECT_EQ(rule->effect.error, kafka::KafkaError::kNotLeaderOrFollower);
  EXPECT_FALSE(Write({"1", "2", "3"}));
  EXPECT_TRUE(director->progress().struck);
}

TEST_F(TryDirectorTest, AFetchIsStruckByItsAnswer) {
  AimAt("read orders:2", Mishap::kLose);
  EXPECT_FALSE(Read({"1"}));
  EXPECT_TRUE(director->HasPassed({"read orders:1"}));
  EXPECT_EQ(Read({"1", "2"}, 1).value().effect.kind, Kind::kClose);
  EXPECT_FALSE(director->HasPassed({"read orders:2"}));
  EXPECT_EQ(kills, 0);
}

TEST_F(TryDirectorTest, BetweenARequestAndItsKillNothingElseArrives) {
  AimAt("commit orders:1", Mishap::kKill);
  Read({"1"});
  EXPECT_FALSE(Commit(1));
  const uint64_t commit = number;
  connection = 2;
  EXPECT_EQ(Write({"1"}).value().effect.kind, Kind::kSilence);
  EXPECT_EQ(kills, 0);
  EXPECT_EQ(pauses, 1);
  EXPECT_TRUE(Answer(commit, kafka::OffsetCommitResponse()));
  EXPECT_EQ(kills, 1);
  director->Resume();
  EXPECT_TRUE(Write({"1"}));  // of the dead one
  connection = 3;
  EXPECT_FALSE(Write({"1"}));
}

TEST_F(TryDirectorTest, AKillBeforeAWriteKeepsItFromTheBroker) {
  AimAt("write invoices:1", Mishap::kKillBefore);
  const Rule rule = Write({"1"}, /*answered=*/false).value();
  EXPECT_FALSE(rule.effect.after);
  EXPECT_EQ(kills, 1);
  EXPECT_TRUE(director->Story().back().ends_with("-> killed before the request arrived"));
}

TEST_F(TryDirectorTest, WhoWillNeverSpeakAgainIsNamedOnce) {
  AimAt("join-group", Mishap::kLose);
  EXPECT_TRUE(Join("", "ghost"));
  Join("", "alive");
  kafka::InitProducerIdRequest init;
  init.transactional_id = "billing-77";
  Ask(init);
  using Ids = std::set<std::string>;
  EXPECT_EQ(director->TakeLeftovers(/*has_ended=*/false).members.at("billing"), Ids{"ghost"});
  const TryDirector::Leftovers left = director->TakeLeftovers(/*has_ended=*/true);
  EXPECT_EQ(left.members.at("billing"), Ids{"alive"});
  EXPECT_EQ(left.transactional_ids, Ids{"billing-77"});
  EXPECT_TRUE(director->TakeLeftovers(/*has_ended=*/true).members.empty());
}

TEST_F(TryDirectorTest, DelayedWritesWaitWhileCommitsPass) {
  AimAt("write invoices:1", Mishap::kDelayKill);
  Read({"1", "2"});
  for (const char* key : {"1", "2"}) EXPECT_EQ(Write({key}).value().effect.kind, Kind::kSilence);
  EXPECT_FALSE(Commit(2));
  EXPECT_TRUE(director->HasSeen({"commit orders:2"}));
  director->Kill();
  EXPECT_EQ(kills, 1);
  director->Resume();
  connection = 2;
  EXPECT_FALSE(Write({"1"}));
}

TEST_F(TryDirectorTest, UnderABacklogTheNthRequestOfAKindIsStruck) {
  for (const bool gives_up : {false, true}) {
    AimAt("write invoices (backlog 2)", Mishap::kReject, 2);
    director->BeginRound(1);
    EXPECT_FALSE(Read({"1", "2", "3"}));
    EXPECT_FALSE(Write({"1", "2"}));
    if (gives_up) {
      EXPECT_FALSE(director->StrikeNoMore());
    } else {
      EXPECT_EQ(Write({"3"}).value().effect.error, kafka::KafkaError::kInvalidRecord);
    }
    EXPECT_FALSE(Write({"3"}));
  }
}

TEST_F(TryDirectorTest, AZombieIsPausedUntilANewConnectionFetches) {
  AimAt("write invoices:1", Mishap::kZombie);
  EXPECT_FALSE(Write({"1"}));
  EXPECT_EQ(pauses, 1);
  Read({});
  EXPECT_FALSE(director->progress().has_successor);
  connection = 2;
  Read({});
  EXPECT_TRUE(director->progress().has_successor);
}

TEST_F(TryDirectorTest, RefusalsOutlastARestartAndEndInTime) {
  AimAt("write invoices:1", Mishap::kKeepRefusing);
  EXPECT_TRUE(Write({"1"}));
  director->Resume();
  loop.Advance(kOutageTime - Millis(1));
  EXPECT_EQ(Write({"1"}).value().effect.error, kafka::KafkaError::kNotLeaderOrFollower);
  EXPECT_FALSE(Commit(1));
  loop.Advance(Millis(1));
  EXPECT_FALSE(Write({"1"}));
}

TEST_F(TryDirectorTest, AnOutageBeginsAfterItsRequestHasTakenEffect) {
  AimAt("write invoices:1", Mishap::kOutage);
  EXPECT_FALSE(Write({"1"}));
  EXPECT_EQ(Answer(number, kafka::ProduceResponse()).value().effect.kind, Kind::kClose);
  EXPECT_EQ(Ask(kafka::HeartbeatRequest()).value().effect.kind, Kind::kClose);
  loop.Advance(kOutageTime);
  EXPECT_FALSE(Ask(kafka::HeartbeatRequest()));
}

TEST_F(TryDirectorTest, OneHeartbeatAnnouncesARebalance) {
  AimAt("read orders:1", Mishap::kRebalance);
  Join("", "m");
  EXPECT_FALSE(Read({"1"}));
  EXPECT_EQ(Ask(kafka::HeartbeatRequest()).value().effect.error,
            kafka::KafkaError::kRebalanceInProgress);
  EXPECT_FALSE(Ask(kafka::HeartbeatRequest()));
  Join("m", "m");
  EXPECT_EQ(director->progress().joins, 1);
}

TEST_F(TryDirectorTest, ASlowRestartWithholdsOnlyTheCommittedOffsets) {
  AimAt("read orders:1", Mishap::kSlowRestart);
  EXPECT_TRUE(Read({"1"}));
  EXPECT_EQ(kills, 1);
  director->Resume();
  connection = 2;
  EXPECT_FALSE(Join("", "m"));
  EXPECT_EQ(Ask(kafka::OffsetFetchRequest()).value().effect.error,
            kafka::KafkaError::kCoordinatorLoadInProgress);
}

TEST_F(TryDirectorTest, ASlowPartitionLeavesTheOthersAloneAndEndsWithTheRestart) {
  AimAt("write invoices:1", Mishap::kSlowPartition);
  EXPECT_TRUE(Write({"1"}).value().FitsPart({"invoices", 0}));
  EXPECT_FALSE(Write({"2"}).value().FitsPart({"invoices", 1}));
  director->Resume();
  EXPECT_FALSE(Write({"1"}));
}

TEST_F(TryDirectorTest, ACommitIsRejectedOnce) {
  AimAt("commit orders:1", Mishap::kReject);
  Read({"1"});
  EXPECT_EQ(Commit(1).value().effect.error, kafka::KafkaError::kRebalanceInProgress);
  EXPECT_FALSE(Commit(1));
}

TEST_F(TryDirectorTest, OnlyAWriteThatTheLeaderAloneAcknowledgesCanBeLost) {
  for (const int acks : {-1, 1}) {
    kafka::ProduceRequest request;
    request.acks = static_cast<int16_t>(acks);
    request.topic_data.emplace_back().partition_data.emplace_back().records = Batch({"1"});
    Ask(request);
    EXPECT_EQ(director->moments().back().mishaps().back() == Mishap::kLoseTail, acks == 1);
  }
}

TEST_F(TryDirectorTest, OnlyATransactionalApplicationGetsMetadataDuringAnOutage) {
  for (const bool is_transactional : {false, true}) {
    AimAt("read orders:1", Mishap::kOutage);
    kafka::InitProducerIdRequest init;
    init.transactional_id = is_transactional ? std::optional<std::string>("id") : std::nullopt;
    Ask(init);
    EXPECT_TRUE(Read({"1"}));
    EXPECT_NE(Ask(kafka::MetadataRequest()).has_value(), is_transactional);
    EXPECT_TRUE(Write({"1"}));
  }
}

TEST_F(TryDirectorTest, OnlyHeartbeatsThatChangeAMemberAreInjectionPoints) {
  AimAt("commit orders/0@1", Mishap::kReject);
  kafka::ConsumerGroupHeartbeatRequest request;
  request.group_id = "billing";
  request.member_id = "m";
  Ask(request);
  kafka::ConsumerGroupHeartbeatResponse response;
  response.member_id = "m";
  Answer(number, response);
  request.member_epoch = 2;
  Ask(request);
  request.topic_partitions.emplace().emplace_back().partitions = {0};
  Ask(request);
  Ask(request);
  request.member_epoch = -1;
  Ask(request);
  EXPECT_EQ(Seen(), (Keys{"join-group", "acknowledge-assignment", "leave-group"}));
  EXPECT_TRUE(director->TakeLeftovers(true).members["billing"].contains("m"));
  EXPECT_EQ(Commit(1).value_or(Rule()).effect.error, kafka::KafkaError::kUnknownMemberId);
}

TEST_F(TryDirectorTest, ShareAndStreamsMembersAreLeftovers) {
  kafka::ShareGroupHeartbeatRequest share;
  share.group_id = "queue";
  share.member_id = "a";
  Ask(share);
  Answer(number, kafka::ShareGroupHeartbeatResponse());
  share.member_epoch = 1;
  Ask(share);
  kafka::StreamsGroupHeartbeatRequest streams;
  streams.group_id = "count";
  streams.member_id = "b";
  Ask(streams);
  Answer(number, kafka::StreamsGroupHeartbeatResponse());
  streams.member_epoch = 1;
  streams.active_tasks.emplace().emplace_back().partitions = {0};
  Ask(streams);
  Ask(streams);
  EXPECT_EQ(Seen(), (Keys{"join-group", "join-group (2)", "acknowledge-assignment"}));
  EXPECT_TRUE(director->progress().share_groups.contains("queue"));
  auto members = director->TakeLeftovers(true).members;
  EXPECT_TRUE(members["queue"].contains("a") && members["count"].contains("b"));
}

TEST_F(TryDirectorTest, AShareFetchReadsWhatItAcquiresAndCommitsWhatItAccepts) {
  AimAt("commit orders:2", Mishap::kKill);
  const Uuid id = Uuid::FromBytes("0123456789abcdef");
  topics[id.ToBytes()] = "orders";
  kafka::ShareFetchRequest request;
  request.group_id = "queue";
  request.topics.emplace_back().topic_id = id;
  auto& batches = request.topics[0].partitions.emplace_back().acknowledgement_batches;
  Ask(request);
  EXPECT_TRUE(director->progress().awaits_input);
  kafka::ShareFetchResponse response;
  response.responses.emplace_back().topic_id = id;
  auto& partition = response.responses[0].partitions.emplace_back();
  partition.records = Batch({"1", "2", "3"});
  partition.acquired_records = {{1, 2, 1}};
  EXPECT_FALSE(Answer(number, response));
  batches = {{1, 1, {1}}, {2, INT64_MAX, {2}}};
  EXPECT_FALSE(Ask(request));
  EXPECT_TRUE(Answer(number, response));
  EXPECT_EQ(kills, 1);
  EXPECT_EQ(Seen(), (Keys{"read orders:2, read orders:3", "commit orders:2"}));
  EXPECT_TRUE(director->moments().back().Is(kafka::ApiKey::kShareAcknowledge));
  EXPECT_EQ(Ask(request).value_or(Rule()).effect.kind, Kind::kClose);
}

}  // namespace
}  // namespace quorate::chaos
