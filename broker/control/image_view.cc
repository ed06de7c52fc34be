#include "broker/control/image_view.h"

#include <algorithm>

#include "base/check.h"
#include "base/event_loop.h"

namespace quorate {
namespace {

// Longer, and clients would go on trying to connect, ever more rarely, and miss its return.
constexpr Micros kJust = std::chrono::seconds(1);

}  // namespace

ImageView::~ImageView() {
  for (auto& [key, waiter] : waiters_) loop_->Cancel(waiter.timer);
}

void ImageView::Update(ImagePtr image) {
  QCHECK(image != nullptr);
  image_ = std::move(image);
  while (!waiters_.empty() && waiters_.begin()->first.first <= image_->index()) {
    auto node = waiters_.extract(waiters_.begin());
    loop_->Cancel(node.mapped().timer);
    node.mapped().done(true);
  }
}

void ImageView::NoteBrokers(const MetadataImage& image, const std::set<NodeId>& changed) {
  for (const NodeId id : changed) {
    const BrokerImage* const broker = image.FindBroker(id);
    if (broker != nullptr && broker->fenced) {
      fenced_at_.try_emplace(id, loop_->Now());
    } else {
      fenced_at_.erase(id);
    }
  }
}

bool ImageView::JustFenced(NodeId broker) const {
  const auto fenced = fenced_at_.find(broker);
  return fenced != fenced_at_.end() && loop_->Now() - fenced->second < kJust;
}

std::optional<MonoTime> ImageView::JustFencedUntil() const {
  std::optional<MonoTime> until;
  for (const auto& [broker, since] : fenced_at_) {
    if (JustFenced(broker)) until = std::max(until.value_or(since), since + kJust);
  }
  return until;
}

void ImageView::WaitFor(LogIndex index, MonoTime deadline, Done done) {
  if (image_->index() >= index) {
    done(true);
    return;
  }
  const uint64_t id = ++last_id_;
  const TimerId timer = loop_->RunAt(deadline, [this, index, id] { Expire(index, id); });
  waiters_.emplace(std::make_pair(index, id), Waiter{std::move(done), timer});
}

void ImageView::Expire(LogIndex index, uint64_t id) {
  auto node = waiters_.extract(std::make_pair(index, id));
  if (!node.empty()) node.mapped().done(false);
}

}  // namespace quorate
