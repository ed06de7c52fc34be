// broker/mistaken_authorizer.h
//
// MistakenAuthorizer reads ACLs as the mutants of ACLs do, so that the simulator can show that it
// finds them. A real node has none.
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include "broker/auth/authorizer.h"
#include "broker/control/image_view.h"

namespace quorate {

class MistakenAuthorizer final : public Authorizer {
 public:
  // Whether one of its mutants is enabled.
  static bool IsEnabled();

  // `images` outlives it.
  MistakenAuthorizer(const AuthorizerSettings& settings, const ImageView* images)
      : Authorizer(settings), images_(images) {}

 private:
  AclDecision Decide(const RightAsked& asked) const override;

  const ImageView* const images_;
};

}  // namespace quorate
