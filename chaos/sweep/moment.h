// chaos/sweep/moment.h
//
// A moment is a request of a program that has an effect, named by what it carries: "write
// invoices:17", "commit orders:17", "end-txn after orders:17". A try has one mishap happen at one
// moment: "commit orders:17, kill".
//
// Values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "proto/kafka/api.h"
#include "proto/kafka/error.h"

namespace quorate::chaos {

enum class Mishap {
  kKill,             // the request is done, and the program is killed before it hears that
  kKillBefore,       // the program is killed, and the request never arrives
  kLose,             // the request is done, and the connection ends in place of the answer
  kRefuse,           // the request is refused with UsualError
  kLoseTail,         // a write with acks=1 is acknowledged and lost, as when its leader dies
  kReject,           // a write or a commit gets PermanentError
  kDelayKill,        // writes are held back past the next automatic commit; then a kill
  kLongDelay,        // writes are held back for kLongDelayTime; then a kill
  kKillDuring,       // a kill while the program processes what it has read
  kTerminate,        // SIGTERM
  kZombie,           // the program is paused, a second instance takes over, and the first resumes
  kRebalance,        // the group rebalances, and the partitions come back
  kScaleOut,         // a second instance joins the running one, and leaves
  kSlowPartition,    // one partition refuses writes past the next automatic commit; then a kill
  kKeepRefusing,     // kRefuse for kOutageTime
  kOutage,           // kLose, and then every connection closes for kOutageTime
  kSlowRestart,      // a kill, and then the committed offsets are unavailable for kOutageTime
  kFence,            // a transactional producer is fenced
  kRejectPartition,  // kReject, for only one partition of a write
  kDisconnect,       // the connection to a dependency closes, and the call never arrives
  kPoison,           // an unusual input
};

// Where an injection point is.
enum class Origin {
  kKafka,       // a request to the cluster
  kInput,       // the service has accepted an input of --input-command
  kDependency,  // a call to a dependency
};

// Longer than a request timeout of 30 s, and the automatic commit after it.
inline constexpr Micros kLongDelayTime = Millis(40'000);
// Longer than a few retries.
inline constexpr Micros kOutageTime = Millis(12'000);
bool LastsForOutageTime(Mishap mishap);

// As people type it: "kill-before".
std::string_view WordFor(Mishap mishap);
std::optional<Mishap> MishapNamed(std::string_view word);
// "killed before the answer came", "refused with NOT_COORDINATOR".
std::string TextOf(Mishap mishap, kafka::ApiKey api, bool uses_consumer_protocol = false);

// What brokers answer most often to such a request while they fail over.
kafka::KafkaError UsualError(kafka::ApiKey api);

// An error that libraries do not retry, and that leaves the client usable.
kafka::KafkaError PermanentError(kafka::ApiKey api, bool uses_consumer_protocol = false);

// Whether such requests fetch records.
bool IsRead(kafka::ApiKey api);

// Whether such requests read, write or commit, or end a transaction; the others prepare for that.
bool IsWork(kafka::ApiKey api);

// A request that was seen to have an effect.
struct Moment {
  // One for each thing that it carries; not empty. It goes by the first, and any of them finds it
  // in another run, where requests may be cut differently.
  std::vector<std::string> names;
  kafka::ApiKey api{};       // ShareAcknowledge also for the acknowledgements of a ShareFetch
  std::string client;        // id
  bool answered = true;      // the client waits for an answer
  int32_t round = 0;         // of inputs in which it came; 0: before the first input
  int64_t at_us = 0;         // since the run began
  bool leader_only = false;  // a write with acks=1
  // Set by AddResultTries.
  std::vector<Mishap> planned = {};  // in place of the usual mishaps
  int32_t backlog = 0;               // n: it is the nth request of its kind under a backlog
  Micros delay{0};                   // from the request to kKillDuring, kTerminate or kZombie
  Origin origin = Origin::kKafka;    // `api` means nothing for the others
  std::string service = {};          // empty unless there are several; the names then begin with it

  bool Is(kafka::ApiKey key) const { return origin == Origin::kKafka && api == key; }
  bool is_read() const { return origin == Origin::kKafka && IsRead(api); }
  bool is_work() const { return origin != Origin::kKafka || IsWork(api); }
  // "Produce", "input" or "dependency".
  std::string request() const;
  // What `mishap` does here; see TextOf.
  std::string Describe(Mishap mishap, bool uses_consumer_protocol = false) const;
  const std::string& name() const { return names.front(); }
  // Its name without what tells it from others of its kind: "write invoices", "end-txn".
  std::string kind() const;
  // Those that can happen here. Only a write or a commit is worth kKillBefore: what a program has
  // stored elsewhere is then ahead of the log.
  std::vector<Mishap> mishaps() const;
};

// Whether the application has joined a group by ConsumerGroupHeartbeat or StreamsGroupHeartbeat.
bool UsesConsumerProtocol(const std::vector<Moment>& moments);

struct Aim {
  std::string moment;
  Mishap mishap = Mishap::kKill;
  int32_t backlog = 0;  // as in Moment
  Micros delay{0};
  Origin origin = Origin::kKafka;

  std::string ToString() const;  // "commit orders:17, kill"
};

}  // namespace quorate::chaos
