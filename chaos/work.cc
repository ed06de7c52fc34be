#include "chaos/work.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "chaos/record_hash.h"

namespace quorate::chaos {
namespace {

using Kind = Finding::Kind;

// A member hears with its next heartbeat that it has lost a partition.
constexpr Micros kHeardOfIt = std::chrono::seconds(5);
// So long after its commit a program may still work on an input.
constexpr Micros kAtWork = std::chrono::seconds(15);

// What is known of one input's records in the topic of results.
struct Writes {
  const Sending* first = nullptr;
  const Sending* last = nullptr;
  bool has_failed = false;  // one of them had no answer, or an error
};

class WorkJudge {
 public:
  WorkJudge(const Evidence& evidence, const Work& work, Findings* findings)
      : evidence_(evidence), work_(work), findings_(*findings) {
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
        by_copy_[{partition.second, HashOfCopy(hash, kNoTimestamp)}] = &sent;
        if (work.by_key && sent.key != 0) by_name_[sent.key].push_back(&sent);
      }
    }
    for (const WorkItem& item : work.items) by_input_[{item.input, item.offset}] = &item;
    if (!work.by_key) {
      for (const std::string& topic : topics) lost_ += findings->LostOf(topic);
    }
    if (!writing.empty()) writer_ = *writing.begin();
    for (const int32_t client : writing) {
      writers_.insert(evidence.clients[static_cast<size_t>(client)].id);
    }
  }

  void Run() {
    for (const WorkItem& item : work_.items) {
      FindGroup(item.input.first);
      if (group_ == nullptr) {  // nobody of those who wrote results has read it
        // Where nobody connected at all, nobody was judged.
        if (evidence_.clients.empty()) continue;
        if (writer_ >= 0) {
          JudgeWithoutGroup(item);
          continue;
        }
        if (!item.results.empty()) continue;
        findings_.Add({.kind = Kind::kStopped,
                       .topic = work_.results,
                       .client = -1,
                       .remedy = Remedy::kTakePart},
                      evidence_.begin, /*records=*/1, /*beside=*/"");
      } else if (item.results.empty()) {
        JudgeMissing(item);
      } else {
        JudgeRepeated(item);
      }
    }
  }

 private:
  // The group that reads the topic: one with a member that also writes the results; else one that
  // commits what it has read; else any. Of several that are alike none.
  void FindGroup(const std::string& topic) {
    if (topic == topic_) return;
    topic_ = topic;
    group_ = nullptr;
    int best = 0;
    for (const auto& [name, group] : evidence_.groups) {
      const auto is_about = [&topic](const auto& one) { return one.first.first == topic; };
      if (std::none_of(group.begun.begin(), group.begun.end(), is_about)) continue;
      const bool writes = std::any_of(group.clients.begin(), group.clients.end(), [&](int32_t one) {
        return writers_.contains(evidence_.clients[static_cast<size_t>(one)].id);
      });
      const bool commits = std::any_of(group.commits.begin(), group.commits.end(), is_about);
      const int fits = 1 + (writes ? 2 : 0) + (commits ? 1 : 0);
      if (fits < best) continue;
      group_ = fits == best ? nullptr : &group;
      group_name_ = name;
      best = fits;
    }
  }

  // Of a program that wrote results, and reads for no group: it keeps its place in a file, or among
  // the results.
  void JudgeWithoutGroup(const WorkItem& item) {
    const auto results = by_name_.find(HashOfName(item.name));
    const SentRecord* const sent = results == by_name_.end() ? nullptr : results->second.back();
    Findings::Case found{Kind::kUnprocessed, work_.results, writer_, "", Remedy::kOwnPlace};
    if (item.results.empty()) {
      if (sent != nullptr && WasPromised(sent)) return;
      const bool killed =
          std::any_of(evidence_.failures.begin(), evidence_.failures.end(),
                      [](const Failure& failure) { return failure.what == kProgramKilled; });
      const std::string beside = sent != nullptr
                                     ? FailureBeside(evidence_, sent->sendings.back().at)
                                 : killed ? kProgramKilled
                                          : "";
      return findings_.Add(found, evidence_.begin, 1, beside, ExampleOf(item));
    }
    const Writes writes = WritesOf(item);
    if (writes.last == nullptr || (writes.has_failed && !writes.last->idempotent())) return;
    found.kind = Kind::kRepeated;
    found.client = writes.last->client;
    found.is_note = true;  // without transactions that is how it is
    findings_.Add(found, writes.last->at, 1, std::nullopt, ExampleOf(item));
  }

  static std::string ExampleOf(const WorkItem& item) {
    return absl::StrFormat("%s/%d, offset %d%s", item.input.first, item.input.second, item.offset,
                           item.name.empty() ? "" : ", key " + absl::CHexEscape(item.name));
  }

  // Somebody went past it without having got it: that is a finding of its own, or was meant.
  bool WasJumped(const WorkItem& item) const {
    const auto begun = group_->begun.find(item.input);
    if (begun == group_->begun.end()) return false;  // nobody reads this partition
    if (item.offset < begun->second) return true;
    return std::any_of(evidence_.jumps.begin(), evidence_.jumps.end(), [&](const Jump& jump) {
      return jump.reader == group_name_ && jump.partition == item.input &&
             jump.from <= item.offset && item.offset < jump.to;
    });
  }

  // The commit by which the group was done with it.
  const Commit* DoneBy(const WorkItem& item) const {
    const auto commits = group_->commits.find(item.input);
    if (commits == group_->commits.end()) return nullptr;
    const auto past =
        std::upper_bound(commits->second.begin(), commits->second.end(), item.offset,
                         [](int64_t offset, const Commit& commit) { return offset < commit.next; });
    return past == commits->second.end() ? nullptr : &*past;
  }

  void JudgeMissing(const WorkItem& item) {
    if (WasJumped(item)) return;
    const auto results = by_name_.find(HashOfName(item.name));
    const SentRecord* sent = nullptr;
    // What was acknowledged and is gone was lost by whoever wrote it: that is a finding of its own.
    if (results != by_name_.end()) {
      sent = results->second.back();
      if (std::any_of(results->second.begin(), results->second.end(), WasPromised)) return;
    } else if (lost_ > 0) {
      --lost_;  // which input it was of nobody knows
      return;
    }
    if (const Commit* const done = DoneBy(item)) {
      const Remedy remedy = unanswered_               ? Remedy::kAllReplicas
                            : group_->in_transactions ? Remedy::kRewind
                                                      : Remedy::kCommitLater;
      return findings_.Add(CaseOf(Kind::kUnprocessed, done->client, remedy), done->at, 1,
                           CauseOf(*done, sent), ExampleOf(item));
    }
    const auto commits = group_->commits.find(item.input);
    const bool began = commits != group_->commits.end() && !commits->second.empty();
    const int32_t client = began ? commits->second.back().client : *group_->clients.begin();
    const MonoTime at = began ? commits->second.back().at : evidence_.begin;
    const bool drops_out = group_->dropouts.contains(client);
    Add(Kind::kStopped, client, drops_out ? Remedy::kPollInterval : Remedy::kRestart, at);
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
    const bool killed = std::any_of(
        evidence_.failures.begin(), evidence_.failures.end(), [&done](const Failure& failure) {
          return failure.what == kProgramKilled && failure.until >= done.at &&
                 failure.at - done.at <= kAtWork;
        });
    return killed ? kProgramKilled : "";
  }

  Writes WritesOf(const WorkItem& item) const {
    Writes writes;
    for (const auto& result : item.results) {
      const auto sent = by_copy_.find(result);
      if (sent == by_copy_.end()) continue;
      for (const Sending& one : sent->second->sendings) {
        if (writes.first == nullptr || one.at < writes.first->at) writes.first = &one;
        if (writes.last == nullptr || one.at >= writes.last->at) writes.last = &one;
        writes.has_failed = writes.has_failed || !one.acknowledged();
      }
    }
    return writes;
  }

  void JudgeRepeated(const WorkItem& item) {
    const Writes writes = WritesOf(item);
    // Sent again by a producer that is not idempotent: that is a finding of its own.
    if (writes.last == nullptr || (writes.has_failed && !writes.last->idempotent())) return;
    const auto rewound = group_->rewound.find(item.input);
    if (rewound != group_->rewound.end() && item.offset >= rewound->second.first &&
        item.offset < rewound->second.second) {
      return findings_.LeaveOut(work_.results, group_name_);
    }
    const std::optional<Remedy> remedy = RemedyFor(item, writes);
    // Who commits after the result does an input again if it dies in between: as most want it.
    Add(Kind::kRepeated, writes.last->client, remedy.value_or(Remedy::kOffsetsInTransaction),
        writes.last->at, /*is_note=*/!remedy.has_value());
  }

  void Add(Kind kind, int32_t client, Remedy remedy, MonoTime at, bool is_note = false) {
    findings_.Add(CaseOf(kind, client, remedy, is_note), at);
  }
  Findings::Case CaseOf(Kind kind, int32_t client, Remedy remedy, bool is_note = false) const {
    return {kind, work_.results, client, group_name_, remedy, is_note};
  }

  // nullopt: that is how it is without transactions.
  std::optional<Remedy> RemedyFor(const WorkItem& item, const Writes& writes) const {
    const Sending& last = *writes.last;
    if (last.transactional) {
      if (!group_->in_transactions) return Remedy::kOffsetsInTransaction;
      return group_->without_member ? Remedy::kGroupMetadata : Remedy::kNone;
    }
    for (const auto& [client, times] : group_->dropouts) {
      if (std::any_of(times.begin(), times.end(),
                      [&](MonoTime at) { return writes.first->at <= at && at <= last.at; })) {
        return Remedy::kPollInterval;
      }
    }
    if (WasCommittedAsNext(item, *writes.first)) return Remedy::kCommitNext;
    const bool was_out = HadLost(item.input, writes.first->client, writes.first->at) ||
                         HadLost(item.input, last.client, last.at);
    return was_out ? std::optional(Remedy::kRevocation) : std::nullopt;
  }

  // When its result was acknowledged already, the group said that this input comes next: its own
  // offset was committed in place of the one behind it. So each start does the last input again.
  bool WasCommittedAsNext(const WorkItem& item, const Sending& result) const {
    const auto commits = group_->commits.find(item.input);
    if (commits == group_->commits.end() || !result.acknowledged()) return false;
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
  std::set<std::string> writers_;  // ids of clients that wrote results
  int32_t writer_ = -1;            // one of them; -1: there is none
  bool unanswered_ = false;        // some of them without asking for an answer
  // Results by partition and hash, as logs have them.
  std::map<std::pair<int32_t, uint64_t>, const SentRecord*> by_copy_;
  std::map<uint64_t, std::vector<const SentRecord*>> by_name_;  // results by hashes of their inputs
  std::map<std::pair<PartitionKey, int64_t>, const WorkItem*> by_input_;
  int64_t lost_ = 0;  // results that are not known by name
  std::string topic_;
  std::string group_name_;
  const GroupEvidence* group_ = nullptr;
};

}  // namespace

std::vector<std::string> TopicsOf(const std::string& results) {
  return absl::StrSplit(results, '+');
}

void JudgeWork(const Evidence& evidence, const Work& work, Findings* findings) {
  WorkJudge(evidence, work, findings).Run();
}

}  // namespace quorate::chaos
