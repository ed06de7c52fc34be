// quorate why: transactions that stay open because their coordinator has lost them.
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "cli/commands/why.h"
#include "metadata/internal_topics.h"
#include "metadata/partition_recovery.h"
#include "proto/kafka/messages/describe_producers.h"
#include "proto/kafka/messages/list_transactions.h"
#include "proto/kafka/topic_entry.h"

namespace quorate {
namespace {

// The producer id, by topic, partition and first offset.
using OpenTransactions = std::map<std::tuple<std::string, int32_t, int64_t>, int64_t>;

// False while a coordinator is offline: it may know the transactions.
bool MayHaveLostTransactions(const MetadataImage& image) {
  const TopicImage* const topic = image.FindTopicByName(kTransactionTopic);
  bool may_have = RescuesBefore(image.index()) > 0;
  if (topic == nullptr) return may_have;
  for (const auto& [index, state] : topic->partitions) {
    if (state.leader == kNoNode) return false;
    may_have |= FirstCompleteEpoch(state) > LeaderEpoch(0);
  }
  return may_have;
}

absl::StatusOr<OpenTransactions> OpenInPartitions(BrokerClients& clients,
                                                  const MetadataImage& image) {
  std::map<NodeId, kafka::DescribeProducersRequest> requests;
  for (const auto& [id, topic] : image.topics()) {
    for (const auto& [index, state] : topic.partitions) {
      kafka::TopicEntry(requests[state.leader].topics, topic.name)
          .partition_indexes.push_back(index.value());
    }
  }
  requests.erase(kNoNode);
  OpenTransactions open;
  for (const auto& [leader, request] : requests) {
    Q_ASSIGN_OR_RETURN(AdminClient* const client, clients.At(leader.value()));
    Q_ASSIGN_OR_RETURN(const auto response, client->Call(request, clients.timeout_ms()));
    for (const auto& topic : response.topics) {
      for (const auto& partition : topic.partitions) {
        for (const auto& producer : partition.active_producers) {
          const int64_t first = producer.current_txn_start_offset;
          if (first >= 0)
            open[{topic.name, partition.partition_index, first}] = producer.producer_id;
        }
      }
    }
  }
  return open;
}

absl::StatusOr<OpenTransactions> FindHanging(BrokerClients& clients, const MetadataImage& image) {
  if (!MayHaveLostTransactions(image)) return OpenTransactions();
  Q_ASSIGN_OR_RETURN(OpenTransactions open, OpenInPartitions(clients, image));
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
  Q_ASSIGN_OR_RETURN(const OpenTransactions still_open, OpenInPartitions(clients, image));
  std::erase_if(open, [&](const auto& one) {
    return known.contains(one.second) || !still_open.contains(one.first);
  });
  return open;
}

}  // namespace

WhyFindings WhyHangingTransactions(BrokerClients& clients, const MetadataImage& image,
                                   std::vector<std::string>* missing) {
  const absl::StatusOr<OpenTransactions> hanging = FindHanging(clients, image);
  if (!hanging.ok()) {
    missing->push_back("open transactions: " + std::string(hanging.status().message()));
    return {};
  }
  WhyFindings findings;
  for (const auto& [place, producer] : *hanging) {
    const auto& [topic, partition, offset] = place;
    findings.push_back(
        {.kind = "transaction-hanging",
         .what = absl::StrFormat("read_committed consumers of %s/%d wait at offset %d, where a "
                                 "transaction of producer %d is open",
                                 topic, partition, offset, producer),
         .because = "no coordinator lists it: an unclean election or a rescue has lost it, unless "
                    "an ACL hides its transactional id from you",
         .next = absl::StrFormat("kafka-transactions.sh --bootstrap-server %s abort --topic %s "
                                 "--partition %d --start-offset %d",
                                 clients.brokers().begin()->second, topic, partition, offset)});
  }
  return findings;
}

}  // namespace quorate
