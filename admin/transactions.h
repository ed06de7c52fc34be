// admin/transactions.h
//
// Lists and aborts transactions. A hanging one is open in a partition although no coordinator knows
// it, as after an unclean election or a rescue. It blocks read_committed consumers.
//
// Source: KIP-664.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "admin/partial.h"
#include "client/broker_channel.h"
#include "metadata/metadata_image.h"
#include "proto/kafka/messages/describe_producers.h"
#include "proto/kafka/messages/describe_transactions.h"

namespace quorate {

using DescribedTransaction = kafka::DescribeTransactionsResponse::TransactionState;

// The open transactions, or `all` transactional ids; the oldest first.
Partial<std::vector<DescribedTransaction>> ListTransactions(BrokerClients& clients, bool all);

// Asks every broker, because FindCoordinator would create the internal topic. Sets `coordinator`.
// ERRORS: TRANSACTIONAL_ID_NOT_FOUND.
absl::StatusOr<DescribedTransaction> FindTransaction(BrokerClients& clients, const std::string& id,
                                                     int32_t* coordinator);

// Acts as a new producer with this id: the coordinator aborts what is open, and fences its
// producer. Returns the new epoch. ERRORS: CONCURRENT_TRANSACTIONS: the markers are not written
// yet.
absl::StatusOr<int16_t> FenceProducer(BrokerChannel& coordinator, const std::string& id,
                                      int32_t transaction_timeout_ms);

// The producers that the broker's replicas of these partitions know.
absl::StatusOr<kafka::DescribeProducersResponse> DescribeProducers(
    BrokerChannel& broker, const std::vector<PartitionName>& partitions);

// One producer's open transaction in one partition.
struct HangingTransaction {
  std::string topic;
  int32_t partition = 0;
  int64_t start_offset = 0;
  int32_t leader = 0;
  int64_t producer_id = 0;
  int32_t producer_epoch = 0;
  int32_t coordinator_epoch = 0;  // of the producer's last marker; -1: there is none

  bool operator==(const HangingTransaction&) const = default;
};

// True if each partition of __transaction_state has a leader, or the topic does not exist.
bool AreCoordinatorsOnline(const MetadataImage& image);

// Those of `topic`, or of all topics if that is empty. REQUIRES: AreCoordinatorsOnline.
// ERRORS: as BrokerChannel::Call; a coordinator's error while it loads.
absl::StatusOr<std::vector<HangingTransaction>> FindHangingTransactions(BrokerClients& clients,
                                                                        const MetadataImage& image,
                                                                        const std::string& topic);

// Has the leader write an abort marker. ERRORS: as BrokerChannel::Call; the partition's error.
absl::Status AbortHangingTransaction(BrokerClients& clients, const HangingTransaction& transaction);

}  // namespace quorate
