#include "chaos/proxy.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "base/posix/posix_clock.h"
#include "base/random.h"
#include "base/sim/links.h"
#include "base/sim/process.h"
#include "base/sim/sim_network.h"
#include "base/sim/world.h"
#include "base/uuid.h"
#include "broker/net/kafka_listener.h"
#include "chaos/director.h"
#include "chaos/message_reading.h"
#include "chaos/proxy_tls.h"
#include "chaos/record_hash.h"
#include "client/kafka_client_connection.h"
#include "proto/kafka/messages/api_versions.h"
#include "proto/kafka/messages/delete_topics.h"
#include "proto/kafka/messages/fetch.h"
#include "proto/kafka/messages/metadata.h"
#include "proto/kafka/messages/produce.h"
#include "proto/kafka/messages/sasl_authenticate.h"
#include "proto/kafka/messages/sasl_handshake.h"
#include "security/keys/authority.h"
#include "security/keys/key_store.h"
#include "storage/records/record_batch_builder.h"

namespace quorate::chaos {
namespace {

using kafka::KafkaError;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr int16_t kProduceVersion = 9;
constexpr int16_t kMetadataVersion = 9;
constexpr int16_t kFetchVersion = 11;

// A broker that takes each record and remembers what it was asked.
class FakeBroker final : public FrameHandler {
 public:
  FakeBroker(EventLoop* loop, Network* network)
      : loop_(loop), network_(network), memory_(loop, 1 << 20) {}
  void Open() {
    listener_ = std::make_unique<KafkaListener>(
        loop_, network_,
        ListenerOptions{.name = "PLAINTEXT", .bind = {"broker", 9092}, .limits = {}}, &memory_,
        this);
    ASSERT_TRUE(listener_->Start().ok());
    listener_->Serve();
  }
  void End() { listener_.reset(); }

  uint64_t NewConnectionId() override { return ++connections; }
  void OnConnectionClosed(const ConnectionInfo&) override { ++closed; }
  void HandleFrame(std::shared_ptr<const ConnectionInfo>, SharedBytes frame,
                   Responder responder) override {
    kafka::Reader in(std::move(frame));
    const kafka::RequestHeader header = DecodeRequestHeader(in).value();
    const auto reply = [&](const auto& response) {
      responder.Reply(ResponseFrame(header.correlation_id, header.api_version, response));
    };
    if (header.key() == kafka::ApiKey::kMetadata) {
      kafka::MetadataResponse response;
      auto& broker = response.brokers.emplace_back();
      broker.node_id = 1;
      broker.host = "broker";
      broker.port = 9092;
      for (const auto& [name, id] : topics) {
        auto& topic = response.topics.emplace_back();
        topic.name = name;
        topic.topic_id = id;
        if (id.is_zero()) topic.error_code = kafka::Code(KafkaError::kUnknownTopicOrPartition);
      }
      return reply(response);
    }
    if (header.key() == kafka::ApiKey::kDeleteTopics) {
      kafka::DeleteTopicsResponse response;
      response.responses.emplace_back().name = "orders";
      return reply(response);
    }
    if (header.key() == kafka::ApiKey::kFetch) {
      fetches.push_back(kafka::DecodeMessage<kafka::FetchRequest>(in, header.api_version).value());
      return reply(kafka::FetchResponse());
    }
    const auto request = kafka::DecodeMessage<kafka::ProduceRequest>(in, header.api_version);
    kafka::ProduceResponse response;
    for (const auto& topic : request->topic_data) {
      produced.push_back(topic.name);
      auto& result = response.responses.emplace_back();
      result.name = topic.name;
      for (const auto& partition : topic.partition_data) {
        result.partition_responses.emplace_back().index = partition.index;
      }
    }
    request->acks == 0 ? responder.NoReply() : reply(response);
  }

  std::map<std::string, Uuid> topics;  // zero: there is none
  std::vector<std::string> produced;
  std::vector<kafka::FetchRequest> fetches;
  uint64_t connections = 0;
  int closed = 0;

 private:
  EventLoop* const loop_;
  Network* const network_;
  RequestMemory memory_;
  std::unique_ptr<KafkaListener> listener_;
};

class ThreeHosts : public testing::Test {
 protected:
  ThreeHosts() {
    for (const char* host : {"broker", "proxy", "client"}) internet.AddHost(host);
  }
  sim::World world{1};
  sim::Links links{world};
  sim::Internet internet{links};
  sim::Process broker_process{world, "broker", 1};
  sim::Process proxy_process{world, "proxy", 2};
  sim::Process client_process{world, "client", 3};
  sim::SimNetwork broker_network{internet, broker_process};
  sim::SimNetwork proxy_network{internet, proxy_process};
  sim::SimNetwork client_network{internet, client_process};
};

class ChaosProxyTest : public ThreeHosts {
 protected:
  void SetUp() override {
    As(broker_process, [this] { broker.Open(); });
    As(proxy_process, [this] { ASSERT_TRUE(proxy.Start().ok()); });
  }
  template <typename Function>
  void As(sim::Process& process, Function function) {
    world.RunAs(process.loop(), function);
  }
  void Rule(const std::string& text) {
    As(proxy_process, [&] {
      ASSERT_TRUE(proxy.rules().Add(ParseRule(text).value(), world.now(), seconds(600)).ok());
    });
  }
  void Connect(const Endpoint& to) {
    ended.reset();
    As(client_process, [&] {
      client = std::make_unique<KafkaClientConnection>(
          &client_process.loop(), KafkaClientConnection::Options{.client_id = "billing-1"},
          [this](const absl::Status& why) { ended = why; });
      client_network.Connect(to, seconds(5), [this](auto stream) {
        ASSERT_TRUE(stream.ok());
        client->Start(*std::move(stream));
      });
    });
    world.RunUntil(world.now() + milliseconds(100));
  }
  // The answer, if it comes within `patience`.
  template <typename Request>
  std::optional<absl::StatusOr<kafka::ResponseTo<Request>>> Call(
      const Request& request, int16_t version, Micros patience = milliseconds(100)) {
    auto answer = std::make_shared<std::optional<absl::StatusOr<kafka::ResponseTo<Request>>>>();
    As(client_process, [&] {
      client->Call(request, version, [answer](auto response) { *answer = std::move(response); });
    });
    world.RunUntil(world.now() + patience);
    return *answer;
  }
  static kafka::ProduceRequest To(const std::vector<std::string>& topics) {
    kafka::ProduceRequest request;
    request.acks = -1;
    for (const std::string& name : topics) {
      auto& topic = request.topic_data.emplace_back();
      topic.name = name;
      topic.partition_data.emplace_back();
    }
    return request;
  }
  static kafka::ProduceRequest Record(const std::string& topic, const std::string& value) {
    kafka::ProduceRequest request = To({topic});
    RecordBatchBuilder builder;
    builder.Add(1000, std::nullopt, value);
    request.topic_data[0].partition_data[0].records =
        kafka::Records(SharedBytes::FromString(builder.Build()));
    return request;
  }
  void SendWithoutAcks(kafka::ProduceRequest request) {
    request.acks = 0;
    As(client_process, [&] {
      client->CallAny(
          kafka::ApiKey::kProduce, kProduceVersion,
          [&](kafka::Writer& out) { request.Encode(out, kProduceVersion); }, nullptr);
    });
  }
  std::vector<std::string> Taken() { return std::exchange(broker.produced, {}); }

  FakeBroker broker{&broker_process.loop(), &broker_network};
  ChaosProxy proxy{&proxy_process.loop(),
                   &proxy_network,
                   {.listen = {"proxy", 9092}, .brokers = {{"broker", 9092}}}};
  std::unique_ptr<KafkaClientConnection> client;
  std::optional<absl::Status> ended;  // why the client's connection did
};

TEST_F(ChaosProxyTest, ClientsFindDoorsInPlaceOfBrokers) {
  Connect({"proxy", 9092});
  const auto metadata = Call(kafka::MetadataRequest(), kMetadataVersion);
  ASSERT_TRUE(metadata.has_value() && metadata->ok());
  const auto& found = (*metadata)->brokers[0];
  EXPECT_EQ(found.host, "proxy");
  EXPECT_NE(found.port, 9092);
  Connect({found.host, found.port});
  ASSERT_TRUE(Call(To({"orders"}), kProduceVersion)->ok());
  EXPECT_EQ(Taken(), std::vector<std::string>{"orders"});
}

TEST_F(ChaosProxyTest, AnErrorStrikesOnlyWhatTheRuleNames) {
  Connect({"proxy", 9092});
  Rule("produce topic=orders client=billing* -> NOT_ENOUGH_REPLICAS x2");
  const auto alone = Call(To({"orders"}), kProduceVersion);
  EXPECT_EQ((*alone)->responses[0].partition_responses[0].error_code,
            kafka::Code(KafkaError::kNotEnoughReplicas));
  EXPECT_TRUE(Taken().empty());
  const auto both = Call(To({"orders", "payments"}), kProduceVersion);
  ASSERT_EQ((*both)->responses.size(), 2u);
  EXPECT_EQ((*both)->responses[0].name, "payments");
  EXPECT_EQ((*both)->responses[0].partition_responses[0].error_code, 0);
  EXPECT_EQ((*both)->responses[1].partition_responses[0].error_code,
            kafka::Code(KafkaError::kNotEnoughReplicas));
  EXPECT_EQ(Taken(), std::vector<std::string>{"payments"});
  EXPECT_EQ(
      (*Call(To({"orders"}), kProduceVersion))->responses[0].partition_responses[0].error_code, 0);
}

TEST_F(ChaosProxyTest, AfterMeansThatTheBrokerDidIt) {
  Connect({"proxy", 9092});
  Rule("produce -> REQUEST_TIMED_OUT after once");
  Rule("produce -> close after once");
  Rule("produce -> close once");
  const auto answer = Call(To({"orders"}), kProduceVersion);
  EXPECT_EQ((*answer)->responses[0].partition_responses[0].error_code,
            kafka::Code(KafkaError::kRequestTimedOut));
  EXPECT_EQ(Taken().size(), 1u);
  EXPECT_FALSE(Call(To({"orders"}), kProduceVersion)->ok());
  EXPECT_TRUE(ended.has_value());
  EXPECT_EQ(Taken().size(), 1u);
  Connect({"proxy", 9092});
  EXPECT_FALSE(Call(To({"orders"}), kProduceVersion)->ok());
  EXPECT_TRUE(Taken().empty());
}

TEST_F(ChaosProxyTest, DelaysComeBeforeOrAfterTheBroker) {
  Connect({"proxy", 9092});
  Rule("produce -> delay 500ms once");
  Rule("produce -> slow 500ms once");
  Rule("produce -> throttle 2s once");
  EXPECT_FALSE(Call(To({"orders"}), kProduceVersion).has_value());
  EXPECT_TRUE(Taken().empty());
  world.RunUntil(world.now() + milliseconds(500));
  EXPECT_EQ(Taken().size(), 1u);
  EXPECT_FALSE(Call(To({"orders"}), kProduceVersion).has_value());
  EXPECT_EQ(Taken().size(), 1u);
  world.RunUntil(world.now() + milliseconds(500));
  EXPECT_EQ((*Call(To({"orders"}), kProduceVersion))->throttle_time_ms, 2000);
}

TEST_F(ChaosProxyTest, ASilentConnectionStaysOpen) {
  Connect({"proxy", 9092});
  Rule("produce -> half once");
  EXPECT_FALSE(Call(To({"orders"}), kProduceVersion, seconds(20)).has_value());
  EXPECT_FALSE(Call(To({"orders"}), kProduceVersion, seconds(20)).has_value());
  EXPECT_EQ(Taken().size(), 1u);
  EXPECT_FALSE(ended.has_value());
  Rule("produce -> silence once");
  Connect({"proxy", 9092});
  EXPECT_FALSE(Call(To({"orders"}), kProduceVersion, seconds(20)).has_value());
  EXPECT_TRUE(Taken().empty());
  EXPECT_FALSE(ended.has_value());
}

TEST_F(ChaosProxyTest, RequestsThatNobodyAnswersPass) {
  Connect({"proxy", 9092});
  SendWithoutAcks(To({"orders"}));
  EXPECT_TRUE(Call(To({"payments"}), kProduceVersion)->ok());
  EXPECT_EQ(Taken(), (std::vector<std::string>{"orders", "payments"}));
}

TEST_F(ChaosProxyTest, FetchesHaveNoSession) {
  Connect({"proxy", 9092});
  kafka::FetchRequest request;
  request.session_epoch = 0;  // asks for one
  ASSERT_TRUE(Call(request, kFetchVersion)->ok());
  ASSERT_EQ(broker.fetches.size(), 1u);
  EXPECT_EQ(broker.fetches[0].session_epoch, -1);
}

// What is written, and whether the client learned it, survives every kind of silence.
TEST_F(ChaosProxyTest, TheWitnessKnowsWhatWasAcknowledged) {
  Connect({"proxy", 9092});
  const auto send = [this](const std::string& value) {
    return Call(Record("orders", value), kProduceVersion);
  };
  ASSERT_TRUE(send("a")->ok());
  Rule("produce -> NOT_ENOUGH_REPLICAS once");
  Rule("produce -> close after once");
  ASSERT_TRUE(send("b")->ok());
  ASSERT_FALSE(send("b")->ok());
  Connect({"proxy", 9092});
  ASSERT_TRUE(send("b")->ok());
  const Evidence& evidence = proxy.witness().evidence();
  ASSERT_EQ(evidence.sent.size(), 1u);
  std::vector<std::string> records;
  for (const auto& [hash, sent] : evidence.sent.at({"orders", 0})) {
    std::string& text = records.emplace_back();
    for (const Sending& one : sent.sendings) {
      text += one.acknowledged() ? "acknowledged " : "failed ";
      EXPECT_EQ(one.acks, -1);
      EXPECT_EQ(one.copy, HashOfCopy(hash, 1000));
      EXPECT_NE(one.ended, MonoTime::Max());
      EXPECT_FALSE(one.idempotent());
    }
  }
  std::sort(records.begin(), records.end());
  EXPECT_EQ(records, (std::vector<std::string>{"acknowledged ", "failed failed acknowledged "}));
  EXPECT_EQ(evidence.clients[0].id, "billing-1");
  EXPECT_EQ(evidence.failures.size(), 2u);
}

TEST_F(ChaosProxyTest, TheWitnessCountsWhatNobodyPromisedToKeep) {
  Connect({"proxy", 9092});
  SendWithoutAcks(Record("orders", "a"));
  world.RunUntil(world.now() + milliseconds(100));
  const Evidence& evidence = proxy.witness().evidence();
  EXPECT_TRUE(evidence.sent.empty());
  ASSERT_TRUE(evidence.unanswered.contains("orders"));
  EXPECT_EQ(evidence.unanswered.at("orders").records, 1);
  EXPECT_EQ(evidence.unanswered.at("orders").clients.size(), 1u);
}

TEST_F(ChaosProxyTest, AProgramThatWasKilledComesBackAsAnotherProducer) {
  Connect({"proxy", 9092});
  const auto send = [this] { return Call(Record("orders", "a"), kProduceVersion)->ok(); };
  ASSERT_TRUE(send());
  ASSERT_TRUE(send());
  As(proxy_process, [this] { proxy.witness().OnFailure(kProgramKilled); });
  ASSERT_TRUE(send());
  const auto& records = proxy.witness().evidence().sent.at({"orders", 0});
  ASSERT_EQ(records.size(), 1u);
  std::vector<int64_t> producers;
  for (const Sending& one : records.begin()->second.sendings) {
    EXPECT_FALSE(one.idempotent());
    producers.push_back(one.producer);
  }
  EXPECT_EQ(producers, (std::vector<int64_t>{-1, -1, -2}));
}

TEST_F(ChaosProxyTest, ATopicThatIsMadeAgainIsAnotherOne) {
  Connect({"proxy", 9092});
  const auto written = [this] { return proxy.witness().evidence().sent.size(); };
  const auto send = [this] { return Call(Record("orders", "a"), kProduceVersion)->ok(); };
  const auto look = [this] { return Call(kafka::MetadataRequest(), 12)->ok(); };
  SeededRandom random(1);
  const Uuid first = Uuid::Generate(random);
  const Uuid second = Uuid::Generate(random);
  broker.topics["orders"] = first;
  ASSERT_TRUE(look() && send() && look());
  EXPECT_EQ(written(), 1u);
  // Somebody else deleted it, and made it again.
  broker.topics["orders"] = second;
  ASSERT_TRUE(look());
  EXPECT_EQ(written(), 0u);
  ASSERT_TRUE(send());
  broker.topics["orders"] = first;  // a broker that lags behind
  ASSERT_TRUE(look());
  EXPECT_EQ(written(), 1u);
  kafka::DeleteTopicsRequest request;
  request.topic_names = {"orders"};
  ASSERT_TRUE(Call(request, 4)->ok());
  EXPECT_EQ(written(), 0u);
  EXPECT_EQ(proxy.witness().evidence().deleted, 2);
}

TEST_F(ChaosProxyTest, ATopicThatIsMissingTakesNoOthersRules) {
  Connect({"proxy", 9092});
  broker.topics["oders"] = Uuid();
  ASSERT_TRUE(Call(kafka::MetadataRequest(), 12)->ok());
  Rule("produce topic=oders -> close");
  EXPECT_TRUE(Call(To({"orders"}), kProduceVersion)->ok());
  Rule("produce topic=orders -> close");
  EXPECT_FALSE(Call(To({"orders"}), kProduceVersion)->ok());
}

TEST_F(ChaosProxyTest, EachEndOfAConnectionEndsTheOther) {
  Connect({"proxy", 9092});
  ASSERT_TRUE(Call(To({"orders"}), kProduceVersion)->ok());
  As(client_process, [this] { client.reset(); });
  world.RunUntil(world.now() + seconds(1));
  EXPECT_EQ(broker.closed, 1);
  Connect({"proxy", 9092});
  ASSERT_TRUE(Call(To({"orders"}), kProduceVersion)->ok());
  As(broker_process, [this] { broker.End(); });
  world.RunUntil(world.now() + seconds(1));
  EXPECT_TRUE(ended.has_value());
}

class DepartureTest : public ChaosProxyTest {
 protected:
  Endpoint Door() {
    Endpoint door;
    As(proxy_process, [&] { door = proxy.DoorOf(1, {"broker", 9092}).value(); });
    return door;
  }
  bool Refuses(const Endpoint& door) {
    std::optional<absl::Status> status;
    As(client_process, [&] {
      client_network.Connect(door, seconds(5), [&](auto stream) { status = stream.status(); });
    });
    world.RunUntil(world.now() + milliseconds(100));
    return status.has_value() && !status->ok();
  }
  bool Serves(const Endpoint& door) {
    Connect(door);
    const auto answer = Call(To({"orders"}), kProduceVersion);
    return answer.has_value() && answer->ok();
  }
};

TEST_F(DepartureTest, TheDoorOfADeadBrokerIsShutUntilItIsBack) {
  const Endpoint door = Door();
  ASSERT_TRUE(Serves(door));
  As(broker_process, [this] { broker.End(); });
  world.RunUntil(world.now() + seconds(1));
  EXPECT_TRUE(Refuses(door));
  As(broker_process, [this] { broker.Open(); });
  world.RunUntil(world.now() + milliseconds(200));
  EXPECT_FALSE(Refuses(door));
}

TEST_F(DepartureTest, ABrokerReturnsAtANewAddressWhileItsBootstrapAddressStays) {
  Endpoint bootstrap;
  As(proxy_process, [&] { bootstrap = proxy.OpenBootstrapDoor(1, {"broker", 9092}).value(); });
  for (const OldAddress fate : {OldAddress::kRefusing, OldAddress::kSilent}) {
    const Endpoint old = Door();
    As(proxy_process, [&] { proxy.OnDeparture(1, {.duration = seconds(2), .old_address = fate}); });
    EXPECT_EQ(Door(), old) << "until it returns";
    world.RunUntil(world.now() + seconds(3));
    EXPECT_TRUE(Serves(Door()) && Serves(bootstrap));
    EXPECT_EQ(Refuses(old), fate == OldAddress::kRefusing);
    if (fate == OldAddress::kRefusing) continue;
    EXPECT_FALSE(Serves(old));
    EXPECT_FALSE(ended.has_value());
  }
}

TEST_F(DepartureTest, ABrokerThatWarmsUpServesItsRequestsLate) {
  As(proxy_process, [&] { proxy.OnDeparture(1, {.warm_up = seconds(2)}); });
  EXPECT_FALSE(Serves(Door()));
  EXPECT_TRUE(Taken().empty());
  world.RunUntil(world.now() + seconds(2));
  EXPECT_EQ(Taken().size(), 1U);
}

TEST_F(DepartureTest, AnOutageClosesAndRefusesConnectionsUntilItsLaterEnd) {
  ASSERT_TRUE(Serves(Door()));
  As(proxy_process, [&] {
    EXPECT_FALSE(proxy.BeginOutage(7, seconds(1)).ok());
    EXPECT_TRUE(proxy.BeginOutage(kAllNodes, seconds(5)).ok());
    EXPECT_TRUE(proxy.BeginOutage(1, seconds(1)).ok());
  });
  world.RunUntil(world.now() + seconds(4));
  EXPECT_TRUE(ended.has_value() && Refuses(Door()) && Refuses({"proxy", 9092}));
  world.RunUntil(world.now() + seconds(1));
  EXPECT_TRUE(Serves(Door()) && Serves({"proxy", 9092}));
}

// A broker with TLS, whose users are the tokens with which they log in; "wrong" is refused.
class GuardedBroker final : public FrameHandler {
 public:
  GuardedBroker(EventLoop* loop, Network* network)
      : loop_(loop),
        memory_(loop, 1 << 20),
        listener_(loop, network,
                  {.name = "SASL_SSL",
                   .bind = {"broker", 9092},
                   .limits = {},
                   .principal_of = [](const std::string& subject) { return subject; }},
                  &memory_, this) {}
  void Open() {
    ASSERT_TRUE(listener_.Start().ok());
    listener_.Serve();
  }

  uint64_t NewConnectionId() override { return ++connections_; }
  void HandleFrame(std::shared_ptr<const ConnectionInfo> connection, SharedBytes frame,
                   Responder responder) override {
    const auto become = [&](std::string_view user, bool bare_tokens) {
      auto known = std::make_shared<ConnectionInfo>(*connection);
      known->principal = user;
      known->bare_tokens = bare_tokens;
      responder.Identify(std::move(known));
    };
    if (connection->bare_tokens) {
      become(frame.view(), false);
      return responder.Reply(kafka::Writer().FinishFrame());
    }
    kafka::Reader in(std::move(frame));
    const kafka::RequestHeader header = DecodeRequestHeader(in).value();
    const auto reply = [&](const auto& response) {
      responder.Reply(ResponseFrame(header.correlation_id, header.api_version, response));
    };
    if (header.key() == kafka::ApiKey::kApiVersions) return reply(kafka::ApiVersionsResponse());
    if (header.key() == kafka::ApiKey::kSaslHandshake) {
      become(connection->principal, header.api_version == 0);
      return reply(kafka::SaslHandshakeResponse());
    }
    if (header.key() != kafka::ApiKey::kSaslAuthenticate) {
      writers.push_back(connection->principal);
      return reply(kafka::ProduceResponse());
    }
    const auto request =
        kafka::DecodeMessage<kafka::SaslAuthenticateRequest>(in, header.api_version);
    kafka::SaslAuthenticateResponse response;
    if (request->auth_bytes.view() == "wrong") {
      response.error_code = kafka::Code(KafkaError::kSaslAuthenticationFailed);
      loop_->RunAfter(milliseconds(10), [this, id = connection->id] {
        listener_.CloseConnection(id, absl::OkStatus());
      });
    }
    become(request->auth_bytes.view(), false);
    reply(response);
  }

  std::vector<std::string> writers;  // the principal of each other request

 private:
  EventLoop* const loop_;
  RequestMemory memory_;
  KafkaListener listener_;
  uint64_t connections_ = 0;
};

// A client's connection, byte by byte.
struct BareClient final : Connection::Handler {
  std::span<char> ReadBuffer() override { return buffer; }
  void OnRead(size_t length) override { received.append(buffer.data(), length); }
  void OnClosed(const absl::Status&) override { ended = true; }

  std::array<char, 1024> buffer{};
  std::string received;
  bool ended = false;
  std::unique_ptr<Connection> stream;
};

class SecureProxyTest : public ThreeHosts {
 protected:
  static constexpr Micros kMoment = milliseconds(100);

  // OpenSSL compares certificates with the real time.
  static Authority NewAuthority() {
    return Authority::Make("cluster", PosixClock().WallNow(), std::chrono::hours(24)).value();
  }
  // For a host or a client of this name.
  TlsKeys KeysOf(const std::string& name) const {
    const CertificateRequest request{
        .common_name = name, .hosts = {name}, .for_server = true, .for_client = true};
    const IssuedCertificate issued = authority.Issue(request, PosixClock().WallNow()).value();
    const KeyEntry own = ReadKeyStore(issued.key + issued.certificate, {})->keys.front();
    return {own.key, own.chain, ReadKeyStore(authority.certificate_pem(), {})->trusted};
  }
  static std::shared_ptr<const CurrentTls> Current(TlsSide side, TlsKeys keys) {
    TlsSettings settings;
    settings.side = side;
    settings.keys = std::move(keys);
    settings.client_certificate = ClientCertificate::kRequested;
    return std::make_shared<const CurrentTls>(TlsContext::Make(settings).value());
  }

  void SetUp() override {
    world.RunAs(broker_process.loop(), [this] { broker.Open(); });
  }
  // `own`: of the proxy's owner.
  void StartProxy(const TlsKeys& own) {
    world.RunAs(proxy_process.loop(), [&] {
      proxy_tls.emplace(&proxy_process.loop(), &proxy_network,
                        TlsOfProxy(KeysOf("proxy"), own, /*check_host=*/true).value());
      proxy.emplace(
          &proxy_process.loop(), &*proxy_tls,
          ProxyOptions{
              .listen = {"proxy", 9092}, .brokers = {{"broker", 9092}}, .asks_for_login = true});
      ASSERT_TRUE(proxy->Start().ok());
    });
  }
  void Rule(const std::string& text) {
    ASSERT_TRUE(proxy->rules().Add(ParseRule(text).value(), world.now(), seconds(600)).ok());
  }
  // `certificate`: whose the client shows; empty: none.
  void Connect(const std::string& certificate = "") {
    TlsKeys keys = KeysOf(certificate.empty() ? "nobody" : certificate);
    if (certificate.empty()) keys = {nullptr, {}, keys.trusted};
    world.RunAs(client_process.loop(), [&] {
      client = std::make_unique<BareClient>();
      client_tls.emplace(&client_process.loop(), &client_network,
                         TlsNetwork::Options{nullptr, Current(TlsSide::kClient, keys)});
      client_tls->Connect({"proxy", 9092}, seconds(5), [this](auto stream) {
        ASSERT_TRUE(stream.ok()) << stream.status();
        client->stream = *std::move(stream);
        client->stream->Start(client.get());
      });
    });
    world.RunUntil(world.now() + kMoment);
  }
  // What comes back, with its size.
  std::string Send(std::vector<OutPiece> frame) {
    world.RunAs(client_process.loop(), [&] { client->stream->Send(std::move(frame)); });
    world.RunUntil(world.now() + kMoment);
    return std::exchange(client->received, "");
  }
  template <typename Request>
  std::optional<kafka::ResponseTo<Request>> Call(const Request& request, int16_t version) {
    const std::string answer =
        Send(kafka::RequestFrame({.api_version = version, .client_id = "billing"}, request));
    if (answer.empty()) return std::nullopt;
    return ReadAnswer<kafka::ResponseTo<Request>>(SharedBytes::FromString(answer.substr(4)),
                                                  version);
  }
  bool Shake(int16_t version) {
    kafka::SaslHandshakeRequest request;
    request.mechanism = "PLAIN";
    return Call(request, version).has_value();
  }
  // The error code; nullopt without an answer.
  std::optional<int16_t> LogIn(const std::string& token) {
    if (!Shake(1)) return std::nullopt;
    kafka::SaslAuthenticateRequest request;
    request.auth_bytes = SharedBytes::Copy(token);
    const auto answer = Call(request, 1);
    return answer ? std::optional(answer->error_code) : std::nullopt;
  }
  bool Greet() { return Call(kafka::ApiVersionsRequest(), 0).has_value(); }
  bool Write() {
    kafka::ProduceRequest request;
    request.acks = -1;
    return Call(request, kProduceVersion).has_value();
  }

  const Authority authority = NewAuthority();
  TlsNetwork broker_tls{&broker_process.loop(),
                        &broker_network,
                        {Current(TlsSide::kServer, KeysOf("broker")), nullptr}};
  GuardedBroker broker{&broker_process.loop(), &broker_tls};
  std::optional<TlsNetwork> proxy_tls;
  std::optional<ChaosProxy> proxy;
  std::optional<TlsNetwork> client_tls;
  std::unique_ptr<BareClient> client;
};

TEST_F(SecureProxyTest, EachClientIsItsOwnUser) {
  StartProxy(KeysOf("admin"));
  for (const char* user : {"alice", "bob"}) {
    Connect();
    ASSERT_EQ(LogIn(user), 0);
    ASSERT_TRUE(Write());
  }
  EXPECT_EQ(broker.writers, (std::vector<std::string>{"alice", "bob"}));
}

TEST_F(SecureProxyTest, NoClientGetsTheCertificateOfTheProxyOrOfItsOwner) {
  StartProxy(KeysOf("admin"));
  Connect();
  ASSERT_TRUE(Write());
  EXPECT_EQ(broker.writers, std::vector<std::string>{"User:ANONYMOUS"});
}

TEST_F(SecureProxyTest, AClientThatReliesOnItsCertificateIsRefusedWithTheReason) {
  StartProxy(KeysOf("admin"));
  Connect("alice");
  ASSERT_TRUE(Greet());
  EXPECT_FALSE(Write());
  EXPECT_TRUE(client->ended);
  EXPECT_TRUE(broker.writers.empty());
  EXPECT_TRUE(proxy->witness().evidence().clients.empty());
  ASSERT_EQ(proxy->refusals().size(), 1u);
  EXPECT_EQ(*proxy->refusals().begin(), std::string("certificate CN=alice: ") + kCertificateEnds);
}

TEST_F(SecureProxyTest, AClientWithACertificateIsTheUserOfItsLogin) {
  StartProxy(KeysOf("admin"));
  Connect("alice");
  ASSERT_EQ(LogIn("bob"), 0);
  ASSERT_TRUE(Write());
  EXPECT_EQ(broker.writers, std::vector<std::string>{"bob"});
}

TEST_F(SecureProxyTest, NoLoginGoesToABrokerThatIsNotTrusted) {
  StartProxy({nullptr, {}, ReadKeyStore(NewAuthority().certificate_pem(), {})->trusted});
  Connect();
  EXPECT_EQ(LogIn("alice"), std::nullopt);
  EXPECT_TRUE(client->ended);
  ASSERT_EQ(proxy->refusals().size(), 1u);
  EXPECT_TRUE(absl::StrContains(*proxy->refusals().begin(), "certificate of the other side"));
}

TEST_F(SecureProxyTest, AClientHasTimeToReadThatItsLoginIsRefused) {
  StartProxy(KeysOf("admin"));
  Connect();
  EXPECT_EQ(LogIn("wrong"), kafka::Code(KafkaError::kSaslAuthenticationFailed));
  EXPECT_FALSE(client->ended);
  world.RunUntil(world.now() + seconds(1));
  EXPECT_TRUE(client->ended);
}

// KIP-368: a session is renewed by the same requests.
TEST_F(SecureProxyTest, ARuleForAnyRequestLeavesLoginsAndTheirRenewalAlone) {
  StartProxy(KeysOf("admin"));
  Rule("any -> close");
  Connect();
  ASSERT_TRUE(Greet());
  ASSERT_EQ(LogIn("alice"), 0);
  ASSERT_EQ(LogIn("alice"), 0);
  EXPECT_EQ(proxy->rules().List(world.now())[0].fitted, 0);
  EXPECT_FALSE(Write());
  EXPECT_TRUE(client->ended);
}

TEST_F(SecureProxyTest, ARuleThatNamesALoginStrikesIt) {
  StartProxy(KeysOf("admin"));
  Rule("sasl-authenticate -> SASL_AUTHENTICATION_FAILED once");
  Connect();
  EXPECT_EQ(LogIn("alice"), kafka::Code(KafkaError::kSaslAuthenticationFailed));
  Connect();
  EXPECT_EQ(LogIn("alice"), 0);
}

TEST_F(SecureProxyTest, TheWitnessSeesNoLogin) {
  StartProxy(KeysOf("admin"));
  Connect();
  ASSERT_EQ(LogIn("alice"), 0);
  EXPECT_TRUE(proxy->witness().evidence().clients.empty());
}

// KIP-43: after SaslHandshake 0 tokens have no header, and the last answer of PLAIN is empty.
TEST_F(SecureProxyTest, ABareTokenIsNotReadAsARequest) {
  StartProxy(KeysOf("admin"));
  Rule("any -> close once");
  Connect();
  ASSERT_TRUE(Shake(0));
  EXPECT_EQ(Send(kafka::RequestFrame({.api_version = kMetadataVersion, .client_id = "secret"},
                                     kafka::MetadataRequest())),
            std::string(4, '\0'));
  EXPECT_TRUE(proxy->witness().evidence().clients.empty());
  proxy->rules().Clear();
  ASSERT_TRUE(Write());
  EXPECT_TRUE(absl::StrContains(broker.writers.at(0), "secret"));
  EXPECT_EQ(proxy->witness().evidence().clients.size(), 1u);
}

// Strikes the next request, or the next answer, as the test says.
class ObedientDirector final : public Director {
 public:
  std::optional<chaos::Rule> OnRequest(const Asked&, const TopicNames&) override {
    return std::exchange(before, {});
  }
  std::optional<chaos::Rule> OnAnswer(uint64_t, const SharedBytes&, const TopicNames&) override {
    return std::exchange(after, {});
  }
  std::optional<chaos::Rule> before;
  std::optional<chaos::Rule> after;
};

TEST_F(ChaosProxyTest, ADirectorStrikesRequestsAndAnswersAndKeepsFetchesShort) {
  ObedientDirector director;
  std::unique_ptr<ChaosProxy> directed;
  As(proxy_process, [&] {
    ProxyOptions options{.listen = {"proxy", 9093}, .brokers = {{"broker", 9092}}};
    options.director = &director;
    directed = std::make_unique<ChaosProxy>(&proxy_process.loop(), &proxy_network, options);
    ASSERT_TRUE(directed->Start().ok());
  });
  Connect({"proxy", 9093});
  const auto error_of = [this] {
    return (*Call(To({"orders"}), kProduceVersion))->responses[0].partition_responses[0].error_code;
  };
  director.before = ParseRule("any -> NOT_LEADER_OR_FOLLOWER").value();
  EXPECT_EQ(error_of(), Code(KafkaError::kNotLeaderOrFollower));
  EXPECT_TRUE(Taken().empty());
  director.after = ParseRule("any -> REQUEST_TIMED_OUT").value();
  EXPECT_EQ(error_of(), Code(KafkaError::kRequestTimedOut));
  EXPECT_EQ(Taken().size(), 1u);
  kafka::FetchRequest fetch;
  fetch.max_wait_ms = 500;
  ASSERT_TRUE(Call(fetch, kFetchVersion)->ok());
  EXPECT_EQ(broker.fetches.at(0).max_wait_ms, Director::kLongestFetch.count());
  const auto brokers = (*Call(kafka::MetadataRequest(), kMetadataVersion))->brokers;
  ASSERT_EQ(brokers.size(), 2u);  // the only one, twice
  EXPECT_EQ(brokers[1].node_id, 2);
  director.after = ParseRule("any -> close").value();
  EXPECT_FALSE(Call(To({"orders"}), kProduceVersion)->ok());
  EXPECT_EQ(Taken().size(), 1u);
  As(proxy_process, [&] { directed.reset(); });
}

}  // namespace
}  // namespace quorate::chaos
