// broker/group_types.h
//
// GroupTypes composes what share and streams groups add to a broker's group coordinator.
//
//   ShareService, ShareFetchService -> ShareStateClient -> ShareCoordinator, here or elsewhere
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <functional>

#include "broker/broker_options.h"
#include "broker/control/topic_creator.h"
#include "broker/coordinator/replica_topic_log.h"
#include "broker/share/share_fetch_service.h"
#include "broker/share/share_service.h"
#include "broker/share/share_state_client.h"
#include "broker/streams/streams_service.h"

namespace quorate {

struct BrokerEnv;

// The services of share and streams groups.
class GroupTypes {
 public:
  // The pointers outlive this object. `groups` must not be used after it.
  GroupTypes(const BrokerEnv& env, const BrokerOptions& options, ImageView* images,
             ReplicaManager* replicas, TopicCreator* topics, GroupCoordinator* groups);

  ShareCoordinator& share_state() { return share_state_; }
  ShareService& shares() { return shares_; }
  ShareFetchService& share_fetches() { return share_fetches_; }
  StreamsService& streams() { return streams_; }

 private:
  // Each part may use those above it.
  ReplicaTopicLog state_log_;
  BrokerLinks history_links_;  // on `links_`, these calls would queue behind those that need them
  ShareCoordinator share_state_;
  BrokerLinks links_;
  ShareStateClient store_;
  ShareService shares_;
  ShareFetchService share_fetches_;
  StreamsService streams_;
};

}  // namespace quorate
