// admin/inverse.h
//
// What takes one decision of the metadata log back: for `quorate metadata undo` and the console.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "base/uuid.h"
#include "history/metadata_past.h"
#include "history/state_path.h"
#include "proto/kafka/messages/incremental_alter_configs.h"

namespace quorate {

// A setting to go back to.
struct OldSetting {
  StatePath path;                    // configs/topics/orders/retention.ms
  std::optional<std::string> value;  // none: it was not set
};

struct Inverse {
  std::vector<OldSetting> settings;
  std::vector<std::string> topics_to_delete;
  std::vector<std::pair<std::string, Uuid>> topics_to_restore;
  std::vector<std::string> words;
};

// Of the decision that has the record `index`. BLOCKS. ERRORS: kFailedPrecondition: nothing takes
// it back, or something has changed the same since; kOutOfRange; as MetadataPast::From.
absl::StatusOr<Inverse> InverseOf(MetadataPast* past, LogIndex index);

kafka::IncrementalAlterConfigsRequest RequestToSet(const std::vector<OldSetting>& settings);

}  // namespace quorate
