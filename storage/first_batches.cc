#include "storage/first_batches.h"

#include <algorithm>

#include "storage/records/sequence.h"

namespace quorate {
namespace {

// More than any client has under way for one partition.
constexpr size_t kMostSequences = 16;

}  // namespace

bool FirstBatches::Take(const RecordBatchView& batch, uint64_t connection) {
  const int32_t sequence = batch.base_sequence();
  const auto known = refused_.find(batch.producer_id());
  if (known != refused_.end() && known->second.epoch == batch.producer_epoch() &&
      known->second.connection == connection) {
    const std::vector<int32_t>& sequences = known->second.sequences;
    const auto before = std::find(sequences.begin(), sequences.end(), sequence);
    const bool first = std::all_of(before, sequences.end(), [sequence](int32_t later) {
      return IsAtOrBehind(sequence, later);
    });
    if (before != sequences.end() && first) {
      refused_.erase(known);
      return true;
    }
  }
  NoteRefused(batch.producer_id(), batch.producer_epoch(), sequence, connection);
  return false;
}

void FirstBatches::NoteRefused(ProducerId id, ProducerEpoch epoch, int32_t sequence,
                               uint64_t connection) {
  if (refused_.size() >= kMostProducers && !refused_.contains(id)) {
    refused_.erase(refused_.begin());  // the oldest id
  }
  Refused& refused = refused_[id];
  if (refused.epoch != epoch || refused.connection != connection) refused = {epoch, connection, {}};
  std::erase(refused.sequences, sequence);
  if (refused.sequences.size() == kMostSequences)
    refused.sequences.erase(refused.sequences.begin());
  refused.sequences.push_back(sequence);
}

}  // namespace quorate
