// broker/quota/client_quotas.h
//
// ClientQuotas has a broker's quota accounts. Connections charge them through a QuotaMeter.
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <string>
#include <tuple>

#include "base/event_loop.h"
#include "base/token_bucket.h"
#include "broker/readings/broker_readings.h"
#include "metadata/quotas.h"

namespace quorate {

// The quota types that brokers measure: the first three of QuotaType.
inline constexpr size_t kBrokerQuotaTypes = kRequestQuota + 1;

// The allowances that the connections of one user, client id or pair share.
struct QuotaAccount {
  std::array<TokenBucket, kBrokerQuotaTypes> buckets;
  std::array<MonoTime, kBrokerQuotaTypes> throttled_until;  // zero: never
  // The connection that has waited longest for records, and since when; 0: none.
  uint64_t next_fetcher = 0;
  MonoTime fetcher_waits_since;
};

// All accounts of one broker.
class ClientQuotas {
 public:
  static constexpr size_t kMaxListedClients = 100;

  ClientQuotas(EventLoop* loop, const QuotaWindow& window) : loop_(loop), window_(window) {}
  ~ClientQuotas();
  ClientQuotas(const ClientQuotas&) = delete;
  ClientQuotas& operator=(const ClientQuotas&) = delete;

  // Call it whenever the quotas have changed.
  void SetImage(ImagePtr image);
  bool any() const { return image_ != nullptr; }
  // Whether `quota` has throttled its account within the last window.
  bool IsThrottled(QuotaType type, const AppliedQuota& quota) const;
  void Read(BrokerReadings* out) const;

  // The rest is for QuotaMeter.
  EventLoop* loop() const { return loop_; }
  const QuotaWindow& window() const { return window_; }
  const ImagePtr& image() const { return image_; }
  uint64_t version() const { return version_; }
  // The account is kept while a caller holds it, and until it is idle.
  std::shared_ptr<QuotaAccount> Open(const QuotaEntity& account);
  void CountThrottle(QuotaType type, const QuotaEntity& account, Micros time, MonoTime until);

 private:
  // A row of the metrics.
  struct Listed {
    Micros time{0};
    MonoTime until;
  };

  void ScheduleSweep();
  void Sweep();

  EventLoop* const loop_;
  const QuotaWindow window_;
  ImagePtr image_;        // null: there are no quotas
  uint64_t version_ = 0;  // of image_
  std::map<std::string, std::shared_ptr<QuotaAccount>> accounts_;
  std::string sweep_from_;
  TimerId sweep_timer_ = TimerId::kNone;
  std::array<Micros, kBrokerQuotaTypes> totals_ = {};
  std::map<std::tuple<QuotaType, std::string, std::string>, Listed> listed_;  // user, client id
};

}  // namespace quorate
