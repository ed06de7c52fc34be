#include "chaos/verify/outage_watcher.h"

#include <algorithm>
#include <utility>

#include "absl/strings/numbers.h"
#include "admin/configs.h"
#include "proto/kafka/messages/describe_configs.h"

namespace quorate::verify {
namespace {

constexpr int16_t kSampleMetadataVersion = 10;  // the first with topic IDs
constexpr Micros kLeastSamplePeriod = Millis(250);
constexpr Micros kPeriodPerEntry{100};  // for each topic and each partition
// An event of the cluster shortens the period by this factor, because outages begin and end then.
constexpr int kHurry = 5;
constexpr Micros kSampleTimeout = Millis(3000);  // plus the period
constexpr Micros kFirstSampleTimeout = Millis(20'000);
constexpr size_t kTopicsPerRequest = 1000;

}  // namespace

OutageWatcher::OutageWatcher(ClusterWatcher& cluster, std::string own_topic, OutageLog log)
    : cluster_(cluster),
      own_topic_(std::move(own_topic)),
      client_(cluster.NewClient(sim::Pace::kProvoking)),
      log_(std::move(log)),
      period_(kLeastSamplePeriod) {}

std::set<int32_t> OutageWatcher::DownSince(MonoTime time) const {
  std::set<int32_t> down;
  for (const auto& [id, broker] : cluster_.timeline().brokers()) {
    if (broker.down_from <= time) down.insert(id);
  }
  return down;
}

void OutageWatcher::Poll() {
  kafka::MetadataRequest request;
  request.topics.reset();
  request.allow_auto_topic_creation = false;
  seen_events_ = cluster_.timeline().events().size();
  client_.AnyPeer()->Call(
      kSampleMetadataVersion, request,
      sampled_at_ == MonoTime() ? kFirstSampleTimeout : kSampleTimeout + period_,
      [this,
       asked = client_.loop().Now()](const absl::StatusOr<kafka::MetadataResponse>& response) {
        OnMetadata(asked, response);
      });
}

void OutageWatcher::OnMetadata(MonoTime asked,
                               const absl::StatusOr<kafka::MetadataResponse>& response) {
  const MonoTime now = client_.loop().Now();
  if (!response.ok()) {
    client_.OnOutcome(ClientTrouble::OfFailure(response.status()));
    const auto responds = [](const auto& one) { return !one.second.failure.has_value(); };
    if (std::ranges::none_of(cluster_.timeline().brokers(), responds))
      log_.Judge(DownSince(now), now);
    return Wait(now - period_ + kLeastSamplePeriod);
  }
  const auto is_own = [this](const auto& topic) { return topic.name == own_topic_; };
  const bool is_current = std::ranges::any_of(response->topics, is_own) ||
                          cluster_.timeline().deletions().Of(own_topic_).has_value();
  int64_t entries = std::ssize(response->topics);
  for (const auto& topic : response->topics) entries += std::ssize(topic.partitions);
  if (!is_current || response->brokers.empty()) return Wait(now);
  period_ = std::max(kLeastSamplePeriod, kPeriodPerEntry * entries);
  log_.OnMetadata(*response, now);
  DescribeTopics(asked);
}

void OutageWatcher::DescribeTopics(MonoTime asked) {
  const auto judge = [this, asked] {
    log_.Judge(DownSince(asked), asked);
    sampled_at_ = asked;
    Wait(client_.loop().Now());
  };
  kafka::DescribeConfigsRequest request;
  for (const std::string& topic : log_.TopicsToDescribe(kTopicsPerRequest, client_.loop().Now())) {
    auto& resource = request.resources.emplace_back();
    resource.resource_type = kTopicResource;
    resource.resource_name = topic;
    resource.configuration_keys = {{"min.insync.replicas"}};
  }
  if (request.resources.empty()) return judge();
  const auto done = [this, asked,
                     judge](const absl::StatusOr<kafka::DescribeConfigsResponse>& response) {
    if (!response.ok() || response->results.empty()) return judge();
    for (const auto& result : response->results) {
      std::optional<size_t> min_isr;
      for (const auto& config : result.configs) {
        if (size_t value = 0; config.name == "min.insync.replicas" &&
                              absl::SimpleAtoi(config.value.value_or(""), &value))
          min_isr = value;
      }
      log_.SetMinIsr(result.resource_name, min_isr, client_.loop().Now());
    }
    // The first sample tells what was unavailable before, so it needs all topics.
    sampled_at_ == MonoTime() ? DescribeTopics(asked) : judge();
  };
  client_.AnyPeer()->Call(/*version=*/4, request, kSampleTimeout + period_, done);
}

void OutageWatcher::Wait(MonoTime since) {
  client_.loop().RunAfter(kLeastSamplePeriod / kHurry, [this, since] {
    const bool has_news = cluster_.timeline().events().size() != seen_events_;
    client_.loop().Now() - since >= period_ / (has_news ? kHurry : 1) ? Poll() : Wait(since);
  });
}

void OutageWatcher::Describe(MonoTime now, Observation* observation) const {
  log_.Describe(now, observation);
  observation->watched_partitions = log_.partitions();
  observation->sample_period = period_;
  observation->checked.insert({Violation::Kind::kOffline, Violation::Kind::kUnderMinIsr});
}

}  // namespace quorate::verify
