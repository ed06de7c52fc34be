// storage/first_batches.h
//
// FirstBatches decides when a log takes the first batch of a producer that it does not know and
// that does not begin at sequence 0. The log may have forgotten the producer: because its topic was
// created anew, because its records were deleted, or because it was silent for long. Or an earlier
// batch of the producer was refused, or sent to the previous leader, and has to be appended first:
//
//   batch 7 comes -> refused, noted       batch 7 comes again: nothing is before it -> taken
//                                    or   batch 5 comes -> refused, noted; 7 comes again -> refused
//
// Clients send refused batches again in their order, and none before all earlier ones are written
// or given up. So a batch that comes a second time is the first one, unless an earlier one was
// refused since. This rule holds for one connection only: on another connection, a copy may arrive
// that was sent before the refusal.
//
// The same rule tells a real gap in a known producer's sequences from batches that the client has
// reordered, which librdkafka can do after a leader change. OUT_OF_ORDER_SEQUENCE_NUMBER would make
// it raise its epoch, and write its unacknowledged batches of all partitions again.
//
// Thread-compatible: owned by a Log. Only memory: a batch whose refusal was forgotten is refused
// once more.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "base/ids.h"
#include "storage/records/record_batch.h"

namespace quorate {

class FirstBatches {
 public:
  static constexpr size_t kMostProducers = 10'000;

  // True if `batch`, which has a producer id and a sequence, is its producer's first batch for this
  // log. If false, the caller has to refuse the batch, which is noted here. `connection`: the one
  // by which the batch came.
  bool Take(const RecordBatchView& batch, uint64_t connection);

  // A batch that begins with `sequence` was refused for another reason.
  void NoteRefused(ProducerId id, ProducerEpoch epoch, int32_t sequence, uint64_t connection);

  // The log knows the producer from now on.
  void Forget(ProducerId id) { refused_.erase(id); }

  bool empty() const { return refused_.empty(); }
  void Clear() { refused_.clear(); }

 private:
  // First sequences of one producer's refused batches by its last connection, the latest refusal
  // last.
  struct Refused {
    ProducerEpoch epoch = kNoProducerEpoch;
    uint64_t connection = 0;
    std::vector<int32_t> sequences;
  };

  std::map<ProducerId, Refused> refused_;
};

}  // namespace quorate
