#include "broker/broker_security.h"

#include "broker/broker.h"
#include "broker/mistaken_authorizer.h"

namespace quorate {
namespace {

std::unique_ptr<Authorizer> NewAuthorizer(const AuthorizerSettings& settings,
                                          const AclBugSwitches& bugs, const ImageView* images,
                                          Audit* audit) {
  if (bugs.any()) return std::make_unique<MistakenAuthorizer>(settings, bugs, images);
  return std::make_unique<Authorizer>(settings, audit);
}

Logins::Env LoginsEnv(const BrokerEnv& broker, const BrokerConfig& config, const ImageView* images,
                      Audit* audit) {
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
  env.disguise = config.cluster_id;
  env.audit = audit;
  return env;
}

}  // namespace

BrokerSecurity::BrokerSecurity(const BrokerEnv& env, const BrokerConfig& config,
                               const ImageView* images)
    : audit_(env.loop),
      authorizer_(NewAuthorizer(config.authorizer, env.bugs.acls, images, &audit_)),
      logins_(LoginsEnv(env, config, images, &audit_)) {}

}  // namespace quorate
