// broker/mistaken_authorizer.h
//
// MistakenAuthorizer reads ACLs with a known mistake (AclBugSwitches), so that the simulator can
// show that it finds it. A real node has none.
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include "broker/auth/authorizer.h"
#include "broker/bug_switches.h"
#include "broker/control/image_view.h"

namespace quorate {

class MistakenAuthorizer final : public Authorizer {
 public:
  // `images` outlives it.
  MistakenAuthorizer(const AuthorizerSettings& settings, const AclBugSwitches& bugs,
                     const ImageView* images)
      : Authorizer(settings), bugs_(bugs), images_(images) {}

 private:
  AclDecision Decide(const RightAsked& asked) const override;

  const AclBugSwitches bugs_;
  const ImageView* const images_;
};

}  // namespace quorate
