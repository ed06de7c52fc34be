#include "security/login/hide_secrets.h"

#include "gtest/gtest.h"

namespace quorate {
namespace {

TEST(HideSecretsTest, ValuesOfSecretKeysAreHidden) {
  EXPECT_EQ(HideSecrets("ssl.key.Password=a:b: wrong"), "ssl.key.Password=[hidden]: wrong");
  EXPECT_EQ(HideSecrets(R"(username="a" password = "x \" y";)"),
            R"(username="a" password = [hidden];)");
  EXPECT_EQ(HideSecrets("user_bob='x y' clientSecret=\"open"),
            "user_bob=[hidden] clientSecret=[hidden]");
  EXPECT_EQ(HideSecrets("ssl.key.password-a: unknown"), "ssl.key.password-[hidden]: unknown");
  EXPECT_EQ(HideSecrets("got -----BEGIN EC PRIVATE KEY-----\nabc"), "got [hidden]");
}

TEST(HideSecretsTest, OtherTextStays) {
  for (const char* text : {"acks=7: wrong", "sasl.password: it is missing", "--password-file=pw"})
    EXPECT_EQ(HideSecrets(text), text);
}

TEST(HideSecretsTest, AValueMayHoldAKeyOrTheNextLine) {
  EXPECT_TRUE(HoldsSecret("required ssl.key.password: a b"));
  EXPECT_TRUE(HoldsSecret("LS0tLS1CRUdJTi" + std::string(100, 'A')));
  EXPECT_TRUE(HoldsSecret("http://user:sesame@registry"));
  EXPECT_FALSE(HoldsSecret("A://a:1,B://[::1]:2"));
  EXPECT_FALSE(HoldsSecret("/etc/kafka/secrets/key.pem"));
}

}  // namespace
}  // namespace quorate
