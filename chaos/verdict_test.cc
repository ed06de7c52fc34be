#include "chaos/verdict.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "chaos/advice.h"
#include "chaos/silence.h"

namespace quorate::chaos {
namespace {

using std::chrono::seconds;
using Kind = Finding::Kind;

const PartitionKey kOrders{"orders", 0};

// One client, records by hash, and the log that is left.
class JudgeTest : public testing::Test {
 protected:
  void SetUp() override {
    evidence.clients = {{"billing-1", "10.0.0.7", "apache-kafka-java", "4.3.1"}};
    logs[kOrders] = {};
  }
  // A record that one sending was acknowledged for, and that is there `found` times.
  Sending& Send(uint64_t hash, int found) {
    Sending& sending = evidence.sent[kOrders][hash].sendings.emplace_back();
    const MonoTime at(seconds(100));
    sending = {.copy = hash, .offset = 5, .at = at, .ended = at, .acks = -1};
    if (found > 0) logs[kOrders].records[hash] = found;
    return sending;
  }
  std::vector<Finding> Findings() { return Judge(evidence, logs).findings; }

  Evidence evidence;
  FinalLogs logs;
};

TEST_F(JudgeTest, AcknowledgedRecordsThatAreGoneAreLost) {
  Send(1, 0).acks = 1;
  Send(2, 0).acks = 1;
  evidence.failures = {{MonoTime(seconds(20)), "kill node 1"},
                       {MonoTime(seconds(98)), "kill node 2"}};
  const auto findings = Findings();
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_EQ(findings[0].kind, Kind::kLost);
  EXPECT_EQ(findings[0].records, 2);
  EXPECT_EQ(findings[0].beside, "kill node 2");
  EXPECT_EQ(findings[0].advice, "acks=all");
  EXPECT_NE(findings[0].ToString().find("2 records of orders"), std::string::npos);
  EXPECT_NE(findings[0].ToString().find("apache-kafka-java 4.3.1"), std::string::npos);
}

TEST(SilenceTest, TheLongestOneIsNamedWithWhatItCameOf) {
  Evidence evidence;
  evidence.begin = MonoTime(seconds(1000));
  evidence.timeline.resize(120, Second{.written = 5, .read = 3});
  EXPECT_FALSE(LongestSilence(evidence).has_value());
  for (size_t i = 60; i < 101; ++i) evidence.timeline[i].read = 0;
  for (size_t i = 10; i < 22; ++i) evidence.timeline[i].read = 0;
  EXPECT_NE(LongestSilence(evidence)->ToString(evidence.begin).find("no fault was active"),
            std::string::npos);
  evidence.failures = {{MonoTime(seconds(1059)), kProgramKilled, MonoTime(seconds(1059))}};
  EXPECT_EQ(LongestSilence(evidence)->ToString(evidence.begin),
            "no record was read for 41 s from 1:00 on, after: kill the program; a member that did "
            "not leave its group keeps its partitions until session.timeout.ms has passed");
}

TEST_F(JudgeTest, ALossInSpiteOfRightSettingsIsNotTheProgramsFault) {
  Send(1, 0);
  ASSERT_EQ(Findings().size(), 1u);
  EXPECT_TRUE(Findings()[0].settings_were_right());
  EXPECT_EQ(Findings()[0].advice, "");
}

TEST_F(JudgeTest, OfATopicThatIsGoneNothingIsLost) {
  Send(1, 0);
  logs.clear();
  EXPECT_TRUE(Findings().empty());
}

TEST_F(JudgeTest, ARecordThatWasSentAgainWithoutIdempotenceIsDoubled) {
  Send(1, 2);
  const auto findings = Findings();
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_EQ(findings[0].kind, Kind::kDoubled);
  EXPECT_EQ(findings[0].records, 1);
  EXPECT_EQ(findings[0].advice, "enable.idempotence=true");
}

TEST_F(JudgeTest, WhatAProgramSendsAgainIsNotTheClustersFault) {
  Sending& first = Send(1, 1);
  first.producer = first.number = 1;
  first.ended = first.at + seconds(6);
  Sending second = first;
  second.copy = second.number = 2;
  second.at = first.at + seconds(3);
  evidence.sent[kOrders][1].sendings.push_back(second);
  logs[kOrders].records[2] = 1;
  const auto findings = Findings();
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_EQ(findings[0].kind, Kind::kDoubled);
  EXPECT_FALSE(findings[0].settings_were_right());
  EXPECT_NE(findings[0].advice.find("a longer delivery.timeout.ms"), std::string::npos);
}

TEST_F(JudgeTest, WhatIsThereTwiceUnderOneNumberIsTheClustersFault) {
  Send(1, 2).producer = 1;
  ASSERT_EQ(Findings().size(), 1u);
  EXPECT_EQ(Findings()[0].kind, Kind::kDoubled);
  EXPECT_TRUE(Findings()[0].settings_were_right());
}

TEST_F(JudgeTest, WhoGoesPastRecordsAfterAnOffsetThatHasGoneSkipsThem) {
  logs[kOrders].offsets = {0, 1, 2, 5, 6, 9};
  evidence.jumps = {{"billing", kOrders, 2, 7, 0, true, MonoTime(seconds(50))}};
  evidence.end_lookups[kOrders] = evidence.first_end_lookups[kOrders] = MonoTime(seconds(50));
  const auto findings = Findings();
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_EQ(findings[0].kind, Kind::kSkipped);
  EXPECT_EQ(findings[0].records, 3);  // 2, 5, 6
  EXPECT_EQ(findings[0].advice, "auto.offset.reset=earliest");
  evidence.jumps[0].out_of_range = false;  // it went there by itself
  EXPECT_TRUE(Findings().empty());
  evidence.jumps[0] = {"billing", kOrders, 3, 5, 0, true, MonoTime(seconds(50))};
  EXPECT_TRUE(Findings().empty());  // nothing was there
}

TEST_F(JudgeTest, WhoBeginsAtTheEndAfterAKillBeforeItsFirstCommitSkipsRecords) {
  logs[kOrders].offsets = {0, 1, 2};
  evidence.jumps = {{"billing", kOrders, 1, 3, 0, false, MonoTime(seconds(50))}};
  evidence.end_lookups[kOrders] = evidence.first_end_lookups[kOrders] = MonoTime(seconds(50));
  evidence.failures = {{MonoTime(seconds(49)), kProgramKilled}};
  EXPECT_TRUE(Findings().empty()) << "a reader without a group keeps its place by itself";
  auto& commits = evidence.groups["billing"].commits[kOrders] = {{3, 0, MonoTime(seconds(55))}};
  ASSERT_EQ(Findings().size(), 1u);
  EXPECT_EQ(Findings()[0].records, 2);
  EXPECT_EQ(Findings()[0].advice, "auto.offset.reset=earliest");
  commits[0] = {1, 0, MonoTime(seconds(40))};
  EXPECT_TRUE(Findings().empty()) << "it had an offset, and chose another one";
  commits.clear();
  evidence.failures.clear();
  EXPECT_TRUE(Findings().empty()) << "nobody killed it";
}

TEST(AdviceFor, SpeaksTheWordsOfTheLibrary) {
  EXPECT_EQ(AdviceFor(Remedy::kIdempotence, "kgo"), "leave out kgo.DisableIdempotentWrite()");
  EXPECT_EQ(AdviceFor(Remedy::kAllReplicas, "librdkafka"), "acks=all");
  EXPECT_EQ(AdviceFor(Remedy::kAllReplicas, "something new"), "acks=all");
}

TEST_F(JudgeTest, AGroupThatFirstBeganAtTheStartIsNotAdvisedToDoSo) {
  logs[kOrders].offsets = {0, 1, 2};
  evidence.jumps = {{"billing", kOrders, 1, 3, 0, false, MonoTime(seconds(50))}};
  evidence.failures = {{MonoTime(seconds(49)), kProgramKilled}};
  evidence.groups["billing"].owners[kOrders] = {{0, MonoTime(seconds(10))}};
  evidence.first_end_lookups[kOrders] = MonoTime(seconds(9));
  EXPECT_EQ(Findings().at(0).advice, "auto.offset.reset=earliest");
  evidence.first_end_lookups[kOrders] = MonoTime(seconds(50));
  EXPECT_NE(Findings().at(0).advice.find("where it seeks"), std::string::npos);
}

}  // namespace
}  // namespace quorate::chaos
