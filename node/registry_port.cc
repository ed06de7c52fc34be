#include "node/registry_port.h"

#include <glog/logging.h>

#include <utility>

#include "base/event_loop.h"
#include "base/posix/posix_blocking_pool.h"
#include "base/status_macros.h"
#include "broker/broker.h"
#include "node/node.h"

namespace quorate {
namespace {

void CallRegistryOnDataLoop(const RegistryPort::Env& env, RegistryRequest request,
                            RegistryCaller caller, RegistryDone done) {
  RegistryDone back = [http = env.http, done = std::move(done)](RegistryResponse response) mutable {
    http->Post([done = std::move(done), response = std::move(response)]() mutable {
      done(std::move(response));
    });
  };
  env.data->Post([node = env.node, request = std::move(request), caller = std::move(caller),
                  back = std::move(back)]() mutable {
    node->broker()->schemas().Call(std::move(request), std::move(caller), std::move(back));
  });
}

}  // namespace

ExternalConsoleRegistry::ExternalConsoleRegistry(const ServerConfig& config) {
  const std::string& url = config.Text(kConsoleRegistryKey);
  if (url.empty()) return;
  pool_ = std::make_unique<PosixBlockingPool>(1, "registry");
  registry_ = {ExternalRegistry(url, "", std::chrono::seconds(2)).value(), pool_.get()};
}

RegistryPort::RegistryPort(const Env& env, const ServerConfig& config)
    : address_(config.registry_listener().value_or(Endpoint())),
      listener_(env.http, env.network, env.door, config.connections_possible,
                std::bind_front(&CallRegistryOnDataLoop, env)) {}

absl::Status RegistryPort::Start() {
  Q_RETURN_IF_ERROR(listener_.Start(address_, !IsOpenHost(address_.host)));
  LOG(INFO) << "the schema registry is on port " << address_.port;
  return absl::OkStatus();
}

}  // namespace quorate
