// history/state_parts.h
//
// The cluster's state as parts with fields, each under a path (state_path.h), and what changed
// between two states, in words. For people and tools.
//
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "history/state_path.h"
#include "metadata/metadata_delta.h"
#include "metadata/metadata_image.h"

namespace quorate {

using PartValue = std::variant<bool, int64_t, std::string, std::vector<int32_t>>;

// Stands for an unknown log directory in the field "directories", a list with commas.
inline constexpr char kUnknownDirectory[] = "?";

// "yes", "1,2,3"; "none" for an empty list and for -1, "-" for an empty text.
std::string ToString(const PartValue& value);

struct PartField {
  std::string name;   // for tools: "isr"
  std::string words;  // for people: "ISR"
  PartValue value;
  bool minor = false;  // said in words only where nothing else is to be said
  // Stands for secrets, which are not told: each new record counts as a change of them.
  bool secret = false;
};

// One thing: a topic, a partition, a broker, one setting, one entry of a flat kind. A setting has
// the one field "value".
struct StatePart {
  StatePath path;
  std::vector<PartField> fields;
};

// What `image` has at `path` and below, in order; of all topics and all brokers only these, without
// partitions and settings. Empty if there is no such thing, or nothing in the group.
std::vector<StatePart> PartsAt(const MetadataImage& image, const StatePath& path);

// What can follow `path` in the image, in order: the names of all topics behind "topics".
std::vector<std::string> NamesBelow(const MetadataImage& image, const StatePath& path);

struct FieldChange {
  PartField now;                    // of a thing that is gone: as it was
  std::optional<PartValue> before;  // of a thing that was changed
};

struct PartChange {
  enum class Kind { kCreated, kChanged, kRemoved };
  StatePath path;
  Kind kind = Kind::kChanged;
  std::vector<FieldChange> fields;  // of a thing that was changed: those that differ; never empty
};

// The field with this name for tools; null if the change does not have it.
const FieldChange* FindField(const PartChange& change, std::string_view name);
bool HasOnlyMinorFields(const PartChange& change);

// What `delta`, the changes from `before` to `after`, says of `path` and below, in order.
// Partitions that came or went with their topic are left out unless `path` names one. A topic that
// was deleted and created again is two changes.
std::vector<PartChange> ChangesIn(const MetadataImage& before, const MetadataImage& after,
                                  const MetadataDelta& delta, const StatePath& path);

// "leader 2 -> 1, ISR 1,2,3 -> 1,3", "created: partitions 3", "deleted; was: partitions 3",
// "set to 1000".
std::string InWords(const PartChange& change);

}  // namespace quorate
