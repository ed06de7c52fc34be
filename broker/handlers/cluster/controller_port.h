// broker/handlers/cluster/controller_port.h
//
// ControllerPort serves the read-only requests of Kafka's tools with --bootstrap-controller on a
// plaintext controller listener: ApiVersions, DescribeCluster and DescribeQuorum. It gets the
// quorum from the active controller.
//
// Thread-compatible: owned by one loop.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "base/guard.h"
#include "base/network.h"
#include "base/rpc.h"
#include "metadata/metadata_image.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/api_versions.h"
#include "proto/kafka/messages/describe_quorum.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {

// Also used by the client listener's handlers. `controllers`: the configured addresses.
kafka::DescribeQuorumResponse QuorumResponseOf(const std::string& listener_name,
                                               const std::map<NodeId, Endpoint>& controllers,
                                               const pb::DescribeQuorumResponse& answer);
void AddFeatures(const MetadataImage& image, int16_t version, kafka::ApiVersionsResponse* out);
// The error for a request that is meant for another node or cluster; else kNone. Source: KIP-1242.
kafka::KafkaError CheckAddressee(const kafka::ApiVersionsRequest& request,
                                 std::string_view cluster_id, NodeId node);

// The connections of such tools.
class ControllerPort {
 public:
  // The pointers outlive the port.
  struct Options {
    EventLoop* loop;
    RpcClient* rpc;
    std::string find_leader_method;
    Endpoint self;  // this node's controller listener
    std::string listener_name;
    std::map<NodeId, Endpoint> voters;  // of a static quorum
    // Its clients do not authenticate, so with ACLs they are refused.
    bool enforces_acls = false;
    std::function<ImagePtr()> image;  // may return null
    std::string cluster_id = {};
    NodeId node = kNoNode;
  };

  explicit ControllerPort(Options options);
  ~ControllerPort();

  void Serve(std::unique_ptr<Connection> connection);

 private:
  class Session;
  using QuorumDone = std::function<void(const absl::StatusOr<pb::DescribeQuorumResponse>&)>;

  void ReadQuorum(const QuorumDone& done);

  const Options options_;
  uint64_t last_session_ = 0;
  std::map<uint64_t, std::unique_ptr<Session>> sessions_;
  Guard guard_;
};

}  // namespace quorate
