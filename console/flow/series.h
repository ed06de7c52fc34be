// console/flow/series.h
//
// Series: one number over time: each ten seconds of the last hour, and the mean of each five
// minutes of the last day. Slots are counted from 1970, so those of all nodes are the same.
//
// A value of a fixed size.
#pragma once

#include <array>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <limits>

#include "base/clock.h"

namespace quorate {

inline constexpr float kNotKnown = std::numeric_limits<float>::quiet_NaN();

class Series {
 public:
  static constexpr WallMillis kSlotMs = 10'000;
  static constexpr int64_t kSlots = 360;
  static constexpr int64_t kSlotsInOne = 30;  // of the day's
  static constexpr int64_t kDaySlots = 288;

  // In any order, and again. REQUIRES: slot >= 0.
  void Put(int64_t slot, float value) {
    hour_.Put(slot, value);
    const int64_t first = slot - slot % kSlotsInOne;
    float sum = 0;
    float known = 0;
    for (int64_t one = first; one < first + kSlotsInOne; ++one) {
      if (std::isnan(hour_.At(one))) continue;
      sum += hour_.At(one);
      ++known;
    }
    day_.Put(slot / kSlotsInOne, known == 0 ? kNotKnown : sum / known);
  }
  // Into a slot of the day.
  void PutMean(int64_t slot, float value) { day_.Put(slot, value); }
  // kNotKnown if nothing was put there, or that is too long ago.
  float At(int64_t slot, bool of_day) const { return of_day ? day_.At(slot) : hour_.At(slot); }

 private:
  template <int64_t kSize>
  class Ring {
   public:
    Ring() { values_.fill(kNotKnown); }
    void Put(int64_t slot, float value) {
      if (slot <= last_ - kSize || slot >= last_ + kSize) {  // a clock was set
        values_.fill(kNotKnown);
        last_ = slot;
      }
      while (last_ < slot) values_[Place(++last_)] = kNotKnown;
      values_[Place(slot)] = value;
    }
    float At(int64_t slot) const {
      return slot < 0 || slot > last_ || slot <= last_ - kSize ? kNotKnown : values_[Place(slot)];
    }

   private:
    static size_t Place(int64_t slot) { return static_cast<size_t>(slot % kSize); }
    std::array<float, kSize> values_;
    int64_t last_ = 0;
  };

  Ring<kSlots> hour_;
  Ring<kDaySlots> day_;
};

}  // namespace quorate
