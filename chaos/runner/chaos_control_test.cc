#include "chaos/runner/chaos_control.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "client/blocking/testing/answering_web.h"
#include "client/blocking/testing/strange_servers.h"

namespace quorate {
namespace {

// Answers each request with the same.
AnsweringWeb::Answer Always(int status, const std::string& body) {
  return [=](const HttpMessage&) { return HttpResponse{.status = status, .body = body}; };
}

TEST(ChaosControl, GivesTheObjectThatTheServerAnswers) {
  AnsweringWeb web(Always(200, R"({"id":7})"));
  const auto answer = ChaosControl{web.url()}.Ask("POST", "/v1/rules?for=1s", "drop Fetch");
  ASSERT_TRUE(answer.ok()) << answer.status();
  EXPECT_EQ(*answer, R"({"id":7})");
  EXPECT_EQ(web.Asked(), std::vector<std::string>{"POST /v1/rules?for=1s drop Fetch"});
}

TEST(ChaosControl, SaysWhyTheServerRefused) {
  const std::vector<std::pair<int, absl::StatusCode>> codes = {
      {400, absl::StatusCode::kInvalidArgument},
      {404, absl::StatusCode::kNotFound},
      {409, absl::StatusCode::kFailedPrecondition},
      {500, absl::StatusCode::kFailedPrecondition}};
  for (const auto& [status, code] : codes) {
    AnsweringWeb web(Always(status, R"({"error":"so it is"})"));
    const absl::Status refused = ChaosControl{web.url()}.Ask("GET", "/").status();
    EXPECT_EQ(refused, absl::Status(code, "so it is"));
    EXPECT_FALSE(IsUnreached(refused));
  }
}

TEST(ChaosControl, KnowsThatNobodyWasAsked) {
  const Door shut(Door::Kind::kShut);
  const absl::Status refused = ChaosControl{"http://" + shut.address()}.Ask("GET", "/").status();
  EXPECT_TRUE(IsUnreached(refused)) << refused;
  const absl::Status unknown = ChaosControl().Ask("GET", "/").status();
  EXPECT_TRUE(IsUnreached(unknown)) << unknown;
  EXPECT_TRUE(absl::StrContains(unknown.message(), kChaosVariable)) << unknown;
  EXPECT_FALSE(IsUnreached(absl::OkStatus()));
}

TEST(ChaosControl, NamesTheBrokersBehindTheProxy) {
  AnsweringWeb web(Always(200, R"({"brokers":["127.0.0.1:9092","[::1]:9093"]})"));
  const auto brokers = ChaosControl{web.url()}.Brokers();
  ASSERT_TRUE(brokers.ok()) << brokers.status();
  EXPECT_EQ(*brokers, (std::vector<Endpoint>{{"127.0.0.1", 9092}, {"::1", 9093}}));
  EXPECT_EQ(web.Asked(), std::vector<std::string>{"GET /v1/brokers"});
}

TEST(ChaosControl, TakesNoAnswerOfAnotherServer) {
  for (const char* body : {"<html></html>", "", "[]", "7"}) {
    AnsweringWeb web(Always(200, body));
    const absl::Status status = ChaosControl{web.url()}.Ask("GET", "/").status();
    EXPECT_TRUE(absl::IsDataLoss(status)) << body << ": " << status;
  }
  for (const char* body : {R"({"brokers":[1]})", R"({"brokers":"x"})", R"({"brokers":{"a":{}}})"}) {
    AnsweringWeb web(Always(200, body));
    const absl::Status status = ChaosControl{web.url()}.Brokers().status();
    EXPECT_TRUE(absl::IsDataLoss(status)) << body << ": " << status;
  }
  AnsweringWeb web(Always(500, R"({"error":{"code":13}})"));
  const absl::Status status = ChaosControl{web.url()}.Ask("GET", "/").status();
  EXPECT_TRUE(absl::IsFailedPrecondition(status)) << status;
}

}  // namespace
}  // namespace quorate
