// sim/clients/rights_changer.h
//
// RightsChanger: a client that gives users rights and takes them away, by ACLs of all kinds; and
// changes their passwords, or takes the users themselves away.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "checking/history.h"
#include "checking/sim_client.h"
#include "sim/clients/user_connections.h"

namespace quorate::sim {

class RightsChanger {
 public:
  // `topics`: names of topics and groups; ACLs also name what they begin with.
  RightsChanger(SimClient& client, std::vector<UserPlan> users, std::vector<std::string> topics,
                History& history)
      : client_(client), users_(std::move(users)), topics_(std::move(topics)), history_(history) {}

  // Begins with users who can log in, and may do something.
  void Start();
  void Stop() { stopped_ = true; }

 private:
  void ChangeLater();
  void AddAcls();
  void RemoveAcls();
  // `password`: the number of the one that is right from now on; -1: the user goes away.
  void ChangeUser(const UserPlan& user, int64_t password);
  const UserPlan& AnyUser();
  std::string AnyPrincipal();
  void OnAnswer(const char* what, int16_t code);

  SimClient& client_;
  const std::vector<UserPlan> users_;
  const std::vector<std::string> topics_;
  History& history_;
  bool stopped_ = false;
};

}  // namespace quorate::sim
