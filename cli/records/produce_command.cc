// quorate produce: lines of standard input become records.
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "absl/strings/str_format.h"
#include "admin/configs.h"
#include "admin/topics.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/records/client_config.h"
#include "cli/records/input_record.h"
#include "cli/records/line_encoder.h"
#include "cli/records/record_commands.h"
#include "cli/shared/property.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/line_reader.h"
#include "cli/terminal/output.h"
#include "cli/terminal/stop_signal.h"
#include "cli/terminal/terminal.h"
#include "client/blocking/admin_client.h"
#include "client/blocking/listener_hint.h"
#include "client/rdkafka/java_properties.h"
#include "client/rdkafka/rdkafka_client.h"
#include "client/rdkafka/retried_errors.h"
#include "client/rdkafka/until_exit.h"
#include "metadata/config/config_text.h"
#include "metadata/schema_registry.h"
#include "node/config/config_keys.h"
#include "node/config/server_config.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using SteadyClock = std::chrono::steady_clock;

constexpr int kPollMs = 100;
// Who ends it does not wait for servers that are gone.
constexpr int kStopMs = 2000;
// A failover causes shorter runs of retries.
constexpr Millis kRetryWarningDelay{5000};
// librdkafka's own defaults, and the most it takes.
constexpr int64_t kBatchBytes = 1000000;
constexpr int64_t kMostRecordBytes = 1000000000;
// What a record and its batch take beside key and value.
constexpr size_t kOverheadBytes = 1024;

struct ProduceOptions {
  ClientOptions client;
  std::string topic;
  std::vector<std::string> properties;  // console habits: parse.key, key.separator, ...
  std::vector<std::string> client_properties;
  std::string compression = "none";
  std::string acks = "all";
  std::string reader_config;
  EncodingOptions encoding;
  bool sync = false;
  bool crlf = false;
  int64_t max_block_ms = INT64_MAX;  // for the topic's metadata, and for room in the queue
};

// librdkafka has no max.block.ms, so the command applies it.
absl::Status TakeMaxBlock(ProduceOptions* options) {
  constexpr std::string_view kPrefix = "max.block.ms=";
  std::optional<std::string> value;
  if (auto entry = options->client.settings.values.extract("max.block.ms")) value = entry.mapped();
  std::erase_if(options->client_properties, [&](const std::string& text) {
    if (text.starts_with(kPrefix)) value = text.substr(kPrefix.size());
    return text.starts_with(kPrefix);
  });
  if (value) options->max_block_ms = ParseInteger(*value).value_or(-1);
  if (options->max_block_ms >= 0) return absl::OkStatus();
  return absl::InvalidArgumentError("max.block.ms: a number from 0 expected");
}

absl::StatusOr<ClientProperties> PropertiesFor(const ProduceOptions& options) {
  ClientProperties properties = {
      {"acks", options.acks}, {"compression.type", options.compression}, {"linger.ms", "5"}};
  Q_RETURN_IF_ERROR(ApplyClientSettings(options.client, options.client_properties, &properties));
  if (properties.contains("transactional.id"))
    return absl::InvalidArgumentError(
        "transactional.id is not supported by this command; use a client library");
  DefaultToIdempotence(&properties);
  return properties;
}

// The topic decides how large a record may be, not this client; and batches stay below that, as a
// batch that is too large is refused whole.
void ApplyLimit(int64_t limit, ClientProperties* properties) {
  const int64_t record = std::clamp(limit, kBatchBytes, kMostRecordBytes);
  const int64_t batch = std::clamp<int64_t>(limit, 1, kBatchBytes);
  properties->try_emplace("message.max.bytes", std::to_string(record));
  properties->try_emplace("batch.size", std::to_string(batch));
}

// Makes records of lines, and says what became of them.
class Producing {
 public:
  Producing(const ProduceOptions& options, LineFormat format, LineEncoder encoder,
            std::optional<int64_t> limit)
      : options_(options),
        format_(std::move(format)),
        encoder_(std::move(encoder)),
        limit_(limit) {}

  // ERRORS: as Producer::Create.
  absl::Status Open(const ClientProperties& properties);
  // ERRORS: as Producer::WaitForLogin.
  absl::Status WaitForLogin(int timeout_ms) { return producer_->WaitForLogin(timeout_ms); }
  // Returns the exit code, whatever was wrong being said.
  int Run();

 private:
  void OnReport(const DeliveryReport& report);
  // Says why a record was refused; `where` names it.
  int Explain(const std::string& where, const absl::Status& why, size_t bytes) const;
  void MaybeExplainFirstFailure();
  void WatchRetries();
  // `timeout`, with the broker's error if retries of it have used up the time.
  absl::Status WithRetriedError(const absl::Status& timeout) const;
  absl::Status ReadAll();
  absl::Status Drain();
  int Summary() const;

  const ProduceOptions& options_;
  const LineFormat format_;
  const LineEncoder encoder_;
  const std::optional<int64_t> limit_;    // max.message.bytes of the topic, if known
  std::optional<int64_t> request_limit_;  // of the client
  Producer* producer_ = nullptr;
  int64_t lines_ = 0;
  int64_t sent_ = 0;
  int64_t delivered_ = 0;
  int64_t failed_ = 0;
  DeliveryReport first_failure_;
  bool explained_ = false;
  absl::Status retried_;  // the broker's latest error since the last delivery
  SteadyClock::time_point retried_since_;
  bool warned_of_retries_ = false;
  bool warned_of_login_ = false;
};

absl::Status Producing::Open(const ClientProperties& properties) {
  Q_ASSIGN_OR_RETURN(auto producer, Producer::Create(
                                        options_.client.access, properties,
                                        [this](const DeliveryReport& report) { OnReport(report); },
                                        /*watch_retries=*/true));
  if (properties.contains("message.max.bytes"))
    request_limit_ = ParseInteger(properties.at("message.max.bytes"));
  producer_ = &KeepUntilExit(std::move(producer));
  return absl::OkStatus();
}

void Producing::OnReport(const DeliveryReport& report) {
  if (report.status.ok()) {
    ++delivered_;
    retried_ = absl::OkStatus();
  } else if (failed_++ == 0 || report.opaque < first_failure_.opaque) {
    first_failure_ = report;  // partitions tell in any order
    if (absl::IsDeadlineExceeded(report.status))
      first_failure_.status = WithRetriedError(report.status);
  }
}

void Producing::WatchRetries() {
  if (const std::string warning = TakeThrottleWarning(); !warning.empty()) SayOnStderr(warning);
  if (const auto login = TakeFailedLogin(); !login.ok() && !std::exchange(warned_of_login_, true))
    SayOnStderr(Printable(absl::StrFormat("warning: %s; retrying", login.message())));
  absl::Status error = TakeRetriedError();
  if (error.ok()) return;
  if (retried_.ok()) retried_since_ = SteadyClock::now();
  retried_ = std::move(error);
  if (SteadyClock::now() - retried_since_ < kRetryWarningDelay ||
      std::exchange(warned_of_retries_, true))
    return;
  SayOnStderr(absl::StrFormat("warning: retrying, because %s (%s)", retried_.message(),
                              kafka::Name(kafka::ErrorFor(retried_))));
}

absl::Status Producing::WithRetriedError(const absl::Status& timeout) const {
  if (retried_.ok()) return timeout;
  return kafka::KafkaStatus(kafka::ErrorFor(retried_),
                            absl::StrFormat("%s: %s", retried_.message(), timeout.message()));
}

int Producing::Explain(const std::string& where, const absl::Status& why, size_t bytes) const {
  if (const auto throttle = CurrentThrottle(); !throttle.empty() && absl::IsDeadlineExceeded(why)) {
    return ReportError(where + ": " + throttle, why,
                       Suggest(options_.client, Suggestion("quota list"), "or raise --timeout-ms"));
  }
  if (kafka::CarriedError(why) == kafka::KafkaError::kInvalidTopicException &&
      options_.topic == kSchemasTopic)
    return ReportError(where, why, kSchemasAreOwned);
  if (kafka::CarriedError(why) == kafka::KafkaError::kInvalidRecord) {
    return ReportError(
        where, why, "a compacted topic takes no record without a key: --property parse.key=true");
  }
  if (kafka::CarriedError(why) != kafka::KafkaError::kMessageTooLarge) {
    return ReportError(
        where, why,
        absl::IsUnavailable(why) || absl::IsDeadlineExceeded(why)
            ? Suggest(options_.client, Suggestion("topic describe {topic}", options_.topic),
                      "shows leaders and in-sync replicas")
            : "");
  }
  if (request_limit_ && request_limit_ < limit_ &&
      request_limit_ < static_cast<int64_t>(bytes + kOverheadBytes)) {
    return ReportError(
        where, why,
        absl::StrFormat("the record has %d bytes; raise the client's max.request.size", bytes));
  }
  const std::string limit =
      limit_ ? absl::StrFormat("%d bytes", *limit_) : std::string("less than that");
  const size_t enough = std::bit_ceil(bytes + kOverheadBytes);
  return ReportError(
      where,
      kafka::KafkaStatus(kafka::KafkaError::kMessageTooLarge,
                         absl::StrFormat("the record has %d bytes, and topic %s takes %s including "
                                         "overhead (max.message.bytes)",
                                         bytes, options_.topic, limit)),
      Suggest(options_.client,
              Suggestion("topic alter {topic} -c max.message.bytes={n}", options_.topic, enough)));
}

// While lines still come, the first failure is said at once: they may come for hours.
void Producing::MaybeExplainFirstFailure() {
  if (failed_ == 0 || std::exchange(explained_, true)) return;
  Explain(absl::StrFormat("line %d not delivered", first_failure_.opaque), first_failure_.status,
          first_failure_.bytes);
}

absl::Status Producing::ReadAll() {
  LineReader lines(STDIN_FILENO, encoder_.has_schema() ? LineReader::Content::kText
                                                       : LineReader::Content::kBytes);
  std::string line;
  SteadyClock::time_point next_poll;
  while (!Interrupted()) {
    Q_ASSIGN_OR_RETURN(const LineReader::Found found, lines.Next(kPollMs, &line));
    // Each poll contends with librdkafka's threads for its queue.
    if (const auto now = SteadyClock::now(); now >= next_poll) {
      next_poll = now + Millis(1);
      WatchRetries();
      producer_->Poll(0);
      MaybeExplainFirstFailure();
    }
    if (found == LineReader::Found::kEnd) break;
    if (found == LineReader::Found::kNothingYet) continue;
    ++lines_;
    if (encoder_.Skips(line)) continue;
    if (options_.crlf && line.ends_with('\r')) line.pop_back();
    absl::StatusOr<InputRecord> record = ParseLine(line, format_);
    if (const absl::Status read = record.ok() ? encoder_.Encode(&*record) : record.status();
        !read.ok()) {
      // What follows may be wrong in the same way.
      Explain(absl::StrFormat("line %d", lines_), read, line.size());
      return absl::CancelledError("said already");
    }
    ++sent_;
    const auto number = static_cast<uint64_t>(lines_);
    const absl::Status taken = producer_->Produce(options_.topic, record->key, record->value,
                                                  record->headers, number, options_.max_block_ms);
    if (!taken.ok()) {
      DeliveryReport refused;
      refused.status = taken;
      refused.opaque = number;
      refused.bytes = record->key.value_or("").size() + record->value.value_or("").size();
      OnReport(refused);
    }
    if (!options_.sync) continue;
    Q_RETURN_IF_ERROR(Drain());
    if (failed_ > 0) break;
  }
  return absl::OkStatus();
}

// Waits until the fate of every record is known, as long as that goes on.
absl::Status Producing::Drain() {
  int64_t known = delivered_ + failed_;
  auto last_progress = SteadyClock::now();
  while (!producer_->Flush(kPollMs).ok()) {
    WatchRetries();
    const auto now = SteadyClock::now();
    const auto patience = std::chrono::milliseconds(
        Interrupted() ? std::min(options_.client.timeout_ms, kStopMs) : options_.client.timeout_ms);
    if (delivered_ + failed_ > known) {
      known = delivered_ + failed_;
      last_progress = now;
    } else if (now - last_progress >= patience) {
      return absl::DeadlineExceededError(absl::StrFormat(
          "no %s for %d of %d records within %d ms; they may or may not be in the topic",
          retried_.ok() ? "response" : "acknowledgment", sent_ - known, sent_, patience.count()));
    }
  }
  return absl::OkStatus();
}

int Producing::Summary() const {
  if (failed_ == 0) return Interrupted() ? kExitInterrupted : kExitDone;
  const std::string count = absl::StrFormat("%d of %d records not delivered", failed_, sent_);
  if (!explained_) {
    Explain(absl::StrFormat("%s; the first is line %d", count, first_failure_.opaque),
            first_failure_.status, first_failure_.bytes);
  } else if (failed_ > 1) {
    SayOnStderr(absl::StrFormat("error: %s", count));
  }
  return delivered_ > 0 ? kExitPartly : kExitFailed;
}

int Producing::Run() {
  if (isatty(STDIN_FILENO) != 0) {
    std::fputs("Each line becomes a record; Ctrl-D ends.\n", stderr);
  }
  const absl::Status read = ReadAll();
  if (absl::IsDeadlineExceeded(read)) return Explain("produce", WithRetriedError(read), 0);
  const absl::Status drained = Drain();
  if (!read.ok()) {
    if (!absl::IsCancelled(read)) ReportError("standard input", read);
    return kExitFailed;
  }
  if (!drained.ok()) return Explain("produce", WithRetriedError(drained), 0);
  return Summary();
}

// Whoever types several commands at once has just started the server on this machine: it is waited
// for a moment. ERRORS: as AdminClient::Connect.
absl::StatusOr<std::unique_ptr<AdminClient>> ConnectSoon(const ClusterAccess& access,
                                                         int timeout_ms) {
  constexpr Millis kPause{50};
  constexpr int kTries = 60;
  const std::vector<std::string> servers = SplitList(access.servers());
  const bool is_here = std::ranges::none_of(servers, [](const std::string& item) {
    const std::optional<Endpoint> server = ParseServer(item);
    return !server || IsOpenHost(server->host);
  });
  for (int i = 1;; ++i) {
    auto client = AdminClient::Connect(access, timeout_ms);
    if (client.ok() || !is_here || !absl::IsUnavailable(client.status()) ||
        HasListenerHint(client.status()) || i == kTries) {
      return client;
    }
    std::this_thread::sleep_for(kPause);
  }
}

int Produce(ProduceOptions options) {
  absl::Status valid = PrependPropertiesFile(options.reader_config, &options.properties);
  valid.Update(TakeMaxBlock(&options));
  if (!valid.ok()) return ReportUsage("produce", valid);
  LineFormat format;
  for (const std::string& text : options.properties) {
    absl::Status status = ApplyReaderProperty(text, &format);
    if (!status.ok()) return ReportUsage("produce", status);
  }
  if (!options.encoding.key_subject.empty() && !format.parse_key)
    return ReportUsage("produce",
                       absl::InvalidArgumentError("--key-subject needs --property parse.key=true"));
  const absl::Status secured = TakeJavaSecurity(&options.client_properties, &options.client);
  if (!secured.ok()) return ReportUsage("produce", secured);
  absl::StatusOr<ClientProperties> properties = PropertiesFor(options);
  if (!properties.ok()) return ReportUsage("produce", properties.status());
  options.client.access = WithServersOf(*properties, options.client.access);
  const auto timeout_ms =
      static_cast<int>(std::clamp<int64_t>(options.max_block_ms, 1, options.client.timeout_ms));
  std::optional<int64_t> limit;
  const std::optional<ClusterAccess> access = AdminAccess(*properties, options.client.access);
  absl::StatusOr<std::unique_ptr<AdminClient>> server = nullptr;
  if (access) server = ConnectSoon(*access, timeout_ms);
  if (!server.ok()) return ReportUnreached("produce", server.status(), options.client);
  ClientOptions to_registry = options.client;
  to_registry.access = access.value_or(options.client.access);
  absl::StatusOr<LineEncoder> encoder = LineEncoder::Create(to_registry, options.encoding);
  if (!encoder.ok())
    return ReportRegistryError("nothing written", encoder.status(), options.client,
                               options.encoding.registry);
  if (access) {
    const absl::Status topic = ProbeTopic(**server, options.topic, /*create=*/true);
    if (!topic.ok()) {
      return ReportError(
          absl::StrFormat("nothing written to topic '%s'", options.topic), topic,
          absl::IsNotFound(topic)
              ? Suggest(options.client, Suggestion("topic create {topic}", options.topic))
              : "");
    }
    limit =
        ParseInteger(TopicConfigValue(**server, options.topic, "max.message.bytes").value_or(""));
    if (limit) ApplyLimit(*limit, &*properties);
  }
  Producing producing(options, format, *std::move(encoder), limit);
  if (absl::Status opened = producing.Open(*properties); !opened.ok()) {
    return ReportUsage("produce", opened);
  }
  if (!access) {
    const absl::Status let_in = AwaitConnection(
        options.client, *properties, [&](int wait_ms) { return producing.WaitForLogin(wait_ms); });
    if (!let_in.ok()) return ReportUnreached("produce", let_in, options.client);
  }
  CatchStopSignals();
  return producing.Run();
}

}  // namespace

void RegisterProduceCommand(Command app) {
  auto options = std::make_shared<ProduceOptions>();
  options->client.timeout_ms = 60000;
  Command command = app.AddCommand("produce", "Write each line of standard input as a record");
  AddClientOptions(command, &options->client, "--command-config,--producer.config");
  command.Add("topic,--topic", &options->topic, "The topic").Required();
  command.Add("--property,--reader-property", &options->properties,
              "parse.key=true, key.separator=: (a tab if not given), parse.headers=true, "
              "null.marker=, ignore.error=true; may be repeated");
  command.Add("--reader-config", &options->reader_config, "File with defaults for --property");
  command.AddFlag(
      "--crlf", &options->crlf,
      "Remove a carriage return at the end of each line, as kafka-console-producer does");
  command.AddFlag("--sync", &options->sync,
                  "Send one record at a time, and stop at the first failure");
  command.Add("--compression-codec", &options->compression, "Compression of batches")
      .OneOf({"none", "gzip", "snappy", "lz4", "zstd"})
      .ShowDefault();
  command.Add("--request-required-acks", &options->acks, "0, 1 or all")
      .OneOf({"0", "1", "-1", "all"})
      .ShowDefault();
  command.Add("-X,--command-property,--producer-property", &options->client_properties,
              "A librdkafka or Java producer property, key=value; may be repeated");
  AddEncodingOptions(command, &options->encoding);
  command.OnRun([options] { return Produce(*options); });
  command.Footer(
      "Examples:\n  echo hello | quorate produce greetings\n"
      "  printf 'k1:v1\\nk2:v2\\n' | quorate produce kv --property parse.key=true "
      "--property key.separator=:\n"
      "  quorate produce orders --subject orders-value < orders.jsonl");
}

}  // namespace quorate
