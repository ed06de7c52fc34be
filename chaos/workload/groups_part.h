// chaos/workload/groups_part.h
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "chaos/workload/workload_part.h"
#include "checking/group_member.h"

namespace quorate::sim {

// Members of one consumer group, and some who commit alone in groups of their own. At the end all
// committed offsets are read again.
class GroupsPart final : public WorkloadPart {
 public:
  // `group` is the name of the one with several members.
  GroupsPart(LiveClients& clients, const TopicPlan& topic, std::string group);

  std::vector<Phase> Closing() override;

  uint64_t commits() const;  // offsets whose commit was acknowledged

 private:
  void Start() override;
  std::string NotBegun() const override;
  void Add(const std::string& role, const std::string& group, bool alone);
  std::string NotAudited() const;

  const std::string group_;
  std::vector<std::unique_ptr<SimGroupMember>> members_;
};

}  // namespace quorate::sim
