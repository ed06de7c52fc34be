#include "controller/token_control.h"

#include <gtest/gtest.h>

#include "metadata/kinds.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using enum kafka::KafkaError;
using Request = pb::AlterTokenRequest;

class TokenControlTest : public ::testing::Test {
 protected:
  TokenControlTest() {
    config_.token_renew_period_ms = 100;
    config_.token_max_lifetime_ms = 150;
    EXPECT_TRUE(changes_.RequireLevel(kQuotasLevel, QuorumStatus()).ok());
    token_.set_owner("User:owner");
    token_.add_renewers("User:renewer");
    EXPECT_EQ(Alter(Request::CREATE, "admin", INT64_MAX, 1000), kNone);
  }
  kafka::KafkaError Alter(Request::Operation operation, const std::string& user, int64_t period,
                          WallMillis now) {
    Request request;
    request.mutable_caller()->set_principal("User:" + user);
    request.set_operation(operation);
    request.set_period_ms(period);
    *request.mutable_token() = token_;
    const auto result = AlterTokenEntry(request, config_, now, random_, &changes_);
    if (result.ok()) token_ = *result;
    return kafka::ErrorFor(result.status());
  }

  ControllerConfig config_;
  SeededRandom random_{1};
  ChangeSet changes_{MetadataImage(), LogIndex(0)};
  pb::DelegationTokenRecord token_;
};

TEST_F(TokenControlTest, RenewalsEndAtTheMaximumLifetime) {
  EXPECT_EQ(token_.expiry_ms(), 1100);
  EXPECT_EQ(Alter(Request::RENEW, "renewer", INT64_MAX, 1010), kNone);
  EXPECT_EQ(token_.expiry_ms(), 1110);
  EXPECT_EQ(Alter(Request::EXPIRE, "owner", INT64_MAX, 1100), kNone);
  EXPECT_EQ(token_.expiry_ms(), 1150);
  EXPECT_EQ(Alter(Request::RENEW, "owner", -1, 1150), kDelegationTokenExpired);
}

TEST_F(TokenControlTest, OnlyTheOwnerAndRenewersRevoke) {
  EXPECT_EQ(Alter(Request::EXPIRE, "admin", -1, 1001), kDelegationTokenOwnerMismatch);
  EXPECT_EQ(Alter(Request::EXPIRE, "renewer", -1, 1001), kNone);
  EXPECT_EQ(Alter(Request::RENEW, "owner", -1, 1001), kDelegationTokenNotFound);
}

TEST_F(TokenControlTest, ATokenGoesWithItsOwnerOrRequester) {
  for (const char* const user : {"User:owner", "User:admin"}) {
    RemoveTokensOf("User:renewer", &changes_);
    EXPECT_EQ(Alter(Request::RENEW, "owner", -1, 1001), kNone);
    RemoveTokensOf(user, &changes_);
    EXPECT_EQ(Alter(Request::RENEW, "owner", -1, 1001), kDelegationTokenNotFound);
    EXPECT_EQ(Alter(Request::CREATE, "admin", INT64_MAX, 1000), kNone);
  }
}

TEST_F(TokenControlTest, OnlyExpiredTokensAreRemoved) {
  RemoveExpiredTokens(1099, &changes_);
  EXPECT_EQ(Alter(Request::RENEW, "owner", -1, 1100), kDelegationTokenExpired);
  RemoveExpiredTokens(1100, &changes_);
  EXPECT_EQ(Alter(Request::RENEW, "owner", -1, 1100), kDelegationTokenNotFound);
}

}  // namespace
}  // namespace quorate
