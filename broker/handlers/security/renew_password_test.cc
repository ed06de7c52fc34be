#include "proto/kafka/messages/renew_password.h"

#include <gtest/gtest.h>

#include <string>

#include "broker/handlers/handler_fixture.h"
#include "metadata/users.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::RenewPasswordRequest;
using kafka::RenewPasswordResponse;

class RenewPasswordTest : public HandlerFixture {
 protected:
  RenewPasswordTest() {
    ServeAll(registry, parts);
    const ScramCredential old =
        CredentialOf(ScramMechanism::kSha512, "old", "salt", kLeastScramIterations);
    std::vector<std::string> records = BaseRecords();
    records.push_back(RecordOf("alice", ScramMechanism::kSha512, old).SerializeAsString());
    SetImage(records);
    request_.user = "alice";
  }
  RenewPasswordRequest request_;
};

TEST_F(RenewPasswordTest, BothPasswordsCountForAWhile) {
  const auto known = Call<RenewPasswordResponse>(request_, 0);
  ASSERT_EQ(known.credentials.size(), 1u);
  EXPECT_EQ(known.credentials[0].mechanism, static_cast<int8_t>(ScramMechanism::kSha512));
  EXPECT_EQ(known.credentials[0].salt.view(), "salt");

  request_.grace_ms = 60'000;
  request_.credentials.push_back(
      {known.credentials[0].mechanism,
       SharedBytes::FromString(SaltedPassword(ScramMechanism::kSha512, "new", "salt",
                                              known.credentials[0].iterations))});
  const auto exchange = Send(request_, 0);
  const auto forwarded = rpc.RequestOf<pb::AlterUsersRequest>("Controller.AlterUsers");
  pb::MetadataRecord record;
  *record.mutable_user_credential() = forwarded.credentials(0);
  SetImage({record.SerializeAsString()});
  const WallMillis now = loop.clock().WallNow();
  const auto password_counts = [&](const std::string& password, WallMillis when) {
    return IsPasswordOf(ScramMechanism::kSha512,
                        *FindCredential(*images.image(), "alice", ScramMechanism::kSha512, when),
                        password);
  };
  EXPECT_TRUE(password_counts("new", now));
  EXPECT_TRUE(password_counts("old", now + 59'000));
  EXPECT_TRUE(password_counts("new", now + 61'000));
  EXPECT_FALSE(password_counts("old", now + 61'000));
  rpc.Answer("Controller.AlterUsers", pb::AlterUsersResponse());
  EXPECT_EQ(Answer<RenewPasswordResponse>(*exchange, 0).error_code, 0);
}

TEST_F(RenewPasswordTest, WhoHasNoPasswordCannotKeepIt) {
  request_.user = "bob";
  EXPECT_EQ(Call<RenewPasswordResponse>(request_, 0).error_code,
            Code(KafkaError::kResourceNotFound));
  request_.user = "alice";
  request_.credentials.push_back({1, SharedBytes::Copy("x")});  // has one for the other mechanism
  EXPECT_EQ(Call<RenewPasswordResponse>(request_, 0).error_code,
            Code(KafkaError::kResourceNotFound));
  EXPECT_TRUE(rpc.calls.empty());
}

}  // namespace
}  // namespace quorate
