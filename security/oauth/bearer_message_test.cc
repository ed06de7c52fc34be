#include "security/oauth/bearer_message.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

TEST(BearerMessageTest, ReadsTheTokenAndTheAuthorizationIdAmongExtensions) {
  EXPECT_EQ(ParseBearerMessage(FormatBearerMessage("a.b-_.c", {{"x", "y z"}}))->token, "a.b-_.c");
  const auto parsed = ParseBearerMessage("n,a=x=2Cy=3D,\001host=h\001auth=bearer  t\001\001");
  ASSERT_TRUE(parsed.ok());
  EXPECT_EQ(parsed->authorization_id, "x,y=");
  EXPECT_EQ(parsed->token, "t");
}

TEST(BearerMessageTest, RejectsMalformedMessages) {
  for (const char* message :
       {"", "\001", "n,,\001\001", "n,,\001auth=Bearer t\001", "n,,\001auth=Basic t\001\001",
        "y,,\001auth=Bearer t\001\001", "n,,\001auth=Bearer \001\001",
        "n,,\001auth=Bearer t\001auth=Bearer u\001\001", "n,,\001auth=Bearer t\001\001x"})
    EXPECT_FALSE(ParseBearerMessage(message).ok()) << message;
}

}  // namespace
}  // namespace quorate
