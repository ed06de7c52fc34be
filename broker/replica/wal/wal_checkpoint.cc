#include "broker/replica/wal/wal_checkpoint.h"

#include <algorithm>

#include "base/check.h"
#include "base/fault_point.h"

namespace quorate {
namespace {

// The first one may have begun before the generation's last append.
constexpr int kFlushesPerAttempt = 2;
constexpr double kEndsAtFilled = 0.8;
constexpr int kFlushingWhenIdle = 8;
// For a lag of all logs. Each flush also takes some turns of the loop, which are long under load.
constexpr int kFlushingPerLag = 128;

}  // namespace

WalCheckpoint::WalCheckpoint(Env env, int64_t generation,
                             std::vector<std::shared_ptr<WalMember>> members)
    : env_(std::move(env)),
      generation_(generation),
      logs_(members.size()),
      failed_(std::move(members)) {
  QCHECK_GT(logs_, 0U);
}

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

int WalCheckpoint::MaxFlushing() const {
  const double begun = 1 - static_cast<double>(waiting_.size()) / static_cast<double>(logs_);
  const double lag = std::clamp(env_.filled() / kEndsAtFilled - begun, 0.0, 1.0);
  return (env_.is_idle() ? kFlushingWhenIdle : 1) + static_cast<int>(kFlushingPerLag * lag);
}

void WalCheckpoint::StartFlushes() {
  if (std::exchange(is_starting_, true)) return;
  while (!waiting_.empty() && flushing_ < MaxFlushing()) {
    Item item = std::move(waiting_.front());
    waiting_.pop_front();
    WalClient* const client = item.member->client;
    if (IsFlushed(*item.member)) continue;
    if (client == nullptr || item.flushes++ == kFlushesPerAttempt) {
      if (!MUTANT("wal-releases-unflushed")) failed_.push_back(std::move(item.member));
      continue;
    }
    ++flushing_;
    client->FlushThen(guard_.Wrap([this, item = std::move(item)] {
      QCHECK_GT(flushing_, 0);
      --flushing_;
      waiting_.push_front(item);
      StartFlushes();
    }));
  }
  is_starting_ = false;
  if (flushing_ == 0) env_.on_stopped();
}

}  // namespace quorate
