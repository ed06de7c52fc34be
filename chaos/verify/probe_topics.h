// chaos/verify/probe_topics.h
//
// Prepares the topics of a test, so that every broker leads one of its partitions.
//
// Calls BLOCK.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "chaos/verify/observation.h"
#include "client/broker_channel.h"

namespace quorate::verify {

// Which topics a test wants. At most one of `like` and `existing` is set.
struct TopicWish {
  std::string name;           // of the test, and of its first topic
  std::string like = {};      // a topic whose replication and durability they get
  std::string existing = {};  // a topic to use in their place
};

// What a test has got.
struct ProbeTopics {
  std::vector<PartitionName> partitions;  // one for each broker that leads any
  std::vector<PartitionName> transaction_partitions;
  std::vector<std::string> created;  // to be deleted, even after an error
  std::string settings;              // "replication factor 3, min.insync.replicas=2"
  std::vector<std::string> not_checked;
  std::string short_retention;   // "retention.ms=1000"; empty from a day on
  bool may_hide_topics = false;  // The cluster has an authorizer.
  bool may_delete = true;        // by the ACLs
};

// ERRORS: kFailedPrecondition if the existing topic has records that no test has written; those of
// the cluster, such as TOPIC_AUTHORIZATION_FAILED.
absl::Status PrepareTopics(BrokerClients& cluster, const TopicWish& wish, ProbeTopics* topics);

}  // namespace quorate::verify
