// The share group and the streams group of a run. Part of Simulation (simulation.h).
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "sim/clients/mixed_group.h"
#include "sim/cluster/share_workload.h"
#include "sim/cluster/simulation.h"

namespace quorate::sim {

bool Simulation::StartShareAndStreams() {
  const ShareAndStreamsPlan& plan = scenario_.share_and_streams;
  if (plan.members == 0) return true;
  std::vector<TopicPlan> topics = scenario_.topics;
  if (scenario_.transactors > 0) topics.push_back(TransactionsTopic());
  if (scenario_.key_writers > 0) topics.push_back(KeysTopic());
  if (scenario_.brief_writers > 0) topics.push_back(BriefTopic());
  if (scenario_.renews_topic) topics.push_back(RenewedTopic());
  groups_.share = std::make_unique<ShareWorkload>("share", std::move(topics), scenario_, view_,
                                                  *this, verdict_);
  MixedGroupContext context = MakeGroupContext("streams", plan.timeout);
  context.is_streams = true;
  context.changelog = kStreamsChangelogTopic;
  groups_.streams = std::make_unique<MixedGroup>(std::move(context));
  for (int i = 0; i < plan.members; ++i) {
    SimClient& consumer = NewClient("share" + std::to_string(i));
    RunAs(consumer, [&, this] { groups_.share->Start(consumer); });
    SimClient& member = NewClient("streams" + std::to_string(i));
    RunAs(member, [&, this] { groups_.streams->Start(member, i < plan.static_members); });
  }
  // A run that starts at the older level gets its state topic under faults.
  const auto has_started = [this] {
    return groups_.streams->context().has_coordinator &&
           (groups_.share->context().has_assignment || scenario_.upgrade_at > Micros(0));
  };
  if (RunUntil(has_started, kStartPatience)) return true;
  if (verdict_.ok()) {
    verdict_.Add("liveness", "the share or the streams group does not start; last error: " +
                                 groups_.share->context().last_error);
  }
  return false;
}

void Simulation::AuditShareGroup() {
  if (groups_.share == nullptr) return;
  std::string missing;
  const auto is_finished = [&, this] {
    missing = groups_.share->WhatIsMissing(world_.now());
    return missing.empty();
  };
  if (!RunUntil(is_finished, kHealPatience) && verdict_.ok())
    verdict_.Add("share-skip", missing, SubjectOf(missing));
}

}  // namespace quorate::sim
