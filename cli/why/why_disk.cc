// quorate why disk: what takes the space, how fast that grows, what may go. And clocks, which the
// same answers tell of.
#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/broker/disk_loads.h"
#include "cli/metadata/metadata_commands.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/why/why.h"
#include "cluster/cluster_files.h"
#include "cluster/group_view.h"
#include "diagnosis/certificate_findings.h"
#include "diagnosis/clock_findings.h"
#include "diagnosis/disk_findings.h"
#include "diagnosis/log_findings.h"

namespace quorate {
namespace {

using nlohmann::json;

constexpr size_t kMaxDiskTopics = 20;
constexpr size_t kMostMoves = 10;

// The moves between disks that `quorate rebalance --disks` would make, of the brokers that tell.
json HelpfulMoves(BrokerClients& clients) {
  json moves = json::array();
  for (const auto& [id, address] : clients.brokers()) {
    const absl::StatusOr<AdminClient*> client = clients.At(id);
    if (!client.ok()) continue;
    const auto disks = DiskLoadsAt(**client, clients.timeout_ms());
    if (!disks.ok()) continue;
    for (const auto& [replica, from, to] : PlanDisks(*disks).moves) {
      moves.push_back({{"broker", id},
                       {"topic", replica.topic},
                       {"partition", replica.partition},
                       {"bytes", replica.bytes},
                       {"from", (*disks)[from].path},
                       {"to", (*disks)[to].path}});
    }
  }
  return moves;
}

void PrintMoves(const json& moves, const ClientOptions& client) {
  std::vector<std::vector<std::string>> rows;
  for (const json& move : moves) {
    if (rows.size() == kMostMoves) break;
    rows.push_back({move["broker"].dump(),
                    move["topic"].get<std::string>() + "/" + move["partition"].dump(),
                    SizeText(move["bytes"]), move["from"], move["to"]});
  }
  if (rows.empty()) return;
  PrintTable({"BROKER", "REPLICA", "SIZE", "FROM", "TO"}, rows);
  PrintLine("");
  PrintLine(absl::StrFormat("%s would help: %s",
                            Counted(static_cast<int64_t>(moves.size()), "move"),
                            Suggest(client, "rebalance --disks")));
}

}  // namespace

static absl::StatusOr<pb::NodeAnswer> AskForDisks(BrokerClients& clients, int32_t broker) {
  pb::NodeQuestion question;
  question.mutable_describe_disks();
  return AskNode(clients, broker, question);
}

absl::StatusOr<pb::Disks> DisksAt(BrokerClients& clients, int32_t broker) {
  Q_ASSIGN_OR_RETURN(pb::NodeAnswer answer, AskForDisks(clients, broker));
  return std::move(*answer.mutable_disks());
}

WhyFindings WhyMachines(BrokerClients& clients, std::vector<std::string>* missing) {
  WhyFindings findings;
  for (const auto& [id, address] : clients.brokers()) {
    const auto answer = AskForDisks(clients, id);
    if (!answer.ok()) {
      missing->push_back(
          absl::StrFormat("disks of broker %d: %s", id, std::string(answer.status().message())));
      continue;
    }
    AddFindings(FullDisks(id, answer->disks(), answer->time_ms()), &findings);
    AddFindings(LogFindings(id, answer->disks()), &findings);
    if (auto clock = WrongClock(id, *answer)) findings.push_back(*std::move(clock));
    pb::NodeQuestion question;
    question.mutable_list_certificates();
    // A broker of an older version has none, and does not know the question.
    if (const auto shown = AskNode(clients, id, question); shown.ok()) {
      AddFindings(CertificateTroubles(id, *shown), &findings);
    }
  }
  return findings;
}

WhyFindings WhyLogs(BrokerClients& clients, const std::string& subject,
                    std::vector<std::string>* missing) {
  pb::NodeQuestion question;
  question.mutable_describe_disks()->set_below_percent(1);  // so that partitions are not measured
  WhyFindings findings;
  for (const auto& [id, address] : clients.brokers()) {
    const absl::StatusOr<pb::NodeAnswer> disks = AskNode(clients, id, question);
    if (disks.ok()) {
      AddFindings(LogFindings(id, disks->disks(), subject), &findings);
    } else {
      missing->push_back(
          absl::StrFormat("logs of broker %d: %s", id, std::string(disks.status().message())));
    }
  }
  return findings;
}

absl::Status PrintDisks(BrokerClients& clients, const ClientOptions& client, bool as_json) {
  const WallMillis now = WallNow();
  std::vector<std::vector<std::string>> disk_rows;
  std::map<std::string, TopicSpace> topics;  // on all brokers
  int64_t deleted = 0;                       // of topics that can come back, on all brokers
  json out = {{"schema", "quorate.why.disk/1"}, {"disks", json::array()}};
  absl::Status problem = absl::UnavailableError("no broker is up");
  for (const auto& [id, address] : clients.brokers()) {
    const auto disks = DisksAt(clients, id);
    if (!disks.ok()) {
      problem = disks.status();
      disk_rows.push_back({std::to_string(id), "?", std::string(problem.message())});
      continue;
    }
    for (const auto& directory : disks->directories()) {
      int64_t taken = 0;
      int64_t kept = 0;
      for (const auto& partition : directory.deleted()) kept += partition.size_bytes();
      deleted += kept;
      for (const auto& [name, topic] : TopicsOn(directory, now)) {
        topics[name].bytes += topic.bytes;
        topics[name].growth += topic.growth;
        taken += topic.bytes;
      }
      disk_rows.push_back({std::to_string(id), directory.path(), SizeText(taken),
                           SizeText(directory.free_bytes()), SizeText(directory.total_bytes())});
      out["disks"].push_back({{"broker", id},
                              {"path", directory.path()},
                              {"topics_bytes", taken},
                              {"deleted_topics_bytes", kept},
                              {"free_bytes", directory.free_bytes()},
                              {"total_bytes", directory.total_bytes()}});
    }
  }
  if (out["disks"].empty()) return problem;
  std::vector<std::pair<std::string, TopicSpace>> largest(topics.begin(), topics.end());
  std::stable_sort(largest.begin(), largest.end(),
                   [](const auto& a, const auto& b) { return a.second.bytes > b.second.bytes; });
  out["moves"] = HelpfulMoves(clients);
  if (as_json) {
    out["topics"] = json::array();
    for (const auto& [name, topic] : largest) {
      out["topics"].push_back(
          {{"topic", name}, {"bytes", topic.bytes}, {"bytes_per_day", topic.growth}});
    }
    PrintJson(out);
    return absl::OkStatus();
  }
  PrintTable({"BROKER", "DIRECTORY", "TOPICS", "FREE", "DISK"}, disk_rows);
  PrintLine("");
  std::vector<std::vector<std::string>> topic_rows;
  for (size_t i = 0; i < std::min(largest.size(), kMaxDiskTopics); ++i) {
    const auto& [name, topic] = largest[i];
    topic_rows.push_back(
        {name, SizeText(topic.bytes), topic.growth == 0 ? "-" : SizeText(topic.growth)});
  }
  PrintTable({"TOPIC", "ALL REPLICAS", "WRITTEN A DAY"}, topic_rows);
  PrintLine("");
  PrintMoves(out["moves"], client);
  if (deleted > 0) {
    PrintLine(
        WithLogin(client, absl::StrFormat("Besides, %s of deleted topics, which go first when "
                                          "space runs low: quorate topic list --deleted",
                                          SizeText(deleted))));
  }
  PrintLine(WithLogin(client,
                      "Less: quorate topic alter TOPIC -c retention.ms=86400000   # or "
                      "retention.bytes; or quorate topic delete TOPIC"));
  return absl::OkStatus();
}

}  // namespace quorate
