// broker/group/pattern_resolver.h
//
// PatternResolver compiles and matches RE2 subscriptions on the blocking pool. ACLs belong to the
// data loop, so it checks them there, a few hundred topics per turn.
//
// Thread-compatible: owned by the data loop. Callbacks run in a later turn, unless it is destroyed.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "absl/functional/any_invocable.h"
#include "base/blocking_pool.h"
#include "base/guard.h"
#include "broker/group/consumer_records.h"

namespace quorate {

// Whether a client may describe a topic. An empty function allows all.
using TopicFilter = std::function<bool(std::string_view topic)>;

// Runs one piece of pool work per call.
class PatternResolver {
 public:
  // Both outlive it.
  PatternResolver(EventLoop* loop, BlockingPool* pool) : loop_(loop), pool_(pool) {}

  // `done` gets RE2's reason for rejecting the pattern, or an empty string.
  void Check(std::string pattern, absl::AnyInvocable<void(std::string)> done);

  // Finds the allowed topics whose whole name matches.
  using Done = absl::AnyInvocable<void(PatternMatches)>;
  void Resolve(std::string pattern, ImagePtr image, TopicFilter allows, Done done);

 private:
  void Filter(PatternMatches matches, size_t next, TopicFilter allows, Done done);

  EventLoop* const loop_;
  BlockingPool* const pool_;
  Guard guard_;
};

}  // namespace quorate
