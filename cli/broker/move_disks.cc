#include "cli/broker/move_disks.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "absl/strings/str_format.h"
#include "admin/log_dirs.h"
#include "admin/outages.h"
#include "admin/topics.h"
#include "base/posix/posix_clock.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/broker/move_progress_line.h"
#include "cli/shared/metadata_source.h"
#include "cli/terminal/output.h"
#include "cli/terminal/stop_signal.h"
#include "cli/terminal/table.h"
#include "client/blocking/admin_client.h"
#include "client/blocking/blocking_brokers.h"
#include "diagnosis/disk_findings.h"
#include "diagnosis/health_findings.h"
#include "history/moment.h"
#include "metadata/disks.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using nlohmann::json;

constexpr Micros kPause = Millis(250);

class DiskMoves {
 public:
  explicit DiskMoves(const DiskMoveOptions& options) : options_(options) {}

  int Run() {
    const char* const what = options_.cancel ? "moves not cancelled" : "disks not rebalanced";
    absl::Status status = Plan();
    if (status.ok() && !options_.client.json()) PrintPlan();
    if (status.ok() && !options_.dry_run) status = Ask();
    if (absl::IsUnavailable(status)) return ReportUnreached(what, status, options_.client);
    if (!status.ok()) return ReportError(what, status);
    const bool waits = !options_.dry_run && !options_.no_wait && !options_.cancel;
    const bool is_done = waits && Follow();
    PrintEnd(is_done);
    if (waits && !is_done) return kExitInterrupted;
    return left_behind_.empty() ? kExitDone : kExitPartly;
  }

 private:
  struct Wish {
    DiskLoad::Replica replica;
    std::string from;
    std::string to;
  };

  absl::StatusOr<std::unique_ptr<AdminClient>> Connect(int32_t broker) const {
    return AdminClient::Connect(options_.client.access.At(brokers_.at(broker)),
                                options_.client.timeout_ms);
  }

  absl::StatusOr<std::vector<DiskLoad>> Loads(int32_t broker,
                                              std::vector<std::string>* failed = nullptr) const {
    Q_ASSIGN_OR_RETURN(const auto client, Connect(broker));
    return DiskLoadsAt(*client, failed);
  }

  absl::Status Plan() {
    const ClientOptions& client = options_.client;
    Q_ASSIGN_OR_RETURN(const auto any, AdminClient::Connect(client.access, client.timeout_ms));
    Q_ASSIGN_OR_RETURN(brokers_, BrokersOf(*any));
    left_behind_ = DownBrokers(*any);
    const std::set<int32_t> stalled =
        StalledBrokers(DescribeBrokerHealth(*any).value_or(BrokerHealthView()));
    for (const auto& [broker, address] : brokers_) {
      if (stalled.contains(broker) && !options_.cancel) {
        wishes_[broker] = {};
        left_behind_.push_back(absl::StrFormat("a disk of broker %d is stalled", broker));
        continue;
      }
      std::vector<std::string> failed;
      Q_ASSIGN_OR_RETURN(const std::vector<DiskLoad> disks, CompleteLoads(broker, &failed));
      const DiskPlan plan = PlanDisks(disks);
      std::map<PartitionName, Wish>& wishes = wishes_[broker];
      for (size_t i = 0; i < disks.size(); ++i) {
        disks_.push_back({broker, disks[i], plan.then[i].fill()});
        for (const DiskLoad::Replica& one : disks[i].replicas) {
          if (one.comes_from.empty()) continue;
          wishes[{one.topic, one.partition}] = {one, one.comes_from,
                                                options_.cancel ? one.comes_from : disks[i].path};
        }
      }
      if (options_.cancel) continue;
      for (const std::string& path : failed) {
        left_behind_.push_back(absl::StrFormat(
            "%s on broker %d has failed, so its replicas cannot be moved", path, broker));
      }
      for (const auto& [replica, from, to] : plan.moves) {
        wishes[{replica.topic, replica.partition}] = {replica, disks[from].path, disks[to].path};
      }
      if (plan.stuck == 0) continue;
      left_behind_.push_back(absl::StrFormat("broker %d has no room for %s of its cordoned disks",
                                             broker, Counted(plan.stuck, "replica")));
    }
    for (const auto& [broker, wishes] : wishes_) {
      replicas_ += static_cast<int64_t>(wishes.size());
      for (const auto& [name, wish] : wishes) bytes_ += wish.replica.bytes;
    }
    if (!options_.cancel &&
        std::ranges::any_of(disks_, [](const Disk& one) { return one.now.cordoned; }))
      AddDeletedTopics();
    return absl::OkStatus();
  }

  // Their logs do not move, and go away with a cordoned disk.
  void AddDeletedTopics() {
    const absl::StatusOr<MetadataImage> image = ReadPresentImage(options_.client);
    if (!image.ok()) {
      return left_behind_.push_back("deleted topics on cordoned disks were not looked for: " +
                                    std::string(image.status().message()));
    }
    for (const KeptOnDisk& kept : DeletedTopicsOnCordonedDisks(*image)) {
      left_behind_.push_back(absl::StrFormat(
          "deleted topic %s stays in %s on broker %d, and can be restored until %s. Keep the disk "
          "until then, or restore the topic and repeat this command",
          kept.topic, kept.path, kept.broker.value(), TimeText(kept.kept_until)));
    }
  }

  absl::Status Ask() {
    CatchStopSignals();  // Once anything moves, the command has to say so before it ends.
    for (const auto& [broker, wishes] : wishes_) {
      if (wishes.empty()) continue;
      std::map<PartitionName, std::string> paths;
      for (const auto& [name, wish] : wishes) paths[name] = wish.to;
      Q_ASSIGN_OR_RETURN(const auto client, Connect(broker));
      Q_ASSIGN_OR_RETURN(const PartitionResults results, AlterLogDirs(*client, paths));
      for (const auto& [name, status] : results) {
        const KafkaError error = kafka::ErrorFor(status);
        // For other errors the end names each replica that has not moved.
        if (error == KafkaError::kUnsupportedVersion) {
          return kafka::KafkaStatus(error, "an upgrade is not finished: quorate upgrade check");
        }
        if (error == KafkaError::kClusterAuthorizationFailed) return status;
      }
    }
    return absl::OkStatus();
  }

  // `disks` lacks the log directories that have failed, and their replicas.
  void AddFailed(int32_t broker, const std::vector<DiskLoad>& disks,
                 std::vector<std::string>* lines) const {
    std::set<std::string> working;
    std::set<PartitionName> online;
    for (const DiskLoad& disk : disks) {
      working.insert(disk.path);
      for (const DiskLoad::Replica& one : disk.replicas) online.insert({one.topic, one.partition});
    }
    for (const auto& [name, wish] : wishes_.at(broker)) {
      const std::string& path = working.contains(wish.from) ? wish.to : wish.from;
      if (online.contains(name) || working.contains(path)) continue;
      lines->push_back(absl::StrFormat("%s/%d is offline on broker %d: %s has failed", name.first,
                                       name.second, broker, path));
    }
  }

  // The replicas of `broker` that are neither offline nor on `disks`. A broker lists a replica only
  // once its log is open, which takes time after a start or the restoration of a topic.
  absl::StatusOr<std::set<PartitionName>> Opening(int32_t broker,
                                                  const std::vector<DiskLoad>& disks) const {
    Q_ASSIGN_OR_RETURN(const auto client, Connect(broker));
    Q_ASSIGN_OR_RETURN(const kafka::MetadataResponse metadata, MetadataOfAll(*client));
    if (std::ranges::none_of(metadata.brokers, [&](auto& one) { return one.node_id == broker; }))
      return absl::UnavailableError(absl::StrFormat("broker %d is fenced", broker));
    std::set<PartitionName> opening;
    for (const TopicMetadata& topic : metadata.topics) {
      for (const auto& one : topic.partitions) {
        if (std::ranges::count(one.replica_nodes, broker) >
            std::ranges::count(one.offline_replicas, broker))
          opening.insert({topic.name.value_or(""), one.partition_index});
      }
    }
    for (const DiskLoad& disk : disks) {
      for (const DiskLoad::Replica& one : disk.replicas) opening.erase({one.topic, one.partition});
    }
    return opening;
  }

  bool AwaitsOpening(int32_t broker, const std::vector<DiskLoad>& disks) const {
    const absl::StatusOr<std::set<PartitionName>> opening = Opening(broker, disks);
    return !opening.ok() || std::ranges::any_of(*opening, [&](const PartitionName& name) {
      return wishes_.at(broker).contains(name);
    });
  }

  // A cordoned disk must not be called empty while a log on it is being opened.
  absl::StatusOr<std::vector<DiskLoad>> CompleteLoads(int32_t broker,
                                                      std::vector<std::string>* failed) {
    const MonoTime deadline = clock_.Now() + Millis(options_.client.timeout_ms);
    while (true) {
      Q_ASSIGN_OR_RETURN(std::vector<DiskLoad> disks, Loads(broker, failed));
      if (options_.cancel || !failed->empty() || std::ranges::none_of(disks, &DiskLoad::cordoned))
        return disks;
      Q_ASSIGN_OR_RETURN(const std::set<PartitionName> opening, Opening(broker, disks));
      if (opening.empty()) return disks;
      if (clock_.Now() >= deadline) {
        left_behind_.push_back(
            absl::StrFormat("broker %d is still opening %s; repeat this command later", broker,
                            Counted(std::ssize(opening), "log")));
        return disks;
      }
      std::this_thread::sleep_for(kPause);
    }
  }

  // Adds the moves of `broker` that are under way; returns false if it does not answer.
  bool Look(int32_t broker, int64_t* replicas_left, int64_t* bytes_left) {
    std::vector<std::string> failed;
    const absl::StatusOr<std::vector<DiskLoad>> disks = Loads(broker, &failed);
    if (!disks.ok()) return false;
    std::vector<std::string> stayed;
    const int64_t before = *replicas_left;
    for (const DiskLoad& disk : *disks) {
      for (const DiskLoad::Replica& one : disk.replicas) {
        const auto wish = wishes_[broker].find({one.topic, one.partition});
        if (wish == wishes_[broker].end()) continue;
        if (!one.comes_from.empty()) {
          ++*replicas_left;
          *bytes_left += one.bytes - one.copied_bytes;
        } else if (disk.path != wish->second.to) {
          stayed.push_back(absl::StrFormat("%s/%d stays in %s: the log of broker %d says why",
                                           one.topic, one.partition, disk.path, broker));
        }
      }
    }
    if (*replicas_left > before) return true;
    if (failed.empty() && AwaitsOpening(broker, *disks)) return false;
    AddFailed(broker, *disks, &stayed);
    left_behind_.insert(left_behind_.end(), stayed.begin(), stayed.end());
    brokers_.erase(broker);
    return true;
  }

  // False if a person has ended the wait.
  bool Follow() {
    ProgressLine progress;
    while (!Interrupted()) {
      int64_t replicas_left = 0;
      int64_t bytes_left = 0;
      std::string waits;
      for (const auto& [broker, wishes] : wishes_) {
        if (wishes.empty()) brokers_.erase(broker);
        if (brokers_.contains(broker) && !Look(broker, &replicas_left, &bytes_left)) {
          waits = absl::StrFormat(
              "; waiting for broker %d, which does not respond or is opening its logs", broker);
        }
      }
      if (brokers_.empty()) return true;
      progress.Show(absl::StrFormat(
          "%d of %s, %s of %s%s", replicas_ - replicas_left, Counted(replicas_, "replica"),
          SizeText(std::max<int64_t>(bytes_ - bytes_left, 0)), SizeText(bytes_), waits));
      std::this_thread::sleep_for(kPause);
    }
    return false;
  }

  void PrintPlan() const {
    if (options_.cancel) return;
    std::vector<std::vector<std::string>> rows;
    for (const auto& [broker, now, then] : disks_) {
      rows.push_back({std::to_string(broker), now.path + (now.cordoned ? " (cordoned)" : ""),
                      SizeText(now.total_bytes),
                      absl::StrFormat("%.0f %% -> %.0f %%", 100 * now.fill(), 100 * then)});
    }
    PrintTable({"BROKER", "DIRECTORY", "DISK", "FULL"}, rows);
    PrintLine(replicas_ == 0 ? "Nothing to move."
                             : absl::StrFormat("%s to move, %s", Counted(replicas_, "replica"),
                                               SizeText(bytes_)));
    FlushOutput();
  }

  void PrintEnd(bool is_done) const {
    const int64_t took_ms = std::chrono::duration_cast<Millis>(clock_.Now() - begin_).count();
    if (options_.client.json()) return PrintAsJson(is_done, took_ms);
    for (const std::string& line : left_behind_) PrintLine("not done: " + Printable(line));
    if (options_.cancel) {
      return PrintLine(absl::StrFormat("%s %s.", Counted(replicas_, "move"),
                                       options_.dry_run ? "would be cancelled" : "cancelled"));
    }
    if (options_.dry_run || replicas_ == 0) return;
    if (is_done) return PrintLine(absl::StrFormat("Done after %s.", SpanText(took_ms)));
    PrintLine("The reassignments continue; run the same command to see their progress.");
    PrintLine("  back  " + Suggest(options_.client, Suggestion("rebalance --disks --cancel")));
  }

  void PrintAsJson(bool is_done, int64_t took_ms) const {
    json out = {{"schema", "quorate.moves.disks/1"},
                {"dry_run", options_.dry_run},
                {"done", is_done},
                {"took_ms", took_ms},
                {"not_done", left_behind_},
                {"disks", json::array()},
                {"moves", json::array()}};
    for (const auto& [broker, now, then] : disks_) {
      out["disks"].push_back({{"broker", broker},
                              {"path", now.path},
                              {"cordoned", now.cordoned},
                              {"total_bytes", now.total_bytes},
                              {"full_now", now.fill()},
                              {"full_then", then}});
    }
    for (const auto& [broker, wishes] : wishes_) {
      for (const auto& [name, wish] : wishes) {
        out["moves"].push_back({{"broker", broker},
                                {"topic", name.first},
                                {"partition", name.second},
                                {"bytes", wish.replica.bytes},
                                {"from", wish.from},
                                {"to", wish.to}});
      }
    }
    PrintJson(out);
  }

  struct Disk {
    int32_t broker;
    DiskLoad now;
    double then;  // its fill
  };

  const DiskMoveOptions& options_;
  const PosixClock clock_;
  const MonoTime begin_ = clock_.Now();
  std::map<int32_t, std::string> brokers_;  // addresses; while following, of those with moves
  std::vector<Disk> disks_;
  std::map<int32_t, std::map<PartitionName, Wish>> wishes_;
  int64_t replicas_ = 0;
  int64_t bytes_ = 0;
  std::vector<std::string> left_behind_;
};

}  // namespace

int RebalanceDisks(const DiskMoveOptions& options) { return DiskMoves(options).Run(); }

}  // namespace quorate
