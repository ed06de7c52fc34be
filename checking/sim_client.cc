#include "checking/sim_client.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/event_loop.h"
#include "proto/kafka/messages/metadata.h"

namespace quorate::sim {
namespace {

constexpr Micros kMetadataPause = std::chrono::milliseconds(50);
constexpr Micros kMetadataTimeout = std::chrono::seconds(2);
constexpr Micros kReconnectLow = std::chrono::milliseconds(50);
constexpr int16_t kMetadataVersion = 12;

}  // namespace

SimClient::SimClient(const ClientGround& ground, std::string name, std::vector<Endpoint> bootstrap,
                     std::vector<std::string> topics)
    : ground_(ground),
      name_(std::move(name)),
      bootstrap_(std::move(bootstrap)),
      topics_(std::move(topics)) {}

const LeaderView* SimClient::LeaderOf(const PartitionName& partition) const {
  const auto it = known().leaders.find(partition);
  return it == known().leaders.end() || it->second.leader < 0 ? nullptr : &it->second;
}

const Uuid* SimClient::TopicId(const std::string& topic) const {
  const auto it = known().topic_ids.find(topic);
  return it == known().topic_ids.end() ? nullptr : &it->second;
}

std::string SimClient::TopicName(const Uuid& id) const {
  for (const auto& [name, known] : known().topic_ids) {
    if (known == id) return name;
  }
  return "";
}

// As reconnect.backoff.ms and reconnect.backoff.max.ms of real clients, with a lower maximum.
Micros SimClient::ReconnectDelay(int failures) {
  if (failures == 0 || ground_.watched != nullptr) return Micros(0);
  const int64_t high = kReconnectLow.count() << std::min(failures - 1, 3);
  return Micros(random().Between(high / 2, high));
}

KafkaPeer* SimClient::PeerAt(const Endpoint& at) {
  auto& [peer, failures] = peers_[at];
  if (peer != nullptr && peer->broken()) {
    failures = peer->connected() ? 0 : failures + 1;
    // It may be in the middle of telling so.
    loop().Post([old = std::shared_ptr<KafkaPeer>(std::move(peer))] {});
  }
  if (peer == nullptr) {
    peer = std::make_unique<KafkaPeer>(&loop(), &ground_.network, at, name(),
                                       ReconnectDelay(failures), ground_.versions);
    peer->patience_factor = ground_.patience;
    if (is_steady()) peer->min_timeout = Millis(kStockTimeoutMs);
    peer->on_overdue = [this] {
      if (on_overdue) on_overdue();
    };
    peer->on_wrong_answer = [this](const absl::Status& what) {
      if (on_wrong_answer) on_wrong_answer(what);
    };
    peer->on_request = [this](size_t size) {
      if (on_request) on_request(size);
    };
  }
  return peer.get();
}

KafkaPeer* SimClient::PeerOf(int32_t broker) {
  const auto it = known().brokers.find(broker);
  return it == known().brokers.end() ? nullptr : PeerAt(it->second);
}

KafkaPeer* SimClient::AnyPeer() {
  const std::vector<Endpoint>& all = known().responding.empty() ? bootstrap_ : known().responding;
  return PeerAt(all[random().Below(all.size())]);
}

bool SimClient::IsBroken(const Endpoint& at) const {
  return peers_.contains(at) && peers_.at(at).peer->broken();
}

void SimClient::KeepOnlyLeaderOf(const PartitionName& partition) {
  const LeaderView* const view = LeaderOf(partition);
  const auto leader = known().brokers.find(view == nullptr ? -1 : view->leader);
  for (const auto& [at, broker] : peers_) {
    const bool is_leader = leader != known().brokers.end() && leader->second == at;
    if (!is_leader && !broker.peer->is_busy()) broker.peer->Close();
  }
}

void SimClient::OnOutcome(ClientTrouble trouble, int32_t throttle_time_ms) {
  trouble_ = std::move(trouble);
  throttle_time_ = Millis(throttle_time_ms);
  if (on_outcome) on_outcome();
}

void SimClient::RefreshMetadata() {
  if (asking_) return;
  asking_ = true;
  const Micros pause(Choose(1000, kMetadataPause.count(), /*steady=*/20'000));
  loop().RunAfter(pause, [this] { AskForMetadata(); });
}

void SimClient::AskForMetadata() {
  if (ground_.watched != nullptr) {
    asking_ = false;
    for (const auto& listener : listeners_) listener();
    return;
  }
  kafka::MetadataRequest request;
  request.topics.emplace();
  for (const std::string& topic : topics_) request.topics->emplace_back().name = topic;
  request.allow_auto_topic_creation = false;
  AnyPeer()->Call(kMetadataVersion, request, kMetadataTimeout,
                  [this](absl::StatusOr<kafka::MetadataResponse> response) {
                    asking_ = false;
                    if (!response.ok()) return RefreshMetadata();
                    for (const auto& broker : response->brokers) {
                      own_.brokers[broker.node_id] = {broker.host, broker.port};
                    }
                    for (const auto& topic : response->topics) {
                      if (topic.error_code != 0 || !topic.name) continue;
                      // A topic that was made anew counts its epochs anew.
                      const bool is_new = std::exchange(own_.topic_ids[*topic.name],
                                                        topic.topic_id) != topic.topic_id;
                      for (const auto& partition : topic.partitions) {
                        LeaderView& view = own_.leaders[{*topic.name, partition.partition_index}];
                        // A broker behind the others may tell old news.
                        if (!is_new && partition.leader_epoch < view.epoch) continue;
                        view = {partition.leader_id, partition.leader_epoch};
                      }
                    }
                    for (const auto& listener : listeners_) listener();
                  });
}

}  // namespace quorate::sim
