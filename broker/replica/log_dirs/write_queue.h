// broker/replica/log_dirs/write_queue.h
//
// WriteQueue runs the blocking steps of the writes to one log directory (base/disk_work.h). With a
// writer thread they go there in groups, and the loop goes on. Without one the loop runs them
// itself, and lets other tasks in after each group. When many steps in a row wait for the disk, as
// those that create logs do, the pool takes over until the queue is empty.
//
//   Admit --> Run --> waiting --> [ a group of steps ] --> the loop continues each write --> done
//
// It also bounds the request memory that a stalled disk can hold.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <memory>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "base/disk_work.h"
#include "base/disk_writer.h"
#include "base/guard.h"
#include "base/task.h"

namespace quorate {

class EventLoop;

// Bounded by the partitions, each of which has one write at a time.
class WriteQueue {
 public:
  static constexpr size_t kMaxStepsPerGroup = 32;
  // A disk counts as stalled once a group has taken this long.
  static constexpr Micros kStallAfter = std::chrono::milliseconds(80);

  // For so long at a stretch, the loop may wait for the disks of all directories.
  static constexpr Micros kMaxWaitOnLoop = std::chrono::milliseconds(200);

  // `writer` and `relief`, the pool, may be null. `max_held_bytes`: see Hold; 0: no limit.
  WriteQueue(EventLoop* loop, DiskWriter* writer, int64_t max_held_bytes,
             BlockingPool* relief = nullptr, int64_t directories = 1);

  // Runs `work`, and then `done(result)` on the loop, perhaps within the call. Both are dropped if
  // this queue is destroyed first. `may_create`: the log may have no files yet.
  template <typename T, typename Done>
  void Run(DiskWork<T> work, Done done, bool may_create = false) {
    // A lone append is one step, and not worth two looks at the clock. More steps roll segments,
    // and each may have to sync another file to get a descriptor.
    for (bool may_wait = may_create || admitted_.size() > 1; work.Advance(); may_wait = true) {
      if (!MayRunOnLoop())
        return Add(std::make_unique<WriteOf<T, Done>>(std::move(work), std::move(done)));
      const MonoTime begun = may_wait ? Now() : MonoTime();
      if (writer_ != nullptr) writer_->Begin();
      work.RunStep();
      if (writer_ != nullptr) writer_->End();
      if (may_wait) NoteStepOnLoop(begun);
    }
    done(work.TakeResult());
  }

  // Runs `task`, which may begin a write, in a later turn of the loop. A turn admits only as many
  // as the loop may write at once. So each append of a large request runs from its checks to its
  // acknowledgement in one go, while its state is in the processor's cache.
  void Admit(Task task);

  // --- Request memory ---

  // Ends a ticket.
  struct Uncount {
    std::shared_ptr<void> owner;  // of the counter
    int64_t bytes;
    void operator()(int64_t* counter) const { *counter -= bytes; }
  };
  // Counts bytes for as long as it lives. Empty without a limit.
  using Ticket = std::unique_ptr<int64_t, Uncount>;
  // For records that wait to be written. They may exceed the limit until the disk stalls.
  Ticket Hold(int64_t bytes) { return is_limited() ? TicketFor(&Bytes::held, bytes) : nullptr; }
  // The policy for a full queue: records that are not being written yet are rejected.
  bool MustReject() const;
  bool holds_too_much() const { return is_limited() && bytes_->held > max_held_bytes_; }
  // For records that are being written, and so can no longer be rejected. REQUIRES: HasRoom().
  Ticket Stage(int64_t bytes) { return is_limited() ? TicketFor(&Bytes::staged, bytes) : nullptr; }
  bool HasRoom() const { return !is_limited() || bytes_->staged < max_held_bytes_; }
  // Runs `task` after a later group, once there is room.
  void WhenRoom(Task task) { awaiting_room_.push_back(std::move(task)); }
  bool is_limited() const { return max_held_bytes_ > 0; }
  // For one write.
  int64_t max_staged_bytes() const { return is_limited() ? max_held_bytes_ : INT64_MAX; }

 private:
  // A write that waits for its next step.
  class Write {
   public:
    virtual ~Write() = default;
    virtual void RunStep() = 0;
    // Continues on the loop. False if the write has ended.
    virtual bool Continue() = 0;
  };
  template <typename T, typename Done>
  class WriteOf final : public Write {
   public:
    WriteOf(DiskWork<T> work, Done done) : done_(std::move(done)), work_(std::move(work)) {}
    void RunStep() override { work_.RunStep(); }
    bool Continue() override {
      if (work_.Advance()) return true;
      done_(work_.TakeResult());
      return false;
    }

   private:
    Done done_;  // keeps alive what the work refers to
    DiskWork<T> work_;
  };
  using Group = std::vector<std::unique_ptr<Write>>;
  struct Bytes {
    int64_t held = 0;
    int64_t staged = 0;
  };

  bool MayRunOnLoop() {
    return thread_ == nullptr && running_.empty() && !needs_relief_ &&
           ++steps_on_loop_ <= kMaxStepsPerGroup;
  }
  void PostTurn();
  void RunTurn();
  MonoTime Now() const;
  void NoteStepOnLoop(MonoTime begun);
  void RunGroupOnLoop(Group group);
  Ticket TicketFor(int64_t Bytes::*counter, int64_t bytes);
  void Add(std::unique_ptr<Write> write);
  void StartGroups();
  void OnGroupEnded(Group group);

  EventLoop* const loop_;
  DiskWriter* const writer_;
  BlockingPool* const thread_;
  BlockingPool* const relief_;
  const int64_t max_held_bytes_;
  const Micros max_wait_;      // this directory's share of kMaxWaitOnLoop
  std::deque<Task> admitted_;  // a turn is posted unless it is empty
  std::deque<std::unique_ptr<Write>> waiting_;
  std::deque<MonoTime> running_;  // when each group was handed over
  size_t steps_on_loop_ = 0;
  Micros waited_{0};  // by the loop, in the stretch that ended at waited_until_
  MonoTime waited_until_;
  bool needs_relief_ = false;
  const std::shared_ptr<Bytes> bytes_ = std::make_shared<Bytes>();
  std::deque<Task> awaiting_room_;
  Guard guard_;
};

}  // namespace quorate
