#include "broker/quota/client_quotas.h"

#include <algorithm>
#include <utility>

#include "base/printable.h"

namespace quorate {

ClientQuotas::~ClientQuotas() {
  if (sweep_timer_ != TimerId::kNone) loop_->Cancel(sweep_timer_);
}

void ClientQuotas::SetImage(ImagePtr image) {
  image_ = HasQuotas(*image) ? std::move(image) : nullptr;
  ++version_;
}

std::shared_ptr<QuotaAccount> ClientQuotas::Open(const QuotaEntity& account) {
  std::shared_ptr<QuotaAccount>& found = accounts_[account.Key()];
  if (found == nullptr) found = std::make_shared<QuotaAccount>();
  ScheduleSweep();
  return found;
}

void ClientQuotas::ScheduleSweep() {
  if (sweep_timer_ != TimerId::kNone || (accounts_.empty() && listed_.empty())) return;
  sweep_timer_ = loop_->RunAfter(Millis(sweep_from_.empty() ? 2000 : 10), [this] { Sweep(); });
}

void ClientQuotas::Sweep() {
  constexpr int kAccountsPerTurn = 2000;
  sweep_timer_ = TimerId::kNone;
  const MonoTime now = loop_->Now();
  const auto is_idle = [now, this](const TokenBucket& one) { return one.IsIdle(now, window_); };
  auto it = accounts_.lower_bound(sweep_from_);
  for (int left = kAccountsPerTurn; left > 0 && it != accounts_.end(); --left) {
    const bool expires =
        it->second.use_count() == 1 && std::ranges::all_of(it->second->buckets, is_idle);
    it = expires ? accounts_.erase(it) : std::next(it);
  }
  sweep_from_ = it == accounts_.end() ? "" : it->first;
  std::erase_if(
      listed_, [now](const auto& one) { return now - one.second.until > std::chrono::minutes(5); });
  ScheduleSweep();
}

void ClientQuotas::CountThrottle(QuotaType type, const QuotaEntity& account, Micros time,
                                 MonoTime until) {
  totals_[type] += time;
  const std::tuple key(type, Printable(account.names[kUserPart].value_or("")),
                       Printable(account.names[kClientPart].value_or("")));
  if (listed_.size() >= kMaxListedClients && !listed_.contains(key)) return;
  Listed& row = listed_[key];
  row = {row.time + time, until};
}

bool ClientQuotas::IsThrottled(QuotaType type, const AppliedQuota& quota) const {
  const auto found = accounts_.find(quota.account.Key());
  if (type >= kBrokerQuotaTypes || found == accounts_.end()) return false;
  const MonoTime until = found->second->throttled_until[type];
  return until != MonoTime() && loop_->Now() - until < window_.length();
}

void ClientQuotas::Read(BrokerReadings* out) const {
  out->quota_accounts = std::ssize(accounts_);
  for (size_t type = 0; type < totals_.size(); ++type)
    out->throttle_totals.push_back({kQuotaKeys[type], "", "", totals_[type]});
  for (const auto& [key, row] : listed_) {
    const auto& [type, user, client_id] = key;
    out->throttled_clients.push_back({kQuotaKeys[type], user, client_id, row.time});
  }
}

}  // namespace quorate
