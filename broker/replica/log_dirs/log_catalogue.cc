#include "broker/replica/log_dirs/log_catalogue.h"

#include <algorithm>

#include "base/check.h"

namespace quorate {

const CatalogueRecord* LogCatalogue::Placed(const std::string& name) const {
  const auto known = by_name_.find(name);
  // The placed record comes first.
  return known == by_name_.end() || known->second.front().is_spare ? nullptr : known->second.data();
}

CatalogueRecord* LogCatalogue::Placed(const std::string& name) {
  return const_cast<CatalogueRecord*>(std::as_const(*this).Placed(name));
}

LogDirectory* LogCatalogue::DirectoryOf(const std::string& name) const {
  const CatalogueRecord* const record = Placed(name);
  return record == nullptr ? nullptr : record->directory;
}

CatalogueRecord* LogCatalogue::In(const std::string& name, const LogDirectory* directory) {
  const auto known = by_name_.find(name);
  if (known == by_name_.end()) return nullptr;
  auto* const found = std::ranges::find(known->second, directory, &CatalogueRecord::directory);
  return found == known->second.end() ? nullptr : found;
}

bool LogCatalogue::IsFound(const std::string& name) const {
  const CatalogueRecord* const record = Placed(name);
  return record != nullptr && record->state == State::kFound;
}

CatalogueRecord& LogCatalogue::Place(const std::string& name, LogDirectory* directory,
                                     State state) {
  QCHECK(state == State::kFound || state == State::kOpen);
  auto& records = by_name_[name];
  QCHECK(records.empty() || records.front().is_spare);
  ++counts_[directory];
  return *records.insert(records.begin(), CatalogueRecord{.directory = directory, .state = state});
}

void LogCatalogue::Unplace(const std::string& name) {
  const auto known = by_name_.find(name);
  if (known == by_name_.end() || known->second.front().is_spare) return;
  const int64_t left = --counts_[known->second.front().directory];
  QCHECK_GE(left, 0);
  known->second.erase(known->second.begin());
  if (known->second.empty()) by_name_.erase(known);
}

std::vector<std::string> LogCatalogue::FoundNames() const {
  std::vector<std::string> names;
  for (const auto& [name, records] : by_name_) {
    if (!records.front().is_spare && records.front().state == State::kFound) names.push_back(name);
  }
  std::ranges::sort(names);
  return names;
}

bool LogCatalogue::HasFound(const LogDirectory* directory) const {
  return std::ranges::any_of(by_name_, [directory](const auto& entry) {
    return std::ranges::any_of(entry.second, [directory](const CatalogueRecord& record) {
      return record.directory == directory && record.state == State::kFound;
    });
  });
}

int64_t LogCatalogue::CountIn(const LogDirectory* directory) const {
  const auto count = counts_.find(directory);
  return count == counts_.end() ? 0 : count->second;
}

void LogCatalogue::Forget(const LogDirectory* directory) {
  for (auto it = by_name_.begin(); it != by_name_.end();) {
    const auto entry = it++;
    const auto gone = std::ranges::remove(entry->second, directory, &CatalogueRecord::directory);
    entry->second.erase(gone.begin(), gone.end());
    if (entry->second.empty()) by_name_.erase(entry);
  }
  counts_.erase(directory);
  std::erase_if(parked_, [directory](const auto& entry) {
    return entry.second.directory == directory && entry.second.state == State::kRestorable;
  });
}

void LogCatalogue::AddSpare(const std::string& name, LogDirectory* directory) {
  by_name_[name].push_back({.directory = directory, .is_spare = true});
}

std::vector<LogDirectory*> LogCatalogue::SparesOf(const std::string& name) const {
  std::vector<LogDirectory*> spares;
  const auto known = by_name_.find(name);
  if (known == by_name_.end()) return spares;
  for (const CatalogueRecord& record : known->second) {
    if (record.is_spare) spares.push_back(record.directory);
  }
  return spares;
}

void LogCatalogue::PromoteSpare(const std::string& name) {
  CatalogueRecord& first = by_name_.at(name).front();
  QCHECK(first.is_spare);
  first.is_spare = false;
  ++counts_[first.directory];
}

std::vector<LogDirectory*> LogCatalogue::KeepOnly(const std::string& name,
                                                  const LogDirectory* chosen) {
  const CatalogueRecord* const placed = Placed(name);
  const CatalogueRecord* const found = In(name, chosen);
  QCHECK(placed != nullptr);
  QCHECK(found != nullptr);
  CatalogueRecord kept = *found;
  kept.is_spare = false;
  kept.state = placed->state;
  --counts_[placed->directory];
  ++counts_[chosen];
  std::vector<LogDirectory*> others;
  for (const CatalogueRecord& record : by_name_.at(name)) {
    if (record.directory != chosen) others.push_back(record.directory);
  }
  by_name_.at(name).assign(1, kept);
  return others;
}

void LogCatalogue::Park(const TopicPartition& partition, CatalogueRecord record, bool is_newest) {
  QCHECK(record.state != State::kFound && record.state != State::kOpen);
  const std::pair key(record.state, partition);
  parked_.emplace_hint(is_newest ? parked_.lower_bound(key) : parked_.upper_bound(key), key,
                       std::move(record));
}

std::vector<CatalogueRecord> LogCatalogue::Parked(State state,
                                                  const TopicPartition& partition) const {
  std::vector<CatalogueRecord> records;
  for (auto [it, end] = parked_.equal_range({state, partition}); it != end; ++it) {
    records.push_back(it->second);
  }
  return records;
}

std::vector<std::pair<TopicPartition, CatalogueRecord>> LogCatalogue::AllParked(State state) const {
  std::vector<std::pair<TopicPartition, CatalogueRecord>> records;
  for (const auto& [key, record] : parked_) {
    if (key.first == state) records.emplace_back(key.second, record);
  }
  return records;
}

bool LogCatalogue::HasParked(State state) const {
  const auto first = parked_.lower_bound({state, {Uuid(), PartitionIndex(-1)}});
  return first != parked_.end() && first->first.first == state;
}

bool LogCatalogue::Unpark(State state, const TopicPartition& partition,
                          const LogDirectory* directory) {
  const auto [begin, end] = parked_.equal_range({state, partition});
  const auto found = std::find_if(begin, end, [directory](const auto& entry) {
    return directory == nullptr || entry.second.directory == directory;
  });
  if (found == end) return false;
  parked_.erase(found, directory == nullptr ? end : std::next(found));
  return true;
}

}  // namespace quorate
