// metadata/metadata_image.h
//
// MetadataImage is the state of the cluster at one index of the metadata log: brokers, topics with
// their partitions, configs, producer ids, entries of flat kinds. It is the state after all records
// before that index, and only Replay (replay.h) can build it.
//
// An image is a value whose copies share structure: copying one is O(1). The parts of a node share
// a std::shared_ptr<const MetadataImage>, which any thread may read. Pointers that the Find
// functions return are valid while the image lives.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "base/ids.h"
#include "base/persistent_map.h"
#include "base/uuid.h"
#include "metadata/state_hash.h"

namespace quorate {

// Broker ids, mostly three; no duplicates.
using ReplicaList = absl::InlinedVector<NodeId, 4>;

bool Contains(const ReplicaList& list, NodeId id);
std::vector<int32_t> NumbersOf(const ReplicaList& list);
// `list` without `id`, or without all of `ids`.
ReplicaList Without(const ReplicaList& list, NodeId id);
ReplicaList Without(const ReplicaList& list, const ReplicaList& ids);

// An address of a broker, from its registration.
struct BrokerListener {
  std::string name;  // "PLAINTEXT"
  std::string host;
  int32_t port = 0;
  std::string security_protocol;
  bool operator==(const BrokerListener&) const = default;
};

struct PartitionState;

// A broker's current registration. A broker that has stopped stays registered, fenced.
struct BrokerImage {
  NodeId id = kNoNode;
  Uuid incarnation;  // random id of the process
  BrokerEpoch epoch = kNoBrokerEpoch;
  std::vector<BrokerListener> listeners;  // for clients
  BrokerListener replication_listener;    // for followers' fetches
  std::string rack;                       // empty = none
  bool fenced = true;                     // clients do not see it, it leads nothing
  bool in_controlled_shutdown = false;    // leads nothing, joins no ISR
  // The log directories that this process uses. A directory that is absent, or has an old copy, is
  // not in the list.
  std::vector<Uuid> log_directories;
  // For each directory, the process that its note names, or zero; empty if none is known.
  std::vector<Uuid> noted_by;
  int32_t min_insync_replicas = 1;  // for topics without a dynamic min.insync.replicas
  // Those of log_directories that have failed under this process.
  std::vector<Uuid> failed_directories = {};

  // True if the broker may lead, and may join an ISR.
  bool IsActive() const { return !fenced && !in_controlled_shutdown; }
  bool HasFailed(const Uuid& directory) const;
  // True if the log directory of its replica of `partition` is there and works, or is unknown.
  bool HasDirectoryOf(const PartitionState& partition) const;
  const BrokerListener* FindListener(std::string_view name) const;
};

// A partition on its way to other brokers. Invariant: the lists are disjoint subsets of its
// replicas, and neither has them all.
struct PartitionMove {
  ReplicaList adding;    // they are being copied to, and may be in sync already
  ReplicaList removing;  // they leave when the move ends
  // For all moves with a speed together; 0: no limit of its own.
  int64_t bytes_per_second = 0;

  bool empty() const { return adding.empty() && removing.empty(); }
  bool operator==(const PartitionMove&) const = default;
};

// Why a replica that was in sync or eligible may not lead for now.
struct ReplicaExclusion {
  // Values as in pb::Recovery::Exclusion::Reason.
  enum class Reason {
    kUnreadable = 1,  // the process `incarnation` cannot use the log
    kWrongDisk = 2,   // the log is on the disk whose note names the process `incarnation`
  };
  NodeId broker = kNoNode;
  Reason reason = Reason::kUnreadable;
  Uuid incarnation;
  bool operator==(const ReplicaExclusion&) const = default;
};

// The leader epochs from `begin` up to, but not including, `end`.
struct LeaderEpochRange {
  LeaderEpoch begin{0};
  LeaderEpoch end{0};
  bool empty() const { return begin >= end; }
  bool operator==(const LeaderEpochRange&) const = default;
};

// What a partition remembers of failures; partition_recovery.h has the rules. Its first three
// fields are no part of the image's hash, so that a version without them accepts a stored image.
struct PartitionRecovery {
  LeaderEpoch unclean_epoch{0};  // of the last leader that was not proven complete; 0: none
  std::vector<ReplicaExclusion> exclusions;
  // Replicas that have not been in sync since that election. Kept only while brokers that cannot
  // quarantine may still register.
  ReplicaList diverged;
  // The candidates outside the ISR and the ELR, in two disjoint lists. Each held every committed
  // record. An unverified one may still do so; a damaged one is known to have a faulty disk.
  ReplicaList unverified;
  ReplicaList damaged;
  // The ISR is large enough, but its leader commits nothing until it has proposed an ISR itself.
  bool is_isr_unconfirmed = false;
  // Nothing was committed in this leader epoch or since. 0: there is no such epoch.
  LeaderEpoch first_idle_epoch{0};
  // The leader of epoch `end` committed a log that has no record of these epochs, nor of its own.
  LeaderEpochRange skipped_epochs;
  bool operator==(const PartitionRecovery&) const = default;
};

// Invariants: isr and elr are disjoint subsets of replicas; leader is in isr or kNoNode.
struct PartitionState {
  ReplicaList replicas;        // first = preferred leader
  ReplicaList isr;             // in-sync replicas, in the order of replicas
  ReplicaList elr;             // eligible leader replicas: safe to elect though out of the ISR
  ReplicaList last_known_elr;  // last resort, not safe
  NodeId leader = kNoNode;     // kNoNode = none
  LeaderEpoch leader_epoch{0};
  PartitionEpoch partition_epoch{0};
  bool leader_recovering = false;  // elected uncleanly, and has not reported its recovery yet
  // The log directory of each replica, in the order of `replicas`; zero: not known. Empty if none
  // is known.
  std::vector<Uuid> directories;
  PartitionMove move = {};
  PartitionRecovery recovery = {};

  // The replicas after the move, and those before it.
  ReplicaList Target() const { return Without(replicas, move.removing); }
  ReplicaList Original() const { return Without(replicas, move.adding); }
  // Replicas that are still coming do not count.
  size_t replication_factor() const { return replicas.size() - move.adding.size(); }
  // The log directory of the replica on `broker`; zero if unknown, or if it has no replica.
  Uuid DirectoryOf(NodeId broker) const;
  bool operator==(const PartitionState&) const = default;
};

struct TopicImage {
  Uuid id;
  std::string name;
  PersistentMap<PartitionIndex, PartitionState> partitions;  // 0 .. size - 1

  const PartitionState* FindPartition(PartitionIndex index) const { return partitions.Find(index); }
};

// Names a partition of the cluster.
struct TopicPartition {
  Uuid topic_id;
  PartitionIndex partition;
  auto operator<=>(const TopicPartition&) const = default;
  template <typename H>
  friend H AbslHashValue(H h, const TopicPartition& tp) {
    return H::combine(std::move(h), tp.topic_id, tp.partition);
  }
};

// Values as in pb::ConfigRecord::ResourceType and in Kafka's config requests.
enum class ConfigResourceType : int8_t { kUnknown = 0, kTopic = 2, kBroker = 4, kGroup = 32 };

struct ConfigResource {
  ConfigResourceType type = ConfigResourceType::kUnknown;
  std::string name;  // topic name, broker id or group id; empty = the default of that type
  auto operator<=>(const ConfigResource&) const = default;
};

// Keys set on one resource, with their values; never empty.
using ConfigMap = std::map<std::string, std::string, std::less<>>;

// An entry of a flat kind (kinds.h): the number of its record type, its name.
struct EntryKey {
  int kind = 0;
  std::string name;
  auto operator<=>(const EntryKey&) const = default;
};

// A rescue of the metadata (node/rescue/rescue.h) continues at the next multiple of so many
// indexes, and skips so many epochs of each partition: far more than the lost records can have
// used.
inline constexpr int64_t kIndexesSkippedByRescue = 1'000'000'000;
inline constexpr int32_t kEpochsSkippedByRescue = 1'000'000;

// Returns how often the metadata was rescued before `index`.
inline int32_t RescuesBefore(LogIndex index) {
  return static_cast<int32_t>(index.value() / kIndexesSkippedByRescue);
}

class MetadataImage {
 public:
  // The empty image, at index 0.
  MetadataImage() = default;

  // The image includes every record before this index (exclusive).
  LogIndex index() const { return index_; }
  // Term of the last batch in the image.
  Term term() const { return term_; }
  // Hash of the whole state, without index and term.
  const StateHash& hash() const { return hash_; }

  const PersistentMap<NodeId, BrokerImage>& brokers() const { return brokers_; }
  const BrokerImage* FindBroker(NodeId id) const { return brokers_.Find(id); }
  // True if the broker is registered and not fenced.
  bool IsUnfenced(NodeId id) const;

  const PersistentMap<Uuid, TopicImage>& topics() const { return topics_; }
  const PersistentMap<std::string, Uuid>& topic_ids() const { return topic_ids_; }  // by name
  const TopicImage* FindTopic(const Uuid& id) const { return topics_.Find(id); }
  const TopicImage* FindTopicByName(std::string_view name) const;
  const PartitionState* FindPartition(const Uuid& topic_id, PartitionIndex partition) const;
  const PartitionState* FindPartition(const TopicPartition& tp) const {
    return FindPartition(tp.topic_id, tp.partition);
  }
  // Number of partitions of all topics.
  int64_t partition_count() const { return partition_count_; }

  const PersistentMap<ConfigResource, ConfigMap>& configs() const { return configs_; }
  // The configs that are set on exactly this resource; nullptr if there are none.
  const ConfigMap* FindConfigs(ConfigResourceType type, std::string_view name) const;
  // The value set on exactly this resource; nullptr if it is not set.
  const std::string* FindConfig(ConfigResourceType type, std::string_view name,
                                std::string_view key) const;

  // The first producer id that is not allocated yet.
  ProducerId next_producer_id() const { return next_producer_id_; }
  // The entries of all flat kinds: the newest record of each, serialised. FindEntry (kinds.h) reads
  // one.
  const PersistentMap<EntryKey, std::string>& entries() const { return entries_; }

 private:
  friend class Replayer;  // replay.cc

  LogIndex index_{0};
  Term term_{0};
  StateHash hash_;
  PersistentMap<NodeId, BrokerImage> brokers_;
  PersistentMap<Uuid, TopicImage> topics_;
  PersistentMap<std::string, Uuid> topic_ids_;
  int64_t partition_count_ = 0;
  PersistentMap<ConfigResource, ConfigMap> configs_;
  ProducerId next_producer_id_{0};
  PersistentMap<EntryKey, std::string> entries_;
};

using ImagePtr = std::shared_ptr<const MetadataImage>;

}  // namespace quorate
