#include "base/shared_library.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace quorate {
namespace {

TEST(SharedLibraryTest, AMissingLibraryNamesItsPackage) {
  SharedLibrary library("libquorate-absent.so.1", "libabsent1");
  EXPECT_EQ(library.Find("getpid"), nullptr);
  EXPECT_THAT(library.status().ToString(), ::testing::ContainsRegex("absent.so.1.*libabsent1"));
}

TEST(SharedLibraryTest, AMissingFunctionFailsTheLibrary) {
  SharedLibrary library("libc.so.6", "libc6");
  EXPECT_NE(library.Find("getpid"), nullptr);
  EXPECT_TRUE(library.status().ok());
  EXPECT_EQ(library.Find("quorate_absent"), nullptr);
  EXPECT_FALSE(library.status().ok());
}

}  // namespace
}  // namespace quorate
