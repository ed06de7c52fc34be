#include "chaos/runner/test_registry.h"

#include "base/check.h"
#include "base/status_macros.h"
#include "client/blocking/blocking_brokers.h"

namespace quorate {

RegistryChannel RegistryOfTest(const ClusterAccess& brokers) {
  return [brokers](const RegistryRequest& request) {
    constexpr int kAttempts = 4;
    constexpr int kTimeoutMs = 15'000;
    absl::StatusOr<RegistryResponse> response;
    for (int attempt = 0; attempt < kAttempts && !(response.ok() && response->status < 500);
         ++attempt) {
      absl::StatusOr<BlockingBrokers> clients = BlockingBrokers::Connect(brokers, kTimeoutMs);
      response = clients.ok() ? RegistryAt(*clients)(request) : clients.status();
    }
    return response;
  };
}

absl::StatusOr<RecordCodec> RegisterInputSchema(const chaos::ServiceUnderTest& service,
                                                const ClusterAccess& brokers) {
  QCHECK(!service.input_schema_type.empty());
  const StoredSchema schema{service.input_schema_type, service.input_schema_text};
  Q_ASSIGN_OR_RETURN(const int32_t id,
                     RegisterSchema(RegistryOfTest(brokers), service.options.topic() + "-value",
                                    schema, /*normalize=*/false));
  return FetchedSchema{id, schema}.Parse();
}

}  // namespace quorate
