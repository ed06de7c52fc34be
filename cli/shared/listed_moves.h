// cli/shared/listed_moves.h
//
// Kafka's Metadata names the replicas that a move is still copying like all others. ListedMoves
// knows which they are, so that no command takes a move for trouble.
//
// Thread-compatible.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace quorate {

class AdminClient;

class ListedMoves {
 public:
  struct Move {
    std::vector<int32_t> adding;
    std::vector<int32_t> removing;
  };

  // BLOCKS for a second at most. Learns no moves if the cluster does not tell them. Only the first
  // call for a topic that seems to lack replicas asks.
  template <typename Topic>
  void AskAbout(const Topic& topic, const AdminClient& client) {
    const auto lacks = [](const auto& p) { return p.isr_nodes.size() < p.replica_nodes.size(); };
    if (!has_asked_ && std::any_of(topic.partitions.begin(), topic.partitions.end(), lacks)) {
      Ask(client);
    }
  }
  void Add(const std::string& topic, int32_t partition, Move move) {
    moves_[{topic, partition}] = std::move(move);
  }

  // An empty one if the partition does not move.
  Move Of(const std::string& topic, int32_t partition) const;
  // How many of its replicas should be in sync.
  template <typename Partition>
  size_t Factor(const std::string& topic, const Partition& partition) const {
    const size_t all = partition.replica_nodes.size();
    return all - std::min(all, Of(topic, partition.partition_index).adding.size());
  }
  template <typename Topic>
  size_t Factor(const Topic& topic) const {
    return topic.partitions.empty() ? 0 : Factor(topic.name.value_or(""), topic.partitions[0]);
  }
  size_t size() const { return moves_.size(); }

 private:
  void Ask(const AdminClient& client);

  std::map<std::pair<std::string, int32_t>, Move> moves_;
  bool has_asked_ = false;
};

}  // namespace quorate
