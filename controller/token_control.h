// controller/token_control.h
//
// Creates, renews and expires delegation tokens. Only brokers know their passwords.
//
// Pure. Source: KIP-48, KIP-373.
#pragma once

#include <string>

#include "base/random.h"
#include "controller/change_set.h"
#include "controller/controller_config.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {

// Returns the token as it is afterwards. `now` is the cluster time.
// REQUIRES: the log has kQuotasLevel.
// ERRORS: DELEGATION_TOKEN_NOT_FOUND, DELEGATION_TOKEN_OWNER_MISMATCH, DELEGATION_TOKEN_EXPIRED.
absl::StatusOr<pb::DelegationTokenRecord> AlterTokenEntry(const pb::AlterTokenRequest& request,
                                                          const ControllerConfig& config,
                                                          WallMillis now, Random& random,
                                                          ChangeSet* changes);

// Revokes the tokens that `principal` owns, or has requested and so knows the password of.
void RemoveTokensOf(const std::string& principal, ChangeSet* changes);
void RemoveExpiredTokens(WallMillis now, ChangeSet* changes);

}  // namespace quorate
