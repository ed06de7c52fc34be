// broker/http_auth/door_settings.h
//
// DoorSettings: whom the console of a node lets in, and what they may see.
//
// A value.
#pragma once

#include <string>

#include "broker/auth/authorizer_settings.h"
#include "broker/auth/login_settings.h"
#include "security/keys/principal_rules.h"

namespace quorate {

struct DoorSettings {
  bool asks_for_login = false;  // else who does not log in is User:ANONYMOUS
  AuthorizerSettings rights = {};
  LoginSettings logins = {};       // the users of the node's settings, and the delay of a refusal
  PrincipalRules principals = {};  // names those who show a certificate
  std::string disguise = {};       // see CredentialOfNobody
  bool certificate_names_user = true;  // else its owner still needs a password
  bool starts_stale = false;  // stored users and ACLs count only from ConsoleDoor::OnCaughtUp on
  bool needs_broker_consent = false;  // to a stored password: see broker_consent.h
};

}  // namespace quorate
