// broker/control/calling_broker.h
//
// CallingBroker is how a broker names itself in each call to the controller.
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <functional>
#include <string>

#include "base/ids.h"

namespace quorate {

struct CallingBroker {
  std::string cluster_id;
  NodeId node_id = kNoNode;
  std::function<BrokerEpoch()> epoch;  // the one in effect

  // `Header` is pb::CallerHeader, whose own header is heavy.
  template <typename Header>
  void Fill(Header* header) const {
    header->set_cluster_id(cluster_id);
    header->set_broker_id(node_id.value());
    header->set_broker_epoch(epoch().value());
  }
  // For a call on behalf of a client: `asker` is a Cause.
  template <typename Asker, typename Header>
  void Fill(const Asker& asker, Header* header) const {
    Fill(header);
    header->set_principal(asker.principal);
    header->set_client_id(asker.client_id);
    header->set_request_id(asker.request_id);
    header->set_client_host(asker.client_host);
  }
};

}  // namespace quorate
