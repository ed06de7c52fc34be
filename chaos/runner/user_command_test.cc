#include "chaos/runner/user_command.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace quorate {
namespace {

TEST(ResultsCommandTest, ReturnsOnlyStandardOutput) {
  EXPECT_EQ(RunResultsCommand("echo 1; echo notice >&2; echo '2' # a comment", {}).value(),
            "1\n2\n");
}

TEST(ResultsCommandTest, AFailureComesWithItsOutput) {
  EXPECT_EQ(RunResultsCommand("echo locked >&2; exit 5", {}).status(),
            absl::UnavailableError("--results-command exited with 5: locked"));
  EXPECT_TRUE(absl::IsNotFound(RunResultsCommand("no-such-program", {}).status()));
}

TEST(ResultsCommandTest, TimeAndOutputAreLimited) {
  EXPECT_TRUE(absl::IsDeadlineExceeded(RunResultsCommand("sleep 600", {}, Millis(100)).status()));
  EXPECT_TRUE(absl::IsResourceExhausted(RunResultsCommand("yes", {}).status()));
}

TEST(ResultsCommandTest, AFailureInAPipelineIsNotAnEmptyStore) {
  EXPECT_EQ(RunResultsCommand("echo no such table >&2 | sort", {}).status(),
            absl::UnavailableError("--results-command printed only to stderr: no such table"));
  EXPECT_EQ(RunResultsCommand("true | sort", {}).value(), "");
}

}  // namespace
}  // namespace quorate
