#include "broker/net/kafka_listener.h"

#include <gtest/gtest.h>

#include <deque>
#include <string>
#include <vector>

#include "base/testing/memory_network.h"
#include "base/testing/test_loop.h"

namespace quorate {
namespace {

std::string Frame(const std::string& body) {
  std::string frame;
  for (int shift : {24, 16, 8, 0}) frame.push_back(static_cast<char>(body.size() >> shift));
  return frame + body;
}

std::string Produce(const std::string& body) { return Frame(std::string(2, '\0') + body); }
std::string Fetch(const std::string& body) { return Frame(std::string("\0\1", 2) + body); }

// Keeps the requests for the test to answer.
struct HoldingHandler final : FrameHandler {
  struct Request {
    std::string body;
    Responder responder;
    void Answer(const std::string& text) {
      responder.Reply({SharedBytes::FromString(Frame(text))});
    }
  };
  uint64_t NewConnectionId() override { return ++connections; }
  void HandleFrame(std::shared_ptr<const ConnectionInfo> connection, SharedBytes frame,
                   Responder responder) override {
    last = std::move(connection);
    requests.push_back({std::string(frame.view()), std::move(responder)});
    if (answer_at_once) requests.back().Answer(requests.back().body);
  }
  void OnConnectionClosed(const ConnectionInfo& connection) override {
    closed.push_back(connection.id);
  }
  void OnConnectionFault(const ConnectionInfo&, ConnectionFault fault) override {
    faults.push_back(fault);
  }
  std::vector<ConnectionFault> faults;
  uint64_t connections = 0;
  bool answer_at_once = false;
  std::deque<Request> requests;
  std::shared_ptr<const ConnectionInfo> last;
  std::vector<uint64_t> closed;
};

class KafkaListenerTest : public testing::Test {
 protected:
  void StartListener(ListenerOptions options = {}) {
    options.name = "PLAINTEXT";
    options.bind = {"", 9092};
    listener = std::make_unique<KafkaListener>(&loop, &network, options, &memory, &handler);
    ASSERT_TRUE(listener->Start().ok());
    if (serve_at_once) listener->Serve();
  }
  bool serve_at_once = true;
  MemoryNetwork::Client Connect() { return network.Open(9092); }

  TestLoop loop;
  MemoryNetwork network{&loop};
  RequestMemory memory{&loop, 1000};
  HoldingHandler handler;
  std::unique_ptr<KafkaListener> listener;
};

TEST_F(KafkaListenerTest, AnswersLeaveInRequestOrder) {
  StartListener();
  auto client = Connect();
  client.Write(Produce("1") + Produce("2") + Produce("3") + Produce("4"));
  loop.RunPosted();
  ASSERT_EQ(handler.requests.size(), 4u);
  handler.requests[2].Answer("c");
  handler.requests[1].Answer("b");
  loop.RunPosted();
  EXPECT_EQ(client.stream->from_server, "");
  handler.requests[0].Answer("a");
  loop.RunPosted();
  EXPECT_EQ(client.stream->from_server, Frame("a") + Frame("b") + Frame("c"));
  handler.requests[3].Answer("d");
  loop.RunPosted();
  EXPECT_EQ(client.stream->from_server, Frame("a") + Frame("b") + Frame("c") + Frame("d"));
  EXPECT_EQ(memory.used(), 0u);
}

TEST_F(KafkaListenerTest, ARequestWithoutReplySendsNothingAndLetsLaterAnswersPass) {
  StartListener();
  auto client = Connect();
  client.Write(Produce("1") + Produce("2"));
  loop.RunPosted();
  handler.requests[1].Answer("b");
  handler.requests[0].responder.NoReply();
  loop.RunPosted();
  EXPECT_EQ(client.stream->from_server, Frame("b"));
}

TEST_F(KafkaListenerTest, AConnectionCanEndBehindAnAnswer) {
  StartListener();
  auto client = Connect();
  client.Write(Frame("1"));
  loop.RunPosted();
  handler.requests[0].responder.EndConnection();
  client.Write(Frame("2"));
  loop.RunPosted();
  EXPECT_FALSE(client.stream->server_closed);
  handler.requests[0].Answer("a");
  loop.RunPosted();
  EXPECT_EQ(client.stream->from_server, Frame("a"));
  EXPECT_FALSE(client.stream->server_closed) << "it has not read the answer yet";
  loop.Advance(std::chrono::seconds(1));
  EXPECT_TRUE(client.stream->server_closed);
  EXPECT_EQ(handler.requests.size(), 1u);
}

TEST_F(KafkaListenerTest, ConnectionsWaitUntilTheListenerServes) {
  serve_at_once = false;
  StartListener();
  auto client = Connect();
  client.Write(Frame("1"));
  loop.RunPosted();
  EXPECT_TRUE(handler.requests.empty());
  EXPECT_FALSE(client.stream->server_closed);
  listener->Serve();
  loop.RunPosted();
  EXPECT_EQ(handler.requests.size(), 1u);
}

TEST_F(KafkaListenerTest, ADroppedResponderClosesTheConnection) {
  StartListener();
  auto client = Connect();
  client.Write(Frame("1"));
  loop.RunPosted();
  handler.requests.clear();
  EXPECT_TRUE(client.stream->server_closed);
  EXPECT_EQ(handler.closed, std::vector<uint64_t>{1});
  EXPECT_EQ(listener->connection_count(), 0u);
}

TEST_F(KafkaListenerTest, ABadSizeClosesTheConnectionWithoutABuffer) {
  StartListener();
  for (const std::string& bad : {std::string("\x7f\xff\xff\xff", 4), std::string("\0\0\0\0", 4),
                                 std::string("GET / HTTP/1.1")}) {
    auto client = Connect();
    client.Write(bad);
    loop.RunPosted();
    EXPECT_TRUE(client.stream->server_closed);
    EXPECT_LE(client.stream->largest_buffer, size_t{64} << 10);
  }
  EXPECT_EQ(handler.faults, (std::vector{ConnectionFault::kTooLarge, ConnectionFault::kNotKafka,
                                         ConnectionFault::kHttp}));
  EXPECT_TRUE(handler.requests.empty());
}

TEST_F(KafkaListenerTest, StopsReadingWhenTheLoopsRequestMemoryIsFullAndGoesOnWhenThereIsRoom) {
  StartListener();
  auto first = Connect();
  auto second = Connect();
  first.Write(Frame(std::string(1500, 'a')));
  loop.RunPosted();
  ASSERT_EQ(handler.requests.size(), 1u);
  second.Write(Produce("b"));
  loop.RunPosted();
  // What the socket had already given is not dispatched.
  EXPECT_EQ(handler.requests.size(), 1u);
  second.Write(Produce("c"));
  loop.RunPosted();
  EXPECT_EQ(second.stream->to_server, Produce("c"));
  handler.requests[0].Answer("done");
  loop.RunPosted();
  EXPECT_EQ(handler.requests.size(), 3u);
}

// Produce requests wait for replicas, which consumers' and groups' requests must not.
TEST_F(KafkaListenerTest, OnlyProduceWaitsForTheMemoryOfProduce) {
  RequestMemory others(&loop, 1000);
  ListenerOptions options;
  options.bind = {"", 9093};
  KafkaListener split(&loop, &network, options, {&memory, &others}, &handler);
  ASSERT_TRUE(split.Start().ok());
  split.Serve();
  auto producer = network.Open(9093);
  producer.Write(Frame(std::string("\0\0", 2) + std::string(1500, 'p')));
  loop.RunPosted();
  ASSERT_EQ(handler.requests.size(), 1u);
  EXPECT_TRUE(memory.full());
  auto second = network.Open(9093);
  second.Write(Frame(std::string("\0\0", 2) + "waits"));
  auto consumer = network.Open(9093);
  consumer.Write(Frame(std::string("\0\1", 2) + "fetch"));
  loop.RunPosted();
  EXPECT_EQ(handler.requests.size(), 2u);
  handler.requests[0].Answer("done");
  loop.RunPosted();
  EXPECT_EQ(handler.requests.size(), 3u);
  handler.requests[1].Answer("a");
  handler.requests[2].Answer("b");
  loop.RunPosted();
  EXPECT_EQ(memory.used() + others.used(), 0u);
}

TEST_F(KafkaListenerTest, StopsReadingWhileTooManyRequestsOfOneConnectionAreOutstanding) {
  ListenerOptions options;
  options.limits.max_outstanding_requests = 2;
  StartListener(options);
  auto client = Connect();
  client.Write(Produce("1") + Produce("2") + Produce("3"));
  loop.RunPosted();
  EXPECT_EQ(handler.requests.size(), 2u);
  handler.requests[0].Answer("a");
  loop.RunPosted();
  EXPECT_EQ(handler.requests.size(), 3u);
}

TEST_F(KafkaListenerTest, StopsReadingWhileTheClientDoesNotTakeItsAnswers) {
  ListenerOptions options;
  options.limits.max_unsent_bytes = 100;
  StartListener(options);
  handler.answer_at_once = true;
  auto client = Connect();
  client.Accept(false);
  for (int i = 0; i < 50; ++i) {
    client.Write(Frame(std::string(50, 'x')));
    loop.RunPosted();
  }
  EXPECT_LT(handler.requests.size(), 5u);
  client.Accept(true);
  loop.RunPosted();
  EXPECT_EQ(handler.requests.size(), 50u);
}

TEST_F(KafkaListenerTest, ClosesAnIdleConnectionButNotOneThatWaitsForAnAnswer) {
  StartListener();
  auto idle = Connect();
  auto parked = Connect();
  parked.Write(Frame("1"));
  loop.Advance(std::chrono::minutes(11));
  EXPECT_TRUE(idle.stream->server_closed);
  EXPECT_FALSE(parked.stream->server_closed);
  handler.requests[0].Answer("late");
  loop.Advance(std::chrono::minutes(21));
  EXPECT_EQ(parked.stream->from_server, Frame("late"));
  EXPECT_TRUE(parked.stream->server_closed);
}

TEST_F(KafkaListenerTest, ClosesAConnectionThatStallsWithinAFrame) {
  StartListener();
  auto client = Connect();
  client.Write(Frame("whole") + Frame("half").substr(0, 6));
  loop.Advance(std::chrono::seconds(20));
  EXPECT_FALSE(client.stream->server_closed);
  handler.requests[0].Answer("x");
  loop.Advance(std::chrono::seconds(41));
  EXPECT_TRUE(client.stream->server_closed);
}

TEST_F(KafkaListenerTest, ClosesAConnectionWhosePeerTakesNothingForTheIdleTime) {
  StartListener();
  handler.answer_at_once = true;
  auto client = Connect();
  client.Accept(false);
  client.Write(Frame("1"));
  loop.Advance(std::chrono::minutes(21));
  EXPECT_TRUE(client.stream->server_closed);
}

TEST_F(KafkaListenerTest, AnIdleConnectionCostsOneTimer) {
  StartListener();
  auto client = Connect();
  handler.answer_at_once = true;
  for (int i = 0; i < 100; ++i) {
    client.Write(Frame("x"));
    loop.Advance(std::chrono::milliseconds(1));
  }
  EXPECT_EQ(loop.timer_count(), 1u);
}

TEST_F(KafkaListenerTest, StopAnswersWhatIsOutstandingAndTakesNothingNew) {
  StartListener();
  auto client = Connect();
  client.Write(Frame("1"));
  loop.RunPosted();
  bool stopped = false;
  listener->Stop(std::chrono::seconds(5), [&] { stopped = true; });
  client.Write(Frame("2"));
  loop.RunPosted();
  EXPECT_FALSE(stopped);
  EXPECT_EQ(handler.requests.size(), 1u);
  handler.requests[0].Answer("a");
  loop.RunPosted();
  EXPECT_EQ(client.stream->from_server, Frame("a"));
  EXPECT_TRUE(client.stream->server_closed);
  EXPECT_TRUE(stopped);
}

TEST_F(KafkaListenerTest, StopClosesAfterItsBound) {
  StartListener();
  auto client = Connect();
  client.Write(Frame("1"));
  loop.RunPosted();
  bool stopped = false;
  listener->Stop(std::chrono::seconds(5), [&] { stopped = true; });
  loop.Advance(std::chrono::seconds(6));
  EXPECT_TRUE(stopped);
  EXPECT_TRUE(client.stream->server_closed);
  handler.requests[0].Answer("too late");  // harmless
}

TEST_F(KafkaListenerTest, RefusesConnectionsAboveTheLimitOfOneHost) {
  ListenerOptions options;
  options.max_connections_per_host = 2;
  StartListener(options);
  auto a = Connect();
  auto b = Connect();
  auto c = Connect();
  EXPECT_FALSE(b.stream->server_closed);
  EXPECT_TRUE(c.stream->server_closed);
  EXPECT_EQ(handler.faults, std::vector{ConnectionFault::kTooMany});
  a.End();
  auto d = Connect();
  EXPECT_FALSE(d.stream->server_closed);
}

TEST_F(KafkaListenerTest, ListenersShareTheLimitOfOneHost) {
  ListenerOptions options;
  options.max_connections_per_host = 1;
  StartListener(options);
  options.bind = {"", 9094};
  KafkaListener other(&loop, &network, options, &memory, &handler);
  ASSERT_TRUE(other.Start().ok());
  other.Serve();
  auto first = Connect();
  EXPECT_TRUE(network.Open(9094).stream->server_closed);
  first.End();
  EXPECT_FALSE(network.Open(9094).stream->server_closed);
}

TEST_F(KafkaListenerTest, ALowerLimitClosesNobodyButTakesNoNewOnes) {
  StartListener();
  auto a = Connect();
  auto b = Connect();
  listener->SetMostConnections(1, 100);
  auto c = Connect();
  EXPECT_FALSE(a.stream->server_closed);
  EXPECT_FALSE(b.stream->server_closed);
  EXPECT_TRUE(c.stream->server_closed);
  listener->SetMostConnections(100, 1);
  EXPECT_TRUE(Connect().stream->server_closed);
  listener->SetMostConnections(100, 3);
  EXPECT_FALSE(Connect().stream->server_closed);
}

TEST_F(KafkaListenerTest, ConnectionsThatBreakMidFrameLeakNoMemory) {
  StartListener();
  for (int i = 0; i < 2000; ++i) {
    auto client = Connect();
    client.Write(Frame("x") + Frame(std::string(100'000, 'y')).substr(0, 50'000));
    loop.RunPosted();
    client.End();
    loop.RunPosted();
    handler.requests.clear();
  }
  EXPECT_EQ(memory.used(), 0u);
  EXPECT_EQ(listener->connection_count(), 0u);
}

TEST_F(KafkaListenerTest, AStrangerHasToSayInTimeWhoHeIs) {
  ListenerOptions options;
  options.asks_for_login = true;
  options.limits.max_stranger = std::chrono::seconds(30);
  StartListener(options);
  auto silent = Connect();
  auto talks = Connect();
  talks.Write(Frame("1"));
  loop.RunPosted();
  auto logs_in = Connect();
  logs_in.Write(Frame("1"));
  loop.RunPosted();
  auto known = std::make_shared<ConnectionInfo>(*handler.last);
  known->logged_in = true;
  handler.requests[1].responder.Identify(known);
  handler.requests[1].Answer("in");
  loop.Advance(std::chrono::seconds(31));
  EXPECT_TRUE(silent.stream->server_closed);
  EXPECT_TRUE(talks.stream->server_closed);
  EXPECT_FALSE(logs_in.stream->server_closed);
}

TEST_F(KafkaListenerTest, AStrangersFramesAreSmall) {
  ListenerOptions options;
  options.asks_for_login = true;
  StartListener(options);
  auto client = Connect();
  client.Write(Frame("1"));
  loop.RunPosted();
  auto known = std::make_shared<ConnectionInfo>(*handler.last);
  known->logged_in = true;
  handler.requests[0].responder.Identify(known);
  handler.requests[0].Answer("in");
  client.Write(Frame(std::string(100'000, 'x')));
  loop.RunPosted();
  ASSERT_EQ(handler.requests.size(), 2u);
  handler.requests[1].Answer("taken");

  auto stranger = Connect();
  stranger.Write(Frame(std::string(100'000, 'x')));
  loop.RunPosted();
  EXPECT_TRUE(stranger.stream->server_closed);
  EXPECT_EQ(handler.faults.size(), 1u);
}

TEST_F(KafkaListenerTest, StrangersKeepNobodyOut) {
  ListenerOptions options;
  options.max_connections = 2;
  StartListener(options);
  auto first = Connect();
  first.Write(Frame("1"));
  loop.RunPosted();
  auto silent = Connect();
  loop.Advance(std::chrono::seconds(2));
  auto second = Connect();
  second.Write(Frame("2"));
  loop.RunPosted();
  EXPECT_TRUE(silent.stream->server_closed);
  EXPECT_FALSE(first.stream->server_closed);
  EXPECT_FALSE(second.stream->server_closed);
  auto third = Connect();
  loop.RunPosted();
  EXPECT_TRUE(third.stream->server_closed) << "all others are at work";
}

TEST_F(KafkaListenerTest, IdleAndStallTimeoutsCountFromTheLastByte) {
  for (const auto limit : {&ConnectionLimits::max_idle, &ConnectionLimits::max_frame_stall}) {
    ListenerOptions options;
    options.limits.*limit = Millis(100);
    listener.reset();
    StartListener(options);
    auto client = Connect();
    client.Write(Frame("abc").substr(0, 5));
    loop.Advance(Millis(10));
    client.Write("b");
    loop.RunPosted();
    loop.Advance(Millis(99));
    EXPECT_FALSE(client.stream->server_closed);
    loop.Advance(Millis(2));
    EXPECT_TRUE(client.stream->server_closed);
  }
}

TEST_F(KafkaListenerTest, OnlyConsecutiveProduceRequestsArePipelined) {
  StartListener();
  auto client = Connect();
  client.Write(Produce("1") + Produce("2") + Fetch("3") + Fetch("4") + Produce("5"));
  size_t answered = 0;
  for (const size_t begun : {2U, 3U, 4U, 5U}) {
    loop.RunPosted();
    ASSERT_EQ(handler.requests.size(), begun);
    while (answered < begun) handler.requests[answered++].Answer("done");
  }
}

TEST_F(KafkaListenerTest, ABrokerThatAsksForItGetsResponsesInAnyOrder) {
  ListenerOptions options;
  options.internal = true;
  options.limits.max_outstanding_requests = 2;
  StartListener(options);
  auto client = Connect();
  client.Write(Fetch("1") + Fetch("2") + Fetch("3"));
  loop.RunPosted();
  handler.requests.at(1).responder.RespondInAnyOrder();
  handler.requests.at(1).Answer("b");
  handler.requests.at(2).Answer("c");
  loop.RunPosted();
  EXPECT_EQ(client.stream->from_server, Frame("b") + Frame("c"));
  handler.requests.at(0).Answer("a");
  loop.RunPosted();
  EXPECT_EQ(client.stream->from_server, Frame("b") + Frame("c") + Frame("a"));
  EXPECT_EQ(memory.used(), 0U);
}

TEST_F(KafkaListenerTest, AClientThatClosesItsSendingSideGetsAllResponses) {
  StartListener();
  auto client = Connect();
  client.Write(Produce("1") + Fetch("2") + Fetch("cut off").substr(0, 5));
  client.EndInput();
  loop.RunPosted();
  handler.requests.at(0).Answer("a");
  loop.RunPosted();
  EXPECT_FALSE(client.stream->server_closed);
  handler.requests.at(1).Answer("b");
  loop.RunPosted();
  EXPECT_EQ(client.stream->from_server, Frame("a") + Frame("b"));
  EXPECT_TRUE(client.stream->server_closed);
}

class UploadTest : public KafkaListenerTest {
 protected:
  static constexpr size_t kLimit = 8 << 20;
  UploadTest() {
    handler.answer_at_once = true;
    ListenerOptions options;
    options.bind = {"", 9092};
    listener = std::make_unique<KafkaListener>(&loop, &network, options, &roomy, &handler);
    QCHECK(listener->Start().ok());
    listener->Serve();
  }
  ~UploadTest() override { listener.reset(); }
  MemoryNetwork::Client Send(size_t size, size_t bytes) {
    auto client = Connect();
    client.Write(Produce(std::string(size, 'x')).substr(0, bytes));
    loop.RunPosted();
    return client;
  }

  RequestMemory roomy{&loop, kLimit};
};

TEST_F(UploadTest, ProduceRequestsThatOnlyWaitForReplicasHoldUpNobody) {
  handler.answer_at_once = false;
  for (int i = 0; i < 20; ++i) Send(900'000, std::string::npos);
  EXPECT_EQ(handler.requests.size(), 20U);
  EXPECT_LT(roomy.used(), kLimit / 2);
  for (auto& request : handler.requests) request.Answer("done");
  EXPECT_EQ(roomy.used(), 0U);
}

TEST_F(UploadTest, AnnouncedSizesHoldUpNobody) {
  for (int i = 0; i < 50; ++i) Send(1'000'000, 2000);
  EXPECT_LT(roomy.used(), kLimit * 3 / 4);
  Send(1'000'000, std::string::npos);
  EXPECT_EQ(handler.requests.size(), 1U);
}

TEST_F(UploadTest, StalledUploadsThatFillTheMemoryGoOnlyWhenALargeOneWaits) {
  const auto first = Send(7 << 20, (7 << 20) - 1);
  const auto second = Send(7 << 20, (7 << 20) - 1);
  ASSERT_GT(roomy.used(), kLimit);
  Send(10, std::string::npos);
  Send(900'000, std::string::npos);
  EXPECT_EQ(handler.requests.size(), 2U);
  loop.Advance(3 * Upload::kPeriod);
  EXPECT_FALSE(first.stream->server_closed || second.stream->server_closed);
  Send(2 << 20, std::string::npos);
  EXPECT_EQ(handler.requests.size(), 2U);
  loop.Advance(Upload::kPeriod);
  EXPECT_EQ(handler.requests.size(), 3U);
  EXPECT_TRUE(first.stream->server_closed);
}

TEST_F(UploadTest, UploadsThatExceedTheMemoryTogetherAllEndWithinItsBound) {
  constexpr size_t kSize = 3 << 20;
  constexpr size_t kPiece = 256 << 10;
  const std::string frame = Produce(std::string(kSize, 'x'));
  std::vector<MemoryNetwork::Client> clients;
  clients.reserve(8);
  for (int i = 0; i < 8; ++i) clients.push_back(Connect());
  for (size_t at = 0; at < frame.size(); at += kPiece) {
    for (auto& client : clients) client.Write(std::string_view(frame).substr(at, kPiece));
    loop.RunPosted();
    EXPECT_LE(roomy.used(), kLimit * 5 / 4 + kSize);
  }
  ASSERT_EQ(handler.requests.size(), clients.size());
  EXPECT_EQ(handler.requests.back().body, frame.substr(4));
  EXPECT_EQ(roomy.used(), 0U);
}

TEST_F(KafkaListenerTest, AMutedConnectionHoldsFramesBackAndIsNotIdle) {
  ListenerOptions options;
  options.limits.max_idle = options.limits.max_frame_stall = Millis(100);
  options.limits.max_outstanding_requests = 1;
  StartListener(options);
  auto client = Connect();
  client.Write(Produce("1") + Produce("2") + Produce("3"));
  loop.RunPosted();
  for (const size_t taken : {1, 2}) {
    handler.requests.back().responder.sink().lock()->Mute(loop.Now() + Millis(1000));
    handler.requests.back().Answer("a");
    loop.Advance(Millis(taken == 1 ? 999 : 10));
    EXPECT_EQ(handler.requests.size(), taken);
    if (taken == 2) listener->Unmute([](const ConnectionInfo&) { return true; });
    loop.Advance(Millis(1));
    ASSERT_EQ(handler.requests.size(), taken + 1);
  }
}

TEST_F(KafkaListenerTest, TheListenersRateDelaysAndAnAddressesRateRejects) {
  SharedConnectionRates rates;
  rates.window.samples = 1;
  rates.rate_of = [](const std::string&) { return 4; };
  ListenerOptions options;
  options.rates = &rates;
  StartListener(options);
  listener->SetConnectionRate(2);
  std::deque<MemoryNetwork::Client> clients;
  while (clients.size() < 10) clients.push_back(Connect());
  loop.RunPosted();
  for (const size_t open : {2, 4, 6, 8, 8}) {
    EXPECT_EQ(listener->connection_count(), open);
    loop.Advance(Millis(1001));
  }
  EXPECT_EQ(rates.rejected, 2);
  listener.reset();
}

}  // namespace
}  // namespace quorate
