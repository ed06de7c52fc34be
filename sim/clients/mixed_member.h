// sim/clients/mixed_member.h
//
// MixedMember is one process of an application whose group mixes both protocols, from its start
// until it leaves or dies. It has one request in flight, and keeps its partitions while the
// coordinator changes. Until the group is calm it revokes slowly, loses responses, and pauses
// beyond its session.
//
//   Step --> Poll (of the protocol) --> Adopt --> Work: read offsets, commit higher ones --> Step
//
// Everything happens on its client's loop.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checking/group_history.h"
#include "checking/history.h"
#include "checking/owner_checker.h"
#include "checking/sim_client.h"
#include "proto/kafka/error.h"

namespace quorate::sim {

// What the members of a mixed group share. It outlives them.
struct MixedGroupContext {
  static constexpr char kGroup[] = "mixed";
  static constexpr char kPattern[] = "mixed-.";  // matches `topics`

  History& history;
  GroupHistory& offsets;
  OwnerChecker owners;
  Millis timeout;           // of sessions and of rebalances
  MonoTime supported_from;  // no broker may serve the new protocol earlier
  std::function<CoordinatorTenure(int32_t broker)> tenure_of;
  std::function<void(const std::string& text)> log;
  std::string id = kGroup;
  bool is_streams = false;     // all members are StreamsMembers
  std::string changelog = {};  // of a streams group's first topic; empty if it is stateless
  std::vector<std::string> topics = {};
  std::set<PartitionName> partitions = {};
  bool has_coordinator = false;
  bool is_calm = false;
  std::map<std::string, uint64_t> effects = {};
};

// The part of a member that does not depend on its protocol.
class MixedMember {
 public:
  // `on_end` runs when the process has ended, after which this object does nothing more.
  MixedMember(SimClient& client, MixedGroupContext& group, bool is_static,
              std::function<void()> on_end);
  virtual ~MixedMember() = default;

  // Schedules the next step; the first call starts the member.
  void Continue();
  // True if its last step in a calm group found nothing to change, and it has read its offsets.
  bool is_settled() const { return is_settled_; }
  int32_t epoch() const { return epoch_; }
  const std::set<PartitionName>& owned() const { return holding_.partitions; }
  std::string Describe() const;

 protected:
  // Sends the protocol's next request, and ends in Work, Continue or Failed.
  virtual void Poll() = 0;
  // Tells the coordinator, and ends in End.
  virtual void Leave() = 0;
  // The member has lost its partitions, and must join again.
  virtual void Reset(kafka::KafkaError why) = 0;

  // A failed call leads to the next step, and not to `then`.
  template <typename Request>
  void Call(int16_t version, const Request& request,
            std::function<void(const kafka::ResponseTo<Request>&)> then) {
    KafkaPeer* const peer = BeginCall();
    if (peer == nullptr) return;
    peer->Call<Request>(
        version, request, group_.timeout + Millis(3000),
        [this, then = std::move(then)](absl::StatusOr<kafka::ResponseTo<Request>> response) {
          if (EndCall(response.status())) then(*response);
        });
  }
  // Returns whether `code` is an error, and in that case goes on as the error demands.
  bool Failed(const char* call, int16_t code);
  // Takes new partitions at once, and starts to revoke those that `assigned` lacks.
  // `adds_standby`: the same response has given a streams member a new standby task.
  void Adopt(std::set<PartitionName> assigned, bool adds_standby = false);
  // The response in hand proves that no timeout of this member started before `since`.
  void Confirm(MonoTime since);
  void RevokeAll();
  void Work(const std::set<PartitionName>& partitions, bool is_at_target);
  void SendCommit(int32_t epoch, const std::map<PartitionName, int64_t>& offsets,
                  std::function<void(int16_t error_code)> then);
  // Looks for the coordinator again in the next step.
  void Retry();
  void End();
  bool Misbehaves(double chance) { return !group_.is_calm && client_.random().Chance(chance); }
  // False if the response in hand may come from a deposed or contested coordinator.
  bool is_from_coordinator() const { return tenure_.epoch >= 0 && !tenure_.is_contested; }
  bool is_revoking() const { return owned() != assigned_; }

  SimClient& client_;
  MixedGroupContext& group_;
  const std::optional<std::string> instance_id_;
  std::string member_id_;
  int32_t epoch_ = 0;  // or generation
  std::set<PartitionName> assigned_;
  MonoTime sent_;           // of the last request
  bool has_failed_ = true;  // a call has failed since the protocol last cleared this
  std::optional<MonoTime> confirmed_by_commit_;  // for Confirm, if this step's commit succeeds

 private:
  void Step();
  void FindCoordinator();
  KafkaPeer* BeginCall();
  bool EndCall(const absl::Status& status);
  void OnFenced(kafka::KafkaError error);
  void Read(const std::set<PartitionName>& partitions, bool is_at_target);
  void Commit(const std::set<PartitionName>& partitions);
  void Report();
  Micros RevocationTime();
  Micros MaybePause();

  const std::function<void()> on_end_;
  Holding holding_;
  MonoTime revoke_at_;
  int32_t coordinator_ = -1;
  CoordinatorTenure tenure_;                  // that held from the last request to its response
  std::map<PartitionName, int64_t> offsets_;  // the highest that it has read or sent
  // Such a commit may still arrive and be valid, so later ones repeat its offsets.
  int unanswered_commits_ = 0;
  bool must_read_ = true;
  bool is_leaving_ = false;
  bool is_settled_ = false;
  std::string last_error_ = "none";
};

}  // namespace quorate::sim
