// broker/auth/login_settings.h
//
// LoginSettings: how people log in on one listener.
//
// A value.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "security/kerberos/gss_context.h"
#include "security/kerberos/kerberos_rules.h"
#include "security/oauth/oauth_settings.h"

namespace quorate {

struct LoginSettings {
  // "SCRAM-SHA-256", "PLAIN": in the order in which clients are told; empty: nobody has to log in.
  std::vector<std::string> mechanisms = {};
  // Users of the listener's own settings, who log in by PLAIN, and their passwords (secrets).
  std::map<std::string, std::string, std::less<>> plain_users = {};
  // Who has logged in has to do it again after this time (connections.max.reauth.ms); 0: never.
  Micros session{0};
  // Who is refused hears it only after this time (connection.failed.authentication.delay.ms).
  Micros delay_of_refusal{0};
  // In place of `session`, by mechanism.
  std::map<std::string, Micros, std::less<>> sessions = {};
  bool plain_accepts_scram_users = true;             // else only `plain_users`
  std::optional<OAuthSettings> oauth = {};           // set if OAUTHBEARER is enabled
  std::shared_ptr<const GssAcceptor> kerberos = {};  // set if GSSAPI is enabled
  KerberosRules kerberos_rules = {};
  int32_t kerberos_frame_bytes_max = 512 << 10;  // before authentication; > 0

  bool required() const { return !mechanisms.empty(); }
};

}  // namespace quorate
