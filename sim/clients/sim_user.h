// sim/clients/sim_user.h
//
// SimUser: a user who tries this and that: writes a record, commits an offset, looks topics up.
// Each answer says whether the user had the right to it, which is all that counts: who leads a
// partition or coordinates a group is no matter.
//
// Owned by its client's process; callbacks come on its loop.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checking/sim_client.h"
#include "proto/kafka/error.h"
#include "sim/clients/rights_history.h"
#include "sim/clients/user_connections.h"

namespace quorate::sim {

class SimUser {
 public:
  // Each of `topics` exists and has one partition. Groups have these names, too.
  SimUser(SimClient& client, const UserPlan& user, std::vector<std::string> topics,
          RightsHistory& history)
      : client_(client),
        user_(user),
        topics_(std::move(topics)),
        history_(history),
        connections_(client, user, history) {}

  void Start() { ActLater(); }
  void Stop() { stopped_ = true; }

 private:
  void ActLater();
  void Write(int32_t broker, const std::string& topic);
  void Commit(int32_t broker, const std::string& group, const std::string& topic);
  void LookUp(int32_t broker);
  void Tell(int32_t broker, AclOperation operation, ResourceType resource, const std::string& name,
            int64_t since, bool passed) {
    history_.OnDecision({broker, user_.principal(), client_.name(), operation, resource, name},
                        since, passed);
  }

  SimClient& client_;
  const UserPlan user_;
  const std::vector<std::string> topics_;
  RightsHistory& history_;
  UserConnections connections_;
  bool stopped_ = false;
};

}  // namespace quorate::sim
