// admin/tokens.h
//
// Delegation tokens. Users are named without "User:".
#pragma once

#include <string>
#include <vector>

#include "client/broker_channel.h"

namespace quorate {

// A token with its secret.
struct DelegationToken {
  std::string id;
  std::string hmac;
  std::string owner;
  std::string requester;
  std::vector<std::string> renewers;
  WallMillis expiry = 0;
  WallMillis max_expiry = 0;
};

// An empty `owner` is the caller. Periods of -1 are the cluster's defaults.
absl::StatusOr<DelegationToken> CreateToken(BrokerChannel& broker, const std::string& owner,
                                            const std::vector<std::string>& renewers,
                                            int64_t max_lifetime_ms);
// Those that the caller may describe.
absl::StatusOr<std::vector<DelegationToken>> DescribeTokens(BrokerChannel& broker);
// Both return the new expiry time. ExpireToken with a period of -1 removes the token.
absl::StatusOr<WallMillis> RenewToken(BrokerChannel& broker, const std::string& id,
                                      int64_t period_ms);
absl::StatusOr<WallMillis> ExpireToken(BrokerChannel& broker, const std::string& id,
                                       int64_t period_ms);

}  // namespace quorate
