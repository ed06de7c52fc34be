#include "metadata/quotas.h"

#include <gtest/gtest.h>

#include <cmath>

#include "metadata/testing/records.h"

namespace quorate {
namespace {

using Name = std::optional<std::string>;

TEST(QuotasTest, TheMostSpecificEntityApplies) {
  const std::vector<std::pair<Name, Name>> ascending = {{Name(), ""}, {Name(), "c"}, {"", Name()},
                                                        {"", ""},     {"", "c"},     {"u", Name()},
                                                        {"u", ""},    {"u", "c"}};
  std::vector<std::string> records;
  double limit = 0;
  for (const auto& [user, client] : ascending) {
    const QuotaValues values = {++limit, records.empty() ? 77.0 : 0.0};
    records.push_back(RecordOf(QuotaEntity{{user, client}}, values).SerializeAsString());
    const auto applied = QuotasOfClient(testing::ImageOf(records), "User:u", "c");
    EXPECT_EQ(applied[kProduceQuota].limit, limit);
    EXPECT_EQ(applied[kProduceQuota].account.names[kUserPart], user ? Name("u") : Name());
    EXPECT_EQ(applied[kProduceQuota].account.names[kClientPart], client ? Name("c") : Name());
    EXPECT_EQ(applied[kFetchQuota].limit, 77);
    EXPECT_EQ(applied[kRequestQuota].limit, 0);
  }
}

TEST(QuotasTest, KeysSeparateEntitiesButNotSpellingsOfAnAddress) {
  EXPECT_NE((QuotaEntity{{"a,client-id=b"}}.Key()), (QuotaEntity{{"a", "b"}}.Key()));
  EXPECT_EQ((QuotaEntity{{Name(), Name(), "0:0:0:0:0:0:0:1"}}.Key()), "ip=::1");
}

TEST(QuotasTest, BadEntitiesAndValuesAreRejected) {
  for (const QuotaEntity& bad :
       {QuotaEntity(), QuotaEntity{{"u", Name(), "::1"}}, QuotaEntity{{"\xff"}},
        QuotaEntity{{Name(), Name(), "10.0.0.0/8"}}})
    EXPECT_FALSE(bad.Validate().ok()) << bad.Text();
  const QuotaEntity user{{"u"}};
  for (const double bad : {0.0, -1.0, 1.5, 1e19, std::nan("")})
    EXPECT_FALSE(user.ValidateQuota("producer_byte_rate", bad).ok()) << bad;
  EXPECT_FALSE(user.ValidateQuota("connection_creation_rate", 1).ok());
  EXPECT_TRUE(user.ValidateQuota("request_percentage", 0.5).ok());
}

}  // namespace
}  // namespace quorate
