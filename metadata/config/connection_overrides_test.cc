#include "metadata/config/connection_overrides.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

TEST(ConnectionOverridesTest, AddressesAreNormalizedAndOtherEntriesAreNamed) {
  const auto parsed = ConnectionOverrides::Parse("10.0.0.1:0, [0::1]:5,db:7");
  EXPECT_EQ(parsed.limits, (std::map<std::string, size_t>{{"10.0.0.1", 0}, {"::1", 5}}));
  EXPECT_EQ(parsed.bad_entry, "db:7");
  for (const char* bad : {"10.0.0.1", "10.0.0.1:-1", "10.0.0.0/8:1"})
    EXPECT_EQ(ConnectionOverrides::Parse(bad).bad_entry, bad);
}

}  // namespace
}  // namespace quorate
