// kafka-reassign-partitions. Its standard output is that of Kafka's tool, because scripts parse it.

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "admin/acls.h"
#include "admin/configs.h"
#include "admin/log_dirs.h"
#include "admin/nodes.h"
#include "admin/outages.h"
#include "base/printable.h"
#include "cli/kafka_tools/kafka_commands.h"
#include "cli/kafka_tools/reassignment_json.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "cli/terminal/text_file.h"
#include "node/config/config_keys.h"

namespace quorate {
namespace {

struct ReassignOptions {
  ClientOptions client;
  bool generate = false, execute = false, verify = false, cancel = false, list = false;
  std::string plan_file;
  std::string topics_file;
  std::string broker_list;
  int64_t throttle = -1;  // bytes per second; negative: none
  int64_t log_dir_throttle = -1;
  int log_dir_timeout_ms = 10'000;
  bool ignore_racks = false;
  bool additional = false;
  bool keep_factor = false;
  bool preserve_throttles = false;
  bool dry_run = false;
};

const char* PluralS(size_t count) { return count == 1 ? "" : "s"; }

template <typename T>
absl::StatusOr<T> ReadJsonFile(const std::string& path,
                               absl::StatusOr<T> (*parse)(const std::string&)) {
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> lines, ReadLines(path));
  absl::StatusOr<T> parsed = parse(absl::StrJoin(lines, "\n"));
  if (parsed.ok()) return parsed;
  return absl::InvalidArgumentError(absl::StrFormat("%s: %s", path, parsed.status().message()));
}

// One run of the tool.
class Reassigner {
 public:
  Reassigner(BrokerClients& clients, const ReassignOptions& options)
      : clients_(clients), options_(options) {}

  absl::Status Run() {
    Q_ASSIGN_OR_RETURN(ongoing_, ListReassignments(clients_));
    // The log directories of a broker that is down appear as "any".
    if (!options_.list) AddGaps(DownBrokers(clients_), CommandGaps());
    if (options_.generate) return Generate();
    if (options_.list) return List();
    Q_ASSIGN_OR_RETURN(plan_, ReadJsonFile(options_.plan_file, ParseReassignmentPlan));
    Q_ASSIGN_OR_RETURN(now_, ReadLayout(clients_, plan_.Topics()));
    std::erase_if(now_.replicas,
                  [this](const auto& one) { return !plan_.replicas.contains(one.first); });
    for (const auto& [name, ids] : plan_.replicas) {
      if (!options_.execute && !now_.replicas.contains(name))
        CommandGaps()->push_back("partition " + KafkaPartitionName(name) + " does not exist");
    }
    return options_.execute ? Execute() : options_.verify ? Verify() : Cancel();
  }

 private:
  // Omits replicas that are still being added, which would raise the replication factor.
  std::string RollbackJson() const {
    ReplicaLayout before = now_;
    for (auto& [name, ids] : before.replicas) {
      if (!ongoing_.contains(name)) continue;
      for (const int32_t id : ongoing_.at(name).adding) std::erase(ids, id);
    }
    return ReassignmentJson(std::move(before));
  }

  absl::Status Generate() {
    Q_ASSIGN_OR_RETURN(const auto topics, ReadJsonFile(options_.topics_file, ParseTopicsJson));
    std::set<int32_t> brokers;
    for (const std::string& word : SplitList(options_.broker_list)) {
      int32_t id = 0;
      if (!absl::SimpleAtoi(word, &id) || !brokers.insert(id).second)
        return absl::InvalidArgumentError("--broker-list needs distinct broker ids, such as 1,2,3");
    }
    Q_ASSIGN_OR_RETURN(now_, ReadLayout(clients_, topics));
    for (const std::string& topic : topics) {
      if (!now_.replicas.contains({topic, 0}))
        return absl::NotFoundError("there is no topic " + topic);
    }
    ReplicaAssignments settled = now_.replicas;  // so that a reassignment does not raise the factor
    for (auto& [name, ids] : settled) {
      for (const int32_t id : ongoing_[name].removing) std::erase(ids, id);
    }
    Q_ASSIGN_OR_RETURN(plan_.replicas,
                       ProposeAssignments(clients_, settled, brokers, !options_.ignore_racks));
    PrintLine("Current partition replica assignment\n" + RollbackJson());
    PrintLine("\nProposed partition reassignment configuration\n" + ReassignmentJson(plan_));
    return absl::OkStatus();
  }

  absl::Status List() const {
    PrintLine(ongoing_.empty() ? "No partition reassignments found."
                               : "Current partition reassignments:");
    const auto part = [](const char* label, const std::vector<int32_t>& ids) {
      return ids.empty() ? "" : absl::StrFormat(" %s: %s.", label, JoinIds(ids));
    };
    for (const auto& [name, move] : ongoing_) {
      PrintLine(KafkaPartitionName(name) + ":" + part("replicas", move.replicas) +
                part("adding", move.adding) + part("removing", move.removing));
    }
    return absl::OkStatus();
  }

  // Finds what brokers would reject, before the first change.
  absl::Status CheckPlan() {
    if (options_.dry_run) Q_RETURN_IF_ERROR(CheckMayAlterCluster(clients_));
    if (!ongoing_.empty() && !options_.additional)
      return absl::FailedPreconditionError(
          "a reassignment is in progress; --additional starts another one or changes the throttle");
    for (const auto& [name, ids] : plan_.replicas) {
      if (!now_.replicas.contains(name))
        return absl::NotFoundError("there is no partition " + KafkaPartitionName(name));
      for (const int32_t id : ids) {
        if (!clients_.brokers().contains(id))
          return absl::NotFoundError(absl::StrFormat("broker %d is unknown or down", id));
      }
      const size_t leaving = ongoing_.contains(name) ? ongoing_[name].removing.size() : 0;
      if (options_.keep_factor && ids.size() + leaving != now_.replicas[name].size())
        return absl::FailedPreconditionError("the plan changes the replication factor of " +
                                             KafkaPartitionName(name));
    }
    for (const auto& [id, paths] : plan_.paths) {
      Q_ASSIGN_OR_RETURN(const auto described, DescribeLogDirs(clients_.At(id)));
      std::set<std::string> known;
      for (const auto& directory : described.results) known.insert(directory.log_dir);
      for (const auto& [name, path] : paths) {
        if (known.contains(path)) continue;
        return absl::NotFoundError(absl::StrFormat("broker %d has no log directory %s, only %s", id,
                                                   path, absl::StrJoin(known, ", ")));
      }
    }
    return absl::OkStatus();
  }

  absl::Status Execute() {
    Q_RETURN_IF_ERROR(CheckPlan());
    PrintLine("Current partition replica assignment\n\n" + RollbackJson());
    PrintLine("\nSave this to use as the --reassignment-json-file option during rollback");
    if (options_.throttle >= 0 || options_.log_dir_throttle >= 0) {
      PrintLine(
          "Warning: You must run --verify periodically, until the reassignment completes, to "
          "ensure the throttle is removed.");
    }
    Q_RETURN_IF_ERROR(SetThrottle(
        "inter-broker", options_.throttle,
        ReplicationThrottle(ongoing_, now_.replicas, plan_.replicas, options_.throttle)));
    Q_RETURN_IF_ERROR(SetThrottle("replica-alter-dir", options_.log_dir_throttle,
                                  LogDirThrottle(plan_.paths, options_.log_dir_throttle)));
    Q_RETURN_IF_ERROR(Submit({plan_.replicas.begin(), plan_.replicas.end()}));
    return MoveLogs(plan_.paths);
  }

  absl::Status Verify() {
    PrintLine("Status of partition reassignment:");
    for (const auto& [name, ids] : plan_.replicas) {
      const auto found = now_.replicas.find(name);
      const auto has = found == now_.replicas.end() ? std::vector<int32_t>() : found->second;
      if (ongoing_.contains(name) || has == ids) {
        PrintLine(absl::StrFormat("Reassignment of partition %s is %s.", KafkaPartitionName(name),
                                  ongoing_.contains(name) ? "still in progress" : "completed"));
      } else {
        PrintLine(Printable(
            absl::StrFormat("There is no active reassignment of partition %s, but replica set is "
                            "%s rather than %s.",
                            KafkaPartitionName(name), absl::StrJoin(has, ","), JoinIds(ids))));
      }
    }
    bool is_done = ongoing_.empty();
    for (const auto& [id, paths] : plan_.paths) {
      for (const auto& [name, path] : paths) {
        PrintLine(Printable(LogDirStatus(id, name, path)));
        if (!now_.replicas.contains(name)) continue;
        is_done &= !now_.paths[id][name].empty() && now_.future_paths[id][name].empty();
      }
    }
    if (plan_.paths.empty()) PrintLine("");
    return is_done ? ClearThrottles() : absl::OkStatus();
  }

  std::string LogDirStatus(int32_t id, const PartitionName& name, const std::string& wanted) {
    const std::string partition = KafkaPartitionName(name);
    const std::string& path = now_.paths[id][name];
    const std::string& future = now_.future_paths[id][name];
    if (path.empty())
      return absl::StrFormat(
          "Partition %s is not found in any live log dir on broker %d. There is likely an offline "
          "log directory on the broker.",
          partition, id);
    if ((future.empty() ? path : future) == wanted)
      return absl::StrFormat("Reassignment of replica %s-%d %s.", partition, id,
                             future.empty() ? "completed successfully" : "is still in progress");
    return absl::StrFormat("Partition %s on broker %d is %s %s.", partition, id,
                           future.empty() ? "not being moved from log dir " + path + " to"
                                          : "being moved to log dir " + future + " instead of",
                           wanted);
  }

  absl::Status Cancel() {
    ReplicaTargets cancelled;
    for (const auto& [name, ids] : plan_.replicas) {
      if (ongoing_.contains(name)) cancelled[name] = std::nullopt;
    }
    if (cancelled.empty()) PrintLine("None of the specified partition reassignments are active.");
    Q_RETURN_IF_ERROR(Submit(cancelled));
    ReplicaPaths back;
    for (const auto& [id, paths] : plan_.paths) {
      for (const auto& [name, path] : paths) {
        if (now_.future_paths[id].contains(name)) back[id][name] = now_.paths[id][name];
      }
    }
    // Kafka's tool prints no line end here.
    if (back.empty()) Print("None of the specified partition moves are active.");
    Q_RETURN_IF_ERROR(MoveLogs(back));
    if (ongoing_.size() == cancelled.size()) return ClearThrottles();
    if (back.empty()) PrintLine("");
    SayOnStderr("note: the throttles stay for other reassignments; --verify clears them later");
    return absl::OkStatus();
  }

  absl::Status Submit(const ReplicaTargets& targets) {
    if (targets.empty()) return absl::OkStatus();
    PartitionResults results;
    if (!options_.dry_run) {
      Q_ASSIGN_OR_RETURN(results, Reassign(clients_, targets, 0, !options_.keep_factor));
    }
    std::vector<std::string> names;
    std::string errors;
    for (const auto& [name, target] : targets) {
      names.push_back(KafkaPartitionName(name));
      if (!results[name].ok())
        errors += absl::StrFormat("\n%s: %s", names.back(), results[name].message());
    }
    if (!errors.empty())
      return absl::FailedPreconditionError(
          "these partitions were rejected; any others were accepted:" + errors);
    PrintLine(absl::StrFormat("%s %s partition reassignment%s for%s %s", Outcome(),
                              options_.cancel ? "cancelled" : "started", PluralS(names.size()),
                              options_.cancel ? ":" : "", absl::StrJoin(names, ",")));
    return absl::OkStatus();
  }

  // Retries for the replicas that their brokers have not created yet.
  absl::Status MoveLogs(ReplicaPaths pending) {
    const MonoTime deadline = clients_.clock().Now() + Millis(options_.log_dir_timeout_ms);
    while (true) {
      for (auto& [id, paths] : pending) Q_RETURN_IF_ERROR(MoveLogsAt(id, &paths));
      std::erase_if(pending, [](const auto& one) { return one.second.empty(); });
      if (pending.empty()) return absl::OkStatus();
      if (clients_.clock().Now() >= deadline)
        return absl::DeadlineExceededError(absl::StrFormat(
            "broker %d has not created its replicas within --timeout", pending.begin()->first));
      clients_.Sleep(Millis(100));
    }
  }

  // Removes from `paths` those that the broker accepts.
  absl::Status MoveLogsAt(int32_t id, std::map<PartitionName, std::string>* paths) {
    PartitionResults results;
    for (const auto& [name, path] : *paths) results[name];
    if (!options_.dry_run) {
      Q_ASSIGN_OR_RETURN(results, AlterLogDirs(clients_.At(id), *paths));
    }
    for (const auto& [name, status] : results) {
      const kafka::KafkaError error = kafka::ErrorFor(status);
      if (error == kafka::KafkaError::kReplicaNotAvailable) continue;
      const std::string move =
          absl::StrFormat("moving log directory to %s for replica %s with broker %d",
                          (*paths)[name], KafkaPartitionName(name), id);
      if (!status.ok())
        return kafka::KafkaStatus(error, absl::StrFormat("%s: %s", move, status.message()));
      PrintLine(Printable(absl::StrFormat("%s started %s ", Outcome(), move)));
      paths->erase(name);
    }
    return absl::OkStatus();
  }

  absl::Status SetThrottle(const char* kind, int64_t rate, const ConfigEdits& edits) {
    if (rate < 0) return absl::OkStatus();
    Q_RETURN_IF_ERROR(ChangeConfigs(clients_, edits, options_.dry_run));
    PrintLine(absl::StrFormat("The %s throttle limit %s set to %d B/s", kind,
                              options_.dry_run ? "would be" : "was", rate));
    return absl::OkStatus();
  }

  absl::Status ClearThrottles() {
    if (options_.preserve_throttles) return absl::OkStatus();
    Q_ASSIGN_OR_RETURN(const auto cluster, DescribeCluster(clients_, /*include_fenced=*/true));
    std::set<int32_t> ids;
    for (const auto& broker : cluster.brokers) ids.insert(broker.broker_id);
    const std::vector<std::string> topics = plan_.Topics();
    const char* const verb = options_.dry_run ? "Would clear" : "Clearing";
    PrintLine(absl::StrFormat("%s broker-level throttles on broker%s %s", verb, PluralS(ids.size()),
                              absl::StrJoin(ids, ",")));
    PrintLine(Printable(absl::StrFormat("%s topic-level throttles on topic%s %s", verb,
                                        PluralS(topics.size()), absl::StrJoin(topics, ","))));
    const absl::Status cleared =
        ChangeConfigs(clients_, NoThrottles(ids, topics), options_.dry_run);
    if (kafka::CarriedError(cleared) != kafka::KafkaError::kUnknownTopicOrPartition) return cleared;
    Q_RETURN_IF_ERROR(ChangeConfigs(clients_, NoThrottles(ids, now_.Topics()), options_.dry_run));
    return absl::NotFoundError(
        absl::StrFormat("a topic of the plan does not exist; the other throttles %s cleared",
                        options_.dry_run ? "would be" : "were"));
  }

  const char* Outcome() const { return options_.dry_run ? "Would have" : "Successfully"; }

  BrokerClients& clients_;
  const ReassignOptions& options_;
  OngoingMoves ongoing_;
  ReplicaLayout plan_;
  ReplicaLayout now_;  // of the plan's partitions
};

int RunReassign(const ReassignOptions& options) {
  constexpr char kWhat[] = "kafka-reassign-partitions";
  if (options.generate + options.execute + options.verify + options.cancel + options.list != 1) {
    return ReportUsage(
        kWhat, absl::InvalidArgumentError(
                   "give exactly one of --generate, --execute, --verify, --cancel and --list"));
  }
  return WithBrokers(options.client, kWhat, [&](BrokerClients& clients) {
    const absl::Status status = Reassigner(clients, options).Run();
    FlushOutput();
    return status.ok() ? +kExitDone : ReportError(kWhat, status);
  });
}

}  // namespace

void RegisterKafkaReassign(Command app) {
  const auto options = std::make_shared<ReassignOptions>();
  Command command =
      app.AddCommand("kafka-reassign-partitions",
                     "Reassign replicas by a JSON plan, with the flags and output of Kafka's tool");
  AddServerOptions(command, &options->client);
  const Option plan = command.Add("--reassignment-json-file", &options->plan_file,
                                  "The plan: JSON, or CSV with topic, partition and replicas");
  const Option generate =
      command.AddFlag("--generate", &options->generate, "Propose a plan").Excludes(plan);
  const Option execute =
      command.AddFlag("--execute", &options->execute, "Start the plan").Needs(plan);
  command
      .AddFlag("--verify", &options->verify,
               "Show the plan's progress, and clear the throttles once it is complete")
      .Needs(plan);
  command.AddFlag("--cancel", &options->cancel, "Cancel the plan and clear the throttles")
      .Needs(plan);
  command.AddFlag("--list", &options->list, "List the reassignments in progress").Excludes(plan);
  command.Get("--generate")
      .Needs(
          command.Add("--topics-to-move-json-file", &options->topics_file, "The topics to plan for")
              .Needs(generate));
  command.Get("--generate")
      .Needs(
          command.Add("--broker-list", &options->broker_list, "The target brokers, such as 1,2,3")
              .Needs(generate));
  command.AddFlag("--disable-rack-aware", &options->ignore_racks, "Plan without rack awareness")
      .Needs(generate);
  command.Add("--throttle", &options->throttle, "Bytes per second between brokers").Needs(execute);
  command
      .Add("--replica-alter-log-dirs-throttle", &options->log_dir_throttle,
           "Bytes per second between log directories")
      .Needs(execute);
  command
      .AddFlag("--additional", &options->additional,
               "Start it although other reassignments are in progress, or change the throttle")
      .Needs(execute);
  command
      .AddFlag("--disallow-replication-factor-change", &options->keep_factor,
               "Reject a change of the replication factor")
      .Needs(execute);
  command
      .AddFlag("--preserve-throttles", &options->preserve_throttles, "Do not clear the throttles")
      .Needs(plan)
      .Excludes(execute);
  command
      .Add("--timeout", &options->log_dir_timeout_ms,
           "Milliseconds to wait for a new replica, to set its log directory")
      .ShowDefault()
      .Needs(plan);
  command.AddFlag("--dry-run", &options->dry_run, "Only show what would change");
  command.OnRun([options] { return RunReassign(*options); });
}

}  // namespace quorate
