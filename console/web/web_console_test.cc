// The console's pages, asked as a browser asks them.
#include "console/web/web_console.h"

#include <gtest/gtest.h>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "base/testing/test_loop.h"
#include "broker/testing/memory_network.h"
#include "console/cluster_health.h"
#include "console/node_reader.h"
#include "console/web/condition_reader.h"
#include "console/web/group_pages.h"
#include "history/testing/written_log.h"
#include "metadata/acls.h"
#include "metadata/image_records.h"
#include "metadata/testing/records.h"
#include "metadata/users.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

using namespace testing;  // NOLINT: record builders

constexpr size_t kLongestPage = 150 << 10;  // bytes
const Uuid kOrders = TestUuid(1);

class QuietNode final : public NodeView {
 public:
  std::vector<Loop> loops() const override { return {}; }
  void ReadQuorum(Done<QuorumReading> done) override {
    QuorumReading reading;
    reading.term = Term(7);
    reading.leader = leader;
    done(reading);
  }
  void ReadBroker(const ReadingLimits&, Done<BrokerReadings> done) override { done({}); }
  std::vector<DirectoryReading> Directories() const override { return {}; }
  ProcessReading Process() const override { return {}; }
  TimeHistogram SyncTimes() const override { return {}; }

  NodeId leader{1};
};

class WebConsoleTest : public ::testing::Test {
 protected:
  explicit WebConsoleTest(DoorSettings settings = {})
      : web({.loop = &loop,
             .pool = &pool,
             .reader = &reader,
             .cluster = &cluster,
             .node = NodeId(1)},
            {&loop, &pool, &files, &loop.clock(), "/m"}, &network,
            std::make_unique<ConsoleDoor>(
                &loop, &passwords, std::move(settings),
                [this](const std::string& line) { told += line + "\n"; })) {
    reader.Begin();
    web.AddTo(&router);
    Add({RegisterRecord(1, 0), RegisterRecord(2, 1)}, {.reason = "started"});
    Add({TopicRecord("orders", kOrders), PartitionRecord(kOrders, 0, {1, 2})},
        {.trigger = "CreateTopics", .client_id = "<b>shop</b>"});
  }

  // Commits a batch: the log has it, and the console hears of it.
  void Add(const std::vector<std::string>& records, const Cause& cause) {
    log.Add(records, 1000 * ++batches, cause);
    log.Write();
    const auto image =
        std::make_shared<const MetadataImage>(log.ImageAfter(static_cast<size_t>(batches)));
    const MetadataDelta delta = DeltaBetween(cluster.image(), *image);
    cluster.Follow(image, delta, loop.Now());
    web.door().OnImage(image, delta);
  }

  HttpResponse Ask(const std::string& target) {
    HttpMessage request = asker;
    request.method = "GET";
    request.target = target;
    std::optional<HttpResponse> response;
    router.Handle(request, [&response](HttpResponse answer) { response = std::move(answer); });
    loop.Run();
    if (!response) loop.Advance(PastReader::kPatience * 2);
    EXPECT_TRUE(response.has_value()) << target;
    EXPECT_LT(response->body.size(), kLongestPage) << target;
    return response.value_or(HttpResponse());
  }
  bool Has(const HttpResponse& response, const std::string& text) {
    return response.body.find(text) != std::string::npos;
  }

  TestLoop loop;
  TestPool pool{&loop};
  MemoryFileSystem files;
  QuietNode node;
  NodeReader reader{&loop, &node, true};
  ClusterHealth cluster{NodeId(1), {}};
  WrittenLog log{&files, "/m"};
  int64_t batches = 0;
  Router router;
  MemoryNetwork network{&loop};
  HttpMessage asker;  // what all requests have
  TestPool passwords{&loop};
  std::string told;  // to the log
  WebConsole web;
};

TEST_F(WebConsoleTest, TheOverviewSaysWhatIsWrongAndWhy) {
  EXPECT_TRUE(Has(Ask("/"), "Nothing is wrong"));
  Add({IsrRecord(kOrders, 0, {1}), FenceRecord(2, 1, true)}, {.reason = "node 2 <fell> silent"});
  const HttpResponse page = Ask("/");
  EXPECT_TRUE(Has(page, "broker 2"));
  EXPECT_TRUE(Has(page, "node 2 &lt;fell&gt; silent"));
  EXPECT_TRUE(Has(page, "1 of 2"));
}

TEST_F(WebConsoleTest, ThatNoControllerIsActiveComesFirst) {
  Add({FenceRecord(2, 1, true)}, {});
  node.leader = kNoNode;
  const HttpResponse page = Ask("/");
  EXPECT_LT(page.body.find("no controller is active"), page.body.find("broker 2"));
}

TEST_F(WebConsoleTest, TheOverviewNamesBrokersWhoseDisksAreNotKnown) {
  EXPECT_TRUE(Has(Ask("/"), "Not looked at: disks of broker 1: "));
  Add({FenceRecord(1, 0, true), FenceRecord(2, 1, true)}, {});
  loop.Advance(ConditionReader::kLasting);
  const HttpResponse page = Ask("/");
  EXPECT_TRUE(Has(page, "0 of 2"));
  EXPECT_FALSE(Has(page, "Not looked at"));
}

TEST_F(WebConsoleTest, WithoutItsLogTheOverviewStillSaysWhatIsWrong) {
  Add({FenceRecord(2, 1, true)}, {});
  pool.hold = true;
  const HttpResponse page = Ask("/");
  EXPECT_TRUE(Has(page, "broker 2"));
  EXPECT_TRUE(Has(page, "Since when is not known"));
}

TEST_F(WebConsoleTest, TopicsAreFilteredAndPaged) {
  std::vector<std::string> topics;
  for (int i = 0; i < 250; ++i) {
    topics.push_back(TopicRecord(absl::StrFormat("a.b_c-%03d", i), TestUuid(i + 10)));
    topics.push_back(PartitionRecord(TestUuid(i + 10), 0, {1, 2}));
  }
  Add(topics, {});
  const HttpResponse second = Ask("/topics?filter=b_c&page=2");
  EXPECT_TRUE(Has(second, ">a.b_c-100<") && Has(second, ">a.b_c-199<"));
  EXPECT_FALSE(Has(second, ">a.b_c-099<") || Has(second, ">a.b_c-200<") || Has(second, ">orders<"));
  EXPECT_TRUE(Has(second, "/topics?filter=b_c&amp;page=3"));
  EXPECT_TRUE(Has(Ask("/topics?filter=%3Cb%3E"), "value=\"&lt;b&gt;\""));
  EXPECT_TRUE(Has(Ask("/topics?page=900"), "page 900 of 3"));
  EXPECT_EQ(Ask("/topics/a.b_c-001").status, 200);
}

TEST_F(WebConsoleTest, ATopicHasItsPartitionsAndWhatIsSet) {
  Add({TopicConfigRecord("orders", "retention.ms", "86400000")}, {});
  const HttpResponse page = Ask("/topics/orders");
  EXPECT_TRUE(Has(page, "86400000"));
  EXPECT_TRUE(Has(page, "/topics/orders/messages?partition=0"));
  EXPECT_EQ(Ask("/topics/none").status, 404);
  EXPECT_EQ(Ask("/topics/orders/else/where").status, 404);
}

TEST_F(WebConsoleTest, TheTimelineSaysWhoAskedAndKeepsItText) {
  const HttpResponse page = Ask("/metadata");
  EXPECT_TRUE(Has(page, "CreateTopics, client &#39;&lt;b&gt;shop&lt;/b&gt;&#39;"));
  EXPECT_TRUE(Has(Ask("/metadata?client=%3Cb%3Eshop%3C%2Fb%3E"), "CreateTopics"));
  EXPECT_TRUE(Has(Ask("/metadata?client=nobody"), "No decision fits"));
  EXPECT_FALSE(Has(Ask("/metadata?before=2"), "CreateTopics"));
  EXPECT_EQ(Ask("/metadata?broker=two").status, 400);
}

TEST_F(WebConsoleTest, AStateIsShownAsItWas) {
  Add({IsrRecord(kOrders, 0, {2}, 2)}, {});
  EXPECT_TRUE(Has(Ask("/metadata/state?path=orders/0&at=4"), "before record 4"));
  EXPECT_EQ(Ask("/metadata/state?path=orders/0&at=2").status, 404);
  EXPECT_EQ(Ask("/metadata/state?at=whenever").status, 400);
  EXPECT_EQ(Ask("/metadata/state?at=99").status, 400);
  EXPECT_EQ(Ask("/metadata/state").status, 200);
}

TEST_F(WebConsoleTest, MomentsAreComparedAndBlamed) {
  Add({IsrRecord(kOrders, 0, {2}, 2)}, {.reason = "node 1 left"});
  EXPECT_TRUE(Has(Ask("/metadata/diff?from=4&to=now"), "leader 1 -&gt; 2"));
  EXPECT_EQ(Ask("/metadata/diff?from=4&to=1").status, 400);
  EXPECT_TRUE(Has(Ask("/metadata/blame/topics/orders/0"), "node 1 left"));
  EXPECT_EQ(Ask("/metadata/blame/topics/%3Cscript%3E").status, 404);
  EXPECT_EQ(Ask("/metadata/blame").status, 200);
}

TEST_F(WebConsoleTest, MessagesThatCannotBeReadAreExplained) {
  EXPECT_EQ(Ask("/topics/none/messages").status, 404);
  EXPECT_TRUE(Has(Ask("/topics/orders/messages?partition=7"), "it has 0 to 0"));
  EXPECT_EQ(Ask("/topics/orders/messages?partition=-1").status, 404);
  EXPECT_EQ(Ask("/topics/orders/messages?from=whenever").status, 400);
  EXPECT_EQ(Ask("/topics/orders/messages?key_hex=abc").status, 400);
  Add({IsrRecord(kOrders, 0, {1}, /*leader=*/-1)}, {});
  EXPECT_TRUE(Has(Ask("/topics/orders/messages?key=%3Cscript%3E"), "value=\"&lt;script&gt;\""));
  EXPECT_EQ(Ask("/topics/orders/messages").status, 503);
}

TEST_F(WebConsoleTest, GroupsWithoutBrokersAreSaidToBeUnknown) {
  Add({FenceRecord(1, 0, true), FenceRecord(2, 1, true)}, {});
  EXPECT_TRUE(Has(Ask("/groups"), "no broker is up"));
  EXPECT_EQ(Ask("/groups/%3Ci%3E").status, 503);
  EXPECT_EQ(Ask("/groups/?name=..").status, 503);
  EXPECT_EQ(GroupUrl(".."), "/groups/?name=..");
  EXPECT_EQ(GroupUrl("a/b"), "/groups/a%2Fb");
}

TEST_F(WebConsoleTest, ALogThatDoesNotAnswerIsSaidInTime) {
  pool.hold = true;
  EXPECT_EQ(Ask("/metadata").status, 503);
}

TEST_F(WebConsoleTest, WhatIsNotThereIsSaidOnAPage) {
  const HttpResponse page = Ask("/%3Cscript%3E");
  EXPECT_EQ(page.status, 404);
  EXPECT_TRUE(Has(page, "There is no page"));
}

TEST_F(WebConsoleTest, AnOpenConsoleDoesNotMindTheLoginOfAProxy) {
  asker.headers["authorization"] = "Basic " + absl::Base64Escape("proxy:secret");
  EXPECT_EQ(Ask("/topics").status, 200);
}

TEST_F(WebConsoleTest, WithoutALoginNothingIsChanged) {
  asker.method = "POST";
  asker.target = "/do/reset?group=billing";
  asker.headers = {{"sec-fetch-site", "same-origin"}};
  int status = 0;
  router.Handle(asker, [&status](const HttpResponse& page) { status = page.status; });
  EXPECT_EQ(status, 403);
}

TEST_F(WebConsoleTest, TheMapHasAShapeForEachRoleAndSumsOfMany) {
  Add({IsrRecord(kOrders, 0, {1})}, {});
  EXPECT_TRUE(Has(Ask("/map"), "<i class=\"l\" title=\"0\">"));
  EXPECT_TRUE(Has(Ask("/map"), "<i class=\"x\" title=\"0\">"));
  std::vector<std::string> records = {TopicRecord("wide", TestUuid(2))};
  for (int i = 0; i < 400; ++i) records.push_back(PartitionRecord(TestUuid(2), i, {1, 2}));
  Add(records, {});
  EXPECT_TRUE(Has(Ask("/map"), "Sums of 802 replicas"));
  EXPECT_FALSE(Has(Ask("/topics?trouble=1"), ">wide<"));
}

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
  for (const char* page : {"/", "/topics/orders", "/topics/none", "//topics//orders/messages",
                           "/%74opics/orders", "/groups/g", "/groups/?name=g", "/metadata",
                           "/metadata/state", "/metadata/blame/topics/orders"}) {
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
  EXPECT_EQ(Ask("/topics/orders/messages").status, 403);
  Allow(AclOperation::kDescribeConfigs, ResourceType::kTopic, "orders");
  EXPECT_TRUE(Has(Ask("/topics/orders"), "86412345"));
  Allow(AclOperation::kDescribe, ResourceType::kCluster, "kafka-cluster");
  EXPECT_EQ(Ask("/metadata").status, 403);
  Allow(AclOperation::kDescribeConfigs, ResourceType::kCluster, "kafka-cluster", "10.0.0.7");
  EXPECT_EQ(Ask("/metadata").status, 200);
  asker.peer_host = "10.0.0.8";
  EXPECT_EQ(Ask("/metadata").status, 403);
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
