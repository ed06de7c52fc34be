// controller/quota_control.h
//
// Changes client quotas, and enforces controller_mutation_rate (KIP-599).
//
// Thread-compatible: owned by the controller loop.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "base/token_bucket.h"
#include "controller/change_set.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {

// REQUIRES: the log has kQuotasLevel. ERRORS: INVALID_REQUEST; `changes` must be dropped then.
absl::Status AlterQuotaEntries(const pb::AlterQuotasRequest& request, ChangeSet* changes);

// What one request may create or delete. By default there is no limit.
class MutationBudget {
 public:
  MutationBudget() = default;
  MutationBudget(TokenBucket* bucket, std::string quota, bool is_strict, bool only_validates)
      : bucket_(bucket),
        quota_(std::move(quota)),
        is_strict_(is_strict),
        only_validates_(only_validates) {}

  // Charges the partitions of one topic. ERRORS: THROTTLING_QUOTA_EXCEEDED.
  absl::Status Charge(std::string_view topic, int64_t partitions);
  int32_t throttle_time_ms() const;

 private:
  TokenBucket* bucket_ = nullptr;
  std::string quota_;  // for the error message
  bool is_strict_ = false;
  bool only_validates_ = false;
  bool is_throttled_ = false;
};

// The buckets of all clients. They exist only in this controller's memory.
class MutationQuotas {
 public:
  explicit MutationQuotas(const QuotaWindow& window) : window_(window) {}

  // The result is valid until the next call.
  MutationBudget BudgetOf(const MetadataImage& image, const pb::CallerHeader& caller,
                          bool validate_only, MonoTime now);

 private:
  const QuotaWindow window_;
  std::map<std::string, TokenBucket> buckets_;  // by account
  MonoTime next_sweep_;
};

}  // namespace quorate
