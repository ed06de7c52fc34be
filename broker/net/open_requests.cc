#include "broker/net/open_requests.h"

#include <utility>

#include "base/check.h"

namespace quorate {
namespace {

// Quorate's tools ask all nodes at once through one broker, and the questions are independent.
constexpr int16_t kAskNodeKey = 31000;

}  // namespace

bool OpenRequests::MustEndBefore(int16_t api_key) const {
  const bool is_pipelined = api_key == RequestMemories::kProduceKey || api_key == kAskNodeKey;
  return !empty() && (api_key != last_key_ || !is_pipelined);
}

uint64_t OpenRequests::Add(std::optional<int16_t> api_key, size_t bytes, RequestMemory* memory) {
  QCHECK_GT(bytes, size_t{0});
  memory->Take(bytes);
  bytes_ += bytes;
  last_key_ = api_key;
  slots_.push_back(
      Slot{.bytes = bytes, .held = bytes, .memory = memory, .done = false, .response = {}});
  return first_sequence_ + slots_.size() - 1;
}

bool OpenRequests::Complete(uint64_t sequence, std::vector<OutPiece> response, Connection& stream) {
  QCHECK_GE(sequence, first_sequence_);
  QCHECK_LT(sequence - first_sequence_, slots_.size());
  Slot& slot = slots_[sequence - first_sequence_];
  QCHECK(!slot.done);
  slot.done = true;
  slot.response = std::move(response);
  if (sequence != first_sequence_ && !any_order_) return false;
  Send(slot, stream);
  for (; !slots_.empty() && slots_.front().done; slots_.pop_front(), ++first_sequence_) {
    if (slots_.front().bytes > 0) Send(slots_.front(), stream);
    --overtaken_;
  }
  return true;
}

void OpenRequests::Send(Slot& slot, Connection& stream) {
  ++overtaken_;
  bytes_ -= std::exchange(slot.bytes, 0);
  slot.memory->Release(std::exchange(slot.held, 0));
  if (!slot.response.empty()) stream.Send(std::exchange(slot.response, {}));
}

void OpenRequests::Shrink(uint64_t sequence) {
  if (sequence < first_sequence_ || sequence - first_sequence_ >= slots_.size()) return;
  Slot& slot = slots_[sequence - first_sequence_];
  const size_t kept = slot.bytes / 16;
  QCHECK_LE(kept, slot.held);
  slot.memory->Release(std::exchange(slot.held, kept) - kept);
}

void OpenRequests::Clear(bool releases_memory) {
  for (const Slot& slot : slots_) {
    if (releases_memory) slot.memory->Release(slot.held);
  }
  slots_.clear();
  bytes_ = overtaken_ = 0;
}

}  // namespace quorate
