#include "security/login/scram.h"

#include <gtest/gtest.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <map>
#include <string>
#include <vector>

#include "absl/strings/escaping.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

constexpr ScramMechanism kSha256 = ScramMechanism::kSha256;
constexpr ScramMechanism kSha512 = ScramMechanism::kSha512;
constexpr char kDisguise[] = "secret of the cluster";

std::string FromBase64(const std::string& text) {
  std::string bytes;
  EXPECT_TRUE(absl::Base64Unescape(text, &bytes));
  return bytes;
}

// What an answer says: the message, or why there is none.
std::string Text(const absl::StatusOr<std::string>& answer) {
  return answer.ok() ? *answer : std::string(answer.status().message());
}

// A server with some users, whose password is "pencil".
ScramServer Server(ScramMechanism mechanism = kSha256) {
  const auto find = [mechanism](std::string_view user) -> std::optional<ScramCredential> {
    if (user != "user" && user != "a=b,c" && user != "jürgen") return std::nullopt;
    return CredentialOf(mechanism, "pencil", "salt", 4096);
  };
  return {mechanism, find, "server", kDisguise};
}

constexpr char kFirst[] = "n,,n=user,r=client";
constexpr char kServerFirst[] = "r=clientserver,s=c2FsdA==,i=4096";

// ClientFinal with the right proof for what it says, so that nothing else is wrong with it.
std::string Proven(const std::string& without_proof, const std::string& first = "n=user,r=client") {
  const std::string salted = SaltedPassword(kSha256, "pencil", "salt", 4096);
  const auto hmac = [](std::string_view key, std::string_view text) {
    std::string code(32, '\0');
    HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
         reinterpret_cast<const unsigned char*>(text.data()), text.size(),
         reinterpret_cast<unsigned char*>(code.data()), nullptr);
    return code;
  };
  std::string proof = hmac(salted, "Client Key");
  const std::string signature = hmac(CredentialOf(kSha256, "pencil", "salt", 4096).stored_key,
                                     first + "," + kServerFirst + "," + without_proof);
  for (size_t i = 0; i < proof.size(); ++i) proof[i] = static_cast<char>(proof[i] ^ signature[i]);
  return without_proof + ",p=" + absl::Base64Escape(proof);
}

// What the server says to ClientFinal behind a usual ClientFirst.
std::string AnswerToFinal(const std::string& final) {
  ScramServer server = Server();
  EXPECT_EQ(Text(server.Answer(kFirst)), kServerFirst);
  const auto answer = server.Answer(final);
  EXPECT_EQ(server.done(), answer.ok());
  EXPECT_TRUE(answer.ok() || absl::IsInvalidArgument(answer.status()));
  return Text(answer).substr(0, answer.ok() ? 2 : std::string::npos);
}

// What a server says to ClientFirst.
std::string AnswerToFirst(const std::string& first) {
  ScramServer server = Server();
  const auto answer = server.Answer(first);
  EXPECT_TRUE(answer.ok() || absl::IsInvalidArgument(answer.status()));
  EXPECT_FALSE(server.done());
  return Text(answer);
}

struct Example {
  ScramMechanism mechanism;
  std::string salt;  // base64
  int32_t iterations;
  std::string client_nonce;
  std::string server_nonce;
  std::string proof;
  std::string signature;
};

// RFC 7677, section 3; and what Kafka 4.4's client says to a server with SCRAM-SHA-512.
const Example kExamples[] = {
    {kSha256, "W22ZaJ0SNY7soEsUEjb6gQ==", 4096, "rOprNGfwEbeRWgbNEkqO",
     "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0", "dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=",
     "6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="},
    {kSha512, "MW9tZnJvN3p3bXVtcjN1bXh1ZHp5ajZzY2Y=", 8192, "o1uq2cr2dad833iux9jshpo9a",
     "15vctlairfslkd4yc7hy2q0utx",
     "BAZUM9fTiKs43Q5teTkRelO87JC3oUNbJMP1t4KotBfgw4QgVJ14bXHIC03OsVVUI+C1XVnOTGz/VLEQQaAA9Q==",
     "1T/daFON+aBNf7neCGR+0uJP8nx9DhNcn08s0r1v8vPuAlxsLwktnD+JCkRksg9MyDM2thyLVTga714dnehdaA=="}};

TEST(ScramTest, ServerAndClientSayWhatTheExamplesSay) {
  for (const Example& example : kExamples) {
    const std::string nonce = example.client_nonce + example.server_nonce;
    const std::string server_first =
        "r=" + nonce + ",s=" + example.salt + ",i=" + std::to_string(example.iterations);
    const std::string final = "c=biws,r=" + nonce + ",p=" + example.proof;

    ScramClient client(example.mechanism, "user", "pencil", example.client_nonce);
    EXPECT_EQ(client.First(), "n,,n=user,r=" + example.client_nonce);
    EXPECT_EQ(Text(client.Final(server_first)), final);
    EXPECT_TRUE(client.Check("v=" + example.signature).ok());
    const std::string salted =
        SaltedPassword(example.mechanism, "pencil", FromBase64(example.salt), example.iterations);
    EXPECT_EQ(Text(ScramClient::WithSaltedPassword(example.mechanism, "user", salted,
                                                   example.client_nonce)
                       .Final(server_first)),
              final);

    const auto find = [&](std::string_view user) {
      EXPECT_EQ(user, "user");
      return CredentialOf(example.mechanism, "pencil", FromBase64(example.salt),
                          example.iterations);
    };
    ScramServer server(example.mechanism, find, example.server_nonce, kDisguise);
    EXPECT_EQ(Text(server.Answer(client.First())), server_first);
    EXPECT_FALSE(server.done());
    EXPECT_EQ(Text(server.Answer(final)), "v=" + example.signature);
    EXPECT_TRUE(server.done());
  }
}

TEST(ScramTest, KafkaTakesItsOwnLettersAlone) {
  for (const ScramMechanism mechanism : {kSha256, kSha512}) {
    EXPECT_EQ(ScramMechanismOf(NameOf(mechanism)), mechanism);
    EXPECT_EQ(ScramMechanismOf(static_cast<int>(mechanism)), mechanism);
  }
  EXPECT_EQ(NameOf(kSha512), "SCRAM-SHA-512");
  EXPECT_EQ(ScramMechanismOf("scram-sha-256"), std::nullopt);
  EXPECT_EQ(ScramMechanismOf("SCRAM-SHA-1"), std::nullopt);
  EXPECT_EQ(ScramMechanismOf(0), std::nullopt);
}

TEST(ScramCredentialTest, ASaltedPasswordGivesTheSameCredential) {
  const ScramCredential whole = CredentialOf(kSha512, "pencil", "salt", 5000);
  const ScramCredential half =
      CredentialOfSalted(kSha512, SaltedPassword(kSha512, "pencil", "salt", 5000), "salt", 5000);
  EXPECT_EQ(half.salt, "salt");
  EXPECT_EQ(half.iterations, 5000);
  EXPECT_EQ(half.stored_key, whole.stored_key);
  EXPECT_EQ(half.server_key, whole.server_key);
  EXPECT_EQ(CredentialOfSalted(kSha256, "", "", 4096).stored_key.size(), 32u);
}

TEST(ScramCredentialTest, OnlyThePasswordFits) {
  const ScramCredential credential = CredentialOf(kSha256, "pencil", "salt", 4096);
  EXPECT_TRUE(IsPasswordOf(kSha256, credential, "pencil"));
  for (const char* other : {"Pencil", "pencil ", ""}) {
    EXPECT_FALSE(IsPasswordOf(kSha256, credential, other));
  }
  EXPECT_FALSE(IsPasswordOf(kSha512, credential, "pencil"));
  EXPECT_FALSE(IsPasswordOf(kSha256, ScramCredential(), ""));
}

TEST(ScramCredentialTest, ACredentialOfNobodyStaysTheSameAndLooksLikeOthers) {
  const ScramCredential nobody = CredentialOfNobody(kSha256, "eve", kDisguise);
  EXPECT_EQ(nobody.salt, CredentialOfNobody(kSha256, "eve", kDisguise).salt);
  EXPECT_EQ(nobody.iterations, 4096);
  EXPECT_GE(nobody.salt.size(), 20u);  // 25 or 26, as a rule
  EXPECT_LE(nobody.salt.size(), 26u);
  EXPECT_EQ(nobody.salt.find_first_not_of("0123456789abcdefghijklmnopqrstuvwxyz"),
            std::string::npos);
  EXPECT_EQ(nobody.stored_key.size(), 32u);
  EXPECT_NE(nobody.salt, CredentialOfNobody(kSha256, "eva", kDisguise).salt);
  EXPECT_NE(nobody.salt, CredentialOfNobody(kSha512, "eve", kDisguise).salt);
  EXPECT_NE(nobody.salt, CredentialOfNobody(kSha256, "eve", "another").salt);
}

TEST(ScramServerTest, NamesMayHaveCommasEqualsSignsAndAllLetters) {
  for (const auto& [name, user] : std::map<std::string, std::string>{
           {"a=3Db=2Cc", "a=b,c"}, {"jürgen", "jürgen"}, {"=3D2C", "=2C"}, {"a\nb", "a\nb"}}) {
    ScramServer server = Server();
    EXPECT_TRUE(server.Answer("n,,n=" + name + ",r=client").ok()) << name;
    EXPECT_EQ(server.user(), user);
  }
}

TEST(ScramServerTest, ABrokenFirstMessageIsRefused) {
  using std::string_literals::operator""s;
  for (const std::string& bad : {""s,
                                 "n"s,
                                 "n,,"s,
                                 "n,,n=user"s,
                                 "n=user,r=client"s,
                                 "n,,n=,r=client"s,
                                 "n,,n=user,r="s,
                                 "n,,r=client,n=user"s,
                                 "n,,n=user,r=cli ent"s,
                                 "n,,n=user,r=clïent"s,
                                 "n,,n=user,r=client,"s,
                                 "n,,n=user,r=client,x"s,
                                 "n,,n=user,r=client,x="s,
                                 "n,,n=user,r=client,=x"s,
                                 "n,,n=user,r=client,1=x"s,
                                 "n,,n=a=b,r=client"s,
                                 "n,,n=a=2cb,r=client"s,
                                 "n,,n=us\0er,r=client"s,
                                 "n,,n=us\xff,r=client"s,
                                 "n,,m=x,n=user,r=client"s,
                                 "n,user,n=user,r=client"s,
                                 "n,a=,n=user,r=client"s,
                                 "N,,n=user,r=client"s,
                                 "x,,n=user,r=client"s,
                                 "\0user\0pencil"s}) {
    EXPECT_EQ(AnswerToFirst(bad), "this is no first message of SCRAM") << bad;
  }
}

TEST(ScramServerTest, ChannelBindingIsRefused) {
  for (const char* first : {"p=tls-unique,,n=user,r=client", "y,,n=user,r=client"}) {
    EXPECT_EQ(AnswerToFirst(first), "channel binding is not served");
  }
}

TEST(ScramServerTest, AUserMayActForItselfAlone) {
  EXPECT_EQ(AnswerToFirst("n,a=user,n=user,r=client"), kServerFirst);
  EXPECT_EQ(AnswerToFirst("n,a=a=3Db=2Cc,n=a=3Db=2Cc,r=client"), kServerFirst);
  for (const char* first : {"n,a=admin,n=user,r=client", "n,a=admin,n=nobody,r=client"}) {
    EXPECT_EQ(AnswerToFirst(first), "the authorization ID differs from the user name");
  }
}

TEST(ScramServerTest, RecognizesADelegationToken) {
  for (const char* extensions : {"tokenauth=true", "tokenauth=TRUE", "x=1,tokenauth=true,y=2"}) {
    ScramServer server = Server();
    EXPECT_NE(server.Answer(std::string("n,,n=id,r=client,") + extensions).value(),
              Server().Answer("n,,n=id,r=client").value());
    EXPECT_TRUE(server.by_token());
  }
}

TEST(ScramServerTest, OtherExtensionsAreIgnored) {
  for (const std::string extensions :
       {"tokenauth=false", "tokenauth=truethat", "mytokenauth=true", "x=1,y==z ü"}) {
    ScramServer server = Server();
    EXPECT_EQ(Text(server.Answer(std::string(kFirst) + "," + extensions)), kServerFirst);
    EXPECT_TRUE(
        server.Answer(Proven("c=biws,r=clientserver,more=1", "n=user,r=client," + extensions))
            .ok());
  }
}

TEST(ScramServerTest, ABrokenFinalMessageIsRefused) {
  const std::string good = Proven("c=biws,r=clientserver");
  EXPECT_EQ(AnswerToFinal(good), "v=");
  for (const std::string& bad :
       {std::string(), std::string(kFirst), std::string("c=biws,r=clientserver"), good + ",x=1",
        "x=1," + good, good + "=", good.substr(0, good.size() - 4),
        std::string("c=biws,r=clientserver,p="), std::string("c=biws,r=clientserver,p=AAAA")}) {
    EXPECT_EQ(AnswerToFinal(bad), "this is no final message of SCRAM") << bad;
  }
}

// CVE-2024-56128.
TEST(ScramServerTest, TheNonceIsThatOfThisLogin) {
  for (const char* nonce : {"client", "server", "clientserver2", "other", "xclientserver",
                            "clientclientclientserver"}) {
    EXPECT_EQ(AnswerToFinal(Proven(std::string("c=biws,r=") + nonce)),
              "the nonce belongs to another SCRAM exchange");
  }
}

// https://github.com/confluentinc/librdkafka/pull/4895
TEST(ScramServerTest, OldVersionsOfLibrdkafkaMayRepeatTheirNonce) {
  EXPECT_EQ(AnswerToFinal(Proven("c=biws,r=clientclientserver")), "v=");
}

TEST(ScramServerTest, TheFinalMessageRepeatsTheChannelBinding) {
  for (const char* header : {"y,,", "n,a=user,", "p=tls-unique,,", ""}) {
    EXPECT_EQ(AnswerToFinal(Proven("c=" + absl::Base64Escape(header) + ",r=clientserver")),
              "the channel binding is not that of the first message");
  }
  // franz-go says "n,," whatever it said first.
  for (const char* header : {"n,a=user,", "n,,"}) {
    ScramServer server = Server();
    EXPECT_EQ(Text(server.Answer("n,a=user,n=user,r=client")), kServerFirst);
    EXPECT_TRUE(server.Answer(Proven("c=" + absl::Base64Escape(header) + ",r=clientserver")).ok());
  }
}

TEST(ScramServerTest, MessagesHaveAnOrderAndAnErrorEndsTheLogin) {
  const std::string final = Proven("c=biws,r=clientserver");
  const std::vector<std::vector<std::string>> wrong = {
      {final, kFirst}, {kFirst, kFirst, final}, {kFirst, final, final}, {kFirst, "", final}};
  for (const std::vector<std::string>& messages : wrong) {
    ScramServer server = Server();
    for (const std::string& message : messages) IgnoreError(server.Answer(message).status(), "");
    EXPECT_FALSE(server.done());
    EXPECT_EQ(Text(server.Answer(kFirst)), "the SCRAM exchange has already ended");
  }
}

TEST(ScramServerTest, AnOldPasswordCountsBesideTheNewOne) {
  ScramCredential both = CredentialOf(kSha256, "new", "salt", 4096);
  const ScramCredential old = CredentialOf(kSha256, "old", "salt", 4096);
  both.old_stored_key = old.stored_key;
  both.old_server_key = old.server_key;
  const auto logs_in = [](const ScramCredential& credential, const char* password) {
    ScramClient client(kSha256, "user", password, "client");
    ScramServer server(
        kSha256, [&](std::string_view) { return credential; }, "server", kDisguise);
    const auto answer = server.Answer(*client.Final(*server.Answer(client.First())));
    EXPECT_EQ(answer.ok(), server.done());
    EXPECT_EQ(answer.ok(), IsPasswordOf(kSha256, credential, password));
    // The client finds that the server knows its password, too.
    return answer.ok() && client.Check(*answer).ok();
  };
  EXPECT_TRUE(logs_in(both, "new"));
  EXPECT_TRUE(logs_in(both, "old"));
  EXPECT_FALSE(logs_in(both, "older"));
  EXPECT_FALSE(logs_in(CredentialOf(kSha256, "new", "salt", 4096), "old"));
}

TEST(ScramServerTest, NobodySeesWhichUsersExist) {
  std::vector<std::string> refusals;
  for (const char* user : {"user", "nobody"}) {
    ScramClient client(kSha256, user, "wrong", "client");
    ScramServer server = Server();
    const auto first = server.Answer(client.First());
    ASSERT_TRUE(first.ok());
    const auto final = client.Final(*first);
    ASSERT_TRUE(final.ok());
    const auto refusal = server.Answer(*final);
    EXPECT_TRUE(absl::IsUnauthenticated(refusal.status()));
    EXPECT_FALSE(server.done());
    EXPECT_EQ(server.user(), user);
    refusals.push_back(Text(refusal));
    EXPECT_EQ(Text(Server().Answer(client.First())), *first);
  }
  EXPECT_EQ(refusals[0], refusals[1]);
}

TEST(ScramClientTest, AnAnswerOfNoServerIsRefused) {
  const auto answer = [](const std::string& server_first) {
    const auto final = ScramClient(kSha256, "user", "pencil", "client").Final(server_first);
    EXPECT_TRUE(final.ok() || absl::IsInvalidArgument(final.status()));
    return Text(final);
  };
  EXPECT_EQ(answer(kServerFirst), Proven("c=biws,r=clientserver"));
  EXPECT_EQ(answer(std::string(kServerFirst) + ",x=1").substr(0, 24), "c=biws,r=clientserver,p=");
  for (const char* bad : {"", "r=clientserver", "m=x,r=clientserver,s=c2FsdA==,i=4096",
                          "r=clientserver,s=c2FsdA=,i=4096",
                          "r=clientserver,s=c2FsdA==,i=", "r=clientserver,s=c2FsdA==,i=-1",
                          "r=clientserver,s=c2FsdA==,i=99999999999", "e=unknown-user"}) {
    EXPECT_EQ(answer(bad), "this is no first message of a SCRAM server") << bad;
  }
  for (const char* nonce : {"client", "server", "other"}) {
    EXPECT_EQ(answer(std::string("r=") + nonce + ",s=c2FsdA==,i=4096"),
              "the server's nonce does not extend the client's");
  }
  for (const char* iterations : {"4095", "16385"}) {
    EXPECT_EQ(answer(std::string("r=clientserver,s=c2FsdA==,i=") + iterations),
              std::string("the server asks for ") + iterations +
                  " iterations, where 4096 to 16384 are safe");
  }
}

TEST(ScramClientTest, AServerThatDoesNotKnowThePasswordIsRefused) {
  ScramClient client(kSha256, "user", "pencil", "client");
  ASSERT_TRUE(client.Final(kServerFirst).ok());
  ScramServer server = Server();
  ASSERT_TRUE(server.Answer(kFirst).ok());
  const std::string good = Text(server.Answer(Proven("c=biws,r=clientserver")));
  EXPECT_TRUE(client.Check(good).ok());
  EXPECT_TRUE(client.Check(good + ",x=1").ok());
  for (const std::string& bad : {std::string(), std::string("v="), "v=A" + good.substr(3),
                                 good.substr(0, good.size() - 1), good.substr(2)}) {
    const absl::Status status = client.Check(bad);
    EXPECT_TRUE(absl::IsUnauthenticated(status));
    EXPECT_EQ(status.message(), "the server does not know the password itself");
  }
  const absl::Status refusal = client.Check("e=invalid-proof\n,x=1");
  EXPECT_TRUE(absl::IsUnauthenticated(refusal));
  EXPECT_EQ(refusal.message(), "the server rejected the authentication: invalid-proof\\x0a");
}

}  // namespace
}  // namespace quorate
