#include "proto/kafka/messages/act_for.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "broker/handlers/handler_fixture.h"
#include "metadata/nodes_listener.h"
#include "metadata/users.h"

namespace quorate {
namespace {

using kafka::ActForRequest;
using kafka::ActForResponse;
using kafka::KafkaError;

class ActForTest : public HandlerFixture {
 protected:
  ActForTest() {
    ServeAll(registry, parts);
    request_.principal = "User:alice";
    request_.host = "10.0.0.7";
  }
  ActForRequest request_;
};

TEST_F(ActForTest, AClientCannotSpeakForOthers) {
  EXPECT_EQ(Call<ActForResponse>(request_, 0).error_code,
            Code(KafkaError::kClusterAuthorizationFailed));
}

TEST_F(ActForTest, ANodeIsAClientFromThenOn) {
  const std::shared_ptr<Exchange> exchange = Send(request_, 0, /*internal=*/true);
  ASSERT_TRUE(exchange->answered);
  ASSERT_NE(exchange->identified, nullptr);
  EXPECT_FALSE(exchange->identified->internal);
  EXPECT_EQ(exchange->identified->listener, kNodesListener);
  EXPECT_EQ(exchange->identified->principal, "User:alice");
  EXPECT_EQ(exchange->identified->peer.host, "10.0.0.7");
}

TEST_F(ActForTest, ANodeWithACertificateMayAskForItself) {
  request_.principal.clear();
  EXPECT_EQ(Call<ActForResponse>(request_, 0, /*internal=*/true).error_code,
            Code(KafkaError::kClusterAuthorizationFailed))
      << "nobody knows which node it is";
  node = NodeId(7);
  const std::shared_ptr<Exchange> exchange = Send(request_, 0, /*internal=*/true);
  ASSERT_NE(exchange->identified, nullptr);
  EXPECT_EQ(exchange->identified->principal, "Node:7");
  SetAcls({});
  EXPECT_TRUE(Access(&authorizer, exchange->identified, "", MonoTime())
                  .AllowsCluster(AclOperation::kAlter));
}

TEST_F(ActForTest, AControllerSpeaksForNoUserWhosePasswordNeedsACertificate) {
  node = NodeId(7);
  EXPECT_EQ(Call<ActForResponse>(request_, 0, /*internal=*/true).error_code, 0);
  config.admits_controller_consoles = false;
  EXPECT_EQ(Call<ActForResponse>(request_, 0, /*internal=*/true).error_code,
            Code(KafkaError::kClusterAuthorizationFailed));
}

TEST_F(ActForTest, AControllerSpeaksForNoUserWhosePasswordNoListenerAccepts) {
  node = NodeId(7);
  std::vector<std::string> records = BaseRecords();
  constexpr ScramMechanism kStored = ScramMechanism::kSha512;
  records.push_back(
      RecordOf("alice", kStored, CredentialOf(kStored, "stored", "salt", kLeastScramIterations))
          .SerializeAsString());
  SetImage(records);
  const auto is_admitted = [this](const LoginSettings& logins) {
    config.listeners.resize(1);
    config.listeners[0].logins = logins;
    return Call<ActForResponse>(request_, 0, /*internal=*/true).error_code == 0;
  };
  EXPECT_TRUE(is_admitted({}));
  EXPECT_TRUE(is_admitted({{"PLAIN"}}));
  EXPECT_TRUE(is_admitted({{"PLAIN", "SCRAM-SHA-512"}, {{"alice", "listed"}}}));
  EXPECT_FALSE(is_admitted({{"PLAIN"}, {{"alice", "listed"}}}));
  EXPECT_FALSE(is_admitted({{"SCRAM-SHA-256"}}));
}

}  // namespace
}  // namespace quorate
