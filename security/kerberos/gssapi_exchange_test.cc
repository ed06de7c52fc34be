#include "security/kerberos/gssapi_exchange.h"

#include <gtest/gtest.h>

#include "security/testing/fake_kerberos.h"

namespace quorate {
namespace {

std::string Layer(char mask) { return std::string("w:") + mask + std::string(3, '\0'); }

bool Accepts(const std::string& choice) {
  GssapiServer server(FakeGssAcceptor().NewContext());
  EXPECT_EQ(server.Evaluate("ticket:alice@HOME").value(), Layer(1));
  EXPECT_FALSE(server.done());
  const bool accepted = server.Evaluate(choice).ok();
  EXPECT_EQ(server.done(), accepted);
  return accepted;
}

TEST(GssapiExchangeTest, MutualAuthenticationTakesOneMoreRoundTrip) {
  GssapiServer server(FakeGssAcceptor().NewContext());
  EXPECT_EQ(server.Evaluate("mutual:alice@HOME").value(), "proof");
  EXPECT_EQ(server.Evaluate("").value(), Layer(1));
  EXPECT_EQ(server.Evaluate(Layer(1)).value(), "");
  EXPECT_TRUE(server.done());
  EXPECT_EQ(server.principal(), "alice@HOME");
}

TEST(GssapiExchangeTest, TheServerChecksTheLayerAndTheAuthorizationId) {
  for (const char* id : {"", "alice@HOME", "alice", "kafka@host"})
    EXPECT_TRUE(Accepts(Layer(1) + id)) << id;
  for (const char* id : {"bob", "alice@AWAY", "kafka@HOME"})
    EXPECT_FALSE(Accepts(Layer(1) + id)) << id;
  EXPECT_FALSE(Accepts(Layer(4)));
  EXPECT_FALSE(Accepts("w:\1"));
  EXPECT_FALSE(Accepts(Layer(1).substr(2)));
}

TEST(GssapiExchangeTest, TheClientChoosesNoLayerIfThatIsOffered) {
  for (const char offer : {'\7', '\6'}) {
    GssapiClient client(FakeGssAcceptor().NewContext());
    ASSERT_TRUE(client.Evaluate("ticket:x").ok());
    EXPECT_EQ(client.Evaluate(Layer(offer)).value_or(""), offer == '\7' ? Layer(1) : "");
  }
}

}  // namespace
}  // namespace quorate
