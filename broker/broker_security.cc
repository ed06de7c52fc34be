#include "broker/broker_security.h"

#include <algorithm>
#include <optional>

#include "absl/strings/escaping.h"
#include "base/fault_point.h"
#include "broker/broker.h"
#include "broker/mistaken_authorizer.h"

namespace quorate {
namespace {

std::unique_ptr<Authorizer> NewAuthorizer(const AuthorizerSettings& settings,
                                          const ImageView* images, Audit* audit) {
  if (MistakenAuthorizer::IsEnabled())
    return std::make_unique<MistakenAuthorizer>(settings, images);
  return std::make_unique<Authorizer>(settings, audit);
}

Logins::Env LoginsEnv(const BrokerEnv& broker, const BrokerConfig& config, const ImageView* images,
                      const DelegationTokens* tokens, Audit* audit) {
  Logins::Env env;
  env.loop = broker.loop;
  env.pool = broker.login_pool != nullptr ? broker.login_pool : broker.pool;
  env.key_sets = broker.key_sets;
  env.secrets = broker.secrets;
  env.image = [images] { return images->image(); };
  env.settings = [&listeners =
                      config.listeners](const std::string& listener) -> const LoginSettings* {
    for (const BrokerListenerConfig& config : listeners) {
      if (config.name == listener && config.logins.required()) return &config.logins;
    }
    return nullptr;
  };
  env.find_token = [tokens,
                    loop = broker.loop](std::string_view id) -> std::optional<TokenCredential> {
    const auto found = tokens->all().find(id);
    if (found == tokens->all().end()) return std::nullopt;
    Millis left(found->second.expiry_ms() - loop->clock().WallNow());
    if (MUTANT("accept-expired-tokens")) left = std::max(left, Millis(1000));
    if (left <= Millis(0)) return std::nullopt;
    return TokenCredential{found->second.owner(), absl::Base64Escape(tokens->HmacOf(id)),
                           std::min<Millis>(left, std::chrono::years(100))};
  };
  env.disguise = config.cluster_id;
  env.audit = audit;
  return env;
}

}  // namespace

BrokerSecurity::BrokerSecurity(const BrokerEnv& env, const BrokerConfig& config,
                               const ImageView* images)
    : audit_(env.loop),
      authorizer_(NewAuthorizer(config.authorizer, images, &audit_)),
      tokens_(config.token_secret_key),
      logins_(LoginsEnv(env, config, images, &tokens_, &audit_)) {}

}  // namespace quorate
