#include "base/posix/own_binary.h"

#include <sys/prctl.h>

#include <filesystem>

#include "base/posix/package_loader.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

TEST(OwnBinaryTest, IsTheExecutableOfThisProcess) {
  // An emulator redirects the link only for those who read it.
  EXPECT_EQ(OwnBinary(), std::filesystem::canonical("/proc/self/exe"));
}

TEST(OwnBinaryTest, IsTheLauncherOfAPackageWithItsOwnLoader) {
  EXPECT_EQ(BinaryOf(std::string("/opt/quorate-1.0") + kPackageLoader),
            "/opt/quorate-1.0/bin/quorate");
}

TEST(OwnBinaryTest, OtherExecutablesAreWhatTheyAre) {
  EXPECT_EQ(BinaryOf("/usr/bin/quorate"), "/usr/bin/quorate");
  EXPECT_EQ(BinaryOf("/opt/lib/quorate"), "/opt/lib/quorate");
}

TEST(OwnBinaryTest, TheProcessIsNamedAsItWasStarted) {
  char name[16] = {};
  TakeOwnName("/usr/bin/kafka-topics.sh");
  ASSERT_EQ(prctl(PR_GET_NAME, name), 0);
  EXPECT_STREQ(name, "kafka-topics.sh");
  TakeOwnName("quorate");
  ASSERT_EQ(prctl(PR_GET_NAME, name), 0);
  EXPECT_STREQ(name, "quorate");
}

}  // namespace
}  // namespace quorate
