#include "admin/coordinators.h"

#include <set>

#include "absl/strings/str_format.h"
#include "admin/outages.h"
#include "admin/topics.h"

namespace quorate {
namespace {

// What the brokers' own metadata said of the internal topic during one round.
struct Coverage {
  std::map<int32_t, int> leaders;  // by partition: the brokers that led it throughout their listing
  bool has_offline = false;
};

absl::Status ListAndCover(BrokerChannel& broker, int32_t id, const std::string& topic,
                          absl::FunctionRef<absl::Status(int32_t)> list, Coverage* coverage) {
  Q_ASSIGN_OR_RETURN(const auto before, MetadataOf(broker, {topic}));
  Q_RETURN_IF_ERROR(list(id));
  Q_ASSIGN_OR_RETURN(const auto after, MetadataOf(broker, {topic}));
  std::set<std::pair<int32_t, int32_t>> led;  // partition, leader epoch
  for (const TopicMetadata& metadata : before.topics) {
    for (const auto& one : metadata.partitions) {
      if (one.leader_id == id) led.emplace(one.partition_index, one.leader_epoch);
    }
  }
  for (const TopicMetadata& metadata : after.topics) {
    for (const auto& one : metadata.partitions) {
      coverage->leaders[one.partition_index] +=
          led.contains({one.partition_index, one.leader_epoch}) ? 1 : 0;
      coverage->has_offline |= one.leader_id < 0;
    }
  }
  return absl::OkStatus();
}

}  // namespace

Gaps CoordinatorRound::Missing(BrokerChannel& any, std::string_view topic,
                               std::string_view things) const {
  Gaps gaps;
  for (const auto& [id, status] : failures)
    gaps.push_back(absl::StrFormat("%s of broker %d: %s", things, id, status.message()));
  AddGaps(OfflineCoordinators(any, topic, things), &gaps);
  if (gaps.empty() && !is_covered)
    gaps.push_back(absl::StrFormat("%s whose coordinator is moving: try again", things));
  return gaps;
}

CoordinatorRound ListAtCoordinators(BrokerClients& clients, std::string_view topic,
                                    absl::FunctionRef<void()> reset,
                                    absl::FunctionRef<absl::Status(int32_t broker)> list) {
  const std::string name(topic);
  const bool is_visible = IsTopicVisible(clients, name);
  while (true) {
    reset();
    CoordinatorRound round;
    Coverage coverage;
    bool may_pass = true;
    for (const auto& [id, address] : clients.brokers()) {
      const absl::Status status =
          is_visible ? ListAndCover(clients.At(id), id, name, list, &coverage) : list(id);
      if (status.ok()) continue;
      round.failures[id] = status;
      may_pass &= kafka::CarriedError(status) == kafka::KafkaError::kCoordinatorLoadInProgress;
    }
    for (const auto& [partition, leaders] : coverage.leaders) round.is_covered &= leaders == 1;
    if (round.is_covered && round.failures.empty()) return round;
    if (!may_pass || coverage.has_offline || !clients.BackOffForMetadata()) return round;
  }
}

}  // namespace quorate
