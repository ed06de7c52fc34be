// broker/http_auth/broker_consent.h
//
// A dedicated controller knows the stored passwords, but not which of them the brokers' listeners
// accept. BrokerConsent asks the brokers, one after the other, whether they would act for a user.
// While none responds, their last response counts.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "base/clock.h"
#include "base/guard.h"
#include "broker/http_auth/visitor.h"
#include "metadata/metadata_image.h"

namespace quorate {

class EventLoop;

// For the users who have given a correct password.
class BrokerConsent {
 public:
  using Done = absl::AnyInvocable<void(absl::Status)>;
  // Sends ActFor on a new connection. ERRORS to `done`: the response's, or the connection's.
  using AskBroker = std::function<void(const BrokerImage&, const Visitor&, Done done)>;
  static constexpr Millis kFresh{10'000};

  BrokerConsent(EventLoop* loop, AskBroker ask) : loop_(loop), ask_(std::move(ask)) {}

  // `done` may run within the call. ERRORS to it: kUnauthenticated; kUnavailable.
  void Check(const ImagePtr& image, const Visitor& visitor, Done done);

 private:
  struct Verdict {
    bool is_accepted = false;
    MonoTime at;
  };
  struct Round {
    ImagePtr image;
    Visitor visitor;
    std::vector<NodeId> left;
    bool was_refused = false;
    Done done;
  };

  void AskNext(Round round);
  absl::Status LastVerdictOn(const Visitor& visitor) const;

  EventLoop* const loop_;
  const AskBroker ask_;
  std::map<std::string, Verdict> verdicts_;  // by principal
  Guard guard_;
};

}  // namespace quorate
