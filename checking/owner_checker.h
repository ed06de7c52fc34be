// checking/owner_checker.h
//
// OwnerChecker: a partition of one group has one owner at any time (I32), from its assignment until
// the owner revokes it or is fenced. A member does not see the moment of its fencing, so it brings
// evidence instead: no timeout of the coordinator can have started before a certain request. Until
// that timeout has elapsed, the member must keep both its partitions and its membership.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "base/clock.h"
#include "checking/verdict.h"

namespace quorate::sim {

// The partitions that a member works on, and its evidence that it has not been fenced.
struct Holding {
  std::set<PartitionName> partitions;
  std::optional<MonoTime> confirmed;  // no timeout of the member started earlier
  Micros timeout{0};                  // the shorter of its session and rebalance timeouts
};

class OwnerChecker {
 public:
  explicit OwnerChecker(Verdict& verdict) : verdict_(verdict) {}

  // Within a classic generation, not even a timeout allows a second owner.
  void OnOwner(int32_t generation, const PartitionName& partition, const std::string& member);
  // Replaces what the client `member` held before.
  void OnHolding(const std::string& member, const Holding& holding, MonoTime now);
  // The current coordinator has rejected the member's id or epoch with `error`.
  void OnFenced(const std::string& member, const std::string& error, MonoTime now);

 private:
  Verdict& verdict_;
  std::map<std::pair<int32_t, PartitionName>, std::string> owners_;
  std::map<std::string, Holding> holdings_;
};

}  // namespace quorate::sim
