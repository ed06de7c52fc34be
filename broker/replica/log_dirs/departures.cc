#include "broker/replica/log_dirs/departures.h"

#include <algorithm>

#include "base/check.h"

namespace quorate {

void Departures::Begin(Partition* partition) {
  const std::string name = partition->log_name().DirectoryName();
  const auto waiting = wait_for_name_.find(name);
  if (waiting != wait_for_name_.end() && waiting->second.get() == partition) {
    wait_for_name_.erase(waiting);
  }
  wait_for_id_.erase(partition->id());
  leaving_.emplace(name, partition);
  leaving_ids_.insert(partition->id());
}

void Departures::End(Partition* partition) {
  const auto [begin, end] = leaving_.equal_range(partition->log_name().DirectoryName());
  const auto left =
      std::find_if(begin, end, [&](const auto& item) { return item.second == partition; });
  QCHECK(left != end);
  leaving_.erase(left);
  const auto id = leaving_ids_.find(partition->id());
  QCHECK(id != leaving_ids_.end());
  leaving_ids_.erase(id);
}

std::vector<Partition*> Departures::TakeWaiting(const Partition& left) {
  std::vector<Partition*> next;
  const auto take = [&next](auto node) {
    Partition* const partition = node.empty() ? nullptr : node.mapped().get();
    if (partition != nullptr) next.push_back(partition);
  };
  const std::string name = left.log_name().DirectoryName();
  if (!leaving_.contains(name)) take(wait_for_name_.extract(name));
  if (!leaving_ids_.contains(left.id())) take(wait_for_id_.extract(left.id()));
  return next;
}

bool Departures::MayOpen(Partition* partition) {
  const std::string name = partition->log_name().DirectoryName();
  if (leaving_.contains(name)) {
    wait_for_name_[name] = partition->ref();
    return false;
  }
  if (leaving_ids_.contains(partition->id())) {
    wait_for_id_[partition->id()] = partition->ref();
    return false;
  }
  return true;
}

void Departures::DropWaiting() {
  wait_for_name_.clear();
  wait_for_id_.clear();
}

std::vector<Partition*> Departures::All() const {
  std::vector<Partition*> all;
  all.reserve(leaving_.size());
  for (const auto& [name, partition] : leaving_) all.push_back(partition);
  return all;
}

}  // namespace quorate
