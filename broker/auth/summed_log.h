// broker/auth/summed_log.h
//
// SummedLog writes lines that may come thousands of times a second: the first of a kind at once,
// and once a minute how often it came again. Of more than kMostLines different ones within that
// time only their number is written.
//
// Thread-compatible: owned by one loop.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>

#include "base/clock.h"
#include "base/guard.h"

namespace quorate {

class EventLoop;

class SummedLog {
 public:
  static constexpr size_t kMostLines = 100;
  static constexpr Micros kInterval = std::chrono::minutes(1);

  using Write = std::function<void(const std::string& line)>;
  // `loop` outlives it. `things` says what the lines tell of: "failed logins".
  SummedLog(EventLoop* loop, std::string things, Write write)
      : loop_(loop), things_(std::move(things)), write_(std::move(write)) {}

  void Add(const std::string& line);

 private:
  void SumUpLater();
  void SumUp();

  EventLoop* const loop_;
  const std::string things_;
  const Write write_;
  std::map<std::string, int64_t> again_;  // how often each line came since it was last written
  int64_t others_ = 0;                    // lines for which `again_` had no place
  Guard guard_;
};

}  // namespace quorate
