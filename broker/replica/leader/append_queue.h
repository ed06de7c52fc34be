// broker/replica/leader/append_queue.h
//
// AppendQueue has the appends to a partition that are not in its log yet, in order. Every record of
// a client's batch is read first (batch_intake.h): at once, or on the pool if that takes longer.
//
// Thread-compatible: owned by a Partition.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/blocking_pool.h"
#include "base/clock.h"
#include "base/guard.h"
#include "broker/replica/leader/batch_intake.h"
#include "broker/replica/log_dirs/write_queue.h"
#include "broker/replica/replica_requests.h"

namespace quorate {

class EventLoop;

class AppendQueue {
 public:
  struct Entry {
    Entry() = default;
    Entry(AppendRequest&& append, AppendDone&& on_done, MonoTime until)
        : request(std::move(append)), done(std::move(on_done)), deadline(until) {}

    AppendRequest request;
    AppendDone done;
    MonoTime deadline;
    // Set for a client's batch once it has been read.
    std::optional<Intake> intake = std::nullopt;
    // Set from the moment on at which the pool begins to read the batch.
    std::shared_ptr<std::optional<Intake>> reading = nullptr;
    WriteQueue::Ticket ticket = nullptr;
  };

  // Where batches are read that the loop does not read itself.
  struct Validation {
    BlockingPool* pool = nullptr;
    // A dedicated pool gets every batch that is worth a handover. A shared one gets only those that
    // would hold up the loop for milliseconds.
    bool is_dedicated = false;
  };

  // `on_ready` runs when Take may return more appends than before.
  AppendQueue(EventLoop* loop, const Validation& validation, std::function<void()> on_ready)
      : loop_(loop), validation_(validation), on_ready_(std::move(on_ready)) {}

  void Add(AppendRequest request, AppendDone done, WriteQueue::Ticket ticket = nullptr);
  bool empty() const { return entries_.empty(); }

  // Removes and returns the next appends, up to the first one whose batch is still being read.
  // `rules`: those for the batches. Null: the batches need not be read, as they will be refused.
  // It stops after the append that reaches `max_bytes`.
  std::vector<Entry> Take(const IntakeRules* rules, int64_t max_bytes = INT64_MAX);
  // Removes and returns the appends of clients.
  std::vector<Entry> TakeOfClients();
  // Removes and returns all appends, read or not.
  std::vector<Entry> TakeAll();

  // A batch was rejected with a retriable error. Its producer may have later ones in flight, which
  // then arrive with a gap in their sequence numbers.
  void NoteRetriableError() { had_retriable_error_ = true; }
  bool had_retriable_error() const { return had_retriable_error_; }

 private:
  // True if the batch has been read. If that would take longer, the pool reads it.
  bool Read(const IntakeRules& rules, Entry* entry);
  std::vector<Entry> TakeFirst(size_t count);

  EventLoop* const loop_;
  const Validation validation_;
  const std::function<void()> on_ready_;
  std::vector<Entry> entries_;
  Guard guard_;
  bool had_retriable_error_ = false;
};

}  // namespace quorate
