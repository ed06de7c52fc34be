#include "sim/clients/quota_changer.h"

#include <chrono>
#include <optional>

#include "base/event_loop.h"
#include "checking/admin_storm.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/alter_client_quotas.h"
#include "proto/kafka/messages/create_topics.h"
#include "proto/kafka/messages/delete_topics.h"
#include "proto/kafka/messages/incremental_alter_configs.h"

namespace quorate::sim {
namespace {

using kafka::KafkaError;

constexpr Micros kQuotaTimeout = std::chrono::seconds(3);

std::string MutatedTopic() { return std::string(AdminStormOptions::kPrefix) + "quota"; }

kafka::AlterClientQuotasRequest QuotaRequest(const QuotaEntity& entity, const QuotaValues& values) {
  kafka::AlterClientQuotasRequest request;
  auto& entry = request.entries.emplace_back();
  for (size_t part = 0; part < entity.names.size(); ++part) {
    const std::optional<std::string>& name = entity.names[part];
    if (!name) continue;
    entry.entity.push_back(
        {std::string(kQuotaEntityTypes[part]), name->empty() ? std::nullopt : name});
  }
  for (size_t type = 0; type < values.size(); ++type) {
    if ((type == kConnectionQuota) != entity.names[kIpPart].has_value()) continue;
    entry.ops.push_back({std::string(kQuotaKeys[type]), values[type], values[type] == 0});
  }
  return request;
}

KafkaError ErrorOfChange(const kafka::AlterClientQuotasResponse& response) {
  return kafka::ErrorFromCode(response.entries.at(0).error_code);
}

KafkaError ErrorOfChange(const kafka::IncrementalAlterConfigsResponse& response) {
  return kafka::ErrorFromCode(response.responses.at(0).error_code);
}

}  // namespace

template <typename Request>
void QuotaChanger::Send(const Request& request, bool retries) {
  ++unfinished_;
  const auto handle = [this, request,
                       retries](const absl::StatusOr<kafka::ResponseTo<Request>>& response) {
    --unfinished_;
    const KafkaError error =
        response.ok() ? ErrorOfChange(*response) : KafkaError::kRequestTimedOut;
    switch (error) {
      case KafkaError::kNone:
        ++changes_;
        break;
      case KafkaError::kUnsupportedVersion:  // before the upgrade
      case KafkaError::kRequestTimedOut:
      case KafkaError::kNotController:
        if (retries) Send(request, retries);
        break;
      default:
        history_.OnOutrage("quotas", "a change fails with " + std::string(kafka::Name(error)), {});
    }
  };
  client_.loop().RunAfter(Millis(200), [this, request, handle] {
    const auto version = static_cast<int16_t>(client_.random().Below(2));
    client_.AnyPeer()->Call<Request>(version, request, kQuotaTimeout, handle);
  });
}

void QuotaChanger::Set(const QuotaEntity& entity, const QuotaValues& values) {
  Send(QuotaRequest(entity, values), /*retries=*/true);
}

void QuotaChanger::ThrottleReplication(const std::string& topic, int64_t bytes_per_second) {
  constexpr int8_t kOfTopic = 2;
  constexpr int8_t kOfBroker = 4;
  const auto set = [this](int8_t type, const std::string& name, const std::string& key,
                          const std::string& value) {
    kafka::IncrementalAlterConfigsRequest request;
    request.resources.push_back(
        {type, name, {{"leader" + key, 0, value}, {"follower" + key, 0, value}}});
    Send(request, /*retries=*/true);
  };
  set(kOfTopic, topic, ".replication.throttled.replicas", "*");
  set(kOfBroker, "", ".replication.throttled.rate", std::to_string(bytes_per_second));
}

void QuotaChanger::Start() {
  QuotaValues own = {};
  own[kMutationQuota] = 0.5;
  Set({{std::nullopt, client_.name(), std::nullopt}}, own);
  ChangeLater();
}

void QuotaChanger::Relax() {
  stopped_ = true;
  Set({{"ANONYMOUS", "", std::nullopt}}, {1 << 20, 1 << 20, 100});
}

void QuotaChanger::ChangeLater() {
  client_.loop().RunAfter(Millis(client_.random().Between(1, 4000)), [this] {
    if (stopped_) return;
    ChangeLater();
    client_.random().Chance(0.1) ? CreateTopic() : ChangeAny();
  });
}

void QuotaChanger::ChangeAny() {
  Random& random = client_.random();
  const std::string role = random.Chance(0.5) ? "producer" : "consumer";
  const std::string one = role + std::to_string(random.Below(2));
  constexpr auto kNo = std::nullopt;
  const QuotaEntity entities[] = {{{kNo, "", kNo}}, {{"", "", kNo}},     {{kNo, one, kNo}},
                                  {{"", one, kNo}}, {{"", kNo, kNo}},    {{"ANONYMOUS", kNo, kNo}},
                                  {{kNo, kNo, ""}}, {{"alice", "", kNo}}};
  const QuotaEntity& entity = entities[random.Below(std::size(entities))];
  // Most producers write 1 to 6 KB a second. All clients of a user share that user's rate.
  const int least = entity.names[kClientPart] ? 1000 : 4000;
  QuotaValues values = {};
  if (random.Chance(0.7)) {
    for (const QuotaType type : {kProduceQuota, kFetchQuota}) {
      if (random.Chance(0.7)) values[type] = least << random.Below(5);
    }
    // A simulated request takes a few microseconds.
    if (random.Chance(0.3)) values[kRequestQuota] = entity.names[kClientPart] == one ? 0.01 : 2;
    values[kConnectionQuota] = static_cast<double>(random.Between(3, 10));
  }
  Send(QuotaRequest(entity, values), /*retries=*/false);
}

void QuotaChanger::CreateTopic() {
  kafka::CreateTopicsRequest request;
  request.timeout_ms = 1000;
  auto& topic = request.topics.emplace_back();
  topic.name = MutatedTopic();
  topic.num_partitions = 1;
  topic.replication_factor = 1;
  client_.AnyPeer()->Call(7, request, kQuotaTimeout,
                          [this](const absl::StatusOr<kafka::CreateTopicsResponse>& response) {
                            if (response.ok() && !HandleRejection(response->topics.at(0).error_code,
                                                                  response->throttle_time_ms))
                              DeleteTopic();
                          });
}

void QuotaChanger::DeleteTopic() {
  if (stopped_) return;
  kafka::DeleteTopicsRequest request;
  request.timeout_ms = 1000;
  request.topics.emplace_back().name = MutatedTopic();
  client_.AnyPeer()->Call(
      6, request, kQuotaTimeout,
      [this](const absl::StatusOr<kafka::DeleteTopicsResponse>& response) {
        if (response.ok() &&
            HandleRejection(response->responses.at(0).error_code, response->throttle_time_ms))
          client_.loop().RunAfter(Millis(response->throttle_time_ms), [this] { DeleteTopic(); });
      });
}

bool QuotaChanger::HandleRejection(int16_t code, int32_t throttle_time_ms) {
  if (code != kafka::Code(KafkaError::kThrottlingQuotaExceeded)) return false;
  ++rejected_mutations_;
  if (throttle_time_ms <= 0)
    history_.OnOutrage("quotas", "THROTTLING_QUOTA_EXCEEDED comes without a throttle time", {});
  return true;
}

}  // namespace quorate::sim
