// sim/clients/quota_changer.h
//
// QuotaChanger sets and removes quotas, at random or for a script. It is the only client with a
// controller_mutation_rate, which it exceeds with a topic of its own.
#pragma once

#include <cstdint>
#include <string>

#include "checking/history.h"
#include "checking/sim_client.h"
#include "metadata/quotas.h"

namespace quorate::sim {

// Thread-compatible: owned by its client's process. Its methods post their work to that loop.
class QuotaChanger {
 public:
  QuotaChanger(SimClient& client, History& history) : client_(client), history_(history) {}

  // Makes a random change every few seconds.
  void Start();
  // Ends the changes, and gives anonymous clients quotas whose pauses are shorter than their
  // timeouts. These take precedence over any random change that arrives late.
  void Relax();

  // Replaces all quotas of `entity`. This and the next retry until they succeed.
  void Set(const QuotaEntity& entity, const QuotaValues& values);
  // Sets the leader and follower throttles of all brokers, for all replicas of `topic`.
  void ThrottleReplication(const std::string& topic, int64_t bytes_per_second);
  bool busy() const { return unfinished_ > 0; }

  uint64_t changes() const { return changes_; }
  uint64_t rejected_mutations() const { return rejected_mutations_; }

 private:
  void ChangeLater();
  void ChangeAny();
  template <typename Request>
  void Send(const Request& request, bool retries);
  void CreateTopic();
  void DeleteTopic();
  // Counts and checks a THROTTLING_QUOTA_EXCEEDED; false for any other code.
  bool HandleRejection(int16_t code, int32_t throttle_time_ms);

  SimClient& client_;
  History& history_;
  bool stopped_ = false;
  int unfinished_ = 0;
  uint64_t changes_ = 0;
  uint64_t rejected_mutations_ = 0;
};

}  // namespace quorate::sim
