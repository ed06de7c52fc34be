#include "console/flow/broker_asker.h"

#include <chrono>
#include <memory>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "admin/nodes.h"
#include "base/event_loop.h"
#include "broker/readings/traffic.h"

namespace quorate {
namespace {

struct Asking {
  BrokersAnswers answers;
  std::set<NodeId> left;
  absl::AnyInvocable<void(BrokersAnswers)> done;  // null once it was called
  TimerId timer = TimerId::kNone;

  void Miss(NodeId broker, const std::string& why) {
    answers.missing.push_back(absl::StrFormat("broker %d: %s", broker.value(), why));
  }
  void Finish() {
    for (const NodeId broker : left) Miss(broker, "it has not responded within a second");
    std::exchange(done, nullptr)(std::move(answers));
  }
};

}  // namespace

BrokerAsker::BrokerAsker(EventLoop* loop, Network* network, const ClusterHealth* cluster)
    : loop_(loop),
      cluster_(cluster),
      links_(
          loop, network,
          [cluster](NodeId id) -> absl::StatusOr<Endpoint> {
            const BrokerImage* const broker = cluster->image()->FindBroker(id);
            if (broker == nullptr) return absl::UnavailableError("it is gone");
            return Endpoint{broker->replication_listener.host, broker->replication_listener.port};
          },
          {.client_id = kConsoleClientId,
           .max_frame_bytes = 64 << 20,
           .patience = std::chrono::seconds(5)}) {}

std::vector<NodeId> BrokerAsker::BrokersUp() const {
  std::vector<NodeId> up;
  for (const auto& [id, broker] : cluster_->image()->brokers()) {
    if (!broker.fenced) up.push_back(id);
  }
  return up;
}

void BrokerAsker::Ask(const std::vector<NodeId>& brokers, const pb::NodeQuestion& question,
                      absl::AnyInvocable<void(BrokersAnswers)> done) {
  if (brokers.empty()) return done({});
  const auto asking = std::make_shared<Asking>();
  asking->left.insert(brokers.begin(), brokers.end());
  asking->done = std::move(done);
  asking->timer = loop_->RunAfter(kPatience, guard_.Wrap([asking] { asking->Finish(); }));
  for (const NodeId broker : brokers) {
    AskNode(links_, broker, question,
            guard_.Wrap([this, asking, broker](absl::StatusOr<pb::NodeAnswer> answer) {
              if (!asking->done) return;
              if (answer.ok()) {
                asking->answers.told[broker] = *std::move(answer);
              } else {
                asking->Miss(broker, std::string(answer.status().message()));
              }
              asking->left.erase(broker);
              if (!asking->left.empty()) return;
              loop_->Cancel(asking->timer);
              asking->Finish();
            }));
  }
}

}  // namespace quorate
