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

Probe::Pending Waiting(const std::string& what, const ClientTrouble& trouble) {
  return {trouble.text().empty() ? what : what + ": " + trouble.text()};
}

// At the start, a refusal is final. Later, a broker that starts may not have the ACLs yet.
Probe::Pending PendingOf(const std::string& what, const ClientTrouble& trouble) {
  return {Waiting(what, trouble).text, trouble.is_refusal()};
}

}  // namespace

Probe::Probe(EventLoop& loop, Network& network, ProbeOptions options)
    : options_(std::move(options)),
      ground_{loop, network, options_.name},
      cluster_(ground_, options_.bootstrap, TopicsOf(options_), options_.partitions),
      transactions_(options_.transaction_partitions),
      transaction_writer_(ground_, cluster_, options_.name, options_.transaction_partitions,
                          transactions_) {
  for (const PartitionName& name : options_.partitions) {
    const ProbedPartition& partition = partitions_.emplace_back(
        ground_, cluster_, RecordWriter::Options{name, options_.acks, options_.rate}, gaps_);
    if (committers_.size() == kMaxProbeGroups) continue;
    committers_.emplace_back(ground_, cluster_, absl::StrFormat("%s-%d", options_.name, name.index),
                             name, [&partition] { return partition.reader().position(); });
  }
}

void Probe::Start() {
  cluster_.Start();
  for (ProbedPartition& partition : partitions_) partition.Start();
  for (OffsetCommitter& committer : committers_) committer.Start();
  transaction_writer_.Start();
}

Probe::Pending Probe::PendingStart() const {
  if (std::string silent = cluster_.NotResponding(); !silent.empty()) return {std::move(silent)};
  for (const ProbedPartition& one : partitions_) {
    if (one.writer().acknowledged() == 0)
      return PendingOf("nothing is written to " + one.name().ToString(), one.writer().trouble());
    if (one.reader().records() == 0)
      return PendingOf("nothing is read from " + one.name().ToString(), one.reader().trouble());
  }
  for (const OffsetCommitter& one : committers_) {
    if (one.commits() == 0 && !one.trouble().is_refusal())
      return {"no offset is committed", false, true};
  }
  if (transactions_.committed() == 0 && !transaction_writer_.trouble().is_refusal())
    return {"no transaction is committed", false, true};
  return {};
}

void Probe::Begin() {
  const auto idle = std::ranges::find(committers_, 0, &OffsetCommitter::commits);
  has_commits_ = idle == committers_.end();
  if (!has_commits_) {
    not_checked_.push_back(absl::StrFormat("committed offsets, because group %s got %s",
                                           idle->key(), idle->trouble().text()));
    for (OffsetCommitter& committer : committers_) committer.Stop();
  }
  if (transactions_.committed() == 0) {
    not_checked_.push_back(absl::StrFormat("transactions, because transactional ID %s got %s",
                                           options_.name, transaction_writer_.trouble().text()));
    transaction_writer_.Stop();
  } else {
    for (size_t i = 0; i < options_.transaction_partitions.size(); ++i)
      transaction_auditors_.emplace_back(ground_, cluster_, TransactionAuditOptions(i));
  }
  Micros round_trip{0};
  std::string why_not_idempotent;
  for (const ProbedPartition& one : partitions_) {
    round_trip = std::max(round_trip, one.writer().round_trip());
    why_not_idempotent = std::max(why_not_idempotent, one.writer().why_not_idempotent());
  }
  if (!why_not_idempotent.empty())
    not_checked_.push_back("idempotent retries, because the producer got " + why_not_idempotent);
  cluster_.Begin();
  // On a distant cluster, every write takes longer than kLeastProbeGap.
  const Micros least = kLeastProbeGap + 2 * round_trip;
  gaps_.Begin(ground_.loop.Now(), std::min(least, options_.max_gap.value_or(least)));
}

PartitionReader::Options Probe::TransactionAuditOptions(size_t lane) {
  return {
      .partition = options_.transaction_partitions[lane],
      .kind = RecordKind::kTransactional,
      .on_record = [this, lane](int64_t number, int64_t) { transactions_.OnAudited(lane, number); },
      .on_start =
          [this, lane](int64_t offset) {
            transactions_.BeginAudit(lane, transaction_cut_, offset > 0);
          }};
}

Figures Probe::figures() const {
  Figures figures{.transactions = transactions_.committed()};
  for (const ProbedPartition& one : partitions_) {
    figures.written += one.writer().acknowledged();
    figures.read += one.reader().records();
  }
  for (const OffsetCommitter& committer : committers_) figures.commits += committer.commits();
  return figures;
}

std::vector<std::string> Probe::Groups() const {
  std::vector<std::string> groups;
  for (const OffsetCommitter& committer : committers_) {
    if (committer.commits() > 0) groups.push_back(committer.key());
  }
  return groups;
}

void Probe::BeginAudit() {
  QCHECK(!audit_began_.has_value());
  audit_began_ = ground_.loop.Now();
  gaps_.End(*audit_began_);
  for (ProbedPartition& partition : partitions_) partition.BeginAudit();
  for (OffsetCommitter& committer : committers_) committer.BeginAudit();
  transaction_cut_ = transactions_.begun();
  for (PartitionReader& auditor : transaction_auditors_) auditor.Start();
}

std::optional<TopicDeletions::Deletion> Probe::DeletionOf(
    const std::vector<PartitionName>& topic) const {
  return cluster_.timeline().deletions().Of(topic.front().topic);
}

Probe::Pending Probe::PendingAudit() {
  const MonoTime now = ground_.loop.Now();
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
  if (cluster_.known_as_of() < *read_back_at_) return {"no broker has sent metadata", false, true};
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
    if (one.writer().trouble().text().empty()) return Waiting(what, one.auditor().trouble());
    return Waiting(what + " up to a new record, because writes fail", one.writer().trouble());
  }
  for (const OffsetCommitter& one : committers_) {
    if (has_commits_ && !one.is_audited())
      return Waiting("the offset of group " + one.key() + " could not be fetched", one.trouble());
  }
  if (!has_transactions()) return {};
  if (!transactions_.is_audited())
    return Waiting("the transactions could not be read back", transaction_writer_.trouble());
  for (PartitionReader& auditor : transaction_auditors_) auditor.Stop();
  transaction_writer_.Finish();
  // An open transaction would hold back other readers of an existing topic until its timeout.
  if (!transaction_writer_.is_stopped()) return {"the last transaction is open", false, true};
  return {};
}

int64_t Probe::audit_progress() const {
  int64_t progress = 0;
  for (const ProbedPartition& one : partitions_) progress += one.auditor().records();
  // An auditor that has passed the cut reads on, and would hide that another one is stuck.
  for (const PartitionReader& auditor : transaction_auditors_) {
    progress += std::min(auditor.records(), transaction_cut_);
  }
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
  if (std::ranges::all_of(committers_, &OffsetCommitter::is_audited))
    observation->checked.insert(kOffsetWentBack);
  for (const OffsetCommitter& committer : committers_) {
    committer.Judge(&observation->violations);
    observation->commit_stall =
        std::ranges::max(observation->commit_stall, committer.LongestStall(), {}, &Span::length);
  }
}

Observation Probe::Finish() {
  QCHECK(audit_began_.has_value());
  Observation observation;
  cluster_.Describe(&observation);
  gaps_.Describe(ground_.loop.Now(), &observation);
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
  if (has_transactions() && !DeletionOf(options_.transaction_partitions).has_value()) {
    if (transactions_.is_audited()) observation.checked.insert(Violation::Kind::kBrokenTransaction);
    transactions_.Judge(&observation.violations);
    observation.transaction_stall = transaction_writer_.LongestStall();
  }
  for (const Violation& one : observation.violations.kept()) observation.checked.insert(one.kind);
  if (const Pending pending = PendingAudit(); !pending.text.empty() && !pending.is_optional)
    observation.undecided.push_back(pending.text);
  return observation;
}

}  // namespace quorate::verify
