// chaos/verify/cluster_watcher.h
//
// ClusterWatcher keeps a ClusterTimeline up to date. It asks each broker for metadata over a
// connection of its own, about 30 times a second in total, and the bootstrap servers while no
// broker responds. It also notices when its own process stalls. The test's clients use its view.
//
// Thread-compatible: owned by one loop, which stops before it is destroyed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/event_loop.h"
#include "chaos/verify/cluster_timeline.h"
#include "checking/sim_client.h"

namespace quorate::verify {

// See the top of this file.
class ClusterWatcher {
 public:
  // It follows `topics`, and records the changes of `recorded`. `name` is the client ID. The
  // references outlive it.
  ClusterWatcher(EventLoop& loop, Network& network, std::string name,
                 std::vector<Endpoint> bootstrap, const std::vector<std::string>& topics,
                 std::vector<PartitionName> recorded);

  void Start();
  // The test begins now; earlier events and stalls are forgotten.
  void Begin();

  // It must not outlive the watcher.
  sim::SimClient NewClient(sim::Pace pace = sim::Pace::kSteady);
  const ClusterTimeline& timeline() const { return timeline_; }
  const TimeBase& time() const { return time_; }
  // When the latest request that has a response was sent.
  MonoTime known_as_of() const { return known_as_of_; }
  // Which listed broker has not responded to its last request, and why; empty if all have.
  std::string NotResponding() const;

  // Fills in the times, the stalls, and what ClusterTimeline::Describe does.
  void Describe(Observation* observation) const;

 private:
  // The connection to one broker, or with kNoBroker to the bootstrap servers.
  struct Source {
    bool is_fresh = true;  // Its last request was the first one of a connection.
    std::string failure = "no response yet";
    Micros fastest = Micros::max();  // of its responses
  };

  void Ask(int32_t id);
  void OnResponse(int32_t id, MonoTime asked,
                  const absl::StatusOr<kafka::MetadataResponse>& response);
  void AskLater(int32_t id);
  void Publish();
  bool HasStalledSince(MonoTime since) const;
  void CheckForStall(WallMillis last_wall_ms);

  EventLoop& loop_;
  Network& network_;
  const std::string name_;
  const std::vector<Endpoint> bootstrap_;
  SeededRandom random_{1};
  sim::KnownCluster known_;
  sim::SimClient client_ = NewClient(sim::Pace::kProvoking);  // for its own timeouts
  kafka::MetadataRequest request_;
  ClusterTimeline timeline_;
  std::map<int32_t, Source> sources_;
  size_t turn_ = 0;
  TimeBase time_;
  MonoTime known_as_of_;
  MonoTime last_check_;
  std::vector<Span> stalls_;
  std::multimap<int32_t, MonoTime> disconnects_;
};

}  // namespace quorate::verify
