#include "controller/quota_control.h"

#include <cmath>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "metadata/internal_topics.h"
#include "metadata/quotas.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {

absl::Status AlterQuotaEntries(const pb::AlterQuotasRequest& request, ChangeSet* changes) {
  for (const pb::QuotaRecord& change : request.changes()) {
    const QuotaEntity entity = QuotaEntity::Of(change);
    const QuotaValues wanted = QuotaValuesOf(change);
    const QuotaValues before = FindQuotas(changes->image(), entity);
    QuotaValues values = before;
    absl::Status valid = entity.Validate();
    for (size_t type = 0; type < values.size(); ++type) {
      if (wanted[type] < 0) {
        values[type] = 0;
      } else if (wanted[type] != 0) {
        valid.Update(entity.ValidateQuota(kQuotaKeys[type], wanted[type]));
        values[type] = wanted[type];
      }
    }
    if (!valid.ok())
      return kafka::KafkaStatus(kafka::KafkaError::kInvalidRequest, std::string(valid.message()));
    if (values == before) continue;
    changes->Add(RecordOf(entity, values));
    changes->EndUnit();
  }
  return absl::OkStatus();
}

absl::Status MutationBudget::Charge(std::string_view topic, int64_t partitions) {
  if (bucket_ == nullptr || IsInternalTopic(topic)) return absl::OkStatus();
  if (is_strict_ && bucket_->tokens() < 0) {
    is_throttled_ = true;
    return kafka::KafkaStatus(
        kafka::KafkaError::kThrottlingQuotaExceeded,
        absl::StrFormat("%s is exceeded; retry in %d ms", quota_, throttle_time_ms()));
  }
  if (!only_validates_) bucket_->Take(static_cast<double>(partitions));
  is_throttled_ = !is_strict_;
  return absl::OkStatus();
}

int32_t MutationBudget::throttle_time_ms() const {
  return is_throttled_
             ? static_cast<int32_t>(std::chrono::ceil<Millis>(bucket_->WaitFor(0)).count())
             : 0;
}

MutationBudget MutationQuotas::BudgetOf(const MetadataImage& image, const pb::CallerHeader& caller,
                                        bool validate_only, MonoTime now) {
  if (now >= next_sweep_) {
    std::erase_if(buckets_, [&, this](const auto& one) { return one.second.IsIdle(now, window_); });
    next_sweep_ = now + window_.length();
  }
  if (!caller.principal().starts_with("User:")) return {};
  std::string client_id;
  absl::CUnescape(caller.client_id(), &client_id);
  const AppliedQuota quota = QuotasOfClient(image, caller.principal(), client_id)[kMutationQuota];
  if (quota.limit <= 0) return {};
  TokenBucket& bucket = buckets_[quota.account.Key()];
  bucket.Refill(now, quota.limit, window_, window_.seconds());
  return {&bucket,
          absl::StrFormat("controller_mutation_rate=%s of %s", QuotaValueText(quota.limit),
                          quota.entity.Text()),
          caller.strict_quota(), validate_only};
}

}  // namespace quorate
