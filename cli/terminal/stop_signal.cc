#include "cli/terminal/stop_signal.h"

#include <csignal>

namespace quorate {
namespace {

volatile std::sig_atomic_t interrupted = 0;

void OnStopSignal(int signal) {
  interrupted = 1;
  std::signal(signal, SIG_DFL);
}

}  // namespace

void CatchStopSignals() {
  std::signal(SIGINT, OnStopSignal);
  std::signal(SIGTERM, OnStopSignal);
}

void CatchHangup() {
  if (std::signal(SIGHUP, SIG_IGN) != SIG_IGN) std::signal(SIGHUP, OnStopSignal);
}

bool Interrupted() { return interrupted != 0; }

}  // namespace quorate
