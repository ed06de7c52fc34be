// broker/replica/weak_ref.h
//
// WeakRef points to an object that has one owner and a Guard, for as long as that object exists.
//
// Thread-compatible: it may be dropped on any thread, and is followed on the object's loop.
#pragma once

#include "base/guard.h"

namespace quorate {

// A pointer that turns null when its object is destroyed.
template <typename T>
class WeakRef {
 public:
  WeakRef() = default;
  // `guard` belongs to `object`.
  WeakRef(T* object, const Guard& guard) : object_(object), watch_(guard.watch()) {}

  T* get() const { return object_ == nullptr || watch_.gone() ? nullptr : object_; }

 private:
  T* object_ = nullptr;
  Guard::Watch watch_{nullptr};
};

}  // namespace quorate
