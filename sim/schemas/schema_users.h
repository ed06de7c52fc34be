// sim/schemas/schema_users.h
//
// The clients of the schema registry in a run of Profile::kRegistry. In half of the runs, _schemas
// may lose records; its IDs must stay unique all the same.
#pragma once

#include <memory>
#include <vector>

#include "sim/schemas/schema_checker.h"
#include "sim/schemas/schema_client.h"

namespace quorate::sim {

// Thread-compatible.
struct SchemaUsers {
  SchemaChecker checker;
  bool may_lose_records = false;
  std::vector<std::unique_ptr<SchemaClient>> clients = {};
};

}  // namespace quorate::sim
