#include "console/web/condition_reader.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "client/node_question.h"
#include "diagnosis/certificate_findings.h"
#include "diagnosis/client_troubles.h"
#include "diagnosis/clock_findings.h"
#include "diagnosis/disk_findings.h"
#include "diagnosis/group_findings.h"
#include "diagnosis/log_findings.h"

namespace quorate {
namespace {

constexpr int kQuestions = 4;  // to each broker
// So far back brokers are asked for incidents: more than counts as now, as clocks differ.
constexpr WallMillis kLatelyMs = 10 * 60 * 1000;

// Of the disk that has the smallest part left; nothing if that is not known.
void NoteSpace(NodeId broker, const pb::Disks& disks, std::map<NodeId, Condition::Space>* space) {
  for (const auto& directory : disks.directories()) {
    if (directory.total_bytes() <= 0 || directory.free_bytes() < 0) continue;
    const Condition::Space here = {directory.free_bytes(), directory.total_bytes()};
    const auto share = [](const Condition::Space& one) {
      return static_cast<double>(one.free_bytes) / static_cast<double>(one.total_bytes);
    };
    const auto [known, is_first] = space->emplace(broker, here);
    if (!is_first && share(here) < share(known->second)) known->second = here;
  }
}

}  // namespace

struct ConditionReader::Asking {
  Condition condition;
  std::vector<pb::NodeEvent> events;       // of groups
  std::vector<RememberedEvent> incidents;  // of clients and disks
  std::map<NodeId, int> left;              // answers that are owed, by broker
  std::map<NodeId, std::string> why;       // a broker did not tell
  TimerId timer = TimerId::kNone;
  bool finished = false;
};

void ConditionReader::Read(absl::AnyInvocable<void(std::shared_ptr<const Condition>)> done) {
  if (last_ != nullptr && loop_->Now() - read_at_ < kLasting) return done(last_);
  waiting_.push_back(std::move(done));
  if (waiting_.size() == 1) Ask();
}

void ConditionReader::Ask() {
  const auto asking = std::make_shared<Asking>();
  for (const auto& [id, broker] : cluster_->image()->brokers()) {
    if (broker.IsActive()) asking->left[id] = kQuestions;
  }
  if (asking->left.empty()) return Finish(asking);
  asking->timer = loop_->RunAfter(kPatience, guard_.Wrap([this, asking] { Finish(asking); }));
  const std::map<NodeId, int> brokers = asking->left;
  for (const auto& [id, left] : brokers) AskBroker(id, asking);
}

void ConditionReader::AskBroker(NodeId broker, const std::shared_ptr<Asking>& asking) {
  const auto ask = [&](const pb::NodeQuestion& question, auto take, bool may_be_unknown = false) {
    brokers_.Call(broker, NodeRequest(-1, question), kafka::AskNodeRequest::kMaxVersion,
                  guard_.Wrap([this, broker, asking, take,
                               may_be_unknown](const absl::StatusOr<kafka::AskNodeResponse>& told) {
                    if (asking->finished) return;
                    absl::StatusOr<pb::NodeAnswer> answer =
                        told.ok() ? AnswerOfNode(*told) : told.status();
                    if (answer.ok()) {
                      take(*std::move(answer));
                    } else if (!may_be_unknown) {
                      asking->why[broker] = std::string(answer.status().message());
                    }
                    if (--asking->left[broker] == 0) asking->left.erase(broker);
                    if (asking->left.empty()) Finish(asking);
                  }));
  };
  const WallMillis now = loop_->clock().WallNow();
  pb::NodeQuestion disks;
  disks.mutable_describe_disks()->set_below_percent(kTightPercent);
  ask(disks, [broker, now, asking](const pb::NodeAnswer& answer) {
    NoteSpace(broker, answer.disks(), &asking->condition.space);
    AddFindings(FullDisks(broker.value(), answer.disks(), now), &asking->condition.findings);
    AddFindings(LogFindings(broker.value(), answer.disks()), &asking->condition.findings);
    if (auto clock = WrongClock(broker.value(), answer)) {
      asking->condition.findings.push_back(*std::move(clock));
    }
  });
  pb::NodeQuestion certificates;
  certificates.mutable_list_certificates();
  const auto take_certificates = [broker, asking](const pb::NodeAnswer& answer) {
    AddFindings(CertificateTroubles(broker.value(), answer), &asking->condition.findings);
  };
  ask(certificates, take_certificates, /*may_be_unknown=*/true);  // to older versions
  pb::NodeQuestion incidents;
  incidents.mutable_read_incidents()->set_since_ms(now - kLatelyMs);
  ask(incidents, [broker, asking](pb::NodeAnswer answer) {
    for (pb::NodeEvent& event : *answer.mutable_events()->mutable_events()) {
      const WallMillis age = answer.time_ms() - event.time_ms();
      asking->incidents.push_back({broker.value(), age, std::move(event)});
    }
  });
  pb::NodeQuestion groups;
  groups.mutable_read_events()->set_since_ms(now - kRestlessMs);
  ask(groups, [asking](pb::NodeAnswer answer) {
    for (pb::NodeEvent& event : *answer.mutable_events()->mutable_events()) {
      asking->events.push_back(std::move(event));
    }
  });
}

void ConditionReader::Finish(const std::shared_ptr<Asking>& asking) {
  if (std::exchange(asking->finished, true)) return;
  loop_->Cancel(asking->timer);
  Condition& condition = asking->condition;
  for (const auto& [broker, left] : asking->left) {
    asking->why.emplace(broker, "it has not answered within a second");
  }
  for (const auto& [broker, why] : asking->why) {
    condition.missing.push_back(absl::StrFormat("broker %d: %s", broker.value(), why));
  }
  std::stable_sort(asking->events.begin(), asking->events.end(),
                   [](const auto& a, const auto& b) { return a.time_ms() < b.time_ms(); });
  AddFindings(RestlessGroups(asking->events, loop_->clock().WallNow()), &condition.findings);
  std::stable_sort(asking->incidents.begin(), asking->incidents.end(),
                   [](const RememberedEvent& a, const RememberedEvent& b) {
                     return a.event.time_ms() < b.event.time_ms();
                   });
  const std::vector<ClientTrouble> troubles = SumUp(asking->incidents);
  for (const ClientTrouble& trouble : troubles) {
    if (!trouble.of_own_tool()) condition.refused.push_back(FindingOf(trouble));
  }
  AddFindings(RefusedNow(troubles), &condition.findings);
  AddFindings(SlowNow(asking->incidents), &condition.findings);
  // What is over is no trouble.
  std::erase_if(condition.findings, [](const WhyFinding& finding) {
    return finding.weight == WhyFinding::Weight::kWas;
  });
  last_ = std::make_shared<const Condition>(std::move(condition));
  read_at_ = loop_->Now();
  for (auto& done : std::exchange(waiting_, {})) done(last_);
}

}  // namespace quorate
