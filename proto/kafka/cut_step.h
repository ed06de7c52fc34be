// proto/kafka/cut_step.h
//
// The steps of the private API TakeCut.
#pragma once

#include <cstdint>

namespace quorate::kafka {

// Values of the field Step.
enum CutStep : int8_t {
  // From a client.
  kTakeCut = 0,
  kReleaseCut = 1,  // ends the hold on cleanup, on the broker that gets it
  // Between brokers, in this order.
  kPrepareCut = 2,
  kPauseForCut = 3,
  kResumeAfterCut = 4,
};

}  // namespace quorate::kafka
