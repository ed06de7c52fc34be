#include "sim/checkers/replica_checker.h"

#include <algorithm>
#include <map>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "storage/records/record_batch.h"
#include "storage/records/record_iterator.h"

namespace quorate::sim {
namespace {

// Base offset of the batch that holds byte `at`; -1 if none can be told.
int64_t BatchAt(std::string_view bytes, size_t at) {
  size_t position = 0;
  while (position < bytes.size()) {
    const auto batch = RecordBatchView::Parse(bytes.substr(position));
    if (!batch.ok()) return -1;
    if (at < position + static_cast<size_t>(batch->size_bytes())) {
      return batch->base_offset().value();
    }
    position += static_cast<size_t>(batch->size_bytes());
  }
  return -1;
}

// Batches that begin at `offset` or behind it.
std::string_view From(std::string_view bytes, int64_t offset) {
  while (!bytes.empty()) {
    const auto batch = RecordBatchView::Parse(bytes);
    if (!batch.ok() || batch->base_offset().value() >= offset) break;
    bytes.remove_prefix(static_cast<size_t>(batch->size_bytes()));
  }
  return bytes;
}

// What committed records leave of each key.
std::map<std::string, std::string> LastValues(const ReplicaBytes& replica) {
  std::map<std::string, std::string> values;
  for (std::string_view bytes = replica.bytes; !bytes.empty();) {
    const auto batch = RecordBatchView::Parse(bytes);
    if (!batch.ok()) break;
    bytes.remove_prefix(static_cast<size_t>(batch->size_bytes()));
    const bool gone =
        batch->is_control() ||
        std::any_of(replica.aborted.begin(), replica.aborted.end(), [&](const auto& transaction) {
          return batch->is_transactional() && transaction.producer_id == batch->producer_id() &&
                 transaction.first_offset <= batch->base_offset() &&
                 batch->base_offset() < transaction.last_offset;
        });
    auto records = RecordIterator::Open(*batch);
    while (!gone && records.ok()) {
      const auto record = records->Next();
      if (!record.ok() || !record->has_value()) break;
      values.erase(std::string((*record)->key.value_or("")));
      if (!(*record)->value.has_value()) continue;
      values.emplace((*record)->key.value_or(""), *(*record)->value);
    }
  }
  return values;
}

void CheckMeaning(const PartitionName& partition, const ReplicaBytes& one,
                  const ReplicaBytes& other, Verdict& verdict) {
  const std::map<std::string, std::string> a = LastValues(one);
  const std::map<std::string, std::string> b = LastValues(other);
  if (a == b) return;
  const auto differs = [](const auto& these, const auto& those) {
    return std::find_if(these.begin(), these.end(), [&those](const auto& entry) {
      const auto it = those.find(entry.first);
      return it == those.end() || it->second != entry.second;
    });
  };
  const auto it = differs(a, b);
  const std::string key = it != a.end() ? it->first : differs(b, a)->first;
  verdict.Add("replicas",
              absl::StrFormat("%s: key %s ends with another value on node %d than on node %d",
                              partition.ToString(), absl::CHexEscape(key), one.node, other.node),
              {partition, -1, other.node});
}

}  // namespace

void CheckReplicas(const PartitionName& partition, const std::vector<ReplicaBytes>& replicas,
                   Verdict& verdict) {
  int64_t gaps_to = 0;
  int64_t common = 0;  // from here on, all have every batch
  for (const ReplicaBytes& replica : replicas) {
    gaps_to = std::max(gaps_to, replica.gaps_to);
    common = std::max({common, replica.gaps_to, replica.start});
  }
  for (size_t i = 1; i < replicas.size(); ++i) {
    if (gaps_to > 0) CheckMeaning(partition, replicas[0], replicas[i], verdict);
    const std::string_view a = From(replicas[0].bytes, common);
    const std::string_view b = From(replicas[i].bytes, common);
    if (a == b) continue;
    const size_t length = std::min(a.size(), b.size());
    const size_t at = static_cast<size_t>(
        std::mismatch(a.begin(), a.begin() + static_cast<ptrdiff_t>(length), b.begin()).first -
        a.begin());
    verdict.Add("replicas",
                absl::StrFormat("%s: nodes %d and %d differ at byte %d (sizes %d and %d), in the "
                                "batches at offsets %d and %d",
                                partition.ToString(), replicas[0].node, replicas[i].node, at,
                                a.size(), b.size(), BatchAt(a, at), BatchAt(b, at)),
                {partition, BatchAt(b, at), replicas[i].node});
  }
}

}  // namespace quorate::sim
