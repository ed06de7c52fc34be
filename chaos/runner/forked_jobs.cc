#include "chaos/runner/forked_jobs.h"

#include <sched.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <optional>

#include "absl/strings/str_format.h"

namespace quorate {
namespace {

// Jobs mostly wait; each has some memory all the same.
constexpr size_t kMinForACore = 2;
constexpr size_t kMostForACore = 6;
// Of a new measurement in the average.
constexpr double kWeight = 0.1;

size_t Cores() {
  cpu_set_t set;
  return sched_getaffinity(0, sizeof(set), &set) == 0 ? static_cast<size_t>(CPU_COUNT(&set)) : 1;
}

// The threads that run or want to, but for this one.
std::optional<int> Runnable() {
  std::ifstream file("/proc/loadavg");
  double average = 0;
  int runnable = 0;
  if (!(file >> average >> average >> average >> runnable)) return std::nullopt;
  return runnable - 1;
}

// The first byte of what it writes is the status's code.
[[noreturn]] void RunJob(const std::function<absl::StatusOr<std::string>()>& job, int file,
                         pid_t parent) {
  setpgid(0, 0);
  prctl(PR_SET_PDEATHSIG, SIGTERM);
  if (getppid() != parent) _exit(1);
  const absl::StatusOr<std::string> result = job();
  const std::string text = static_cast<char>(result.status().code()) +
                           (result.ok() ? *result : std::string(result.status().message()));
  _exit(write(file, text.data(), text.size()) == static_cast<ssize_t>(text.size()) ? 0 : 1);
}

absl::StatusOr<std::string> ResultIn(int file, int wait_status) {
  std::string text(static_cast<size_t>(std::max<off_t>(lseek(file, 0, SEEK_END), 0)), '\0');
  if (wait_status != 0 || text.empty() ||
      pread(file, text.data(), text.size(), 0) != static_cast<ssize_t>(text.size())) {
    return absl::AbortedError(absl::StrFormat("its process died (status %d)", wait_status));
  }
  const auto code = static_cast<absl::StatusCode>(text[0]);
  if (code == absl::StatusCode::kOk) return text.substr(1);
  return absl::Status(code, text.substr(1));
}

}  // namespace

ForkedJobs::ForkedJobs() : cores_(Cores()) {}

ForkedJobs::~ForkedJobs() {
  for (const auto& [process, job] : running_) kill(process, SIGTERM);
  for (const auto& [process, job] : running_) {
    waitpid(process, nullptr, 0);
    close(job.result);
  }
}

absl::Status ForkedJobs::Start(size_t id, const std::function<absl::StatusOr<std::string>()>& job) {
  const int file = memfd_create("job", MFD_CLOEXEC);
  if (file < 0)
    return absl::ResourceExhaustedError(absl::StrFormat("memfd_create: %s", strerror(errno)));
  std::fflush(nullptr);
  const pid_t parent = getpid();
  const pid_t child = fork();
  if (child == 0) RunJob(job, file, parent);
  if (child < 0) {
    const int error = errno;
    close(file);
    return absl::ResourceExhaustedError(absl::StrFormat("fork: %s", strerror(error)));
  }
  running_[child] = {id, file};
  load_ += 1;  // it will want a core in a moment
  return absl::OkStatus();
}

std::vector<ForkedJobs::Ended> ForkedJobs::Reap() {
  std::vector<Ended> ended;
  std::erase_if(running_, [&ended](const auto& entry) {
    int wait_status = 0;
    if (waitpid(entry.first, &wait_status, WNOHANG) != entry.first) return false;
    ended.push_back({entry.second.id, ResultIn(entry.second.result, wait_status)});
    close(entry.second.result);
    return true;
  });
  return ended;
}

bool ForkedJobs::HasRoom() {
  const std::optional<int> runnable = Runnable();
  if (runnable) load_ += kWeight * (*runnable - load_);
  if (running() < kMinForACore * cores_) return true;
  return runnable && running() < kMostForACore * cores_ &&
         load_ < 1.5 * static_cast<double>(cores_);
}

}  // namespace quorate
