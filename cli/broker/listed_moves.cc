#include "cli/broker/listed_moves.h"

#include "client/blocking/admin_client.h"
#include "proto/kafka/messages/list_partition_reassignments.h"

namespace quorate {
namespace {

constexpr int kPatienceMs = 500;

}  // namespace

ListedMoves::Move ListedMoves::Of(const std::string& topic, int32_t partition) const {
  const auto found = moves_.find({topic, partition});
  return found == moves_.end() ? Move() : found->second;
}

void ListedMoves::Ask(const AdminClient& client) {
  has_asked_ = true;
  // On a connection of its own: a broker that does not know the request ends that.
  const auto own =
      AdminClient::Connect(client.access().At(client.server().ToString()), kPatienceMs);
  if (!own.ok()) return;
  kafka::ListPartitionReassignmentsRequest request;
  request.timeout_ms = kPatienceMs;
  const auto listed = (*own)->Call(request, kPatienceMs);
  if (!listed.ok()) return;
  for (const auto& topic : listed->topics) {
    for (const auto& one : topic.partitions) {
      Add(topic.name, one.partition_index, {one.adding_replicas, one.removing_replicas});
    }
  }
}

}  // namespace quorate
