// broker/quota/quota_meter.h
//
// QuotaMeter charges one connection's requests to its accounts, and mutes it while they are in
// debt (KIP-219).
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <array>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "broker/net/frame_handler.h"
#include "broker/quota/client_quotas.h"

namespace quorate {

// It lives in its ConnectionInfo, and may be used while the connection is open.
class QuotaMeter {
 public:
  // The meter for the connection's next request; null if no quota applies to it.
  // REQUIRES: quotas->any().
  static QuotaMeter* Of(ClientQuotas* quotas, const ConnectionInfo& connection,
                        std::string_view client_id, const Responder& responder);

  // A request that waits while the quotas change is not limited by the old ones.
  bool Limits(QuotaType type) const {
    return limits_[type].rate > 0 && version_ == quotas_->version();
  }
  // Whether it has limits, and `image` gives the connection the same ones.
  bool HasLimitsOf(const MetadataImage& image, const ConnectionInfo& connection) const;
  // `amount` is in bytes, or in seconds for kRequestQuota.
  void Charge(QuotaType type, double amount, MonoTime now);

  // The loop works for this connection between the two calls, which may nest. Without a request
  // quota they do not read the clock.
  void BeginWork();
  void EndWork();
  // Charges the work so far, and returns the throttle time for a response.
  int32_t ThrottleTimeMs();

  // The limit for the next fetch. Its first batch may be larger. REQUIRES: Limits(kFetchQuota).
  int32_t FetchAllowance();
  // Charges a fetch response. False if it is not this connection's turn: nothing is charged then,
  // and the response must go without its records.
  bool AdmitFetch(int64_t record_bytes);

 private:
  // One type of quota.
  struct Limit {
    double rate = 0;   // per second; 0: none
    QuotaEntity name;  // of the account
    std::shared_ptr<QuotaAccount> account;
  };

  void Resolve(const ConnectionInfo& connection, std::string_view client_id);
  TokenBucket& Refilled(QuotaType type, MonoTime now);
  void ChargeWork();
  void Throttle(QuotaType type, MonoTime now, Micros delay);

  ClientQuotas* quotas_ = nullptr;
  std::weak_ptr<Responder::Sink> sink_;
  uint64_t connection_ = 0;
  uint64_t version_ = 0;  // of the quotas that limits_ comes from
  std::string client_id_;
  std::array<Limit, kBrokerQuotaTypes> limits_;
  int work_depth_ = 0;
  MonoTime works_since_;
  MonoTime muted_until_;                 // zero: it is not muted
  std::optional<MonoTime> waits_since_;  // for its turn to fetch
};

}  // namespace quorate
