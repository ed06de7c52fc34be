// The command lines of quorate why and quorate doctor.
#include "cli/why/why_command.h"

#include <memory>
#include <utility>

#include "cli/shared/offset_goal.h"
#include "cli/terminal/terminal.h"
#include "cli/why/cluster_approach.h"
#include "cli/why/why.h"
#include "cli/why/why_no_controller.h"
#include "client/blocking/admin_client.h"
#include "diagnosis/commit_rhythm.h"
#include "metadata/config/config_text.h"

namespace quorate {
namespace {

void AddWatchOption(Command command, WhyOptions* options) {
  command.Add(
      "--watch", &options->watch_text,
      "If some seconds cannot tell whether a group is stalled, watch it until that is clear, "
      "for this long at most: 90s, 5m");
}

absl::Status ParseWatch(WhyOptions* options) {
  if (options->watch_text.empty()) return absl::OkStatus();
  if (!options->place.directory.empty())
    return absl::InvalidArgumentError("--watch needs a running cluster: omit the directory");
  const absl::StatusOr<WallMillis> span = ParseSpan(options->watch_text);
  if (!span.ok() || *span > kMaxWatchMs)
    return absl::InvalidArgumentError(
        "--watch takes a duration of at most a day, such as 90s or 5m");
  options->watch = *span;
  return absl::OkStatus();
}

int WhyAnything(const WhyOptions& options) { return WhyCluster(options, {}); }

int RunAtBrokers(WhyOptions options, int (*run)(const WhyOptions&)) {
  if (const absl::Status parsed = ParseWatch(&options); !parsed.ok())
    return ReportUsage("why", parsed);
  if (options.place.directory.empty() && options.place.controllers.empty()) {
    if (WhyFindings silent = UnresponsiveServers(options.place.client); !silent.empty())
      return Conclude(options, std::move(silent), {}, {"brokers and topics"}, "");
  }
  const absl::Status found = FindBrokersOfControllers(&options.place);
  if (found.ok()) return run(options);
  const ClientOptions& client = options.place.client;
  const auto any =
      AdminClient::Connect(client.access.AtUnknown(options.place.controllers), kQuickMs);
  if (!absl::IsUnavailable(found) || !any.ok() || !(*any)->IsKafka().value_or(false)) {
    if (options.node_findings.empty()) return ReportError("cluster not asked", found);
    return Conclude(options, {}, {}, {"the controllers: " + std::string(found.message())}, "");
  }
  const std::string error(found.message());
  WhyFindings findings = WhyNoKafkaController({.addresses = SplitList(options.place.controllers),
                                               .access = client.access,
                                               .cluster_id = options.cluster_id},
                                              error);
  if (findings.empty()) findings.push_back({Problem::kNoController, {}, {{"error", error}}});
  return Conclude(options, std::move(findings), {}, {"brokers and topics"}, "");
}

// `all`: those of `why` itself, where a directory stands.
Command AddWhyCommand(Command why, const std::shared_ptr<WhyOptions>& all, const std::string& name,
                      const std::string& sentence, const std::string& subject,
                      int (*run)(const WhyOptions&)) {
  auto options = std::make_shared<WhyOptions>();
  Command command = why.AddCommand(name, sentence);
  AddServerOptions(command, &options->place.client);
  AddControllerOption(command, &options->place);
  AddTableOutput(command, &options->output);
  if (!subject.empty()) {
    command.Add(name + ",--" + name, &options->subject, subject).Required();
    AddWatchOption(command, options.get());
  }
  command.OnRun([options, all, run] {
    options->place.directory = all->place.directory;
    if (options->watch_text.empty()) options->watch_text = all->watch_text;
    return RunAtBrokers(*options, run);
  });
  return command;
}

}  // namespace

void RegisterWhyCommand(Command app) {
  auto options = std::make_shared<WhyOptions>();
  Command why = app.AddCommand(
      "why", "Troubleshoot the cluster: what is wrong, since when, and how to fix it");
  AddMetadataAddress(why, &options->place);
  AddTableOutput(why, &options->output);
  AddWatchOption(why, options.get());
  AddWhyCommand(why, options, "topic",
                "Explain why a topic, or one of its partitions, cannot be written or read",
                "orders, or orders/3", WhyTopic);
  AddWhyCommand(why, options, "group",
                "Explain why a consumer group lags or stalls; observes it for a few seconds",
                "The group.id of the consumers", WhyOneGroup);
  AddWhyCommand(why, options, "client",
                "Show which brokers rejected a client's requests, and how to fix it",
                "The client.id, host or user of the client", WhyOneClient);
  AddWhyCommand(why, options, "disk",
                "Show what uses the disk space of each broker and how fast it grows", "", WhyDisk);
  auto config_file = std::make_shared<std::string>();
  why.Add("-c,--config", config_file.get(),
          "Check the node with this server.properties, and ask its controllers first; use it if a "
          "node does not start");
  why.OnRun([options, config_file] {
    if (config_file->empty()) return RunAtBrokers(*options, WhyAnything);
    if (ExamineNode(*config_file, options.get())) return RunAtBrokers(*options, WhyAnything);
    const absl::Status parsed = ParseWatch(options.get());
    return parsed.ok() ? WhyWithControllers(*options, *config_file) : ReportUsage("why", parsed);
  });
  why.Footer(
      "Each finding is critical (clients are affected), a warning (they will be after one more\n"
      "failure, or in time), a note (it may be intended) or resolved.\n"
      "Examples:\n  quorate why\n  quorate why topic orders/3\n  quorate why group billing\n"
      "  quorate why client shop");
}

void RegisterDoctorCommand(Command app) {
  auto options = std::make_shared<WhyOptions>();
  Command doctor = app.AddCommand(
      "doctor", "Check for problems, and for risks such as clocks, disks and too few replicas");
  AddServerOptions(doctor, &options->place.client);
  AddControllerOption(doctor, &options->place);
  AddTableOutput(doctor, &options->output);
  AddWatchOption(doctor, options.get());
  options->is_doctor = true;
  doctor.OnRun([options] { return RunAtBrokers(*options, WhyAnything); });
  doctor.Footer(
      "Exit code: 0 no findings, 4 findings, 5 something could not be checked.\n"
      "Examples:\n"
      "  quorate doctor\n"
      "  quorate doctor --bootstrap-server kafka-1:9092 -o json");
}

}  // namespace quorate
