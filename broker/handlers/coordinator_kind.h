// broker/handlers/coordinator_kind.h
//
// CoordinatorKind: a kind of coordinators, of groups, transactions or share state. A coordinator is
// the leader of a partition of the kind's internal topic, which is made for the first client that
// needs it.
//
// A value; what it points to belongs to the broker's loop.
#pragma once

#include <functional>
#include <string>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "base/ids.h"
#include "broker/control/topic_creator.h"

namespace quorate {

class GroupCoordinator;
class ImageView;
class ShareCoordinator;
class TransactionCoordinator;

struct CoordinatorKind {
  NewTopicSpec topic;
  const char* replicas_setting;
  const char* without;  // what cannot work yet while the topic is not there
  std::function<PartitionIndex(const std::string& key)> partition_of;
};

CoordinatorKind GroupCoordinators(GroupCoordinator* groups);
CoordinatorKind TransactionCoordinators(TransactionCoordinator* transactions);
CoordinatorKind ShareCoordinators(ShareCoordinator* shares);

// Has the kind's topic made unless it is there. ERRORS to `done`: why there is none yet; clients
// are told COORDINATOR_NOT_AVAILABLE.
void EnsureTopic(const CoordinatorKind& kind, ImageView* images, TopicCreator* topics,
                 absl::AnyInvocable<void(const absl::Status&)> done);

}  // namespace quorate
