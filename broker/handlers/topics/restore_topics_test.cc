#include "proto/kafka/messages/restore_topics.h"

#include <gtest/gtest.h>

#include "broker/handlers/handler_fixture.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

class RepeatedRestoreTest : public HandlerFixture {
 protected:
  static constexpr std::string_view kRestore = "Controller.RestoreTopics";

  // The controller finds the topic at the rehearsal, and no longer when it has to restore it.
  kafka::KafkaError RestoreWhileItBecomes(const Uuid& id, bool is_image_behind = false) {
    ServeAll(registry, parts);
    SetImage(BaseRecords());
    kafka::RestoreTopicsRequest request;
    request.topics.emplace_back().name = "orders";
    const auto exchange = Send(request, 0);
    const std::string method(kRestore);
    EXPECT_TRUE(rpc.RequestOf<pb::RestoreTopicsRequest>(method).validate_only());
    pb::RestoreTopicsResponse response;
    response.add_topics()->set_topic_id(id.ToBytes());
    rpc.Answer(method, response);
    const auto second = rpc.RequestOf<pb::RestoreTopicsRequest>(method);
    EXPECT_FALSE(second.validate_only());
    EXPECT_EQ(second.topics(0).name(), "") << "a repetition could find an older topic";
    EXPECT_EQ(second.topics(0).topic_id(), id.ToBytes());
    response.mutable_topics(0)->set_error(Code(kafka::KafkaError::kUnknownTopicId));
    if (is_image_behind) response.set_log_index(images.image()->index().value() + 1);
    rpc.Answer(method, response);
    loop.Advance(AdminTimeout(request.timeout_ms));
    return kafka::ErrorFromCode(
        Answer<kafka::RestoreTopicsResponse>(*exchange, 0).topics.at(0).error_code);
  }
};

TEST_F(RepeatedRestoreTest, ACallThatFindsItsOwnChangeSucceeds) {
  EXPECT_EQ(RestoreWhileItBecomes(OrdersId()), kafka::KafkaError::kNone);
}

TEST_F(RepeatedRestoreTest, ATopicThatExpiresMeanwhileIsNotRestored) {
  EXPECT_EQ(RestoreWhileItBecomes(quorate::testing::TestUuid(5)),
            kafka::KafkaError::kUnknownTopicId);
}

TEST_F(RepeatedRestoreTest, ABrokerThatIsBehindDoesNotReportTheTopicAsLost) {
  EXPECT_EQ(RestoreWhileItBecomes(quorate::testing::TestUuid(5), /*is_image_behind=*/true),
            kafka::KafkaError::kRequestTimedOut);
}

}  // namespace
}  // namespace quorate
