// chaos/workload/live_clients.h
//
// LiveClients makes the clients of one workload: they share a loop, and each has randomness of its
// own, which follows from one seed.
//
// Thread-compatible: owned by the loop.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/network.h"
#include "base/random.h"
#include "chaos/workload/client_judge.h"
#include "checking/sim_client.h"

namespace quorate {
class EventLoop;
}

namespace quorate::sim {

struct WorkloadOptions {
  // All its topics, groups and ids begin with it. Nobody may have used it before: what is there of
  // an earlier run was never written by this one.
  std::string name;
  std::vector<Endpoint> bootstrap;  // not empty
  uint64_t seed = 1;
  int16_t replicas = 3;             // of each partition
  bool exact_watermarks = true;     // as ClientJudge; the cluster is one of Quorate
  bool has_transactions_v2 = true;  // as ClientGround
};

class LiveClients {
 public:
  // All outlive it. `topics` are those that clients ask about.
  LiveClients(EventLoop& loop, Network& network, const WorkloadOptions& options,
              std::vector<std::string> topics, ClientJudge& judge);

  // `role` is unique. The client lives as long as this.
  SimClient& Make(const std::string& role);

  EventLoop& loop() { return loop_; }
  ClientJudge& judge() { return judge_; }

 private:
  struct Seat {
    SeededRandom random;
    std::unique_ptr<SimClient> client;
  };

  EventLoop& loop_;
  Network& network_;
  const WorkloadOptions options_;
  const std::vector<std::string> topics_;
  ClientJudge& judge_;
  SeededRandom seeds_;
  std::vector<std::unique_ptr<Seat>> seats_;
};

}  // namespace quorate::sim
