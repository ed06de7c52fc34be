// console/node_console.h
//
// NodeConsole is the HTTP face of a node. Start here.
//
//   console listener --> IsMeantForLoopback --> Router: all pages
//   metrics listener -------------------------> Router: health and metrics
//                                                  |  HealthPages, MetricsPages
//   image loader -- OnImage --> ClusterHealth <----'--> NodeReader --> the node's loops
//
// A page that is added to pages() is on the console listener.
//
// Owned by the HTTP loop; OnImage may be called from any.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "base/guard.h"
#include "base/network.h"
#include "console/cluster_health.h"
#include "console/health_pages.h"
#include "console/metrics_pages.h"
#include "console/node_reader.h"
#include "console/node_view.h"
#include "console/router.h"
#include "metadata/image_loader.h"
#include "proto/http/http_server.h"

namespace quorate {

class EventLoop;

struct ConsoleOptions {
  NodeId node;
  bool is_broker = false;
  ConfigMap static_broker;  // server.properties
  std::string version;
  int unreadable_directories = 0;  // of log.dirs, without which the node has started
};

class NodeConsole final : public ImagePublisher {
 public:
  // All outlive it.
  NodeConsole(EventLoop* loop, NodeView* node, const ConsoleOptions& options);

  // The page as a whole, and health and metrics alone, over a network of the loop that outlives
  // this. ERRORS: as Network::Listen.
  absl::Status ServeConsole(const Endpoint& at, Network* network);
  absl::Status ServeMetrics(const Endpoint& at, Network* network);

  // The node works from now on; it is being stopped from now on.
  void Begin() { reader_.Begin(); }
  void End() { reader_.End(); }

  // ImagePublisher
  void OnImage(const ImagePtr& image, const std::shared_ptr<const MetadataDelta>& delta) override;

  // For pages that are added here: what they may ask. On the HTTP loop.
  Router& pages() { return pages_; }
  const ClusterHealth& cluster() const { return cluster_; }
  NodeReader& reader() { return reader_; }
  // `follower` hears of each image, as cluster() does. Before the first one.
  using Follower = std::function<void(const ImagePtr&, const MetadataDelta&)>;
  void Tell(Follower follower) { follower_ = std::move(follower); }

 private:
  absl::Status Serve(const Endpoint& at, Network* network, const Router* router,
                     bool from_here_only);

  EventLoop* const loop_;
  ClusterHealth cluster_;
  NodeReader reader_;
  HealthPages health_;
  MetricsPages metrics_;
  Router pages_;
  Router measures_;  // health and metrics
  std::vector<std::unique_ptr<HttpServer>> servers_;
  Follower follower_;  // may be empty
  Guard guard_;
};

}  // namespace quorate
