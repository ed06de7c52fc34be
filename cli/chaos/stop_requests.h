// cli/chaos/stop_requests.h
//
// Ctrl-C, SIGTERM and SIGHUP for a test that ends in stages, and has to clean up.
#pragma once

namespace quorate {

// From now on these signals only raise StopRequests(). SIGHUP stays ignored under nohup.
void CountStopRequests();

// Signals within half a second count as one, because `timeout` and `sudo` send some twice.
// Thread-safe.
int StopRequests();

// For a command that waits with StopSignal: a closed terminal ends it as SIGTERM does.
void TreatHangupAsTermination();

}  // namespace quorate
