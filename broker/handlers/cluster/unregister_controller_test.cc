#include "proto/kafka/messages/unregister_controller.h"

#include <gtest/gtest.h>

#include <vector>

#include "broker/handlers/handler_fixture.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

class UnregisterControllerTest : public HandlerFixture {
 protected:
  UnregisterControllerTest() { ServeAll(registry, parts); }

  // Controller 9 is active.
  kafka::KafkaError Unregister(int32_t id, const std::vector<int32_t>& known_voters) {
    kafka::UnregisterControllerRequest request;
    request.controller_id = id;
    const auto exchange = Send(request, 0);
    pb::DescribeQuorumResponse quorum;
    quorum.mutable_status()->set_leader_id(9);
    for (const int32_t voter : known_voters) quorum.mutable_status()->add_known_voters(voter);
    rpc.Answer("Controller.DescribeQuorum", quorum);
    return kafka::ErrorFromCode(
        Answer<kafka::UnregisterControllerResponse>(*exchange, 0).error_code);
  }
};

TEST_F(UnregisterControllerTest, OnlyAKnownControllerThatIsNotActiveSucceeds) {
  EXPECT_EQ(Unregister(8, {8, 9}), kafka::KafkaError::kNone);
  EXPECT_EQ(Unregister(9, {8, 9}), kafka::KafkaError::kInvalidRequest);
  EXPECT_EQ(Unregister(7, {8, 9}), kafka::KafkaError::kControllerIdNotRegistered);
}

TEST_F(UnregisterControllerTest, AnOlderControllerCannotTell) {
  EXPECT_EQ(Unregister(8, {}), kafka::KafkaError::kUnsupportedVersion);
}

}  // namespace
}  // namespace quorate
