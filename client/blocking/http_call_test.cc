#include "client/blocking/http_call.h"

#include <gtest/gtest.h>

#include <string>

#include "client/blocking/testing/answering_web.h"
#include "client/blocking/testing/strange_servers.h"

namespace quorate {
namespace {

constexpr int kTimeoutMs = 20'000;

absl::Status Called(const std::string& url, int timeout_ms = kTimeoutMs) {
  return HttpCall(url, "GET", "/", "", timeout_ms).status();
}

TEST(HttpCall, GivesTheAnswerWhateverItsStatus) {
  AnsweringWeb web([](const HttpMessage& request) {
    return HttpResponse{.status = request.target == "/there" ? 200 : 404, .body = request.body};
  });
  const std::string longer(300'000, 'x');
  const auto there = HttpCall(web.url(), "POST", "/there", longer, kTimeoutMs);
  const auto gone = HttpCall(web.url() + "/", "DELETE", "/gone", "", kTimeoutMs);
  ASSERT_TRUE(there.ok()) << there.status();
  ASSERT_TRUE(gone.ok()) << gone.status();
  EXPECT_EQ(there->status, 200);
  EXPECT_EQ(there->body, longer);
  EXPECT_EQ(gone->status, 404);
  ASSERT_EQ(web.Asked().size(), 2u);
  EXPECT_EQ(web.Asked()[1], "DELETE /gone");
}

TEST(HttpCall, RefusesAUrlThatIsNone) {
  for (const char* url : {"", "127.0.0.1:80", "https://127.0.0.1:80", "http://127.0.0.1"}) {
    EXPECT_TRUE(absl::IsInvalidArgument(Called(url))) << url << ": " << Called(url);
  }
}

TEST(HttpCall, SaysThatNobodyIsThere) {
  const Door shut(Door::Kind::kShut);
  const absl::Status status = Called("http://" + shut.address());
  EXPECT_TRUE(absl::IsUnavailable(status)) << status;
}

TEST(HttpCall, GivesUpOnAnAnswerThatDoesNotCome) {
  const Door silent(Door::Kind::kSilent);
  const absl::Status status = Called("http://" + silent.address(), 50);
  EXPECT_TRUE(absl::IsDeadlineExceeded(status)) << status;
}

TEST(HttpCall, TakesNoAnswerThatIsNoHttpOrEndsWithinIt) {
  for (const char* words : {"+OK POP3 ready\r\n", "HTTP/1.1 200 OK\r\nContent-Le",
                            "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf"}) {
    SayingServer server(words);
    const absl::Status status = Called("http://" + server.address());
    EXPECT_TRUE(absl::IsDataLoss(status)) << words << ": " << status;
  }
}

}  // namespace
}  // namespace quorate
