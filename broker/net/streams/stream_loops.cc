#include "broker/net/streams/stream_loops.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/guard.h"
#include "broker/net/streams/relayed_connection.h"

namespace quorate {
namespace {

class RelayedNetwork final : public Network {
 public:
  RelayedNetwork(const StreamLoops* loops, Network* under) : loops_(loops), under_(under) {}

  absl::StatusOr<std::unique_ptr<Listener>> Listen(const Endpoint& at,
                                                   AcceptHandler on_accept) override {
    return under_->Listen(at, [loops = loops_, on_accept = std::move(on_accept)](
                                  std::unique_ptr<Connection> stream) mutable {
      on_accept(std::make_unique<RelayedConnection>(loops, std::move(stream)));
    });
  }

  void Connect(const Endpoint& to, Micros timeout, ConnectHandler done) override {
    auto relay =
        [this, done = std::move(done)](absl::StatusOr<std::unique_ptr<Connection>> stream) mutable {
          if (!stream.ok()) return done(stream.status());
          done(std::make_unique<RelayedConnection>(loops_, *std::move(stream)));
        };
    under_->Connect(to, timeout, guard_.Wrap(std::move(relay)));
  }

 private:
  const StreamLoops* const loops_;
  Network* const under_;
  Guard guard_;
};

}  // namespace

StreamLoops::StreamLoops(EventLoop* data_loop, StreamLoopOptions options)
    : data_loop_(data_loop), options_(std::move(options)) {
  for (EventLoop* const loop : options_.loops) {
    QCHECK(loop != data_loop_);
    slots_.push_back(std::make_shared<Slot>(Slot{loop}));
  }
}

Network* StreamLoops::Wrap(Network* network) {
  if (slots_.empty()) return network;
  return networks_.emplace_back(std::make_unique<RelayedNetwork>(this, network)).get();
}

std::shared_ptr<StreamLoops::Slot> StreamLoops::Assign() const {
  QCHECK(!slots_.empty());
  const std::vector<int64_t> loads = Loads();
  return slots_[static_cast<size_t>(std::ranges::min_element(loads) - loads.begin())];
}

std::vector<int64_t> StreamLoops::Loads() const {
  std::vector<int64_t> loads;
  loads.reserve(slots_.size());
  for (const auto& slot : slots_) loads.push_back(slot.use_count() - 1);
  return loads;
}

}  // namespace quorate
