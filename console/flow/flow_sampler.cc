#include "console/flow/flow_sampler.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "base/event_loop.h"
#include "console/flow/broker_asker.h"
#include "console/flow/flow_book.h"
#include "console/node_reader.h"

namespace quorate {
namespace {

constexpr size_t kMostReplicas = 200'000;
constexpr int64_t kSlotsCopied = 6;  // so a few answers may be missed

}  // namespace

FlowSampler::FlowSampler(EventLoop* loop, NodeReader* reader, BrokerAsker* brokers, NodeId self)
    : loop_(loop), reader_(reader), brokers_(brokers), self_(self) {}

FlowSampler::~FlowSampler() = default;

void FlowSampler::Start() {
  book_ = std::make_unique<FlowBook>(self_, loop_->Now());
  AwaitSlot();
}

void FlowSampler::AwaitSlot() {
  // A timer that was early by the wall clock does not give its slot twice.
  const WallMillis now = loop_->clock().WallNow();
  const WallMillis then = ((now + 100) / Series::kSlotMs + 1) * Series::kSlotMs;
  loop_->RunAfter(Millis(then - now), guard_.Wrap([this] {
    const int64_t slot = (loop_->clock().WallNow() + Series::kSlotMs / 2) / Series::kSlotMs;
    reader_->Read({0, kMostPositions},
                  guard_.Wrap([this, slot, now = loop_->Now()](const NodeReadings& readings) {
                    if (readings.broker) book_->Sample(*readings.broker, slot, now);
                  }));
    loop_->RunAfter(NodeReader::kPatience, guard_.Wrap([this, slot] { CopyNeighbours(slot); }));
    AwaitSlot();
  }));
}

void FlowSampler::CopyNeighbours(int64_t slot) {
  if (!reader_->runs()) return;
  std::vector<NodeId> next = brokers_->BrokersUp();
  std::erase(next, self_);
  std::rotate(next.begin(), std::ranges::upper_bound(next, self_), next.end());
  next.resize(std::min(next.size(), FlowBook::kNeighbours));
  std::erase_if(copied_, [&next](NodeId id) { return std::ranges::count(next, id) == 0; });
  const bool is_first = copied_.size() < next.size();
  if (is_first) Copy(next, slot / Series::kSlotsInOne, Series::kDaySlots, /*of_day=*/true);
  Copy(next, slot, is_first ? Series::kSlots : kSlotsCopied, /*of_day=*/false);
}

void FlowSampler::Copy(const std::vector<NodeId>& brokers, int64_t last, int64_t slots,
                       bool of_day) {
  pb::NodeQuestion question;
  pb::ReadFlow& wanted = *question.mutable_read_flow();
  wanted.set_of_brokers(true);
  wanted.set_day(of_day);
  wanted.set_first_slot(last + 1 - slots);
  wanted.set_slots(static_cast<int32_t>(slots));
  brokers_->Ask(brokers, question, guard_.Wrap([this, wanted](const BrokersAnswers& answers) {
    for (const auto& [id, answer] : answers.told) {
      copied_.insert(id);
      // Also what it keeps of the other neighbour, which may have started anew.
      for (const pb::Flow::Curves& curves : answer.flow().curves()) {
        if (answers.told.contains(NodeId(curves.broker()))) book_->Keep(curves, wanted);
      }
    }
  }));
}

void FlowSampler::Answer(const std::string& question,
                         absl::AnyInvocable<void(absl::StatusOr<std::string>)> done) {
  pb::NodeQuestion asked;
  if (!asked.ParseFromString(question)) return done(absl::InvalidArgumentError("no question"));
  if (book_ == nullptr) return done(absl::UnavailableError("it starts"));
  const pb::ReadFlow& wanted = asked.read_flow();
  auto tell = [this, wanted, done = std::move(done)](const NodeReadings& readings) mutable {
    if (!readings.broker) return done(absl::UnavailableError("it stops, or is too busy"));
    pb::NodeAnswer answer;
    answer.set_time_ms(loop_->clock().WallNow());
    *answer.mutable_flow() = book_->Tell(wanted, *readings.broker, loop_->Now());
    done(answer.SerializeAsString());
  };
  if (!wanted.topics() && !wanted.groups()) return tell({std::nullopt, BrokerReadings()});
  reader_->Read({wanted.topics() ? kMostReplicas : 0, wanted.groups() ? kMostPositions : 0,
                 !wanted.without_lag()},
                guard_.Wrap(std::move(tell)));
}

}  // namespace quorate
