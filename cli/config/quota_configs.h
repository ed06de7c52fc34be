// cli/config/quota_configs.h
//
// Quotas as kafka-configs.sh manages them, with its output.
#pragma once

#include <vector>

#include "admin/configs.h"
#include "cli/config/config_options.h"

namespace quorate {

absl::Status PrintQuotaConfigs(BrokerChannel& broker, const ConfigOptions& options);
absl::Status AlterQuotaConfigs(BrokerChannel& broker, const ConfigOptions& options,
                               const std::vector<ConfigEdit>& edits);

}  // namespace quorate
