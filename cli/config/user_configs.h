// cli/config/user_configs.h
//
// SCRAM credentials as kafka-configs.sh manages them, with its output:
//
//   --user bob --add-config 'SCRAM-SHA-512=[iterations=8192,password=...]'
//   --entity-type users --entity-name bob --delete-config SCRAM-SHA-512
//
// No message repeats a key or a value, because either may be a part of a password.
#pragma once

#include "cli/config/config_options.h"

namespace quorate {

// Whether the options select users or quotas, which they can only with --kafka-output.
bool SelectsUsers(const ConfigOptions& options);

// Each BLOCKS, and returns the exit code.
int DescribeUserConfigs(const ConfigOptions& options);
int AlterUserConfigs(const ConfigOptions& options,
                     const absl::StatusOr<std::vector<ConfigEdit>>& edits);

}  // namespace quorate
