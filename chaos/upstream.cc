#include "chaos/upstream.h"

#include <cstdint>
#include <string_view>
#include <utility>

#include "base/event_loop.h"

namespace quorate::chaos {
namespace {

constexpr Micros kConnectPatience = std::chrono::seconds(10);
constexpr FrameLimits kAnySize{INT32_MAX, INT32_MAX};
constexpr std::string_view kEmptyFrame("\0\0\0\0", 4);

}  // namespace

Upstream::Upstream(EventLoop* loop, Network* network, std::vector<Endpoint> brokers, OnEnd on_end)
    : loop_(loop),
      network_(network),
      brokers_(std::move(brokers)),
      on_end_(std::move(on_end)),
      reader_(kAnySize) {
  ConnectTo(0);
}

void Upstream::ConnectTo(size_t broker) {
  network_->Connect(brokers_[broker], kConnectPatience,
                    guard_.Wrap([this, broker](absl::StatusOr<std::unique_ptr<Connection>> stream) {
                      if (stream.ok()) {
                        stream_ = *std::move(stream);
                        stream_->Start(this);
                        SendWhatIsDue();
                      } else if (broker + 1 < brokers_.size()) {
                        ConnectTo(broker + 1);
                      } else {
                        End(stream.status());
                      }
                    }));
}

void Upstream::Send(std::vector<OutPiece> frame, Micros delay, OnAnswer on_answer) {
  if (on_answer != nullptr) answers_.push_back(std::move(on_answer));
  waiting_.push_back({std::move(frame), loop_->Now() + delay});
  SendWhatIsDue();
}

void Upstream::SendWhatIsDue() {
  while (stream_ != nullptr && !waiting_.empty()) {
    const MonoTime due = waiting_.front().due;
    if (due > loop_->Now()) {
      if (std::exchange(timer_armed_, true)) return;
      loop_->RunAt(due, guard_.Wrap([this] {
        timer_armed_ = false;
        SendWhatIsDue();
      }));
      return;
    }
    stream_->Send(std::move(waiting_.front().frame));
    waiting_.pop_front();
  }
}

void Upstream::OnRead(size_t length) {
  reader_.Commit(length);
  const Guard::Watch watch = guard_.watch();
  while (true) {
    absl::StatusOr<std::optional<SharedBytes>> frame = reader_.Next();
    // The reader takes no empty frame. Nothing follows one: the client waits for it.
    if (!frame.ok() && reader_.head() == kEmptyFrame) {
      reader_ = FrameReader(kAnySize);
      frame = std::optional(SharedBytes());
    }
    if (!frame.ok()) return End(frame.status());
    if (!frame->has_value()) return;
    if (answers_.empty()) return End(absl::DataLossError("a response without a matching request"));
    OnAnswer on_answer = std::move(answers_.front());
    answers_.pop_front();
    on_answer(**std::move(frame));
    if (watch.gone()) return;
  }
}

void Upstream::OnClosed(const absl::Status& why) {
  End(why.ok() ? absl::UnavailableError("the broker closed the connection") : why);
}

void Upstream::End(const absl::Status& why) {
  if (on_end_ != nullptr) std::exchange(on_end_, nullptr)(why);
}

}  // namespace quorate::chaos
