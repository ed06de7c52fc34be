#include "proto/kafka/messages/list_config_resources.h"

#include <gtest/gtest.h>

#include <set>

#include "broker/handlers/handler_fixture.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::ListConfigResourcesRequest;
using kafka::ListConfigResourcesResponse;
using Names = std::set<std::pair<int, std::string>>;

class ListConfigResourcesTest : public HandlerFixture {
 protected:
  ListConfigResourcesTest() {
    ServeAll(registry, parts);
    SetImage(BaseRecords());
  }
  Names List(const std::vector<int8_t>& types, int16_t version = 1) {
    ListConfigResourcesRequest request;
    request.resource_types = types;
    Names names;
    const auto response = Call<ListConfigResourcesResponse>(request, version);
    EXPECT_EQ(response.error_code, 0);
    for (const auto& one : response.config_resources) {
      names.insert({one.resource_type, one.resource_name});
    }
    return names;
  }
};

TEST_F(ListConfigResourcesTest, TopicsAndLiveBrokersHaveSettings) {
  EXPECT_EQ(List({}), (Names{{2, "orders"}, {4, "1"}, {4, "2"}}));
  EXPECT_EQ(List({2}), (Names{{2, "orders"}}));
}

TEST_F(ListConfigResourcesTest, WhatOthersHaveIsNotHere) {
  EXPECT_EQ(List({8, 16, 32}), Names());
  EXPECT_EQ(List({}, 0), Names());
}

TEST_F(ListConfigResourcesTest, AnUnknownTypeIsRefused) {
  ListConfigResourcesRequest request;
  request.resource_types = {2, 3};
  const auto response = Call<ListConfigResourcesResponse>(request, 1);
  EXPECT_EQ(response.error_code, Code(KafkaError::kUnsupportedVersion));
  EXPECT_TRUE(response.config_resources.empty());
}

}  // namespace
}  // namespace quorate
