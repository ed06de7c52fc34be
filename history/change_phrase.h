// history/change_phrase.h
//
// Pure.
#pragma once

#include <string>

#include "history/state_path.h"

namespace quorate {

// A change in words. It has three pieces, so that the console can link the subject to its history:
//
//   "created topic " "orders" " (6 partitions)"
struct ChangePhrase {
  std::string lead = {};
  std::string subject = {};  // may be empty
  std::string tail = {};
  StatePath path = {};  // of the subject

  std::string text() const { return lead + subject + tail; }
};

}  // namespace quorate
