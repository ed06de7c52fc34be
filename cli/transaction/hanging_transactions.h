// cli/transaction/hanging_transactions.h
//
// Transactions that are open in a partition although no coordinator knows them, as an unclean
// election or a rescue can leave them. They block read_committed consumers until they are aborted.
//
// Calls BLOCK. Source: KIP-664.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "cluster/group_view.h"
#include "metadata/metadata_image.h"

namespace quorate {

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
// ERRORS: as AdminClient::Call; a coordinator's error while it loads.
absl::StatusOr<std::vector<HangingTransaction>> FindHangingTransactions(BrokerClients& clients,
                                                                        const MetadataImage& image,
                                                                        const std::string& topic);

// Has the leader write an abort marker. ERRORS: as AdminClient::Call; the partition's error.
absl::Status AbortHangingTransaction(BrokerClients& clients, const HangingTransaction& transaction);

}  // namespace quorate
