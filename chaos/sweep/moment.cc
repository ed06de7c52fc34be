#include "chaos/sweep/moment.h"

#include <algorithm>
#include <iterator>

#include "absl/strings/str_format.h"

namespace quorate::chaos {

using kafka::ApiKey;
using kafka::KafkaError;

namespace {

// What a failure is called, and how a report describes it.
struct FailureName {
  std::string_view word;
  std::string_view text;
};

constexpr FailureName kFailureNames[] = {
    {"kill", "killed before the response came"},
    {"kill-before", "killed before the request arrived"},
    {"lose", "the response was lost"},
    {"refuse", "refused with "},
    {"lose-tail", "acknowledged by a leader that died before replication"},
    {"reject", "rejected with "},
    {"delay-kill", "killed while the write was delayed"},
    {"long-delay", "killed after its writes had been delayed for 40 s"},
    {"kill-during", "killed while processing"},
    {"terminate", "shut down by SIGTERM"},
    {"zombie", "paused while a second instance took over"},
    {"rebalance", "the group rebalanced"},
    {"scale-out", "a second instance joined and left"},
    {"slow-partition", "killed while one partition refused writes"},
    {"keep-refusing", "refused repeatedly with "},
    {"outage", "the response was lost, and the cluster was unreachable"},
    {"slow-restart", "killed, and restarted while committed offsets were unavailable"},
    {"fence", "its transactional producer was fenced"},
    {"reject-partition", "one partition was rejected with "},
    {"disconnect", "the connection closed before the request"},
    {"poison", "an unusual input arrived"}};
static_assert(std::size(kFailureNames) == static_cast<size_t>(Mishap::kPoison) + 1);

}  // namespace

bool LastsForOutageTime(Mishap mishap) {
  return mishap == Mishap::kKeepRefusing || mishap == Mishap::kOutage ||
         mishap == Mishap::kSlowRestart;
}

std::string_view WordFor(Mishap mishap) { return kFailureNames[static_cast<size_t>(mishap)].word; }

std::optional<Mishap> MishapNamed(std::string_view word) {
  const auto* const found = std::ranges::find(kFailureNames, word, &FailureName::word);
  if (found == std::end(kFailureNames)) return std::nullopt;
  return static_cast<Mishap>(found - std::begin(kFailureNames));
}

std::string TextOf(Mishap mishap, ApiKey api, bool uses_consumer_protocol) {
  std::string text(kFailureNames[static_cast<size_t>(mishap)].text);
  if (mishap == Mishap::kReject || mishap == Mishap::kRejectPartition)
    text += kafka::Name(PermanentError(api, uses_consumer_protocol));
  if (mishap == Mishap::kRefuse || mishap == Mishap::kKeepRefusing)
    text += kafka::Name(UsualError(api));
  return text;
}

KafkaError PermanentError(ApiKey api, bool uses_consumer_protocol) {
  if (api == ApiKey::kOffsetCommit && uses_consumer_protocol) return KafkaError::kUnknownMemberId;
  if (api == ApiKey::kProduce) return KafkaError::kInvalidRecord;
  return api == ApiKey::kOffsetCommit ? KafkaError::kRebalanceInProgress
                                      : KafkaError::kIllegalGeneration;
}

KafkaError UsualError(ApiKey api) {
  switch (api) {
    case ApiKey::kProduce:
    case ApiKey::kFetch:
    case ApiKey::kListOffsets:
    case ApiKey::kOffsetForLeaderEpoch:
    case ApiKey::kDeleteRecords:
      return KafkaError::kNotLeaderOrFollower;
    case ApiKey::kFindCoordinator:
      return KafkaError::kCoordinatorNotAvailable;
    case ApiKey::kInitProducerId:
    case ApiKey::kOffsetFetch:
      return KafkaError::kCoordinatorLoadInProgress;
    case ApiKey::kAddPartitionsToTxn:
      return KafkaError::kConcurrentTransactions;
    case ApiKey::kSyncGroup:
      return KafkaError::kRebalanceInProgress;
    case ApiKey::kShareFetch:
    case ApiKey::kShareAcknowledge:
      return KafkaError::kShareSessionNotFound;
    case ApiKey::kConsumerGroupHeartbeat:
    case ApiKey::kShareGroupHeartbeat:
    case ApiKey::kStreamsGroupHeartbeat:
    case ApiKey::kJoinGroup:
    case ApiKey::kLeaveGroup:
    case ApiKey::kOffsetCommit:
    case ApiKey::kAddOffsetsToTxn:
    case ApiKey::kTxnOffsetCommit:
    case ApiKey::kEndTxn:
      return KafkaError::kNotCoordinator;
    default:
      return KafkaError::kRequestTimedOut;
  }
}

bool IsRead(ApiKey api) { return api == ApiKey::kFetch || api == ApiKey::kShareFetch; }

bool IsWork(ApiKey api) {
  return IsRead(api) || api == ApiKey::kProduce || api == ApiKey::kOffsetCommit ||
         api == ApiKey::kShareAcknowledge || api == ApiKey::kTxnOffsetCommit ||
         api == ApiKey::kEndTxn;
}

std::string Moment::kind() const {
  // No topic has one of these in its name.
  return name().substr(
      0, std::min({name().find_first_of(":#/"), name().find(" after "), name().find(" (")}));
}

std::string Moment::request() const {
  if (origin == Origin::kKafka) return std::string(kafka::ApiFor(api).name);
  return origin == Origin::kInput ? "input" : "dependency";
}

std::string Moment::Describe(Mishap mishap, bool uses_consumer_protocol) const {
  if (origin == Origin::kInput) return "killed after it had accepted the input";
  if (origin == Origin::kDependency && mishap == Mishap::kOutage)
    return "the dependency was unreachable";
  return TextOf(mishap, api, uses_consumer_protocol);
}

std::vector<Mishap> Moment::mishaps() const {
  if (!planned.empty()) return planned;
  if (origin == Origin::kInput) return {Mishap::kKill};
  if (origin == Origin::kDependency) return {Mishap::kKill, Mishap::kLose, Mishap::kDisconnect};
  if (!answered) return {Mishap::kKillBefore, Mishap::kRefuse};
  if (leader_only)
    return {Mishap::kKill, Mishap::kKillBefore, Mishap::kLose, Mishap::kRefuse, Mishap::kLoseTail};
  // No broker responds with an error and keeps the records locked.
  if (api == ApiKey::kShareFetch) return {Mishap::kKill, Mishap::kLose};
  if (api == ApiKey::kProduce || api == ApiKey::kOffsetCommit || api == ApiKey::kEndTxn ||
      api == ApiKey::kShareAcknowledge)
    return {Mishap::kKill, Mishap::kKillBefore, Mishap::kLose, Mishap::kRefuse};
  return {Mishap::kKill, Mishap::kLose, Mishap::kRefuse};
}

bool UsesConsumerProtocol(const std::vector<Moment>& moments) {
  return std::ranges::any_of(moments, [](const Moment& one) {
    return one.Is(ApiKey::kConsumerGroupHeartbeat) || one.Is(ApiKey::kStreamsGroupHeartbeat);
  });
}

std::string Aim::ToString() const { return absl::StrFormat("%s, %s", moment, WordFor(mishap)); }

}  // namespace quorate::chaos
