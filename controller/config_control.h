// controller/config_control.h
//
// ConfigControl changes dynamic configs: those of topics and groups, and those of one broker or all
// brokers that can change at run time. Each resource of a request succeeds or fails by itself.
//
// Thread-compatible: owned by the controller loop.
#pragma once

#include "absl/status/status.h"
#include "controller/change_set.h"
#include "controller/controller_config.h"
#include "controller/replication_control.h"

namespace quorate {

namespace pb {
class AlterConfigsRequest;
class AlterConfigsRequest_Resource;
class AlterConfigsResponse;
}  // namespace pb

class ConfigControl {
 public:
  // `config` has the table of brokers' settings, and the configuration file, whose defaults are the
  // base when a request appends to a list or subtracts from it. It outlives this object.
  ConfigControl(const ControllerConfig* config, const ReplicationControl* replication)
      : config_(*config), replication_(*replication) {}

  // Whether a request has only the changes, or all configs of a resource.
  enum class Naming { kChanges, kAll };
  // Fills one response entry per resource. If min.insync.replicas or unclean.leader.election.enable
  // changes, the resulting changes of partitions (scenario B10) are in the same unit or directly
  // after it.
  void Alter(const pb::AlterConfigsRequest& request, Naming naming, ChangeSet* changes,
             pb::AlterConfigsResponse* response) const;

 private:
  absl::Status AlterOne(const pb::AlterConfigsRequest_Resource& resource, Naming naming,
                        ChangeSet* changes) const;

  const ControllerConfig& config_;
  const ReplicationControl& replication_;
};

}  // namespace quorate
