#include "broker/net/accept_queue.h"

#include <algorithm>
#include <utility>

namespace quorate {
namespace {

constexpr Micros kMaxAddressWait = std::chrono::seconds(1);

}  // namespace

void AcceptQueue::Add(std::unique_ptr<Connection> stream) {
  const std::optional<Micros> wait = Reserve(stream->peer().host);
  if (wait == Micros(0)) return Enqueue(std::move(stream));
  if (held_.size() >= kMaxWaiting)
    return wait ? Enqueue(std::move(stream)) : Reject(std::move(stream));
  ++shared_.delayed;
  Held& held = held_[++last_held_];
  held.stream = std::move(stream);
  held.timer = loop_->RunAfter(wait.value_or(kMaxAddressWait), [this, id = last_held_, wait] {
    std::unique_ptr<Connection> due = std::move(held_.extract(id).mapped().stream);
    wait ? Enqueue(std::move(due)) : Reject(std::move(due));
  });
}

std::optional<Micros> AcceptQueue::Reserve(const std::string& address) {
  const double rate = shared_.rate_of ? shared_.rate_of(address) : 0;
  if (rate <= 0) return Micros(0);
  const MonoTime now = loop_->Now();
  const QuotaWindow& window = shared_.window;
  if (now >= shared_.next_sweep) {
    std::erase_if(shared_.addresses,
                  [&](const auto& one) { return one.second.IsIdle(now, window); });
    shared_.next_sweep = now + window.length();
  }
  TokenBucket& bucket = shared_.addresses[address];
  bucket.Refill(now, rate, window, window.seconds());
  const Micros wait = bucket.WaitFor(1);
  if (wait > kMaxAddressWait) return std::nullopt;
  bucket.Take(1);
  return wait;
}

void AcceptQueue::Reject(std::unique_ptr<Connection> stream) {
  ++shared_.rejected;
  done_(std::move(stream), false);
}

void AcceptQueue::Enqueue(std::unique_ptr<Connection> stream) {
  // Clients give up after about ten seconds, and their turns would be wasted.
  const size_t rate = std::max(std::min(listener_.per_second, shared_.broker.per_second), 1);
  if (queue_.size() >= std::min(kMaxWaiting, 10 * rate)) return Reject(std::move(stream));
  queue_.push_back(std::move(stream));
  if (timer_ == TimerId::kNone) Release();
  if (!queue_.empty()) ++shared_.delayed;
}

void AcceptQueue::Release() {
  timer_ = TimerId::kNone;
  while (!queue_.empty()) {
    Micros wait(0);
    for (ConnectionRate* rate : {&listener_, &shared_.broker}) {
      if (rate->per_second == INT32_MAX) continue;
      rate->bucket.Refill(loop_->Now(), std::max(rate->per_second, 1), shared_.window,
                          shared_.window.seconds());
      // A turn is reserved, so that a busy listener cannot starve the others.
      rate->bucket.Take(1);
      wait = std::max(wait, rate->bucket.WaitFor(0));
    }
    const auto admit = [this] {
      std::unique_ptr<Connection> stream = std::move(queue_.front());
      queue_.pop_front();
      done_(std::move(stream), true);
    };
    if (wait > Micros(0)) {
      timer_ = loop_->RunAfter(wait, [this, admit] {
        admit();
        Release();
      });
      return;
    }
    admit();
  }
}

void AcceptQueue::Clear() {
  if (timer_ != TimerId::kNone) loop_->Cancel(std::exchange(timer_, TimerId::kNone));
  for (const auto& [id, held] : held_) loop_->Cancel(held.timer);
  held_.clear();
  queue_.clear();
}

}  // namespace quorate
