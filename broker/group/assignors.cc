#include "broker/group/assignors.h"

#include <algorithm>
#include <numeric>
#include <set>
#include <utility>

namespace quorate {
namespace {

bool Subscribes(const AssignorInput::Member& member, const AssignorInput::Topic& topic) {
  return std::ranges::binary_search(topic.subscriptions, member.subscription);
}

// Keeps what is still valid, gives the rest to the least loaded subscribers, and then moves
// partitions away from the most loaded members.
class UniformAssignor {
 public:
  explicit UniformAssignor(const AssignorInput& input)
      : input_(input), loads_(input.members.size()), by_load_(input.subscriptions) {
    for (const auto& topic : input.topics) owners_.emplace_back(topic.partitions, kNoOwner);
  }

  std::vector<PartitionSet> Run() {
    KeepPrevious();
    AssignUnowned();
    while (MoveExcess()) {
    }
    std::vector<PartitionSet> targets;
    for (const std::vector<Place>& places : PlacesByMember()) {
      PartitionSet& target = targets.emplace_back();
      target.reserve(places.size());
      for (const auto& [topic, index] : places)
        target.push_back({input_.topics[topic].id, PartitionIndex(static_cast<int32_t>(index))});
    }
    return targets;
  }

 private:
  using Place = std::pair<size_t, size_t>;  // topic and partition in owners_
  using Load = std::pair<size_t, size_t>;   // number of partitions, and member
  static constexpr size_t kNoOwner = SIZE_MAX;

  void KeepPrevious() {
    for (size_t i = 0; i < input_.members.size(); ++i) {
      const AssignorInput::Member& member = input_.members[i];
      for (const auto& [id, index] : *member.previous) {
        const auto topic =
            std::ranges::lower_bound(input_.topics, id, {}, &AssignorInput::Topic::id);
        if (topic == input_.topics.end() || topic->id != id || !Subscribes(member, *topic))
          continue;
        if (index.value() < 0 || index.value() >= topic->partitions) continue;
        size_t& owner = owners_[topic - input_.topics.begin()][index.value()];
        if (owner != kNoOwner) continue;
        owner = i;
        ++loads_[i];
      }
      by_load_[member.subscription].emplace(loads_[i], i);
    }
  }

  void AssignUnowned() {
    // Topics with little choice go first.
    std::set<std::pair<size_t, size_t>> order;
    for (size_t topic = 0; topic < owners_.size(); ++topic)
      order.emplace(input_.topics[topic].subscriptions.size(), topic);
    for (const auto& [choice, topic] : order) {
      for (size_t index = 0; index < owners_[topic].size(); ++index) {
        if (owners_[topic][index] == kNoOwner) Give({topic, index}, LeastLoaded(topic).second);
      }
    }
  }

  // Considers each partition once, and returns whether any has moved. Each move lowers the sum of
  // the squared loads, so the repetition ends.
  bool MoveExcess() {
    std::vector<std::vector<Place>> candidates = PlacesByMember();
    std::set<Load> donors;
    for (size_t member = 0; member < candidates.size(); ++member) {
      // By relative position, so that a member gives away a share of each topic.
      std::ranges::sort(candidates[member], [this](const Place& a, const Place& b) {
        return std::pair(a.second * owners_[b.first].size(), a.first) <
               std::pair(b.second * owners_[a.first].size(), b.first);
      });
      donors.emplace(loads_[member], member);
    }
    bool has_moved = false;
    while (!donors.empty()) {
      const size_t donor = donors.extract(std::prev(donors.end())).value().second;
      while (!candidates[donor].empty()) {
        const Place place = candidates[donor].back();
        candidates[donor].pop_back();
        const auto [load, receiver] = LeastLoaded(place.first);
        if (load + 1 >= loads_[donor]) continue;
        Give(place, receiver);
        donors.emplace(loads_[donor], donor);
        has_moved = true;
        break;
      }
    }
    return has_moved;
  }

  Load LeastLoaded(size_t topic) const {
    Load least = {SIZE_MAX, kNoOwner};
    for (const size_t subscription : input_.topics[topic].subscriptions)
      least = std::min(least, *by_load_[subscription].begin());
    return least;
  }

  void Give(const Place& place, size_t member) {
    const size_t before = std::exchange(owners_[place.first][place.second], member);
    if (before != kNoOwner) SetLoad(before, loads_[before] - 1);
    SetLoad(member, loads_[member] + 1);
  }

  void SetLoad(size_t member, size_t load) {
    std::set<Load>& peers = by_load_[input_.members[member].subscription];
    peers.erase({std::exchange(loads_[member], load), member});
    peers.emplace(load, member);
  }

  std::vector<std::vector<Place>> PlacesByMember() const {
    std::vector<std::vector<Place>> places(loads_.size());
    for (size_t topic = 0; topic < owners_.size(); ++topic) {
      for (size_t index = 0; index < owners_[topic].size(); ++index)
        places[owners_[topic][index]].emplace_back(topic, index);
    }
    return places;
  }

  const AssignorInput& input_;
  std::vector<std::vector<size_t>> owners_;  // by topic and partition
  std::vector<size_t> loads_;                // by member
  std::vector<std::set<Load>> by_load_;      // by subscription
};

}  // namespace

std::vector<PartitionSet> AssignUniform(const AssignorInput& input) {
  return UniformAssignor(input).Run();
}

std::vector<PartitionSet> AssignRange(const AssignorInput& input) {
  std::vector<PartitionSet> targets(input.members.size());
  const AssignorInput::Topic* last = nullptr;
  std::vector<size_t> subscribers;
  for (const AssignorInput::Topic& topic : input.topics) {
    if (last == nullptr || last->subscriptions != topic.subscriptions) {
      subscribers.clear();
      for (size_t i = 0; i < input.members.size(); ++i) {
        if (Subscribes(input.members[i], topic)) subscribers.push_back(i);
      }
    }
    last = &topic;
    const auto count = static_cast<int32_t>(subscribers.size());
    for (int32_t rank = 0, next = 0; rank < count && next < topic.partitions; ++rank) {
      const int32_t end =
          next + (topic.partitions / count) + (rank < topic.partitions % count ? 1 : 0);
      while (next < end) targets[subscribers[rank]].push_back({topic.id, PartitionIndex(next++)});
    }
  }
  return targets;
}

}  // namespace quorate
