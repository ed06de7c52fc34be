// controller/upgrade_control.h
//
// UpgradeControl decides when the metadata log rises to a new level, which shuts earlier versions
// out, and changes the features that clients see.
//
//   the last node is upgraded --- way back: a week ----> the level rises
//                                  a person finishes --> the level rises
//
// The week is counted in memory, so it begins anew with each active controller: never too early.
//
// Thread-compatible: owned by the controller loop.
#pragma once

#include <cstdint>
#include <optional>

#include "absl/status/status.h"
#include "base/clock.h"
#include "controller/change_set.h"
#include "controller/controller_config.h"
#include "raft/raft_status.h"

namespace quorate {

namespace pb {
class UpdateFeaturesRequest;
class UpgradeResponse;
}  // namespace pb

class UpgradeControl {
 public:
  // `config` outlives this.
  explicit UpgradeControl(const ControllerConfig* config) : config_(*config) {}

  // This controller becomes active.
  void Begin() { all_upgraded_.reset(); }

  // A broker waits for `level`: raises the log to it if every node has it and the way back is over.
  void MaybeRaise(int32_t level, const QuorumStatus& quorum, MonoTime now, ChangeSet* changes);
  // Ends the way back. ERRORS: as CheckAllFollow (level_gate.h).
  static absl::Status Finish(const QuorumStatus& quorum, ChangeSet* changes);
  void Describe(const MetadataImage& image, const QuorumStatus& quorum, MonoTime now,
                pb::UpgradeResponse* out) const;

  // KIP-584. Only levels that make a difference can be set. ERRORS: INVALID_UPDATE_VERSION for the
  // first update that cannot be made; `changes` has to be dropped then.
  static absl::Status UpdateFeatures(const pb::UpdateFeaturesRequest& request,
                                     const QuorumStatus& quorum, ChangeSet* changes);

 private:
  const ControllerConfig& config_;
  std::optional<MonoTime> all_upgraded_;  // since when every node has a level above the log's
};

}  // namespace quorate
