#include "console/node_reader.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/event_loop.h"

namespace quorate {
namespace {

// Waits for several answers, or until its time is up.
template <typename Result>
struct Gather {
  Result result;
  absl::AnyInvocable<void(Result)> done;  // null once it was called
  size_t missing = 0;
  TimerId timer = TimerId::kNone;
  EventLoop* loop = nullptr;

  void OnAnswer() {
    if (done && --missing == 0) Finish();
  }
  void Finish() {
    loop->Cancel(timer);
    if (done) std::exchange(done, nullptr)(std::move(result));
  }
};

template <typename Result>
std::shared_ptr<Gather<Result>> GatherFor(EventLoop* loop, size_t answers,
                                          absl::AnyInvocable<void(Result)> done) {
  const auto gather = std::make_shared<Gather<Result>>();
  gather->done = std::move(done);
  gather->missing = answers;
  gather->loop = loop;
  gather->timer = loop->RunAfter(NodeReader::kPatience, [gather] { gather->Finish(); });
  return gather;
}

}  // namespace

void NodeReader::Read(const ReadingLimits& limits, absl::AnyInvocable<void(NodeReadings)> done) {
  if (!runs_) return done({});
  const auto gather = GatherFor<NodeReadings>(loop_, is_broker_ ? 2 : 1, std::move(done));
  node_->ReadQuorum(guard_.Wrap([gather](QuorumReading reading) {
    gather->result.quorum = std::move(reading);
    gather->OnAnswer();
  }));
  if (!is_broker_) return;
  node_->ReadBroker(limits, guard_.Wrap([gather](BrokerReadings readings) {
    gather->result.broker = std::move(readings);
    gather->OnAnswer();
  }));
}

void NodeReader::Ping(absl::AnyInvocable<void(std::vector<std::string_view>)> done) {
  const std::vector<NodeView::Loop> loops = runs_ ? node_->loops() : std::vector<NodeView::Loop>();
  if (loops.empty()) return done({});
  const auto gather =
      GatherFor<std::vector<std::string_view>>(loop_, loops.size(), std::move(done));
  for (const NodeView::Loop& asked : loops) {
    gather->result.push_back(asked.name);
    // The asked loop lets go of it, so that it ends on this one.
    asked.loop->Post([home = loop_, gather = gather, name = asked.name]() mutable {
      home->Post([gather = std::move(gather), name] {
        std::erase(gather->result, name);
        gather->OnAnswer();
      });
    });
  }
}

}  // namespace quorate
