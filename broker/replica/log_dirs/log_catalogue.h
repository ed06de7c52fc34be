// broker/replica/log_dirs/log_catalogue.h
//
// LogCatalogue knows every log in the directories of a broker. Each has one record with one state:
//
//   found        <topic>-<n>  no replica has opened it
//   open         <topic>-<n>  it belongs to a replica; it has no files until its first record
//   moving       ...moving    an unfinished copy from another directory, as of the start
//   restorable   ...kept      its topic was deleted, and can be restored
//   quarantined  ...stray     as of the start; only the most advanced one is recorded
//
// The first two are in their place, and are looked up by name. The others are parked, and are
// looked up by topic id and partition.
//
// Invariant: of the logs with one name, at most one is no spare. Spares are found, never open.
//
// Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/inlined_vector.h"
#include "broker/replica/log_dirs/log_name.h"

namespace quorate {

class LogDirectory;

// One log on one disk.
struct CatalogueRecord {
  enum class State : uint8_t { kFound, kOpen, kMoving, kRestorable, kQuarantined };

  LogDirectory* directory = nullptr;  // only compared here
  State state = State::kFound;
  bool is_spare = false;            // kFound: another directory has a log with this name too
  bool was_closed_cleanly = false;  // kOpen: by a move, and it was not opened since
  bool is_wanted = false;           // kMoving: the move was not cancelled
  Uuid found_as = {};               // kFound: its topic id at the start; zero if unknown
  Uuid moved_in_as = {};   // in its place: its topic id, if no checkpoint had it at the start
  Uuid origin = {};        // kMoving: the directory that it leaves; kRestorable: where it was kept
  std::string name = {};   // kQuarantined: that of its directory
  Offset last_segment{0};  // kQuarantined
};

// The records of one broker. Pointers to records are valid until the next change.
class LogCatalogue {
 public:
  using State = CatalogueRecord::State;

  // --- Logs in their place ---

  // The record that is no spare; null if there is none.
  CatalogueRecord* Placed(const std::string& name);
  const CatalogueRecord* Placed(const std::string& name) const;
  LogDirectory* DirectoryOf(const std::string& name) const;
  // Also spares. Null if there is none.
  CatalogueRecord* In(const std::string& name, const LogDirectory* directory);
  bool IsFound(const std::string& name) const;
  // REQUIRES: nothing is placed under `name`; `state` is kFound or kOpen.
  CatalogueRecord& Place(const std::string& name, LogDirectory* directory, State state);
  // Spares stay. No effect if nothing is placed.
  void Unplace(const std::string& name);
  // Without spares, sorted.
  std::vector<std::string> FoundNames() const;
  // Whether `directory` has a log or a spare that no replica has opened.
  bool HasFound(const LogDirectory* directory) const;
  // Without spares.
  int64_t CountIn(const LogDirectory* directory) const;

  // Drops the logs in their place, the spares and the restorable logs of `directory`.
  void Forget(const LogDirectory* directory);

  void AddSpare(const std::string& name, LogDirectory* directory);
  std::vector<LogDirectory*> SparesOf(const std::string& name) const;
  bool HasSpares(const std::string& name) const { return !SparesOf(name).empty(); }
  // The first spare takes the place. REQUIRES: there is one, and nothing is placed.
  void PromoteSpare(const std::string& name);
  // Keeps only the log in `chosen`, and returns the directories of the others.
  // REQUIRES: something is placed, and `chosen` has a log with this name.
  std::vector<LogDirectory*> KeepOnly(const std::string& name, const LogDirectory* chosen);

  // --- Parked logs ---

  // A replica has several restorable logs if a disk was absent when its topic was restored.
  // `is_newest` puts this one first. REQUIRES: its state is none of a log in its place.
  void Park(const TopicPartition& partition, CatalogueRecord record, bool is_newest = false);
  std::vector<CatalogueRecord> Parked(State state, const TopicPartition& partition) const;
  // By partition.
  std::vector<std::pair<TopicPartition, CatalogueRecord>> AllParked(State state) const;
  bool HasParked(State state) const;
  // Null `directory`: in all of them. Returns whether there was a record.
  bool Unpark(State state, const TopicPartition& partition,
              const LogDirectory* directory = nullptr);

 private:
  absl::flat_hash_map<std::string, absl::InlinedVector<CatalogueRecord, 1>> by_name_;
  std::multimap<std::pair<State, TopicPartition>, CatalogueRecord> parked_;
  absl::flat_hash_map<const LogDirectory*, int64_t> counts_;
};

}  // namespace quorate
