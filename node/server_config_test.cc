#include "node/config/server_config.h"

#include <algorithm>

#include "gtest/gtest.h"
#include "node/node_settings.h"

namespace quorate {
namespace {

constexpr char kCombined[] =
    "process.roles=broker,controller\n"
    "node.id=1\n"
    "listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093\n"
    "controller.listener.names=CONTROLLER\n"
    "controller.quorum.voters=1@127.0.0.1:9093,2@127.0.0.1:9193\n"
    "log.dirs=/data/a, /data/b\n";

constexpr char kOneVoter[] = "controller.quorum.voters=1@127.0.0.1:9093";

struct Parsed {
  absl::StatusOr<ServerConfig> config;
  std::vector<std::string> warnings;
};

Parsed Parse(const std::string& text, std::vector<std::string> overrides = {}) {
  Parsed parsed{absl::UnknownError(""), {}};
  parsed.config =
      ParseServerConfig(NodeSettings(), text, "server.properties", overrides, &parsed.warnings);
  return parsed;
}

std::string ErrorOf(const std::string& text, std::vector<std::string> overrides = {}) {
  Parsed parsed = Parse(text, std::move(overrides));
  EXPECT_FALSE(parsed.config.ok());
  EXPECT_EQ(parsed.config.status().code(), absl::StatusCode::kInvalidArgument);
  return std::string(parsed.config.status().message());
}

void ExpectContains(const std::string& text, const std::string& part) {
  EXPECT_NE(text.find(part), std::string::npos) << text << "\n  lacks: " << part;
}

TEST(ServerConfigTest, ReadsACombinedNode) {
  Parsed parsed = Parse(kCombined);
  ASSERT_TRUE(parsed.config.ok()) << parsed.config.status();
  const ServerConfig& config = *parsed.config;
  EXPECT_TRUE(config.is_broker);
  EXPECT_TRUE(config.is_controller);
  EXPECT_EQ(config.node_id, NodeId(1));
  ASSERT_EQ(config.client_listeners.size(), 1u);
  EXPECT_EQ(config.client_listeners[0].bind, (Endpoint{"127.0.0.1", 9092}));
  EXPECT_EQ(config.controller_listener->bind.port, 9093);
  ASSERT_EQ(config.voters.size(), 2u);
  EXPECT_EQ(config.voters[1].endpoint.ToString(), "127.0.0.1:9193");
  EXPECT_EQ(config.log_dirs, (std::vector<std::string>{"/data/a", "/data/b"}));
  EXPECT_EQ(config.metadata_log_dir, "/data/a");
  EXPECT_TRUE(parsed.warnings.empty());
}

TEST(ServerConfigTest, KafkasDefaultsHold) {
  const ServerConfig config = *Parse(kCombined).config;
  EXPECT_EQ(config.Int("num.partitions"), 1);
  EXPECT_TRUE(config.Bool("auto.create.topics.enable"));
  EXPECT_EQ(config.Text("quorate.default.durability"), "flush-before-ack");
}

TEST(ServerConfigTest, UnknownKeyIsAWarningThatNamesTheNearest) {
  Parsed parsed = Parse(std::string(kCombined) + "log.retention.byte=5\n");
  ASSERT_TRUE(parsed.config.ok());
  ASSERT_EQ(parsed.warnings.size(), 1u);
  ExpectContains(parsed.warnings[0], "server.properties:7");
  ExpectContains(parsed.warnings[0], "log.retention.bytes");
}

// A file that is none of ours may be one long word.
TEST(ServerConfigTest, TheNearestKeyIsFoundHoweverLongAnUnknownOneIs) {
  EXPECT_EQ(NodeSettings().Nearest("node.idd"), "node.id");
  EXPECT_EQ(NodeSettings().Nearest(std::string(64 << 20, 'n')), std::nullopt);
}

TEST(ServerConfigTest, UnknownKeyOfOursStopsTheStart) {
  ExpectContains(ErrorOf(std::string(kCombined) + "quorate.default.durabilty=os\n"),
                 "quorate.default.durability");
}

TEST(ServerConfigTest, KeyWithoutEffectIsAWarningThatSaysWhy) {
  Parsed parsed = Parse(std::string(kCombined) + "num.io.threads=8\n");
  ASSERT_EQ(parsed.warnings.size(), 1u);
  ExpectContains(parsed.warnings[0], "no effect");
}

TEST(ServerConfigTest, BadValueNamesFileLineKeyValueAndWhatIsAllowed) {
  const std::string error = ErrorOf(std::string(kCombined) + "num.partitions=zero\n");
  for (const char* part : {"server.properties:7", "num.partitions=zero", "from 1 to 10000"}) {
    ExpectContains(error, part);
  }
  ExpectContains(ErrorOf(std::string(kCombined) + "auto.create.topics.enable=yes\n"),
                 "true or false");
}

TEST(ServerConfigTest, OverridesWinOverTheFile) {
  EXPECT_EQ(Parse(kCombined, {"node.id=2"}).config->node_id, NodeId(2));
  ExpectContains(ErrorOf(kCombined, {"node.id"}), "key=value");
}

TEST(ServerConfigTest, MissingEssentialsAreNamed) {
  ExpectContains(ErrorOf("node.id=1\n"), "process.roles");
  ExpectContains(ErrorOf("process.roles=broker\n"), "node.id");
  ExpectContains(ErrorOf("process.roles=broker\nnode.id=1\nlisteners=PLAINTEXT://localhost:1\n"),
                 "controller.quorum.voters");
}

TEST(ServerConfigTest, AFileForZooKeeperIsToldAllThatItLacksAtOnce) {
  const std::string error = ErrorOf("broker.id=1\nzookeeper.connect=localhost:2181\n");
  for (const char* key : {"process.roles", "controller.quorum.voters", "listener.names"}) {
    ExpectContains(error, key);
  }
}

// Two nodes with one id take each other's place again and again.
TEST(ServerConfigTest, AnIdWhoseEntryIsAnotherPortIsDoubted) {
  const Parsed parsed = Parse(kCombined, {"node.id=2"});
  ASSERT_TRUE(parsed.config.ok()) << parsed.config.status();
  ASSERT_EQ(parsed.warnings.size(), 1u);
  ExpectContains(parsed.warnings[0], "is node.id another node's?");
}

TEST(ServerConfigTest, ACommentBehindADirectoryIsDoubted) {
  const Parsed parsed = Parse(kCombined, {"log.dirs=/data/a  # the fast one"});
  ASSERT_EQ(parsed.warnings.size(), 1u);
  ExpectContains(parsed.warnings[0], "a comment needs its own line");
}

TEST(ServerConfigTest, ControllerMustBeAVoterAndABrokerMustNot) {
  ExpectContains(ErrorOf(kCombined, {"node.id=9"}), "must list this controller");
  ExpectContains(ErrorOf(kCombined, {"process.roles=broker"}), "no controller");
}

TEST(ServerConfigTest, OpenPlaintextListenerNeedsTheSwitch) {
  const std::vector<std::string> open = {"listeners=PLAINTEXT://:9092,CONTROLLER://127.0.0.1:9093"};
  ExpectContains(ErrorOf(kCombined, open), "quorate.allow.insecure.listeners");
  std::vector<std::string> allowed = open;
  allowed.push_back("quorate.allow.insecure.listeners=true");
  EXPECT_TRUE(Parse(kCombined, allowed).config.ok());
}

TEST(ServerConfigTest, TheConsoleIsForThisMachineUnlessTheSwitchIsSet) {
  const Parsed usual = Parse(kCombined);
  EXPECT_EQ(usual.config->http_listener, (Endpoint{"127.0.0.1", 8080}));
  EXPECT_TRUE(usual.config->http_port_is_default);
  EXPECT_EQ(usual.config->metrics_listener, std::nullopt);
  EXPECT_EQ(Parse(kCombined, {"quorate.http.listener="}).config->http_listener, std::nullopt);
  const Parsed typed =
      Parse(kCombined, {"quorate.http.listener=127.0.0.1:8080", "quorate.metrics.listener=:9404"});
  EXPECT_FALSE(typed.config->http_port_is_default);
  EXPECT_EQ(typed.config->metrics_listener, (Endpoint{"", 9404}));
  ExpectContains(ErrorOf(kCombined, {"quorate.http.listener=:8080"}), "quorate.metrics.listener");
  ExpectContains(ErrorOf(kCombined, {"quorate.metrics.listener=here"}), "host:port expected");
}

TEST(ServerConfigTest, TheConsoleOfAProtectedNodeAsksForALoginAndMayBeOpenWithTls) {
  EXPECT_FALSE(Parse(kCombined).config->ConsoleAsksForLogin());
  std::vector<std::string> settings = {kOneVoter,
                                       "listeners=SASL_SSL://:9092,CONTROLLER://127.0.0.1:9093",
                                       "advertised.listeners=SASL_SSL://kafka:9092",
                                       "sasl.enabled.mechanisms=PLAIN",
                                       "ssl.keystore.location=/server.pem",
                                       "quorate.http.listener=https://:8080"};
  const Parsed parsed = Parse(kCombined, settings);
  ASSERT_TRUE(parsed.config.ok()) << parsed.config.status();
  EXPECT_TRUE(parsed.config->ConsoleAsksForLogin());
  settings.back() = "quorate.http.listener=:8080";
  ExpectContains(ErrorOf(kCombined, settings), "write https://");
  ExpectContains(ErrorOf(kCombined, {"quorate.http.listener=https://:8080",
                                     "ssl.keystore.location=/server.pem"}),
                 "requires no authentication");
}

TEST(ServerConfigTest, ALoneNodeWithRightsLetsNobodyInWhereNodesTalk) {
  EXPECT_FALSE(Parse(kCombined, {kOneVoter}).config->nodes_are_protected());
  EXPECT_TRUE(
      Parse(kCombined, {kOneVoter, "authorizer.class.name=kafka.security.authorizer.AclAuthorizer"})
          .config->nodes_are_protected());
}

TEST(ServerConfigTest, TheDefaultPortOfTheConsoleGivesWayToAnotherListener) {
  const Parsed parsed =
      Parse(kCombined, {"listeners=PLAINTEXT://127.0.0.1:8080,CONTROLLER://127.0.0.1:9093"});
  EXPECT_EQ(parsed.config->http_listener, std::nullopt);
}

TEST(ServerConfigTest, AdvertisedListenersMustExistAndBeReachable) {
  EXPECT_EQ(Parse(kCombined, {"advertised.listeners=PLAINTEXT://host1:19092"})
                .config->client_listeners[0]
                .advertised,
            (Endpoint{"host1", 19092}));
  ExpectContains(ErrorOf(kCombined, {"advertised.listeners=OTHER://host1:1"}), "OTHER");
  ExpectContains(ErrorOf(kCombined, {"advertised.listeners=PLAINTEXT://0.0.0.0:19092"}),
                 "all interfaces");
}

// The listener's host after `look_up` found "box.example"; the warnings.
struct Named {
  std::string host;
  std::vector<std::string> warnings;
};
Named WithOwnHost(const std::vector<std::string>& overrides, const std::string& doubt = "") {
  std::vector<std::string> all = {"quorate.allow.insecure.listeners=true"};
  all.insert(all.end(), overrides.begin(), overrides.end());
  Parsed parsed = Parse(kCombined, all);
  EXPECT_TRUE(parsed.config.ok()) << parsed.config.status();
  NameOwnHost(
      &*parsed.config,
      [&] {
        return OwnHost{"box.example", doubt};
      },
      &parsed.warnings);
  return {parsed.config->client_listeners[0].advertised.host, parsed.warnings};
}

TEST(ServerConfigTest, AListenerWithoutAHostIsFoundUnderTheMachinesName) {
  EXPECT_EQ(WithOwnHost({}).host, "127.0.0.1");
  const std::string listeners = "listeners=PLAINTEXT://:9092,CONTROLLER://:9093";
  EXPECT_EQ(WithOwnHost({listeners}).host, "box.example");
  EXPECT_TRUE(WithOwnHost({listeners}).warnings.empty());
  EXPECT_EQ(WithOwnHost({"advertised.listeners=PLAINTEXT://:9092"}).host, "box.example");
}

TEST(ServerConfigTest, AllInterfacesAreAdvertisedWithTheLineToAdd) {
  const Named all = WithOwnHost({"listeners=PLAINTEXT://0.0.0.0:9092,CONTROLLER://:9093"});
  EXPECT_EQ(all.host, "box.example");
  ASSERT_EQ(all.warnings.size(), 1u);
  ExpectContains(all.warnings[0], "advertised.listeners=PLAINTEXT://box.example:9092");
  const Named doubtful =
      WithOwnHost({"advertised.listeners=PLAINTEXT://:9092"}, "nothing resolves");
  ASSERT_EQ(doubtful.warnings.size(), 1u);
  ExpectContains(doubtful.warnings[0], "nothing resolves");
}

// The others find it by controller.quorum.voters, whatever the machine is called.
TEST(ServerConfigTest, AControllersAddressIsThatOfItsEntryAmongTheVoters) {
  const auto config = Parse(kCombined, {"listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://:9093",
                                        "quorate.allow.insecure.listeners=true"})
                          .config;
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->controller_listener->advertised, (Endpoint{"127.0.0.1", 9093}));
}

TEST(ServerConfigTest, NamesOfListenersComeInAnyLetterCase) {
  const auto config =
      Parse(kCombined, {"listeners=plaintext://127.0.0.1:9092,Inside://127.0.0.1:9094,"
                        "Controller://127.0.0.1:9093",
                        "controller.listener.names=controller", "inter.broker.listener.name=inside",
                        "listener.security.protocol.map=inside:plaintext, Plaintext:PLAINTEXT"})
          .config;
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->client_listeners[0].name, "PLAINTEXT");
  EXPECT_EQ(config->client_listeners[1].name, "INSIDE");
  EXPECT_EQ(config->inter_broker_listener, 1u);
  EXPECT_EQ(config->controller_listener_names, std::vector<std::string>{"CONTROLLER"});
}

TEST(ServerConfigTest, ListenersThatCannotBeMeantStopTheStart) {
  ExpectContains(ErrorOf(kCombined, {"inter.broker.listener.name=INSIDE"}), "there is PLAINTEXT");
  ExpectContains(ErrorOf(kCombined, {"inter.broker.listener.name=CONTROLLER"}),
                 "there is PLAINTEXT");
  ExpectContains(ErrorOf(kCombined, {"listener.security.protocol.map=PLAINTEXT:PLAIN"}),
                 "SASL_PLAINTEXT");
  ExpectContains(
      ErrorOf(kCombined, {"listeners=INSIDE://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093"}),
      "add INSIDE:PLAINTEXT to listener.security.protocol.map");
  ExpectContains(ErrorOf(kCombined, {"process.roles=broker", "node.id=9"}),
                 "listener CONTROLLER is for controllers");
  ExpectContains(
      ErrorOf(kCombined, {"listeners=SASL_SSL://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093"}),
      "the SASL mechanism GSSAPI");
  ExpectContains(
      ErrorOf(kCombined, {"listeners=PLAINTEXT://127.0.0.1:9093,CONTROLLER://127.0.0.1:9093"}),
      "the same port");
}

TEST(ServerConfigTest, ValuesMayHaveBlanksAroundThemAndCapitals) {
  Parsed parsed = Parse(std::string(kCombined) +
                        "num.partitions = 3 \t\nauto.create.topics.enable=True \n"
                        "delete.topic.enable=FALSE\nbroker.rack=a \nlog.cleanup.policy= compact , "
                        "delete \n");
  ASSERT_TRUE(parsed.config.ok()) << parsed.config.status();
  EXPECT_EQ(parsed.config->Int("num.partitions"), 3);
  EXPECT_TRUE(parsed.config->Bool("auto.create.topics.enable"));
  EXPECT_FALSE(parsed.config->Bool("delete.topic.enable"));
  EXPECT_EQ(parsed.config->Text("broker.rack"), "a");
  EXPECT_EQ(parsed.config->Text("log.cleanup.policy"), "compact,delete");
}

TEST(ServerConfigTest, AWrongWordInAListOrChoiceStopsTheStart) {
  ExpectContains(ErrorOf(std::string(kCombined) + "log.cleanup.policy=compat\n"),
                 "server.properties:7: log.cleanup.policy=compat: a list of compact, delete");
  EXPECT_TRUE(Parse(kCombined, {"log.cleanup.policy="}).config.ok());
  for (const char* wrong :
       {"compression.type=gzp", "log.message.timestamp.type=createtime", "process.roles=brokr",
        "quorate.default.durability=disk", "log.roll.jitter.ms=-1", "compression.gzip.level=0",
        "group.coordinator.rebalance.protocols=classic,modern", "num.io.threads=many",
        "log.retention.ms=", "log.cleaner.min.cleanable.ratio=2"}) {
    const std::string error = ErrorOf(kCombined, {wrong});
    ExpectContains(error, wrong);
    ExpectContains(error, "expected");
  }
  ExpectContains(ErrorOf(kCombined, {"log.dirs=\"/data\""}), "leave the quotes out");
  ExpectContains(ErrorOf(kCombined, {"num.partitions=3 # three"}), "its own line");
}

TEST(ServerConfigTest, WhatAsksForProtectionStopsTheStartWithoutShowingItsValue) {
  for (const char* asks : {"create.topic.policy.class.name=geheim",
                           "listener.name.plaintext.ssl.engine.factory.class=geheim",
                           "create.topic.policy.class.name=org.example.Policy"}) {
    const std::string error = ErrorOf(kCombined, {asks});
    ExpectContains(error, "not built yet");
    EXPECT_EQ(error.find("geheim"), std::string::npos);
  }
  // These ask for nothing.
  EXPECT_TRUE(Parse(kCombined, {"authorizer.class.name=", "ssl.client.auth=none"}).config.ok());
}

TEST(ServerConfigTest, NoKeyOfKafkaIsUnknown) {
  for (const char* key :
       {"share.coordinator.threads=1", "remote.log.manager.task.interval.ms=30000",
        "zookeeper.connect=localhost:2181", "rsm.config.bucket=b", "log.cleaner.io.buffer.size=1",
        "listener.name.plaintext.num.network.threads=5", "inter.broker.protocol.version=3.9"}) {
    Parsed parsed = Parse(kCombined, {key});
    ASSERT_TRUE(parsed.config.ok()) << parsed.config.status();
    ASSERT_EQ(parsed.warnings.size(), 1u) << key;
    ExpectContains(parsed.warnings[0], "has no effect: ");
  }
}

TEST(ServerConfigTest, AHeartbeatFitsItsSession) {
  Parsed parsed = Parse(kCombined, {"broker.heartbeat.interval.ms=2000"});  // Kafka's default
  EXPECT_EQ(parsed.config->Int("broker.heartbeat.interval.ms"), 500);
  ASSERT_EQ(parsed.warnings.size(), 1u);
  ExpectContains(parsed.warnings[0], "500 is taken");
  parsed =
      Parse(kCombined, {"broker.heartbeat.interval.ms=2000", "broker.session.timeout.ms=9000"});
  EXPECT_EQ(parsed.config->Int("broker.heartbeat.interval.ms"), 2000);
  EXPECT_TRUE(parsed.warnings.empty());
  parsed = Parse(kCombined, {"broker.session.timeout.ms=300"});
  EXPECT_EQ(parsed.config->Int("broker.heartbeat.interval.ms"), 100);
  EXPECT_TRUE(parsed.warnings.empty());
}

TEST(ServerConfigTest, WhatApacheKafkaLeavesToOthersIsNotChecked) {
  // A Kubernetes service called kafka makes the first one.
  for (const char* any : {"port=tcp://10.0.0.7:9092", "log.message.downconversion.enable=yes",
                          "reserved.broker.max.id=", "metadata.log.segment.min.bytes=many"}) {
    Parsed parsed = Parse(kCombined, {any});
    EXPECT_TRUE(parsed.config.ok()) << parsed.config.status();
    EXPECT_EQ(parsed.warnings.size(), 1u) << any;
  }
}

TEST(ServerConfigTest, AListenersOwnKeyMayBeEmptyOrAtItsDefault) {
  EXPECT_TRUE(Parse(kCombined, {"listener.name.plaintext.ssl.client.auth=none",
                                "listener.name.plaintext.ssl.endpoint.identification.algorithm=",
                                "listener.name.plaintext.plain.sasl.jaas.config="})
                  .config.ok());
}

constexpr char kAlone[] =
    "process.roles=broker,controller\n"
    "node.id=1\n"
    "controller.quorum.voters=1@127.0.0.1:9093\n"
    "listeners=SSL://:9092,CONTROLLER://:9093\n"
    "ssl.keystore.location=/k.pem\n";

TEST(ServerConfigTest, AListenersOwnValueCountsBeforeThatOfAll) {
  const std::string text = std::string(kAlone) +
                           "ssl.client.auth=required\nlistener.name.ssl.ssl.client.auth=none\n"
                           "quorate.allow.insecure.listeners=true\n";
  const Parsed parsed = Parse(text);
  ASSERT_TRUE(parsed.config.ok()) << parsed.config.status();
  EXPECT_EQ(parsed.config->TextFor("SSL", "ssl.client.auth"), "none");
  EXPECT_EQ(parsed.config->KeyFor("SSL", "ssl.client.auth"), "listener.name.ssl.ssl.client.auth");
  EXPECT_EQ(parsed.config->TextFor("OTHER", "ssl.client.auth"), "required");
  EXPECT_EQ(parsed.config->KeyFor("OTHER", "ssl.client.auth"), "ssl.client.auth");
}

TEST(ServerConfigTest, WhoEncryptsNeedsACertificate) {
  ExpectContains(ErrorOf(kAlone, {"ssl.keystore.location="}), "needs a key and a certificate");
  ExpectContains(ErrorOf(kCombined, {"quorate.http.listener=https://127.0.0.1:8080"}),
                 "listener HTTP encrypts");
  const Parsed unused = Parse(kCombined, {"ssl.keystore.location=/k.pem"});
  ASSERT_EQ(unused.warnings.size(), 1u);
  ExpectContains(unused.warnings[0], "no listener encrypts");
}

TEST(ServerConfigTest, BeyondThisMachineAListenerHasToAskWhoComes) {
  ExpectContains(ErrorOf(kAlone), "does not authenticate clients");
  const Parsed asks = Parse(kAlone, {"ssl.client.auth=required"});
  ASSERT_TRUE(asks.config.ok()) << asks.config.status();
  // Nobody else is to come in where other nodes would.
  EXPECT_TRUE(asks.config->makes_own_certificate);
}

TEST(ServerConfigTest, NodesAreNotMoreOpenThanTheirFileSays) {
  const std::string many = std::string(kCombined) + "ssl.keystore.location=/k.pem\n";
  const std::string trusted = "quorate.allow.insecure.listeners=true";
  const std::string what_to_do = "quorate.node.keystore.location";
  ExpectContains(ErrorOf(many, {"listeners=SSL://:9092,CONTROLLER://127.0.0.1:9093", trusted}),
                 what_to_do);
  ExpectContains(ErrorOf(many, {"security.inter.broker.protocol=SSL", trusted}), what_to_do);
  ExpectContains(ErrorOf(many, {"listener.security.protocol.map=CONTROLLER:SSL,PLAINTEXT:PLAINTEXT",
                                "listeners=PLAINTEXT://:9092,CONTROLLER://:9093", trusted}),
                 what_to_do);
  const Parsed certified = Parse(
      many, {"listeners=SSL://:9092,CONTROLLER://:9093", "ssl.client.auth=required",
             "quorate.node.keystore.location=/n.pem", "quorate.node.truststore.location=/a.pem"});
  EXPECT_TRUE(certified.config.ok()) << certified.config.status();
  ExpectContains(ErrorOf(many, {"quorate.node.keystore.location=/n.pem"}),
                 "quorate.node.truststore.location belongs to it");
}

TEST(ServerConfigTest, ANodeThatChangesOverKeepsNobodyOut) {
  const std::string changes = std::string(kCombined) + "quorate.node.tls=both\n";
  const std::vector<std::string> certificate = {"quorate.node.keystore.location=/n.pem",
                                                "quorate.node.truststore.location=/a.pem"};
  ExpectContains(ErrorOf(changes, {}), "quorate.node.tls=both: both needs a certificate");
  const Parsed inside = Parse(changes, certificate);
  ASSERT_TRUE(inside.config.ok()) << inside.config.status();
  EXPECT_TRUE(inside.config->node_has_certificate());
  EXPECT_FALSE(inside.config->nodes_are_protected());

  std::vector<std::string> open = certificate;
  open.push_back("listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://:9093");
  ExpectContains(ErrorOf(changes, open),
                 "quorate.node.tls=both: both accepts unauthenticated nodes");
  open.emplace_back("quorate.allow.insecure.listeners=true");
  EXPECT_TRUE(Parse(changes, open).config.ok());
}

TEST(ServerConfigTest, OnlyALoginOrACertificateSaysWhoAClientIs) {
  const auto asks = [](const std::string& protocol, const std::string& client_auth) {
    const Parsed parsed =
        Parse(kCombined,
              {"listeners=" + protocol + "://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093",
               "controller.quorum.voters=1@127.0.0.1:9093", "sasl.enabled.mechanisms=SCRAM-SHA-256",
               "ssl.keystore.location=server.pem", "ssl.client.auth=" + client_auth});
    EXPECT_TRUE(parsed.config.ok()) << parsed.config.status();
    return parsed.config.ok() &&
           parsed.config->AsksWhoItIs(parsed.config->client_listeners.front());
  };
  EXPECT_FALSE(asks("PLAINTEXT", "required"));
  EXPECT_FALSE(asks("SSL", "none"));
  EXPECT_FALSE(asks("SSL", "requested"));
  EXPECT_TRUE(asks("SSL", "required"));
  EXPECT_TRUE(asks("SSL", "REQUIRED"));
  EXPECT_TRUE(asks("SASL_SSL", "none"));
  EXPECT_TRUE(asks("SASL_PLAINTEXT", "none"));
}

TEST(ServerConfigTest, ASaslListenerSaysWhoLogsInAndHow) {
  const std::vector<std::string> sasl = {
      "listeners=SASL_PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093",
      "controller.quorum.voters=1@127.0.0.1:9093", "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512",
      "listener.name.sasl_plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain."
      "PlainLoginModule required username=\"x\" password=\"y\" user_alice=\"a1\";"};
  const Parsed parsed = Parse(kCombined, sasl);
  ASSERT_TRUE(parsed.config.ok()) << parsed.config.status();
  const ListenerConfig& listener = parsed.config->client_listeners.front();
  EXPECT_EQ(listener.mechanisms, (std::vector<std::string>{"PLAIN", "SCRAM-SHA-512"}));
  EXPECT_EQ(listener.plain_users.size(), 1u);
  EXPECT_EQ(listener.plain_users.at("alice"), "a1");
  std::vector<std::string> broken = sasl;
  broken.push_back("listener.name.sasl_plaintext.plain.sasl.jaas.config=geheim");
  const std::string error = ErrorOf(kCombined, broken);
  ExpectContains(error, "plain.sasl.jaas.config");
  EXPECT_EQ(error.find("geheim"), std::string::npos) << error;
}

TEST(ServerConfigTest, OnlyAKnownAuthorizerDecides) {
  ExpectContains(ErrorOf(kCombined, {"authorizer.class.name=org.example.Own"}), "only org.apache");
  EXPECT_TRUE(Parse(kCombined, {"authorizer.class.name=org.apache.kafka.metadata.authorizer."
                                "StandardAuthorizer",
                                "super.users=User:admin;User:CN=bob,O=x"})
                  .config.ok());
  ExpectContains(ErrorOf(kCombined, {"super.users=admin"}), "User:NAME expected");
}

TEST(ServerConfigTest, APasswordIsNotShown) {
  const Parsed parsed = Parse(kCombined, {"ssl.keystore.password=${geheim}"});
  ASSERT_EQ(parsed.warnings.size(), 1u);
  EXPECT_EQ(parsed.warnings[0].find("geheim"), std::string::npos) << parsed.warnings[0];
}

TEST(ServerConfigTest, ATopicsKeyIsNamedAsTheBrokerKnowsIt) {
  Parsed parsed = Parse(kCombined, {"max.message.bytes=5"});
  ASSERT_EQ(parsed.warnings.size(), 1u);
  ExpectContains(parsed.warnings[0], "default is set by message.max.bytes");
}

TEST(ServerConfigTest, VariablesThatNobodyFilledInAreNamed) {
  for (const char* left : {"advertised.listeners=PLAINTEXT://$PUBLIC_IP:9092", "node.id={{ id }}",
                           "controller.quorum.voters=1@${HOST}:9093"}) {
    ExpectContains(ErrorOf(kCombined, {left}), "write the value out");
  }
  // A path may be called so, but hardly ever is.
  Parsed parsed = Parse(kCombined, {"log.dirs=${DATA}/logs"});
  ASSERT_TRUE(parsed.config.ok()) << parsed.config.status();
  ASSERT_EQ(parsed.warnings.size(), 1u);
  ExpectContains(parsed.warnings[0], "as it stands");
}

TEST(ServerConfigTest, AMissingKeyIsFoundInItsMisspelling) {
  ExpectContains(ErrorOf("proces.roles=broker\n"),
                 "process.roles is not set; say broker, controller or broker,controller; "
                 "server.properties:1 has the unknown key proces.roles");
  ExpectContains(ErrorOf("process.roles=broker\n\xc2\xa0\xc2\xa0node.id=1\n"), "no-break space");
  ExpectContains(ErrorOf("process.roles=\xc2\xa0"
                         "broker\n"),
                 "no-break space");
}

TEST(ServerConfigTest, EmptyValuesOfATemplateSetNothing) {
  const auto config =
      Parse(kCombined, {"metadata.log.dir=", "advertised.listeners=", "broker.rack="}).config;
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->metadata_log_dir, "/data/a");
  EXPECT_EQ(config->client_listeners[0].advertised.port, 9092);
  ExpectContains(ErrorOf(kCombined, {"controller.quorum.voters="}), "list all controllers");
}

// Set while brokers run, it could not be taken back either.
TEST(ServerConfigTest, ABrokerThatLetsNobodyInIsRefused) {
  ExpectContains(ErrorOf(kCombined, {"max.connections=0"}), "from 1 to 2147483647");
}

TEST(ServerConfigTest, AGapInAListIsRefused) {
  for (const char* gap :
       {"log.dirs=,/data/2", "log.dirs=/a, ,/b", "log.dirs=,",
        "controller.quorum.voters=1@127.0.0.1:9093,", "process.roles=broker,controller,"}) {
    ExpectContains(ErrorOf(kCombined, {gap}), "both sides of each comma");
  }
}

TEST(ServerConfigTest, WhatIsSaidTwiceCountsOnce) {
  const auto config = Parse(kCombined, {"log.dirs=/a,/b,/a/", "metadata.log.dir=/b/",
                                        "controller.quorum.voters=1@h:9093,1@h:9093"})
                          .config;
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->log_dirs, (std::vector<std::string>{"/a", "/b"}));
  EXPECT_EQ(config->metadata_log_dir, "/b");
  EXPECT_EQ(config->voters.size(), 1u);
  ExpectContains(ErrorOf(kCombined, {"controller.quorum.voters=1@h:9093,1@i:9093"}), "twice");
}

TEST(ServerConfigTest, RetentionOfZeroIsRefusedWhereItCounts) {
  for (const char* zero :
       {"log.retention.ms=0", "log.retention.minutes=0", "log.retention.hours=0"}) {
    ExpectContains(ErrorOf(kCombined, {zero}), "-1 to keep the data for ever");
  }
  EXPECT_TRUE(Parse(kCombined, {"log.retention.hours=0", "log.retention.ms=5"}).config.ok());
}

TEST(ServerConfigTest, AFollowerWaitsForLessThanTheLagThatCostsItsPlace) {
  ExpectContains(ErrorOf(kCombined, {"replica.lag.time.max.ms=400"}),
                 "replica.fetch.wait.max.ms is above replica.lag.time.max.ms");
}

TEST(ServerConfigTest, ABootstrapServerMayNameItsProtocol) {
  const auto config =
      Parse(kCombined, {"controller.quorum.bootstrap.servers=CONTROLLER://h:9093"}).config;
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->bootstrap_servers, (std::vector<Endpoint>{{"h", 9093}}));
}

TEST(ServerConfigTest, OneFileMayAdvertiseTheListenersOfBothRoles) {
  const std::string advertised = "advertised.listeners=PLAINTEXT://h:9092,CONTROLLER://h:9093";
  const auto broker = Parse(kCombined, {"process.roles=broker", "node.id=9", advertised,
                                        "listeners=PLAINTEXT://127.0.0.1:9092"})
                          .config;
  ASSERT_TRUE(broker.ok()) << broker.status();
  EXPECT_EQ(broker->client_listeners[0].advertised, (Endpoint{"h", 9092}));
  const auto controller = Parse(kCombined, {"process.roles=controller", advertised,
                                            "listeners=CONTROLLER://127.0.0.1:9093"})
                              .config;
  ASSERT_TRUE(controller.ok()) << controller.status();
  EXPECT_EQ(controller->controller_listener->advertised, (Endpoint{"h", 9093}));
}

TEST(ServerConfigTest, AValueThatSomebodyElseFillsInIsRefused) {
  ExpectContains(ErrorOf(kCombined, {"config.providers=env", "broker.rack=${env:RACK}"}),
                 "config.providers.env.class is not set");
  EXPECT_TRUE(Parse(kCombined, {"config.providers=env"}).config.ok());
}

TEST(ServerConfigTest, EndpointsParse) {
  EXPECT_EQ(ParseEndpoint("h:1"), (Endpoint{"h", 1}));
  EXPECT_EQ(ParseEndpoint("[::1]:9092"), (Endpoint{"::1", 9092}));
  EXPECT_EQ(ParseEndpoint(":9092"), (Endpoint{"", 9092}));
  EXPECT_FALSE(ParseEndpoint("h:65536"));
  EXPECT_FALSE(ParseEndpoint("h"));
  EXPECT_FALSE(ParseEndpoint("::1:9092"));
  EXPECT_EQ(ParseEndpoint("kafka_0.kafka-headless:9092"),
            (Endpoint{"kafka_0.kafka-headless", 9092}));
  EXPECT_FALSE(ParseEndpoint("$HOST:9092"));
  EXPECT_FALSE(ParseEndpoint("<host>:9092"));
}

TEST(ConfigKeysTest, NearestNeedsSomeLikeness) {
  EXPECT_EQ(NodeSettings().Nearest("num.partition"), "num.partitions");
  EXPECT_FALSE(NodeSettings().Nearest("zzz"));
}

TEST(ConfigKeysTest, EveryDefaultIsAllowed) {
  for (const ConfigKey& key : NodeSettings().keys()) {
    if (key.default_value.empty()) continue;
    EXPECT_TRUE(CheckConfigValue(key, key.default_value).ok()) << key.name;
  }
}

TEST(ConfigKeysTest, EachKeyStandsOnceAndSaysWhatItDoesOrWhyNot) {
  std::string_view last;
  for (const ConfigKey& key : NodeSettings().keys()) {
    EXPECT_NE(key.name, last);
    EXPECT_FALSE(key.text.empty()) << key.name;
    last = key.name;
  }
}

TEST(ServerConfigTest, AControllersConsoleNeedsAuthenticationWhileNodesSwitchToTls) {
  const Parsed parsed =
      Parse(kCombined, {"quorate.node.keystore.location=/node.pem",
                        "quorate.node.truststore.location=/ca.pem", "quorate.node.tls=both"});
  ASSERT_TRUE(parsed.config.ok()) << parsed.config.status();
  ServerConfig controller = *parsed.config;
  controller.is_broker = false;
  EXPECT_TRUE(controller.ConsoleAsksForLogin());
}

TEST(ServerConfigTest, AListenerSettingThatKafkaWouldIgnoreGetsAWarning) {
  const auto warnings_for = [](const std::string& prefix) {
    const std::string users = "sasl.jaas.config=PlainLoginModule required user_a=\"b\";";
    const Parsed parsed = Parse(
        std::string(kCombined) + "\n" + (prefix.empty() ? "" : "listener.name.") + prefix + users,
        {"listeners=SASL_PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093",
         "controller.quorum.voters=1@127.0.0.1:9093", "sasl.enabled.mechanisms=PLAIN"});
    return std::ranges::count_if(parsed.warnings, [](const std::string& warning) {
      return warning.find("Apache Kafka") != std::string::npos;
    });
  };
  EXPECT_EQ(warnings_for("sasl_plaintext.plain."), 0);
  for (const char* prefix :
       {"SASL_PLAINTEXT.plain.", "sasl_plaintext.PLAIN.", "sasl_plaintext.", ""})
    EXPECT_EQ(warnings_for(prefix), 1) << prefix;
}

TEST(ServerConfigTest, DoubtfulSettingsOfConsumerGroupsOnlyWarn) {
  for (const std::string line :
       {"group.consumer.session.timeout.ms=30000", "group.consumer.heartbeat.interval.ms=50000",
        "group.consumer.assignors=com.example.Own,range"}) {
    const Parsed parsed = Parse(kCombined, {line});
    ASSERT_TRUE(parsed.config.ok()) << parsed.config.status();
    ExpectContains(parsed.warnings.at(0), line.substr(0, line.find('=')));
  }
}

}  // namespace
}  // namespace quorate
