// The keys of Apache Kafka that ask for protection which is not built yet: policies and other
// plugins. To ignore one would leave a cluster open that its owner believes closed.
#include "node/config/config_keys.h"
#include "node/config/key_rows.h"

namespace quorate {
namespace {

using namespace key_rows;  // NOLINT: the words of the rows

constexpr ConfigKey kKeys[] = {
    Class("alter.config.policy.class.name"),
    Class("create.topic.policy.class.name"),
    Class("principal.builder.class",
          "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder"),
    Text("security.providers"),
    Class("ssl.engine.factory.class"),
};

}  // namespace

std::vector<ConfigKey> KeysThatProtect() {
  std::vector<ConfigKey> keys(std::begin(kKeys), std::end(kKeys));
  for (ConfigKey& key : keys) {
    key.use = ConfigUse::kProtects;
    key.text = "what it asks for is not built yet; any value but the default stops the start";
  }
  return keys;
}

}  // namespace quorate
