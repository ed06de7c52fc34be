#include "console/web/group_reader.h"

#include <cstddef>
#include <optional>

#include "absl/strings/str_format.h"
#include "client/assignment.h"
#include "client/check_code.h"
#include "console/cluster_health.h"
#include "console/flow/broker_asker.h"
#include "console/web/broker_caller.h"
#include "console/web/list_offsets.h"
#include "proto/kafka/messages/describe_groups.h"
#include "proto/kafka/messages/list_groups.h"
#include "proto/kafka/messages/list_offsets.h"
#include "proto/kafka/messages/offset_fetch.h"

namespace quorate {
namespace {

constexpr int16_t kListGroupsVersion = 4;
constexpr int16_t kDescribeGroupsVersion = 5;
constexpr int16_t kOffsetFetchVersion = 9;  // later ones name topics by their ids
constexpr char kConsumers[] = "consumer";
constexpr char kNobodyUp[] = "no broker is up";

// Calls `done` once `count` answers came, at once if none is to come.
class Countdown {
 public:
  Countdown(size_t count, absl::AnyInvocable<void()> done) : left_(count), done_(std::move(done)) {
    if (left_ == 0) done_();
  }
  void Count() {
    if (--left_ == 0) done_();
  }

 private:
  size_t left_;
  absl::AnyInvocable<void()> done_;
};

GroupDetail DetailOf(const kafka::describe_groups_response::DescribedGroup& found, NodeId broker) {
  GroupDetail detail;
  detail.id = found.group_id;
  detail.state = found.group_state;
  detail.protocol = found.protocol_data;
  detail.coordinator = broker;
  for (const auto& member : found.members) {
    ShownMember& out = detail.members.emplace_back();
    out.id = member.member_id;
    out.client_id = member.client_id;
    out.host = member.client_host;
    if (!out.host.empty() && out.host[0] == '/') out.host.erase(0, 1);
    if (found.protocol_type == kConsumers) {
      out.partitions = kafka::ParseAssignment(member.member_assignment);
    }
  }
  return detail;
}

// What a leader says of where partitions end, or begin.
void TakeOffsets(const kafka::ListOffsetsResponse& told, bool is_end,
                 std::map<PartitionName, ShownPosition>* positions) {
  for (const auto& topic : told.topics) {
    for (const auto& partition : topic.partitions) {
      const auto found = positions->find({topic.name, partition.partition_index});
      if (found == positions->end() || partition.error_code != 0) continue;
      (is_end ? found->second.end : found->second.begin) = partition.offset;
    }
  }
}

}  // namespace

void GroupReader::List(absl::AnyInvocable<void(GroupList)> done) {
  const std::vector<NodeId> brokers = env_->all_brokers->BrokersUp();
  const auto list = std::make_shared<GroupList>();
  if (brokers.empty()) list->missing.emplace_back(kNobodyUp);
  const auto countdown = std::make_shared<Countdown>(
      brokers.size(), [list, done = std::move(done)]() mutable { done(std::move(*list)); });
  for (NodeId id : brokers) {
    env_->brokers->Call(
        id, kafka::ListGroupsRequest(), kListGroupsVersion,
        guard_.Wrap([list, countdown, id](const absl::StatusOr<kafka::ListGroupsResponse>& told) {
          const absl::Status status = told.ok() ? CheckCode(told->error_code) : told.status();
          if (status.ok()) {
            for (const auto& group : told->groups)
              list->groups[group.group_id] = {group.group_state, id};
          } else {
            list->missing.push_back(
                absl::StrFormat("broker %d: %s", id.value(), std::string(status.message())));
          }
          countdown->Count();
        }));
  }
}

struct GroupReader::Asking {
  std::string group;
  absl::AnyInvocable<void(absl::StatusOr<GroupDetail>)> done;
  std::optional<GroupDetail> detail;
  std::string silent;  // a broker that did not answer, and why
};

void GroupReader::Describe(const std::string& group,
                           absl::AnyInvocable<void(absl::StatusOr<GroupDetail>)> done) {
  const std::vector<NodeId> brokers = env_->all_brokers->BrokersUp();
  const auto asking = std::make_shared<Asking>();
  asking->group = group;
  asking->done = std::move(done);
  if (brokers.empty()) asking->silent = kNobodyUp;
  // To look for a coordinator the usual way would make the topic of groups.
  const auto countdown = std::make_shared<Countdown>(brokers.size(), guard_.Wrap([this, asking] {
    if (asking->detail) return ReadPositions(asking);
    if (!asking->silent.empty()) return asking->done(absl::UnavailableError(asking->silent));
    asking->done(absl::NotFoundError(absl::StrFormat("There is no group '%s'.", asking->group)));
  }));
  kafka::DescribeGroupsRequest request;
  request.groups = {group};
  for (NodeId id : brokers) {
    env_->brokers->Call(
        id, request, kDescribeGroupsVersion,
        guard_.Wrap(
            [asking, countdown, id](const absl::StatusOr<kafka::DescribeGroupsResponse>& told) {
              if (!told.ok()) {
                asking->silent = absl::StrFormat("broker %d did not answer: %s", id.value(),
                                                 std::string(told.status().message()));
              } else if (told->groups.size() == 1 && told->groups[0].error_code == 0 &&
                         told->groups[0].group_state != "Dead") {
                asking->detail = DetailOf(told->groups[0], id);
              }
              countdown->Count();
            }));
  }
}

void GroupReader::ReadPositions(const std::shared_ptr<Asking>& asking) {
  kafka::OffsetFetchRequest request;
  auto& group = request.groups.emplace_back();
  group.group_id = asking->group;
  group.topics.reset();  // all
  env_->brokers->Call(
      asking->detail->coordinator, request, kOffsetFetchVersion,
      guard_.Wrap([this, asking](const absl::StatusOr<kafka::OffsetFetchResponse>& told) {
        absl::Status status = told.status();
        if (status.ok()) {
          status = told->groups.size() == 1 ? CheckCode(told->groups[0].error_code)
                                            : absl::DataLossError("no answer for the group");
        }
        if (!status.ok()) return asking->done(status);
        for (const auto& topic : told->groups[0].topics) {
          for (const auto& partition : topic.partitions) {
            if (partition.committed_offset < 0) continue;
            asking->detail->positions[{topic.name, partition.partition_index}].committed =
                partition.committed_offset;
          }
        }
        for (const ShownMember& member : asking->detail->members) {
          for (const PartitionName& name : member.partitions) asking->detail->positions[name];
        }
        ReadEnds(asking);
      }));
}

void GroupReader::ReadEnds(const std::shared_ptr<Asking>& asking) {
  const ImagePtr& image = env_->cluster->image();
  std::map<std::pair<NodeId, int64_t>, kafka::ListOffsetsRequest> requests;  // by leader and time
  for (const auto& [name, position] : asking->detail->positions) {
    const PartitionState* const state = PartitionNamed(*image, name.first, name.second);
    if (state == nullptr || state->leader == kNoNode) continue;
    for (const int64_t timestamp : {kLatestOffset, kEarliestOffset}) {
      AskForOffset(name.first, name.second, timestamp, &requests[{state->leader, timestamp}]);
    }
  }
  const auto countdown = std::make_shared<Countdown>(
      requests.size(), [asking] { asking->done(*std::move(asking->detail)); });
  for (const auto& [asked, request] : requests) {
    const auto [leader, timestamp] = asked;
    env_->brokers->Call(leader, request, kListOffsetsVersion,
                        guard_.Wrap([asking, countdown, is_end = timestamp == kLatestOffset](
                                        const absl::StatusOr<kafka::ListOffsetsResponse>& told) {
                          if (told.ok()) TakeOffsets(*told, is_end, &asking->detail->positions);
                          countdown->Count();
                        }));
  }
}

}  // namespace quorate
