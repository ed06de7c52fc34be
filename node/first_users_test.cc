#include "node/first_users.h"

#include "gtest/gtest.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

class FirstUsersTest : public ::testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(files_.CreateDirectories("/d").ok());
    const auto users = ParseFirstUsers({"SCRAM-SHA-256=[name=a b,password=xyzzy]",
                                        "SCRAM-SHA-512=[name=a b,password=plugh,iterations=5000]"},
                                       secrets_);
    ASSERT_TRUE(users.ok()) << users.status();
    ASSERT_TRUE(WriteFirstUsers(files_, "/d", *users).ok());
  }

  OpenSslSecretSource secrets_;
  MemoryFileSystem files_;
};

TEST_F(FirstUsersTest, TheFileChecksPasswordsAndHasNone) {
  const auto users = ReadFirstUsers(files_, "/d");
  ASSERT_TRUE(users.ok()) << users.status();
  ASSERT_EQ(users->size(), 2u);
  EXPECT_EQ(users->front().name, "a b");
  EXPECT_TRUE(IsPasswordOf(users->front().mechanism, users->front().credential, "xyzzy"));
  EXPECT_TRUE(IsPasswordOf(users->back().mechanism, users->back().credential, "plugh"));
  EXPECT_EQ(files_.ReadFile("/d/.first-users")->find("xyzzy"), std::string::npos);
}

TEST_F(FirstUsersTest, WithoutUsersThereIsNoFile) {
  ASSERT_TRUE(WriteFirstUsers(files_, "/d", {}).ok());
  EXPECT_TRUE(files_.List("/d")->empty());
  EXPECT_TRUE(ReadFirstUsers(files_, "/d")->empty());
}

TEST_F(FirstUsersTest, EachChangedByteAndEachCutIsFound) {
  const std::string whole = *files_.ReadFile("/d/.first-users");
  for (size_t at = 0; at < whole.size(); ++at) {
    std::string changed = whole;
    changed[at] ^= 1;
    for (const std::string& text : {changed, whole.substr(0, at)}) {
      ASSERT_TRUE(files_.WriteFileAtomically("/d/.first-users", text).ok());
      EXPECT_TRUE(absl::IsDataLoss(ReadFirstUsers(files_, "/d").status())) << at;
    }
  }
}

TEST_F(FirstUsersTest, AWrongValueIsNamedByItsNumber) {
  const std::string good = "SCRAM-SHA-256=[name=a,password=b]";
  EXPECT_EQ(ParseFirstUsers({good, good}, secrets_).status().message(),
            "--add-scram 2: a has a password for SCRAM-SHA-256 already");
  EXPECT_EQ(ParseFirstUsers({"SCRAM-SHA-256=[password=b]"}, secrets_).status().message(),
            "--add-scram: the name is missing");
}

}  // namespace
}  // namespace quorate
