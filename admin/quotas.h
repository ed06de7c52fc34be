// admin/quotas.h
//
// Client quotas.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client/broker_channel.h"
#include "metadata/quotas.h"

namespace quorate {

// The quotas that are set for one entity.
struct EntityQuotas {
  QuotaEntity entity;
  QuotaValues values = {};
};

// Those of the entities that have all parts of `filter`, sorted.
absl::StatusOr<std::vector<EntityQuotas>> DescribeQuotas(BrokerChannel& broker,
                                                         const QuotaEntity& filter);

// By key; nullopt removes the quota.
using QuotaEdits = std::map<std::string, std::optional<double>>;
absl::Status AlterQuotas(BrokerChannel& broker, const QuotaEntity& entity, const QuotaEdits& edits,
                         bool dry_run);

}  // namespace quorate
