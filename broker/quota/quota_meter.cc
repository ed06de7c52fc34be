#include "broker/quota/quota_meter.h"

#include <algorithm>
#include <utility>

namespace quorate {
namespace {

// A throttled consumer gets the bytes of this time in one fetch.
constexpr double kFetchTurnSeconds = 0.25;
constexpr double kOldDebtWindows = 10;

}  // namespace

QuotaMeter* QuotaMeter::Of(ClientQuotas* quotas, const ConnectionInfo& connection,
                           std::string_view client_id, const Responder& responder) {
  auto& meter = connection.quota.Get<QuotaMeter>();
  if (meter.version_ != quotas->version() || meter.client_id_ != client_id) {
    meter.quotas_ = quotas;
    meter.sink_ = responder.sink();
    meter.Resolve(connection, client_id);
  }
  return meter.Limits(kProduceQuota) || meter.Limits(kFetchQuota) || meter.Limits(kRequestQuota)
             ? &meter
             : nullptr;
}

void QuotaMeter::Resolve(const ConnectionInfo& connection, std::string_view client_id) {
  connection_ = connection.id;
  version_ = quotas_->version();
  client_id_ = client_id;
  muted_until_ = MonoTime();
  works_since_ = quotas_->loop()->Now();
  auto applied = QuotasOfClient(*quotas_->image(), connection.principal, client_id);
  applied[kRequestQuota].limit /= 100;
  for (size_t type = 0; type < limits_.size(); ++type) {
    const AppliedQuota& quota = applied[type];
    limits_[type] = {quota.limit, quota.account,
                     quota.limit > 0 ? quotas_->Open(quota.account) : nullptr};
  }
}

bool QuotaMeter::HasLimitsOf(const MetadataImage& image, const ConnectionInfo& connection) const {
  auto applied = QuotasOfClient(image, connection.principal, client_id_);
  applied[kRequestQuota].limit /= 100;
  bool has_any = false;
  for (size_t type = 0; type < limits_.size(); ++type) {
    if (limits_[type].rate != applied[type].limit) return false;
    has_any |= limits_[type].rate > 0;
  }
  return has_any;
}

TokenBucket& QuotaMeter::Refilled(QuotaType type, MonoTime now) {
  TokenBucket& bucket = limits_[type].account->buckets[type];
  bucket.Refill(now, limits_[type].rate, quotas_->window(), quotas_->window().sample_seconds());
  return bucket;
}

void QuotaMeter::Charge(QuotaType type, double amount, MonoTime now) {
  if (!Limits(type)) return;
  TokenBucket& bucket = Refilled(type, now);
  // Requests of new connections add to a debt, which must not outlast the overload for long.
  bucket.LimitDebt(kOldDebtWindows * quotas_->window().seconds());
  bucket.Take(amount);
  if (bucket.tokens() >= 0) return;
  if (type != kRequestQuota) return Throttle(type, now, bucket.WaitFor(0));
  // A stall of the whole process must not cost a client its session.
  bucket.LimitDebt(quotas_->window().seconds());
  Throttle(type, now, std::min(bucket.WaitFor(0), quotas_->window().sample));
}

void QuotaMeter::Throttle(QuotaType type, MonoTime now, Micros delay) {
  const MonoTime until = now + std::chrono::ceil<Millis>(delay);
  limits_[type].account->throttled_until[type] = until;
  if (until <= muted_until_) return;
  quotas_->CountThrottle(type, limits_[type].name, until - std::max(now, muted_until_), until);
  muted_until_ = until;
  if (const auto sink = sink_.lock()) sink->Mute(until);
}

void QuotaMeter::BeginWork() {
  if (work_depth_++ == 0 && Limits(kRequestQuota)) works_since_ = quotas_->loop()->Now();
}

void QuotaMeter::EndWork() {
  if (--work_depth_ == 0) ChargeWork();
}

void QuotaMeter::ChargeWork() {
  if (!Limits(kRequestQuota)) return;
  const MonoTime now = quotas_->loop()->Now();
  Charge(kRequestQuota,
         std::chrono::duration<double>(now - std::exchange(works_since_, now)).count(), now);
}

int32_t QuotaMeter::ThrottleTimeMs() {
  // A client that is far from its quota is charged only once, by EndWork.
  constexpr double kAmpleSeconds = 0.01;
  if (work_depth_ > 1 && Limits(kRequestQuota) &&
      limits_[kRequestQuota].account->buckets[kRequestQuota].tokens() < kAmpleSeconds)
    ChargeWork();
  if (muted_until_ == MonoTime()) return 0;
  const Micros left = muted_until_ - quotas_->loop()->Now();
  if (left > Micros(0)) return static_cast<int32_t>(std::chrono::ceil<Millis>(left).count());
  muted_until_ = MonoTime();
  return 0;
}

int32_t QuotaMeter::FetchAllowance() {
  const double saved = limits_[kFetchQuota].account->buckets[kFetchQuota].tokens();
  return static_cast<int32_t>(std::clamp<double>(
      std::max(saved, limits_[kFetchQuota].rate * kFetchTurnSeconds), 1, INT32_MAX));
}

bool QuotaMeter::AdmitFetch(int64_t record_bytes) {
  if (!Limits(kFetchQuota) || (record_bytes == 0 && !waits_since_)) return true;
  const MonoTime now = quotas_->loop()->Now();
  QuotaAccount& account = *limits_[kFetchQuota].account;
  const TokenBucket& bucket = account.buckets[kFetchQuota];
  if (bucket.tokens() < 0 || account.next_fetcher != 0) {
    // A connection that does not take its turn loses it.
    const bool is_overdue =
        Refilled(kFetchQuota, now).tokens() >= limits_[kFetchQuota].rate * kFetchTurnSeconds;
    if (account.next_fetcher == connection_ || is_overdue) account.next_fetcher = 0;
  }
  if (record_bytes == 0 || (bucket.tokens() >= 0 && account.next_fetcher == 0)) {
    waits_since_.reset();
    if (record_bytes > 0) Charge(kFetchQuota, static_cast<double>(record_bytes), now);
    return true;
  }
  if (!waits_since_) waits_since_ = now;
  if (account.next_fetcher == 0 || *waits_since_ < account.fetcher_waits_since) {
    account.next_fetcher = connection_;
    account.fetcher_waits_since = *waits_since_;
  }
  Throttle(kFetchQuota, now, std::max<Micros>(bucket.WaitFor(0), Millis(10)));
  return false;
}

}  // namespace quorate
