#include "chaos/work.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "chaos/loss_causes.h"
#include "chaos/record_hash.h"
#include "chaos/results/hops.h"
#include "chaos/skipped_records.h"

namespace quorate::chaos {
namespace {

using Kind = Finding::Kind;

// A member hears with its next heartbeat that it has lost a partition.
constexpr Micros kHeardOfIt = std::chrono::seconds(5);
// An input may be committed so long before its result is sent.
constexpr Micros kLastBatch = std::chrono::seconds(2);
// Longer than a commit timer, and than the outages of a sweep.
constexpr Micros kLongWithoutWrites = std::chrono::seconds(15);

// What is known of one input's records in the topic of results.
struct Writes {
  const Sending* first = nullptr;
  const Sending* last = nullptr;
  MonoTime last_begun;      // the first attempt of `last`, which its library may have retried
  bool has_failed = false;  // one of them had no answer, or an error
};

class WorkJudge {
 public:
  WorkJudge(const Evidence& evidence, const FinalLogs& logs, const Work& work, Findings* findings)
      : evidence_(evidence), work_(work), findings_(*findings), hops_(evidence, logs) {
    const std::vector<std::string> topics = TopicsOf(work.results);
    const auto is_result = [&topics](const std::string& topic) {
      return std::find(topics.begin(), topics.end(), topic) != topics.end();
    };
    std::set<int32_t> writing;
    for (const auto& [topic, unanswered] : evidence.unanswered) {
      if (!is_result(topic)) continue;
      unanswered_ = true;
      writing.insert(unanswered.clients.begin(), unanswered.clients.end());
    }
    for (const auto& [partition, records] : evidence.sent) {
      if (!is_result(partition.first)) continue;
      for (const auto& [hash, sent] : records) {
        for (const Sending& one : sent.sendings) writing.insert(one.client);
        for (const Sending& one : sent.sendings) by_copy_[{partition.second, one.copy}] = &sent;
        const Sending& last = sent.sendings.back();
        last_write_ = std::max(last_write_, last.at);
        if (last.rejected) rejections_.insert(last.ended);
        by_copy_[{partition.second, HashOfCopy(hash, kNoTimestamp)}] = &sent;
        if (work.by_key && sent.key != 0) by_name_[sent.key].push_back(&sent);
      }
    }
    for (const WorkItem& item : work.items) {
      by_input_[{item.input, item.offset}] = &item;
      if (item.lacks_results())
        last_lacking_[item.input] = std::max(last_lacking_[item.input], item.offset);
    }
    if (!work.by_key) {
      for (const std::string& topic : topics) lost_ += findings->LostOf(topic);
    }
    if (!writing.empty()) writer_ = *writing.begin();
    for (const int32_t client : writing) {
      writers_.insert(evidence.clients[static_cast<size_t>(client)].id);
    }
  }

  void Run() {
    // Where nobody connected at all, nobody was judged.
    if (evidence_.clients.empty()) return;
    if (!work_.refusal.empty()) {
      findings_.Add({Kind::kStopped, work_.results, -1, "", Remedy::kAcceptAgain}, evidence_.begin,
                    1, "", work_.refusal);
    }
    // While records are pending, the invariant cannot hold yet.
    if (!work_.violation.empty() && !JudgePending()) {
      findings_.Add({Kind::kViolated, work_.results, -1, "", Remedy::kKeepInvariant,
                     IsViolationExcused(evidence_, work_)},
                    evidence_.begin, 1, "", work_.violation);
    }
    for (const WorkItem& item : work_.items) {
      FindGroup(item.offset < 0 ? "" : item.input.first);
      if (work_.results.empty()) {
        JudgeUnread(item);
      } else if (!item.lacks_results()) {
        JudgeSurplus(item);
      } else if (!JudgeInLaterStage(item)) {
        JudgeLack(item);
      }
    }
  }

 private:
  void JudgeSurplus(const WorkItem& item) {
    if (item.expected == 0) {
      findings_.Add(CaseOf(Kind::kViolated, writer_, Remedy::kKeepInvariant), evidence_.begin, 1,
                    "",
                    absl::StrFormat("%s has an output for %s, which has none without faults",
                                    work_.results, ExampleOf(item)));
    } else if (item.is_sent_twice || item.is_retried) {
      const Remedy remedy = item.is_retried ? Remedy::kIdempotentInput : Remedy::kDeduplicate;
      findings_.Add(CaseOf(Kind::kRepeated, AnyMember(), remedy, /*is_note=*/true), evidence_.begin,
                    1, "", ExampleOf(item));
    } else if (work_.is_external()) {
      JudgeStoredTwice(item);
    } else if (group_ == nullptr) {
      JudgeWithoutGroup(item);
    } else {
      JudgeRepeated(item);
    }
  }

  void JudgeLack(const WorkItem& item) {
    if (group_ != nullptr) return JudgeMissing(item);
    if (item.offset < 0 || writer_ >= 0 || item.is_overtaken) return JudgeWithoutGroup(item);
    const bool was_fetched = evidence_.fetched.contains(item.input) && work_.is_external();
    findings_.Add(
        {Kind::kStopped, work_.results, -1, "", was_fetched ? Remedy::kRestart : Remedy::kTakePart},
        evidence_.begin, /*records=*/1, /*beside=*/"", ExampleOf(item));
  }

  // Reports a stall if records are pending in the application's own topics.
  bool JudgePending() {
    const PendingRecords* const pending = hops_.FirstPending();
    if (pending == nullptr) return false;
    const std::set<int32_t>& members = evidence_.groups.at(pending->group).clients;
    findings_.Add({Kind::kStopped, work_.results, members.empty() ? -1 : *members.begin(),
                   pending->group, Remedy::kRestart},
                  evidence_.begin, 1, "",
                  absl::StrFormat("%s-%d offset %d", pending->partition.first,
                                  pending->partition.second, pending->first));
    return true;
  }

  // The first stage is done with the input, and has passed it on to one of the application's own
  // topics. Returns whether that explains the missing result.
  bool JudgeInLaterStage(const WorkItem& item) {
    if (item.offset >= 0 && (group_ == nullptr || DoneBy(item) == nullptr)) return false;
    if (JudgePending()) return true;
    const std::optional<Hop> hop = hops_.LastOf(item.name, item.number);
    if (!hop || std::ranges::count(TopicsOf(work_.results), hop->partition.first) > 0) return false;
    WorkItem passed_on = item;
    passed_on.input = hop->partition;
    passed_on.offset = hop->offset;
    FindGroup(hop->partition.first);
    JudgeLack(passed_on);
    return true;
  }

  // Whether more of its results were acknowledged than are there, which is a finding of its own.
  bool HasLostResult(const WorkItem& item) const {
    const auto results = by_name_.find(HashOfName(item.name));
    return results != by_name_.end() &&
           std::ranges::count_if(results->second, WasPromised) > std::ssize(item.results);
  }

  // A result of the input that was sent and not acknowledged; null if the proxy saw none.
  const SentRecord* FailedResultOf(const WorkItem& item) const {
    const auto results = by_name_.find(HashOfName(item.name));
    if (results == by_name_.end()) return nullptr;
    const auto failed =
        std::find_if_not(results->second.rbegin(), results->second.rend(), WasPromised);
    return failed == results->second.rend() ? nullptr : *failed;
  }

  // The group that reads the topic: one with a member that also writes the results; else one that
  // commits what it has read; else any. Of several that are alike none.
  void FindGroup(const std::string& topic) {
    if (topic == topic_) return;
    topic_ = topic;
    group_ = nullptr;
    group_name_.clear();
    int best = 0;
    for (const auto& [name, group] : evidence_.groups) {
      const auto is_about = [&topic](const auto& one) { return one.first.first == topic; };
      if (std::none_of(group.begun.begin(), group.begun.end(), is_about)) continue;
      const bool writes = std::any_of(group.clients.begin(), group.clients.end(), [&](int32_t one) {
        return writers_.contains(evidence_.clients[static_cast<size_t>(one)].id);
      });
      const bool commits =
          group.is_share || std::any_of(group.commits.begin(), group.commits.end(), is_about);
      const int fits = 1 + (writes ? 2 : 0) + (commits ? 1 : 0);
      if (fits < best) continue;
      group_ = fits == best ? nullptr : &group;
      group_name_ = group_ == nullptr ? "" : name;
      best = fits;
    }
  }

  int32_t AnyMember() const {
    return group_ == nullptr || group_->clients.empty() ? -1 : *group_->clients.begin();
  }

  void JudgeUnread(const WorkItem& item) {
    const auto fetched = evidence_.fetched.find(item.input);
    if (fetched != evidence_.fetched.end() && item.offset < fetched->second) return;
    findings_.Add({Kind::kStopped, item.input.first, AnyMember(), group_name_, Remedy::kRestart},
                  evidence_.begin, 1, "", ExampleOf(item));
  }

  // The proxy does not see the store, so the commit that follows stands for the second write.
  void JudgeStoredTwice(const WorkItem& item) {
    if (group_ != nullptr && WasRewound(item))
      return findings_.LeaveOut(work_.results, group_name_);
    const Commit* const done = group_ == nullptr ? nullptr : DoneBy(item);
    findings_.Add(
        CaseOf(Kind::kRepeated, AnyMember(), Remedy::kIdempotentStore, work_.allows_duplicates),
        done == nullptr ? evidence_.begin : done->at, 1,
        done == nullptr ? "" : FailureBeside(evidence_, done->at), ExampleOf(item));
  }

  bool WasRewound(const WorkItem& item) const {
    const auto rewound = group_->rewound.find(item.input);
    return rewound != group_->rewound.end() && item.offset >= rewound->second.first &&
           item.offset < rewound->second.second;
  }

  // Of a program that wrote results, and reads for no group: it keeps its place in a file, or among
  // the results.
  void JudgeWithoutGroup(const WorkItem& item) {
    const SentRecord* const sent = FailedResultOf(item);
    Findings::Case found{Kind::kUnprocessed, work_.results, writer_, "",
                         item.offset < 0 ? Remedy::kAcceptLater : Remedy::kOwnPlace};
    if (item.lacks_results()) {
      if (HasLostResult(item)) return;
      const std::string beside = sent != nullptr
                                     ? FailureBeside(evidence_, sent->sendings.back().at)
                                     : CauseOfUnsent(item);
      return findings_.Add(found, evidence_.begin, 1, beside, ExampleOf(item));
    }
    const Writes writes = WritesOf(item);
    if (writes.last == nullptr || (writes.has_failed && !writes.last->idempotent())) return;
    found.kind = Kind::kRepeated;
    found.client = writes.last->client;
    found.is_note = true;  // without transactions that is how it is
    findings_.Add(found, writes.last->at, 1, std::nullopt, ExampleOf(item));
  }

  // When the result of the nearest input in this direction was first sent, if it has its number as
  // its name.
  std::optional<MonoTime> TimeOfNeighbour(const WorkItem& item, int64_t direction) const {
    constexpr int64_t kFarthest = 1000;
    if (item.name != std::to_string(item.number)) return std::nullopt;
    for (int64_t distance = 1; distance <= kFarthest; ++distance) {
      const auto sent =
          by_name_.find(HashOfName(std::to_string(item.number + direction * distance)));
      if (sent != by_name_.end()) return sent->second.front()->sendings.front().at;
    }
    return std::nullopt;
  }

  // For a result that the proxy never saw: what happened between the results of its neighbours.
  std::string CauseOfUnsent(const WorkItem& item) const {
    const MonoTime begin = TimeOfNeighbour(item, -1).value_or(MonoTime());
    const MonoTime end = TimeOfNeighbour(item, +1).value_or(MonoTime::Max());
    return CauseBetween(evidence_, begin, end);
  }

  static std::string ExampleOf(const WorkItem& item) {
    const bool is_number = item.number == 0 || item.name == std::to_string(item.number);
    const std::string name =
        absl::StrFormat(" (%s %s)", is_number ? "key" : "id", absl::Utf8SafeCHexEscape(item.name));
    if (item.offset < 0) return absl::StrFormat("input %d%s", item.number, is_number ? "" : name);
    return absl::StrFormat("%s-%d offset %d%s", item.input.first, item.input.second, item.offset,
                           item.name.empty() ? "" : name);
  }

  // Returns whether the group never fetched the input: it began later, or skipped it.
  bool JudgeJump(const WorkItem& item) {
    const auto begun = group_->begun.find(item.input);
    if (begun == group_->begun.end()) return false;  // nobody reads this partition
    if (item.offset < begun->second) return true;
    const auto jump = std::ranges::find_if(evidence_.jumps, [&](const Jump& one) {
      return one.reader == group_name_ && one.partition == item.input && one.from <= item.offset &&
             item.offset < one.to;
    });
    if (jump == evidence_.jumps.end()) return false;
    if (IsUnintended(evidence_, *jump)) return true;  // it has its finding
    findings_.Add({Kind::kSkipped, item.input.first, jump->client, group_name_,
                   HasCommitted(*group_, item.input, jump->at)
                       ? Remedy::kNoSeek
                       : RemedyForReset(evidence_, group_name_, item.input)},
                  jump->at);
    return true;
  }

  // The commit by which the group was done with it.
  const Commit* DoneBy(const WorkItem& item) const {
    if (group_->is_share) return group_->AcknowledgementOf(item.input, item.offset);
    const auto commits = group_->commits.find(item.input);
    if (commits == group_->commits.end()) return nullptr;
    const auto past =
        std::upper_bound(commits->second.begin(), commits->second.end(), item.offset,
                         [](int64_t offset, const Commit& commit) { return offset < commit.next; });
    return past == commits->second.end() ? nullptr : &*past;
  }

  void JudgeMissing(const WorkItem& item) {
    if (JudgeJump(item)) return;
    if (HasLostResult(item)) return;
    const SentRecord* const sent = FailedResultOf(item);
    if (sent == nullptr && lost_ > 0) {
      --lost_;  // which input it was of nobody knows
      return;
    }
    if (!work_.poison_at_gap.empty() && sent == nullptr) return JudgePoisoned(item);
    if (const Commit* const done = DoneBy(item)) {
      if (HasStoppedWriting(*done)) {
        return findings_.Add(CaseOf(Kind::kUnprocessed, done->client, Remedy::kWatchWriter),
                             last_write_, 1, std::nullopt, ExampleOf(item));
      }
      const Remedy remedy = RemedyForLoss(item, sent, done->at);
      return findings_.Add(CaseOf(Kind::kUnprocessed, done->client, remedy), done->at, 1,
                           CauseOf(*done, sent), ExampleOf(item));
    }
    const Commit* const last = LastCommitBeforeStall();
    const int32_t client = last != nullptr ? last->client : *group_->clients.begin();
    const MonoTime at = last != nullptr ? last->at : evidence_.begin;
    const StallSuspects suspects = SuspectsOfStall(evidence_, at);
    const bool drops_out = group_->dropouts.contains(client);
    Findings::Case found =
        CaseOf(Kind::kStopped, client, drops_out ? Remedy::kPollInterval : Remedy::kRestart);
    if (suspects.has_address_change && !drops_out) found.remedy = Remedy::kFollowAddress;
    if (WasResetToEnd(item) || (sent != nullptr && sent->sendings.back().rejected &&
                                WritesOnAfter(sent->sendings.back()))) {
      found.remedy = RemedyForLoss(item, sent, MonoTime::Max());
    } else if (item.is_overtaken && group_->commits.empty() && !group_->is_share) {
      found = CaseOf(Kind::kUnprocessed, client, Remedy::kOwnPlace);
    }
    findings_.Add(found, at, 1, suspects.text, ExampleOf(item));
  }

  // The latest one in the partitions that have stalled, so that one stall is one finding.
  const Commit* LastCommitBeforeStall() const {
    const Commit* last = nullptr;
    for (const auto& [partition, commits] : group_->commits) {
      const auto lacking = last_lacking_.find(partition);
      if (commits.empty() || lacking == last_lacking_.end() ||
          lacking->second < commits.back().next)
        continue;
      if (last == nullptr || commits.back().at > last->at) last = &commits.back();
    }
    return last;
  }

  void JudgePoisoned(const WorkItem& item) {
    const std::string step = "input " + work_.poison_at_gap;
    const auto sent = std::ranges::find(evidence_.failures, step, &Failure::what);
    findings_.Add(CaseOf(DoneBy(item) != nullptr ? Kind::kUnprocessed : Kind::kStopped, AnyMember(),
                         Remedy::kSkipInput),
                  sent == evidence_.failures.end() ? evidence_.begin : sent->at, 1, step,
                  ExampleOf(item));
  }

  // Whether the last result was sent around this commit or before it, and the commits went on.
  bool HasStoppedWriting(const Commit& done) const {
    return writer_ >= 0 && !unanswered_ && done.at + kLastBatch >= last_write_ &&
           std::ranges::any_of(group_->commits, [this](const auto& one) {
             return !one.second.empty() && one.second.back().at > last_write_ + kLongWithoutWrites;
           });
  }

  // The last result that stayed rejected shortly before a commit. Without keys, it may be any
  // input's.
  std::optional<MonoTime> RejectionBefore(MonoTime committed) const {
    const auto later = rejections_.upper_bound(committed);
    if (work_.by_key || later == rejections_.begin()) return std::nullopt;
    const bool is_recent =
        committed == MonoTime::Max() || committed - *std::prev(later) <= kLongWithoutWrites;
    return is_recent ? std::optional(*std::prev(later)) : std::nullopt;
  }

  bool WritesOnAfter(const Sending& sending) const { return last_write_ > sending.ended; }

  bool WasResetToEnd(const WorkItem& item) const {
    const auto lookup = evidence_.end_lookups.find(item.input);
    return lookup != evidence_.end_lookups.end() &&
           BeganAnew(evidence_, *group_, item.input, lookup->second);
  }

  // `sent`: the input's result, if the proxy saw one.
  Remedy RemedyForLoss(const WorkItem& item, const SentRecord* sent, MonoTime committed) const {
    if (group_->is_share) return Remedy::kAcknowledgeLater;
    if (WasResetToEnd(item)) return RemedyForReset(evidence_, group_name_, item.input);
    if (work_.is_external()) return Remedy::kStoreFirst;
    if (work_.had_failed_call && sent == nullptr && !WasKilledAfter(evidence_, committed) &&
        !WasCommittedInOutage(evidence_, committed)) {
      return Remedy::kRetryCall;
    }
    if (unanswered_) return Remedy::kAllReplicas;
    if (group_->in_transactions) return Remedy::kRewind;
    const Sending* const last = sent != nullptr ? &sent->sendings.back() : nullptr;
    const bool was_rejected = last != nullptr ? last->rejected && last->ended <= committed
                                              : RejectionBefore(committed).has_value();
    if (was_rejected) return Remedy::kCheckDelivery;
    return WasCommittedInOutage(evidence_, committed) ? Remedy::kNeverSent : Remedy::kCommitLater;
  }

  // In a transaction only its end promises anything.
  static bool WasPromised(const SentRecord* sent) {
    return std::any_of(sent->sendings.begin(), sent->sendings.end(),
                       [](const Sending& one) { return one.acknowledged() && !one.transactional; });
  }

  // What can have kept an input without its result that was committed before: a failure of the
  // result's own writing, or the end of the program that still worked on it.
  std::string CauseOf(const Commit& done, const SentRecord* result) const {
    if (result != nullptr) return FailureBeside(evidence_, result->sendings.back().at);
    if (WasKilledAfter(evidence_, done.at)) return kProgramKilled;
    if (const auto rejection = RejectionBefore(done.at))
      return FailureBeside(evidence_, *rejection);
    const bool follows_fault = WasCommittedInOutage(evidence_, done.at) || work_.had_failed_call;
    return follows_fault ? FailureBeside(evidence_, done.at) : "";
  }

  Writes WritesOf(const WorkItem& item) const {
    Writes writes;
    for (const auto& result : item.results) {
      const auto sent = by_copy_.find(result);
      if (sent == by_copy_.end()) continue;
      for (const Sending& one : sent->second->sendings) {
        if (writes.first == nullptr || one.at < writes.first->at) writes.first = &one;
        if (writes.last == nullptr || one.at >= writes.last->at) {
          writes.last = &one;
          writes.last_begun =
              std::ranges::find(sent->second->sendings, one.copy, &Sending::copy)->at;
        }
        writes.has_failed = writes.has_failed || !one.acknowledged();
      }
    }
    return writes;
  }

  void JudgeRepeated(const WorkItem& item) {
    const Writes writes = WritesOf(item);
    // Sent again by a producer that is not idempotent: that is a finding of its own.
    if (writes.last == nullptr || (writes.has_failed && !writes.last->idempotent())) return;
    if (WasRewound(item)) {
      return findings_.LeaveOut(work_.results, group_name_);
    }
    if (group_->is_share) {  // no transaction covers its acknowledgements
      return findings_.Add(
          CaseOf(Kind::kRepeated, writes.last->client, Remedy::kIdempotentStore, /*is_note=*/true),
          writes.last->at, 1, std::nullopt, ExampleOf(item));
    }
    // A stage without transactions may pass an input on twice, whatever the later ones do.
    const std::optional<Remedy> remedy =
        hops_.WasPassedOnTwice(item.name, item.number) ? std::nullopt : RemedyFor(item, writes);
    // Who commits after the result does an input again if it dies in between: as most want it.
    findings_.Add(
        CaseOf(Kind::kRepeated, writes.last->client, remedy.value_or(Remedy::kOffsetsInTransaction),
               /*is_note=*/!remedy.has_value() || work_.allows_duplicates),
        writes.last->at, 1, std::nullopt, ExampleOf(item));
  }

  Findings::Case CaseOf(Kind kind, int32_t client, Remedy remedy, bool is_note = false) const {
    return {kind, work_.results, client, group_name_, remedy, is_note};
  }

  // nullopt: that is how it is without transactions.
  std::optional<Remedy> RemedyFor(const WorkItem& item, const Writes& writes) const {
    const Sending& last = *writes.last;
    if (last.transactional) {
      if (!group_->in_transactions) return Remedy::kOffsetsInTransaction;
      if (!evidence_.fetched.empty() && !HasCaughtUp()) return Remedy::kCommitNext;
      if (group_->without_member) return Remedy::kGroupMetadata;
      if (writes.first->copy == last.copy) return Remedy::kNone;  // the program sent it once
      const Commit* const done = DoneBy(item);
      return done != nullptr && done->at < last.at ? Remedy::kNoReplay : Remedy::kAllOffsets;
    }
    for (const auto& [client, times] : group_->dropouts) {
      if (std::any_of(times.begin(), times.end(),
                      [&](MonoTime at) { return writes.first->at <= at && at <= last.at; })) {
        return Remedy::kPollInterval;
      }
    }
    if (WasCommittedAsNext(item, *writes.first)) return Remedy::kCommitNext;
    const bool was_out = HadLost(item.input, writes.first->client, writes.first->at) ||
                         HadLost(item.input, last.client, writes.last_begun);
    return was_out ? std::optional(Remedy::kRevocation) : std::nullopt;
  }

  // A group that commits each record's own offset never reaches the end of a partition.
  bool HasCaughtUp() const {
    return std::ranges::any_of(group_->commits, [this](const auto& commits) {
      const auto end = evidence_.fetched.find(commits.first);
      return end != evidence_.fetched.end() && end->second > 0 && !commits.second.empty() &&
             commits.second.back().next >= end->second;
    });
  }

  // When its result was acknowledged already, the group said that this input comes next: its own
  // offset was committed in place of the one behind it. So each start does the last input again.
  bool WasCommittedAsNext(const WorkItem& item, const Sending& result) const {
    const auto commits = group_->commits.find(item.input);
    if (commits == group_->commits.end() || !result.acknowledged() || HasCaughtUp()) return false;
    // A group that has stalled does not reach the end either.
    if (!last_lacking_.empty()) return false;
    return std::any_of(commits->second.begin(), commits->second.end(), [&](const Commit& commit) {
      return commit.next == item.offset && commit.at > result.ended &&
             !WasDoneAgain({item.input, item.offset - 1}, result.ended, commit.at);
    });
  }

  // Whether an input got a result between two times. Who does a batch again in smaller ones rightly
  // commits the offset of an input that it has done before.
  bool WasDoneAgain(const std::pair<PartitionKey, int64_t>& input, MonoTime from,
                    MonoTime to) const {
    const auto item = by_input_.find(input);
    if (item == by_input_.end()) return false;
    const auto is_between = [&](const Sending& one) { return from < one.at && one.at <= to; };
    const auto& results = item->second->results;
    return std::any_of(results.begin(), results.end(), [&](const auto& result) {
      const auto sent = by_copy_.find(result);
      return sent != by_copy_.end() &&
             std::any_of(sent->second->sendings.begin(), sent->second->sendings.end(), is_between);
    });
  }

  // Another member had the partition by then, and the client had been told. Java's program learns
  // of it within poll(), where its library also asks to be a member again: until then it may still
  // be at work on what it had.
  bool HadLost(const PartitionKey& partition, int32_t client, MonoTime at) const {
    const auto owners = group_->owners.find(partition);
    const auto joins = group_->joins.find(client);
    if (owners == group_->owners.end() || joins == group_->joins.end()) return false;
    const Owner* last = nullptr;  // its own last turn
    const Owner* now = nullptr;
    for (const Owner& owner : owners->second) {
      if (owner.from > at) break;
      if (owner.client == client) last = &owner;
      now = &owner;
    }
    if (last == nullptr || last == now || at - now->from < kHeardOfIt) return false;
    return std::any_of(joins->second.begin(), joins->second.end(),
                       [&](MonoTime join) { return join > last->from && join <= at; });
  }

  const Evidence& evidence_;
  const Work& work_;
  Findings& findings_;
  const Hops hops_;
  std::set<std::string> writers_;                 // ids of clients that wrote results
  int32_t writer_ = -1;                           // one of them; -1: there is none
  std::map<PartitionKey, int64_t> last_lacking_;  // the highest offset without its results
  bool unanswered_ = false;                       // some of them without asking for an answer
  // Results by partition and hash, as logs have them.
  std::map<std::pair<int32_t, uint64_t>, const SentRecord*> by_copy_;
  std::map<uint64_t, std::vector<const SentRecord*>> by_name_;  // results by hashes of their inputs
  std::map<std::pair<PartitionKey, int64_t>, const WorkItem*> by_input_;
  int64_t lost_ = 0;               // results that are not known by name
  MonoTime last_write_;            // of a result
  std::set<MonoTime> rejections_;  // of those that were not sent again
  std::string topic_;
  std::string group_name_;
  const GroupEvidence* group_ = nullptr;
};

}  // namespace

std::vector<std::string> TopicsOf(const std::string& results) {
  return absl::StrSplit(results, '+');
}

bool AreResultsRight(const std::vector<Work>& works) {
  const auto is_right = [](const Work& work) {
    return work.violation.empty() && work.refusal.empty() &&
           std::ranges::none_of(work.items, &WorkItem::lacks_results);
  };
  const auto has_results = [](const Work& work) { return !work.results.empty(); };
  return std::ranges::any_of(works, has_results) &&
         std::ranges::all_of(works | std::views::filter(has_results), is_right);
}

void JudgeWork(const Evidence& evidence, const FinalLogs& logs, const Work& work,
               Findings* findings) {
  WorkJudge(evidence, logs, work, findings).Run();
}

}  // namespace quorate::chaos
