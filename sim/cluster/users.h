// sim/cluster/users.h
//
// Users: people who log in and have the rights that ACLs give them, while somebody changes both.
// All else in a run is done by User:ANONYMOUS, who may do everything.
//
//   metadata of all nodes --> Users --> RightsChecker, TokenChecker
//   answers to SimUser and SessionReader ----^
//
// Lives outside of all simulated processes.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "checking/history.h"
#include "checking/verdict.h"
#include "metadata/image_loader.h"
#include "sim/checkers/rights_checker.h"
#include "sim/checkers/token_checker.h"
#include "sim/clients/rights_changer.h"
#include "sim/clients/rights_history.h"
#include "sim/clients/session_reader.h"
#include "sim/clients/sim_user.h"
#include "sim/clients/token_user.h"
#include "sim/clients/user_connections.h"
#include "sim/cluster/sim_node.h"

namespace quorate::sim {

class Users final : public ImagePublisher, public RightsHistory, public TokenHistory {
 public:
  // `nodes` may be filled later.
  Users(int users, const std::vector<std::unique_ptr<SimNode>>& nodes, Verdict& verdict);

  // Hosts have the names of their users.
  const std::vector<UserPlan>& plans() const { return plans_; }
  // REQUIRES: called as an event of the client's process; the nodes are there.
  void StartUser(SimClient& client, const UserPlan& plan, const std::string& rack);
  void StartChanges(SimClient& client, History& history);
  void StartTokens(SimClient& client, History& history);
  void Stop();

  void AddEffects(std::map<std::string, uint64_t>* effects) const;

  // ImagePublisher: of any node, before its broker applies it.
  void OnImage(const ImagePtr& image, const std::shared_ptr<const MetadataDelta>& delta) override;

  // RightsHistory
  int64_t AppliedBy(int32_t broker) override;
  void OnDecision(const Wish& wish, int64_t since, bool passed) override {
    checker_.OnDecision(wish, since, passed);
  }
  void OnLogin(int32_t broker, const std::string& user, const std::string& salted_password,
               int64_t since, bool passed) override;
  void OnLateAnswer(int32_t broker, const std::string& user) override;
  int64_t OnRecordSent() override;
  void OnRecordRefused(int64_t record) override;
  int64_t OnRecordRead(int64_t record, int32_t broker) override;

  // TokenHistory
  std::optional<BrokerMoment> MomentOf(int32_t broker) override;
  void OnTokenLogin(const TokenLogin& login) override { token_checker_.OnLogin(login); }

 private:
  struct SentRecord {
    std::map<int32_t, int64_t> applied;  // by broker, when it was sent
    bool refused = false;
  };

  UserPlan WithBrokers(UserPlan user) const;

  const std::vector<std::unique_ptr<SimNode>>& nodes_;
  Verdict& verdict_;
  RightsChecker checker_;
  TokenChecker token_checker_{verdict_};
  std::vector<UserPlan> plans_;
  std::map<int32_t, int64_t> applied_;  // by broker, the most that was seen
  std::vector<SentRecord> records_;
  std::vector<std::unique_ptr<SimUser>> users_;
  std::vector<std::unique_ptr<SessionReader>> readers_;
  std::unique_ptr<RightsChanger> changer_;
  std::unique_ptr<TokenUser> token_user_;  // may be null
};

}  // namespace quorate::sim
