#include "cli/config/described_configs.h"

#include "absl/status/status.h"
#include "base/status_macros.h"

namespace quorate {

absl::StatusOr<std::vector<DescribedConfig>> DescribeConfigs(
    AdminClient& client, int8_t type, const std::string& resource, int timeout_ms,
    const std::optional<std::vector<std::string>>& keys) {
  kafka::DescribeConfigsRequest request;
  request.include_synonyms = true;
  auto& asked = request.resources.emplace_back();
  asked.resource_type = type;
  asked.resource_name = resource;
  asked.configuration_keys = keys;
  Q_ASSIGN_OR_RETURN(auto response, client.Call(request, timeout_ms));
  if (response.results.size() != 1) {
    return absl::InternalError("the answer does not name " + resource);
  }
  auto& result = response.results[0];
  Q_RETURN_IF_ERROR(CheckAnswer(result));
  return std::move(result.configs);
}

absl::StatusOr<BrokerSettings> SettingsOfBrokers(BrokerClients& clients,
                                                 const std::vector<std::string>& keys) {
  BrokerSettings settings;
  for (const auto& [id, address] : clients.brokers()) {
    const auto client = clients.At(id);
    if (!client.ok()) continue;
    Q_ASSIGN_OR_RETURN(
        const auto configs,
        DescribeConfigs(**client, kBrokerResource, std::to_string(id), clients.timeout_ms(), keys));
    for (const auto& config : configs) settings[config.name][id] = config.value.value_or("");
  }
  return settings;
}

absl::Status ChangeConfigs(AdminClient& client,
                           const kafka::IncrementalAlterConfigsRequest& request, int timeout_ms) {
  Q_ASSIGN_OR_RETURN(const auto answer, client.Call(request, timeout_ms));
  for (const auto& result : answer.responses) Q_RETURN_IF_ERROR(CheckAnswer(result));
  return absl::OkStatus();
}

}  // namespace quorate
