#include "console/web/past_reader.h"

#include "console/web/timed_files.h"

namespace quorate {

void PastReader::Enqueue(Work work, absl::AnyInvocable<void(const absl::Status&)> done) {
  if (waiting_.size() >= kMostWaiting) {
    return done(absl::ResourceExhaustedError("too many questions wait for the metadata log"));
  }
  const auto asked = std::make_shared<Asked>();
  asked->work = std::move(work);
  asked->done = std::move(done);
  asked->until = env_.loop->Now() + kPatience;
  // Later than what is read ends by itself: for a pool that has no thread left, or a disk that
  // stands still.
  asked->timer =
      env_.loop->RunAfter(kPatience + std::chrono::seconds(1), guard_.Wrap([this, asked] {
        Finish(asked.get(), absl::DeadlineExceededError("the disk did not respond in time"));
      }));
  waiting_.push_back(asked);
  StartNext();
}

void PastReader::Finish(Asked* asked, const absl::Status& why_not) {
  env_.loop->Cancel(asked->timer);
  if (asked->done) std::exchange(asked->done, nullptr)(why_not);
}

void PastReader::StartNext() {
  while (!waiting_.empty() && !waiting_.front()->done) waiting_.pop_front();
  if (busy_ || waiting_.empty()) return;
  busy_ = true;
  const std::shared_ptr<Asked> asked = std::move(waiting_.front());
  waiting_.pop_front();
  env_.pool->RunThen(
      env_.loop,
      [env = env_, until = asked->until, work = std::move(asked->work)]() mutable {
        TimedFiles files(env.files, env.clock, until);
        auto past = MetadataPast::Open(&files, env.directory);
        work(past.ok() ? absl::StatusOr<MetadataPast*>(past->get()) : past.status());
        return true;
      },
      guard_.Wrap([this, asked](bool) {
        busy_ = false;
        Finish(asked.get(), absl::OkStatus());
        StartNext();
      }));
}

}  // namespace quorate
