#include "cli/chaos/replayed_plan.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/time/time.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_file_system.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "chaos/plan_units.h"
#include "chaos/verify/logged_incidents.h"
#include "cli/shared/metadata_source.h"
#include "cli/terminal/text_file.h"
#include "history/moment.h"

namespace quorate {
namespace {

constexpr Micros kLongestReplay = std::chrono::hours(1);

// --from and --to; an option that was not given is empty.
struct ReplayRange {
  std::optional<Moment> from;
  Moment to;
};

absl::StatusOr<ReplayRange> RangeOfReplay(const ReplayOptions& options) {
  const auto parse = [now = PosixClock().WallNow()](const char* name, const std::string& text) {
    const absl::StatusOr<Moment> moment = ParseMoment(text, now);
    if (moment.ok()) return moment;
    return absl::StatusOr<Moment>(
        absl::InvalidArgumentError(absl::StrFormat("%s: %s", name, moment.status().message())));
  };
  ReplayRange range;
  if (!options.from.empty()) {
    Q_ASSIGN_OR_RETURN(range.from, parse("--from", options.from));
  }
  if (!options.to.empty()) {
    Q_ASSIGN_OR_RETURN(range.to, parse("--to", options.to));
  }
  const bool is_empty =
      range.from.has_value() &&
      (*range.from == Moment() ||
       (range.from->time && range.to.time && range.from->time >= range.to.time) ||
       (range.from->index && range.to.index && range.from->index >= range.to.index));
  if (is_empty) return absl::OutOfRangeError("the time range is empty: --from is not before --to");
  return range;
}

// The scenarios of a recorded plan are named by their times.
absl::StatusOr<chaos::IncidentScript> ReadRecording(const std::string& path,
                                                    const ReplayRange& range) {
  if (range.to.index.has_value() || range.from.value_or(Moment()).index.has_value())
    return absl::InvalidArgumentError("a recording has no offsets; give --from and --to as times");
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> lines, ReadLines(path));
  if (const absl::Status parsed = chaos::ParsePlan(lines).status(); !parsed.ok()) {
    return absl::InvalidArgumentError(
        absl::StrFormat("it is neither a metadata log nor a file of `chaos verify --record`: %s",
                        parsed.message()));
  }
  return chaos::CutScript(lines, range.from.value_or(Moment()).time.value_or(0),
                          range.to.time.value_or(INT64_MAX));
}

absl::StatusOr<MetadataSource> OpenReplayedLog(const std::string& source, bool is_local,
                                               const std::string& command_config) {
  MetadataAddress place;
  place.on_kafka = MetadataAddress::OnKafka::kReadLog;
  if (is_local) {
    place.directory = source;
    return OpenMetadataSource(place);
  }
  Q_ASSIGN_OR_RETURN(place.client.access, ClusterAccess::ByFile(source, command_config));
  absl::StatusOr<MetadataSource> log = OpenMetadataSource(place);
  if (log.ok()) return log;
  place.controllers = source;  // They may be Kafka's controllers, and not brokers.
  absl::StatusOr<MetadataSource> direct = OpenMetadataSource(place);
  return direct.ok() ? direct : log;
}

absl::StatusOr<chaos::IncidentScript> ReadLoggedPlan(const MetadataSource& source,
                                                     const ReplayOptions& options,
                                                     const ReplayRange& times) {
  verify::LogRange range;
  range.is_kafka = source.remarks != nullptr;
  if (range.is_kafka) range.session_timeout = verify::kKafkaSessionTimeout;
  if (!options.session_timeout.empty()) {
    absl::Duration timeout;
    if (!absl::ParseDuration(options.session_timeout, &timeout) ||
        timeout < absl::Milliseconds(1) || timeout > absl::Hours(1))
      return absl::InvalidArgumentError("--session-timeout: a duration such as 18s is expected");
    range.session_timeout = absl::ToChronoMilliseconds(timeout);
  }
  Q_ASSIGN_OR_RETURN(const std::shared_ptr<MetadataPast> past, OpenPastIn(source));
  if (times.from.has_value()) {
    Q_ASSIGN_OR_RETURN(range.begin, past->Find(*times.from));
    if (!range.begin.has_value()) return absl::OutOfRangeError("the log ends before --from");
  }
  Q_ASSIGN_OR_RETURN(range.end, past->Find(times.to));
  range.begin_time = times.from.value_or(Moment()).time.value_or(0);
  // Nothing is known of the time after the log's end.
  if (range.end.has_value()) range.end_time = times.to.time.value_or(0);
  Q_ASSIGN_OR_RETURN(chaos::Incidents story, verify::ReadIncidents(*past, range));
  return chaos::IncidentPlan(std::move(story));
}

absl::StatusOr<chaos::IncidentScript> ReadScript(const ReplayOptions& options,
                                                 const std::string& command_config) {
  Q_ASSIGN_OR_RETURN(const ReplayRange range, RangeOfReplay(options));
  PosixFileSystem files;
  const std::string& path = options.source;
  const bool is_local = files.Exists(path);
  if (!is_local && (path.find(':') == std::string::npos || path.find('/') != std::string::npos))
    return absl::NotFoundError("there is no such file or directory, and it is not HOST:PORT");
  const absl::StatusOr<MetadataSource> log = OpenReplayedLog(path, is_local, command_config);
  if (log.ok()) return ReadLoggedPlan(*log, options, range);
  if (!is_local || files.IsDirectory(path)) return log.status();
  if (!options.session_timeout.empty())
    return absl::InvalidArgumentError("--session-timeout is only for a metadata log");
  return ReadRecording(path, range);
}

}  // namespace

void AddReplayOptions(Command run, ReplayOptions* options) {
  Option replay =
      run.Add("--replay", &options->source,
              "Replay the incidents of a metadata log of Kafka or Quorate (a directory, "
              "a file or host:port,...), or of a file of `chaos verify --record`");
  run.Add("--from", &options->from, std::string("Where the replay begins: ") + kMomentForms)
      .Needs(replay);
  run.Add("--to", &options->to, "Where the replay ends").Needs(replay);
  run.Add("--session-timeout", &options->session_timeout,
          "The broker.session.timeout.ms of the replayed cluster, such as 18s, if it is not the "
          "default")
      .Needs(replay);
}

absl::StatusOr<chaos::IncidentScript> ReadReplay(const ReplayOptions& options,
                                                 const std::string& command_config) {
  Q_ASSIGN_OR_RETURN(chaos::IncidentScript script, ReadScript(options, command_config));
  const std::vector<chaos::PlanStep> steps =
      chaos::ParsePlan(script.lines).value_or(std::vector<chaos::PlanStep>());
  if (script.length == Millis(0) && std::ranges::none_of(steps, &chaos::PlanStep::is_fault)) {
    std::string why = "it has no incident";
    if (!options.from.empty() || !options.to.empty()) why += " in this time range";
    why += ": no broker left, no leader changed, and no partition lacked in-sync replicas";
    for (const std::string& what : script.not_reproduced) why += ". Not reproduced: " + what;
    return absl::OutOfRangeError(why);
  }
  const Micros length = std::max<Micros>(script.length, chaos::OwnTimeOf(steps));
  if (length <= kLongestReplay) return script;
  return absl::OutOfRangeError(
      absl::StrFormat("the replay would take %d minutes, and the limit is 60; give a narrower "
                      "range with --from and "
                      "--to. `quorate metadata log` shows when brokers left",
                      std::chrono::ceil<std::chrono::minutes>(length).count()));
}

}  // namespace quorate
