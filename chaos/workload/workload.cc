#include "chaos/workload/workload.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "base/event_loop.h"
#include "chaos/workload/groups_part.h"
#include "chaos/workload/keys_part.h"
#include "chaos/workload/records_part.h"
#include "chaos/workload/transactions_part.h"

namespace quorate::sim {
namespace {

constexpr Micros kTopicPatience = std::chrono::seconds(30);
constexpr Micros kShortPatience = std::chrono::seconds(15);
// Longer than any client waits for an answer: what was asked while something was broken is over.
constexpr Micros kWorkloadCalm = std::chrono::seconds(6);

TopicPlan RecordsTopic(const WorkloadNames& names, int16_t replicas) {
  return {.name = names.records, .partitions = kRecordPartitions, .replicas = replicas};
}

TopicPlan AccountsTopic(const WorkloadNames& names, int16_t replicas) {
  return {.name = names.accounts, .partitions = 2, .replicas = replicas};
}

TopicPlan KeysTopic(const WorkloadNames& names, int16_t replicas) {
  TopicPlan plan = {.name = names.keys, .partitions = 2, .replicas = replicas};
  plan.compacted = true;
  plan.segment_ms = 2'000;
  // Longer than the final reader takes: a deletion that goes while it reads brings the key back.
  plan.deletion_ms = 60'000;
  return plan;
}

void Append(std::vector<Phase> phases, std::vector<Phase>* to) {
  std::move(phases.begin(), phases.end(), std::back_inserter(*to));
}

}  // namespace

WorkloadNames::WorkloadNames(const std::string& name)
    : records(name + "-records"),
      accounts(name + "-accounts"),
      keys(name + "-keys"),
      storm(name + "-storm-"),
      group(name + "-group"),
      transactional_id(name + "-id0") {}

Workload::Workload(EventLoop& loop, Network& network, const WorkloadOptions& options)
    : loop_(loop),
      options_(options),
      names_(options.name),
      judge_(loop.clock(), names_.keys, options.exact_watermarks),
      clients_(loop, network, options, {names_.records, names_.accounts, names_.keys}, judge_) {
  const TopicPlan records = RecordsTopic(names_, options.replicas);
  records_ = std::make_unique<RecordsPart>(clients_, records);
  groups_ = std::make_unique<GroupsPart>(clients_, records, names_.group);
  transactions_ = std::make_unique<TransactionsPart>(
      clients_, AccountsTopic(names_, options.replicas), options.name + "-id");
  keys_ = std::make_unique<KeysPart>(clients_, KeysTopic(names_, options.replicas));
}

Workload::~Workload() = default;

std::vector<Phase> Workload::Opening() {
  std::vector<Phase> phases = {
      {"liveness",
       [this] {
         topic_maker_ = std::make_unique<TopicMaker>(
             clients_.Make("admin"),
             std::vector<TopicPlan>{RecordsTopic(names_, options_.replicas),
                                    AccountsTopic(names_, options_.replicas),
                                    KeysTopic(names_, options_.replicas)});
         topic_maker_->Start();
       },
       [this] {
         return topic_maker_->done() ? "" : "no topics are made: " + topic_maker_->last_error();
       },
       kTopicPatience}};
  Append(records_->Opening(), &phases);
  Append(groups_->Opening(), &phases);
  Append(transactions_->Opening(), &phases);
  Append(keys_->Opening(), &phases);
  return phases;
}

std::vector<Phase> Workload::Closing() {
  std::vector<Phase> phases = {
      {"",
       [this] {
         if (storm_ != nullptr) storm_->Stop();
         calm_since_ = loop_.Now();
       },
       [this] { return loop_.Now() >= calm_since_ + kWorkloadCalm ? "" : "earlier requests"; },
       2 * kWorkloadCalm}};
  Append(records_->Closing(), &phases);
  // All is well by now.
  phases.push_back({"", [this] { judge_.answers().Begin(); }, nullptr, Micros(0)});
  Append(groups_->Closing(), &phases);
  Append(transactions_->Closing(), &phases);
  Append(keys_->Closing(), &phases);
  phases.push_back({"", [this] { judge_.answers().Check(); }, nullptr, Micros(0)});
  return phases;
}

Micros Workload::PatienceFor(const Phase& phase) const {
  return judge_.verdict().ok() ? phase.patience : std::min(phase.patience, kShortPatience);
}

void Workload::OnBroken(const Phase& phase, const std::string& missing) {
  judge_.verdict().Add(phase.promise, missing);
}

void Workload::OnFailure(const std::string& kind) { failures_.emplace_back(loop_.Now(), kind); }

void Workload::Storm(Micros time) {
  if (storm_ == nullptr) {
    const AdminStormOptions options{names_.storm, options_.replicas, /*own_configs=*/false};
    storm_ = std::make_unique<AdminStorm>(clients_.Make("storm"), options, judge_);
  }
  storm_->BlowUntil(loop_.Now() + time);
}

WorkloadOutcome Workload::Outcome() const {
  WorkloadOutcome outcome;
  outcome.violations = judge_.verdict().violations();
  outcome.violation_count = judge_.verdict().count();
  outcome.written = records_->written();
  outcome.read = records_->read();
  outcome.commits = groups_->commits();
  outcome.transactions = transactions_->committed();
  outcome.single_gaps = judge_.gaps.All(loop_.Now());
  outcome.gaps = GapsByFailure(outcome.single_gaps, failures_);
  return outcome;
}

}  // namespace quorate::sim
