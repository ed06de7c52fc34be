#include "diagnosis/finding/links.h"

#include <gtest/gtest.h>

#include "diagnosis/finding/wording.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

// "broker-down(partition-under-min-isr) disk-full".
std::string TreeText(const std::vector<FindingEntry>& entries) {
  std::string text;
  for (const FindingEntry& entry : entries) {
    text += (text.empty() ? "" : " ") + entry.finding->kind();
    if (!entry.effects.empty()) text += "(" + TreeText(entry.effects) + ")";
  }
  return text;
}

// Broker 3 is down, so the service `review` cannot write to `reviews`, and stops reading `orders`.
class FindingLinksTest : public ::testing::Test {
 protected:
  std::string Tree() {
    WhyFindings findings = {stalled_, rejected_, isr_, down_};
    LinkCauses(&findings);
    return TreeText(EntriesOf(findings));
  }

  const std::set<ClientName> client_ = {{"review", "10.0.0.7"}};
  WhyFinding down_{Problem::kBrokerDown, {.brokers = {3}}};
  WhyFinding isr_{Problem::kUnderMinIsr, {.brokers = {3}, .partitions = {{"reviews", 0}}}};
  WhyFinding rejected_{Problem::kClientRejected,
                       {.topics = {"reviews"}, .clients = client_},
                       {{"error_code", Code(kafka::KafkaError::kNotEnoughReplicas)}}};
  WhyFinding stalled_{Problem::kGroupStalled,
                      {.partitions = {{"orders", 0}}, .group = "review", .clients = client_}};
};

TEST_F(FindingLinksTest, OneIncidentIsOneEntryThatIsAsUrgentAsItsWorstEffect) {
  EXPECT_EQ(Tree(), "broker-down(partition-under-min-isr(client-refused(group-stands-still)))");
  WhyFindings findings = {stalled_, rejected_, isr_, down_};
  LinkCauses(&findings);
  EXPECT_EQ(EntriesOf(findings).at(0).weight, FindingWeight::kNow);
  EXPECT_EQ(findings[0].because, Because::kRequestsRejected);
  EXPECT_EQ(AdviceText(findings[0]), "");
}

TEST_F(FindingLinksTest, FollowersAreNotBlamedForTheAddressOfTheirLeader) {
  isr_.scope.brokers = {1, 2};
  isr_.evidence["leader"] = 3;
  isr_.remedies = {{Remedy::kDeleteSetting}};
  WhyFindings findings = {{Problem::kAddressUnreachable, {.brokers = {2}}}, isr_};
  LinkCauses(&findings);
  EXPECT_FALSE(findings[1].caused_by.has_value());
  findings[0].scope.brokers = {3};
  LinkCauses(&findings);
  EXPECT_EQ(findings[1].because, Because::kLeaderAddress);
  EXPECT_TRUE(findings[1].remedies.empty());
}

TEST_F(FindingLinksTest, AThrottleIsNotBlamedWhileADiskOfEitherSideIsStalled) {
  isr_.evidence["leader"] = 1;
  isr_.Explain(Because::kThrottle, {{"throttle", "broker 1 is throttled"}});
  isr_.remedies = {{Remedy::kUnsetDefault}};
  for (const int32_t stalled : {1, 2, 3}) {
    WhyFindings findings = {{Problem::kBrokerDiskStalled, {.brokers = {stalled}}}, isr_};
    LinkCauses(&findings);
    const WhyFinding& isr = *std::ranges::find(findings, isr_.problem, &WhyFinding::problem);
    EXPECT_EQ(isr.because == Because::kThrottle, stalled == 2);
    EXPECT_EQ(isr.remedies.empty(), stalled != 2);
  }
}

TEST_F(FindingLinksTest, AnotherBrokerExplainsNothing) {
  down_.scope.brokers = {2};
  EXPECT_EQ(Tree(), "partition-under-min-isr(client-refused(group-stands-still)) broker-down");
}

TEST_F(FindingLinksTest, AnotherErrorOrTopicIsNotExplainedByTheIsr) {
  constexpr char kApart[] =
      "client-refused(group-stands-still) broker-down(partition-under-min-isr)";
  rejected_.scope.topics = {"audit"};
  EXPECT_EQ(Tree(), kApart);
  rejected_.scope.topics = {"reviews"};
  rejected_.evidence["error_code"] = Code(kafka::KafkaError::kMessageTooLarge);
  EXPECT_EQ(Tree(), kApart);
}

TEST_F(FindingLinksTest, AGroupOfAnotherClientIsAProblemOfItsOwn) {
  stalled_.scope.clients = {{"billing", "10.0.0.7"}};
  EXPECT_EQ(Tree(), "group-stands-still broker-down(partition-under-min-isr(client-refused))");
}

TEST_F(FindingLinksTest, WhatIsOverExplainsNothing) {
  rejected_.weight = FindingWeight::kWas;
  EXPECT_EQ(Tree(), "group-stands-still broker-down(partition-under-min-isr) client-refused");
}

TEST_F(FindingLinksTest, AGroupCannotCommitToItsOwnOffsetsPartition) {
  EXPECT_EQ(OffsetsPartitionOf("pending", 50), 3);  // Its hash is negative.
  stalled_.scope = {.partitions = {{"orders", 0}}, .group = "pending"};
  isr_.evidence["offsets_partitions"] = 50;
  isr_.scope.partitions = {{"__consumer_offsets", 3}};
  EXPECT_EQ(Tree(), "client-refused broker-down(partition-under-min-isr(group-stands-still))");
  isr_.scope.partitions = {{"__consumer_offsets", 4}};
  EXPECT_EQ(Tree(), "group-stands-still client-refused broker-down(partition-under-min-isr)");
}

TEST_F(FindingLinksTest, AGroupKeepsOnlyItsOwnCauses) {
  WhyFindings findings =
      WithCauses({stalled_}, {down_, {Problem::kClockWrong, {.brokers = {3}}}, isr_, rejected_});
  LinkCauses(&findings);
  EXPECT_EQ(TreeText(EntriesOf(findings)), Tree());
}

TEST_F(FindingLinksTest, FewFindingsAreOneEntryOnlyIfTheSameHelps) {
  const auto missed = [](const std::string& group, const std::string& topic) {
    return WhyFinding(Problem::kGroupMissedRestored, {.topics = {topic}, .group = group});
  };
  EXPECT_EQ(EntriesOf({missed("a", "t"), missed("b", "u")}).size(), 2U);
  const WhyFindings findings = {missed("a", "t"), missed("b", "t"), missed("a", "t")};
  const auto entries = EntriesOf(findings);
  ASSERT_EQ(entries.size(), 1U);
  EXPECT_EQ(entries[0].alike, std::vector{&findings[1]});
}

TEST_F(FindingLinksTest, ManyFindingsAreOneEntryAndCounted) {
  WhyFindings findings = {down_};
  for (int i = 0; i < 24; ++i) {
    stalled_.scope.partitions = {{"orders", i}};
    findings.push_back(stalled_);
  }
  const auto entries = EntriesOf(findings);
  ASSERT_EQ(entries.size(), 2U);
  EXPECT_EQ(1 + entries[0].alike.size() + entries[0].more, 24U);
}

}  // namespace
}  // namespace quorate
