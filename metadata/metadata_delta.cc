#include "metadata/metadata_delta.h"

#include <iterator>
#include <utility>

namespace quorate {

bool MetadataDelta::TouchesKind(int kind) const {
  const auto first = entries.lower_bound(EntryKey{kind, ""});
  return first != entries.end() && first->kind == kind;
}

void MetadataDelta::NoteTopicDeleted(const Uuid& id) {
  if (topics_created.erase(id) == 0) topics_deleted.insert(id);
  auto first = partitions.lower_bound({id, PartitionIndex(0)});
  auto last = first;
  while (last != partitions.end() && last->topic_id == id) ++last;
  partitions.erase(first, last);
}

void MetadataDelta::Append(MetadataDelta later) {
  brokers.merge(later.brokers);
  for (const Uuid& id : later.topics_deleted) NoteTopicDeleted(id);
  topics_created.merge(later.topics_created);
  if (partitions.size() < later.partitions.size()) partitions.swap(later.partitions);
  partitions.insert(later.partitions.begin(), later.partitions.end());
  configs.merge(later.configs);
  producer_ids |= later.producer_ids;
  entries.merge(later.entries);
  batches.insert(batches.end(), std::make_move_iterator(later.batches.begin()),
                 std::make_move_iterator(later.batches.end()));
}

void MetadataDelta::AppendChanges(MetadataDelta later) {
  later.batches.clear();
  Append(std::move(later));
}

}  // namespace quorate
