#include "broker/auth/delegation_tokens.h"

#include <algorithm>

#include "security/login/token_hmac.h"

namespace quorate {

void DelegationTokens::OnImage(const MetadataImage& image, const MetadataDelta& delta) {
  constexpr auto kKind = pb::MetadataRecord::kDelegationToken;
  if (!enabled()) return;
  for (const EntryKey& key : delta.entries) {
    if (key.kind != kKind) continue;
    const std::string digest = HmacOf(HmacOf(key.name));
    if (const auto record = FindEntry(image, kKind, key.name)) {
      tokens_[key.name] = record->delegation_token();
      ids_[digest] = key.name;
    } else {
      tokens_.erase(key.name);
      ids_.erase(digest);
    }
  }
}

std::string DelegationTokens::HmacOf(std::string_view token_id) const {
  return TokenHmac(key_, token_id);
}

std::string DelegationTokens::IdOf(std::string_view hmac) const {
  const auto found = ids_.find(HmacOf(hmac));
  return found == ids_.end() ? "" : found->second;
}

std::string DelegationTokens::Fingerprint() const {
  return enabled() ? HmacOf("fingerprint").substr(0, 2) : "";
}

size_t DelegationTokens::CountRequestedBy(const std::string& principal) const {
  return std::ranges::count_if(
      tokens_, [&](const auto& one) { return one.second.requester() == principal; });
}

}  // namespace quorate
