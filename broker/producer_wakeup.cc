#include "broker/producer_wakeup.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "base/event_loop.h"

namespace quorate {
namespace {

// The brokers take turns, so that a client never loses all its connections at once.
constexpr Micros kTurn = Millis(1000);
constexpr int kTurns = 5;

}  // namespace

bool RefreshesAfterDisconnect(std::string_view library) {
  // "librdkafka 2.10.0", or "confluent-kafka-python 2.10.0-rdkafka-2.10.0".
  static const RE2 kVersion(R"(rdkafka[ -]v?(\d{1,4})\.(\d{1,4}))");
  int major = 0;
  int minor = 0;
  return RE2::PartialMatch(re2::StringPiece(library.data(), library.size()), kVersion, &major,
                           &minor) &&
         std::pair(major, minor) >= std::pair(2, 10);
}

void ProducerWakeup::OnImage(const MetadataImage& image, const MetadataDelta& delta,
                             Task disconnect) {
  const auto is_expiry = [](const AppliedBatch& batch) {
    return batch.cause.trigger == "broker-lease-expired";
  };
  if (delta.brokers.empty() || !image.IsUnfenced(self_) || !delta.previous->IsUnfenced(self_) ||
      std::ranges::none_of(delta.batches, is_expiry))
    return;
  const auto turn = std::ranges::count_if(
      image.brokers(), [this](const auto& one) { return one.first < self_ && !one.second.fenced; });
  loop_->Cancel(timer_);
  timer_ = loop_->RunAfter(kTurn * (turn % kTurns),
                           guard_.Wrap([this, disconnect = std::move(disconnect)]() mutable {
                             timer_ = TimerId::kNone;
                             disconnect();
                           }));
}

}  // namespace quorate
