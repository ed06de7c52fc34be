// Who is admitted to the console, and what each user sees.
#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "console/web/web_console_fixture.h"
#include "metadata/acls.h"
#include "metadata/users.h"

namespace quorate {
namespace {

using namespace testing;  // NOLINT: record builders

class LoginTest : public WebConsoleTest {
 protected:
  explicit LoginTest(bool asks_for_login = true)
      : WebConsoleTest({.asks_for_login = asks_for_login,
                        .rights = {.enabled = true, .super_users = {"User:admin"}},
                        .logins = {.plain_users = {{"admin", "of: the settings"}},
                                   .delay_of_refusal = Millis(100)},
                        .principals = PrincipalRules::Parse("RULE:^CN=(\\w+)$/$1/").value(),
                        .disguise = "cluster"}) {
    asker.peer_host = "10.0.0.7";
    SetPassword(CredentialOf(ScramMechanism::kSha512, "pencil", "salt", kLeastScramIterations));
    Add({TopicRecord("bills", TestUuid(2)), PartitionRecord(TestUuid(2), 0, {1, 2}),
         TopicConfigRecord("orders", "retention.ms", "86412345")},
        {});
  }
  void SetPassword(const std::optional<ScramCredential>& credential) {
    Add({RecordOf("alice", ScramMechanism::kSha512, credential).SerializeAsString()}, {});
  }
  void LogIn(const std::string& login) {
    asker.headers["authorization"] = "basic " + absl::Base64Escape(login);
  }
  void Allow(AclOperation operation, ResourceType type, const std::string& name,
             const std::string& host = "*") {
    const Acl rule{type,      PatternType::kLiteral, name, "User:alice", host,
                   operation, AclPermission::kAllow};
    Add({RecordOf(rule).SerializeAsString()}, {});
  }
};

TEST_F(LoginTest, NoPageIsShownWithoutTheRightPassword) {
  for (const char* login : {"", "alice", "alice:", "alice:wrong", "pencil:alice", "\xff:pencil"}) {
    if (*login != 0) LogIn(login);
    for (const char* page : {"/", "/topics", "/topics/orders", "/groups", "/metadata", "/none"}) {
      const HttpResponse answer = Ask(page);
      EXPECT_EQ(answer.status, 401) << login << " " << page;
      EXPECT_FALSE(Has(answer, "orders"));
    }
  }
  EXPECT_EQ(Ask("/console.css").status, 200);
  EXPECT_NE(told.find("User:alice at 10.0.0.7 on listener HTTP: wrong password"),
            std::string::npos);
  EXPECT_EQ(told.find("pencil"), std::string::npos);
}

TEST_F(LoginTest, ASuperUserSeesEverything) {
  LogIn("admin:of: the settings");
  EXPECT_TRUE(Has(Ask("/"), "you are User:admin"));
  EXPECT_TRUE(Has(Ask("/topics/orders"), "86412345"));
  EXPECT_EQ(Ask("/metadata").status, 200);
}

TEST_F(LoginTest, AUserWithoutRightsLearnsNotEvenWhatExists) {
  LogIn("alice:pencil");
  EXPECT_TRUE(Has(Ask("/topics?filter=s"), "0 topics of 0"));
  for (const char* page :
       {"/", "/topics/orders", "/topics/none", "//topics//orders/messages", "/%74opics/orders",
        "/groups/g", "/groups/?name=g", "/metadata", "/metadata/state",
        "/metadata/blame/topics/orders", "/users", "/acls", "/reassignments", "/brokers",
        "/brokers/1", "/brokers/9", "/topics/orders/configs", "/topics/none/produce"}) {
    EXPECT_EQ(Ask(page).status, 403) << page;
  }
  EXPECT_TRUE(Has(Ask("/topics/orders"), "quorate acl add alice describe --topic orders"));
  EXPECT_NE(told.find("may not describe topic orders: no rule allows it"), std::string::npos);
}

TEST_F(LoginTest, EachRightShowsItsPart) {
  LogIn("alice:pencil");
  Allow(AclOperation::kDescribe, ResourceType::kTopic, "orders");
  EXPECT_TRUE(Has(Ask("/topics"), ">orders<"));
  EXPECT_FALSE(Has(Ask("/topics"), "bills"));
  EXPECT_EQ(Ask("/topics/orders").status, 200);
  EXPECT_FALSE(Has(Ask("/topics/orders"), "86412345"));
  EXPECT_FALSE(Has(Ask("/topics/orders/configs?key=retention.ms"), "86412345"));
  EXPECT_EQ(Ask("/topics/orders/messages").status, 403);
  Allow(AclOperation::kDescribeConfigs, ResourceType::kTopic, "orders");
  EXPECT_TRUE(Has(Ask("/topics/orders"), "86412345"));
  Allow(AclOperation::kDescribe, ResourceType::kCluster, "kafka-cluster");
  EXPECT_TRUE(Has(Ask("/users"), "User:alice"));
  EXPECT_FALSE(Has(Ask("/users"), "User:admin") || Has(Ask("/acls"), "User:admin"));
  EXPECT_EQ(Ask("/metadata").status, 403);
  Allow(AclOperation::kDescribeConfigs, ResourceType::kCluster, "kafka-cluster", "10.0.0.7");
  EXPECT_EQ(Ask("/metadata").status, 200);
  asker.peer_host = "10.0.0.8";
  EXPECT_EQ(Ask("/metadata").status, 403);
}

TEST_F(LoginTest, AFormSaysFirstWhichPermissionItsUserLacks) {
  LogIn("alice:pencil");
  Allow(AclOperation::kDescribe, ResourceType::kTopic, "orders");
  const HttpResponse page = Ask("/topics/orders/produce");
  EXPECT_LT(page.body.find("User:alice lacks the permission write"), page.body.find("<form"));
  EXPECT_TRUE(Has(page, "<button disabled>Preview"));
  EXPECT_TRUE(Has(Ask("/create-topic"), "lacks the permission create on the cluster"));
  Allow(AclOperation::kWrite, ResourceType::kTopic, "orders");
  Allow(AclOperation::kCreate, ResourceType::kTopic, "*");
  EXPECT_FALSE(Has(Ask("/topics/orders/produce"), "lacks") || Has(Ask("/create-topic"), "lacks"));
}

TEST_F(LoginTest, ABrokerListsOnlyTheTopicsThatItsUserMayDescribe) {
  LogIn("alice:pencil");
  Allow(AclOperation::kDescribe, ResourceType::kCluster, "kafka-cluster");
  Allow(AclOperation::kDescribeConfigs, ResourceType::kCluster, "kafka-cluster");
  Allow(AclOperation::kDescribe, ResourceType::kTopic, "orders");
  const HttpResponse page = Ask("/brokers/1");
  EXPECT_TRUE(Has(page, ">orders<"));
  EXPECT_FALSE(Has(page, ">bills<"));
}

TEST_F(LoginTest, APasswordThatIsTakenAwayEndsWithTheNextPage) {
  LogIn("alice:pencil");
  EXPECT_EQ(Ask("/topics").status, 200);
  SetPassword(std::nullopt);
  EXPECT_EQ(Ask("/topics").status, 401);
}

TEST_F(LoginTest, ACertificateIsALoginIfARuleNamesItsOwner) {
  asker.peer_subject = "CN=admin";
  EXPECT_EQ(Ask("/metadata").status, 200);
  asker.peer_subject = "CN=admin,O=others";
  EXPECT_EQ(Ask("/topics").status, 401);
}

TEST_F(LoginTest, VisitorsWhoWaitKeepTheirPagesAndOthersMakeRoom) {
  asker.peer_subject = "CN=admin";
  asker.method = "GET";
  asker.target = "/groups";
  std::vector<int> answers;
  for (size_t i = 0; i <= WebConsole::kMostVisitors; ++i) {
    asker.peer_host = absl::StrFormat("10.0.1.%d", i);
    router.Handle(asker, [&answers](const HttpResponse& page) { answers.push_back(page.status); });
  }
  EXPECT_EQ(answers, std::vector{503});
  loop.Run();
  EXPECT_EQ(answers.size(), WebConsole::kMostVisitors + 1);
  for (size_t i = 0; i < 2 * WebConsole::kMostVisitors; ++i) {
    asker.peer_host = absl::StrFormat("10.0.2.%d", i);
    EXPECT_EQ(Ask("/topics").status, 200);
  }
}

class StrangersTest : public LoginTest {
 protected:
  StrangersTest() : LoginTest(/*asks_for_login=*/false) {}
};

TEST_F(StrangersTest, WhereClientsNeedNoLoginItIsAskedForOnceARightIsLacking) {
  EXPECT_TRUE(Has(Ask("/topics"), "0 topics that User:ANONYMOUS may see"));
  EXPECT_EQ(Ask("/").status, 401);
  EXPECT_EQ(told, "");
}

}  // namespace
}  // namespace quorate
