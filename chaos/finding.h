// chaos/finding.h
//
// Finding: what went wrong for a client, and what avoids it.
//
// Values.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "chaos/evidence.h"

namespace quorate::chaos {

// What avoids a finding; advice.h has it in the words of each library.
enum class Remedy {
  kNone,                  // the client's settings were right: it is its library, or the cluster
  kAllReplicas,           // acks=all
  kIdempotence,           // an idempotent producer
  kDeliveryTime,          // more time until a record counts as undelivered, and is sent anew
  kEarliest,              // begin at the earliest offset that is left
  kCommitLater,           // commit once the result is acknowledged
  kPollInterval,          // more time between two polls
  kRevocation,            // let go of partitions that others have got
  kOffsetsInTransaction,  // commit offsets and results together
  kGroupMetadata,         // and say which member that is, so that a former one is refused
  kRestart,               // go on after an error
  kRewind,                // after a transaction was aborted, read its inputs again
  kTakePart,              // read the inputs for a group, and write results, at all
  kCommitNext,            // commit the offset behind what is done, not its own
  kOwnPlace,              // of a program without a group: write its place down after the results
  kCheckDelivery,         // do not commit an input whose output was rejected
  kStoreFirst,            // commit to the external store before the offset
  kIdempotentStore,       // a second delivery must not add a second row
  kNoSeek,                // resume at the committed offset
  kAllOffsets,            // a transaction commits the offsets of all its inputs
  kNoReplay,              // do not process committed inputs again
  kSkipInput,             // an unusual input must not stop or cost the others
  kDeduplicate,           // the input topic itself has a record twice
  kAcceptLater,           // report success only once the input is durable
  kAcceptAgain,           // take inputs again after a failure
  kIdempotentInput,       // a repeated call must not add a second result
  kRetryCall,             // a failed call to a dependency must not skip the input
  kKeepInvariant,         // update state and offsets together
  kAcknowledgeLater,      // a share consumer acknowledges a record after its result is stored
  kNeverSent,             // the library has given up in an outage, or the application has
  kWatchWriter,           // the part that writes has ended, and the one that commits has not
  kFollowAddress,         // look a broker up again when its address fails
};

struct Finding {
  enum class Kind {
    kLost,         // acknowledged, and not in the log
    kDoubled,      // in the log more often than it was sent as new
    kSkipped,      // a reader went past records without having got them
    kUnprocessed,  // committed as done, without a result
    kRepeated,     // results of one input came twice
    kStopped,      // inputs wait, and nobody works on them
    kViolated,     // an invariant does not hold
  };
  Kind kind = Kind::kLost;
  int64_t records = 0;
  std::string topic;
  Client client;
  std::string reader;    // the group, for kSkipped and those of work
  std::string beside;    // the failure that it came of; empty if none is known
  std::string example;   // one of the records, of work: "orders-3 offset 17 (key 42)"
  MonoTime at;           // of the first
  int64_t left_out = 0;  // records of kRepeated that were read again as an offset had gone
  Remedy remedy = Remedy::kNone;
  std::string advice;    // the remedy, in the words of the client's library
  bool is_note = false;  // it may be as it was meant

  bool settings_were_right() const { return remedy == Remedy::kNone; }
  std::string ToString() const;  // a sentence
};

inline constexpr std::array kFindingKinds = {Finding::Kind::kLost,     Finding::Kind::kDoubled,
                                             Finding::Kind::kSkipped,  Finding::Kind::kUnprocessed,
                                             Finding::Kind::kRepeated, Finding::Kind::kStopped,
                                             Finding::Kind::kViolated};

// The name of a kind in reports: "lost".
const char* KindName(Finding::Kind kind);

// What was broken at that time or shortly before; empty if nothing was.
std::string FailureBeside(const Evidence& evidence, MonoTime at);

// Puts what belongs together into one finding.
class Findings {
 public:
  // `evidence` outlives it.
  explicit Findings(const Evidence& evidence) : evidence_(evidence) {}

  struct Case {
    Finding::Kind kind;
    std::string topic;
    int32_t client = 0;  // -1: nobody is known
    std::string reader = {};
    Remedy remedy = Remedy::kNone;
    bool is_note = false;
    auto operator<=>(const Case&) const = default;
  };
  // `beside`: the failure that it came of, if that is not the one beside `at`; "": none did it.
  void Add(const Case& found, MonoTime at, int64_t records = 1,
           std::optional<std::string> beside = std::nullopt, const std::string& example = "");
  // A result came again after its reader was sent back. Only findings of the same kind tell of it.
  void LeaveOut(const std::string& topic, const std::string& reader) {
    ++left_out_[{topic, reader}];
  }

  // Records of a topic that were found lost.
  int64_t LostOf(const std::string& topic) const;

  // With the failure beside each, and its advice; the earliest first.
  std::vector<Finding> Take();

 private:
  const Evidence& evidence_;
  std::map<Case, Finding> found_;
  std::set<Case> explained_;  // those with their own failure beside them
  std::map<std::pair<std::string, std::string>, int64_t> left_out_;  // by topic and reader
};

}  // namespace quorate::chaos
