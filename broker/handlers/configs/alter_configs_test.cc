// AlterConfigs, by which old clients name all configs of a resource.
#include "proto/kafka/messages/alter_configs.h"

#include <gtest/gtest.h>

#include "broker/handlers/handler_fixture.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using kafka::AlterConfigsRequest;
using kafka::AlterConfigsResponse;
using kafka::KafkaError;

class AlterConfigsTest : public HandlerFixture {
 protected:
  AlterConfigsTest() {
    ServeAll(registry, parts);
    SetImage(BaseRecords());
  }
  static AlterConfigsRequest For(const std::string& topic, std::optional<std::string> value) {
    AlterConfigsRequest request;
    request.resources.push_back({2, topic, {{"retention.ms", std::move(value)}}});
    return request;
  }
};

TEST_F(AlterConfigsTest, TheControllerReplacesWhatTheResourceHas) {
  const auto exchange = Send(For("orders", "5"), 0);
  const auto forwarded = rpc.RequestOf<pb::AlterConfigsRequest>("Controller.ReplaceConfigs");
  EXPECT_EQ(forwarded.resources(0).name(), "orders");
  EXPECT_EQ(forwarded.resources(0).entries(0).operation(), pb::AlterConfigsRequest::SET);
  EXPECT_EQ(forwarded.resources(0).entries(0).value(), "5");
  pb::AlterConfigsResponse answer;
  auto* const resource = answer.add_resources();
  resource->set_type(pb::ConfigRecord::TOPIC);
  resource->set_name("orders");
  rpc.Answer("Controller.ReplaceConfigs", answer);
  EXPECT_EQ(Answer<AlterConfigsResponse>(*exchange, 0).responses[0].error_code, 0);
}

TEST_F(AlterConfigsTest, AConfigNeedsAValue) {
  const auto response = Call<AlterConfigsResponse>(For("orders", std::nullopt), 2);
  EXPECT_EQ(response.responses[0].error_code, Code(KafkaError::kInvalidRequest));
  EXPECT_TRUE(rpc.calls.empty());
}

}  // namespace
}  // namespace quorate
