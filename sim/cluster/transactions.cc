// Clients with transactions, and what becomes of those. Part of Simulation (simulation.h).
#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "sim/cluster/simulation.h"

namespace quorate::sim {

bool Simulation::StartTransactors() {
  if (scenario_.transactors == 0) return true;
  const std::vector<PartitionName> partitions = PartitionsOf(TransactionsTopic());
  for (int i = 0; i < scenario_.transactors; ++i) {
    SimClient& client = NewClient("transactor" + std::to_string(i));
    const std::string id = "id" + std::to_string(std::max(0, i - 1));
    transactors_.push_back(
        std::make_unique<SimTransactor>(client, i, id, partitions, *this, transactions_));
    transactors_.back()->ReuseSequences();
    producer_processes_.push_back(&ProcessOf(client));
    RunAs(client, [this] { transactors_.back()->Start(); });
  }
  ConsumerOptions options = CommittedReaderOptions(/*last=*/false);
  options.rack = RackOf(scenario_, 2);
  readers_.push_back(StartConsumer("committed-reader", partitions, options));
  const bool found = RunUntil(
      [this] { return std::ranges::all_of(transactors_, &SimTransactor::found_coordinators); },
      kStartPatience);
  if (!found && verdict_.ok()) {
    verdict_.Add("liveness", "a transaction does not begin: " + transactors_[0]->last_error());
  }
  return found;
}

void Simulation::AuditTransactions() {
  if (transactors_.empty()) return;
  const auto expect = [this](bool well, const std::string& text) {
    if (!well && verdict_.ok()) verdict_.Add("transactions", text);
    return well;
  };
  std::map<int32_t, uint64_t> before;
  for (const auto& client : transactors_) {
    before[client->number()] = client->committed();
    client->BackOff();
  }
  const auto has_committed = [&](const auto& one) {
    return one->committed() > before[one->number()];
  };
  const bool works =
      RunUntil([&] { return std::ranges::all_of(transactors_, has_committed); }, kHealPatience);
  std::string errors;
  for (const auto& client : transactors_) errors += "; " + client->last_error();
  if (!expect(works, "a transactional producer no longer commits" + errors)) return;
  for (const auto& client : transactors_) client->Stop();
  const bool ended = RunUntil(
      [&] { return std::ranges::all_of(transactors_, &SimTransactor::idle); }, kReadPatience);
  if (!expect(ended, "a transaction does not end")) return;

  readers_.push_back(StartConsumer("final-committed-reader", PartitionsOf(TransactionsTopic()),
                                   CommittedReaderOptions(/*last=*/true)));
  const bool all_read = RunUntil([this] { return readers_.back()->IsAtEnd(); }, kReadPatience);
  if (!expect(all_read, "a read_committed consumer never reaches the end")) return;

  std::map<int32_t, int64_t> offsets;
  for (const auto& transactor : transactors_) {
    RunAs(transactor->client(), [&offsets, &transactor = *transactor] {
      transactor.ReadGroupOffset(
          [&offsets, number = transactor.number()](int64_t offset) { offsets[number] = offset; });
    });
  }
  const bool known =
      RunUntil([&, this] { return offsets.size() == transactors_.size(); }, kReadPatience);
  if (!expect(known, "an offset that came with a transaction stays unstable")) return;
  for (const auto& [number, offset] : offsets) transactions_.OnGroupOffset(number, offset);
  transactions_.Finish();
}

}  // namespace quorate::sim
