#include "backup/restore/restore_node.h"

#include <gtest/gtest.h>

#include "backup/testing/sample_backup.h"
#include "storage/log.h"

namespace quorate {
namespace {

class RestoreNodeTest : public SampleBackupTest {
 protected:
  absl::Status Restore(const RestoreSource& source) {
    RestoreTarget target{{"sample", NodeId(7)}, {"/data"}};
    target.format.metadata_directory = "/metadata";
    return RestoreNode(files_, source, *PlanRestore(source, {{{NodeId(7), ""}}}), target, random_)
        .status();
  }
  Offset RestoredEnd() {
    const auto log = Log::Open(&files_, "/data/t-0", {});
    EXPECT_TRUE(log.ok()) << log.status();
    return log.ok() ? (*log)->end_offset() : kNoOffset;
  }
};

TEST_F(RestoreNodeTest, AfterAPowerCutANodeIsCompleteOrRestorableAgain) {
  const RestoreSource source = SampleSource({0, 1}, 2);
  bool is_done = false;
  for (int steps = 0; !is_done; ++steps) {
    files_.Wipe();
    files_.set_hook([left = steps](auto /*op*/, const auto& /*path*/) mutable {
      return --left < 0 ? absl::InternalError("no power") : absl::OkStatus();
    });
    is_done = Restore(source).ok();
    files_.Crash(random_);
    if (!CheckDirectories(files_, {"/data", "/metadata"}, NodeId(7)).ok()) {
      ASSERT_FALSE(is_done);
      ASSERT_EQ(Restore(source), absl::OkStatus()) << steps;
    }
    ASSERT_EQ(RestoredEnd(), Offset(2)) << steps;
  }
}

TEST_F(RestoreNodeTest, GapsMayBeLongerThanASegmentCanSpan) {
  ASSERT_EQ(Restore(SampleSource({5'000'000'000, 10'000'000'000}, 15'000'000'000)),
            absl::OkStatus());
  EXPECT_EQ(RestoredEnd(), Offset(15'000'000'000));
}

TEST(RestorePlanTest, TheIdentityFollowsTheInputsButNotTheirOrder) {
  const PlacementBroker one{NodeId(1), ""};
  const PlacementBroker two{NodeId(2), ""};
  const RestoreSource source = SampleSource({0}, 1);
  const uint64_t identity = PlanRestore(source, {{one, two}})->identity;
  EXPECT_EQ(PlanRestore(source, {{two, one}})->identity, identity);
  EXPECT_NE(PlanRestore(source, {{one}})->identity, identity);
  EXPECT_NE(PlanRestore(source, {{one, two}, {"t"}})->identity, identity);
  EXPECT_NE(PlanRestore(SampleSource({0, 1}, 2), {{one, two}})->identity, identity);
}

}  // namespace
}  // namespace quorate
