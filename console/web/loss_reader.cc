#include "console/web/loss_reader.h"

#include <algorithm>
#include <utility>

#include "base/event_loop.h"
#include "base/status_macros.h"
#include "console/web/past_reader.h"
#include "diagnosis/deletion_findings.h"

namespace quorate {

void LossReader::Read(const ClusterFlow& flow, absl::AnyInvocable<void(const WhyFindings&)> done) {
  std::vector<std::string> in_doubt;
  forbidden_ = 0;
  for (const auto& [name, group] : flow.groups) {
    if (!env_->Shows(AclOperation::kDescribe, ResourceType::kGroup, name)) {
      ++forbidden_;
    } else if (!group.has_lost_nothing() && in_doubt.size() < kMostGroups) {
      in_doubt.push_back(name);
    }
  }
  if (in_doubt.empty()) {
    until_ = MonoTime();
    return done({});
  }
  const MonoTime now = env_->loop->Now();
  if (!looking_ && now < until_) return done(known_);
  if (until_ != MonoTime() && now < until_ + kLasting) {
    done(known_);  // an open page does not wait for the next look
  } else {
    waiting_.push_back(std::move(done));
    if (waiting_.size() == 1) {
      timer_ = env_->loop->RunAfter(kPatience, guard_.Wrap([this] { AnswerAll(); }));
    }
  }
  if (std::exchange(looking_, true)) return;
  found_.clear();
  left_ = std::move(in_doubt);
  LookAtNext();
}

void LossReader::LookAtNext() {
  if (left_.empty()) return Explain();
  const std::string name = std::move(left_.back());
  left_.pop_back();
  groups_.Describe(name, guard_.Wrap([this](const absl::StatusOr<GroupDetail>& group) {
    if (group.ok()) AddFindings(DeletedUnread(*group, ""), &found_);  // else it is gone
    LookAtNext();
  }));
}

void LossReader::Explain() {
  if (found_.empty()) return Finish({});
  env_->past->Ask<WhyFindings>(
      [findings = found_, now = env_->loop->clock().WallNow()](
          MetadataPast& past) mutable -> absl::StatusOr<WhyFindings> {
        Q_RETURN_IF_ERROR(ExplainDeletions(&past, now, &findings));
        return findings;
      },
      guard_.Wrap([this](absl::StatusOr<WhyFindings> explained) {
        Finish(explained.ok() ? *std::move(explained) : found_);
      }));
}

void LossReader::Finish(WhyFindings findings) {
  // A group that may have served its time is no trouble.
  std::erase_if(findings, [](const WhyFinding& finding) {
    return finding.weight == WhyFinding::Weight::kWas;
  });
  known_ = std::move(findings);
  until_ = env_->loop->Now() + kLasting;
  looking_ = false;
  AnswerAll();
}

void LossReader::AnswerAll() {
  env_->loop->Cancel(timer_);
  for (auto& done : std::exchange(waiting_, {})) done(known_);
}

}  // namespace quorate
