// sim/clients/mixed_group.h
//
// MixedGroup is an application whose processes end and start again, each time with either group
// protocol, so that the coordinator converts the group in both directions. It also runs the
// members of a streams group.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "sim/clients/mixed_member.h"

namespace quorate::sim {

// Thread-compatible: owned by the simulation.
class MixedGroup {
 public:
  explicit MixedGroup(MixedGroupContext context) : context_(std::move(context)) {}

  // Keeps a member running on `client`. Call it on that client's loop.
  void Start(SimClient& client, bool is_static);
  // From now on the members behave, and stay.
  void Calm() { context_.is_calm = true; }
  // Empty if all members have their target in one epoch, and each partition has one owner.
  std::string WhyNotSettled() const;
  const MixedGroupContext& context() const { return context_; }

 private:
  MixedGroupContext context_;
  std::vector<std::unique_ptr<MixedMember>> members_;  // also those that have ended
  std::map<std::string, const MixedMember*> running_;  // by the client's name
};

}  // namespace quorate::sim
