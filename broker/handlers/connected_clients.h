// broker/handlers/connected_clients.h
//
// ConnectedClients knows who is connected to the listeners for clients, and how busy each one is.
// It has one entry for each connection that has sent a request.
//
// Thread-compatible: owned by the connections' loop.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "base/clock.h"
#include "base/uuid.h"
#include "broker/handlers/fetch_positions.h"
#include "broker/handlers/stuck_clients.h"
#include "broker/net/frame_handler.h"
#include "proto/kafka/header.h"

namespace quorate {

namespace pb {
class Clients;
class FetchPositions;
}  // namespace pb

class ConnectedClients {
 public:
  // Rates are those of the last one or two of these.
  static constexpr Micros kWindow = std::chrono::seconds(10);
  // Of one connection the topics that it has used last are known, and its last group.
  static constexpr size_t kMostTopics = 8;

  void OnRequest(const ConnectionInfo& connection, const kafka::RequestHeader& header, size_t bytes,
                 MonoTime now);
  // What it says in ApiVersions.
  void OnLibrary(uint64_t connection, const std::string& name, const std::string& version);
  // It writes to this topic or reads it; it joins this group or commits for it.
  void OnTopic(uint64_t connection, const Uuid& topic);
  void OnGroup(uint64_t connection, const std::string& group);
  // A commit from outside its last group succeeded.
  void OnCommitted(uint64_t connection);
  // Whether a commit from outside a group comes from a consumer that assigns its own partitions,
  // and not from a tool that resets offsets. `has_epoch`: the commit names a leader epoch, which a
  // consumer has from the records. `next`: the committed offset in `partition`.
  bool IsConsumer(uint64_t connection, bool has_epoch, const TopicPartition& partition,
                  Offset next) const;
  void OnClosed(uint64_t connection) {
    connections_.erase(connection);
    stuck_.OnClosed(connection);
    positions_.OnClosed(connection);
  }

  StuckClients& stuck() { return stuck_; }
  FetchPositions& positions() { return positions_; }

  void Tell(MonoTime now, pb::Clients* out) const;
  // The positions in `topics`, which maps ids to names.
  void DescribePositions(const std::map<Uuid, std::string>& topics, MonoTime now,
                         pb::FetchPositions* out) const;

  // KafkaListener::Disconnect on all client listeners. The broker sets it.
  std::function<int32_t(const std::string& principal, uint64_t except, bool only_count)> disconnect;

 private:
  struct Count {
    int64_t requests = 0;
    int64_t bytes = 0;
  };
  struct Entry {
    MonoTime until;               // of the window that counts now
    std::array<Count, 2> counts;  // of that, and of the one before
    MonoTime since;
    bool writes = false;
    bool reads = false;
    bool has_committed = false;
    bool describes_groups = false;
    bool is_named = false;  // since its login
    std::string client_id;
    std::string host;
    std::string principal;
    std::string library;
    std::vector<Uuid> topics;
    std::string group;
  };
  // Goes on to the window that has `now`.
  static void Turn(MonoTime now, Entry* entry);

  absl::flat_hash_map<uint64_t, Entry> connections_;
  StuckClients stuck_;
  FetchPositions positions_;
};

}  // namespace quorate
