// chaos/workload/workload_part.h
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "chaos/workload/live_clients.h"
#include "chaos/workload/phase.h"
#include "checking/consumer.h"
#include "checking/record_name.h"
#include "checking/topic_maker.h"

namespace quorate::sim {

// Clients of one kind, with what becomes of what they did. Owned by the clients' loop.
class WorkloadPart {
 public:
  // `clients` outlives the part.
  WorkloadPart(LiveClients& clients, const TopicPlan& topic)
      : clients_(clients), judge_(clients.judge()), partitions_(PartitionsOf(topic)) {}
  virtual ~WorkloadPart() = default;
  // Its clients begin; done once they do what they are for. The topics are there.
  std::vector<Phase> Opening() {
    return {{"liveness", [this] { Start(); }, [this] { return NotBegun(); }, kStartPatience}};
  }
  // After the last failure: they end, and all is read back and judged.
  virtual std::vector<Phase> Closing() = 0;

 protected:
  static constexpr Micros kStartPatience = std::chrono::seconds(90);
  static constexpr Micros kHealPatience = std::chrono::seconds(120);
  static constexpr Micros kReadPatience = std::chrono::seconds(60);

  virtual void Start() = 0;
  // What the clients have not begun to do yet; empty: nothing.
  virtual std::string NotBegun() const = 0;

  // Starts a consumer of the part's topic on a new client.
  std::unique_ptr<SimConsumer> StartReader(const std::string& role, const ConsumerOptions& options);
  // What `reader` has not read yet of partitions that nobody writes to any more; empty: nothing.
  std::string Unread(const SimConsumer& reader) const;

  LiveClients& clients_;
  ClientJudge& judge_;
  const std::vector<PartitionName> partitions_;
};

}  // namespace quorate::sim
