#include "controller/quota_control.h"

#include <gtest/gtest.h>

#include "metadata/kinds.h"
#include "metadata/quotas.h"

namespace quorate {
namespace {

class QuotaControlTest : public ::testing::Test {
 protected:
  QuotaControlTest() { EXPECT_TRUE(changes_.RequireLevel(kQuotasLevel, QuorumStatus()).ok()); }
  bool Alter(const QuotaValues& values) {
    pb::AlterQuotasRequest request;
    *request.add_changes() = RecordOf(user_, values).quota();
    return AlterQuotaEntries(request, &changes_).ok();
  }
  MutationBudget Budget(bool strict, int seconds) {
    pb::CallerHeader caller;
    caller.set_principal("User:u");
    caller.set_strict_quota(strict);
    return quotas_.BudgetOf(changes_.image(), caller, false,
                            MonoTime(std::chrono::seconds(seconds)));
  }

  const QuotaEntity user_{{"u"}};
  ChangeSet changes_{MetadataImage(), LogIndex(0)};
  MutationQuotas quotas_{QuotaWindow()};
};

TEST_F(QuotaControlTest, AChangeKeepsOtherKeysAndTheLastRemovalDeletesTheEntity) {
  EXPECT_TRUE(Alter({1, 2}) && Alter({-1, 0, 3}));
  EXPECT_FALSE(Alter({0.5}));
  EXPECT_EQ(FindQuotas(changes_.image(), user_), (QuotaValues{0, 2, 3}));
  EXPECT_TRUE(Alter({-1, -1, -1}));
  EXPECT_FALSE(HasQuotas(changes_.image()));
}

TEST_F(QuotaControlTest, AnEmptyBucketRejectsNewClientsAndThrottlesOldOnes) {
  ASSERT_TRUE(Alter({0, 0, 0, 1}));
  MutationBudget budget = Budget(true, 0);
  EXPECT_TRUE(budget.Charge("a", 13).ok());
  EXPECT_EQ(budget.throttle_time_ms(), 0);
  EXPECT_FALSE(budget.Charge("b", 1).ok());
  EXPECT_TRUE(budget.Charge("__consumer_offsets", 50).ok());
  EXPECT_EQ(budget.throttle_time_ms(), 2000);
  budget = Budget(false, 0);
  EXPECT_TRUE(budget.Charge("b", 1).ok());
  EXPECT_EQ(budget.throttle_time_ms(), 3000);
  EXPECT_TRUE(Budget(true, 3).Charge("c", 1).ok());
}

}  // namespace
}  // namespace quorate
