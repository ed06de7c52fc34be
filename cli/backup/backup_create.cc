// quorate backup create

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "admin/configs.h"
#include "backup/cluster_backup.h"
#include "backup/patience.h"
#include "backup/restore/differences.h"
#include "base/posix/posix_blocking_pool.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_file_system.h"
#include "base/posix/scheduling.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/backup/backup_commands.h"
#include "cli/backup/backup_location.h"
#include "cli/broker/move_text.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "cli/terminal/stop_signal.h"
#include "client/blocking/listener_hint.h"
#include "diagnosis/disk_findings.h"
#include "node/disk_report.h"

namespace quorate {
namespace {

struct BackupCreateOptions {
  BackupLocation target;
  ClientOptions client;
  KafkaLocation kafka;
  std::string rate = "unlimited";
  std::string key_file;
  bool is_full = false;
};

// The bootstrap server may fail during a long run.
ClusterAccess WithKnownBrokers(const ClusterAccess& access, const BrokerClients& clients) {
  std::string servers = access.servers();
  for (const auto& [id, address] : clients.brokers()) {
    if (address != access.servers()) servers += "," + address;
  }
  return access.At(servers);
}

// A restore compares them with its own.
void NoteSettings(BrokerClients& brokers, BackupWriter& writer) {
  const auto found = SettingsOfBrokers(brokers, SettingsToCollect())
                         .IgnoreGaps("a broker that is down serves no client");
  if (found.ok() && !found->empty()) writer.SetSettings(CommonSettings(*found));
}

class BackupCreation {
 public:
  explicit BackupCreation(const BackupCreateOptions& options)
      : options_(options), rate_(ParseSpeed(options.rate).value_or(0)) {}

  absl::Status Run() {
    CatchStopSignals();
    CatchHangup();
    if (!options_.target.is_s3())
      Q_RETURN_IF_ERROR(CheckOutsideKafka(options_.kafka, options_.target.url));
    BackupOptions settings{.clock = &clock_, .pool = &pool_, .is_full = options_.is_full};
    Q_ASSIGN_OR_RETURN(settings.credentials_key, ReadCredentialsKey(options_.key_file));
    // A chunk takes milliseconds, for which a broker on this machine would wait.
    if (rate_ > 0) settings.after_piece = YieldCore;
    Q_ASSIGN_OR_RETURN(const auto repository,
                       OpenTarget(options_.target, /*may_be_new=*/true, settings.after_piece));
    PosixFileSystem files;
    if (!options_.target.is_s3())
      settings.free_bytes = RealDiskSpace(ExistingAncestor(files, options_.target.url)).free_bytes;
    // Small fetches spread the load evenly.
    if (rate_ > 0)
      settings.fetch_bytes =
          static_cast<int32_t>(std::clamp<int64_t>(rate_ / 400, 16 << 10, settings.fetch_bytes));
    settings.on_throttled = [this, is_first = true]() mutable {
      if (std::exchange(is_first, false))
        SayOnStderr("warning: a quota throttles this backup; see: " +
                    Suggest(options_.client, Suggestion("quota list")));
    };
    settings.pace = [this](int64_t bytes) { return Pace(bytes); };
    Q_ASSIGN_OR_RETURN(const auto writer, BackupWriter::Open(repository.get(), settings));
    for (const std::string& warning : writer->warnings()) SayOnStderr("warning: " + warning);
    const absl::StatusOr<std::string> name =
        options_.kafka.directories.empty() ? CopyCluster(*writer) : CopyKafka(*writer);
    if (name.ok()) PrintResult(BackupIdOf(*name), *writer);
    if (!name.ok()) IgnoreError(writer->SaveProgress(), "the earlier progress stays");
    return name.status();
  }

 private:
  absl::Status Pace(int64_t bytes) {
    const MonoTime now = clock_.Now();
    if (rate_ > 0) due_ = std::max(due_, now - Millis(20)) + Micros(bytes * 1'000'000 / rate_);
    if (SleepUnlessInterrupted(due_ - now)) return absl::OkStatus();
    return absl::CancelledError(options_.kafka.directories.empty()
                                    ? "interrupted; run the command again to continue"
                                    : "interrupted");
  }

  absl::StatusOr<std::string> CopyKafka(BackupWriter& writer) const {
    KafkaLocation location = options_.kafka;
    location.is_interrupted = Interrupted;
    Q_ASSIGN_OR_RETURN(const RestoreSource source, OpenKafkaDirectories(location));
    for (const std::string& notice : source.metadata.notices) SayOnStderr("note: " + notice);
    return WriteBackupOf(source, &writer);
  }

  absl::Status Outpaced(int64_t backlog) const {
    return absl::UnavailableError(absl::StrFormat(
        "the backup is slower than retention, which deletes records before they are copied: about "
        "%s have been left for %d rounds. %s, or keep the records for longer while it runs",
        SizeText(backlog), Patience::kMaxRoundsWithoutGain,
        rate_ > 0 ? "Raise --rate above the rate at which producers write"
                  : "Use a faster target or network"));
  }

  absl::StatusOr<std::string> CopyCluster(BackupWriter& writer) {
    ClusterBackup backup(&writer);
    Patience patience(options_.target.timeout());
    absl::Status reported;
    ClientOptions client = options_.client;
    for (;; SleepUnlessInterrupted(ClusterBackup::kRetryPause)) {
      Q_RETURN_IF_ERROR(writer.Tick(0));

      const int64_t copied = writer.new_bytes();
      absl::StatusOr<BlockingBrokers> brokers = ConnectBrokers(client);
      if (brokers.ok()) {
        client.access = WithKnownBrokers(options_.client.access, *brokers);
        if (writer.settings().values.empty()) NoteSettings(*brokers, writer);
      }
      absl::StatusOr<std::string> name = brokers.ok() ? backup.Attempt(*brokers) : brokers.status();
      pause_us_ = backup.cut().pause_us();
      if (name.ok() && backup.is_falling_behind())
        SayOnStderr(std::string("warning: producers write faster than this backup copies") +
                    (rate_ > 0 ? "; raise --rate" : ""));
      if (name.ok() || !backup.MayRetry(name.status()) || HasListenerHint(name.status()))
        return name;
      const std::string cause(name.status().message());
      const bool goes_on =
          patience.Allows(clock_.Now(), brokers.ok() ? backup.backlog() : std::nullopt,
                          writer.new_bytes() > copied);
      if (!goes_on && patience.is_outpaced() && backup.was_overtaken())
        return Outpaced(backup.backlog().value_or(0));
      if (!goes_on)
        return absl::UnavailableError(absl::StrFormat(
            "%s\nGave up after %s; the next run continues this one. To find the cause: %s", cause,
            options_.target.timeout_text, Suggest(options_.client, Suggestion("why"))));
      if (std::exchange(reported, name.status()) != name.status())
        SayOnStderr("retrying: " + Printable(cause));
    }
  }

  void PrintResult(const std::string& id, const BackupWriter& writer) const {
    const pb::BackupManifest& manifest = writer.manifest();
    if (options_.client.json()) {
      return PrintJson(nlohmann::json{{"schema", "quorate.backup.create/1"},
                                      {"id", id},
                                      {"time_ms", manifest.time_ms()},
                                      {"partitions", manifest.partitions_size()},
                                      {"bytes", RecordBytes(manifest)},
                                      {"new_bytes", writer.new_bytes()},
                                      {"pause_us", pause_us_}});
    }
    PrintLine(absl::StrFormat("Created backup %s: %s, %s, %s copied", id,
                              Counted(manifest.partitions_size(), "partition"),
                              SizeText(RecordBytes(manifest)), SizeText(writer.new_bytes())));
  }

  const BackupCreateOptions& options_;
  const int64_t rate_;  // bytes per second; 0: unlimited
  const PosixClock clock_;
  PosixBlockingPool pool_{JobGroup::kMaxRunning, "backup", PosixBlockingPool::Priority::kLow};
  MonoTime due_;  // of the next piece
  int64_t pause_us_ = 0;
};

}  // namespace

void RegisterBackupCreate(Command backup) {
  auto options = std::make_shared<BackupCreateOptions>();
  Command create =
      backup.AddCommand("create", "Back up a running cluster, copying only what the target lacks");
  AddTargetOptions(create, &options->target);
  AddClientOptions(create, &options->client);
  create.Add("--rate", &options->rate, "Copy at most this much per second, such as 50MB")
      .Check({"", [](const std::string& text) -> std::string {
                return ParseSpeed(text) ? "" : "expected a rate such as 50MB";
              }});
  create.AddFlag("--full", &options->is_full,
                 "Copy everything again, relying on no earlier backup");
  create.Add("--credentials-key", &options->key_file,
             "Include the SCRAM credentials, encrypted with the key in this file");
  AddKafkaSourceOptions(create, &options->kafka).Excludes(create.Get("--bootstrap-server"));
  create.OnRun([options] {
    const absl::Status status = BackupCreation(*options).Run();
    return status.ok() ? +kExitDone : ReportBackupError("backup not created", status);
  });
  create.Footer(
      "An interrupted run continues when it is repeated.\n"
      "Examples:\n"
      "  quorate backup create /backups/production --rate 50MB\n"
      "  quorate backup create s3://backups/production --region eu-west-1");
}

}  // namespace quorate
