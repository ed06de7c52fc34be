#include "sim/clients/mixed_group.h"

#include <algorithm>
#include <set>

#include "sim/clients/classic_member.h"
#include "sim/clients/heartbeat_member.h"
#include "sim/clients/streams_member.h"

namespace quorate::sim {

void MixedGroup::Start(SimClient& client, bool is_static) {
  const auto restart = [this, &client, is_static] { Start(client, is_static); };
  if (context_.is_streams) {
    members_.push_back(std::make_unique<StreamsMember>(client, context_, is_static, restart));
  } else if (client.random().Chance(0.4)) {
    members_.push_back(std::make_unique<HeartbeatMember>(client, context_, is_static, restart));
  } else {
    members_.push_back(std::make_unique<ClassicMember>(client, context_, is_static, restart));
  }
  running_[client.name()] = members_.back().get();
  members_.back()->Continue();
}

std::string MixedGroup::WhyNotSettled() const {
  std::multiset<PartitionName> owned;
  std::string text = "the " + context_.id + " group does not reach its target";
  bool is_settled = true;
  for (const auto& [name, member] : running_) {
    is_settled &= member->is_settled() && member->epoch() == members_.back()->epoch();
    owned.insert(member->owned().begin(), member->owned().end());
    text += "; " + member->Describe();
  }
  return is_settled && std::ranges::equal(owned, context_.partitions) ? "" : text;
}

}  // namespace quorate::sim
