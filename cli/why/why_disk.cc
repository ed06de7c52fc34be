// quorate why disk: what takes the space, how fast that grows, what may go.
#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "admin/log_dirs.h"
#include "admin/nodes.h"
#include "admin/outages.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/metadata/metadata_commands.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/why/why.h"
#include "diagnosis/disk_findings.h"
#include "diagnosis/health_findings.h"
#include "diagnosis/kafka_checks.h"
#include "diagnosis/responsive_brokers.h"

namespace quorate {
namespace {

using nlohmann::json;

constexpr size_t kMaxDiskTopics = 20;
constexpr size_t kMostMoves = 10;

// Adds the moves between the disks of `broker` that `quorate rebalance --disks` would make.
void AddHelpfulMoves(int32_t broker, const std::vector<DiskLoad>& disks, json* moves) {
  for (const auto& [replica, from, to] : PlanDisks(disks).moves) {
    moves->push_back({{"broker", broker},
                      {"topic", replica.topic},
                      {"partition", replica.partition},
                      {"bytes", replica.bytes},
                      {"from", disks[from].path},
                      {"to", disks[to].path}});
  }
}

absl::StatusOr<pb::Disks> DisksOf(BrokerClients& clients, int32_t broker) {
  if (clients.is_kafka()) return ReadKafkaDisks(clients.At(broker));
  pb::NodeQuestion question;
  question.mutable_describe_disks();
  Q_ASSIGN_OR_RETURN(const pb::NodeAnswer answer, AskNode(clients.At(broker), question));
  return answer.disks();
}

void PrintLargestTopics(const std::vector<std::pair<std::string, TopicSpace>>& largest) {
  std::vector<std::vector<std::string>> topic_rows;
  for (size_t i = 0; i < std::min(largest.size(), kMaxDiskTopics); ++i) {
    const auto& [name, topic] = largest[i];
    topic_rows.push_back(
        {name, SizeText(topic.bytes), topic.growth == 0 ? "-" : SizeText(topic.growth)});
  }
  PrintTable({"TOPIC", "ALL REPLICAS", "WRITTEN A DAY"}, topic_rows);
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
                            Suggest(client, Suggestion("rebalance --disks"))));
}

void PrintWaysToFreeSpace(int64_t deleted, const ClientOptions& client) {
  if (deleted > 0) {
    PrintLine(absl::StrFormat(
        "Deleted topics use another %s, which is freed first when space runs low: %s",
        SizeText(deleted), Suggest(client, Suggestion("topic list --deleted"))));
  }
  PrintLine("To free space: " + Suggest(client,
                                        Suggestion("topic alter TOPIC -c retention.ms=86400000"),
                                        "or retention.bytes; or delete the topic"));
}

}  // namespace

absl::Status PrintDisks(BrokerClients& clients, const ClientOptions& client, bool as_json) {
  const WallMillis now = WallNow();
  std::vector<std::vector<std::string>> disk_rows;
  std::map<std::string, TopicSpace> topics;  // on all brokers
  int64_t deleted = 0;                       // of topics that can come back, on all brokers
  json out = {{"schema", "quorate.why.disk/1"}, {"disks", json::array()}, {"moves", json::array()}};
  absl::Status problem = absl::UnavailableError("no broker is up");
  const std::set<int32_t> stalled = StalledBrokers(ReadBrokerHealth(clients));
  for (const auto& [id, address] : clients.brokers()) {
    const absl::StatusOr<pb::Disks> disks = DisksOf(clients, id);
    if (!disks.ok()) {
      problem = disks.status();
      CommandGaps()->push_back(absl::StrFormat("disks of broker %d: %s", id, problem.message()));
      disk_rows.push_back({std::to_string(id), "?", std::string(problem.message())});
      continue;
    }
    std::vector<std::string> failed;
    const auto loads = DiskLoadsAt(clients.At(id), &failed);
    if (stalled.contains(id)) {
      CommandGaps()->push_back(absl::StrFormat("moves on broker %d: a disk is stalled", id));
    } else if (loads.ok() && !clients.is_kafka()) {
      AddHelpfulMoves(id, *loads, &out["moves"]);
    }
    for (const std::string& path : failed) {
      disk_rows.push_back({std::to_string(id), path, "failed"});
      CommandGaps()->push_back(absl::StrFormat("%s on broker %d: it has failed", path, id));
    }
    for (const auto& directory : disks->directories()) {
      if (std::ranges::count(failed, directory.path()) > 0) continue;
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
  AddGaps(DownBrokers(clients), CommandGaps());
  if (out["disks"].empty()) return problem;
  std::vector<std::pair<std::string, TopicSpace>> largest(topics.begin(), topics.end());
  std::stable_sort(largest.begin(), largest.end(),
                   [](const auto& a, const auto& b) { return a.second.bytes > b.second.bytes; });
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
  PrintLargestTopics(largest);
  PrintLine("");
  PrintMoves(out["moves"], client);
  PrintWaysToFreeSpace(deleted, client);
  return absl::OkStatus();
}

}  // namespace quorate
