// The group that mixes both protocols. Part of Simulation (simulation.h).
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "broker/replica/replica_manager.h"
#include "sim/clients/mixed_group.h"
#include "sim/cluster/simulation.h"

namespace quorate::sim {

CoordinatorTenure Simulation::TenureOf(const std::string& group, int32_t broker) const {
  const std::optional<PartitionName> name = view_.OffsetsPartitionOf(group);
  return name && Leads(*name, broker) ? view_.TenureOf(group, NodeId(broker)) : CoordinatorTenure();
}

MixedGroupContext Simulation::MakeGroupContext(const std::string& group, Millis timeout) {
  MixedGroupContext context{.history = *this,
                            .offsets = *this,
                            .owners = OwnerChecker(verdict_),
                            .timeout = timeout,
                            .supported_from = MonoTime(scenario_.upgrade_at),
                            .tenure_of = std::bind_front(&Simulation::TenureOf, this, group),
                            .log =
                                [this](const std::string& text) {
                                  log_.Add({.kind = RunLogEntry::Kind::kMember, .text = text});
                                },
                            .id = group};
  for (const TopicPlan& topic : MixedTopics()) {
    context.topics.push_back(topic.name);
    for (const PartitionName& name : PartitionsOf(topic)) context.partitions.insert(name);
  }
  return context;
}

bool Simulation::StartMixedGroup() {
  const MixedGroupPlan& plan = scenario_.mixed_group;
  if (plan.members == 0) return true;
  groups_.mixed =
      std::make_unique<MixedGroup>(MakeGroupContext(MixedGroupContext::kGroup, plan.timeout));
  for (int i = 0; i < plan.members; ++i) {
    SimClient& client = NewClient("mixed" + std::to_string(i));
    RunAs(client, [&, this] { groups_.mixed->Start(client, i < plan.static_members); });
  }
  if (RunUntil([this] { return groups_.mixed->context().has_coordinator; }, kStartPatience))
    return true;
  if (verdict_.ok()) verdict_.Add("liveness", "the mixed group finds no coordinator");
  return false;
}

void Simulation::AuditTarget(const MixedGroup* group) {
  if (group == nullptr) return;
  if (RunUntil([group] { return group->WhyNotSettled().empty(); }, kHealPatience)) return;
  if (verdict_.ok()) verdict_.Add("liveness", group->WhyNotSettled());
}

}  // namespace quorate::sim
