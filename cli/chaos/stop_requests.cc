#include "cli/chaos/stop_requests.h"

#include <unistd.h>

#include <atomic>
#include <csignal>
#include <cstdint>

#include "base/posix/posix_clock.h"

namespace quorate {
namespace {

constexpr Micros kSameStopRequest = Millis(500);
// Whoever asks so often does not want to wait for the cleanup.
constexpr int kLastStopRequest = 3;

std::atomic<int> stop_requests = 0;
std::atomic<int64_t> last_stop_request_us = INT64_MIN;

void OnStopRequest(int number) {
  const Micros now = PosixClock().Now().since_zero();
  if (last_stop_request_us > (now - kSameStopRequest).count()) return;
  last_stop_request_us = now.count();
  if (++stop_requests == kLastStopRequest) std::signal(number, SIG_DFL);
}

void CatchUnlessIgnored(int number, void (*handler)(int)) {
  if (std::signal(number, SIG_IGN) != SIG_IGN) std::signal(number, handler);
}

}  // namespace

void CountStopRequests() {
  std::signal(SIGINT, OnStopRequest);
  std::signal(SIGTERM, OnStopRequest);
  CatchUnlessIgnored(SIGHUP, OnStopRequest);
}

int StopRequests() { return stop_requests; }

void TreatHangupAsTermination() {
  CatchUnlessIgnored(SIGHUP, [](int) { kill(getpid(), SIGTERM); });
}

}  // namespace quorate
