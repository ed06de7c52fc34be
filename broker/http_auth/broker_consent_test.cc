#include "broker/http_auth/broker_consent.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>

#include "base/testing/test_loop.h"
#include "metadata/image_records.h"
#include "proto/kafka/status_to_error.h"
#include "proto/quorate/metadata.pb.h"

namespace quorate {
namespace {

class BrokerConsentTest : public ::testing::Test {
 protected:
  absl::Status Check(const std::string& protocol = "SASL_SSL") {
    ImageBuilder builder(LogIndex(9), Term(1));
    for (const int id : {1, 2}) {
      pb::MetadataRecord record;
      record.mutable_register_broker()->set_broker_id(id);
      record.mutable_register_broker()->set_incarnation_id(std::string(16, 'a'));
      record.mutable_register_broker()->add_listeners()->set_security_protocol(protocol);
      EXPECT_TRUE(builder.Add(record.SerializeAsString()).ok());
    }
    absl::Status result = absl::UnknownError("no result");
    consent_.Check(std::make_shared<const MetadataImage>(std::move(builder).Take()), {"User:bob"},
                   [&result](const absl::Status& status) { result = status; });
    return result;
  }

  const absl::Status down_ = absl::UnavailableError("down");
  const absl::Status refused_ = kafka::KafkaStatus(kafka::KafkaError::kClusterAuthorizationFailed);
  TestLoop loop_;
  std::map<int, absl::Status> responses_ = {{1, down_}, {2, down_}};
  BrokerConsent consent_{&loop_,
                         [this](const BrokerImage& broker, const Visitor& /*visitor*/,
                                BrokerConsent::Done done) { done(responses_[broker.id.value()]); }};
};

TEST_F(BrokerConsentTest, WithoutSaslListenersNoBrokerIsAsked) { EXPECT_TRUE(Check("SSL").ok()); }

TEST_F(BrokerConsentTest, OneBrokerMustAcceptThePassword) {
  EXPECT_TRUE(absl::IsUnavailable(Check()));
  responses_[2] = refused_;
  EXPECT_TRUE(absl::IsUnauthenticated(Check()));
  responses_[1] = absl::OkStatus();
  EXPECT_TRUE(Check().ok());
}

TEST_F(BrokerConsentTest, TheLastResponseCountsWhileAllBrokersAreDown) {
  for (const absl::Status& last : {absl::OkStatus(), refused_}) {
    responses_[1] = last;
    EXPECT_EQ(Check().ok(), last.ok());
    responses_[1] = down_;
    loop_.Advance(BrokerConsent::kFresh);
    EXPECT_EQ(Check().ok(), last.ok());
  }
}

}  // namespace
}  // namespace quorate
