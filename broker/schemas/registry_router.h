// broker/schemas/registry_router.h
//
// RegistryRouter takes a request of the schema registry to the leader of _schemas, and tries again
// across elections until kRegistryTimeout. Clients therefore need to know only one broker.
//
// A DELETE is not repeated once it may have taken effect: "latest" would mean another version.
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>

#include "base/guard.h"
#include "base/timer_id.h"
#include "broker/control/image_view.h"
#include "broker/schemas/registry_caller.h"

namespace quorate {

// See the top of this file.
class RegistryRouter {
 public:
  // Of requests under way; further ones get 429.
  static constexpr size_t kMaxPending = 10'000;
  static constexpr size_t kMaxPendingBytes = size_t{128} << 20;

  // The pointers outlive the router.
  struct Env {
    EventLoop* loop = nullptr;
    const ImageView* images = nullptr;
    // `done` may run within the call, or never.
    std::function<void(NodeId leader, const RegistryRequest&, const RegistryCaller&,
                       RegistryAttemptDone done)>
        send;
    // Why this broker's claim has not succeeded yet; OK if it makes none.
    std::function<absl::Status()> claim_obstacle;
  };
  explicit RegistryRouter(Env env) : env_(std::move(env)) {}
  ~RegistryRouter();
  RegistryRouter(const RegistryRouter&) = delete;
  RegistryRouter& operator=(const RegistryRouter&) = delete;

  // `done` may run within the call.
  void Call(RegistryRequest request, RegistryCaller caller, RegistryDone done);

  // Call it after each image.
  void OnImage();
  // The broker shuts down: all requests get an error from now on.
  void Stop();

 private:
  struct Pending {
    RegistryRequest request;
    RegistryCaller caller;
    RegistryDone done;
    TimerId deadline = TimerId::kNone;
    TimerId retry = TimerId::kNone;
    int attempts = 0;
    NodeId sent_to = kNoNode;                  // by the attempt under way
    absl::Status obstacle = absl::OkStatus();  // a RegistryError, for the deadline
  };

  NodeId Leader() const;
  void Attempt(uint64_t id);
  void OnAttemptDone(uint64_t id, int attempt, absl::StatusOr<RegistryResponse> result);
  void RetryLater(uint64_t id, absl::Status obstacle);
  void Finish(uint64_t id, RegistryResponse response);

  const Env env_;
  std::map<uint64_t, Pending> pending_;
  size_t pending_bytes_ = 0;
  uint64_t last_id_ = 0;
  NodeId leader_ = kNoNode;  // at the last image, while requests were pending
  bool is_stopped_ = false;
  Guard guard_;
};

}  // namespace quorate
