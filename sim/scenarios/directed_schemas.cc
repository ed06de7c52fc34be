// Scenarios of the schema registry. Its clients and their checker are those of Profile::kRegistry.
#include "broker/broker.h"
#include "metadata/schema_registry.h"
#include "sim/scenarios/directed.h"

namespace quorate::sim {
namespace {

void U2(Stage& stage) {
  ImagePtr image;
  const auto schemas = [&]() -> const PartitionState* {
    for (const auto& node : stage.nodes()) {
      if (!node->started()) continue;
      const ImagePtr& own = node->broker().images().image();
      if (image == nullptr || own->index() > image->index()) image = own;
    }
    return IsOwnedByRegistry(*image, kSchemasTopic) ? SchemasPartition(*image) : nullptr;
  };
  const auto await_isr = [&](size_t size) {
    return stage.Wait("the ISR of _schemas changes", [&] {
      const PartitionState* const state = schemas();
      return state != nullptr && state->leader != kNoNode && state->isr.size() == size;
    });
  };
  for (int round = 0; round < 2 && await_isr(2); ++round) {
    stage.RunFor(std::chrono::seconds(1));
    const PartitionState before = *schemas();
    SimNode& leader = stage.node(before.leader.value());
    SimNode& follower = stage.node(Without(before.replicas, {before.leader}).front().value());
    stage.Crash(follower, SimNode::End::kProcess);
    if (!await_isr(1)) return;
    stage.RunFor(std::chrono::seconds(4));  // Only the leader has these schemas.
    stage.Crash(leader, SimNode::End::kProcess);
    follower.Start();
    stage.Wait("the follower is elected", [&] {
      const PartitionState* const state = schemas();
      return state != nullptr && state->leader == follower.id();
    });
    stage.RunFor(std::chrono::seconds(4));
    leader.Start();
    stage.WaitForAllInSync();
  }
}

}  // namespace

std::vector<DirectedScenario> SchemaScenarios() {
  return {{"U2", "an unclean election loses schemas, whose IDs are not given out again", U2,
           [](Scenario* scenario) { scenario->profile = Profile::kRegistry; }}};
}

}  // namespace quorate::sim
