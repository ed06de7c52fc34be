#include "chaos/witness.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "proto/kafka/messages/consumer_group_heartbeat.h"
#include "proto/kafka/messages/fetch.h"
#include "proto/kafka/messages/join_group.h"
#include "proto/kafka/messages/offset_fetch.h"

namespace quorate::chaos {
namespace {

class FixedClock final : public Clock {
 public:
  MonoTime Now() const override { return MonoTime(std::chrono::seconds(5)); }
  WallMillis WallNow() const override { return WallMillis(0); }
};

// What clients ask, as the proxy hands it on; nobody answers.
class WitnessTest : public testing::Test {
 protected:
  template <typename Request>
  void Ask(const Request& request, int16_t version) {
    kafka::RequestHeader header;
    header.api_key = Request::kApiKey;
    header.api_version = version;
    header.client_id = "rdkafka";
    kafka::Writer out;
    request.Encode(out, version);
    ConnectionInfo connection;
    connection.id = 1;
    witness.OnRequest(++number_, connection, header, SharedBytes::FromString(out.ToString()));
  }
  void JoinGroup(const std::string& group) {
    kafka::JoinGroupRequest request;
    request.group_id = group;
    Ask(request, 5);
  }
  void AskOffsets(const std::string& group, const std::string& topic) {
    kafka::OffsetFetchRequest request;
    auto& asked = request.groups.emplace_back();
    asked.group_id = group;
    asked.topics->emplace_back().name = topic;
    Ask(request, 8);
  }
  void Read(const std::string& topic, int64_t offset) {
    kafka::FetchRequest request;
    auto& asked = request.topics.emplace_back();
    asked.topic = topic;
    asked.partitions.emplace_back().fetch_offset = offset;
    Ask(request, 11);
  }
  // Where the group began to read; -1: it did not.
  int64_t BegunBy(const std::string& group, const std::string& topic) {
    const GroupEvidence& evidence = witness.evidence().groups.at(group);
    const auto begun = evidence.begun.find({topic, 0});
    return begun == evidence.begun.end() ? -1 : begun->second;
  }

  const FixedClock clock;
  const TopicNames names;
  Witness witness{&clock, &names};

 private:
  uint64_t number_ = 0;
};

TEST_F(WitnessTest, TellsGroupsOfOneClientIdApartByTheirTopics) {
  JoinGroup("billing");
  JoinGroup("audit");
  AskOffsets("billing", "orders");
  AskOffsets("audit", "payments");
  Read("orders", 7);
  Read("payments", 9);
  EXPECT_EQ(BegunBy("billing", "orders"), 7);
  EXPECT_EQ(BegunBy("billing", "payments"), -1);
  EXPECT_EQ(BegunBy("audit", "payments"), 9);
}

TEST_F(WitnessTest, WhoLooksAtAnotherGroupsOffsetsReadsForItsOwn) {
  JoinGroup("billing");
  AskOffsets("billing", "orders");
  AskOffsets("audit", "orders");  // to tell how far it is behind
  Read("orders", 7);
  EXPECT_EQ(BegunBy("billing", "orders"), 7);
}

TEST_F(WitnessTest, GroupsThatCannotBeToldApartAreLeftOut) {
  for (const char* group : {"billing", "audit"}) {
    JoinGroup(group);
    AskOffsets(group, "orders");
  }
  Read("orders", 7);
  EXPECT_EQ(BegunBy("billing", "orders"), -1);
  EXPECT_EQ(BegunBy("audit", "orders"), -1);
}

TEST_F(WitnessTest, RecognizesMembersAndDropoutsByTheirHeartbeats) {
  kafka::ConsumerGroupHeartbeatRequest request;
  request.group_id = "billing";
  for (const int32_t epoch : {0, 2, -1, 0}) {
    request.member_epoch = epoch;
    Ask(request, 1);
  }
  Read("orders", 7);
  EXPECT_EQ(BegunBy("billing", "orders"), 7);
  const GroupEvidence& group = witness.evidence().groups.at("billing");
  EXPECT_EQ(group.joins.begin()->second.size(), 2U);
  EXPECT_EQ(group.dropouts.size(), 1U);
}

}  // namespace
}  // namespace quorate::chaos
