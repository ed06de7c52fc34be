#include "sim/schemas/schema_users.h"

#include <string>

#include "sim/cluster/simulation.h"

namespace quorate::sim {

void Simulation::StartSchemaUsers() {
  if (scenario_.profile != Profile::kRegistry) return;
  operators_.schemas = std::make_unique<SchemaUsers>(
      SchemaUsers{SchemaChecker(verdict_), scenario_.script || scenario_.seed % 2 == 1});
  SchemaUsers& users = *operators_.schemas;
  for (int i = 0; i < 3; ++i) {
    SimClient& client = NewClient("schemas" + std::to_string(i));
    users.clients.push_back(std::make_unique<SchemaClient>(client, users.checker));
    RunAs(client,
          [&users, i] { users.clients[static_cast<size_t>(i)]->Start(users.may_lose_records); });
  }
}

void Simulation::AuditSchemas() {
  if (operators_.schemas == nullptr) return;
  SchemaUsers& users = *operators_.schemas;
  std::vector<std::string> labels;
  for (const auto& [label, schema] : users.checker.kept()) {
    if (!users.may_lose_records) labels.push_back(label);
  }
  SimClient& client = NewClient("schema-audit");
  SchemaClient& auditor =
      *users.clients.emplace_back(std::make_unique<SchemaClient>(client, users.checker));
  RunAs(client, [&auditor, labels] { auditor.Audit(labels); });
  if (!RunUntil([&auditor] { return auditor.is_audited(); }, kReadPatience) && verdict_.ok())
    verdict_.Add("liveness", "the schema registry does not serve after the healing");
}

}  // namespace quorate::sim
