#include "cluster/group_view.h"

#include <algorithm>
#include <functional>
#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "client/assignment.h"
#include "cluster/topic_metadata.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/describe_cluster.h"
#include "proto/kafka/messages/describe_groups.h"
#include "proto/kafka/messages/list_groups.h"
#include "proto/kafka/messages/list_offsets.h"
#include "proto/kafka/messages/offset_fetch.h"
#include "proto/kafka/topic_entry.h"

namespace quorate {
namespace {

using kafka::KafkaError;

constexpr int64_t kLatest = -1;
constexpr int64_t kNewest = -3;  // by the records' times
constexpr int8_t kAll = 0;
constexpr int16_t kOffsetFetchByName = 9;  // later versions name topics by their ids
constexpr char kConsumers[] = "consumer";
constexpr char kGroupOffsetsTopic[] = "__consumer_offsets";

// The group as its coordinator describes it; nullopt: another broker coordinates it, or nobody, or
// `is_unknown`: the coordinator has none of that name.
absl::StatusOr<std::optional<GroupView>> DescribeAt(BrokerClients& clients, int32_t broker,
                                                    const std::string& group, bool* is_unknown) {
  Q_ASSIGN_OR_RETURN(AdminClient* const client, clients.At(broker));
  kafka::DescribeGroupsRequest request;
  request.groups = {group};
  Q_ASSIGN_OR_RETURN(const auto answer, client->Call(request, clients.timeout_ms()));
  if (answer.groups.size() != 1) return absl::DataLossError("no answer for the group");
  const auto& found = answer.groups[0];
  const KafkaError error = kafka::ErrorFromCode(found.error_code);
  if (error == KafkaError::kNotCoordinator) return std::optional<GroupView>();
  if (error == KafkaError::kGroupIdNotFound || found.group_state == "Dead") {
    *is_unknown = true;
    return std::optional<GroupView>();
  }
  Q_RETURN_IF_ERROR(CheckCode(found.error_code));
  GroupView view;
  view.id = group;
  view.state = found.group_state;
  view.assignor = found.protocol_data;
  view.coordinator = broker;
  for (const auto& member : found.members) {
    auto& out = view.members.emplace_back();
    out.id = member.member_id;
    out.client_id = member.client_id;
    out.instance_id = member.group_instance_id.value_or("");
    out.host = member.client_host;
    if (!out.host.empty() && out.host[0] == '/') out.host.erase(0, 1);
    if (found.protocol_type == kConsumers)
      out.partitions = kafka::ParseAssignment(member.member_assignment);
  }
  return std::optional(std::move(view));
}

// Whether there ever was one in the cluster.
absl::StatusOr<bool> HasGroups(BrokerClients& clients) {
  Q_ASSIGN_OR_RETURN(AdminClient* const client, clients.Any());
  Q_ASSIGN_OR_RETURN(const auto answer,
                     MetadataOf(*client, {kGroupOffsetsTopic}, clients.timeout_ms()));
  return answer.topics.size() == 1 && answer.topics[0].error_code == 0;
}

absl::Status ReadCommitted(BrokerClients& clients, GroupView* view) {
  Q_ASSIGN_OR_RETURN(AdminClient* const client, clients.At(view->coordinator));
  kafka::OffsetFetchRequest request;
  auto& group = request.groups.emplace_back();
  group.group_id = view->id;
  group.topics.reset();  // all
  Q_ASSIGN_OR_RETURN(const auto answer,
                     client->Call(request, clients.timeout_ms(), kOffsetFetchByName));
  if (answer.groups.size() != 1) return absl::DataLossError("no answer for the group");
  Q_RETURN_IF_ERROR(CheckCode(answer.groups[0].error_code));
  for (const auto& topic : answer.groups[0].topics) {
    for (const auto& partition : topic.partitions) {
      if (partition.committed_offset < 0) continue;
      GroupPlace& position = view->positions[{topic.name, partition.partition_index}];
      position.committed = partition.committed_offset;
      position.committed_epoch = partition.committed_leader_epoch;
    }
  }
  return absl::OkStatus();
}

using Positions = std::map<PartitionName, GroupPlace>;
// What a leader says of a partition: offset and time.
using Told = std::function<void(const PartitionName& name, int64_t offset, WallMillis time)>;

// Asks a leader for one kind of offset of some partitions.
absl::Status AskOffsets(AdminClient& leader, const std::vector<PartitionName>& names,
                        int64_t timestamp, int8_t isolation, int timeout_ms, const Told& told) {
  kafka::ListOffsetsRequest request;
  request.replica_id = -1;
  request.isolation_level = isolation;
  request.timeout_ms = timeout_ms;
  for (const auto& [topic, number] : names) {
    auto& partition = kafka::TopicEntry(request.topics, topic).partitions.emplace_back();
    partition.partition_index = number;
    partition.timestamp = timestamp;
  }
  Q_ASSIGN_OR_RETURN(const auto answer, leader.Call(request, timeout_ms));
  for (const auto& topic : answer.topics) {
    for (const auto& partition : topic.partitions) {
      if (partition.error_code != 0) continue;
      told({topic.name, partition.partition_index}, partition.offset, partition.timestamp);
    }
  }
  return absl::OkStatus();
}

// `all` by who leads them; those without a leader are left out.
absl::StatusOr<std::map<int32_t, std::vector<PartitionName>>> ByLeader(
    BrokerClients& clients, const std::vector<PartitionName>& all) {
  const std::set<PartitionName> names(all.begin(), all.end());
  std::map<int32_t, std::vector<PartitionName>> by_leader;
  if (names.empty()) return by_leader;
  Q_ASSIGN_OR_RETURN(AdminClient* const any, clients.Any());
  std::vector<std::string> topics;
  for (const auto& [topic, number] : names) {
    if (topics.empty() || topics.back() != topic) topics.push_back(topic);
  }
  Q_ASSIGN_OR_RETURN(const auto answer, MetadataOf(*any, topics, clients.timeout_ms()));
  for (const auto& topic : answer.topics) {
    for (const auto& partition : topic.partitions) {
      PartitionName name(topic.name.value_or(""), partition.partition_index);
      if (names.contains(name) && clients.brokers().contains(partition.leader_id)) {
        by_leader[partition.leader_id].push_back(std::move(name));
      }
    }
  }
  return by_leader;
}

// The same of all their leaders that can be reached.
absl::Status AskLeaders(BrokerClients& clients, const std::vector<PartitionName>& names,
                        int64_t timestamp, const Told& told) {
  Q_ASSIGN_OR_RETURN(const auto by_leader, ByLeader(clients, names));
  for (const auto& [id, led] : by_leader) {
    const auto leader = clients.At(id);
    if (!leader.ok()) continue;
    Q_RETURN_IF_ERROR(AskOffsets(**leader, led, timestamp, kAll, clients.timeout_ms(), told));
  }
  return absl::OkStatus();
}

}  // namespace

int64_t GroupView::lag() const {
  int64_t sum = 0;
  for (const auto& [name, position] : positions) sum += position.lag();
  return sum;
}

const GroupMemberView* GroupView::ReaderOf(const PartitionName& partition) const {
  for (const GroupMemberView& member : members) {
    if (absl::c_linear_search(member.partitions, partition)) return &member;
  }
  return nullptr;
}

absl::StatusOr<std::map<int32_t, std::string>> BrokersOf(AdminClient& client, int timeout_ms) {
  Q_ASSIGN_OR_RETURN(const auto cluster, client.Call(kafka::DescribeClusterRequest(), timeout_ms));
  Q_RETURN_IF_ERROR(CheckCode(cluster.error_code));
  std::map<int32_t, std::string> brokers;
  for (const auto& broker : cluster.brokers) {
    brokers[broker.broker_id] = Endpoint{broker.host, broker.port}.ToString();
  }
  return brokers;
}

absl::StatusOr<BrokerClients> BrokerClients::Of(AdminClient& client, int timeout_ms) {
  Q_ASSIGN_OR_RETURN(auto brokers, BrokersOf(client, timeout_ms));
  return BrokerClients(client.access(), std::move(brokers), timeout_ms);
}

absl::StatusOr<AdminClient*> BrokerClients::At(int32_t id) {
  const auto address = brokers_.find(id);
  if (address == brokers_.end()) {
    return absl::UnavailableError(absl::StrFormat("broker %d is not up", id));
  }
  if (const auto why = unreached_.find(id); why != unreached_.end()) return why->second;
  std::unique_ptr<AdminClient>& client = clients_[id];
  if (client != nullptr && client->usable()) return client.get();
  auto connected = AdminClient::Connect(login_.At(address->second), timeout_ms_);
  if (!connected.ok()) return unreached_[id] = connected.status();
  client = *std::move(connected);
  return client.get();
}

absl::StatusOr<AdminClient*> BrokerClients::Any() {
  absl::Status last = absl::UnavailableError("no broker is up");
  for (const auto& [id, address] : brokers_) {
    const auto client = At(id);
    if (client.ok()) return *client;
    last = client.status();
  }
  return last;
}

absl::Status ReadEnds(BrokerClients& clients, Positions* positions) {
  std::vector<PartitionName> all;
  for (const auto& [name, position] : *positions) all.push_back(name);
  Q_ASSIGN_OR_RETURN(const auto by_leader, ByLeader(clients, all));
  for (const auto& [id, names] : by_leader) {
    const auto leader = clients.At(id);
    if (!leader.ok()) continue;  // its partitions are shown without
    const auto ask = [&, &names = names](int64_t timestamp, int8_t isolation,
                                         int64_t GroupPlace::*out) {
      return AskOffsets(**leader, names, timestamp, isolation, clients.timeout_ms(),
                        [&](const PartitionName& name, int64_t offset, WallMillis) {
                          const auto found = positions->find(name);
                          if (found != positions->end()) found->second.*out = offset;
                        });
    };
    // What is stable first: the others only grow.
    Q_RETURN_IF_ERROR(ask(kLatest, kCommittedOnly, &GroupPlace::stable_end));
    Q_RETURN_IF_ERROR(ask(kLatest, kAll, &GroupPlace::end));
    Q_RETURN_IF_ERROR(ask(kEarliest, kAll, &GroupPlace::begin));
  }
  return absl::OkStatus();
}

absl::StatusOr<std::map<PartitionName, int64_t>> OffsetsSince(
    BrokerClients& clients, const std::vector<PartitionName>& partitions, WallMillis time) {
  std::map<PartitionName, int64_t> offsets;
  Q_RETURN_IF_ERROR(AskLeaders(clients, partitions, time,
                               [&offsets](const PartitionName& name, int64_t offset, WallMillis) {
                                 offsets[name] = offset;
                               }));
  return offsets;
}

absl::StatusOr<WallMillis> NewestRecord(BrokerClients& clients,
                                        const std::vector<PartitionName>& partitions) {
  WallMillis newest = -1;
  Q_RETURN_IF_ERROR(AskLeaders(clients, partitions, kNewest,
                               [&newest](const PartitionName&, int64_t, WallMillis time) {
                                 newest = std::max(newest, time);
                               }));
  return newest;
}

absl::StatusOr<std::vector<std::pair<std::string, std::string>>> GroupsAt(BrokerClients& clients,
                                                                          int32_t broker) {
  Q_ASSIGN_OR_RETURN(AdminClient* const client, clients.At(broker));
  Q_ASSIGN_OR_RETURN(const auto answer,
                     client->Call(kafka::ListGroupsRequest(), clients.timeout_ms()));
  Q_RETURN_IF_ERROR(CheckCode(answer.error_code));
  std::vector<std::pair<std::string, std::string>> groups;
  for (const auto& group : answer.groups) groups.emplace_back(group.group_id, group.group_state);
  return groups;
}

std::vector<std::string> GroupNames(BrokerClients& clients) {
  std::vector<std::string> names;
  for (const auto& [id, address] : clients.brokers()) {
    const auto groups = GroupsAt(clients, id);
    if (!groups.ok()) continue;  // it went just now
    for (const auto& [name, state] : *groups) names.push_back(name);
  }
  return names;
}

absl::StatusOr<GroupView> ViewGroup(BrokerClients& clients, const std::string& group) {
  // To look for a coordinator the usual way would make the topic of groups.
  bool is_unknown = false;
  absl::Status silent;  // a broker that did not answer
  for (const auto& [id, address] : clients.brokers()) {
    auto found = DescribeAt(clients, id, group, &is_unknown);
    if (!found.ok()) silent = found.status();
    if (is_unknown) break;
    if (!found.ok() || !*found) continue;
    std::optional<GroupView> view = *std::move(found);
    Q_RETURN_IF_ERROR(ReadCommitted(clients, &*view));
    for (const GroupMemberView& member : view->members) {
      for (const PartitionName& partition : member.partitions) view->positions[partition];
    }
    Q_RETURN_IF_ERROR(ReadEnds(clients, &view->positions));
    return *std::move(view);
  }
  if (!is_unknown && !silent.ok()) return silent;
  if (!is_unknown && !clients.brokers().empty()) {
    Q_ASSIGN_OR_RETURN(const bool has_groups, HasGroups(clients));
    if (has_groups) {
      return absl::UnavailableError(
          absl::StrFormat("no broker coordinates the group '%s' just now: try again", group));
    }
  }
  return absl::NotFoundError(absl::StrFormat("there is no group '%s'", group));
}

}  // namespace quorate
