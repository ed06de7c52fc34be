#include "broker/quota/quota_meter.h"

#include <gtest/gtest.h>

#include <deque>

#include "base/testing/test_loop.h"
#include "metadata/testing/records.h"

namespace quorate {
namespace {

struct MutedSink final : Responder::Sink {
  void Complete(uint64_t, std::vector<OutPiece>) override {}
  void Identify(std::shared_ptr<const ConnectionInfo>) override {}
  void Drain() override {}
  void Abandon(const absl::Status&) override {}
  void Mute(MonoTime time) override { until = time; }
  MonoTime until;
};

struct Client {
  ConnectionInfo info;
  std::shared_ptr<MutedSink> sink = std::make_shared<MutedSink>();
  int64_t bytes = 0;
};

class QuotaMeterTest : public ::testing::Test {
 protected:
  void Set(const QuotaValues& values, const std::string& client_id = "") {
    quotas_.SetImage(std::make_shared<const MetadataImage>(testing::ImageOf(
        {RecordOf(QuotaEntity{{std::nullopt, client_id}}, values).SerializeAsString()})));
  }
  QuotaMeter* Meter(const Client& client, const std::string& client_id = "app") {
    return QuotaMeter::Of(&quotas_, client.info, client_id, Responder(client.sink, 0));
  }
  int64_t Accounts() const {
    BrokerReadings readings;
    quotas_.Read(&readings);
    return readings.quota_accounts;
  }

  TestLoop loop_;
  ClientQuotas quotas_{&loop_, {}};
};

TEST_F(QuotaMeterTest, ConnectionsShareAnAccountAndOtherClientsDoNot) {
  Set({1000}, "app");
  const Client first, second;
  Meter(first)->Charge(kProduceQuota, 1000, loop_.Now());
  EXPECT_EQ(Meter(first)->ThrottleTimeMs(), 0);
  Meter(second)->Charge(kProduceQuota, 500, loop_.Now());
  EXPECT_EQ(Meter(second)->ThrottleTimeMs(), 500);
  EXPECT_EQ(second.sink->until, loop_.Now() + Millis(500));
  EXPECT_EQ(Meter(first, "other"), nullptr);
}

TEST_F(QuotaMeterTest, TenConsumersGetEqualSharesOfTheRate) {
  Set({0, 1000});
  std::deque<Client> clients;
  for (uint64_t id = 1; id <= 10; ++id) clients.emplace_back().info.id = id;
  for (int step = 0; step < 20'000; ++step, loop_.Advance(Millis(5))) {
    for (Client& one : clients) {
      if (one.sink->until <= loop_.Now() && Meter(one)->AdmitFetch(500)) one.bytes += 500;
    }
  }
  for (const Client& one : clients) EXPECT_NEAR(one.bytes, 10'000, 1000);
}

TEST_F(QuotaMeterTest, OnlyWorkIsChargedAndItsDelayIsBounded) {
  Set({0, 0, 10});
  const Client client;
  QuotaMeter& meter = *Meter(client);
  const auto work = [&, this](Millis time) {
    meter.BeginWork();
    loop_.Stall(time);
    meter.EndWork();
    return meter.ThrottleTimeMs();
  };
  EXPECT_NEAR(work(Millis(120)), 200, 1);
  loop_.Advance(Millis(500));
  EXPECT_EQ(work(Millis(1)), 0);
  EXPECT_EQ(work(Millis(60'000)), 1000);
}

TEST_F(QuotaMeterTest, AccountsExpireUnlessTheyAreInDebtOrInUse) {
  Set({1000});
  const Client client;
  for (int i = 0; i < 2500; ++i)
    Meter(client, std::to_string(i))->Charge(kProduceQuota, i == 7 ? 60'000 : 1, loop_.Now());
  EXPECT_EQ(Accounts(), 2500);
  loop_.Advance(Millis(15'000));
  EXPECT_EQ(Accounts(), 2);
}

}  // namespace
}  // namespace quorate
