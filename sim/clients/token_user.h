// sim/clients/token_user.h
//
// TokenUser creates, renews and expires delegation tokens, for itself and for another user. It
// authenticates with them at any broker, whether or not they are still valid, and checks that it
// then is the owner and cannot create a token.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "checking/history.h"
#include "sim/clients/token_history.h"
#include "sim/clients/user_connections.h"

namespace quorate::sim {

// Thread-compatible: owned by its client's process.
class TokenUser {
 public:
  TokenUser(SimClient& client, const UserPlan& user, std::string other_user, History& history,
            RightsHistory& rights, TokenHistory& logins)
      : client_(client),
        user_(user),
        other_user_(std::move(other_user)),
        history_(history),
        logins_(logins),
        connections_(client, user, rights) {}

  void Start();
  void Stop() { stopped_ = true; }
  // How often each operation succeeded.
  const std::map<std::string, uint64_t>& effects() const { return effects_; }

 private:
  // A token as its creation returned it.
  struct Token {
    std::string id;
    std::string hmac;
    std::string owner;  // the user's name
  };
  // An authentication in progress.
  struct Attempt {
    SaslExchange sasl;
    std::string owner;
    TokenLogin login;
  };

  int32_t AnyBroker();
  // REQUIRES: there is one.
  const Token& RecentToken();
  // Lets the user create tokens for others, until the RightsChanger removes the ACL.
  void GrantCreateTokens();
  void ChangeLater(int64_t pause_ms_max);
  // These two return false if the user has yet to authenticate by password.
  bool Create();
  bool ChangeExpiry();
  // True for a success, which it counts as `effect`.
  bool HandleCode(const std::string& effect, int16_t code);
  void LogInLater();
  void LogIn();
  void Authenticate(const std::shared_ptr<Attempt>& attempt);
  void CheckIdentity(const std::shared_ptr<Attempt>& attempt);

  SimClient& client_;
  const UserPlan user_;
  const std::string other_user_;
  History& history_;
  TokenHistory& logins_;
  UserConnections connections_;
  int32_t broker_ = 1;               // gets the changes
  std::unique_ptr<KafkaPeer> peer_;  // of the latest attempt
  std::vector<Token> tokens_;
  std::map<std::string, uint64_t> effects_;
  bool stopped_ = false;
};

}  // namespace quorate::sim
