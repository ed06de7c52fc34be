#include "chaos/runner/chaos_events.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "absl/strings/cord.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/time/time.h"
#include "admin/configs.h"
#include "admin/group_changes.h"
#include "admin/quorum.h"
#include "admin/topics.h"
#include "admin/transactions.h"
#include "base/posix/posix_clock.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "chaos/rule.h"
#include "client/blocking/admin_client.h"
#include "node/stop_signal.h"
#include "proto/kafka/messages/consumer_group_describe.h"
#include "proto/kafka/messages/describe_groups.h"
#include "proto/kafka/messages/leave_group.h"
#include "proto/kafka/messages/share_acknowledge.h"
#include "proto/kafka/messages/share_group_describe.h"
#include "proto/kafka/messages/share_group_heartbeat.h"
#include "proto/kafka/messages/streams_group_describe.h"
#include "proto/kafka/messages/streams_group_heartbeat.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

constexpr char kNotApplicable[] = "quorate.dev/not-applicable";
constexpr int kTimeoutMs = 10'000;
constexpr int kLookAgainMs = 50;
// A leader alone: its followers are not missed by the controllers yet.
constexpr int kAloneMs = 700;
constexpr Micros kMovePatience = std::chrono::seconds(20);
constexpr int kTransactionTimeoutMs = 60'000;
constexpr int8_t kTransactionKey = 1;

struct Order {
  const ChaosControl& control;
  const ChaosEvent& event;
};

// To the cluster itself, past the proxy and its rules. `except`: a broker that stands still.
absl::StatusOr<std::unique_ptr<AdminClient>> ConnectPast(const ChaosControl& control,
                                                         const std::string& except = "") {
  Q_ASSIGN_OR_RETURN(std::vector<Endpoint> brokers, control.Brokers());
  std::erase_if(brokers, [&](const Endpoint& one) { return one.ToString() == except; });
  if (brokers.empty()) return NotApplicable("there is no other broker");
  return AdminClient::Connect(control.login.At(ListOf(brokers)), kTimeoutMs);
}

struct Node {
  int32_t id = -1;
  std::string address;
  size_t followers = 0;  // that are in sync with a leader
};

// "orders/2" or "orders", which means its first partition.
absl::StatusOr<Node> LeaderOf(AdminClient& client, const std::string& partition) {
  const size_t slash = partition.rfind('/');
  int32_t index = 0;
  if (slash != std::string::npos && !absl::SimpleAtoi(partition.substr(slash + 1), &index)) {
    return absl::InvalidArgumentError(
        absl::StrFormat("'%s': TOPIC/PARTITION is expected", Printable(partition)));
  }
  Q_ASSIGN_OR_RETURN(const auto answer, MetadataOf(client, {partition.substr(0, slash)}));
  if (answer.topics.size() != 1)
    return absl::DataLossError("the response does not include the topic");
  Q_RETURN_IF_ERROR(CheckCode(answer.topics[0].error_code));
  for (const auto& found : answer.topics[0].partitions) {
    if (found.partition_index != index) continue;
    Node leader{found.leader_id, "", std::max<size_t>(found.isr_nodes.size(), 1) - 1};
    for (const auto& broker : answer.brokers) {
      if (broker.node_id == leader.id)
        leader.address = Endpoint{broker.host, broker.port}.ToString();
    }
    return leader;
  }
  return absl::NotFoundError(absl::StrFormat("no partition %s", Printable(partition)));
}

absl::StatusOr<Node> CoordinatorOf(AdminClient& client, const std::string& key, int8_t type) {
  Q_ASSIGN_OR_RETURN(const auto found, FindCoordinator(client, key, type));
  return Node{found.node_id, Endpoint{found.host, found.port}.ToString(), 0};
}

absl::StatusOr<Node> ControllerOf(AdminClient& client) {
  Q_ASSIGN_OR_RETURN(const QuorumView quorum, DescribeQuorum(client));
  return Node{quorum.leader_id, "", 0};
}

// ERRORS: kUnavailable if nobody has the place that was asked for.
absl::StatusOr<int32_t> IdOf(const absl::StatusOr<Node>& node) {
  if (!node.ok()) return node.status();
  if (node->id >= 0) return node->id;
  return absl::UnavailableError("no node leads there just now: try again");
}

// "2", "controller", "leader:orders/0", "coordinator:billing".
absl::StatusOr<int32_t> NodeFor(const Order& order) {
  int32_t number = 0;
  if (order.event.target == "all") return kAllNodes;
  if (absl::SimpleAtoi(order.event.target, &number) && number >= 0) return number;
  Q_ASSIGN_OR_RETURN(const auto client, ConnectPast(order.control));
  absl::StatusOr<Node> node = absl::InvalidArgumentError(
      absl::StrFormat("'%s': 2, all, controller, leader:TOPIC/0 or coordinator:GROUP is expected",
                      Printable(order.event.target)));
  const size_t colon = order.event.target.find(':');
  const std::string kind = order.event.target.substr(0, colon);
  const std::string name = colon == std::string::npos ? "" : order.event.target.substr(colon + 1);
  if (kind == "controller" && name.empty()) node = ControllerOf(*client);
  if (kind == "leader" && !name.empty()) node = LeaderOf(*client, name);
  if (kind == "coordinator" && !name.empty()) node = CoordinatorOf(*client, name, kGroupKey);
  return IdOf(node);
}

// Part of an event: not put among the failures, and done whoever is left.
NodeFault AsPart(const std::string& name) {
  return {.name = name, .anyway = true, .is_part = true};
}

// Puts the event among the failures, as it was asked for: the proxy cannot have seen it.
absl::Status Tell(const Order& order) {
  return order.control.NoteFailure(order.event.name + " " + order.event.target);
}

std::string OutcomeOf(const ChaosEvent& event) {
  if (event.timing.needs_proxy()) return ": " + event.name + event.timing.Text();
  if (event.name == "kill") return " was killed with SIGKILL, and restarts";
  if (event.name == "stop") return " stays down until you start it";
  if (event.name == "start") return " starts";
  if (event.name == "restart") return " shuts down cleanly, and restarts";
  if (event.name == "pause") return " is paused until you resume it";
  if (event.name == "resume") return " resumes";
  return ": " + event.name + event.timing.Text();
}

absl::StatusOr<std::string> OrderOne(const Order& order) {
  Q_ASSIGN_OR_RETURN(const int32_t node, NodeFor(order));
  const ChaosEvent& event = order.event;
  Q_RETURN_IF_ERROR(order.control.Inject(
      node, {.name = event.name, .anyway = event.anyway, .timing = event.timing}));
  return (node == kAllNodes ? "Each node" : absl::StrFormat("Node %d", node)) + OutcomeOf(event);
}

// Asks, past a node that does not answer, until `find` names another one.
absl::StatusOr<int32_t> WaitForOther(
    const ChaosControl& control, const Node& old, StopSignal& stop,
    const std::function<absl::StatusOr<Node>(AdminClient&)>& find) {
  const PosixClock clock;
  const MonoTime end = clock.Now() + kMovePatience;
  Q_ASSIGN_OR_RETURN(const auto client, ConnectPast(control, old.address));
  while (clock.Now() < end && !stop.Wait(kLookAgainMs)) {
    const absl::StatusOr<Node> now = find(*client);
    if (now.ok() && now->id >= 0 && now->id != old.id) return now->id;
  }
  return absl::DeadlineExceededError(
      absl::StrFormat("no other node took over from node %d", old.id));
}

absl::StatusOr<std::vector<int32_t>> NodesBut(AdminClient& client, int32_t one) {
  Q_ASSIGN_OR_RETURN(const auto answer, MetadataOf(client, {}));
  std::vector<int32_t> nodes;
  for (const auto& broker : answer.brokers) {
    if (broker.node_id != one) nodes.push_back(broker.node_id);
  }
  return nodes;
}

// Whoever leads now stands still until another one does.
absl::StatusOr<std::string> Move(const Order& order) {
  const auto find = [&order](AdminClient& client) {
    return order.event.name == "move-leader" ? LeaderOf(client, order.event.target)
                                             : CoordinatorOf(client, order.event.target, kGroupKey);
  };
  Q_ASSIGN_OR_RETURN(const auto first, ConnectPast(order.control));
  Q_ASSIGN_OR_RETURN(const Node old, find(*first));
  Q_RETURN_IF_ERROR(IdOf(old).status());
  Q_RETURN_IF_ERROR(order.control.Inject(old.id, {.name = "pause", .is_part = true}));
  absl::Status status = Tell(order);
  StopSignal stop(StopSignal::Kind::kProcess);
  const absl::StatusOr<int32_t> next = WaitForOther(order.control, old, stop, find);
  status.Update(order.control.Inject(old.id, {.name = "resume"}));
  Q_RETURN_IF_ERROR(status);
  Q_RETURN_IF_ERROR(next.status());
  return absl::StrFormat("Node %d took over from node %d", *next, old.id);
}

// The leader, once somebody could take over from it: a node may just be on its way back.
absl::StatusOr<Node> LeaderWithFollower(AdminClient& client, const std::string& partition,
                                        StopSignal& stop) {
  const PosixClock clock;
  const MonoTime end = clock.Now() + kMovePatience;
  while (true) {
    Q_ASSIGN_OR_RETURN(const Node leader, LeaderOf(client, partition));
    if (leader.id >= 0 && leader.followers > 0) return leader;
    if (clock.Now() >= end || stop.Wait(kLookAgainMs)) {
      return NotApplicable("no other replica is in sync, so none can take over");
    }
  }
}

// The leader dies while its followers stand still: what it acknowledged meanwhile is nowhere else.
absl::StatusOr<std::string> LoseTail(const Order& order) {
  Q_ASSIGN_OR_RETURN(const auto first, ConnectPast(order.control));
  StopSignal stop(StopSignal::Kind::kProcess);
  Q_ASSIGN_OR_RETURN(const Node leader, LeaderWithFollower(*first, order.event.target, stop));
  Q_ASSIGN_OR_RETURN(const std::vector<int32_t> others, NodesBut(*first, leader.id));
  // Whatever fails, all go on afterwards.
  absl::Status status;
  for (const int32_t node : others) {
    status.Update(order.control.Inject(node, AsPart("pause")));
  }
  stop.Wait(kAloneMs);
  if (status.ok()) status = order.control.Inject(leader.id, AsPart("halt"));
  if (status.ok()) status = Tell(order);
  for (const int32_t node : others) status.Update(order.control.Inject(node, {.name = "resume"}));
  absl::StatusOr<int32_t> next = leader.id;
  if (status.ok()) {
    next = WaitForOther(order.control, leader, stop, [&order](AdminClient& client) {
      return LeaderOf(client, order.event.target);
    });
  }
  status.Update(order.control.Inject(leader.id, {.name = "start"}));
  Q_RETURN_IF_ERROR(status);
  Q_RETURN_IF_ERROR(next.status());
  return absl::StrFormat("Node %d crashed with unreplicated records, and node %d took over",
                         leader.id, *next);
}

// Does it again while the coordinator moves, loads, or ends what was under way.
absl::StatusOr<std::string> Insist(const std::function<absl::StatusOr<std::string>()>& once) {
  const PosixClock clock;
  const MonoTime end = clock.Now() + kMovePatience;
  StopSignal stop(StopSignal::Kind::kProcess);
  while (true) {
    absl::StatusOr<std::string> outcome = once();
    const std::optional<kafka::KafkaError> error = kafka::CarriedError(outcome.status());
    const bool passes = error.has_value() && IsRetriable(*error);
    if (!passes || clock.Now() >= end || stop.Wait(kLookAgainMs)) return outcome;
  }
}

absl::StatusOr<std::string> Remembered(const Order& order, absl::StatusOr<std::string> outcome) {
  if (outcome.ok()) Q_RETURN_IF_ERROR(Tell(order));
  return outcome;
}

absl::StatusOr<std::unique_ptr<AdminClient>> ConnectToCoordinator(const Order& order, int8_t type) {
  Q_ASSIGN_OR_RETURN(const auto any, ConnectPast(order.control));
  Q_ASSIGN_OR_RETURN(const Node node, CoordinatorOf(*any, order.event.target, type));
  return AdminClient::Connect(order.control.login.At(node.address), kTimeoutMs);
}

// A share consumer that has lost its membership would soon lose its locks too. Closing its session
// releases those at `broker` at once, which in a sweep are all of them.
void ReleaseRecords(AdminClient& broker, const std::string& group, const std::string& member) {
  kafka::ShareAcknowledgeRequest close;
  close.group_id = group;
  close.member_id = member;
  close.share_session_epoch = -1;
  IgnoreError(broker.Call(close, kTimeoutMs).status(), "the locks also expire");
}

// Returns whether a member has left, which shows that the group is of the heartbeat's type.
template <typename Heartbeat>
bool LeaveByHeartbeat(AdminClient& coordinator, const kafka::LeaveGroupRequest& leave) {
  bool has_left = false;
  for (const auto& member : leave.members) {
    Heartbeat heartbeat;
    heartbeat.group_id = leave.group_id;
    heartbeat.member_id = member.member_id;
    heartbeat.member_epoch = -1;
    const auto response = coordinator.Call(heartbeat, kTimeoutMs);
    if (!response.ok() || response->error_code == Code(kafka::KafkaError::kGroupIdNotFound)) break;
    has_left = has_left || response->error_code == 0;
    if constexpr (std::is_same_v<Heartbeat, kafka::ShareGroupHeartbeatRequest>)
      ReleaseRecords(coordinator, leave.group_id, member.member_id);
  }
  return has_left;
}

absl::Status Leave(AdminClient& coordinator, const kafka::LeaveGroupRequest& leave) {
  Q_ASSIGN_OR_RETURN(const auto left, coordinator.Call(leave, kTimeoutMs));
  absl::Status status = CheckCode(left.error_code);
  for (const auto& one : left.members) status.Update(CheckCode(one.error_code));
  // LeaveGroup does not know the members of share and streams groups.
  if (status.ok() || LeaveByHeartbeat<kafka::ShareGroupHeartbeatRequest>(coordinator, leave) ||
      LeaveByHeartbeat<kafka::StreamsGroupHeartbeatRequest>(coordinator, leave))
    return absl::OkStatus();
  return status;
}

// Adds the members of the group to `leave`. Returns whether `Describe` is for its type.
template <typename Describe>
bool AddMembers(AdminClient& coordinator, const std::string& reason,
                kafka::LeaveGroupRequest* leave) {
  Describe describe;
  describe.group_ids = {leave->group_id};
  const auto found = coordinator.Call(describe, kTimeoutMs);
  if (!found.ok() || found->groups.size() != 1 || found->groups[0].error_code != 0) return false;
  for (const auto& member : found->groups[0].members) {
    leave->members.push_back({member.member_id, std::nullopt, reason});
    if constexpr (requires { member.instance_id; })
      leave->members.back().group_instance_id = member.instance_id;
  }
  return true;
}

// LeaveGroup also removes members of the consumer protocol.
absl::StatusOr<kafka::LeaveGroupRequest> LeaveOfAll(AdminClient& coordinator,
                                                    const std::string& group) {
  kafka::LeaveGroupRequest leave;
  leave.group_id = group;
  const std::string reason = "quorate chaos do expire";
  Q_ASSIGN_OR_RETURN(const auto found,
                     coordinator.Call(kafka::DescribeGroupsRequest{{group}}, kTimeoutMs));
  if (found.groups.size() != 1)
    return absl::DataLossError("the response does not include the group");
  if (found.groups[0].group_state == "Dead" &&
      (AddMembers<kafka::ConsumerGroupDescribeRequest>(coordinator, reason, &leave) ||
       AddMembers<kafka::ShareGroupDescribeRequest>(coordinator, reason, &leave) ||
       AddMembers<kafka::StreamsGroupDescribeRequest>(coordinator, reason, &leave)))
    return leave;
  Q_RETURN_IF_ERROR(CheckCode(found.groups[0].error_code));
  for (const auto& member : found.groups[0].members)
    leave.members.push_back({member.member_id, member.group_instance_id, reason});
  return leave;
}

// As if the first members, `most` of them, had not been heard of for their session's time. Returns
// the first one's id.
absl::StatusOr<std::string> ExpireMembers(const Order& order, size_t most) {
  Q_ASSIGN_OR_RETURN(const auto coordinator, ConnectToCoordinator(order, kGroupKey));
  Q_ASSIGN_OR_RETURN(auto leave, LeaveOfAll(*coordinator, order.event.target));
  if (leave.members.empty()) return NotApplicable("it has no member");
  leave.members.resize(std::min(leave.members.size(), most));
  Q_RETURN_IF_ERROR(Leave(*coordinator, leave));
  return leave.members[0].member_id;
}

absl::StatusOr<std::string> Expire(const Order& order) {
  Q_ASSIGN_OR_RETURN(const std::string member,
                     Remembered(order, Insist([&order] { return ExpireMembers(order, 1); })));
  return absl::StrFormat("%s is no longer a member of %s", Printable(member),
                         Printable(order.event.target));
}

// As a new producer with the same id does.
absl::StatusOr<std::string> FenceOnce(const Order& order) {
  Q_ASSIGN_OR_RETURN(const auto coordinator, ConnectToCoordinator(order, kTransactionKey));
  Q_ASSIGN_OR_RETURN(const int16_t epoch,
                     FenceProducer(*coordinator, order.event.target, kTransactionTimeoutMs));
  // A new id begins with epoch 0.
  return absl::StrFormat("The producer of %s is fenced%s", Printable(order.event.target),
                         epoch > 0 ? "" : "; but no producer had used this id so far");
}

absl::StatusOr<std::string> Fence(const Order& order) {
  return Remembered(order, Insist([&order] { return FenceOnce(order); }));
}

// As when too few replicas are in sync. Coordinators then cannot write either.
absl::StatusOr<std::string> RejectWrites(const Order& order) {
  const bool is_all = order.event.target == "all";
  const std::string life = absl::FormatDuration(absl::FromChrono(order.event.timing.duration));
  std::vector<std::string> rules = {
      absl::StrFormat("produce%s -> NOT_ENOUGH_REPLICAS",
                      is_all ? "" : " topic=" + chaos::PatternFor(order.event.target))};
  if (is_all) {
    rules.emplace_back(
        "offset-commit,txn-offset-commit,add-offsets-to-txn,add-partitions-to-txn,end-txn -> "
        "COORDINATOR_NOT_AVAILABLE");
  }
  for (const std::string& rule : rules)
    Q_RETURN_IF_ERROR(order.control.Ask("POST", "/v1/rules?for=" + life, rule).status());
  return absl::StrFormat("Writes to %s fail for %s",
                         is_all ? "all topics" : Printable(order.event.target), life);
}

struct Kind {
  const char* name;
  absl::StatusOr<std::string> (*run)(const Order&);
};

constexpr Kind kKinds[] = {
    {"kill", OrderOne},         {"stop", OrderOne},
    {"start", OrderOne},        {"restart", OrderOne},
    {"pause", OrderOne},        {"resume", OrderOne},
    {"isolate", OrderOne},      {"fill-disk", OrderOne},
    {"slow-disk", OrderOne},    {"stall-disk", OrderOne},
    {"slow-network", OrderOne}, {"reset-links", OrderOne},
    {"heal", OrderOne},         {"move-leader", Move},
    {"move-coordinator", Move}, {"lose-tail", LoseTail},
    {"expire", Expire},         {"fence", Fence},
    {"outage", OrderOne},       {"reject-writes", RejectWrites},
};

// nullptr if there is none.
const Kind* KindNamed(const std::string& name) {
  const auto* const found = std::find_if(std::begin(kKinds), std::end(kKinds),
                                         [&name](const Kind& one) { return name == one.name; });
  return found == std::end(kKinds) ? nullptr : found;
}

}  // namespace

absl::Status NotApplicable(const std::string& why) {
  absl::Status status = absl::FailedPreconditionError(why);
  status.SetPayload(kNotApplicable, absl::Cord());
  return status;
}

bool IsNotApplicable(const absl::Status& status) {
  return status.GetPayload(kNotApplicable).has_value();
}

std::vector<std::string> ChaosEventNames() {
  std::vector<std::string> names;
  for (const Kind& kind : kKinds) names.emplace_back(kind.name);
  return names;
}

bool IsChaosEvent(const std::string& name) { return KindNamed(name) != nullptr; }

absl::StatusOr<std::string> DoChaosEvent(const ChaosControl& control, const ChaosEvent& event) {
  const Kind* const known = KindNamed(event.name);
  if (known == nullptr) return absl::InvalidArgumentError("no event " + event.name);
  return known->run({control, event});
}

absl::Status EndMembers(const ChaosControl& control, const std::string& group) {
  return ExpireMembers({control, {.name = "expire", .target = group}}, SIZE_MAX).status();
}

absl::Status EndMembers(const ChaosControl& control, const std::string& group,
                        const std::set<std::string>& ids) {
  Q_ASSIGN_OR_RETURN(
      const auto coordinator,
      ConnectToCoordinator({control, {.name = "expire", .target = group}}, kGroupKey));
  kafka::LeaveGroupRequest leave;
  leave.group_id = group;
  for (const std::string& id : ids) leave.members.emplace_back().member_id = id;
  return Leave(*coordinator, leave);
}

absl::Status StartAtEarliest(const ChaosControl& control, const std::string& group) {
  Q_ASSIGN_OR_RETURN(const auto client, ConnectPast(control));
  ConfigEdits edits;
  edits[{kGroupResource, group}].push_back({"share.auto.offset.reset", "earliest"});
  return ChangeConfigs(*client, edits, /*dry_run=*/false);
}

absl::Status EndTransaction(const ChaosControl& control, const std::string& transactional_id) {
  return Insist([&] {
           return FenceOnce({control, {.name = "fence", .target = transactional_id}});
         })
      .status();
}

absl::Status WakeCoordinators(const ChaosControl& control) {
  Q_ASSIGN_OR_RETURN(const auto client, ConnectPast(control));
  return Insist([&client]() -> absl::StatusOr<std::string> {
           absl::Status found = CoordinatorOf(*client, "any", kGroupKey).status();
           found.Update(CoordinatorOf(*client, "any", kTransactionKey).status());
           Q_RETURN_IF_ERROR(found);
           return "";
         })
      .status();
}

absl::Status JumpChaosClock(const ChaosControl& control, const std::string& by) {
  // Whatever is wrong with the text, the control says.
  if (by.find_first_of("&# \t\r\n") != std::string::npos) {
    return absl::InvalidArgumentError(absl::StrFormat("'%s': +7d is expected", Printable(by)));
  }
  return control.Ask("POST", "/v1/clock?by=" + by).status();
}

absl::StatusOr<std::vector<int32_t>> NodesBehind(const ChaosControl& control) {
  Q_ASSIGN_OR_RETURN(const auto client, ConnectPast(control));
  Q_ASSIGN_OR_RETURN(std::vector<int32_t> nodes, NodesBut(*client, -1));
  std::sort(nodes.begin(), nodes.end());
  return nodes;
}

}  // namespace quorate
