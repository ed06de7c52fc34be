// sim/clients/session_reader.h
//
// SessionReader: a user who reads topics in fetch sessions (KIP-227): a request names only what
// changed, and waits for records at its broker. Meanwhile others give and take the user's rights.
//
// Owned by its client's process; callbacks come on its loop.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "checking/sim_client.h"
#include "proto/kafka/messages/fetch.h"
#include "sim/clients/rights_history.h"
#include "sim/clients/user_connections.h"

namespace quorate::sim {

class SessionReader {
 public:
  // Each of `topics` has one partition.
  SessionReader(SimClient& client, const UserPlan& user, std::vector<std::string> topics,
                RightsHistory& history, std::string rack);

  void Start();
  void Stop() { stopped_ = true; }
  uint64_t records_read() const { return records_read_; }

 private:
  struct Session {
    int32_t id = 0;  // 0: none
    int32_t epoch = 0;
    std::set<std::string> topics;  // that the broker knows of
  };
  struct Place {
    int64_t offset = 0;
    bool moved = false;              // since a session heard of it
    MonoTime not_before;             // it is read again: the user had no right to it
    int32_t preferred_replica = -1;  // until an error
  };

  void Fetch(int32_t broker);
  void FetchLater(int32_t broker, int64_t pause_high);
  void ReturnToLeaders(int32_t from);
  kafka::FetchRequest Request(int32_t broker, const std::set<std::string>& wanted);
  void OnFetched(int32_t broker, const kafka::FetchResponse& response, int64_t since);
  // Returns what the broker had applied when the newest of these records was sent, at least.
  int64_t Read(int32_t broker, Place& place, std::string_view records);

  SimClient& client_;
  const UserPlan user_;
  const std::vector<std::string> topics_;
  RightsHistory& history_;
  UserConnections connections_;
  const int16_t version_;
  const std::string rack_;               // client.rack
  std::map<int32_t, Session> sessions_;  // by broker
  std::map<std::string, Place> places_;  // by topic
  bool stopped_ = false;
  uint64_t records_read_ = 0;
};

}  // namespace quorate::sim
