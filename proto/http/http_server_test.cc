#include "proto/http/http_server.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "base/testing/memory_network.h"
#include "base/testing/test_loop.h"

namespace quorate {
namespace {

class HttpServerTest : public testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(server.Start({"127.0.0.1", 80}).ok()); }

  TestLoop loop;
  MemoryNetwork network{&loop};
  std::vector<HttpMessage> requests;
  std::vector<HttpServer::Reply> held;
  bool hold = false;
  HttpServer server{&loop,
                    &network,
                    {.max_body = 100},
                    [this](const HttpMessage& request, HttpServer::Reply reply) {
                      requests.push_back(request);
                      if (hold) return held.push_back(std::move(reply));
                      reply({.body = request.method + " " + request.target + " " + request.body});
                    }};
};

TEST_F(HttpServerTest, RequestsAreAnsweredInTheirOrderThoughTheyComeInPieces) {
  auto client = network.Open(80);
  const std::string two =
      "POST /a HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\n\r\nabc"
      "GET /b?c=d HTTP/1.1\r\nHOST: y\r\n\r\n";
  for (const char byte : two) {
    client.Write(std::string(1, byte));
    loop.RunPosted();
  }
  ASSERT_EQ(requests.size(), 2u);
  EXPECT_EQ(requests[0].body, "abc");
  EXPECT_EQ(requests[1].target, "/b?c=d");
  EXPECT_EQ(requests[1].headers.at("host"), "y");
  const std::string& said = client.stream->from_server;
  EXPECT_LT(said.find("POST /a abc"), said.find("GET /b?c=d "));
  EXPECT_FALSE(client.stream->server_closed);
}

TEST_F(HttpServerTest, TheNextRequestWaitsForTheAnswer) {
  hold = true;
  auto client = network.Open(80);
  client.Write("GET /1 HTTP/1.1\r\n\r\nGET /2 HTTP/1.1\r\n\r\n");
  loop.RunPosted();
  ASSERT_EQ(requests.size(), 1u);
  held[0]({.status = 404, .body = "none"});
  loop.RunPosted();
  EXPECT_EQ(requests.size(), 2u);
  EXPECT_TRUE(client.stream->from_server.starts_with("HTTP/1.1 404 Not Found\r\n"));
}

TEST_F(HttpServerTest, WhatIsNoHttpOrTooLongEndsTheConnection) {
  auto one = network.Open(80);
  one.Write("\x01\x02\x03 nonsense\r\n\r\n");
  auto other = network.Open(80);
  other.Write("POST / HTTP/1.1\r\nContent-Length: 101\r\n\r\n" + std::string(101, 'x'));
  loop.RunPosted();
  EXPECT_TRUE(one.stream->from_server.starts_with("HTTP/1.1 400 "));
  EXPECT_TRUE(other.stream->from_server.starts_with("HTTP/1.1 413 "));
  EXPECT_TRUE(one.stream->server_closed);
  EXPECT_TRUE(other.stream->server_closed);
  EXPECT_TRUE(requests.empty());
}

TEST_F(HttpServerTest, AnOfferOfAnotherProtocolIsIgnored) {
  auto client = network.Open(80);
  client.Write(
      "GET /1 HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\nGET /2 HTTP/1.1\r\n\r\n");
  loop.RunPosted();
  EXPECT_EQ(requests.size(), 2U);
}

TEST_F(HttpServerTest, AClientThatExpectsContinueGetsIt) {
  auto client = network.Open(80);
  client.Write("POST / HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n");
  loop.RunPosted();
  EXPECT_EQ(client.stream->from_server, "HTTP/1.1 100 Continue\r\n\r\n");
  client.Write("x");
  loop.RunPosted();
  EXPECT_TRUE(client.stream->from_server.ends_with("POST / x"));
}

TEST(HttpReaderTest, ABodyWithinTheExcessIsCutAndReadToItsEnd) {
  HttpReader reader(HttpReader::Kind::kRequests, 3, 10);
  ASSERT_TRUE(reader.Take("POST / HTTP/1.1\r\nContent-Length: 13\r\n\r\n0123456").ok());
  ASSERT_TRUE(reader.Take("789abc").ok());
  EXPECT_EQ(reader.Next().value_or(HttpMessage()).body, "0123");
  EXPECT_FALSE(reader.Take("POST / HTTP/1.1\r\nContent-Length: 14\r\n\r\n0123456789abcd").ok());
}

TEST_F(HttpServerTest, AnIdleConnectionEnds) {
  auto client = network.Open(80);
  client.Write("GET / HTTP/1.1\r\n\r\n");
  loop.Advance(std::chrono::seconds(59));
  EXPECT_FALSE(client.stream->server_closed);
  loop.Advance(std::chrono::seconds(2));
  EXPECT_TRUE(client.stream->server_closed);
}

TEST_F(HttpServerTest, AnAnswerForAClosedConnectionGoesNowhere) {
  hold = true;
  auto client = network.Open(80);
  client.Write("GET / HTTP/1.1\r\n\r\n");
  loop.RunPosted();
  client.connection->EndByPeer(absl::OkStatus());
  held[0]({});
  loop.RunPosted();
  EXPECT_EQ(client.stream->from_server, "");
}

TEST(IsMeantForLoopback, PagesOfOtherSitesAreNot) {
  const auto with = [](const std::string& name, const std::string& value) {
    HttpMessage request;
    request.headers[name] = value;
    return IsMeantForLoopback(request);
  };
  EXPECT_TRUE(with("host", "localhost:8080"));
  EXPECT_TRUE(with("host", "127.0.0.1"));
  EXPECT_TRUE(with("host", "[::1]:80"));
  EXPECT_FALSE(with("host", "rebound.example:8080"));
  EXPECT_FALSE(with("host", "127.0.0.1.example"));
  EXPECT_FALSE(with("origin", "https://example.com"));
}

TEST(HttpServerOrigin, OnlyAPageOfThisServerIsItsOwn) {
  HttpMessage request;
  request.headers = {{"host", "localhost:8080"}};
  EXPECT_FALSE(IsFromOwnPage(request));
  request.headers["origin"] = "http://localhost:8081";
  EXPECT_FALSE(IsFromOwnPage(request) || IsMeantForLoopback(request));
  request.headers["origin"] = "http://localhost:8080";
  EXPECT_TRUE(IsFromOwnPage(request) && IsMeantForLoopback(request));
  request.headers = {{"host", "rebound.example"}, {"origin", "http://rebound.example"}};
  EXPECT_FALSE(IsMeantForLoopback(request));
}

TEST(HttpReader, AnAnswerWithoutLengthEndsWithTheStream) {
  HttpReader reader(HttpReader::Kind::kResponses, 100);
  const std::string text = "HTTP/1.1 200 OK\r\n\r\nall of it";
  ASSERT_EQ(reader.Take(text).value(), text.size());
  EXPECT_FALSE(reader.Next().has_value());
  ASSERT_TRUE(reader.End().ok());
  const auto message = reader.Next();
  ASSERT_TRUE(message.has_value());
  EXPECT_EQ(message->status, 200);
  EXPECT_EQ(message->body, "all of it");
}

}  // namespace
}  // namespace quorate
