#include "diagnosis/transaction_checks.h"

#include <algorithm>
#include <set>

#include "admin/transactions.h"
#include "diagnosis/finding/links.h"

namespace quorate {
namespace {

// Kafka's default timeout, so only a producer that has raised it gets there.
constexpr WallMillis kLongTransactionMs = 60'000;
// Groups are watched for longer, so a younger transaction is not the one that they wait for.
constexpr WallMillis kBlockingTransactionMs = 3000;

}  // namespace

void AddOpenTransactions(BrokerClients& clients, bool all_long_ones, WhyFindings* findings,
                         Gaps* gaps) {
  std::set<PartitionName> blocked;
  for (const WhyFinding& one : *findings) {
    if (const auto awaited = AwaitedPartitions(one))
      blocked.insert(awaited->begin(), awaited->end());
  }
  if (blocked.empty() && !all_long_ones) return;
  Gaps only_of_notes;
  auto open =
      ListTransactions(clients, /*all=*/false).Take(blocked.empty() ? &only_of_notes : gaps);
  // In each partition, the oldest one blocks.
  std::ranges::stable_sort(open, {}, &DescribedTransaction::transaction_start_time_ms);
  for (const DescribedTransaction& one : open) {
    if (one.transaction_start_time_ms <= 0) continue;
    const WallMillis age = clients.clock().WallNow() - one.transaction_start_time_ms;
    WhyFinding finding(Problem::kTransactionOpen, {},
                       {{"id", one.transactional_id},
                        {"open_ms", age},
                        {"timeout_ms", one.transaction_timeout_ms}});
    finding.since = one.transaction_start_time_ms;
    for (const auto& topic : one.topics) {
      for (const int32_t index : topic.partitions)
        finding.scope.partitions.emplace_back(topic.topic, index);
    }
    bool blocks = false;
    for (const PartitionName& name : finding.scope.partitions)
      blocks |= age >= kBlockingTransactionMs && blocked.erase(name) > 0;
    if (blocks) finding.weight = FindingWeight::kNow;
    if (blocks || (all_long_ones && age >= kLongTransactionMs && !finding.scope.partitions.empty()))
      findings->push_back(std::move(finding));
  }
}

}  // namespace quorate
