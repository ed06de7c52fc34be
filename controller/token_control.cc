#include "controller/token_control.h"

#include <algorithm>

#include "metadata/kinds.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {

absl::StatusOr<pb::DelegationTokenRecord> AlterTokenEntry(const pb::AlterTokenRequest& request,
                                                          const ControllerConfig& config,
                                                          WallMillis now, Random& random,
                                                          ChangeSet* changes) {
  using enum kafka::KafkaError;
  const std::string& principal = request.caller().principal();
  const int64_t period = request.period_ms();
  const auto within = [period](int64_t limit) {
    return period > 0 ? std::min(period, limit) : limit;
  };
  const auto after = [now](int64_t span, WallMillis latest) {
    return now + std::min(span, latest - now);
  };
  pb::MetadataRecord record;
  pb::DelegationTokenRecord& token = *record.mutable_delegation_token();
  if (request.operation() == pb::AlterTokenRequest::CREATE) {
    token = request.token();
    // An id chosen here keeps a late copy of the request from reviving a revoked token.
    token.set_token_id(Uuid::Generate(random).ToString());
    token.set_requester(principal);
    token.set_issued_ms(now);
    token.set_max_ms(after(within(config.token_max_lifetime_ms), INT64_MAX));
    token.set_expiry_ms(after(config.token_renew_period_ms, token.max_ms()));
  } else {
    const auto stored = FindEntry(changes->image(), pb::MetadataRecord::kDelegationToken,
                                  request.token().token_id());
    if (!stored) return kafka::KafkaStatus(kDelegationTokenNotFound);
    token = stored->delegation_token();
    const bool renews = request.operation() == pb::AlterTokenRequest::RENEW;
    token.set_gone(!renews && period < 0);
    if (token.expiry_ms() <= now && !token.gone())
      return kafka::KafkaStatus(kDelegationTokenExpired);
    if (principal != token.owner() && std::ranges::count(token.renewers(), principal) == 0)
      return kafka::KafkaStatus(kDelegationTokenOwnerMismatch);
    token.set_expiry_ms(
        after(renews ? within(config.token_renew_period_ms) : std::max<int64_t>(period, 0),
              token.max_ms()));
  }
  changes->Add(record);
  return token;
}

void RemoveTokensOf(const std::string& principal, ChangeSet* changes) {
  for (pb::MetadataRecord& record :
       EntriesOfKind(changes->image(), pb::MetadataRecord::kDelegationToken)) {
    pb::DelegationTokenRecord& token = *record.mutable_delegation_token();
    if (token.owner() != principal && token.requester() != principal) continue;
    token.set_gone(true);
    changes->Add(record);
  }
}

void RemoveExpiredTokens(WallMillis now, ChangeSet* changes) {
  for (pb::MetadataRecord& record :
       EntriesOfKind(changes->image(), pb::MetadataRecord::kDelegationToken)) {
    if (record.delegation_token().expiry_ms() > now) continue;
    record.mutable_delegation_token()->set_gone(true);
    changes->Add(record);
    changes->EndUnit();
  }
}

}  // namespace quorate
