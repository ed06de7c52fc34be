// console/web/schema_diff.h
//
// The difference between two versions of a schema. JSON is indented before it is compared, so its
// formatting makes no difference. The format and the references count as lines.
//
// Pure.
#pragma once

#include "console/web/html.h"
#include "registry/stored_schema.h"

namespace quorate {

// A block of lines that begin with "+", "-" or a blank, or a sentence if none has changed.
Html SchemaDiffHtml(const StoredSchema& before, const StoredSchema& after);

}  // namespace quorate
