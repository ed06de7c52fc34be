#include "console/node_console.h"

#include <utility>

#include "base/event_loop.h"

namespace quorate {
namespace {

constexpr size_t kMaxBody = 1 << 16;  // of requests for pages

}  // namespace

NodeConsole::NodeConsole(EventLoop* loop, NodeView* node, const ConsoleOptions& options)
    : loop_(loop),
      cluster_(options.node, options.static_broker),
      reader_(loop, node, options.is_broker),
      health_(&reader_, &cluster_, &loop->clock(), options.is_broker),
      metrics_({&reader_, node, &cluster_, &loop->clock(), options.node, options.version,
                options.unreadable_directories}) {
  for (Router* const router : {&pages_, &measures_}) {
    health_.AddTo(router);
    metrics_.AddTo(router);
  }
}

void NodeConsole::OnImage(const ImagePtr& image,
                          const std::shared_ptr<const MetadataDelta>& delta) {
  loop_->Post(guard_.Wrap([this, image, delta] {
    cluster_.Follow(image, *delta, loop_->Now());
    if (follower_) follower_(image, *delta);
  }));
}

absl::Status NodeConsole::ServeConsole(const Endpoint& at, Network* network) {
  const bool here_only = at.host == "localhost" || at.host == "::1" || at.host.starts_with("127.");
  return Serve(at, network, &pages_, here_only);
}

absl::Status NodeConsole::ServeMetrics(const Endpoint& at, Network* network) {
  return Serve(at, network, &measures_, false);
}

absl::Status NodeConsole::Serve(const Endpoint& at, Network* network, const Router* router,
                                bool from_here_only) {
  auto server = std::make_unique<HttpServer>(
      loop_, network, HttpServer::Options{.max_body = kMaxBody},
      [router, from_here_only](const HttpMessage& request, HttpServer::Reply reply) {
        if (from_here_only && !IsMeantForLoopback(request)) {
          return reply(
              {.status = 403,
               .content_type = "text/plain",
               .body = "only requests from local processes are accepted, not from web pages\n"});
        }
        router->Handle(request, std::move(reply));
      });
  absl::Status started = server->Start(at);
  if (started.ok()) servers_.push_back(std::move(server));
  return started;
}

}  // namespace quorate
