#include "broker/schemas/registry_router.h"

#include "base/testing/test_loop.h"
#include "broker/schemas/schemas_fixture.h"
#include "proto/kafka/status_to_error.h"
#include "registry/registry_fixture.h"

namespace quorate {
namespace {

class RegistryRouterTest : public ::testing::Test {
 protected:
  void Elect(int leader) {
    images.Update(SchemasImage(OwnedSchemas(), leader));
    router.OnImage();
  }
  void Call(const std::string& method) {
    router.Call({method, "/config"}, {}, [this](const RegistryResponse& response) {
      results.push_back(BodyOrCode(response));
    });
  }
  void Fail(kafka::KafkaError error) {
    std::exchange(sent.back().second, nullptr)(kafka::KafkaStatus(error));
    loop.Advance(Millis(500));
  }

  using Results = std::vector<std::string>;
  TestLoop loop;
  ImageView images{&loop};
  absl::Status claim;
  std::vector<std::pair<NodeId, RegistryAttemptDone>> sent;
  Results results;
  RegistryRouter router{{&loop, &images,
                         [this](NodeId leader, const auto&, const auto&, RegistryAttemptDone done) {
                           sent.emplace_back(leader, std::move(done));
                         },
                         [this] { return claim; }}};
};

TEST_F(RegistryRouterTest, WithoutARegistryOnlyAClaimIsWaitedFor) {
  Call("GET");
  Call("PATCH");
  EXPECT_EQ(results, (Results{"50301", "405"}));
  claim = absl::UnavailableError("too few brokers");
  Call("GET");
  loop.Advance(std::chrono::seconds(5));
  EXPECT_EQ(results.size(), 2U);
  Elect(1);
  EXPECT_EQ(sent.size(), 1U);
}

TEST_F(RegistryRouterTest, ARequestFollowsANewLeaderWithoutWaitingForTheOldOne) {
  Elect(1);
  Call("PUT");
  Call("DELETE");
  Elect(2);
  ASSERT_EQ(sent.size(), 3U);
  EXPECT_EQ(sent[2].first, NodeId(2));
  sent[0].second(kafka::KafkaStatus(kafka::KafkaError::kNotCoordinator));
  sent[2].second(RegistryResponse{200, "done"});
  loop.Advance(kRegistryTimeout);
  EXPECT_EQ(results, (Results{"done", "50002"}));
  EXPECT_EQ(loop.timer_count(), 0U);
}

TEST_F(RegistryRouterTest, ADeleteIsRepeatedOnlyIfItHadNoEffect) {
  Elect(1);
  Call("DELETE");
  Fail(kafka::KafkaError::kCoordinatorLoadInProgress);
  ASSERT_EQ(sent.size(), 2U);
  Fail(kafka::KafkaError::kRequestTimedOut);
  EXPECT_EQ(results, Results{"50002"});
  Call("PUT");
  Fail(kafka::KafkaError::kRequestTimedOut);
  EXPECT_EQ(sent.size(), 4U);
}

TEST_F(RegistryRouterTest, ItsQueueIsBoundedAndEndsWithTheBroker) {
  Elect(1);
  for (size_t i = 0; i <= RegistryRouter::kMaxPending; ++i) Call("GET");
  EXPECT_EQ(results, Results{"429"});
  router.Stop();
  Call("GET");
  EXPECT_EQ(results.size(), RegistryRouter::kMaxPending + 2);
  EXPECT_EQ(results.back(), "50301");
}

}  // namespace
}  // namespace quorate
