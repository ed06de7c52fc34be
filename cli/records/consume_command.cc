// quorate consume: prints records of a topic.
#include <chrono>
#include <csignal>
#include <memory>
#include <optional>
#include <string>
#include <thread>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "admin/outages.h"
#include "admin/records.h"
#include "admin/topics.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/records/client_config.h"
#include "cli/records/consume_options.h"
#include "cli/records/record_commands.h"
#include "cli/records/record_format.h"
#include "cli/records/record_printer.h"
#include "cli/records/skipped_records.h"
#include "cli/shared/name_pattern.h"
#include "cli/shared/property.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "cli/terminal/stop_signal.h"
#include "cli/terminal/terminal.h"
#include "client/blocking/admin_client.h"
#include "client/rdkafka/rdkafka_client.h"
#include "client/rdkafka/retried_errors.h"
#include "client/rdkafka/until_exit.h"
#include "node/config/config_keys.h"

namespace quorate {
namespace {

using SteadyClock = std::chrono::steady_clock;

constexpr int kConsumerPollMs = 200;
constexpr int64_t kRecordsPerFlush = 1000;
// Under a steady trickle of records, no poll ever comes back empty.
constexpr std::chrono::milliseconds kLongestUnflushed{200};
constexpr int kLoginProbeMs = 5000;

// librdkafka asks any broker, which may not yet know of a new topic.
absl::StatusOr<int32_t> AwaitPartitionCount(Consumer& consumer, const std::string& topic,
                                            int timeout_ms) {
  constexpr int kRetries = 10;
  constexpr Micros kBackoff = Millis(100);
  for (int retries = 0;; ++retries) {
    absl::StatusOr<int32_t> count = consumer.PartitionCount(topic, timeout_ms);
    if (!absl::IsNotFound(count.status()) || retries == kRetries) return count;
    std::this_thread::sleep_for(kBackoff);
  }
}

// librdkafka looks up each partition's offset with a request of its own, and goes through all
// partitions for each. For 10,000 of them that takes a minute.
Consumer::Positions LookUpStarts(const ConsumeOptions& options, const ClientProperties& properties,
                                 const std::vector<PartitionName>& partitions, int64_t start) {
  constexpr size_t kManyPartitions = 500;
  const std::optional<ClusterAccess> access = AdminAccess(properties, options.client.access);
  if (start >= 0 || partitions.size() < kManyPartitions || !access) return {};
  auto clients = BlockingBrokers::Connect(*access, options.client.timeout_ms);
  if (!clients.ok()) return {};
  std::map<PartitionName, GroupPlace> places;
  for (const PartitionName& name : partitions) places[name];
  constexpr char kWhy[] = "librdkafka looks up the others";
  IgnoreError(ReadEnds(*clients, &places).IgnoreGaps(kWhy), kWhy);
  const auto level = properties.find("isolation.level");
  const bool reads_all = level != properties.end() && level->second == "read_uncommitted";
  Consumer::Positions starts;
  for (const auto& [name, place] : places) {
    const int64_t end = reads_all ? place.end : place.stable_end;
    const int64_t offset = start == kEarliest ? place.begin : end;
    if (offset >= 0) starts[name] = offset;
  }
  return starts;
}

// Subscribes (with --group) or assigns; returns how many partitions `topics` have.
absl::StatusOr<int32_t> Begin(Consumer& consumer, const ConsumeOptions& options,
                              const ClientProperties& properties,
                              const std::vector<std::string>& topics, int64_t start) {
  int32_t all = 0;
  std::vector<std::pair<std::string, int32_t>> partitions;
  for (const std::string& topic : topics) {
    Q_ASSIGN_OR_RETURN(const int32_t count,
                       AwaitPartitionCount(consumer, topic, options.client.timeout_ms));
    all += count;
    for (int32_t i = 0; i < count; ++i) {
      if (!options.has_partition || i == options.partition) partitions.emplace_back(topic, i);
    }
  }
  if (!options.group.empty()) {
    // Topics that come later and match belong to it, too.
    const std::string pattern = "^(" + absl::StrReplaceAll(options.include, {{",", "|"}}) + ")$";
    Q_RETURN_IF_ERROR(
        consumer.Subscribe(options.include.empty() ? topics : std::vector<std::string>{pattern}));
    return all;
  }
  if (partitions.empty()) {
    return absl::NotFoundError(absl::StrFormat("topic %s has no partition %d, only 0 to %d",
                                               topics.front(), options.partition, all - 1));
  }
  Q_RETURN_IF_ERROR(
      consumer.Assign(partitions, start, LookUpStarts(options, properties, partitions, start)));
  ReportDeletedStart(consumer, options, partitions, start);
  return all;
}

// Prints what a consumer reads, until one of the ends that were asked for.
class Reading {
 public:
  Reading(Consumer& consumer, const ConsumeOptions& options, const RecordFormat& format,
          DecodingPrinter* decoder, int32_t partitions, std::string probe_topic)
      : consumer_(consumer),
        options_(options),
        format_(format),
        decoder_(decoder),
        partitions_(partitions),
        probe_topic_(std::move(probe_topic)) {
    consumer_.BeforeRevocation([this] { Flush(); });
  }
  ~Reading() { consumer_.BeforeRevocation(nullptr); }
  Reading(const Reading&) = delete;
  Reading& operator=(const Reading&) = delete;

  // Returns the exit code, whatever was wrong being said. Calls `on_joined` when the group first
  // assigns partitions, before any record is written.
  int Run(absl::FunctionRef<void()> on_joined);

 private:
  void Write(const ConsumedRecord& record);
  bool Flush();
  // After a poll that brought no record: the exit code if that is the end.
  std::optional<int> OnSilence();
  std::optional<int> OnSilenceOfTheGroup(int64_t silent_ms);
  // Warns when logins begin to fail. Returns whether they have failed for the whole timeout.
  bool WatchLogins(SteadyClock::time_point now);
  bool IsLockedOut();
  int EndOfAll() const;
  void MaybeExplainTimeout();
  bool EndsByItself() const { return options_.exit_at_end || options_.idle_ms >= 0; }

  Consumer& consumer_;
  const ConsumeOptions& options_;
  const RecordFormat& format_;
  DecodingPrinter* const decoder_;  // null without --decode
  const int32_t partitions_;
  const std::string probe_topic_;  // one of those that are read
  int64_t count_ = 0;
  Consumer::Positions positions_;  // behind the last records
  SteadyClock::time_point last_event_ = SteadyClock::now();
  SteadyClock::time_point flushed_ = last_event_;
  bool given_ = false;  // the group gave partitions when they were last looked at
  bool all_brokers_down_ = false;
  bool explained_ = false;
  absl::Status login_;  // the latest failure, while logins keep failing
  SteadyClock::time_point first_failed_login_;
};

void Reading::Write(const ConsumedRecord& record) {
  if (options_.skip_on_error && !CanDeserialize(record, format_)) {
    SayOnStderr(
        absl::StrFormat("warning: skipped offset %d of %s-%d, which the deserializer cannot read",
                        record.offset, record.topic, record.partition));
  } else if (decoder_ != nullptr) {
    Print(options_.output == "text" ? decoder_->Text(record, format_) : decoder_->Json(record));
  } else {
    Print(options_.output == "text" ? FormatRecord(record, format_) : JsonRecord(record));
  }
  positions_[{std::string(record.topic), record.partition}] = record.offset + 1;
  ++count_;
}

bool Reading::Flush() {
  flushed_ = SteadyClock::now();
  if (!FlushOutput()) return false;
  if (!options_.group.empty()) {
    IgnoreError(consumer_.StorePositions(std::exchange(positions_, {})),
                "a partition that was taken away has its offset committed");
  }
  return true;
}

// Who knows Kafka's console consumer means its --timeout-ms, which is --idle-ms here.
void Reading::MaybeExplainTimeout() {
  if (explained_ || EndsByItself() || !options_.has_timeout) return;
  explained_ = true;
  SayOnStderr(
      absl::StrFormat("note: --timeout-ms is how long to wait for a server response; to stop when "
                      "no record arrives for that long: --idle-ms %d",
                      options_.client.timeout_ms));
}

// Every partition that this consumer was given is read: was that all of them?
int Reading::EndOfAll() const {
  const auto given = static_cast<int32_t>(consumer_.partitions_given().value_or(0));
  if (options_.group.empty() || given == partitions_) return kExitDone;
  ReportError("consume",
              absl::UnavailableError(absl::StrFormat(
                  "%d of %d partitions read to their end: the others belong to other members of "
                  "group %s",
                  given, partitions_, options_.group)));
  return kExitPartly;
}

std::optional<int> Reading::OnSilenceOfTheGroup(int64_t silent_ms) {
  const int64_t patience = std::max<int64_t>(options_.client.timeout_ms, options_.idle_ms);
  if (!EndsByItself() || silent_ms < patience) return std::nullopt;
  if (IsLockedOut()) return ReportError("consume", login_);
  return ReportError("consume", absl::DeadlineExceededError(absl::StrFormat(
                                    "group %s gave this consumer no partitions within %d ms; after "
                                    "the death of a member that "
                                    "can take its session timeout (--timeout-ms waits longer)",
                                    options_.group, patience)));
}

bool Reading::WatchLogins(SteadyClock::time_point now) {
  if (const absl::Status failure = TakeFailedLogin(); !failure.ok()) {
    if (std::exchange(login_, failure).ok()) {
      first_failed_login_ = now;
      SayOnStderr(Printable(absl::StrFormat("warning: %s; retrying", failure.message())));
    }
  }
  return now - first_failed_login_ >= Millis(options_.client.timeout_ms) && IsLockedOut();
}

// librdkafka reports neither a successful login nor each failed one, so a request has to tell.
bool Reading::IsLockedOut() {
  const int wait_ms = std::min(options_.client.timeout_ms, kLoginProbeMs);
  if (!login_.ok() && consumer_.PartitionCount(probe_topic_, wait_ms).ok())
    login_ = absl::OkStatus();
  return !login_.ok();
}

std::optional<int> Reading::OnSilence() {
  if (ReaderIsGone()) return kExitReaderGone;
  const auto now = SteadyClock::now();
  if (const std::string warning = TakeThrottleWarning(); !warning.empty()) SayOnStderr(warning);
  if (WatchLogins(now)) return ReportError("consume", login_);
  const bool given = consumer_.partitions_given().has_value();
  if (given && !given_) last_event_ = now;  // only from here on can records come
  given_ = given;
  const int64_t silent_ms =
      std::chrono::duration_cast<std::chrono::milliseconds>(now - last_event_).count();
  if (!given) return OnSilenceOfTheGroup(silent_ms);
  if (options_.exit_at_end && consumer_.AtEnd()) return EndOfAll();
  if (silent_ms >= options_.client.timeout_ms) MaybeExplainTimeout();
  const bool idle = options_.idle_ms >= 0 && silent_ms >= options_.idle_ms;
  const bool stuck = options_.exit_at_end && silent_ms >= options_.client.timeout_ms;
  if (!idle && !stuck) return std::nullopt;
  if (IsLockedOut()) return ReportError("consume", login_);
  if (!idle && !CurrentThrottle().empty()) return std::nullopt;  // The broker will resume.
  if (all_brokers_down_) {
    const absl::Status reached =
        CheckReachable(options_.client.access.servers(), options_.client.timeout_ms);
    if (!reached.ok()) return ReportUnreached("consume", reached, options_.client);
  }
  if (!consumer_.AtEnd() && !options_.topic.empty()) {
    const auto offline =
        RunOnce(options_.client, OfflinePartitions, options_.topic, options_.partition);
    AddGaps(offline.value_or(Gaps()), CommandGaps());
  }
  if (idle) return kExitDone;
  return ReportError(
      "consume",
      absl::DeadlineExceededError(
          absl::StrFormat("nothing came for %d ms, and the end is not reached", silent_ms)),
      Suggest(options_.client,
              options_.topic.empty() ? Suggestion("topic describe")
                                     : Suggestion("topic describe {topic}", options_.topic),
              "shows partitions without a leader"));
}

int Reading::Run(absl::FunctionRef<void()> on_joined) {
  bool is_joining = !options_.group.empty();
  std::optional<int> end;
  while (!end && !Interrupted() && (options_.max_messages < 0 || count_ < options_.max_messages)) {
    absl::StatusOr<Consumer::Polled> polled = consumer_.Poll(kConsumerPollMs);
    if (!polled.ok()) {
      FlushOutput();
      return ReportError("consume", polled.status());
    }
    if (is_joining && consumer_.partitions_given().value_or(0) > 0) {
      is_joining = false;
      on_joined();
    }
    if (polled->record) {
      Write(*polled->record);
      last_event_ = SteadyClock::now();
      all_brokers_down_ = false;
      const bool is_due =
          count_ % kRecordsPerFlush == 0 || last_event_ - flushed_ >= kLongestUnflushed;
      if (is_due && !Flush()) break;
      if (options_.exit_at_end && consumer_.NoteRead(*polled->record) && consumer_.AtEnd())
        end = EndOfAll();
      continue;
    }
    if (!Flush()) break;
    if (polled->end_of_partition) all_brokers_down_ = false;
    if (polled->all_brokers_down) all_brokers_down_ = true;
    end = OnSilence();
  }
  if (!Flush()) return kExitFailed;  // main says why. The group goes on with what was lost.
  if (end == kExitReaderGone) return *end;
  SayOnStderr(absl::StrFormat("Processed a total of %d messages", count_));
  if (!Interrupted()) return end.value_or(kExitDone);
  MaybeExplainTimeout();
  return kExitInterrupted;
}

// The topics that the pattern matches as a whole, without the cluster's own.
absl::StatusOr<std::vector<std::string>> Included(AdminClient& client,
                                                  const ConsumeOptions& options) {
  Q_ASSIGN_OR_RETURN(const NamePattern pattern, NamePattern::Of(options.include));
  Q_ASSIGN_OR_RETURN(const auto answer, MetadataOfAll(client));
  std::vector<std::string> topics;
  for (const auto& topic : answer.topics) {
    const std::string name = topic.name.value_or("");
    Q_ASSIGN_OR_RETURN(const bool matches, pattern.Matches(name));
    if (!topic.is_internal && matches) topics.push_back(name);
  }
  if (topics.empty()) {
    return absl::NotFoundError(absl::StrFormat("no topic matches %s", options.include));
  }
  return topics;
}

// Says at once, and with the reason, if no server is there or it has no such topic. Else `topics`
// gets what is to be read.
std::optional<int> CannotBegin(const ConsumeOptions& options, const ClientProperties& properties,
                               Consumer& consumer, std::vector<std::string>* topics) {
  const int timeout_ms = options.client.timeout_ms;
  *topics = {options.topic};
  const std::optional<ClusterAccess> access = AdminAccess(properties, options.client.access);
  if (!access && options.include.empty()) {
    const absl::Status let_in = AwaitConnection(
        options.client, properties, [&](int wait_ms) { return consumer.WaitForLogin(wait_ms); });
    if (let_in.ok()) return std::nullopt;
    return ReportUnreached("consume", let_in, options.client);
  }
  const auto server = AdminClient::Connect(access.value_or(options.client.access), timeout_ms);
  if (!server.ok()) return ReportUnreached("consume", server.status(), options.client);
  if (!options.include.empty()) {
    auto included = Included(**server, options);
    if (!included.ok()) {
      return ReportError("consume", included.status(),
                         Suggest(options.client, Suggestion("topic list")));
    }
    *topics = *std::move(included);
    return std::nullopt;
  }
  const absl::Status topic = ProbeTopic(**server, options.topic, /*create=*/false);
  if (topic.ok()) return std::nullopt;
  return ReportError(
      absl::StrFormat("topic '%s' not read", options.topic), topic,
      absl::IsNotFound(topic) ? Suggest(options.client, Suggestion("topic list")) : "");
}

// Null without --decode. A registry that is off or unreachable fails before any record is read.
absl::StatusOr<std::unique_ptr<DecodingPrinter>> DecoderFor(const ConsumeOptions& options,
                                                            const ClientProperties& properties) {
  if (!options.decodes) return nullptr;
  ClientOptions client = options.client;
  client.access = AdminAccess(properties, client.access).value_or(client.access);
  Q_ASSIGN_OR_RETURN(RegistryChannel registry, ConnectRegistry(client, options.registry));
  Q_ASSIGN_OR_RETURN(const RegistryResponse probe, registry({"GET", "/schemas/types"}));
  if (probe.status == 401 || probe.status >= 500) return StatusOfResponse(probe);
  return std::make_unique<DecodingPrinter>(std::move(registry));
}

int Consume(ConsumeOptions options) {
  if (options.topic.empty() == options.include.empty()) {
    return ReportUsage("consume",
                       absl::InvalidArgumentError("give a topic, or --include with a pattern"));
  }
  const absl::Status secured = TakeJavaSecurity(&options.client_properties, &options.client);
  if (!secured.ok()) return ReportUsage("consume", secured);
  ClientProperties wanted;
  absl::Status read = ApplyClientSettings(options.client, options.client_properties, &wanted);
  read.Update(PrependPropertiesFile(options.formatter_config, &options.properties));
  if (!read.ok()) return ReportUsage("consume", read);
  if (const auto reset = wanted.find("auto.offset.reset"); reset != wanted.end()) {
    if (options.from_beginning && !options.group.empty() && reset->second == "latest")
      SayOnStderr("warning: auto.offset.reset=latest overrides --from-beginning");
    if (reset->second.starts_with("by_duration"))
      return ReportUsage(
          "consume", absl::InvalidArgumentError("auto.offset.reset=by_duration is not supported; "
                                                "use --by-duration of `quorate group reset`"));
  }
  HeedProperties(wanted, &options);
  if (absl::Status status = CheckTogether(options); !status.ok()) {
    return ReportUsage("consume", status);
  }
  RecordFormat format;
  if (absl::Status status = ApplyFormatter(options.formatter, &format); !status.ok()) {
    return ReportUsage("consume", status);
  }
  for (const std::string& text : options.properties) {
    absl::Status status = ApplyFormatterProperty(text, &format);
    if (!status.ok()) return ReportUsage("consume", status);
  }
  const absl::StatusOr<int64_t> start = StartOffset(options);
  if (!start.ok()) return ReportUsage("consume", start.status());
  const ClientProperties properties = ConsumerPropertiesFor(options, wanted);
  options.client.access = WithServersOf(properties, options.client.access);
  auto created = Consumer::Create(options.client.access, properties);
  if (!created.ok()) return ReportUsage("consume", created.status());
  Consumer& consumer = KeepUntilExit(*std::move(created));
  std::vector<std::string> topics;
  if (const auto code = CannotBegin(options, properties, consumer, &topics)) return *code;
  const auto decoder = DecoderFor(options, properties);
  if (!decoder.ok())
    return ReportRegistryError("consume", decoder.status(), options.client, options.registry);
  const absl::StatusOr<int32_t> partitions = Begin(consumer, options, properties, topics, *start);
  if (!partitions.ok()) return ReportError("consume", partitions.status());
  CatchStopSignals();
  std::signal(SIGPIPE, SIG_IGN);  // Who reads the output may go; the group is left all the same.
  Reading reading(consumer, options, format, decoder->get(), *partitions, topics.front());
  const int code = reading.Run([&] { ReportInvalidCommits(options, properties, topics); });
  consumer.Close();  // Commits, with a group, and leaves it.
  return code;
}

void AddEnds(Command command, ConsumeOptions* options) {
  command.Add("-n,--max-messages", &options->max_messages, "Stop after this many records");
  command.Add(
      "--idle-ms", &options->idle_ms,
      "Stop when no record arrives for this long, like --timeout-ms of Kafka's console consumer");
  command.AddFlag("-e,--exit-at-end", &options->exit_at_end,
                  "Stop on reaching the end of every partition");
}

}  // namespace

void RegisterConsumeCommand(Command app) {
  auto options = std::make_shared<ConsumeOptions>();
  Command command = app.AddCommand("consume", "Print the records of a topic");
  AddServerOptions(command, &options->client, "--command-config,--consumer.config");
  command.Get("--timeout-ms")
      .Describe("How long to wait for a server response; see also --idle-ms");
  AddRecordOutput(command, &options->output);
  command.Add("topic,--topic", &options->topic, "The topic");
  command.Add("--include,--whitelist", &options->include,
              "Consume all topics whose whole name matches this regular expression");
  command.Add("-g,--group", &options->group,
              "Read as a member of this group, from its committed offsets");
  command.AddFlag("--from-beginning", &options->from_beginning,
                  "Start at the earliest offset, unless the group has a committed offset");
  command.Add("--partition", &options->partition, "Only this partition (without --group)");
  command.Add("--offset", &options->offset, "earliest, latest or a number (without --group)")
      .ShowDefault();
  AddEnds(command, options.get());
  command
      .Add("--isolation-level", &options->isolation,
           "Isolation level: read_committed (default) or read_uncommitted")
      .OneOf({"read_committed", "read_uncommitted"});
  command.Add("--property,--formatter-property", &options->properties,
              "print.key=true, print.offset=true, ...; may be repeated");
  command.Add("-X,--command-property,--consumer-property", &options->client_properties,
              "A librdkafka or Java consumer property, key=value; may be repeated");
  command.Add("--formatter", &options->formatter,
              "Formatter, as in Kafka's console consumer: DefaultMessageFormatter, "
              "LoggingMessageFormatter or NoOpMessageFormatter");
  command.Add("--formatter-config", &options->formatter_config,
              "File with defaults for --property");
  command.AddFlag(
      "--skip-message-on-error", &options->skip_on_error,
      "Skip records that the deserializer cannot read, and name them on standard error");
  const Option decode = command.AddFlag("--decode", &options->decodes,
                                        "Print Avro, Protobuf and JSON Schema records as JSON");
  AddRegistryOptions(command, &options->registry).Needs(decode);
  command.OnRun([options, command] {
    options->has_partition = command.Get("--partition").given();
    options->has_offset = command.Get("--offset").given();
    options->has_timeout = command.Get("--timeout-ms").given();
    return Consume(*options);
  });
  command.Footer(
      "Without --idle-ms, --max-messages or --exit-at-end the command runs until Ctrl-C.\n"
      "Examples:\n"
      "  quorate consume greetings --from-beginning\n"
      "  quorate consume orders --from-beginning --exit-at-end > orders.txt\n"
      "  quorate consume orders --group billing --from-beginning -o jsonl");
}

}  // namespace quorate
