#include "broker/replica/wal/wal_checkpoint.h"

#include <algorithm>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"

namespace quorate {
namespace {

// The first one may have begun before the generation's last append.
constexpr int kFlushesPerAttempt = 2;
constexpr int kMinFlushing = 4;
constexpr int kMaxFlushing = 256;

}  // namespace

WalCheckpoint::WalCheckpoint(Env env, int64_t generation,
                             std::vector<std::shared_ptr<WalMember>> members)
    : env_(std::move(env)),
      generation_(generation),
      failed_(std::move(members)),
      max_flushing_(kMinFlushing) {}

void WalCheckpoint::Continue() {
  for (auto& member : std::exchange(failed_, {})) waiting_.push_back({std::move(member)});
  StartFlushes();
}

bool WalCheckpoint::IsFlushed(WalMember& member) const {
  const WalMember::Span& span = member.SpanIn(generation_);
  QCHECK_EQ(span.generation, generation_);
  if (member.client != nullptr && member.client->IsFlushedTo(span.next)) return true;
  return !env_.writer->IsCurrent(member.log, member.stream);
}

void WalCheckpoint::StartFlushes() {
  if (std::exchange(is_starting_, true)) return;
  while (flushing_ < max_flushing_ && !waiting_.empty()) {
    Item item = std::move(waiting_.front());
    waiting_.pop_front();
    WalClient* const client = item.member->client;
    if (IsFlushed(*item.member)) continue;
    if (client == nullptr || item.flushes++ == kFlushesPerAttempt) {
      if (!MUTANT("wal-releases-unflushed")) failed_.push_back(std::move(item.member));
      continue;
    }
    ++flushing_;
    client->FlushThen(guard_.Wrap([this, item = std::move(item), began = env_.loop->Now()] {
      QCHECK_GT(flushing_, 0);
      --flushing_;
      max_flushing_ += env_.loop->Now() - began < kFlushTime ? 1 : -1;
      max_flushing_ = std::clamp(max_flushing_, kMinFlushing, kMaxFlushing);
      waiting_.push_front(item);
      StartFlushes();
    }));
  }
  is_starting_ = false;
  if (is_done()) env_.on_done();
}

}  // namespace quorate
