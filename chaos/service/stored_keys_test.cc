#include "chaos/service/stored_keys.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace quorate::chaos {
namespace {

TEST(StoredKeysTest, ReadsTheFirstColumnAsDatabaseToolsPrintIt) {
  for (const char* output :
       {"1\n2\n2\n", "\xef\xbb\xbf 1\r\n\r\n2\r\n2", "1|a\n2,b\n2;c", "\"1\",x\n  2 | y\n2\tz\n"}) {
    EXPECT_THAT(ParseStoredKeys(output, {}, 2, 0).value(), testing::ElementsAre(1, 2, 2));
  }
  EXPECT_TRUE(ParseStoredKeys("", {}, 2, 0)->empty());
}

TEST(StoredKeysTest, AnIdMayContainSeparators) {
  InputSet inputs;
  inputs.Limit(2);
  ASSERT_TRUE(inputs.SetIds({"ACME", "ACME 7"}).ok());
  EXPECT_THAT(ParseStoredKeys("ACME 7|x\n\"ACME 7\",1\nACME|7", inputs, 2, 0).value(),
              testing::ElementsAre(2, 2, 1));
}

TEST(StoredKeysTest, QuotesAnUnknownKey) {
  for (const std::string line : {"order_id", "3", "0", "-1", "(2 rows)", "|1"}) {
    EXPECT_THAT(ParseStoredKeys("1\n" + line, {}, 2, 0).status().ToString(),
                testing::HasSubstr("'" + line + "'"));
  }
}

TEST(StoredKeysTest, EachUnusualInputMayHaveOneUnknownKey) {
  EXPECT_THAT(ParseStoredKeys("None\n1\nNone", {}, 2, 1).value(), testing::ElementsAre(1));
  EXPECT_FALSE(ParseStoredKeys("None\n1\n7", {}, 2, 1).ok());
}

}  // namespace
}  // namespace quorate::chaos
