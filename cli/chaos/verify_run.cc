// quorate chaos verify: one run, from the checks of the cluster to the cleanup.
#include <chrono>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "admin/deleted_topics.h"
#include "admin/group_changes.h"
#include "base/json_parse.h"
#include "base/posix/posix_file_system.h"
#include "base/posix/posix_random.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "chaos/verify/probe_topics.h"
#include "chaos/verify/recorded_plan.h"
#include "chaos/verify/verify_json.h"
#include "cli/chaos/cluster_changes.h"
#include "cli/chaos/conclusion_output.h"
#include "cli/chaos/maintenance_command.h"
#include "cli/chaos/probe_session.h"
#include "cli/chaos/stop_requests.h"
#include "cli/chaos/verify_options.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"

namespace quorate {
namespace {

// The last broker's return may still move leaders.
constexpr Micros kAfterCommand = std::chrono::seconds(2);
// A command need not wait for the last broker that it has started.
constexpr Micros kReturnTimeout = std::chrono::seconds(30);
// Ctrl-C has also reached the command, which usually ends at once.
constexpr Micros kCommandGrace = std::chrono::seconds(3);
constexpr size_t kMostGapRows = 100;
constexpr size_t kMostViolationLines = 20;

// Thread-compatible; calls BLOCK.
class VerifyRun {
 public:
  explicit VerifyRun(const VerifyOptions& options)
      : options_(options),
        client_(options.cluster.client),
        name_(absl::StrFormat("%s-%08x", options.prefix, PosixRandom().Next() >> 32)) {
    if (!options.command.empty()) command_.emplace(options.command);
  }

  int Run() {
    absl::Status status = CheckLocally();
    if (!status.ok()) return Fail(status);
    CountStopRequests();
    absl::StatusOr<verify::Observation> observation = Observe();
    if (absl::IsCancelled(observation.status())) {
      observation = verify::Observation{};
      observation->time = {clock_.Now(), clock_.WallNow()};
      observation->end = observation->time.begin;
      observation->undecided.emplace_back("it was interrupted before the test began");
      CleanUp();
      return Report(verify::Conclude(*std::move(observation)));
    }
    if (!observation.ok()) {
      CleanUp();
      for (const std::string& line : Leftovers()) SayOnStderr(line);
      return Fail(observation.status());
    }
    MetadataAddress place = options_.cluster;
    place.client.access = reachable_;
    if (StopRequests() < 2) AddMetadataOffsets(place, &*observation);
    const verify::Conclusion conclusion =
        verify::ConcludeMaintenance(*std::move(observation), options_.expected);
    keeps_evidence_ = std::ranges::any_of(
        conclusion.observation.violations.kept(),
        [](const auto& one) { return one.kind < verify::Violation::Kind::kLongGap; });
    if (!keeps_evidence_) CleanUp();
    return Report(conclusion);
  }

 private:
  int Fail(const absl::Status& why) const {
    ReportError("the test could not run", why, hint_);
    return kExitFailed;
  }

  // What can be wrong shows before the cluster is touched.
  absl::Status CheckLocally() {
    if (command_.has_value()) Q_RETURN_IF_ERROR(command_->Find());
    ReportOptions report = options_.report;
    Q_RETURN_IF_ERROR(report.Check());
    return options_.record.empty() ? absl::OkStatus()
                                   : PosixFileSystem().WriteFileAtomically(
                                         options_.record, "# Nothing was recorded.\n");
  }

  absl::StatusOr<verify::ProbeOptions> Prepare() {
    verify::ProbeOptions probe{.name = name_,
                               .bootstrap = {},
                               .partitions = {},
                               .transaction_partitions = {},
                               .acks = static_cast<int16_t>(options_.acks == "1" ? 1 : -1),
                               .rate = options_.rate,
                               .max_gap = options_.expected.max_gap,
                               .excluded = options_.excluded};
    Q_ASSIGN_OR_RETURN(BlockingBrokers brokers, ConnectBrokers(client_));
    Q_ASSIGN_OR_RETURN(probe.bootstrap, ParseServers(client_.access.servers()));
    for (const int32_t id : options_.expected.removed_brokers) {
      if (!brokers.brokers().contains(id))
        return absl::InvalidArgumentError(
            absl::StrFormat("--expect-removal: broker %d is not up", id));
    }
    Q_RETURN_IF_ERROR(changes_.Begin(brokers));
    const absl::Status prepared =
        verify::PrepareTopics(brokers, {name_, options_.like, options_.topic}, &topics_);
    if (kafka::CarriedError(prepared) == kafka::KafkaError::kTopicAuthorizationFailed &&
        options_.topic.empty() && topics_.created.empty()) {
      hint_ =
          "quorate help chaos verify   # --prefix chooses other names, --topic an existing topic";
    }
    Q_RETURN_IF_ERROR(prepared);
    probe.is_kafka = brokers.is_kafka();
    probe.partitions = topics_.partitions;
    probe.transaction_partitions = topics_.transaction_partitions;
    SayOnStderr(Printable(absl::StrFormat("Testing %s with the topic %s: %s, acks=%s",
                                          Counted(std::ssize(brokers.brokers()), "broker"),
                                          probe.partitions.front().topic, topics_.settings,
                                          probe.acks == 1 ? "1" : "all")));
    for (const std::string& what : topics_.not_checked) SayOnStderr("Skipping " + Printable(what));
    if (!topics_.short_retention.empty()) {
      SayOnStderr("warning: the test is inconclusive if " + Printable(topics_.short_retention) +
                  " deletes records before it ends");
    }
    if (!topics_.may_delete) SayOnStderr("note: this user may not delete the test's topics");
    return probe;
  }

  absl::StatusOr<verify::Observation> Observe() {
    Q_ASSIGN_OR_RETURN(const sim::WorkloadAccess access, DirectAccess(client_.access.security()));
    Q_ASSIGN_OR_RETURN(const verify::ProbeOptions probe, Prepare());
    ProbeSession session(probe, access);
    absl::Status status = session.Start();
    if (status.ok()) status = Watch(session);
    absl::StatusOr<verify::Observation> observation = absl::UnknownError("");
    observation = status.ok() ? absl::StatusOr<verify::Observation>(session.Finish()) : status;
    groups_ = session.Groups();
    if (const std::vector<Endpoint> up = session.Brokers(); !up.empty())
      reachable_ = client_.access.At(ListOf(up) + "," + client_.access.servers());
    if (!observation.ok()) return observation;
    std::ranges::copy(topics_.not_checked, std::back_inserter(observation->not_checked));
    if (StopRequests() < 2) {
      changes_.Judge(reachable_, &*observation);
    } else {
      observation->undecided.emplace_back("it was interrupted before it had compared the cluster");
    }
    if (topics_.may_hide_topics)
      observation->not_checked.emplace_back("any topics that this user may not describe");
    if (!options_.excluded.empty())
      observation->not_checked.push_back("the topics and groups " +
                                         absl::StrJoin(options_.excluded, ", "));
    observation->not_checked.emplace_back(
        "your applications, which may use other listeners, users and settings than this test");
    if (!command_.has_value()) return observation;
    if (!has_command_ended_) {
      observation->undecided.push_back(
          command_->Poll() ? "it was interrupted before the command had ended"
                           : absl::StrFormat("it was interrupted, and the command is still running "
                                             "as process %d",
                                             command_->pid()));
    } else if (command_->exit_code() != 0) {
      observation->undecided.push_back(absl::StrFormat("the command failed with exit code %d",
                                                       command_->exit_code().value_or(0)));
    }
    return observation;
  }

  absl::Status Watch(ProbeSession& session) {
    const auto is_stopped = [] { return StopRequests() > 0; };
    MonoTime end = options_.minutes > 0
                       ? clock_.Now() + Micros(static_cast<int64_t>(options_.minutes * 60e6))
                       : MonoTime::Max();
    if (command_.has_value()) {
      SayOnStderr("Running " + Printable(ShellWord(options_.command.front())));
      Q_RETURN_IF_ERROR(command_->Start(/*keeps_stdout=*/!client_.json()));
      session.Watch([&] { return command_->Poll() || is_stopped(); });
      // It may handle Ctrl-C, and exit with 0 halfway.
      has_command_ended_ = !is_stopped();
      const MonoTime grace = clock_.Now() + kCommandGrace;
      session.Watch([&] { return command_->Poll() || clock_.Now() >= grace; });
      const bool goes_on = options_.minutes > 0 && command_->exit_code() == 0;
      end = std::max(goes_on ? end : MonoTime(), clock_.Now() + kAfterCommand);
    } else {
      SayOnStderr("Start the maintenance now. Ctrl-C ends the test and prints the verdict.");
    }
    session.Watch([&] { return is_stopped() || clock_.Now() >= end; });
    const auto is_over = [&] {
      return is_stopped() || session.AreBack(options_.expected.removed_brokers);
    };
    if (!is_over()) SayOnStderr("Waiting up to 30 s for all brokers to be back and in sync");
    end = clock_.Now() + kReturnTimeout;
    session.Watch([&] { return is_over() || clock_.Now() >= end; });
    return absl::OkStatus();
  }

  void CleanUp() {
    if (groups_.empty() && topics_.created.empty()) return;
    absl::StatusOr<BlockingBrokers> brokers =
        BlockingBrokers::Connect(reachable_, client_.timeout_ms);
    absl::Status deleted = brokers.status();
    // Without the ACL, or without a coordinator, the other groups would fail too.
    while (brokers.ok() && !groups_.empty()) {
      const absl::Status status = DeleteGroup(*brokers, groups_.back());
      if (!status.ok() && kafka::CarriedError(status) != kafka::KafkaError::kGroupIdNotFound) break;
      groups_.pop_back();
    }
    if (brokers.ok())
      deleted = DeleteTopics(*brokers, topics_.created, /*permanently=*/true).status();
    if (deleted.ok() || kafka::CarriedError(deleted) == kafka::KafkaError::kUnknownTopicOrPartition)
      topics_.created.clear();
    if (!topics_.created.empty())
      SayOnStderr("note: the test's topics were not deleted: " +
                  Printable(std::string(deleted.message())));
  }

  std::vector<std::string> Leftovers() const {
    const char* const label = keeps_evidence_ ? "kept as evidence; to delete it: " : "to delete: ";
    std::vector<std::string> lines;
    lines.reserve(groups_.size() + topics_.created.size());
    // A group may vanish with the topic of its offsets.
    for (const std::string& group : groups_)
      lines.push_back(label + Suggest(client_, Suggestion("group delete {group} --yes", group)));
    for (const std::string& topic : topics_.created)
      lines.push_back(label + Suggest(client_, Suggestion("topic delete {topic} --yes", topic)));
    return lines;
  }

  // A command that shows the violation; empty if there is none.
  std::string CheckFor(const verify::Violation& violation) const {
    const verify::PartitionName& partition = violation.partition;
    if (!violation.group.empty())
      return Suggest(client_, Suggestion("group describe {group}", violation.group));
    if (partition.topic.empty()) return "";
    if (violation.kind > verify::Violation::Kind::kLongGap)
      return Suggest(client_, Suggestion("topic describe {topic}", partition.topic));
    // The log may now end before the offset of a lost record.
    const Suggestion read("consume {topic} --partition {n} --from-beginning --exit-at-end",
                          partition.topic, partition.index);
    const bool is_transaction = violation.kind == verify::Violation::Kind::kBrokenTransaction;
    const std::string value = absl::StrFormat(
        "%s %d of %s", is_transaction ? "transaction" : "record", violation.first_number, name_);
    const bool needs_neighbours = violation.kind == verify::Violation::Kind::kReordered;
    return absl::StrFormat("%s%s | grep %s -xF %s", Suggest(client_, read),
                           is_transaction ? " --isolation-level read_committed" : "",
                           needs_neighbours ? "-C1" : "-c", ShellWord(value));
  }

  void PrintTable(const verify::Conclusion& conclusion) const {
    const verify::Observation& seen = conclusion.observation;
    if (seen.figures.written > 0) PrintGaps(conclusion, kMostGapRows);
    const std::vector<verify::Violation>& violations = seen.violations.kept();
    for (size_t i = 0; i < std::min(violations.size(), kMostViolationLines); ++i) {
      PrintLine(absl::StrFormat("violation: %s: %s", verify::KindName(violations[i].kind),
                                Printable(violations[i].text)));
      if (const std::string check = CheckFor(violations[i]); !check.empty())
        PrintLine("  check    " + check);
    }
    if (violations.size() > kMostViolationLines) PrintLine("--report and -o json list more.");
    if (!seen.outages.empty()) PrintLine("--exclude names the topics that may have outages.");
    std::vector<std::string> counts;
    for (const verify::Violation::Kind kind : seen.checked)
      counts.push_back(
          absl::StrFormat("%d %s", seen.violations.CountOf(kind), verify::WordsFor(kind).counted));
    if (!counts.empty()) PrintLine("checked: " + absl::StrJoin(counts, ", "));
    for (const std::string& note : conclusion.Notes()) PrintLine("note: " + note);
    for (const std::string& line : Leftovers()) PrintLine(line);
    PrintDoubts(seen);
    SetLastLine(LastLineTo::kStdout, chaos::ResultLine(conclusion.outcome, conclusion.Summary()));
  }

  void PrintAsJson(const verify::Conclusion& conclusion) const {
    nlohmann::json all =
        ParseOwnJson(options_.report.WithOrigin(verify::ConclusionJson(conclusion)));
    const std::vector<verify::Violation>& violations = conclusion.observation.violations.kept();
    for (size_t i = 0; i < violations.size(); ++i) {
      const std::string check = CheckFor(violations[i]);
      all["violations"][i]["check"] = check.empty() ? nlohmann::json() : nlohmann::json(check);
    }
    all["name"] = name_;
    all["kept_topics"] = topics_.created;
    all["kept_groups"] = groups_;
    all["command_exit_code"] = nullptr;
    if (command_.has_value() && command_->exit_code())
      all["command_exit_code"] = *command_->exit_code();
    PrintJson(all);
  }

  int Report(const verify::Conclusion& conclusion) const {
    client_.json() ? PrintAsJson(conclusion) : PrintTable(conclusion);
    absl::Status written = WriteReports(options_.report, conclusion);
    if (!options_.record.empty()) {
      written.Update(PosixFileSystem().WriteFileAtomically(
          options_.record, verify::RecordedPlan(conclusion.observation)));
    }
    const int code = ExitCodeOf(conclusion.outcome);
    if (written.ok()) return code;
    ReportError("a report was not written", written);
    return code == kExitDone ? kExitFailed : code;
  }

  const VerifyOptions& options_;
  const ClientOptions& client_;
  const PosixClock clock_;
  const std::string name_;
  std::optional<MaintenanceCommand> command_;
  bool has_command_ended_ = false;  // while it was watched
  ClusterChanges changes_{options_};
  verify::ProbeTopics topics_;
  std::vector<std::string> groups_;
  ClusterAccess reachable_ = client_.access;  // The bootstrap servers may have left.
  bool keeps_evidence_ = false;
  std::string hint_;
};

}  // namespace

int RunVerify(const VerifyOptions& options) { return VerifyRun(options).Run(); }

}  // namespace quorate
