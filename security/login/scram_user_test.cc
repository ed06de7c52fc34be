#include "security/login/scram_user.h"

#include <string>
#include <utility>

#include "absl/strings/escaping.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

absl::StatusOr<ScramUser> Parse(const std::string& text) {
  OpenSslSecretSource secrets;
  return ParseScramUser(text, secrets);
}

bool LogsIn(const absl::StatusOr<ScramUser>& user, const std::string& password) {
  return user.ok() && IsPasswordOf(user->mechanism, user->credential, password);
}

TEST(ScramUserTest, APasswordGetsANewSaltAndTheLeastIterations) {
  const std::string text = "SCRAM-SHA-512=[name=alice,password=a=b]c]";
  const auto user = Parse(text);
  ASSERT_TRUE(LogsIn(user, "a=b]c")) << user.status();
  EXPECT_EQ(user->name, "alice");
  EXPECT_EQ(user->mechanism, ScramMechanism::kSha512);
  EXPECT_EQ(user->credential.iterations, kLeastScramIterations);
  EXPECT_NE(user->credential.salt, Parse(text)->credential.salt);
}

TEST(ScramUserTest, QuotesAreNoPartOfAValueAndKeepItsCommas) {
  EXPECT_TRUE(LogsIn(Parse(R"(SCRAM-SHA-256=[password="a,b", name="alice"])"), "a,b"));
  EXPECT_TRUE(LogsIn(Parse(R"(SCRAM-SHA-256=[name=alice,password="a,b"])"), "a,b"));
  EXPECT_TRUE(LogsIn(Parse(R"(SCRAM-SHA-256=[name=alice,password="a])"), "\"a"));
}

TEST(ScramUserTest, ASaltedPasswordStandsForThePassword) {  // KIP-900
  const std::string salted = SaltedPassword(ScramMechanism::kSha256, "word", "pepper", 8192);
  const std::string begin = "SCRAM-SHA-256=[name=bob,iterations=8192,salt=\"cGVwcGVy\",";
  const auto user = Parse(begin + "saltedpassword=\"" + absl::Base64Escape(salted) + "\"]");
  ASSERT_TRUE(LogsIn(user, "word")) << user.status();
  EXPECT_EQ(Parse(begin + "password=word]")->credential.stored_key, user->credential.stored_key);
}

TEST(ScramUserTest, WhatIsWrongIsSaidWithoutThePassword) {
  const std::pair<const char*, const char*> cases[] = {
      {"", "expected"},
      {"SCRAM-SHA-256", "expected"},
      {"SCRAM-SHA-1=[name=a,password=xyzzy]", "SCRAM-SHA-512"},
      {"SCRAM-SHA-256=[name=a,password=xyzzy", "expected"},
      {"SCRAM-SHA-256=[]", "name is missing"},
      {"SCRAM-SHA-256=[name=\xff,password=xyzzy]", "UTF-8"},
      {"SCRAM-SHA-256=[name=a]", "either"},
      {"SCRAM-SHA-256=[name=a,password=]", "empty"},
      {"SCRAM-SHA-256=[name=a,password=x,xyzzy]", "part 3"},
      {"SCRAM-SHA-256=[name=a,password=x,xyzzy=1]", "double quotes"},
      {"SCRAM-SHA-256=[name=a,password=xyzzy,password=b]", "twice"},
      {"SCRAM-SHA-256=[name=a,password=xyzzy,saltedpassword=YQ==]", "either"},
      {"SCRAM-SHA-256=[name=a,password=xyzzy,iterations=4095]", "4096 to 16384"},
      {"SCRAM-SHA-256=[name=a,password=xyzzy,iterations=many]", "4096 to 16384"},
      {"SCRAM-SHA-256=[name=a,password=xyzzy,salt=!]", "Base64"},
      {"SCRAM-SHA-256=[name=a,saltedpassword=YQ==]", "needs the salt"},
      {"SCRAM-SHA-256=[name=a,salt=YQ==,saltedpassword=YQ==]", "has 32"}};
  for (const auto& [text, part] : cases) {
    const std::string said(Parse(text).status().message());
    EXPECT_NE(said.find(part), std::string::npos) << text << ": " << said;
    EXPECT_EQ(said.find("xyzzy"), std::string::npos) << said;
  }
}

}  // namespace
}  // namespace quorate
