#include "chaos/runner/forked_jobs.h"

#include <gtest/gtest.h>
#include <signal.h>
#include <unistd.h>

#include <map>
#include <string>

namespace quorate {
namespace {

using Result = absl::StatusOr<std::string>;

TEST(ForkedJobsTest, EachJobBringsItsTextItsErrorOrItsDeath) {
  ForkedJobs jobs;
  ASSERT_TRUE(jobs.Start(1, [] { return Result(std::string(1 << 20, 'x')); }).ok());
  ASSERT_TRUE(jobs.Start(2, [] { return Result(absl::NotFoundError("none")); }).ok());
  ASSERT_TRUE(jobs.Start(3, [] { return Result(std::to_string(raise(SIGKILL))); }).ok());
  std::map<size_t, Result> results;
  while (jobs.running() > 0) {
    for (ForkedJobs::Ended& ended : jobs.Reap()) results[ended.id] = ended.result;
  }
  EXPECT_EQ(results[1].value().size(), 1u << 20);
  EXPECT_EQ(results[2].status(), absl::NotFoundError("none"));
  EXPECT_TRUE(absl::IsAborted(results[3].status()));
  EXPECT_TRUE(jobs.HasRoom());
}

TEST(ForkedJobsTest, JobsEndWithTheirOwner) {
  int ends[2];
  ASSERT_EQ(pipe(ends), 0);
  {
    ForkedJobs jobs;
    ASSERT_TRUE(jobs.Start(1, [] { return Result(std::to_string(pause())); }).ok());
  }
  close(ends[1]);
  char byte = 0;
  EXPECT_EQ(read(ends[0], &byte, 1), 0);  // nobody has the pipe any more
  close(ends[0]);
}

}  // namespace
}  // namespace quorate
