// quorate broker drain, undrain, remove, replace; quorate rebalance. The commands plan; the moves
// are the cluster's, and go on without them.
#include <algorithm>
#include <chrono>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/posix/posix_clock.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/broker/broker_commands.h"
#include "cli/broker/move_cancel.h"
#include "cli/broker/move_disks.h"
#include "cli/broker/move_progress_line.h"
#include "cli/broker/move_text.h"
#include "cli/terminal/output.h"
#include "cli/terminal/stop_signal.h"
#include "cli/terminal/table.h"
#include "cluster/quorum_client.h"
#include "controller/deleted_topics_control.h"
#include "diagnosis/disk_findings.h"
#include "diagnosis/findings.h"
#include "metadata/disks.h"
#include "metadata/drains.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using nlohmann::json;

constexpr Micros kFirstPause = Millis(100);
constexpr Micros kLongestPause = std::chrono::seconds(1);

struct MoveOptions {
  ClientOptions client;
  int broker = -1;     // that is drained; -1: the cluster is rebalanced
  int successor = -1;  // of a broker that is replaced
  std::string speed;   // empty: the usual one, and moves under way keep theirs
  bool dry_run = false;
  bool no_wait = false;
  bool cancel = false;
  bool disks = false;
  bool yes = false;
};

// Whether asking again later may help: a broker or the controller is away.
bool IsPassing(const absl::Status& status) {
  const std::optional<kafka::KafkaError> error = kafka::CarriedError(status);
  return !error || *error == kafka::KafkaError::kRequestTimedOut ||
         *error == kafka::KafkaError::kNotController;
}

int ReportReassignmentError(const std::string& what, const absl::Status& status,
                            const MoveOptions& options) {
  if (absl::IsUnavailable(status)) return ReportUnreached(what, status, options.client);
  return ReportError(what, status);
}

// One run of drain, replace or rebalance.
class Mover {
 public:
  explicit Mover(const MoveOptions& options)
      : options_(options),
        drained_(options.broker),
        speed_(options.speed.empty() ? kUsualMoveSpeed : ParseSpeed(options.speed).value()),
        calls_(options.client) {}

  int Run() {
    const std::string what = is_drain() ? absl::StrFormat("broker %d not drained", options_.broker)
                                        : "cluster not rebalanced";
    if (const absl::Status begun = Begin(); !begun.ok())
      return ReportReassignmentError(what, begun, options_);
    if (options_.dry_run || options_.no_wait) return End(/*is_done=*/false, kExitDone);
    const absl::Status followed = Follow();
    if (absl::IsCancelled(followed)) return End(/*is_done=*/false, kExitInterrupted);
    if (!followed.ok()) return ReportReassignmentError(what, followed, options_);
    if (!changed_.empty()) IgnoreError(calls_.ElectPreferred(changed_), "the controller does it");
    return End(/*is_done=*/true, kExitDone);
  }

 private:
  bool is_drain() const { return drained_ != kNoNode; }

  absl::StatusOr<std::vector<PlannedMove>> Plan(const MetadataImage& image,
                                                const PartitionSizes& sizes) const {
    if (!is_drain()) return PlanRebalance(image, sizes);
    const NodeId successor(options_.successor);
    const BrokerImage* const found = image.FindBroker(successor);
    if (successor != kNoNode && (found == nullptr || !found->IsActive() ||
                                 !TakesReplicas(image, successor) || successor == drained_)) {
      return absl::FailedPreconditionError(absl::StrFormat(
          "--by %d: it has to be another broker, which is up, and neither drained nor cordoned",
          successor.value()));
    }
    return PlanDrain(image, sizes, drained_, successor);
  }

  ReplicaTargets TargetsOf(const MetadataImage& image, const std::vector<PlannedMove>& plan) {
    ReplicaTargets targets;
    for (const auto& [id, topic] : image.topics()) {
      for (const auto& [index, state] : topic.partitions) {
        const int64_t has = state.move.bytes_per_second;
        if (options_.speed.empty() || state.move.empty() || has == speed_) continue;
        if (is_drain() && has == 0 && !Contains(state.move.removing, drained_)) continue;
        targets[{topic.name, index.value()}] = NumbersOf(state.Target());
      }
    }
    for (const PlannedMove& move : plan) {
      changed_.emplace_back(image.FindTopic(move.partition.topic_id)->name,
                            move.partition.partition.value());
      targets[changed_.back()] = NumbersOf(move.target);
    }
    return targets;
  }

  absl::Status Begin() {
    if (is_drain()) {
      Q_RETURN_IF_ERROR(calls_.ChangeBroker(options_.broker, BrokerChange::kDrain, true));
    }
    Q_ASSIGN_OR_RETURN(const MetadataImage image, calls_.Image());
    const std::map<int32_t, BrokerSpace> spaces = calls_.Space();
    Q_ASSIGN_OR_RETURN(const auto plan, Plan(image, SizesIn(image, spaces)));
    const ReplicaTargets targets = TargetsOf(image, plan);
    if (!is_drain()) earlier_ = CancellableMoves(image);
    PlanSummary summary = Summarize(image, plan, spaces);
    for (const auto& [id, broker] : image.brokers()) {
      if (broker.IsActive() || IsDrained(image, id) || id == drained_) continue;
      summary.risks.push_back(absl::StrFormat("broker %d is down, and is left out", id.value()));
      if (!is_drain())
        CommandGaps()->push_back(absl::StrFormat("broker %d: it is down", id.value()));
    }
    if (is_drain()) NoteWhatStays(image);
    Show(summary, targets);
    if (options_.dry_run) return absl::OkStatus();
    CatchStopSignals();  // Once anything moves, the command has to say so before it ends.
    if (is_drain()) {
      Q_RETURN_IF_ERROR(calls_.ChangeBroker(options_.broker, BrokerChange::kDrain, false));
    }
    return calls_.Move(targets, speed_);
  }

  void NoteWhatStays(const MetadataImage& image) {
    const std::string needed = DeletedTopicsControl::WhyNeeded(image, drained_);
    keeps_deleted_topic_ = !needed.empty();
    if (keeps_deleted_topic_)
      CommandGaps()->push_back(absl::StrFormat("broker %d %s; a drain moves no deleted topics",
                                               options_.broker, needed));
    if (!options_.dry_run) return;
    std::vector<std::string> offline;
    for (const auto& [id, topic] : image.topics()) {
      for (const auto& [index, state] : topic.partitions) {
        if (state.leader == kNoNode && Contains(state.replicas, drained_))
          offline.push_back(absl::StrFormat("%s/%d", topic.name, index.value()));
      }
    }
    if (!offline.empty())
      CommandGaps()->push_back(absl::StrFormat("the size of %s on broker %d: no leader",
                                               SomeOf(offline), options_.broker));
  }

  void Show(const PlanSummary& summary, const ReplicaTargets& targets) {
    const auto to_json = [](const PlanSummary::Share& share) {
      return json{{"replicas", share.replicas}, {"leaders", share.leaders}, {"bytes", share.bytes}};
    };
    moving_ = summary.moving;
    out_ = {{"schema", "quorate.moves/1"}, {"dry_run", options_.dry_run},
            {"moving", to_json(moving_)},  {"bytes_per_second", speed_},
            {"at_risk", summary.risks},    {"brokers", json::array()},
            {"partitions", json::array()}};
    std::vector<std::vector<std::string>> rows;
    for (const auto& [id, broker] : summary.brokers) {
      const auto& [now, then] = broker;
      out_["brokers"].push_back({{"broker", id}, {"now", to_json(now)}, {"then", to_json(then)}});
      rows.push_back({std::to_string(id), absl::StrFormat("%d -> %d", now.replicas, then.replicas),
                      absl::StrFormat("%d -> %d", now.leaders, then.leaders),
                      SizeText(now.bytes) + " -> " + SizeText(then.bytes)});
    }
    for (const auto& [name, target] : targets) {
      out_["partitions"].push_back(
          {{"topic", name.first}, {"partition", name.second}, {"replicas", *target}});
    }
    if (options_.client.json()) return;
    PrintTable({"BROKER", "REPLICAS", "LEADERS", "BYTES"}, rows);
    std::string line =
        absl::StrFormat("%s to copy, %s; %s", Counted(moving_.replicas, "replica"),
                        SizeText(moving_.bytes), Counted(moving_.leaders, "new leader"));
    if (speed_ > 0 && moving_.bytes >= speed_) {
      absl::StrAppendFormat(&line, "; about %s at %s/s", SpanText(moving_.bytes / speed_ * 1000),
                            SizeText(speed_));
    }
    PrintLine(moving_.replicas + moving_.leaders == 0 ? "Nothing to move." : line);
    for (const std::string& risk : summary.risks) PrintLine("at risk: " + risk);
    FlushOutput();
  }

  // True once nothing is left to wait for.
  absl::StatusOr<bool> Look() {
    Q_ASSIGN_OR_RETURN(OngoingMoves moves, calls_.Moves());
    std::erase_if(moves, [this](const auto& one) {
      const std::vector<int32_t>& leaving = one.second.removing;
      return is_drain() && std::count(leaving.begin(), leaving.end(), options_.broker) == 0;
    });
    progress_.Look(moves, calls_.Space(&moves), clock_.Now());
    waits_ = WaitsOf(moves, [this](int32_t broker) { return calls_.IsUp(broker); });
    if (!moves.empty() || !is_drain()) return moves.empty();
    // A topic may have been made just before the drain began, or a move been cancelled.
    Q_ASSIGN_OR_RETURN(const MetadataImage image, calls_.Image());
    const PlanSummary now = Summarize(image, {}, {});
    const auto own = now.brokers.find(options_.broker);
    if (own == now.brokers.end() || own->second.now.replicas + own->second.then.replicas == 0) {
      return true;
    }
    if (!IsDrained(image, drained_)) {
      return kafka::KafkaStatus(kafka::KafkaError::kPolicyViolation,
                                "another command has undrained it");
    }
    Q_ASSIGN_OR_RETURN(const auto plan, Plan(image, SizesIn(image, calls_.Space())));
    Q_RETURN_IF_ERROR(calls_.Move(TargetsOf(image, plan), speed_));
    return false;
  }

  // ERRORS: kCancelled by a person; refusals that no waiting ends.
  absl::Status Follow() {
    ProgressLine line;
    for (Micros pause = kFirstPause;; pause = std::min(2 * pause, kLongestPause)) {
      const absl::StatusOr<bool> is_done = Look();
      if (is_done.ok() && *is_done) return absl::OkStatus();
      if (!is_done.ok() && !IsPassing(is_done.status())) return is_done.status();
      if (!is_done.ok()) waits_ = Printable(std::string(is_done.status().message()));
      line.Show(progress_.Line() + (waits_.empty() ? "" : "; waiting: " + waits_));
      std::this_thread::sleep_for(pause);
      if (Interrupted()) return absl::CancelledError();
    }
  }

  int End(bool is_done, int exit_code) {
    const int64_t took_ms = std::chrono::duration_cast<Millis>(clock_.Now() - begin_).count();
    if (options_.client.json()) {
      out_["done"] = is_done;
      out_["took_ms"] = took_ms;
      PrintJson(out_);
      return exit_code;
    }
    if (options_.dry_run) return exit_code;

    if (!is_done) {
      PrintLine("The reassignments continue; run the same command to see their progress.");
      if (!earlier_.empty()) {
        PrintLine("--cancel would also cancel what was in progress before this command: " +
                  SomeOf(earlier_));
        return exit_code;
      }
      PrintLine("  back  " +
                (is_drain()
                     ? Suggest(options_.client, Suggestion("broker undrain {n}", options_.broker))
                     : Suggest(options_.client, Suggestion("rebalance --cancel"))));
    } else if (keeps_deleted_topic_) {
      PrintLine(
          absl::StrFormat("Broker %d holds only deleted topics now, and gets no new replicas. "
                          "After a restore, drain it again.",
                          options_.broker));
    } else if (is_drain()) {
      PrintLine(absl::StrFormat("Broker %d is empty after %s, and gets no new replicas.",
                                options_.broker, SpanText(took_ms)));
      PrintLine("  next  " + Suggest(options_.client,
                                     Suggestion("broker remove {n}", options_.broker),
                                     "once it is stopped"));
    } else if (moving_.replicas + moving_.leaders > 0) {
      PrintLine(absl::StrFormat("Done after %s.", SpanText(took_ms)));
    }
    return exit_code;
  }

  const MoveOptions& options_;
  const NodeId drained_;
  const int64_t speed_;
  const PosixClock clock_;
  const MonoTime begin_ = clock_.Now();
  MoveCalls calls_;
  PlanSummary::Share moving_;
  std::vector<PartitionName> changed_;  // by the plans
  std::vector<std::string> earlier_;    // partitions that were moving before this rebalance
  bool keeps_deleted_topic_ = false;
  MoveProgress progress_;
  std::string waits_;
  json out_;
};

int RemoveBroker(const MoveOptions& options) {
  const std::string what = absl::StrFormat("broker %d not removed", options.broker);
  MoveCalls calls(options.client);
  absl::Status status = calls.ChangeBroker(options.broker, BrokerChange::kRemove, true);
  if (status.ok() && !options.dry_run) {
    status = Confirmed(options.yes, absl::StrFormat("Remove broker %d?", options.broker))
                 ? calls.ChangeBroker(options.broker, BrokerChange::kRemove, false)
                 : NotConfirmed();
  }
  if (!status.ok()) return ReportReassignmentError(what, status, options);
  const auto quorum = QueryQuorumOfBroker(options.client.access, options.client.timeout_ms);
  const bool votes =
      quorum.ok() && std::ranges::any_of(quorum->replicas, [&](const QuorumReplicaView& one) {
        return one.voter && one.node_id == options.broker;
      });
  if (options.client.json()) {
    const json out = {{"schema", "quorate.broker.remove/1"},
                      {"broker", options.broker},
                      {"dry_run", options.dry_run},
                      {"is_voter", votes}};
    PrintJson(out);
    return kExitDone;
  }
  PrintLine(absl::StrFormat("Broker %d %s.", options.broker,
                            options.dry_run ? "can be removed" : "is removed"));
  if (votes) {
    PrintLine("  next  " + Suggest(options.client,
                                   Suggestion("quorum remove-voter --id {n}", options.broker),
                                   "it is a controller too"));
  }
  return kExitDone;
}

Command AddReassignmentVerb(Command parent, const std::string& name, const std::string& sentence,
                            MoveOptions* options) {
  Command command = parent.AddCommand(name, sentence);
  AddClientOptions(command, &options->client);
  command.AddFlag(name == "rebalance" ? "--plan,--dry-run" : "--dry-run", &options->dry_run,
                  "Only show what would happen");
  if (name != "rebalance") {
    command.Add("broker,--id", &options->broker, "Its number").Between(0, INT32_MAX).Required();
  }
  return command;
}

void AddMoving(Command command, const std::shared_ptr<MoveOptions>& options) {
  command
      .Add("--speed", &options->speed,
           absl::StrFormat("Total replication throttle per second, such as 80MB, or unlimited; "
                           "also applies to reassignments in progress (default: %s)",
                           SizeText(kUsualMoveSpeed)))
      .Check({"", [](const std::string& value) {
                return ParseSpeed(value) ? ""
                                         : "a rate of at least 1kB, such as 80MB, or unlimited";
              }});
  command.AddFlag("--no-wait", &options->no_wait,
                  "Start the reassignments without waiting for them");
  command.OnRun([options] {
    if (options->disks) {
      return RebalanceDisks({options->client, options->dry_run, options->no_wait, options->cancel});
    }
    return options->cancel ? CancelMoves(options->client, options->broker, options->dry_run)
                           : Mover(*options).Run();
  });
}

}  // namespace

void RegisterMoveCommands(Command app) {
  Command broker = app.AddCommand("broker", "Decommission brokers: drain, remove, replace");
  auto options = std::make_shared<MoveOptions>();
  Command drain = AddReassignmentVerb(
      broker, "drain", "Reassign all replicas of a broker to the other brokers", options.get());
  AddMoving(drain, options);
  drain.Footer(
      "Examples:\n  quorate broker drain 4 --dry-run\n  quorate broker drain 4 --speed 80MB");

  options = std::make_shared<MoveOptions>();
  Command undrain = AddReassignmentVerb(broker, "undrain",
                                        "Cancel a drain and allow new replicas on the broker again",
                                        options.get());
  undrain.OnRun(
      [options] { return CancelMoves(options->client, options->broker, options->dry_run); });
  undrain.Footer("Examples:\n  quorate broker undrain 4 --dry-run\n  quorate broker undrain 4");

  options = std::make_shared<MoveOptions>();
  Command remove = AddReassignmentVerb(
      broker, "remove", "Unregister a broker that is drained and stopped", options.get());
  remove.AddFlag("-y,--yes", &options->yes, "Do not ask");
  remove.OnRun([options] { return RemoveBroker(*options); });
  remove.Footer("Examples:\n  quorate broker remove 4 --dry-run\n  quorate broker remove 4 --yes");

  options = std::make_shared<MoveOptions>();
  Command replace = AddReassignmentVerb(
      broker, "replace", "Reassign all replicas of a broker, running or not, to one other broker",
      options.get());
  replace.Add("--by", &options->successor, "The broker that gets its replicas")
      .Between(0, INT32_MAX)
      .Required();
  AddMoving(replace, options);
  replace.Footer(
      "Examples:\n  quorate broker replace 2 --by 5 --dry-run\n  quorate broker replace 2 --by 5");

  options = std::make_shared<MoveOptions>();
  Command rebalance = AddReassignmentVerb(
      app, "rebalance", "Spread replicas, leaders and bytes over brokers and racks", options.get());
  AddMoving(rebalance, options);
  rebalance
      .AddFlag("--cancel", &options->cancel, "Cancel the reassignments in progress, except drains")
      .Excludes(rebalance.Get("--speed"));
  rebalance
      .AddFlag("--disks", &options->disks,
               "Balance the disks within each broker (JBOD) instead, and empty cordoned disks; "
               "throttled by replica.alter.log.dirs.io.max.bytes.per.second")
      .Excludes(rebalance.Get("--speed"));
  rebalance.Footer(
      "Examples:\n  quorate rebalance --plan\n  quorate rebalance --speed 80MB\n  quorate "
      "rebalance --disks");
}

}  // namespace quorate
