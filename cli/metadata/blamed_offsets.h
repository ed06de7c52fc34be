// cli/metadata/blamed_offsets.h
//
// The part of `quorate metadata blame` that comes from the journals of the brokers.
#pragma once

#include "cli/shared/metadata_source.h"
#include "diagnosis/offset_changes.h"
#include "history/state_path.h"

namespace quorate {

// The offset changes of `group`, or else of the topic or partition that `path` names; none for
// other paths. Adds the brokers that it could not ask to CommandGaps. BLOCKS.
OffsetChanges OffsetChangesAt(const MetadataAddress& place, const std::string& group,
                              const StatePath& path);

}  // namespace quorate
