#include "cli/broker/move_calls.h"

#include "absl/algorithm/container.h"
#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "cli/shared/metadata_source.h"
#include "cli/terminal/output.h"
#include "client/blocking/blocking_brokers.h"
#include "metadata/config/config_text.h"
#include "node/config/config_keys.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;

// A broker that takes longer to tell its sizes is left out.
constexpr int kSpaceTimeoutMs = 5000;

}  // namespace

absl::StatusOr<std::unique_ptr<AdminClient>> MoveCalls::Connect() {
  Q_ASSIGN_OR_RETURN(auto client, AdminClient::Connect(client_.access, client_.timeout_ms));
  Q_ASSIGN_OR_RETURN(brokers_, BrokersOf(*client));
  std::string servers = client_.access.servers();
  const std::vector<std::string> known = SplitList(servers);
  for (const auto& [id, address] : brokers_) {
    if (!absl::c_linear_search(known, address)) servers += "," + address;
  }
  client_.access = client_.access.At(servers);
  return client;
}

absl::StatusOr<MetadataImage> MoveCalls::Image() {
  Q_RETURN_IF_ERROR(Connect().status());
  return ReadPresentImage(client_);
}

absl::Status MoveCalls::ChangeBroker(int32_t broker, BrokerChange change, bool validate_only) {
  Q_ASSIGN_OR_RETURN(const auto client, Connect());
  return quorate::ChangeBroker(*client, broker, change, validate_only);
}

absl::Status MoveCalls::Move(const ReplicaTargets& targets, int64_t bytes_per_second) {
  Q_ASSIGN_OR_RETURN(const auto client, Connect());
  Q_ASSIGN_OR_RETURN(const PartitionResults results, Reassign(*client, targets, bytes_per_second));
  const bool any_started =
      std::ranges::any_of(results, [](const auto& one) { return one.second.ok(); });
  for (const auto& [name, status] : results) {
    const KafkaError error = kafka::ErrorFor(status);
    if (status.ok() || error == KafkaError::kUnknownTopicOrPartition ||
        error == KafkaError::kNoReassignmentInProgress)
      continue;
    const std::string line =
        absl::StrFormat("%s/%d: %s", name.first, name.second, status.message());
    if (!any_started) return kafka::KafkaStatus(error, line);
    CommandGaps()->push_back("the reassignment of " + line);
  }
  return absl::OkStatus();
}

absl::StatusOr<OngoingMoves> MoveCalls::Moves() {
  Q_ASSIGN_OR_RETURN(const auto client, Connect());
  return ListReassignments(*client, /*with_isr=*/true);
}

std::map<int32_t, BrokerSpace> MoveCalls::Space(const OngoingMoves* moves) {
  std::vector<PartitionName> moving;
  if (moves != nullptr) {
    for (const auto& [name, move] : *moves) moving.push_back(name);
  }
  BlockingBrokers clients(client_.access, brokers_, kSpaceTimeoutMs);
  std::map<int32_t, BrokerSpace> spaces;
  for (const auto& [id, address] : brokers_) {
    const auto response = DescribeLogDirs(clients.At(id), moves == nullptr ? nullptr : &moving);
    if (response.ok()) spaces[id] = SpaceIn(*response);
  }
  return spaces;
}

absl::Status MoveCalls::ElectPreferred(const std::vector<PartitionName>& partitions) {
  Q_ASSIGN_OR_RETURN(const auto client, Connect());
  return ElectLeaders(*client, partitions, /*unclean=*/false).status();
}

}  // namespace quorate
