#include "base/posix/piped_process.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

TEST(PipedProcessTest, TheCommandReadsWhatIsWrittenAndItsExitCodeIsReturned) {
  const auto process = PipedProcess::Start("read code; exit $code").value();
  EXPECT_TRUE(process->Write("7\n"));
  EXPECT_EQ(process->Finish(), 7);
  EXPECT_EQ(process->Finish(), 7);
}

TEST(PipedProcessTest, WritingToACommandThatHasEndedFailsWithoutASignal) {
  const auto process = PipedProcess::Start("kill -9 $$").value();
  EXPECT_FALSE(process->Write(std::string(4 << 20, 'x')));  // more than a pipe holds
  EXPECT_EQ(process->Finish(), 128 + SIGKILL);
}

}  // namespace
}  // namespace quorate
