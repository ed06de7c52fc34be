// broker/share/share_state_client.h
//
// ShareStateClient sends each call to the key's share coordinator, which may be this broker, and
// repeats it while that coordinator moves or loads. The first kInitialize creates the state topic.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "broker/control/broker_links.h"
#include "broker/share/share_coordinator.h"

namespace quorate {

// The store of all keys.
class ShareStateClient final : public ShareStore {
 public:
  // All pointers outlive it.
  struct Env {
    EventLoop* loop = nullptr;
    ImageView* images = nullptr;
    BrokerLinks* links = nullptr;
    ShareCoordinator* local = nullptr;
    NodeId self = kNoNode;
    std::function<void()> create_topic;
  };

  explicit ShareStateClient(Env env) : env_(std::move(env)) {}

  // ERRORS: also COORDINATOR_NOT_AVAILABLE, after share.coordinator.write.timeout.ms. The call may
  // have taken effect then.
  void Call(StateCall call, Done done) override;
  void Post(absl::AnyInvocable<void()> task) override;

 private:
  struct Attempts;

  void Send(const std::shared_ptr<Attempts>& attempts);
  template <typename Request>
  void SendTo(NodeId broker, const std::shared_ptr<Attempts>& attempts);
  void OnResult(const std::shared_ptr<Attempts>& attempts, StateResult result);

  const Env env_;
  Guard guard_;
};

}  // namespace quorate
