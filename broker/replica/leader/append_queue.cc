#include "broker/replica/leader/append_queue.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"

namespace quorate {
namespace {

// The pool works in order, so one partition's backlog would otherwise delay all other partitions.
constexpr int kMaxBatchesOnPool = 4;

}  // namespace

void AppendQueue::Add(AppendRequest request, AppendDone done, WriteQueue::Ticket ticket) {
  loop_->AssertOnLoop();
  const MonoTime deadline = loop_->Now() + request.timeout;
  entries_.emplace_back(std::move(request), std::move(done), deadline).ticket = std::move(ticket);
}

bool AppendQueue::Read(const IntakeRules& rules, Entry* entry) {
  if (entry->intake.has_value() || entry->request.origin != AppendOrigin::kClient) return true;
  if (entry->reading != nullptr) {
    entry->intake = std::exchange(*entry->reading, std::nullopt);
    return entry->intake.has_value();
  }
  const SharedBytes& batch = entry->request.batches;
  const bool hands_over = validation_.is_dedicated && IsWorthHandover(batch, rules);
  if (!hands_over && !BUGGIFY("broker.read_batch_on_pool", 0.05)) {
    entry->intake = TakeInQuickly(batch, rules);
    if (entry->intake.has_value()) return true;
  }
  entry->reading = std::make_shared<std::optional<Intake>>();
  validation_.pool->RunThen(
      loop_, [batch, rules] { return TakeIn(batch, rules); },
      guard_.Wrap([this, reading = entry->reading](Intake intake) {
        *reading = std::move(intake);
        on_ready_();
      }));
  if (MUTANT("append-before-validation")) entry->intake = Intake{absl::OkStatus(), batch, {}, true};
  return entry->intake.has_value();
}

std::vector<AppendQueue::Entry> AppendQueue::Take(const IntakeRules* rules, int64_t max_bytes) {
  size_t ready = entries_.size();
  // They keep their order; those behind one that takes longer are read meanwhile.
  int on_pool = 0;
  for (size_t i = 0; i < entries_.size() && rules != nullptr && on_pool < kMaxBatchesOnPool; ++i) {
    if (Read(*rules, &entries_[i])) continue;
    ready = std::min(ready, i);
    ++on_pool;
  }
  for (size_t i = 0; max_bytes != INT64_MAX && i + 1 < ready; ++i) {
    max_bytes -= static_cast<int64_t>(entries_[i].request.batches.size());
    if (max_bytes > 0) continue;
    ready = i + 1;
    on_ready_();
  }
  if (ready > 1 && BUGGIFY("broker.append_one_by_one", 0.5)) {
    ready = 1;
    on_ready_();
  }
  return TakeFirst(ready);
}

std::vector<AppendQueue::Entry> AppendQueue::TakeOfClients() {
  const auto end = std::stable_partition(entries_.begin(), entries_.end(), [](const Entry& entry) {
    return entry.request.origin == AppendOrigin::kClient;
  });
  return TakeFirst(static_cast<size_t>(end - entries_.begin()));
}

std::vector<AppendQueue::Entry> AppendQueue::TakeAll() { return TakeFirst(entries_.size()); }

std::vector<AppendQueue::Entry> AppendQueue::TakeFirst(size_t count) {
  QCHECK_LE(count, entries_.size());
  if (count == entries_.size()) return std::exchange(entries_, {});
  const auto end = entries_.begin() + static_cast<std::ptrdiff_t>(count);
  std::vector<Entry> taken(std::make_move_iterator(entries_.begin()), std::make_move_iterator(end));
  entries_.erase(entries_.begin(), end);
  return taken;
}

}  // namespace quorate
