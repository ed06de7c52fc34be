#include "chaos/verify/cluster_watcher.h"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/error_reason.h"

namespace quorate::verify {
namespace {

constexpr int16_t kWatchMetadataVersion = 10;  // the first with topic IDs
constexpr Micros kLeastPollPause = Millis(100);
constexpr Micros kPollPausePerBroker = Millis(30);
// A new connection needs several round trips for TLS and SASL.
constexpr Micros kSilentAfter = std::chrono::seconds(3);
// beyond two round trips
constexpr Micros kSlowResponse = Millis(300);
constexpr Micros kStallCheckPause = Millis(20);
constexpr Micros kLeastStall = Millis(100);
constexpr size_t kMaxStalls = 10'000;

}  // namespace

ClusterWatcher::ClusterWatcher(EventLoop& loop, Network& network, std::string name,
                               std::vector<Endpoint> bootstrap,
                               const std::vector<std::string>& topics,
                               std::vector<PartitionName> recorded)
    : loop_(loop),
      network_(network),
      name_(std::move(name)),
      bootstrap_(std::move(bootstrap)),
      timeline_(std::move(recorded)) {
  QCHECK(!bootstrap_.empty());
  request_.allow_auto_topic_creation = false;
  request_.topics.emplace();
  for (const std::string& topic : topics) request_.topics->emplace_back().name = topic;
}

void ClusterWatcher::Start() {
  sources_.emplace(kNoBroker, Source());
  Ask(kNoBroker);
  last_check_ = loop_.Now();
  CheckForStall(loop_.clock().WallNow());
}

void ClusterWatcher::Begin() {
  time_ = {loop_.Now(), loop_.clock().WallNow()};
  timeline_.Begin();
  stalls_.clear();
  disconnects_.clear();
}

void ClusterWatcher::Ask(int32_t id) {
  const auto responds = [](const auto& broker) { return !broker.second.failure.has_value(); };
  if (id == kNoBroker && std::ranges::any_of(timeline_.brokers(), responds)) return AskLater(id);
  const Endpoint address = id == kNoBroker ? bootstrap_[turn_++ % bootstrap_.size()]
                                           : timeline_.brokers().at(id).address;
  // A broker can restart between two requests.
  if (sources_.at(id).failure.empty() && client_.IsBroken(address) &&
      disconnects_.size() < ClusterTimeline::kMaxEvents) {
    disconnects_.emplace(id, loop_.Now());
  }
  const auto done = [this, id,
                     asked = loop_.Now()](const absl::StatusOr<kafka::MetadataResponse>& response) {
    OnResponse(id, asked, response);
  };
  sim::KafkaPeer& peer = *client_.PeerAt(address);
  sources_.at(id).is_fresh = peer.is_negotiating();
  peer.Call(kWatchMetadataVersion, request_, kSilentAfter, done);
}

void ClusterWatcher::OnResponse(int32_t id, MonoTime asked,
                                const absl::StatusOr<kafka::MetadataResponse>& response) {
  Source& source = sources_.at(id);
  const bool is_silent = absl::IsDeadlineExceeded(response.status());
  const MonoTime now = loop_.Now();
  // Brokers also close the connections of expired SASL sessions.
  if (!response.ok() && !is_silent && !source.is_fresh) return Ask(id);
  source.failure = std::string(response.status().message());
  const bool was_slow =
      response.ok() && !source.is_fresh && (now - asked - kSlowResponse) / 2 > source.fastest;
  // A broker that rejects the credentials, or has a wrong certificate, is there.
  const bool is_unreachable = absl::IsUnavailable(response.status()) &&
                              !HasReason(response.status(), ErrorReason::kCertificate);
  if (id != kNoBroker && is_unreachable) {
    timeline_.OnFailure(id, ClusterEvent::Kind::kUnreachable, now);
  } else if (id != kNoBroker && (is_silent || was_slow) && !HasStalledSince(asked)) {
    timeline_.OnFailure(id, ClusterEvent::Kind::kSilent, std::max(asked, time_.begin));
  }
  if (response.ok()) {
    source.fastest = std::min(source.fastest, now - asked);
    timeline_.OnMetadata(id, *response, now);
    known_as_of_ = std::max(known_as_of_, asked);
  }
  Publish();
  AskLater(id);
  for (const int32_t broker : std::views::keys(timeline_.brokers())) {
    if (sources_.try_emplace(broker, Source()).second) Ask(broker);
  }
}

void ClusterWatcher::AskLater(int32_t id) {
  const Micros pause = kPollPausePerBroker * std::ssize(timeline_.brokers());
  loop_.RunAfter(std::max(pause, kLeastPollPause), [this, id] { Ask(id); });
}

// After our own stall, any timer or response may come before the check for it.
bool ClusterWatcher::HasStalledSince(MonoTime since) const {
  return (!stalls_.empty() && stalls_.back().end > since) ||
         loop_.Now() - last_check_ >= kLeastStall;
}

void ClusterWatcher::CheckForStall(WallMillis last_wall_ms) {
  const MonoTime now = loop_.Now();
  const WallMillis wall_ms = loop_.clock().WallNow();
  // The monotonic clock stands still while a laptop is suspended.
  const Micros late =
      std::max<Micros>(now - std::exchange(last_check_, now), Millis(wall_ms - last_wall_ms)) -
      kStallCheckPause;
  if (late >= kLeastStall) {
    const Span stall{now - late, now};
    if (stalls_.size() == kMaxStalls)
      stalls_.erase(std::ranges::min_element(stalls_, {}, &Span::length));
    stalls_.push_back(stall);
  }
  loop_.RunAfter(kStallCheckPause, [this, wall_ms] { CheckForStall(wall_ms); });
}

sim::SimClient ClusterWatcher::NewClient(sim::Pace pace) {
  const sim::ClientGround ground{.loop = loop_,
                                 .network = network_,
                                 .random = random_,
                                 .versions = sim::KafkaPeer::Versions::kNegotiated,
                                 .has_transactions_v2 = false,
                                 .pace = pace,
                                 .watched = &known_};
  return {ground, name_, bootstrap_, {}};
}

void ClusterWatcher::Publish() {
  known_.responding.clear();
  for (const auto& [id, broker] : timeline_.brokers()) {
    known_.brokers[id] = broker.address;
    if (broker.is_listed && !broker.failure.has_value())
      known_.responding.push_back(broker.address);
  }
  for (const auto& [name, partition] : timeline_.partitions()) {
    known_.leaders[name] = {
        known_.brokers.contains(partition.leader) ? partition.leader : kNoBroker,
        partition.leader_epoch};
    known_.topic_ids.try_emplace(name.topic);  // The clients' versions name topics.
  }
}

std::string ClusterWatcher::NotResponding() const {
  if (timeline_.brokers().empty()) return "no metadata: " + sources_.at(kNoBroker).failure;
  for (const auto& [id, broker] : timeline_.brokers()) {
    const std::string& failure = sources_.at(id).failure;
    if (!broker.is_listed || failure.empty()) continue;
    return absl::StrFormat("broker %d, which advertises %s, does not respond: %s", id,
                           broker.address.ToString(), failure);
  }
  return "";
}

void ClusterWatcher::Describe(Observation* observation) const {
  observation->time = time_;
  observation->end = loop_.Now();
  observation->stalls = stalls_;
  observation->disconnects = disconnects_;
  timeline_.Describe(observation);
}

}  // namespace quorate::verify
