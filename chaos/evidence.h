// chaos/evidence.h
//
// What a witness (witness.h) remembers of clients, and what is found in the logs afterwards: all
// that a verdict rests on.
//
// Values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "base/clock.h"

namespace quorate::chaos {

struct Client {
  std::string id;
  std::string host;
  std::string software;  // as the library names itself; empty if it does not
  std::string version;
  std::string service = {};  // empty unless the application has several
  auto operator<=>(const Client&) const = default;
  std::string ToString() const;  // "billing-1 (apache-kafka-java 4.3.1, 10.0.0.7)"
};

using PartitionKey = std::pair<std::string, int32_t>;  // topic and number

// One time that a record was sent.
struct Sending {
  uint64_t copy = 0;  // hash of what is then in the log, by its own time (record_hash.h)
  // Id, and epoch and sequence number, of an idempotent producer, whose library gives the same ones
  // to what it sends again. Others have ids below 0, another one each time that the program was
  // killed or has exited, and no number.
  int64_t producer = -1;
  int64_t number = -1;
  int64_t offset = -1;  // as the client was told; -1: it did not learn that the record is written
  MonoTime at;
  MonoTime ended = MonoTime::Max();  // by an answer or with the connection; Max: it is under way
  int32_t client = 0;                // in Evidence::clients
  int16_t acks = 0;
  bool transactional = false;
  bool rejected = false;  // the response had an error

  bool idempotent() const { return producer >= 0; }
  bool acknowledged() const { return offset >= 0; }
};

// What was sent to a partition with the same key, value and headers.
struct SentRecord {
  uint64_t key = 0;                          // hash of the key alone; 0: it has none
  absl::InlinedVector<Sending, 1> sendings;  // in their order, one at least
};

// What a member of a consumer group had committed.
struct Commit {
  int64_t next = 0;  // all below is done
  int32_t client = 0;
  MonoTime at;
};

struct Owner {
  int32_t client = 0;
  MonoTime from;
};

struct GroupEvidence {
  std::set<int32_t> clients;
  std::map<PartitionKey, int64_t> begun;                // where it read first
  std::map<PartitionKey, std::vector<Commit>> commits;  // accepted, each further than those before
  // Who read a partition from when on, in this order.
  std::map<PartitionKey, std::vector<Owner>> owners;
  // What was read again, as the offset that came next had gone: from the first up to the second.
  std::map<PartitionKey, std::pair<int64_t, int64_t>> rewound;
  // When clients asked to be members, again after each time that partitions were given anew.
  std::map<int32_t, std::vector<MonoTime>> joins;
  // When clients left by themselves, and came back: they had not asked for records for too long.
  std::map<int32_t, std::vector<MonoTime>> dropouts;
  bool in_transactions = false;  // offsets were committed in transactions
  bool without_member = false;   // and did not say by which member, so that an old one passes too
  // A share group commits no offsets. For each record that a member got, by offset, it has the
  // request that accepted or rejected the record since its last delivery, if there was one.
  bool is_share = false;
  std::map<PartitionKey, std::map<int64_t, std::optional<Commit>>> deliveries;

  // Returns that request, or null.
  const Commit* AcknowledgementOf(const PartitionKey& partition, int64_t offset) const {
    const auto records = deliveries.find(partition);
    if (records == deliveries.end()) return nullptr;
    const auto record = records->second.find(offset);
    if (record == records->second.end()) return nullptr;
    const std::optional<Commit>& acknowledgement = record->second;
    return acknowledgement ? &*acknowledgement : nullptr;
  }
};

// What all clients did in one second.
struct Second {
  int64_t written = 0;  // records that were acknowledged
  int64_t read = 0;     // records that were handed out
  Micros slowest{0};    // answer to a write
};

// Records that a reader went past without having got them.
struct Jump {
  std::string reader;  // a group, or the id of a client without one
  PartitionKey partition;
  int64_t from = 0;
  int64_t to = 0;  // exclusive
  int32_t client = 0;
  bool out_of_range = false;  // the broker had said that there is nothing at `from`
  MonoTime at;
};

// What was written without asking for an answer (acks=0): nobody promised to keep it.
struct Unanswered {
  std::set<int32_t> clients;
  int64_t records = 0;
};

// How `quorate chaos run` names it among failures that it killed the program.
inline constexpr char kProgramKilled[] = "kill the program";
// Told like a failure, but none: what the next process writes is no retry of the producer.
inline constexpr char kProgramExited[] = "the program exited";

// Something that was broken, again and again up to `until`.
struct Failure {
  MonoTime at;
  std::string what;
  MonoTime until = at;
  int64_t times = 1;
  bool changes_address = false;  // of a broker
};

struct Evidence {
  std::vector<Client> clients;
  std::map<PartitionKey, std::unordered_map<uint64_t, SentRecord>> sent;  // by HashOfContent
  std::map<std::string, Unanswered> unanswered;                           // by topic
  // Brokers put their own time in place of records' (message.timestamp.type=LogAppendTime).
  std::set<PartitionKey> broker_times;
  std::vector<Jump> jumps;
  std::map<PartitionKey, int64_t> fetched;       // the offset after the last one that a client got
  std::map<PartitionKey, MonoTime> end_lookups;  // when a client last asked for the latest offset
  std::map<PartitionKey, MonoTime> first_end_lookups;
  std::set<PartitionKey> start_lookups;  // a client has asked for the earliest offset
  std::set<std::string> transactional_ids;
  std::map<std::string, int32_t> transactional_clients;  // the last that wrote with each of those
  bool has_consumers = false;
  std::vector<Failure> failures;  // in their order
  std::map<std::string, GroupEvidence> groups;
  MonoTime begin;                // of the first second; nothing happened before it
  std::vector<Second> timeline;  // one for each second
  int64_t forgotten = 0;         // records that were not remembered, as there were too many
  int64_t deleted = 0;           // and those of topics that were deleted
};

// A partition as readers of committed records see it.
struct FinalLog {
  int64_t start = 0;
  bool has_gaps = false;      // compacted: records may have gone
  bool is_compacted = false;  // by its cleanup.policy
  // Behind it a transaction is open, and readers of committed records see nothing yet.
  int64_t end = INT64_MAX;
  std::unordered_map<uint64_t, int32_t> records;  // how often each is there, by HashOf
  std::vector<int64_t> offsets;                   // of these, rising
};
using FinalLogs = std::map<PartitionKey, FinalLog>;

}  // namespace quorate::chaos
