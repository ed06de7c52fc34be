// broker/http_auth/door.h
//
// ConsoleDoor finds out who asks for a page, and decides by the cluster's ACLs what he may see.
// People log in with the name and password that they have for Kafka's protocol, by HTTP's Basic
// scheme, or show a certificate. Each request is judged anew, so what is taken away counts at once.
// It needs no broker, as the console is most wanted when those are down; but see broker_consent.h.
//
// Thread-compatible: owned by the HTTP loop.
// Source: RFC 7617.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/guard.h"
#include "broker/auth/audit.h"
#include "broker/auth/authorizer.h"
#include "broker/http_auth/broker_consent.h"
#include "broker/http_auth/door_settings.h"
#include "broker/http_auth/visitor.h"
#include "proto/http/http_reader.h"

namespace quorate {

class BlockingPool;

class ConsoleDoor {
 public:
  // `loop` and `passwords`, where these are compared, outlive it. `write`: see Audit.
  ConsoleDoor(EventLoop* loop, BlockingPool* passwords, DoorSettings settings,
              SummedLog::Write write = nullptr);

  // The users and ACLs of `image`, to which `delta` leads, count from now on.
  void OnImage(const ImagePtr& image, const MetadataDelta& delta);
  // The node has learned what was revoked while it was down.
  void OnCaughtUp() { is_stale_ = false; }

  // Needed with DoorSettings::needs_broker_consent.
  void AskBrokersBy(BrokerConsent::AskBroker ask) { consent_.emplace(loop_, std::move(ask)); }

  // `done` runs once, maybe within the call. Where neither a login nor rights are asked for, all
  // visitors are one. ERRORS to `done`: kUnauthenticated, in words for who has to log in.
  using Done = absl::AnyInvocable<void(absl::StatusOr<Visitor>)>;
  void Admit(const HttpMessage& request, Done done);

  const AuthorizerSettings& authorizer() const { return settings_.rights; }

  // For what a list leaves out.
  bool Shows(const Visitor& visitor, AclOperation operation, ResourceType type,
             std::string_view name) const;
  bool HidesMetadataLog(const Visitor& visitor) const {
    return rights_.HidesMetadataLog({visitor.principal, visitor.host});
  }
  // For what he asked for. ERRORS: kPermissionDenied, with the rule and what helps; the log hears
  // of it.
  absl::Status Check(const Visitor& visitor, AclOperation operation, ResourceType type,
                     std::string_view name);

 private:
  void AdmitByPassword(const HttpMessage& request, const std::string& header, Done done);
  void AdmitIfBrokersConsent(const Visitor& visitor, Done done);
  // `principal`: see Audit::LoginFailed.
  void Refuse(const AclSubject& who, std::string_view why, Done done);

  EventLoop* const loop_;
  BlockingPool* const passwords_;
  const DoorSettings settings_;
  Audit audit_;
  Authorizer rights_;
  ImagePtr image_ = std::make_shared<const MetadataImage>();
  bool is_stale_ = settings_.starts_stale;
  std::optional<BrokerConsent> consent_;
  Guard guard_;
};

}  // namespace quorate
