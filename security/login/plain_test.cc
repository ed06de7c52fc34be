#include "security/login/plain.h"

#include <gtest/gtest.h>

#include <string>

namespace quorate {
namespace {

using std::string_literals::operator""s;

// What ParsePlain says: "user password", or why not.
std::string Parsed(const std::string& message) {
  const auto login = ParsePlain(message);
  if (login.ok()) return login->user + " " + login->password;
  EXPECT_TRUE(absl::IsInvalidArgument(login.status()));
  return std::string(login.status().message());
}

// The examples of RFC 4616.
TEST(PlainTest, AMessageHasAUserAndAPassword) {
  EXPECT_EQ(Parsed("\0tim\0tanstaaftanstaaf"s), "tim tanstaaftanstaaf");
  EXPECT_EQ(FormatPlain({"tim", "tanstaaftanstaaf"}), "\0tim\0tanstaaftanstaaf"s);
}

TEST(PlainTest, AUserMayActForItselfAlone) {
  EXPECT_EQ(Parsed("alice\0alice\0secret"s), "alice secret");
  EXPECT_EQ(Parsed("Ursel\0Kurt\0secret"s), "the authorization ID differs from the user name");
}

TEST(PlainTest, NeitherNameNorPasswordIsEmpty) {
  EXPECT_EQ(Parsed("\0\0secret"s), "the user name is empty");
  EXPECT_EQ(Parsed("\0alice\0"s), "the password is empty");
}

TEST(PlainTest, WhatHasNotThreePartsOfUtf8IsNoMessage) {
  for (const std::string& bad : {""s, "secret"s, "alice\0secret"s, "\0alice\0secret\0"s,
                                 "\0alice\0\0secret"s, "\0alice\0\xff"s, "\0\0\0\0"s}) {
    EXPECT_EQ(Parsed(bad), "this is no message of PLAIN");
  }
}

}  // namespace
}  // namespace quorate
