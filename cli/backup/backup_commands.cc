// quorate backup list, show, verify, prune

#include "cli/backup/backup_commands.h"

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "backup/job_group.h"
#include "backup/manifest.h"
#include "backup/prune.h"
#include "backup/verify.h"
#include "base/posix/posix_blocking_pool.h"
#include "base/posix/posix_clock.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/backup/backup_location.h"
#include "cli/shared/offset_goal.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/terminal/terminal.h"
#include "diagnosis/disk_findings.h"
#include "history/moment.h"
#include "metadata/internal_topics.h"

namespace quorate {
namespace {

using nlohmann::json;

struct TargetCommandOptions {
  BackupLocation target;
  std::string output = "table";
  std::string id;
  std::string max_age;
  std::string keep_within;
  int keep = 1;
  bool is_quick = false;
  bool dry_run = false;
  bool allows_incomplete = false;
};

json BackupAsJson(const std::string& name, const pb::BackupManifest& manifest) {
  return {{"id", BackupIdOf(name)},
          {"time_ms", manifest.time_ms()},
          {"cluster_id", manifest.cluster_id()},
          {"partitions", manifest.partitions_size()},
          {"bytes", RecordBytes(manifest)},
          {"has_credentials", !manifest.sealed_credentials().empty()},
          {"from_kafka", manifest.is_from_kafka()}};
}

std::string FullBackupCommand(const BackupLocation& target) {
  return Suggestion("backup create {target} --full", target.url).text() + target.FlagsToRepeat();
}

absl::StatusOr<int> ListBackups(const BackupRepository& repository,
                                const TargetCommandOptions& options) {
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, repository.Names());
  json backups = json::array();
  std::vector<std::vector<std::string>> rows;
  std::vector<std::string> problems;
  WallMillis newest = 0;
  for (const std::string& name : names) {
    const auto manifest = repository.Read(name);
    if (absl::IsNotFound(manifest.status())) continue;  // pruned meanwhile
    if (absl::IsDataLoss(manifest.status())) {
      problems.emplace_back(manifest.status().message());
      continue;
    }
    Q_RETURN_IF_ERROR(manifest.status());
    newest = manifest->time_ms();
    backups.push_back(BackupAsJson(name, *manifest));
    rows.push_back({BackupIdOf(name), TimeText(newest), std::to_string(manifest->partitions_size()),
                    SizeText(RecordBytes(*manifest)),
                    manifest->sealed_credentials().empty() ? "no" : "yes"});
  }
  if (!options.max_age.empty() &&
      (rows.empty() || PosixClock().WallNow() - newest > *ParseSpan(options.max_age)))
    problems.push_back("no backup is younger than " + options.max_age +
                       "; check the job that creates them");
  if (options.output == "json") {
    PrintJson(
        json{{"schema", "quorate.backup.list/1"}, {"backups", backups}, {"problems", problems}});
  } else {
    PrintTable({"BACKUP", "TIME", "PARTITIONS", "SIZE", "CREDENTIALS"}, rows);
  }
  FlushOutput();
  for (const std::string& problem : problems) SayOnStderr("error: " + problem);
  return problems.empty() ? kExitDone : kExitProblemsFound;
}

absl::StatusOr<int> ShowBackup(const BackupRepository& repository,
                               const TargetCommandOptions& options) {
  Q_ASSIGN_OR_RETURN(const std::string name, repository.Find(options.id));
  Q_ASSIGN_OR_RETURN(pb::BackupManifest manifest, repository.Read(name));
  std::ranges::sort(*manifest.mutable_partitions(), {}, [](const auto& one) {
    return std::pair(std::string_view(one.topic()), one.partition());
  });
  json out = BackupAsJson(name, manifest);
  out["schema"] = "quorate.backup.show/1";
  out["users"] = std::vector(manifest.users().begin(), manifest.users().end());
  out["logs"] = json::array();
  std::vector<std::vector<std::string>> rows;
  for (const pb::BackupPartition& one : manifest.partitions()) {
    out["logs"].push_back({{"topic", one.topic()},
                           {"partition", one.partition()},
                           {"start_offset", one.log_start()},
                           {"end_offset", one.end()},
                           {"bytes", one.size_bytes()},
                           {"chunks", one.chunks_size()}});
    if (one.end() > 0 || !IsInternalTopic(one.topic()))
      rows.push_back({one.topic(), std::to_string(one.partition()), std::to_string(one.log_start()),
                      std::to_string(one.end()), SizeText(one.size_bytes())});
  }
  if (options.output == "json") {
    PrintJson(std::move(out));
    return kExitDone;
  }
  PrintLine(absl::StrFormat("Backup %s of %scluster %s at %s: %s, %s", BackupIdOf(name),
                            manifest.is_from_kafka() ? "Apache Kafka " : "",
                            Printable(manifest.cluster_id()), TimeText(manifest.time_ms()),
                            Counted(manifest.partitions_size(), "partition"),
                            SizeText(RecordBytes(manifest))));
  if (!manifest.users().empty())
    PrintLine(absl::StrFormat("Users, %s credentials: %s",
                              manifest.sealed_credentials().empty() ? "without" : "with",
                              Printable(absl::StrJoin(manifest.users(), ", "))));
  PrintTable({"TOPIC", "PARTITION", "START", "END", "SIZE"}, rows);
  return kExitDone;
}

absl::StatusOr<int> VerifyTarget(const BackupRepository& repository,
                                 const TargetCommandOptions& options) {
  Q_ASSIGN_OR_RETURN(const std::string chosen, repository.Find(options.id));
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> names,
                     options.id.empty() ? repository.Names() : std::vector{chosen});
  PosixBlockingPool pool(JobGroup::kMaxRunning, "verify");
  Q_ASSIGN_OR_RETURN(const VerifyResult result,
                     VerifyBackups(repository, names, options.is_quick, &pool));
  json problems = json::array();
  for (const BackupProblem& one : result.problems) {
    problems.push_back({{"object", one.object}, {"cause", one.cause}, {"backups", one.backups}});
    if (!one.partition.empty())
      problems.back().update({{"partition", one.partition},
                              {"first_offset", one.first_offset},
                              {"last_offset", one.last_offset}});
    if (options.output != "json") PrintLine(one.Text());
  }
  if (options.output == "json") {
    PrintJson(json{{"schema", "quorate.backup.verify/1"},
                   {"backups", names.size()},
                   {"chunks", result.chunks},
                   {"bytes", result.bytes},
                   {"quick", options.is_quick},
                   {"problems", problems}});
  } else {
    PrintLine(absl::StrFormat("Checked %s%s, %s, %s: %s", options.is_quick ? "the sizes of " : "",
                              Counted(std::ssize(names), "backup"), Counted(result.chunks, "chunk"),
                              SizeText(result.bytes), Counted(std::ssize(problems), "problem")));
    if (!problems.empty())
      PrintLine("For a backup that relies on no earlier upload: " +
                FullBackupCommand(options.target));
  }
  return problems.empty() ? kExitDone : kExitProblemsFound;
}

absl::StatusOr<int> PruneTarget(const BackupRepository& repository,
                                const TargetCommandOptions& options) {
  CatchStopSignals();
  CatchHangup();
  PosixBlockingPool pool(JobGroup::kMaxRunning, "prune");
  PruneOptions rules{.keep = options.keep,
                     .keeps_complete = !options.allows_incomplete,
                     .dry_run = options.dry_run,
                     .pool = &pool,
                     .is_interrupted = Interrupted};
  if (!options.keep_within.empty())
    rules.keep_since = PosixClock().WallNow() - *ParseSpan(options.keep_within);
  Q_ASSIGN_OR_RETURN(const PruneResult result, PruneBackups(repository, rules));
  if (options.output == "json") {
    PrintJson(json{{"schema", "quorate.backup.prune/1"},
                   {"dry_run", options.dry_run},
                   {"deleted", result.deleted},
                   {"kept", result.kept},
                   {"last_complete", result.last_complete},
                   {"chunks", result.chunks},
                   {"bytes", result.bytes},
                   {"with_deleted_records", result.with_deleted_records}});
    return kExitDone;
  }
  PrintLine(absl::StrFormat(
      "%s %s and %s (%s), keeping %s", options.dry_run ? "Would delete" : "Deleted",
      Counted(std::ssize(result.deleted), "backup"), Counted(result.chunks, "chunk"),
      SizeText(result.bytes), Counted(result.kept, "backup")));
  for (const std::string& id : result.deleted) PrintLine("  " + id);
  for (const auto& [id, partition] : result.last_complete) {
    PrintLine(absl::StrFormat(
        "Backup %s stays, because the cluster was restored without its records of %s. "
        "--allow-incomplete deletes it.",
        id, partition));
  }
  if (result.has_unfinished_run)
    PrintLine("The chunks of an unfinished backup stay until a later one has finished.");
  if (result.with_deleted_records.empty()) return kExitDone;
  PrintLine(absl::StrFormat(
      "The newest backup may still hold deleted or compacted records of %s, such as %s. To erase "
      "them, take a full backup and prune all earlier ones: %s",
      Counted(std::ssize(result.with_deleted_records), "partition"),
      result.with_deleted_records.front(), FullBackupCommand(options.target)));
  return kExitDone;
}

}  // namespace

void RegisterBackupCommands(Command app) {
  Command backup = app.AddCommand("backup", "Create, inspect and prune backups");
  backup.Footer("To restore one, use --from of `quorate format` or `quorate cluster up`.");
  RegisterBackupCreate(backup);
  auto options = std::make_shared<TargetCommandOptions>();
  const auto add = [&](const char* name, const char* sentence, const char* failure, auto* action) {
    Command command = backup.AddCommand(name, sentence);
    AddTargetOptions(command, &options->target);
    AddTableOutput(command, &options->output);
    command.OnRun([=] {
      const auto repository = OpenTarget(options->target);
      const absl::StatusOr<int> exit_code =
          repository.ok() ? action(**repository, *options) : repository.status();
      return exit_code.ok() ? *exit_code : ReportBackupError(failure, exit_code.status());
    });
    return command;
  };

  Command list =
      add("list", "List the backups in a target, oldest first", "backups not listed", ListBackups);
  list.Add("--max-age", &options->max_age, "Fail if the newest backup is older, such as 26h")
      .Check(DurationCheck());
  list.Footer(
      "Exit code 4: the newest backup is too old, or a manifest is corrupt.\n"
      "Example:\n  quorate backup list /backups/production --max-age 26h");

  Command show =
      add("show", "Show the partitions and offsets of a backup", "backup not shown", ShowBackup);
  show.Add("backup,--backup", &options->id, "Its id, or the beginning of it (default: the newest)");
  show.Footer("Example:\n  quorate backup show /backups/production -o json");

  Command verify = add("verify", "Check that backups are complete and undamaged",
                       "backups not verified", VerifyTarget);
  verify.Add("backup,--backup", &options->id, "Only the backup with this id (default: all)");
  verify.AddFlag("--quick", &options->is_quick, "Check only the names and sizes of chunks");
  verify.Footer(
      "Exit code 4: an object is missing or corrupt.\n"
      "Example:\n  quorate backup verify /backups/production");

  Command prune = add("prune", "Delete old backups, and the chunks that only they need",
                      "backups not pruned", PruneTarget);
  const Option keep = prune.Add("--keep", &options->keep, "Keep this many of the newest backups")
                          .Between(1, INT32_MAX);
  prune.Add("--keep-within", &options->keep_within, "Keep all backups up to this age, such as 30d")
      .Check(DurationCheck());
  prune.AddFlag("--allow-incomplete", &options->allows_incomplete,
                "After a restore with --topic, let the last complete backup be deleted too");
  prune.AddFlag("--dry-run", &options->dry_run, "Only show what would be deleted");
  prune.BeforeRun([options, keep] {
    if (keep.given() || !options->keep_within.empty()) return +kExitDone;
    return ReportUsage("backups not pruned",
                       absl::InvalidArgumentError("give --keep, --keep-within or both"));
  });
  prune.Footer(
      "A backup stays if either rule keeps it. The newest one always stays.\n"
      "Example:\n  quorate backup prune /backups/production --keep 7 --keep-within 30d");
}

}  // namespace quorate
