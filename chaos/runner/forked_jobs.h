// chaos/runner/forked_jobs.h
//
// ForkedJobs runs functions side by side, each in a process of its own, and brings back the texts
// that they return. A job gets SIGTERM when it is to end, or when this process dies; Ctrl-C does
// not reach it.
//
// Composition root code, for a process with one thread.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace quorate {

class ForkedJobs {
 public:
  ForkedJobs();
  ~ForkedJobs();  // ends those that run, and waits for them
  ForkedJobs(const ForkedJobs&) = delete;
  ForkedJobs& operator=(const ForkedJobs&) = delete;

  // ERRORS: kResourceExhausted: there is no process or descriptor for it.
  absl::Status Start(size_t id, const std::function<absl::StatusOr<std::string>()>& job);

  struct Ended {
    size_t id = 0;
    absl::StatusOr<std::string> result;  // kAborted: its process died
  };
  // Those that have ended since the last call; does not wait.
  std::vector<Ended> Reap();
  size_t running() const { return running_.size(); }

  // Whether one more job would find a core: few run for each core, or the machine has had
  // idle time lately. Call it at a steady pace, about every 20 ms: it measures.
  bool HasRoom();

 private:
  struct Job {
    size_t id = 0;
    int result = -1;  // a file in memory
  };

  const size_t cores_;
  std::map<pid_t, Job> running_;
  double load_ = 0;  // threads of the machine that want a core, on average
};

}  // namespace quorate
