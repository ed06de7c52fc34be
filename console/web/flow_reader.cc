#include "console/web/flow_reader.h"

#include <set>
#include <utility>

#include "base/event_loop.h"
#include "broker/http_auth/door.h"
#include "console/flow/series.h"
#include "console/web/past_reader.h"

namespace quorate {
namespace {

constexpr size_t kMostBatches = 20'000;  // for one page; the next one reads on

// A group's lag and rates are sums over its topics, so they are unknown to a visitor who may not
// describe all of those.
void HideTopics(const ConsoleDoor& door, const Visitor& visitor, const pb::ReadFlow& wanted,
                SeenFlow* flow) {
  for (auto& [id, group] : flow->groups) {
    pb::Flow::Group shown;
    for (const std::string& topic : group.topics()) {
      if (door.Shows(visitor, AclOperation::kDescribe, ResourceType::kTopic, topic))
        shown.add_topics(topic);
    }
    if (shown.topics_size() == group.topics_size()) continue;
    shown.set_id(id);
    shown.set_members(group.members());
    shown.set_lag_is_partial(true);
    shown.set_has_lost_nothing(group.has_lost_nothing());
    shown.set_reads(kNotKnown);
    shown.set_writes(kNotKnown);
    group = std::move(shown);
    if (wanted.has_of_group() && wanted.of_group() == id) {
      flow->curves.clear();
      flow->curves_by_broker.clear();
    }
  }
}

}  // namespace

void FlowReader::Read(const Visitor& visitor, pb::ReadFlow wanted, const WebRequest& request,
                      absl::AnyInvocable<void(const SeenFlow&)> done) {
  struct Reading {
    SeenFlow flow;
    int left = 0;
    absl::AnyInvocable<void(const SeenFlow&)> done;
    void Count() {
      if (--left == 0) done(flow);
    }
  };
  const bool has_curves = wanted.curves_case() != pb::ReadFlow::CURVES_NOT_SET;
  const auto reading = std::make_shared<Reading>(Reading{{}, has_curves ? 2 : 1, std::move(done)});
  reading->flow.now = env_->loop->clock().WallNow();
  reading->flow.day = request.Word("span") == "day";
  if (has_curves) {
    AskForSlots(reading->flow.now, reading->flow.day, &wanted);
    ReadFlags(
        [this, reading, is_of_all = wanted.of_brokers()](std::shared_ptr<const FlagFinder> flags) {
          reading->flow.flags = std::move(flags);
          if (is_of_all || reading->flow.flags == nullptr) return reading->Count();
          ReadScopes(&reading->flow, [reading] { reading->Count(); });
        });
  }
  AskBrokers(wanted, &reading->flow, [door = env_->door, visitor, wanted, reading] {
    HideTopics(*door, visitor, wanted, &reading->flow);
    reading->Count();
  });
}

void FlowReader::AskBrokers(const pb::ReadFlow& wanted, SeenFlow* flow,
                            absl::AnyInvocable<void()> done) {
  struct Responses {
    BrokersAnswers wanted;
    BrokersAnswers totals;  // which tell in which slots each broker was up
    int left = 0;
    absl::AnyInvocable<void()> done;
  };
  const bool needs_totals = wanted.has_of_topic() || wanted.has_of_group();
  const auto responses =
      std::make_shared<Responses>(Responses{{}, {}, needs_totals ? 2 : 1, std::move(done)});
  std::set<int32_t> registered;
  for (const auto& [id, broker] : env_->cluster->image()->brokers()) registered.insert(id.value());
  const auto count = [=] {
    if (--responses->left > 0) return;
    static_cast<ClusterFlow&>(*flow) = SumOf(wanted, responses->wanted);
    if (needs_totals) {
      std::erase_if(responses->totals.told,
                    [&](const auto& one) { return !responses->wanted.told.contains(one.first); });
      flow->missing_samples =
          FindMissingSamples(SampleKind::kTopicOrGroup, wanted, responses->totals, registered);
    } else if (wanted.of_brokers()) {
      flow->missing_samples =
          FindMissingSamples(SampleKind::kTotals, wanted, responses->wanted, registered);
    }
    if (!wanted.has_of_group()) flow->missing_samples.OmitFrom(flow);
    responses->done();
  };
  const auto ask = [&](const pb::ReadFlow& what, BrokersAnswers* into) {
    pb::NodeQuestion question;
    *question.mutable_read_flow() = what;
    env_->all_brokers->Ask(env_->all_brokers->BrokersUp(), question,
                           [into, count](BrokersAnswers answers) {
                             *into = std::move(answers);
                             count();
                           });
  };
  ask(wanted, &responses->wanted);
  if (!needs_totals) return;
  pb::ReadFlow totals = wanted;
  totals.set_topics(false);
  totals.set_groups(false);
  totals.set_of_brokers(true);
  ask(totals, &responses->totals);
}

void FlowReader::ReadFlags(absl::AnyInvocable<void(std::shared_ptr<const FlagFinder>)> done) {
  const ImagePtr image = env_->cluster->image();
  if (flags_->next() >= image->index()) return done(flags_);
  env_->past->Ask<FlagFinder>(
      [image, known = flags_, since = env_->loop->clock().WallNow() - kDayMs](
          MetadataPast& past) -> absl::StatusOr<FlagFinder> {
        FlagFinder finder = *known;
        const absl::Status read = finder.Follow(&past, *image, since, kMostBatches);
        if (!read.ok() && finder.next() == known->next()) return read;
        return finder;
      },
      guard_.Wrap([this, image, done = std::move(done)](absl::StatusOr<FlagFinder> found) mutable {
        if (!found.ok()) return done(nullptr);
        flags_ = std::make_shared<const FlagFinder>(*std::move(found));
        done(flags_->next() < image->index() ? nullptr : flags_);
      }));
}

void FlowReader::ReadScopes(SeenFlow* flow, absl::AnyInvocable<void()> done) {
  const auto& flags = flow->flags->flags();
  if (flags.empty() || (!scopes_.empty() && scopes_.rbegin()->second->end >= flags.back().end)) {
    flow->scopes = scopes_;
    return done();
  }
  env_->past->Ask<EventScopes>(
      [image = env_->cluster->image(), finder = flow->flags, known = scopes_](MetadataPast& past) {
        return ReadEventScopes(&past, *image, *finder, known);
      },
      guard_.Wrap([this, flow, done = std::move(done)](absl::StatusOr<EventScopes> found) mutable {
        if (found.ok()) {
          flow->scopes = scopes_ = *std::move(found);
        } else {
          flow->flags = nullptr;
        }
        done();
      }));
}

}  // namespace quorate
