// Metrics of what a broker does for clients and followers.
#include <array>

#include "absl/strings/str_format.h"
#include "console/metric_groups.h"

namespace quorate {
namespace {

struct TrafficMetric {
  const char* name;  // behind kafka_server_brokertopicmetrics_
  int64_t TopicTraffic::*value;
  const char* help;
};
constexpr std::array<TrafficMetric, 8> kTraffic = {{
    {"messagesin", &TopicTraffic::records_in, "Records appended"},
    {"bytesin", &TopicTraffic::bytes_in, "Bytes appended"},
    {"bytesout", &TopicTraffic::bytes_out, "Bytes sent to clients"},
    {"replicationbytesout", &TopicTraffic::replication_bytes_out, "Bytes sent to followers"},
    {"totalproducerequests", &TopicTraffic::appends, "Appends asked for, one for each partition"},
    {"failedproducerequests", &TopicTraffic::failed_appends,
     "Rejected appends, excluding leader changes and requests that the client must correct"},
    {"totalfetchrequests", &TopicTraffic::reads,
     "Reads asked for by clients and followers, one for each partition"},
    {"failedfetchrequests", &TopicTraffic::failed_reads, "Reads of logs that cannot be read"},
}};

void WriteQuotas(const BrokerReadings& broker, MetricsText* out) {
  out->Begin("quorate_quota_throttle_seconds_total", kCounter,
             "Time for which quotas have paused connections.");
  for (const ThrottleReading& one : broker.throttle_totals)
    out->AddReal(Label("quota", one.quota), InSeconds(one.time));
  out->Begin("quorate_client_throttle_seconds_total", kCounter,
             "The same for up to 100 recently throttled clients.");
  for (const ThrottleReading& one : broker.throttled_clients)
    out->AddReal(Label("quota", one.quota) + "," + Label("user", one.user) + "," +
                     Label("client_id", one.client_id),
                 InSeconds(one.time));
  out->One("quorate_quota_accounts", kGauge, "Users and client ids whose rates are measured.",
           broker.quota_accounts);
  out->One("quorate_connections_delayed_total", kCounter,
           "Times that a connection waited for a connection rate.", broker.delayed_connections);
  out->One("quorate_connections_rate_rejected_total", kCounter,
           "Connections closed for exceeding a connection rate.", broker.rejected_connections);
}

void WriteAudit(const AuditCounts& audit, MetricsText* out) {
  const auto add = [&](const char* outcome, int64_t AuditCounts::OfListener::*count,
                       const char* help) {
    if (audit.listeners.empty()) return;
    out->Begin(
        absl::StrFormat("kafka_server_socket_server_metrics_%s_authentication_total", outcome),
        kCounter, help);
    for (const auto& [listener, counts] : audit.listeners) {
      out->Add(Label("listener", listener) + "," + Label("networkProcessor", "0"), counts.*count);
    }
  };
  add("successful", &AuditCounts::OfListener::logins,
      "Successful authentications by password or certificate.");
  add("failed", &AuditCounts::OfListener::failed_logins,
      "Failed authentications and TLS handshakes.");
  out->One("quorate_rights_refused_total", kCounter,
           "Authorization failures, including those in report-only mode.", audit.refusals);
  out->One("quorate_acl_changes_total", kCounter, "ACLs added or removed.", audit.rule_changes);
  out->One("quorate_user_changes_total", kCounter,
           "Passwords set or removed, one for each mechanism.", audit.user_changes);
}

}  // namespace

void WriteTraffic(const BrokerReadings& broker, const MetadataImage& image, MetricsText* out) {
  std::vector<std::pair<std::string, const TopicTraffic*>> topics;
  for (const auto& [id, traffic] : broker.topics) {
    const TopicImage* const topic = image.FindTopic(id);
    if (topic != nullptr) topics.emplace_back(Label("topic", topic->name), &traffic);
  }
  for (const TrafficMetric& metric : kTraffic) {
    out->Begin(absl::StrFormat("kafka_server_brokertopicmetrics_%s_total", metric.name), kCounter,
               absl::StrFormat("%s; without a topic: of all.", metric.help));
    out->Add("", broker.traffic.*metric.value);
    for (const auto& [label, traffic] : topics) out->Add(label, traffic->*metric.value);
  }
  out->Begin(
      "quorate_broker_fetch_rack_bytes_total", kCounter,
      "Bytes sent to consumers with a client.rack, within this broker's rack or across racks.");
  out->Add(Label("rack", "same"), broker.traffic.same_rack_bytes_out);
  out->Add(Label("rack", "other"), broker.traffic.other_rack_bytes_out);
}

void AddQuantiles(std::string_view labels, const TimeHistogram& times, MetricsText* out) {
  const std::string before = labels.empty() ? "" : std::string(labels) + ",";
  constexpr std::array<std::pair<const char*, double>, 6> kQuantiles = {{{"0.50", 0.5},
                                                                         {"0.75", 0.75},
                                                                         {"0.95", 0.95},
                                                                         {"0.98", 0.98},
                                                                         {"0.99", 0.99},
                                                                         {"0.999", 0.999}}};
  for (const auto& [name, share] : kQuantiles) {
    out->AddReal(before + Label("quantile", name),
                 std::chrono::duration<double, std::milli>(times.Quantile(share)).count());
  }
}

void WriteRequests(const BrokerReadings& broker,
                   const std::map<std::string_view, TimeHistogram>& earlier, MetricsText* out) {
  out->Begin("kafka_network_requestmetrics_requests_total", kCounter, "Requests that came.");
  for (const ApiReading& api : broker.apis) out->Add(Label("request", api.name), api.requests);
  out->Begin("kafka_network_requestmetrics_errors_total", kCounter,
             "Error codes in responses, including NONE, one for each requested item.");
  for (const ApiReading& api : broker.apis) {
    const std::string request = Label("request", api.name);
    for (const auto& [error, count] : api.errors) {
      out->Add(request + "," + Label("error", error), count);
    }
  }
  out->Begin("kafka_network_requestmetrics_totaltimems", kGauge,
             "Milliseconds from a request to its response, over the last minutes.");
  for (const ApiReading& api : broker.apis) {
    const auto before = earlier.find(api.name);
    const TimeHistogram recent =
        before == earlier.end() ? api.times : api.times.Since(before->second);
    if (recent.count() > 0) AddQuantiles(Label("request", api.name), recent, out);
  }
  out->Begin("kafka_network_requestmetrics_totaltimems_count", kCounter, "Requests completed.");
  for (const ApiReading& api : broker.apis) {
    out->Add(Label("request", api.name), api.times.count());
  }
}

void WriteBroker(const BrokerReadings& broker, MetricsText* out) {
  out->Begin("kafka_server_socket_server_metrics_connection_count", kGauge, "Open connections.");
  for (const ListenerReading& listener : broker.listeners) {
    out->Add(Label("listener", listener.name) + "," + Label("networkProcessor", "0"),
             static_cast<int64_t>(listener.connections));
  }
  WriteAudit(broker.audit, out);
  WriteQuotas(broker, out);
  out->Begin("kafka_server_delayedoperationpurgatory_purgatorysize", kGauge,
             "Requests that wait for records.");
  out->Add(Label("delayedOperation", "Fetch"), broker.parked_fetches);
  out->One("kafka_server_replicamanager_isrshrinks_total", kCounter,
           "Replicas of partitions led here that fell out of sync.", broker.isr_shrinks);
  out->One("kafka_server_replicamanager_isrexpands_total", kCounter,
           "Replicas of partitions led here that came back in sync.", broker.isr_expands);
  out->One("kafka_server_replicamanager_failedisrupdates_total", kCounter,
           "ISR changes that the controller rejected.", broker.failed_isr_updates);
  out->One("quorate_broker_active", kGauge, "1 while the broker serves clients.",
           broker.active ? 1 : 0);
  out->One("quorate_logs_opening", kGauge, "Logs that are being read back, or wait for it.",
           broker.logs_opening);
  out->One("quorate_request_memory_bytes", kGauge, "Bytes of requests that await a response.",
           broker.request_bytes);
  out->One("quorate_request_memory_limit_bytes", kGauge,
           "Bytes of requests above which clients have to wait.", broker.request_bytes_max);
  out->One("quorate_scrubbed_bytes_total", kCounter,
           "Stored bytes that were read back and are good.", broker.scrubbed_bytes);
  out->One("quorate_damage_found_total", kCounter, "Corrupt ranges found in stored data.",
           broker.damaged_places);
  out->One("quorate_damage_mended_total", kCounter, "Corrupt ranges repaired from another replica.",
           broker.mended_places);
}

}  // namespace quorate
