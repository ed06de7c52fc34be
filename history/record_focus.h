// history/record_focus.h
//
// RecordFocus says which records of the metadata log shape a part of the state. Replaying these
// alone gives that part as replaying all would, but in a fraction of the time: the other parts of
// the image are missing or incomplete.
//
// Thread-compatible; does no I/O.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "absl/container/flat_hash_set.h"
#include "base/ids.h"
#include "base/uuid.h"
#include "history/record_subject.h"
#include "history/state_path.h"
#include "metadata/metadata_image.h"

namespace quorate {

class RecordFocus {
 public:
  // Takes nothing until Add.
  RecordFocus() = default;
  explicit RecordFocus(const StatePath& path);
  // What lists show: all there is, but of partitions only how many a topic has.
  static RecordFocus OnLists();

  // From now on also takes what shapes the things that `record` speaks of.
  void Add(std::string_view record);
  // The same for a partition, and for all brokers.
  void AddPartition(const TopicPartition& partition);
  void AddBrokers() { brokers_ = true; }

  // Whether `record` shapes the part. Records have to be asked about in the order of the log (a
  // snapshot's first), each once: topics are recognised by the ids that earlier records gave them.
  bool Takes(std::string_view record);

  // False only if Takes is false for each record whose bytes are in `bytes`, which may be whole
  // batches: a quick look that spares taking them apart.
  bool MayTakeFrom(std::string_view bytes) const;

 private:
  enum class Changes { kAll, kNoted, kNone };

  bool TakesTopic(std::string_view record);
  bool TakesConfig(std::string_view record) const;

  bool TakesChange(const RecordSubject& subject) const;

  bool everything_ = false;
  bool brokers_ = false;
  bool every_topic_ = false;
  bool partitions_ = true;           // of the topics that are taken
  Changes changes_ = Changes::kAll;  // of these partitions; kNoted: by the next two
  std::optional<PartitionIndex> partition_;
  absl::flat_hash_set<TopicPartition> noted_;
  bool every_config_ = false;
  bool broker_configs_ = false;
  bool group_configs_ = false;
  bool producer_ids_ = false;
  bool entries_ = false;                      // of flat kinds
  std::set<std::string, std::less<>> names_;  // of topics, with what is set on them
  absl::flat_hash_set<Uuid> ids_;             // of topics
};

// Whether `record`, which the focus on `path` takes, speaks of `path` itself or of what lies in it,
// and is not only needed to follow it. Pure.
bool SpeaksOf(std::string_view record, const StatePath& path);

}  // namespace quorate
