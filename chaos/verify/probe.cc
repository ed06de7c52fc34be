#include "chaos/verify/probe.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/printable.h"

namespace quorate::verify {
namespace {

// Their coordinators are spread over the brokers by chance.
constexpr size_t kMaxProbeGroups = 8;
constexpr Micros kLeastProbeGap = Millis(100);
// A broker that has just started may not know a topic yet.
constexpr Micros kUnknownForGood = Millis(10'000);

std::vector<std::string> TopicsOf(const ProbeOptions& options) {
  const std::set<std::string> topics = {options.partitions.at(0).topic,
                                        options.transaction_partitions.at(0).topic};
  return {topics.begin(), topics.end()};
}

// The test's own topics have gaps instead of outages.
std::vector<std::string> ExcludedOf(const ProbeOptions& options) {
  std::vector<std::string> excluded = TopicsOf(options);
  excluded.insert(excluded.end(), options.excluded.begin(), options.excluded.end());
  return excluded;
}

Span LongestIn(const sim::GapLog& stalls, MonoTime now) {
  const PartitionGap longest = stalls.Longest(now);
  return {longest.begin, longest.end()};
}

Probe::Pending Waiting(const std::string& what, const ClientTrouble& trouble) {
  return {trouble.text.empty() ? what : what + ": " + trouble.text};
}

// At the start, a refusal is final. Later, a broker that starts may not have the ACLs yet.
Probe::Pending PendingOf(const std::string& what, const ClientTrouble& trouble) {
  return {Waiting(what, trouble).text, trouble.is_refusal};
}

}  // namespace

Probe::Probe(EventLoop& loop, Network& network, ProbeOptions options)
    : options_(std::move(options)),
      loop_(loop),
      cluster_(loop, network, options_.name, options_.bootstrap, TopicsOf(options_),
               options_.partitions),
      outages_(cluster_, options_.partitions.front().topic,
               OutageLog(ExcludedOf(options_), options_.is_kafka)),
      transactions_(cluster_, options_.transaction_partitions, transaction_stalls_) {
  for (const PartitionName& name : options_.partitions) {
    partitions_.emplace_back(cluster_, name, options_.acks, options_.rate, gaps_);
    if (groups_.size() < kMaxProbeGroups)
      groups_.emplace_back(cluster_, partitions_.back(), commit_stalls_);
  }
}

void Probe::Start() {
  cluster_.Start();
  outages_.Start();
  for (ProbedPartition& partition : partitions_) partition.Start();
  for (ProbedGroup& group : groups_) group.Start();
  transactions_.producer().Start();
}

Probe::Pending Probe::PendingStart() const {
  if (std::string silent = cluster_.NotResponding(); !silent.empty()) return {std::move(silent)};
  for (const ProbedPartition& one : partitions_) {
    if (one.acknowledged() == 0)
      return PendingOf("nothing is written to " + one.name().ToString(), one.write_trouble());
    if (one.read() == 0)
      return PendingOf("nothing is read from " + one.name().ToString(), one.read_trouble());
  }
  if (outages_.sampled_at() == MonoTime())
    return Waiting("no broker has sent the metadata of all topics", outages_.trouble());
  for (const ProbedGroup& one : groups_) {
    if (one.commits() == 0 && !one.trouble().is_refusal)
      return {"no offset is committed", false, true};
  }
  if (transactions_.ledger().committed() == 0 && !transactions_.trouble().is_refusal)
    return {"no transaction is committed", false, true};
  return {};
}

void Probe::Begin() {
  const auto idle = std::ranges::find(groups_, 0, &ProbedGroup::commits);
  has_commits_ = idle == groups_.end();
  if (!has_commits_) {
    not_checked_.push_back(absl::StrFormat("committed offsets, because group %s got %s",
                                           idle->name(), idle->trouble().text));
    for (ProbedGroup& group : groups_) group.Stop();
  }
  has_transactions_ = transactions_.ledger().committed() > 0;
  if (!has_transactions_) {
    not_checked_.push_back(absl::StrFormat("transactions, because transactional ID %s got %s",
                                           options_.name, transactions_.trouble().text));
    transactions_.producer().Halt();
  }
  Micros round_trip{0};
  std::string why_not_idempotent;
  for (const ProbedPartition& one : partitions_) {
    round_trip = std::max(round_trip, one.round_trip());
    why_not_idempotent = std::max(why_not_idempotent, one.why_not_idempotent());
  }
  if (!why_not_idempotent.empty())
    not_checked_.push_back("idempotent retries, because the producer got " + why_not_idempotent);
  cluster_.Begin();
  outages_.Begin();
  // On a distant cluster, every write takes longer than kLeastProbeGap.
  const Micros least = kLeastProbeGap + 2 * round_trip;
  for (sim::GapLog* const log : {&gaps_, &commit_stalls_, &transaction_stalls_})
    log->Begin(loop_.Now(), std::min(least, options_.max_gap.value_or(least)));
}

std::set<int32_t> Probe::NotBack() const {
  std::set<int32_t> brokers;
  for (const auto& [id, partitions] : outages_.log().Lagging()) brokers.insert(id);
  for (const auto& [id, broker] : cluster_.timeline().brokers()) {
    if (!broker.is_listed || broker.failure.has_value()) brokers.insert(id);
  }
  return brokers;
}

Figures Probe::figures() const {
  Figures figures{.transactions = transactions_.ledger().committed()};
  for (const ProbedPartition& one : partitions_) {
    figures.written += one.acknowledged();
    figures.read += one.read();
  }
  for (const ProbedGroup& group : groups_) figures.commits += group.commits();
  return figures;
}

std::vector<std::string> Probe::Groups() const {
  std::vector<std::string> groups;
  for (const ProbedGroup& group : groups_) {
    if (group.commits() > 0) groups.push_back(group.name());
  }
  return groups;
}

void Probe::BeginAudit() {
  QCHECK(!audit_began_.has_value());
  audit_began_ = loop_.Now();
  for (sim::GapLog* const log : {&gaps_, &commit_stalls_, &transaction_stalls_})
    log->End(*audit_began_);
  for (ProbedPartition& partition : partitions_) partition.BeginAudit();
  for (ProbedGroup& group : groups_) group.BeginAudit();
  if (has_transactions_) transactions_.BeginAudit();
}

std::optional<TopicDeletions::Deletion> Probe::DeletionOf(
    const std::vector<PartitionName>& topic) const {
  return cluster_.timeline().deletions().Of(topic.front().topic);
}

Probe::Pending Probe::PendingAudit() {
  const MonoTime now = loop_.Now();
  for (const auto* const topic : {&options_.partitions, &options_.transaction_partitions}) {
    const std::optional<TopicDeletions::Deletion> deletion = DeletionOf(*topic);
    if (!deletion.has_value()) continue;
    const std::string text = absl::StrFormat(
        "the topic %s has been gone since %s, with all its records%s: somebody has deleted it, or "
        "the cluster has lost its metadata",
        topic->front().topic, cluster_.time().Text(deletion->since),
        deletion->is_recreated ? ", and a new one has its name" : "");
    // The other topic may still show a violation.
    const bool awaits_records = topic != &options_.partitions && !AreRecordsAudited();
    if (awaits_records) break;
    return {text, deletion->is_recreated || now - deletion->since >= kUnknownForGood};
  }
  if (Pending reads = PendingReads(); !reads.text.empty()) return reads;
  // Otherwise the audit may have read a topic that was created a moment ago.
  read_back_at_ = read_back_at_.value_or(now);
  if (cluster_.known_as_of() < *read_back_at_ || outages_.sampled_at() < *audit_began_)
    return {"no broker has sent metadata", false, true};
  return {};
}

bool Probe::AreRecordsAudited() const {
  return std::ranges::all_of(partitions_,
                             [](const ProbedPartition& one) { return one.ledger().is_audited(); });
}

Probe::Pending Probe::PendingReads() {
  for (const ProbedPartition& one : partitions_) {
    if (one.ledger().is_audited()) continue;
    const std::string what = one.name().ToString() + " could not be read back";
    if (one.write_trouble().text.empty()) return Waiting(what, one.audit_trouble());
    return Waiting(what + " up to a new record, because writes fail", one.write_trouble());
  }
  for (const ProbedGroup& one : groups_) {
    if (has_commits_ && !one.is_audited())
      return Waiting("the offset of group " + one.name() + " could not be fetched", one.trouble());
  }
  if (!has_transactions_) return {};
  if (!transactions_.ledger().is_audited())
    return Waiting("the transactions could not be read back", transactions_.trouble());
  transactions_.producer().Stop();
  // An open transaction would hold back other readers of an existing topic until its timeout.
  if (!transactions_.producer().idle()) return {"the last transaction is open", false, true};
  return {};
}

int64_t Probe::audit_progress() const {
  int64_t progress = transactions_.audited();
  for (const ProbedPartition& one : partitions_) progress += one.audited();
  return progress;
}

void Probe::JudgeRecords(Observation* observation) const {
  using enum Violation::Kind;
  if (AreRecordsAudited()) observation->checked = {kLost, kDuplicated, kReordered};
  int64_t expired = 0;
  for (const ProbedPartition& one : partitions_)
    expired += one.ledger().Judge(&observation->violations);
  if (expired > 0) {
    observation->undecided.push_back(
        Counted(expired, "record") +
        " could not be read back, because the log start offset had passed them");
  }
  if (!has_commits_) return;
  if (std::ranges::all_of(groups_, &ProbedGroup::is_audited))
    observation->checked.insert(kOffsetWentBack);
  for (const ProbedGroup& group : groups_) group.Judge(cluster_.time(), &observation->violations);
  observation->commit_stall = LongestIn(commit_stalls_, loop_.Now());
}

Observation Probe::Finish() {
  QCHECK(audit_began_.has_value());
  Observation observation;
  cluster_.Describe(&observation);
  observation.least_gap = gaps_.least();
  observation.gaps = gaps_.All(loop_.Now());
  observation.omitted_gaps = gaps_.omitted();
  std::erase_if(observation.stalls, [this](const Span& one) { return one.begin >= *audit_began_; });
  observation.figures = figures();
  observation.not_checked = not_checked_;
  if (const auto deletion = DeletionOf(options_.partitions); deletion.has_value()) {
    // No broker is to blame for them.
    std::erase_if(observation.gaps,
                  [&](const PartitionGap& gap) { return gap.end() >= deletion->since; });
  } else {
    JudgeRecords(&observation);
  }
  if (has_transactions_ && !DeletionOf(options_.transaction_partitions).has_value()) {
    if (transactions_.ledger().is_audited())
      observation.checked.insert(Violation::Kind::kBrokenTransaction);
    transactions_.ledger().Judge(&observation.violations);
    observation.transaction_stall = LongestIn(transaction_stalls_, loop_.Now());
  }
  outages_.Describe(loop_.Now(), &observation);
  for (const Violation& one : observation.violations.kept()) observation.checked.insert(one.kind);
  if (const Pending pending = PendingAudit(); !pending.text.empty() && !pending.is_optional)
    observation.undecided.push_back(pending.text);
  return observation;
}

}  // namespace quorate::verify
