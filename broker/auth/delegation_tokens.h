// broker/auth/delegation_tokens.h
//
// A broker's delegation tokens with their passwords, which it derives from its secret key.
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "metadata/kinds.h"
#include "metadata/metadata_delta.h"

namespace quorate {

// Follows the metadata log. Without a key it has no tokens.
class DelegationTokens {
 public:
  using ById = std::map<std::string, pb::DelegationTokenRecord, std::less<>>;

  explicit DelegationTokens(std::string secret_key) : key_(std::move(secret_key)) {}

  void OnImage(const MetadataImage& image, const MetadataDelta& delta);

  bool enabled() const { return !key_.empty(); }
  // Expired tokens too, until the controller removes them.
  const ById& all() const { return tokens_; }
  // The token's password is this in Base64.
  std::string HmacOf(std::string_view token_id) const;
  // Empty if no token has this HMAC.
  std::string IdOf(std::string_view hmac) const;
  size_t CountRequestedBy(const std::string& principal) const;
  // Equal for equal keys, and too short to confirm a guess of one. Empty without a key.
  std::string Fingerprint() const;

 private:
  const std::string key_;
  ById tokens_;
  // By the HMAC of the HMAC, so that the time of a lookup reveals nothing.
  std::map<std::string, std::string> ids_;
};

}  // namespace quorate
