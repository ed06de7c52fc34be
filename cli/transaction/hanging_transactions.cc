#include "cli/transaction/hanging_transactions.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/status_macros.h"
#include "metadata/internal_topics.h"
#include "proto/kafka/messages/describe_producers.h"
#include "proto/kafka/messages/list_transactions.h"
#include "proto/kafka/messages/write_txn_markers.h"
#include "proto/kafka/topic_entry.h"

namespace quorate {
namespace {

absl::StatusOr<std::vector<HangingTransaction>> OpenInPartitions(BrokerClients& clients,
                                                                 const MetadataImage& image,
                                                                 const std::string& only_topic) {
  std::map<NodeId, kafka::DescribeProducersRequest> requests;
  for (const auto& [id, topic] : image.topics()) {
    if (!only_topic.empty() && topic.name != only_topic) continue;
    for (const auto& [index, state] : topic.partitions) {
      kafka::TopicEntry(requests[state.leader].topics, topic.name)
          .partition_indexes.push_back(index.value());
    }
  }
  requests.erase(kNoNode);
  std::vector<HangingTransaction> open;
  for (const auto& [leader, request] : requests) {
    Q_ASSIGN_OR_RETURN(AdminClient* const client, clients.At(leader.value()));
    Q_ASSIGN_OR_RETURN(const auto response, client->Call(request, clients.timeout_ms()));
    for (const auto& topic : response.topics) {
      for (const auto& partition : topic.partitions) {
        for (const auto& producer : partition.active_producers) {
          if (producer.current_txn_start_offset < 0) continue;
          open.push_back({topic.name, partition.partition_index, producer.current_txn_start_offset,
                          leader.value(), producer.producer_id, producer.producer_epoch,
                          producer.coordinator_epoch});
        }
      }
    }
  }
  return open;
}

}  // namespace

bool AreCoordinatorsOnline(const MetadataImage& image) {
  const TopicImage* const topic = image.FindTopicByName(kTransactionTopic);
  if (topic == nullptr) return true;
  bool are_online = true;
  for (const auto& [index, state] : topic->partitions) are_online &= state.leader != kNoNode;
  return are_online;
}

absl::StatusOr<std::vector<HangingTransaction>> FindHangingTransactions(BrokerClients& clients,
                                                                        const MetadataImage& image,
                                                                        const std::string& topic) {
  Q_ASSIGN_OR_RETURN(std::vector<HangingTransaction> open, OpenInPartitions(clients, image, topic));
  if (open.empty()) return open;
  std::set<int64_t> known;
  kafka::ListTransactionsRequest request;
  request.state_filters = {"Ongoing", "PrepareCommit", "PrepareAbort"};
  for (const auto& [id, address] : clients.brokers()) {
    Q_ASSIGN_OR_RETURN(AdminClient* const client, clients.At(id));
    Q_ASSIGN_OR_RETURN(const auto listed, client->Call(request, clients.timeout_ms(), 1));
    Q_RETURN_IF_ERROR(CheckCode(listed.error_code));
    for (const auto& one : listed.transaction_states) known.insert(one.producer_id);
  }
  // Others have ended while the coordinators were asked.
  Q_ASSIGN_OR_RETURN(const auto still_open, OpenInPartitions(clients, image, topic));
  std::erase_if(open, [&](const HangingTransaction& one) {
    return known.contains(one.producer_id) || std::ranges::count(still_open, one) == 0;
  });
  return open;
}

absl::Status AbortHangingTransaction(BrokerClients& clients,
                                     const HangingTransaction& transaction) {
  kafka::WriteTxnMarkersRequest request;
  auto& marker = request.markers.emplace_back();
  marker.producer_id = transaction.producer_id;
  marker.producer_epoch = static_cast<int16_t>(transaction.producer_epoch);
  marker.coordinator_epoch = std::max(transaction.coordinator_epoch, 0);
  kafka::TopicEntry(marker.topics, transaction.topic).partition_indexes = {transaction.partition};
  Q_ASSIGN_OR_RETURN(AdminClient* const leader, clients.At(transaction.leader));
  Q_ASSIGN_OR_RETURN(const auto response, leader->Call(request, clients.timeout_ms()));
  for (const auto& result : response.markers) {
    for (const auto& topic : result.topics) {
      if (!topic.partitions.empty()) return CheckCode(topic.partitions.front().error_code);
    }
  }
  return absl::InternalError("the leader's response lacks the partition");
}

}  // namespace quorate
