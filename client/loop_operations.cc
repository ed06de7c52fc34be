#include "client/loop_operations.h"

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "base/fiber.h"

namespace quorate {

// One operation, and the brokers as it sees them.
class LoopOperations::Running final : public BrokerClients {
 public:
  Running(LoopOperations* owner, Body body)
      : BrokerClients(owner->options_.brokers(), owner->options_.timeout_ms),
        fiber([this, body = std::move(body)]() mutable { done = body(*this); }),
        owner_(owner) {}

  absl::Status Reach(int32_t id) override {
    return owner_->cancelled_ ? absl::CancelledError() : failures_[id];
  }

  absl::Status Run(const Exchange& exchange) override {
    const int32_t nearest = owner_->options_.nearest;
    if (brokers().contains(nearest) && Reach(nearest).ok()) return RunAt(nearest, exchange);
    for (const auto& [id, address] : brokers()) {
      if (failures_[id].ok()) return RunAt(id, exchange);
    }
    return absl::UnavailableError("no broker is reachable");
  }

  // A response ends it early.
  void Sleep(Micros time) override {
    if (owner_->cancelled_) return;
    const TimerId timer = owner_->loop_->RunAfter(time, [this] { owner_->Resume(this); });
    fiber.Suspend();
    owner_->loop_->Cancel(timer);
  }

  const Clock& clock() const override { return owner_->loop_->clock(); }

  Fiber fiber;
  Task done;

 private:
  absl::Status RunAt(int32_t id, const Exchange& exchange) override {
    Q_RETURN_IF_ERROR(Reach(id));
    absl::Status status = absl::DeadlineExceededError(
        absl::StrFormat("broker %d did not respond within %d ms", id, exchange.timeout_ms));
    const Guard waiting;  // drops a response that arrives after the timeout
    auto on_response = waiting.Wrap([&](absl::StatusOr<kafka::Reader> in) {
      status = in.ok() ? exchange.decode(*in) : in.status();
      owner_->Resume(this);
    });
    owner_->links_->To(NodeId(id))
        .CallAny(exchange.api, exchange.version, exchange.encode, std::move(on_response));
    Sleep(Millis(exchange.timeout_ms));
    failures_[id] = status;
    return Reach(id);
  }

  LoopOperations* const owner_;
  std::map<int32_t, absl::Status> failures_;
};

LoopOperations::LoopOperations(EventLoop* loop, std::unique_ptr<KafkaLinks> links, Options options)
    : loop_(loop), links_(std::move(links)), options_(std::move(options)) {
  QCHECK_GT(options_.timeout_ms, 0);
}

LoopOperations::~LoopOperations() {
  cancelled_ = true;
  for (const auto& operation : running_) operation->fiber.Resume();
}

void LoopOperations::Start(Body body) {
  loop_->AssertOnLoop();
  Resume(running_.emplace_back(std::make_unique<Running>(this, std::move(body))).get());
}

void LoopOperations::Resume(Running* operation) {
  operation->fiber.Resume();
  if (!operation->fiber.finished()) return;
  Task done = std::move(operation->done);
  std::erase_if(running_, [operation](const auto& one) { return one.get() == operation; });
  done();
}

}  // namespace quorate
