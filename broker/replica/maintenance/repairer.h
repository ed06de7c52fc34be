// broker/replica/maintenance/repairer.h
//
// Repairer overwrites corrupt batches with those of another replica: on a follower with the
// leader's, on a leader with those of any follower that has them committed. Leaders and ISRs do not
// change. Scrubs and verified reads both use it.
//
//   read the place from the disk -> still corrupt -> ask one replica after the other -> Mend
//                 ^----------------------- pause <--------- none could help
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "base/ids.h"
#include "broker/replica/maintenance/producer_recovery.h"
#include "metadata/metadata_image.h"
#include "storage/scrub.h"

namespace quorate {

// The repairs of one broker.
class Repairer {
 public:
  // Each repair has a connection of its own.
  static constexpr size_t kMaxRepairs = 8;

  // OK: the place was repaired, is intact after all, or is gone. Else the corruption that stays.
  using Done = absl::AnyInvocable<void(const absl::Status&)>;

  explicit Repairer(const PartitionEnv& env);
  ~Repairer();

  // Begins to repair `place`, where a read failed with `why`. `done` runs later, unless Stop comes
  // first. Returns false, and does nothing, if the partition is being repaired or kMaxRepairs are;
  // whoever meets the corruption again tries again.
  bool Start(const TopicPartition& id, const ScrubPlace& place, const absl::Status& why, Done done);
  // Ends the repair of a replica that goes offline or leaves, without waiting for its disk.
  void Cancel(const TopicPartition& id);
  // Ends all repairs, and starts no more.
  void Stop();

  // The repairs of producer state.
  ProducerRecovery& producers() { return producers_; }

  // Places since the broker's start.
  int64_t corrupt_places() const { return corrupt_places_; }
  int64_t repaired_places() const { return repaired_places_; }

 private:
  class Repair;

  // Counts and logs a place, unless it is the one that the partition had last.
  void NoteCorrupt(const TopicPartition& id, const ScrubPlace& place, const absl::Status& why);
  void NoteRepaired(const TopicPartition& id);

  const PartitionEnv& env_;
  ProducerRecovery producers_;
  bool is_stopped_ = false;
  std::map<TopicPartition, std::unique_ptr<Repair>> repairs_;
  std::map<TopicPartition, Offset> unrepaired_;
  int64_t corrupt_places_ = 0;
  int64_t repaired_places_ = 0;
};

}  // namespace quorate
