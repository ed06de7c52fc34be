#include "chaos/verify/probed_transactions.h"

#include "chaos/verify/probe_record.h"

namespace quorate::verify {

ProbedTransactions::ProbedTransactions(ClusterWatcher& cluster,
                                       const std::vector<PartitionName>& partitions,
                                       sim::GapLog& stalls)
    : partitions_(partitions),
      ledger_(partitions),
      writes_(cluster.NewClient()),
      audits_(cluster.NewClient()),
      producer_(writes_, 0, writes_.name(), partitions, *this, *this) {
  producer_.UseRecords(ProbeRecordMaker(writes_.name(), RecordKind::kTransactional));
  writes_.on_outcome = [this, &stalls] {
    if (!trouble().text.empty()) return;
    const sim::GapLog::Key key(PartitionGap::Kind::kWrites, partitions_.front());
    stalls.OnProgress(key, writes_.loop().Now());
    stalls.Await(key, writes_.loop().Now() + sim::SimTransactor::kSteadyPause);
  };
}

void ProbedTransactions::BeginAudit() {
  const int64_t cut = ledger_.begun();
  for (size_t lane = 0; lane < partitions_.size(); ++lane) {
    const auto on_record = [this, lane, cut](int64_t number, int64_t /*offset*/) {
      audited_ += number < cut ? 1 : 0;
      ledger_.OnAudited(lane, number);
    };
    const auto on_log_start = [this, lane, cut](int64_t offset) {
      ledger_.BeginAudit(lane, cut, offset > 0);
    };
    sim::History& history = *this;
    auditors_
        .emplace_back(audits_, std::vector{partitions_[lane]},
                      ProbeConsumerOptions(audits_.name(), RecordKind::kTransactional, on_record,
                                           on_log_start),
                      history)
        .Start();
  }
}

}  // namespace quorate::verify
