#include "sim/cluster/users.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "broker/broker.h"
#include "metadata/acls.h"
#include "metadata/kinds.h"
#include "metadata/users.h"
#include "proto/quorate/metadata.pb.h"
#include "sim/cluster/scenario.h"
#include "sim/cluster/simulation.h"

namespace quorate::sim {
namespace {

constexpr const char* kNames[] = {"alice", "bob"};

std::vector<std::string> TopicNames() {
  std::vector<std::string> names;
  for (const TopicPlan& topic : UserTopics()) names.push_back(topic.name);
  return names;
}

// What a broker keeps of a password.
std::string KeyOf(const std::string& salted_password) {
  return CredentialOfSalted(ScramMechanism::kSha256, salted_password, /*salt=*/"",
                            kLeastScramIterations)
      .stored_key;
}

}  // namespace

Users::Users(int users, const std::vector<std::unique_ptr<SimNode>>& nodes, Verdict& verdict)
    : nodes_(nodes), verdict_(verdict), checker_(verdict) {
  for (int i = 0; i < users; ++i) {
    const std::string name = kNames[i];
    plans_.push_back(
        {name, {name + "'s first", name + "'s second"}, {}, "10.0." + std::to_string(i) + "."});
  }
}

UserPlan Users::WithBrokers(UserPlan user) const {
  for (const auto& node : nodes_) {
    user.brokers[node->id().value()] = {node->host(), SimNode::kUserPort};
  }
  return user;
}

void Users::StartUser(SimClient& client, const UserPlan& plan, const std::string& rack) {
  const UserPlan user = WithBrokers(plan);
  users_.push_back(std::make_unique<SimUser>(client, user, TopicNames(), *this));
  users_.back()->Start();
  readers_.push_back(std::make_unique<SessionReader>(client, user, TopicNames(), *this, rack));
  readers_.back()->Start();
}

void Users::StartChanges(SimClient& client, History& history) {
  changer_ = std::make_unique<RightsChanger>(client, plans_, TopicNames(), history);
  changer_->Start();
}

void Users::StartTokens(SimClient& client, History& history) {
  token_user_ = std::make_unique<TokenUser>(client, WithBrokers(plans_.front()), plans_.back().name,
                                            history, *this, *this);
  token_user_->Start();
}

void Users::Stop() {
  for (const auto& user : users_) user->Stop();
  for (const auto& reader : readers_) reader->Stop();
  if (changer_ != nullptr) changer_->Stop();
  if (token_user_ != nullptr) token_user_->Stop();
}

void Users::AddEffects(std::map<std::string, uint64_t>* effects) const {
  (*effects)["wishes of users granted"] = checker_.passed();
  (*effects)["wishes of users refused"] = checker_.refused();
  for (const auto& reader : readers_) (*effects)["records read by users"] += reader->records_read();
  if (token_user_ != nullptr) effects->merge(std::map(token_user_->effects()));
}

void Users::OnImage(const ImagePtr& image, const std::shared_ptr<const MetadataDelta>& delta) {
  const int64_t index = image->index().value();
  if (delta->TouchesKind(pb::MetadataRecord::kDelegationToken)) {
    TokenChecker::Expiries tokens;
    for (const auto& record : EntriesOfKind(*image, pb::MetadataRecord::kDelegationToken))
      tokens[record.delegation_token().token_id()] = record.delegation_token().expiry_ms();
    token_checker_.OnTokens(index, std::move(tokens));
  }
  if (checker_.Knows(index) || (!delta->TouchesKind(pb::MetadataRecord::kAcl) &&
                                !delta->TouchesKind(pb::MetadataRecord::kUserCredential))) {
    return;
  }
  RightsChecker::Rules rules{AclsIn(*image), {}};
  for (const UserPlan& user : plans_) {
    const auto credential = FindCredential(*image, user.name, ScramMechanism::kSha256);
    if (credential) rules.keys[user.name] = credential->stored_key;
  }
  checker_.OnRules(index, std::move(rules));
}

int64_t Users::AppliedBy(int32_t broker) {
  int64_t& applied = applied_[broker];
  SimNode& node = *nodes_[static_cast<size_t>(broker - 1)];
  // A process that has just started may have older metadata; it serves nobody then.
  if (node.started()) {
    applied = std::max(applied, node.broker().images().image()->index().value());
  }
  return applied;
}

std::optional<BrokerMoment> Users::MomentOf(int32_t broker) {
  SimNode& node = *nodes_[static_cast<size_t>(broker - 1)];
  if (!node.started()) return std::nullopt;
  const ClusterClock& clock = node.process()->cluster_clock();
  return BrokerMoment{node.incarnation(), node.broker().images().image()->index().value(),
                      clock.Now(), clock.Read(), clock.Now() - node.process()->clock().AtEvent()};
}

void Users::OnLogin(int32_t broker, const std::string& user, const std::string& salted_password,
                    int64_t since, bool passed) {
  checker_.OnLogin(broker, user, KeyOf(salted_password), since, passed);
}

void Users::OnLateAnswer(int32_t broker, const std::string& user) {
  verdict_.Add("logins",
               absl::StrFormat("node %d serves %s after the session has ended", broker, user),
               {{}, -1, broker});
}

int64_t Users::OnRecordSent() {
  SentRecord& record = records_.emplace_back();
  for (const auto& node : nodes_) {
    const int32_t broker = node->id().value();
    record.applied[broker] = AppliedBy(broker);
  }
  return static_cast<int64_t>(records_.size()) - 1;
}

void Users::OnRecordRefused(int64_t record) {
  records_.at(static_cast<size_t>(record)).refused = true;
}

int64_t Users::OnRecordRead(int64_t record, int32_t broker) {
  const SentRecord& sent = records_.at(static_cast<size_t>(record));
  if (sent.refused) {
    verdict_.Add("rights",
                 absl::StrFormat("record %d was rejected, and node %d has it", record, broker),
                 {{}, -1, broker});
  }
  return sent.applied.at(broker);
}

void Simulation::StartUsers() {
  if (users_ == nullptr) return;
  for (const UserPlan& plan : users_->plans()) {
    SimClient& client = NewClient(plan.subnet + "1");
    RunAs(client,
          [this, &client, &plan] { users_->StartUser(client, plan, RackOf(scenario_, 1)); });
  }
  SimClient& client = NewClient("rights-changer");
  RunAs(client, [this, &client] { users_->StartChanges(client, *this); });
  if (!scenario_.has_tokens) return;
  SimClient& holder = NewClient("token-user");
  RunAs(holder, [this, &holder] { users_->StartTokens(holder, *this); });
}

}  // namespace quorate::sim
