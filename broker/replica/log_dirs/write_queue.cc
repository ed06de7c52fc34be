#include "broker/replica/log_dirs/write_queue.h"

#include <algorithm>

#include "base/check.h"
#include "base/event_loop.h"

namespace quorate {
namespace {

// The writer finds the next group while the loop takes the last one.
constexpr size_t kMaxGroupsOnWriter = 2;
// A shorter step has only used the page cache.
constexpr Micros kWaitingStep = Millis(2);
constexpr Micros kEndOfStretch = Millis(20);

}  // namespace

WriteQueue::WriteQueue(EventLoop* loop, DiskWriter* writer, int64_t max_held_bytes,
                       BlockingPool* relief, int64_t directories)
    : loop_(loop),
      writer_(writer),
      thread_(writer == nullptr ? nullptr : writer->thread()),
      relief_(relief),
      max_held_bytes_(thread_ == nullptr ? 0 : max_held_bytes),
      max_wait_(kMaxWaitOnLoop / directories) {
  QCHECK_GE(max_held_bytes, 0);
}

void WriteQueue::Admit(Task task) {
  loop_->AssertOnLoop();
  admitted_.push_back(std::move(task));
  if (admitted_.size() == 1) PostTurn();
}

void WriteQueue::PostTurn() {
  loop_->Post(guard_.Wrap([this] { RunTurn(); }));
}

void WriteQueue::RunTurn() {
  QCHECK(!admitted_.empty());
  steps_on_loop_ = 0;
  for (size_t left = std::min(admitted_.size(), kMaxStepsPerGroup); left > 0; --left) {
    // It stays in the queue while it runs, so that those that it admits post no second turn.
    std::exchange(admitted_.front(), nullptr)();
    admitted_.pop_front();
  }
  if (!admitted_.empty()) PostTurn();
}

WriteQueue::Ticket WriteQueue::TicketFor(int64_t Bytes::*counter, int64_t bytes) {
  QCHECK_GE(bytes, 0);
  (*bytes_).*counter += bytes;
  return {&((*bytes_).*counter), Uncount{bytes_, bytes}};
}

bool WriteQueue::MustReject() const {
  return holds_too_much() && !running_.empty() && loop_->Now() - running_.front() >= kStallAfter;
}

MonoTime WriteQueue::Now() const { return loop_->Now(); }

void WriteQueue::NoteStepOnLoop(MonoTime begun) {
  const MonoTime now = Now();
  if (now - begun < kWaitingStep) return;
  waited_ = (begun - waited_until_ < kEndOfStretch ? waited_ : Micros(0)) + (now - begun);
  waited_until_ = now;
  needs_relief_ = relief_ != nullptr && waited_ >= max_wait_;
}

void WriteQueue::RunGroupOnLoop(Group group) {
  size_t count = 0;
  for (; count < group.size() && (count == 0 || !needs_relief_); ++count) {
    const MonoTime begun = Now();
    if (writer_ != nullptr) writer_->Begin();
    group[count]->RunStep();
    NoteStepOnLoop(begun);
  }
  if (writer_ != nullptr) writer_->End();
  for (; group.size() > count; group.pop_back()) waiting_.push_front(std::move(group.back()));
  OnGroupEnded(std::move(group));
}

void WriteQueue::Add(std::unique_ptr<Write> write) {
  loop_->AssertOnLoop();
  waiting_.push_back(std::move(write));
  StartGroups();
}

void WriteQueue::StartGroups() {
  while (!waiting_.empty() && running_.size() < (thread_ == nullptr ? 1 : kMaxGroupsOnWriter)) {
    Group group(std::min(waiting_.size(), kMaxStepsPerGroup));
    for (std::unique_ptr<Write>& write : group) {
      write = std::move(waiting_.front());
      waiting_.pop_front();
    }
    running_.push_back(loop_->Now());
    BlockingPool* const pool = needs_relief_ ? relief_ : thread_;
    if (pool == nullptr) {
      loop_->Post(guard_.Wrap(
          [this, group = std::move(group)]() mutable { RunGroupOnLoop(std::move(group)); }));
      continue;
    }
    auto run = [writer = writer_, group = std::move(group)]() mutable {
      for (const std::unique_ptr<Write>& write : group) {
        if (writer != nullptr) writer->Begin();
        write->RunStep();
      }
      if (writer != nullptr) writer->End();
      return std::move(group);
    };
    pool->RunThen(loop_, std::move(run),
                  guard_.Wrap([this](Group ended) { OnGroupEnded(std::move(ended)); }));
  }
}

void WriteQueue::OnGroupEnded(Group group) {
  QCHECK(!running_.empty());
  QCHECK(!group.empty());
  for (std::unique_ptr<Write>& write : group) {
    if (write->Continue()) waiting_.push_back(std::move(write));
    write.reset();
  }
  running_.pop_front();
  steps_on_loop_ = 0;
  if (waiting_.empty()) needs_relief_ = false;
  StartGroups();
  while (HasRoom() && !awaiting_room_.empty()) {
    Task task = std::move(awaiting_room_.front());
    awaiting_room_.pop_front();
    task();
  }
}

}  // namespace quorate
