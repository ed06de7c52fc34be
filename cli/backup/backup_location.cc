#include "cli/backup/backup_location.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "backup/store/directory_store.h"
#include "backup/store/s3_store.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_file_system.h"
#include "base/posix/posix_random.h"
#include "base/posix/record_lock.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/shared/offset_goal.h"
#include "cli/terminal/output.h"
#include "cli/terminal/stop_signal.h"
#include "cli/terminal/terminal.h"
#include "cli/terminal/text_file.h"
#include "client/blocking/aws/credential_process.h"
#include "history/moment.h"

namespace quorate {
namespace {

FileSystem& LocalFiles() {
  static PosixFileSystem files;
  return files;
}

absl::StatusOr<std::unique_ptr<ObjectStore>> NewStoreAt(const BackupLocation& location,
                                                        const std::function<void()>& after_piece) {
  if (!location.is_s3()) {
    if (location.url.empty() || absl::StrContains(location.url, "://"))
      return absl::InvalidArgumentError("the target must be a directory or s3://BUCKET/PREFIX");
    if (location.url.starts_with("~/"))
      return absl::InvalidArgumentError("the shell has not expanded '~'; give the full path");
    if (!location.FlagsToRepeat().empty())
      return absl::InvalidArgumentError(
          "--endpoint, --region and --ca-file need a target of the form s3://BUCKET/PREFIX");
    return NewDirectoryStore(&LocalFiles(), location.url, after_piece);
  }
  Q_ASSIGN_OR_RETURN(S3Settings settings, ResolveS3Settings(LocalFiles(), location.url, location.s3,
                                                            AwsVariableOfProcess));
  static const PosixClock kClock;
  S3Env env{.files = &LocalFiles(),
            .clock = &kClock,
            .variables = AwsVariableOfProcess,
            .timeout = location.timeout(),
            .seed = PosixRandom().Next(),
            .is_interrupted = location.is_interrupted,
            .wait = [](Micros time) { std::this_thread::sleep_for(time); },
            .send = std::bind_front(&HttpClient::Send, std::make_shared<HttpClient>()),
            .run =
                [location](const std::string& command) {
                  return RunCredentialProcess(command, location.timeout(), location.is_interrupted);
                },
            .warn = [](const std::string& text) { SayOnStderr("warning: " + text); }};
  return NewS3Store(std::move(settings), std::move(env),
                    absl::StrFormat("process %d, run %016x, since %s", getpid(),
                                    PosixRandom().Next(), TimeText(kClock.WallNow())));
}

}  // namespace

bool BackupLocation::is_s3() const { return absl::StartsWithIgnoreCase(url, "s3:"); }

Millis BackupLocation::timeout() const { return Millis(*ParseSpan(timeout_text)); }

std::string BackupLocation::FlagsToRepeat() const {
  std::string words;
  for (const auto& [name, value] :
       {std::pair("endpoint", s3.endpoint), std::pair("region", s3.region),
        std::pair("ca-file", s3.ca_file)}) {
    if (!value.empty()) words += absl::StrFormat(" --%s %s", name, ShellWord(value));
  }
  return words;
}

ValueCheck NotEmptyCheck() {
  return {"", [](const std::string& text) -> std::string {
            return text.empty() ? "the value is empty" : "";
          }};
}

ValueCheck DurationCheck() {
  return {"", [](const std::string& text) -> std::string {
            constexpr WallMillis kCentury = int64_t{36'500} * 86'400'000;
            const WallMillis span = ParseSpan(text).value_or(0);
            return span > 0 && span <= kCentury ? ""
                                                : "expected a duration such as 90s, 26h or 30d";
          }};
}

std::vector<Option> AddStoreOptions(Command command, BackupLocation* location) {
  return {
      command.Add("--endpoint", &location->s3.endpoint,
                  "URL of an S3 server other than AWS (also $AWS_ENDPOINT_URL)"),
      command.Add("--region", &location->s3.region,
                  "S3 region (also $AWS_REGION or the AWS profile; default: us-east-1)"),
      command.Add("--ca-file", &location->s3.ca_file,
                  "CA certificates of the S3 server, in PEM (also $AWS_CA_BUNDLE)"),
      command
          .Add("--timeout", &location->timeout_text, "How long to retry after a transient failure")
          .Check(DurationCheck())
          .ShowDefault()};
}

void AddTargetOptions(Command command, BackupLocation* location) {
  command.Add("target,--target", &location->url, "A directory, or s3://BUCKET/PREFIX").Required();
  AddStoreOptions(command, location);
}

Option AddKafkaSourceOptions(Command command, KafkaLocation* location) {
  Option from = command
                    .Add("--from-kafka", &location->directories,
                         "Read a stopped Apache Kafka cluster: the log and metadata directories of "
                         "all its nodes")
                    .Check(NotEmptyCheck())
                    .TakesWords()
                    .SplitAt(',');
  command
      .AddFlag(
          "--accept-unknown-outcomes", &location->accepts_unknown_outcomes,
          "Import transactions whose markers no replica has; aborted records may become visible")
      .Needs(from);
  return from.Needs(command
                        .Add("--kafka-config", &location->config_file,
                             "server.properties of one Kafka broker, for the topic defaults")
                        .Check(NotEmptyCheck())
                        .Needs(from));
}

absl::StatusOr<std::shared_ptr<BackupRepository>> OpenTarget(
    const BackupLocation& location, bool may_be_new, const std::function<void()>& after_piece) {
  umask(S_IRWXG | S_IRWXO);
  Q_ASSIGN_OR_RETURN(std::unique_ptr<ObjectStore> store, NewStoreAt(location, after_piece));
  return BackupRepository::Open(std::move(store), may_be_new);
}

absl::StatusOr<RestoreSource> OpenKafkaDirectories(KafkaLocation location) {
  umask(S_IRWXG | S_IRWXO);
  location.is_locked = HasRecordLock;
  return OpenKafkaSource(LocalFiles(), location);
}

absl::Status CheckOutsideKafka(const KafkaLocation& location, const std::string& path) {
  const auto resolve = [](const std::string& name) {
    std::error_code error;  // whoever opens it reports that
    return (std::filesystem::weakly_canonical(std::filesystem::absolute(name, error), error) / "")
        .string();
  };
  for (const std::string& directory : location.directories) {
    const std::string resolved = resolve(directory);
    if (!resolved.empty() && resolve(path).starts_with(resolved))
      return absl::FailedPreconditionError(path + " is in Apache Kafka's log directory " +
                                           directory + "; choose a directory outside it");
  }
  return absl::OkStatus();
}

absl::StatusOr<std::string> ReadCredentialsKey(const std::string& file) {
  if (file.empty()) return "";
  const auto lines = ReadLines(file);
  if (!absl::IsInvalidArgument(lines.status())) Q_RETURN_IF_ERROR(lines.status());
  std::string key = lines.ok() ? absl::StrJoin(*lines, "") : "";
  std::erase_if(key, absl::ascii_isspace);
  if (key.size() >= 32 && std::ranges::all_of(key, absl::ascii_isgraph)) return key;
  return absl::InvalidArgumentError(file +
                                    " must hold at least 32 random ASCII characters, such as the "
                                    "output of: openssl rand -hex 32");
}

int ReportBackupError(const std::string& what, const absl::Status& error) {
  const int exit_code = ReportError(what, error);
  return Interrupted() ? +kExitInterrupted : exit_code;
}

bool SleepUnlessInterrupted(Micros time) {
  constexpr Micros kSlice = Millis(50);
  for (; time > Micros(0) && !Interrupted(); time -= kSlice)
    std::this_thread::sleep_for(std::min(time, kSlice));
  return !Interrupted();
}

}  // namespace quorate
