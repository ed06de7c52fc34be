// console/web/flow_reader.h
//
// FlowReader gathers for a page what flows through all brokers, and the flags for its curves.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include <memory>

#include "absl/functional/any_invocable.h"
#include "base/guard.h"
#include "console/flow/cluster_flow.h"
#include "console/flow/missing_samples.h"
#include "console/web/event_scope.h"
#include "console/web/web_env.h"
#include "console/web/web_request.h"
#include "diagnosis/flags.h"

namespace quorate {

struct SeenFlow : ClusterFlow {
  WallMillis now = 0;
  bool day = false;                         // the curves are those of a day, not of an hour
  std::shared_ptr<const FlagFinder> flags;  // null: not asked for, or the log did not answer
  EventScopes scopes;                       // of `flags`; only for a topic or group
  // The curves omit these, except those of a group: one broker measures all lag of most groups.
  MissingSamples missing_samples;
};

class FlowReader {
 public:
  // `env` outlives it.
  explicit FlowReader(const WebEnv* env) : env_(env) {}

  // `wanted` needs no slots: they are those of the hour, or with "span=day" in `request` of the
  // day. `done` runs once, without the numbers of groups that read topics which are hidden from
  // `visitor`.
  void Read(const Visitor& visitor, pb::ReadFlow wanted, const WebRequest& request,
            absl::AnyInvocable<void(const SeenFlow&)> done);

 private:
  // Sets the ClusterFlow and the missing samples of `flow`, which lives until `done` runs.
  void AskBrokers(const pb::ReadFlow& wanted, SeenFlow* flow, absl::AnyInvocable<void()> done);
  void ReadFlags(absl::AnyInvocable<void(std::shared_ptr<const FlagFinder>)> done);
  // Sets the scopes of `flow`, which lives until `done` runs, or drops its flags.
  void ReadScopes(SeenFlow* flow, absl::AnyInvocable<void()> done);

  const WebEnv* const env_;
  std::shared_ptr<const FlagFinder> flags_ = std::make_shared<const FlagFinder>();
  EventScopes scopes_;
  Guard guard_;
};

}  // namespace quorate
