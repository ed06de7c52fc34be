#include "sim/cluster/users.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "broker/broker.h"
#include "metadata/acls.h"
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

void Users::StartUser(SimClient& client, const UserPlan& plan) {
  UserPlan user = plan;
  for (const auto& node : nodes_) {
    user.brokers[node->id().value()] = {node->host(), SimNode::kUserPort};
  }
  users_.push_back(std::make_unique<SimUser>(client, user, TopicNames(), *this));
  users_.back()->Start();
  readers_.push_back(std::make_unique<SessionReader>(client, user, TopicNames(), *this));
  readers_.back()->Start();
}

void Users::StartChanges(SimClient& client, History& history) {
  changer_ = std::make_unique<RightsChanger>(client, plans_, TopicNames(), history);
  changer_->Start();
}

void Users::Stop() {
  for (const auto& user : users_) user->Stop();
  for (const auto& reader : readers_) reader->Stop();
  if (changer_ != nullptr) changer_->Stop();
}

uint64_t Users::records_read() const {
  uint64_t read = 0;
  for (const auto& reader : readers_) read += reader->records_read();
  return read;
}

void Users::OnImage(const ImagePtr& image, const std::shared_ptr<const MetadataDelta>& delta) {
  const int64_t index = image->index().value();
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
    RunAs(client, [this, &client, &plan] { users_->StartUser(client, plan); });
  }
  SimClient& client = NewClient("rights-changer");
  RunAs(client, [this, &client] { users_->StartChanges(client, *this); });
}

}  // namespace quorate::sim
