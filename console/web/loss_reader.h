// console/web/loss_reader.h
//
// LossReader looks for records that were deleted before a consumer group read them: in one group
// after the other, of those whose coordinators cannot rule it out.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/timer_id.h"
#include "console/flow/cluster_flow.h"
#include "console/web/group_reader.h"
#include "console/web/web_env.h"
#include "diagnosis/findings.h"

namespace quorate {

class LossReader {
 public:
  // `env` outlives it.
  explicit LossReader(const WebEnv* env) : env_(env), groups_(env) {}

  static constexpr size_t kMostGroups = 200;
  // Who asks waits no longer; the next one gets what is found meanwhile.
  static constexpr Micros kPatience = std::chrono::seconds(1);
  // So long what was found is taken again.
  static constexpr Micros kLasting = std::chrono::seconds(60);

  // `done` runs once, within kPatience, with what is known by then.
  void Read(const ClusterFlow& flow, absl::AnyInvocable<void(const WhyFindings&)> done);
  // Groups that the last look left out, as the visitor may not describe them.
  size_t forbidden() const { return forbidden_; }

 private:
  void LookAtNext();
  void Explain();
  void Finish(WhyFindings findings);
  void AnswerAll();

  const WebEnv* const env_;
  GroupReader groups_;
  std::vector<absl::AnyInvocable<void(const WhyFindings&)>> waiting_;
  TimerId timer_ = TimerId::kNone;
  std::vector<std::string> left_;  // groups that are still to be looked at
  WhyFindings found_;              // in them so far
  WhyFindings known_;              // since the last look at all of them
  size_t forbidden_ = 0;
  bool looking_ = false;
  MonoTime until_;  // known_ is taken again
  Guard guard_;
};

}  // namespace quorate
