#include "proto/kafka/messages/api_versions.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <utility>

#include "broker/handlers/handler_fixture.h"

namespace quorate {
namespace {

class AddresseeTest : public HandlerFixture {
 protected:
  AddresseeTest() { ServeAll(registry, parts); }

  kafka::KafkaError AskFor(std::optional<std::string> cluster_id, int32_t node_id) {
    kafka::ApiVersionsRequest request;
    request.client_software_name = "test";
    request.client_software_version = "1";
    request.cluster_id = std::move(cluster_id);
    request.node_id = node_id;
    return kafka::ErrorFromCode(Call<kafka::ApiVersionsResponse>(request, 5).error_code);
  }
};

// KIP-1242.
TEST_F(AddresseeTest, ARequestNamesThisClusterAndNodeOrNeither) {
  EXPECT_EQ(AskFor(std::nullopt, -1), kafka::KafkaError::kNone);
  EXPECT_EQ(AskFor(config.cluster_id, 1), kafka::KafkaError::kNone);
  EXPECT_EQ(AskFor(config.cluster_id, 2), kafka::KafkaError::kRebootstrapRequired);
  EXPECT_EQ(AskFor("another", 1), kafka::KafkaError::kRebootstrapRequired);
  EXPECT_EQ(AskFor(config.cluster_id, -1), kafka::KafkaError::kInvalidRequest);
  EXPECT_EQ(AskFor(std::nullopt, 1), kafka::KafkaError::kInvalidRequest);
}

TEST_F(AddresseeTest, AConnectionToTheWrongNodeEndsAfterTheResponse) {
  AskFor(config.cluster_id, 1);
  EXPECT_FALSE(exchanges.back()->is_last);
  AskFor(config.cluster_id, 2);
  EXPECT_TRUE(exchanges.back()->is_last);
}

}  // namespace
}  // namespace quorate
