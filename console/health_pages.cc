#include "console/health_pages.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string_view>
#include <utility>

#include "absl/strings/str_format.h"

namespace quorate {
namespace {

using nlohmann::json;

// Records of the metadata log by which a node that serves may be behind: a moment's work.
constexpr int64_t kMetadataLagMax = 1000;
// Partitions that the overview names, of each kind; it counts all.
constexpr size_t kMostNamed = 100;

HttpResponse Say(bool well, const json& body) {
  return {.status = well ? 200 : 503,
          .body = body.dump(2, ' ', false, json::error_handler_t::replace) + "\n"};
}

constexpr char kNoAnswer[] = "no response within a second";

}  // namespace

void HealthPages::AddTo(Router* router) {
  const auto add = [router](const char* path, std::function<void(HttpServer::Reply)> answer) {
    router->Add(path, [answer = std::move(answer)](const HttpMessage&, HttpServer::Reply reply) {
      answer(std::move(reply));
    });
  };
  add("/livez", [this](HttpServer::Reply reply) { AnswerLive(std::move(reply)); });
  add("/readyz", [this](HttpServer::Reply reply) { AnswerReady(std::move(reply), true); });
  add("/syncz", [this](HttpServer::Reply reply) { AnswerInSync(std::move(reply)); });
  add("/v1/ready", [this](HttpServer::Reply reply) { AnswerReady(std::move(reply), false); });
  for (const char* const path : {"/startupz", "/startup"}) {
    add(path, [this](HttpServer::Reply reply) { AnswerStartup(std::move(reply)); });
  }
  add("/v1/cluster/health_overview",
      [this](HttpServer::Reply reply) { AnswerOverview(std::move(reply)); });
}

void HealthPages::AnswerLive(HttpServer::Reply reply) {
  node_->Ping(
      [this, reply = std::move(reply)](const std::vector<std::string_view>& silent) mutable {
        // A restart does not help a loop that waits for a disk.
        const bool waits_for_disk = node_->DiskWait() >= Millis(500);
        json body = {{"alive", silent.empty() || waits_for_disk}};
        if (!silent.empty()) {
          body["reason"] = waits_for_disk ? "waiting for a disk" : kNoAnswer;
          for (const std::string_view loop : silent) body["silent"].push_back(std::string(loop));
        }
        reply(Say(silent.empty() || waits_for_disk, body));
      });
}

void HealthPages::NoteRecovery(const BrokerReadings& broker) {
  recovered_ = recovered_ || (broker.active && broker.logs_opening == 0);
}

std::vector<HealthPages::Check> HealthPages::ChecksOf(const NodeReadings& readings) {
  std::vector<Check> checks;
  const auto add = [&checks](const char* name, bool ok, std::string reason) {
    checks.push_back({name, ok, std::move(reason)});
  };
  if (!node_->runs()) {
    add("process", false, "the node starts or stops");
    return checks;
  }
  if (!readings.quorum.has_value()) {
    add("quorum", false, kNoAnswer);
  } else {
    const QuorumReading& quorum = *readings.quorum;
    add("quorum", quorum.leader != kNoNode,
        quorum.leader == kNoNode
            ? "no active controller is known"
            : absl::StrFormat("node %d is the active controller", quorum.leader.value()));
    // Until it votes, the quorum may not survive the restart of another controller.
    if (quorum.awaits_vote) add("voter", false, "this controller is still joining the voters");
    const int64_t lag = std::max<int64_t>(quorum.committed - cluster_->image()->index(), 0);
    add("metadata", quorum.stuck.empty() && lag <= kMetadataLagMax,
        quorum.stuck.empty() ? absl::StrFormat("%d records behind", lag) : quorum.stuck);
  }
  if (!is_broker_) return checks;
  if (!readings.broker.has_value()) {
    add("broker", false, kNoAnswer);
    return checks;
  }
  const BrokerReadings& broker = *readings.broker;
  NoteRecovery(broker);
  add("broker", broker.active,
      broker.active ? "serves clients" : "the controller has not let it in, or keeps it out");
  add("logs", recovered_,
      recovered_ ? "read back"
                 : absl::StrFormat("%d are read back, %d are not", broker.logs_opened,
                                   broker.logs_opening));
  return checks;
}

HttpResponse HealthPages::ResponseTo(const std::vector<Check>& checks, bool with_body) {
  json entries = json::array();
  bool ready = true;
  for (const Check& check : checks) {
    ready = ready && check.ok;
    entries.push_back({{"name", check.name}, {"ok", check.ok}, {"reason", check.reason}});
  }
  if (!with_body) return {.status = ready ? 204 : 503, .body = ""};
  return Say(ready, {{"ready", ready}, {"checks", entries}});
}

void HealthPages::AnswerReady(HttpServer::Reply reply, bool with_body) {
  node_->Read({},
              [this, with_body, reply = std::move(reply)](const NodeReadings& readings) mutable {
                reply(ResponseTo(ChecksOf(readings), with_body));
              });
}

void HealthPages::AnswerInSync(HttpServer::Reply reply) {
  ReadingLimits limits;
  if (sync_.WantsReplicas(clock_->Now())) limits.replicas = SIZE_MAX;
  node_->Read(limits, [this, reply = std::move(reply)](const NodeReadings& readings) mutable {
    std::vector<Check> checks = ChecksOf(readings);
    if (is_broker_ && readings.broker && std::ranges::all_of(checks, &Check::ok)) {
      SyncProbe::Verdict verdict = sync_.Judge(readings.broker->replicas, clock_->Now());
      checks.push_back({"replicas", verdict.ok, std::move(verdict.reason)});
    }
    reply(ResponseTo(checks, /*with_body=*/true));
  });
}

void HealthPages::AnswerStartup(HttpServer::Reply reply) {
  node_->Read({}, [this, reply = std::move(reply)](const NodeReadings& readings) mutable {
    json body = {{"started", false}};
    if (!is_broker_ || !readings.broker.has_value()) {
      body["started"] = recovered_ || (!is_broker_ && node_->runs());
      return reply(Say(body["started"], body));
    }
    const BrokerReadings& broker = *readings.broker;
    NoteRecovery(broker);
    // A node that waits for the others has nothing to read back yet, and would not gain from a
    // restart.
    const bool started = recovered_ || broker.logs_opening == 0;
    const int64_t logs = broker.logs_opened + broker.logs_opening;
    body = {{"started", started},
            {"logs_read", broker.logs_opened},
            {"logs_left", recovered_ ? 0 : broker.logs_opening},
            {"percent", started || logs == 0 ? 100 : 100 * broker.logs_opened / logs}};
    if (!started && broker.logs_opened > 0) {
      const auto passed = std::chrono::duration_cast<std::chrono::seconds>(clock_->Now() - born_);
      body["seconds_left"] = passed.count() * broker.logs_opening / broker.logs_opened;
    }
    reply(Say(started, body));
  });
}

void HealthPages::AnswerOverview(HttpServer::Reply reply) {
  node_->Read({}, [this, reply = std::move(reply)](const NodeReadings& readings) mutable {
    const MetadataImage& image = *cluster_->image();
    const ClusterHealth::Counts& counts = cluster_->all();
    const NodeId controller = readings.quorum.has_value() ? readings.quorum->leader : kNoNode;
    json nodes = json::array();
    json down = json::array();
    for (const auto& [id, broker] : image.brokers()) {
      nodes.push_back(id.value());
      if (broker.fenced) down.push_back(id.value());
    }
    std::map<std::string, json> named = {{"leaderless", json::array()},
                                         {"under_min_isr", json::array()},
                                         {"under_replicated", json::array()}};
    const auto name = [&](const char* kind, bool is_one, const TopicPartition& id) {
      json& list = named.at(kind);
      if (!is_one || list.size() >= kMostNamed) return;
      list.push_back(
          absl::StrFormat("%s/%d", image.FindTopic(id.topic_id)->name, id.partition.value()));
    };
    for (const auto& [id, trouble] : cluster_->troubled()) {
      name("leaderless", trouble.health.offline, id);
      name("under_min_isr", trouble.health.under_min_isr, id);
      name("under_replicated", trouble.health.under_replicated, id);
    }
    json reasons = json::array();
    const auto blame = [&reasons](bool is_so, const char* reason) {
      if (is_so) reasons.push_back(reason);
    };
    blame(controller == kNoNode, "no_controller");
    blame(!down.empty(), "nodes_down");
    blame(counts.offline > 0, "leaderless_partitions");
    blame(counts.under_min_isr > 0, "under_min_isr_partitions");
    blame(counts.under_replicated > 0, "under_replicated_partitions");
    // The question was answered, whatever the answer is.
    reply(Say(true, {{"schema", "quorate.health/1"},
                     {"is_healthy", reasons.empty()},
                     {"unhealthy_reasons", reasons},
                     {"controller_id", controller.value()},
                     {"all_nodes", nodes},
                     {"nodes_down", down},
                     {"partition_count", counts.partitions},
                     {"leaderless_count", counts.offline},
                     {"leaderless_partitions", named["leaderless"]},
                     {"under_min_isr_count", counts.under_min_isr},
                     {"under_min_isr_partitions", named["under_min_isr"]},
                     {"at_min_isr_count", counts.at_min_isr},
                     {"under_replicated_count", counts.under_replicated},
                     {"under_replicated_partitions", named["under_replicated"]}}));
  });
}

}  // namespace quorate
