// metadata/config/config_constraints.h
//
// The constraints on broker configs that involve several keys. The start of a node and a dynamic
// change check the same table; CheckConfigValue (config_key.h) checks each key alone.
//
// Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "metadata/metadata_image.h"

namespace quorate {

// A constraint that the given values violate.
struct BrokenConstraint {
  std::string_view key;  // one that was changed
  std::string reason;
};

// `values`: those that count on a broker, with the defaults. Only constraints on keys that were
// changed are checked, so that a stored value does not block other changes.
std::optional<BrokenConstraint> FindBrokenConstraint(
    const ConfigMap& values, absl::FunctionRef<bool(std::string_view key)> was_changed);

}  // namespace quorate
