// broker/replica/follower/lost_leaders.h
//
// LostLeaders knows the leaders whose connection to this broker's fetchers has just broken. When a
// process dies, its connections break at once, and a moment later another broker leads. If a client
// asks for leaders in between and gets the dead one, it asks again only after its own long pause.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <map>

#include "base/clock.h"
#include "base/ids.h"

namespace quorate {

class LostLeaders {
 public:
  // How long a leader is in doubt after its connection broke for the first time since its last good
  // answer. By then the leader is back, or the cluster has no other one.
  static constexpr Micros kDoubt = Millis(300);

  explicit LostLeaders(const Clock& clock) : clock_(clock) {}

  // The connection to `leader` ended, or was refused.
  void OnBroken(NodeId leader) { broken_.try_emplace(leader, clock_.Now()); }
  // `leader` has answered.
  void OnAnswer(NodeId leader) {
    if (!broken_.empty()) broken_.erase(leader);
  }

  // The leaders in doubt now, and until when.
  std::map<NodeId, MonoTime> InDoubt() const {
    std::map<NodeId, MonoTime> leaders;
    for (const auto& [leader, since] : broken_) {
      if (clock_.Now() < since + kDoubt) leaders.emplace(leader, since + kDoubt);
    }
    return leaders;
  }

 private:
  const Clock& clock_;
  std::map<NodeId, MonoTime> broken_;  // first break since the last good answer
};

}  // namespace quorate
