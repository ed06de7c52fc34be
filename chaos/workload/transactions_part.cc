#include "chaos/workload/transactions_part.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"

namespace quorate::sim {
namespace {

constexpr int kTransactors = 3;

// The first two clients share one.
int IdOf(int client) { return std::max(0, client - 1); }

}  // namespace

TransactionsPart::TransactionsPart(LiveClients& clients, const TopicPlan& topic, std::string id)
    : WorkloadPart(clients, topic), id_(std::move(id)) {}

std::vector<Phase> TransactionsPart::Closing() {
  return {
      // Two producers with one id can fence each other forever, however healthy the cluster is.
      {"transactions", [this] { transactors_[0]->Stop(); },
       [this] { return transactors_[0]->idle() ? "" : NotEnded(); }, kHealPatience},
      {"transactions", [this] { before_ = CommittedById(); }, [this] { return NotCommitting(); },
       kHealPatience},
      {"transactions",
       [this] {
         for (const auto& one : transactors_) one->Stop();
       },
       [this] { return NotEnded(); }, kHealPatience},
      {"transactions", [this] { ReadAll(); }, [this] { return NotRead(); }, kReadPatience},
      {"", [this] { Judge(); }, nullptr, Micros(0)},
  };
}

void TransactionsPart::Start() {
  for (int i = 0; i < kTransactors; ++i) {
    transactors_.push_back(std::make_unique<SimTransactor>(
        clients_.Make(absl::StrFormat("transactor%d", i)), i, absl::StrFormat("%s%d", id_, IdOf(i)),
        partitions_, judge_, judge_.transactions()));
    transactors_.back()->Start();
  }
  reader_ = StartReader("committed-reader", judge_.CommittedReaderOptions(/*last=*/false));
}

std::string TransactionsPart::NotBegun() const {
  for (const auto& one : transactors_) {
    if (!one->found_coordinators()) return "a transaction does not begin: " + one->last_error();
  }
  return committed() > 0 ? "" : "nothing is committed: " + transactors_[0]->last_error();
}

std::map<int, uint64_t> TransactionsPart::CommittedById() const {
  std::map<int, uint64_t> committed;
  for (const auto& one : transactors_) committed[IdOf(one->number())] += one->committed();
  return committed;
}

std::string TransactionsPart::NotCommitting() const {
  const std::map<int, uint64_t> now = CommittedById();
  for (const auto& one : transactors_) {
    const int id = IdOf(one->number());
    if (now.at(id) > before_.at(id)) continue;
    return absl::StrFormat("nothing is committed under %s%d any more: %s", id_, id,
                           one->last_error());
  }
  return "";
}

std::string TransactionsPart::NotEnded() const {
  for (const auto& one : transactors_) {
    if (!one->idle()) return "a transaction does not end: " + one->last_error();
  }
  return "";
}

void TransactionsPart::ReadAll() {
  reader_->Stop();
  final_reader_ =
      StartReader("final-committed-reader", judge_.CommittedReaderOptions(/*last=*/true));
  for (const auto& one : transactors_) {
    one->ReadGroupOffset(
        [this, number = one->number()](int64_t offset) { group_offsets_[number] = offset; });
  }
}

std::string TransactionsPart::NotRead() const {
  if (group_offsets_.size() < transactors_.size()) {
    return "an offset that came with a transaction stays unstable";
  }
  return Unread(*final_reader_);
}

void TransactionsPart::Judge() {
  // What could not be read, or goes on, is reported already.
  if (!NotRead().empty() || !NotEnded().empty()) return;
  for (const auto& [number, offset] : group_offsets_) {
    judge_.transactions().OnGroupOffset(number, offset);
  }
  judge_.transactions().Finish();
}

}  // namespace quorate::sim
