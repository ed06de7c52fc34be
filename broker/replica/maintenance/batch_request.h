// broker/replica/maintenance/batch_request.h
//
// BatchRequest asks another broker once for the batches of a partition from one offset on, over a
// connection of its own to the replication listener. The request has no replica id, so it changes
// neither a high watermark nor an ISR, and followers answer it as leaders do.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <memory>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "base/bytes.h"
#include "base/guard.h"
#include "base/network.h"
#include "broker/replica/replica_requests.h"
#include "client/kafka_client_connection.h"

namespace quorate {

class EventLoop;

class BatchRequest {
 public:
  // Whole batches, back to back, and perhaps a part of one; empty if there are none there. With
  // `wants_producers`, FetchPartitionResult::trimmed_producers instead.
  using Done = absl::AnyInvocable<void(absl::StatusOr<SharedBytes>)>;

  // Sends the request at once. `done` runs once, later, unless this object is destroyed before;
  // `done` may destroy it. `timeout` is for the response.
  // ERRORS to `done`: kUnavailable, kDeadlineExceeded (no connection, or it ended), kDataLoss (an
  // answer that cannot be read), Kafka errors of the partition, kFailedPrecondition (the other
  // broker's log differs before the offset).
  BatchRequest(EventLoop* loop, Network* network, const Endpoint& broker, FetchPartition wanted,
               Micros timeout, Done done);
  BatchRequest(const BatchRequest&) = delete;
  BatchRequest& operator=(const BatchRequest&) = delete;

 private:
  void Send();
  void Finish(absl::StatusOr<SharedBytes> outcome);

  EventLoop* const loop_;
  const FetchPartition wanted_;
  Done done_;
  std::unique_ptr<KafkaClientConnection> connection_;
  Guard guard_;
};

}  // namespace quorate
