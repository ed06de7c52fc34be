// chaos/runner/swept_services.h
//
// All services of the application in one run of a sweep.
//
// Composition root code; owned by one thread. Once all are added, Of is thread-safe.
#pragma once

#include <cstdint>
#include <deque>
#include <string>

#include "absl/status/status.h"
#include "chaos/runner/swept_program.h"

namespace quorate {

// Each method stands for that of all SweptPrograms.
class SweptServices {
 public:
  void Add(SweptProgram::Launch launch, const ChaosControl& control, chaos::TryDirector& director) {
    all_.emplace_back(std::move(launch), control, director);
  }
  // The first one if none has this name. REQUIRES: one was added.
  SweptProgram& Of(const std::string& name);
  const std::deque<SweptProgram>& all() const { return all_; }

  absl::Status Keep();
  void End();
  int64_t starts() const;
  bool have_finished() const;
  bool was_restarted() const { return starts() > std::ssize(all_); }
  // That of the first one that keeps failing.
  std::string Failure() const;
  std::string Said() const;

 private:
  std::deque<SweptProgram> all_;
};

}  // namespace quorate
