#include "chaos/runner/chaos_series.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "client/blocking/testing/answering_web.h"

namespace quorate {
namespace {

using chaos::PlanStep;
using Lines = std::vector<std::string>;

constexpr Micros kTime = std::chrono::milliseconds(200);

// A control server that saw a program use a topic, a group and two clients. Once the rules are
// ended, a person ends the series: the calm behind it takes long.
class ChaosSeriesTest : public testing::Test {
 protected:
  HttpResponse Answer(const HttpMessage& request) {
    if (request.method == "DELETE" && request.target == "/v1/rules" && ends_behind_plan)
      stop.Notify();
    if (request.target == "/v1/rules")
      return {.status = 200, .body = R"({"id":7,"rules":[{"id":7,"struck":1}]})"};
    if (request.target == "/v1/clients") return {.status = 200, .body = used};
    return {.status = 200, .body = R"({"brokers":[]})"};
  }

  absl::StatusOr<bool> Run(const Lines& plan, const Lines& words = {}) {
    const absl::StatusOr<std::vector<PlanStep>> steps = chaos::ParsePlan(plan);
    if (!steps.ok()) return steps.status();
    const SayLine say = [this](const std::string& line) {
      said.push_back(line);
      if (absl::StrContains(line, "the application killed")) stop.Notify();
    };
    ChaosProgram program(words, {}, say);
    if (const absl::Status started = program.Start(); !started.ok()) return started;
    ChaosSeries series(control, {&program}, stop, tend, say);
    return series.Run(*steps, kTime);
  }
  // What changed something at the control server.
  Lines Told() const {
    Lines lines = web.Asked();
    std::erase_if(lines, [](const std::string& line) { return line.starts_with("GET"); });
    return lines;
  }

  std::string used = R"({"topics_written":["orders"],"groups":["billing"],)"
                     R"("clients":[{"client":"a"},{"client":"b"}]})";
  Lines said;
  bool ends_behind_plan = true;
  StopSignal stop{StopSignal::Kind::kInternal};
  std::function<absl::Status()> tend = [] { return absl::OkStatus(); };
  AnsweringWeb web{[this](const HttpMessage& request) { return Answer(request); }};
  const ChaosControl control{web.url()};
};

TEST_F(ChaosSeriesTest, HasEachStepHappenWithWhatTheProgramUsesAndEndsTheRules) {
  const auto went_on =
      Run({"# Writes fail", "add produce topic={topic} -> NOT_ENOUGH_REPLICAS --for 3s",
           "add fetch client={client} -> delay 1s --for 2s", "do kill 2", "clock +7d"});
  ASSERT_TRUE(went_on.ok()) << went_on.status();
  EXPECT_FALSE(*went_on);  // a person ended it
  EXPECT_EQ(Told(), (Lines{"POST /v1/rules?for=3s produce topic=orders -> NOT_ENOUGH_REPLICAS",
                           "POST /v1/rules?for=2s fetch client=a -> delay 1s",
                           "POST /v1/rules?for=2s fetch client=b -> delay 1s",
                           "POST /v1/nodes/2/kill", "POST /v1/clock?by=+7d", "DELETE /v1/rules",
                           "POST /v1/nodes/all/heal", "POST /v1/nodes/all/start"}));
  ASSERT_EQ(said.size(), 4u);
  EXPECT_TRUE(said[0].starts_with(
      "Writes fail: produce topic=orders -> NOT_ENOUGH_REPLICAS (fault 1 of 4, 0:1"))
      << said[0];
  EXPECT_TRUE(absl::StrContains(said[1], "fetch -> delay 1s, for 2 clients (fault 2 of"))
      << said[1];
}

TEST_F(ChaosSeriesTest, LeavesOutWhatCannotHappenAndGoesOn) {
  used = R"({"clients":[]})";
  const auto went_on = Run({"add produce topic={topic} -> delay 1s --for 3s",
                            "add fetch client={client} -> delay 1s --for 3s", "program kill",
                            "program pause 1s", "do move-leader orders/0", "do kill 2"});
  ASSERT_TRUE(went_on.ok()) << went_on.status();
  ASSERT_EQ(said.size(), 6u);
  for (size_t i = 0; i < 5; ++i)
    EXPECT_TRUE(absl::StrContains(said[i], "skipped, because ")) << said[i];
  EXPECT_EQ(Told(), (Lines{"POST /v1/nodes/2/kill", "DELETE /v1/rules", "POST /v1/nodes/all/heal",
                           "POST /v1/nodes/all/start"}));
}

TEST_F(ChaosSeriesTest, KillsAndPausesTheProgram) {
  ends_behind_plan = false;  // but once the end of the program is told
  const auto went_on = Run({"program pause 100ms", "program kill"}, {"/bin/sleep", "60"});
  ASSERT_TRUE(went_on.ok()) << went_on.status();
  const Lines told = Told();
  ASSERT_GE(told.size(), 2u);
  EXPECT_EQ(told[0], "POST /v1/failures pause the program");
  EXPECT_EQ(told[1], "POST /v1/failures kill the program");
  EXPECT_TRUE(absl::StrContains(said.back(), "the application was killed by the test"))
      << said.back();
}

TEST_F(ChaosSeriesTest, EndsAtOnceForAPerson) {
  stop.Notify();
  const auto went_on = Run({"do kill 2"});
  ASSERT_TRUE(went_on.ok()) << went_on.status();
  EXPECT_FALSE(*went_on);
  EXPECT_TRUE(Told().empty());
}

TEST_F(ChaosSeriesTest, EndsWithWhoeverTendsIt) {
  tend = [] { return absl::AbortedError("the cluster has ended"); };
  EXPECT_TRUE(absl::IsAborted(Run({"do kill 2"}).status()));
  EXPECT_TRUE(Told().empty());
}

TEST_F(ChaosSeriesTest, EndsIfThereIsNoSuchProgram) {
  EXPECT_TRUE(absl::IsNotFound(Run({"clock +1d"}, {"/no/such/program"}).status()));
}

TEST_F(ChaosSeriesTest, KillsTheProgramWhileItsCommitIsHeld) {
  ASSERT_TRUE(Run({"program kill-before offset-commit"}, {"/bin/sleep", "60"}).ok());
  Lines told = Told();
  told.resize(3);
  EXPECT_EQ(told, (Lines{"POST /v1/rules offset-commit -> silence",
                         "POST /v1/failures kill the program", "DELETE /v1/rules/7"}));
}

}  // namespace
}  // namespace quorate
