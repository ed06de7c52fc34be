// quorate metadata log
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <deque>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/str_format.h"
#include "base/json_parse.h"
#include "base/status_macros.h"
#include "cli/metadata/decision_printer.h"
#include "cli/metadata/log_request.h"
#include "cli/metadata/metadata_commands.h"
#include "cli/metadata/read_remarks.h"
#include "cli/shared/metadata_source.h"
#include "cli/terminal/output.h"
#include "cli/terminal/output_pager.h"
#include "cli/terminal/stop_signal.h"
#include "cli/terminal/terminal.h"
#include "cli/terminal/text.h"
#include "history/bookkeeping.h"
#include "history/kafka/kafka_log_files.h"
#include "history/metadata_past.h"
#include "history/moment.h"
#include "history/record_filter.h"
#include "history/record_subject.h"
#include "metadata/record_json.h"
#include "raft/metadata_log_scan.h"
#include "raft/voters_record.h"

namespace quorate {
namespace {

using nlohmann::json;

// So many of the latest batches are remembered, to notice if a new leader replaces some.
constexpr size_t kRememberedBatches = 4096;

std::string ControlName(std::optional<ControlRecordType> type) {
  if (type == ControlRecordType::kLeaderChange) return "leader-change";
  if (type == ControlRecordType::kRaftVoters) return "voters";
  if (type == ControlRecordType::kRaftVersion) return "raft-version";
  return type ? absl::StrFormat("control-%d", static_cast<int>(*type)) : "control";
}

bool IsKafkas(std::optional<ControlRecordType> type) {
  return type == kKafkaOnlyRecord || type == kKafkaNoOp;
}

// Empty if the log does not say: Kafka's.
std::string CauseText(const MetadataBatch& batch) {
  if (batch.cause.empty()) return "";
  const absl::StatusOr<Cause> cause = DecodeCause(batch.cause);
  return cause.ok() ? ToString(*cause) : std::string(cause.status().message());
}

std::string ControlText(std::optional<ControlRecordType> type, const std::string& value) {
  if (type == kKafkaNoOp) return R"({"type":"NoOpRecord"})";
  if (IsKafkas(type)) return value;
  const std::string name = ControlName(type);
  if (type != ControlRecordType::kRaftVoters) return absl::StrFormat("{\"type\":\"%s\"}", name);
  const auto voters = DecodeVoters(value);
  return absl::StrFormat("{\"type\":\"%s\",\"voters\":\"%s\"}", name,
                         voters.ok() ? voters->ToString() : std::string(voters.status().message()));
}

// "orders/3, brokers 1 (host1:9092), 2 (host2:9092), client billing".
std::string NamesText(const RecordNames::Named& named, const RecordNames& names,
                      const absl::StatusOr<Cause>& cause) {
  std::string text = named.path.ToShortString();
  const bool of_broker = text.starts_with("brokers/");
  if (of_broker) text = "broker";  // the list names it
  const char* before = of_broker ? " " : ", brokers ";
  for (int32_t id : named.brokers) {
    const std::string host = names.HostOf(id);
    text += absl::StrFormat("%s%d%s", std::exchange(before, ", "), id,
                            host.empty() ? "" : " (" + host + ")");
  }
  if (cause.ok() && !cause->client_id.empty()) text += ", client " + cause->client_id;
  return text;
}

// Prints every selected record, oldest first.
class LogPrinter {
 public:
  // Both outlive this.
  LogPrinter(const LogRequest& options, const MetadataSource& source)
      : options_(options), source_(source), selection_(options.wanted()), left_(options.count) {}

  absl::Status Run(MetadataPast* past);

 private:
  struct Shown {
    LogIndex first;
    Term term;
  };

  absl::Status PrintLog(MetadataPast* past);
  absl::Status PrintSnapshot(MetadataPast* past);
  // Kafka's records may have a text of their own.
  std::string TextOf(LogIndex index, std::string translated) const {
    if (source_.remarks == nullptr || !source_.remarks->texts.contains(index)) return translated;
    return source_.remarks->texts.at(index);
  }
  absl::Status FindBounds(MetadataPast* past);
  void LearnNames(MetadataPast* past);
  absl::StatusOr<bool> Take(const MetadataBatchView& view);
  void PrintRecord(const MetadataBatch& batch, LogIndex index, const std::string& record,
                   const RecordNames::Named& named, const std::string& by);
  absl::Status GoOn(MetadataPast* past);

  const LogRequest& options_;
  const MetadataSource& source_;
  OutputPager pager_{options_.pages()};
  RecordFilter selection_;
  int64_t left_;  // records still to print; < 0: all
  int64_t printed_ = 0;
  int64_t no_ops_ = 0;             // of Kafka's log, not printed
  LogIndex from_{0};               // first record to print
  std::optional<LogIndex> until_;  // exclusive
  std::deque<Shown> shown_;        // the latest batches that went by, filtered ones as well
};

absl::Status LogPrinter::FindBounds(MetadataPast* past) {
  Q_ASSIGN_OR_RETURN(const RequestedOffsets offsets, FindRequestedOffsets(options_, source_, past));
  from_ = offsets.from;
  until_ = offsets.until;
  if (from_ < past->log().begin()) {
    SayOnStderr(
        absl::StrFormat("note: the log starts at offset %d; earlier changes are in a snapshot",
                        past->log().begin().value()));
    from_ = past->log().begin();
  }
  // Whom a record is about can only be told from a state that is known.
  const LogIndex known = past->known_since().index;
  if (from_ < known && (!options_.topic.empty() || options_.broker >= 0)) {
    SayOnStderr(absl::StrFormat("note: topics and brokers can be selected from offset %d on",
                                known.value()));
    from_ = known;
  }
  return absl::OkStatus();
}

void LogPrinter::LearnNames(MetadataPast* past) {
  const absl::Status status = past->RecordsBefore(
      std::max(from_, past->known_since().index), [this] { selection_.Reset(); },
      [this](std::string_view record) { selection_.Learn(record); });
  if (status.ok()) return;
  selection_.Reset();
  SayOnStderr(absl::StrFormat("note: some names are missing: %s", status.message()));
}

absl::StatusOr<bool> LogPrinter::Take(const MetadataBatchView& view) {
  const LogIndex first = view.first();
  if (left_ == 0 || pager_.has_quit() || (until_ && first >= *until_)) return false;
  shown_.push_back({first, view.term()});
  if (shown_.size() > kRememberedBatches) shown_.pop_front();
  std::optional<ControlRecordType> control;
  if (view.control()) {
    Q_ASSIGN_OR_RETURN(control, view.ControlType());
    if (options_.filtered() || (!options_.control && control != kKafkaOnlyRecord)) {
      if (control == kKafkaNoOp) ++no_ops_;
      return true;
    }
  }
  if (!view.control() && !selection_.MayTake(view)) {
    Q_RETURN_IF_ERROR(view.ForEachRecord([this](LogIndex, std::string_view record) {
      selection_.Learn(record);
      return absl::OkStatus();
    }));
    return true;
  }
  Q_ASSIGN_OR_RETURN(const std::shared_ptr<const MetadataBatch> batch, view.Decode());
  for (size_t i = 0; i < batch->records.size() && left_ != 0; ++i) {
    const LogIndex index = first + static_cast<int64_t>(i);
    const std::string& record = batch->records[i];
    if (!view.control() && !selection_.Takes(*batch, record)) continue;
    if (index < from_ || (until_ && index >= *until_)) continue;
    if (!view.control() && !options_.control && options_.type.empty() && IsClockTick(record))
      continue;
    if (view.control()) {
      PrintRecord(*batch, index, TextOf(index, ControlText(control, record)), {},
                  IsKafkas(control) ? "" : "the quorum itself");
    } else {
      PrintRecord(*batch, index, TextOf(index, RecordToJson(record)),
                  selection_.names().NamesIn(record), CauseText(*batch));
    }
    ++printed_;
    --left_;
  }
  return true;
}

void LogPrinter::PrintRecord(const MetadataBatch& batch, LogIndex index, const std::string& record,
                             const RecordNames::Named& named, const std::string& by) {
  if (options_.output == "text") {
    std::string names;
    if (!batch.control) {
      names = "  " + NamesText(named, selection_.names(), DecodeCause(batch.cause));
    }
    pager_.PrintLine(absl::StrFormat("%d  term %d  %s%s%s\n    %s", index.value(),
                                     batch.term.value(), TimeText(batch.append_time),
                                     Printable(names),
                                     Printable(by.empty() ? "" : "  [" + by + "]"), record));
    return;
  }
  json out = {{"index", index.value()},
              {"term", batch.term.value()},
              {"time_ms", batch.append_time},
              {"batch", batch.first.value()},
              {"record", ParseJson(record)}};
  if (!batch.control) {
    out["cause"] = batch.cause.empty() ? json() : ParseJson(CauseToJson(batch.cause));
    out["path"] = named.path.ToString();
    json brokers = json::object();
    for (int32_t id : named.brokers) brokers[std::to_string(id)] = selection_.names().HostOf(id);
    out["brokers"] = std::move(brokers);
  }
  PrintLine(out.dump(-1, ' ', false, json::error_handler_t::replace));
}

// Reads what was added behind the last batch that went by. Where a new leader replaced some of
// them, it begins again there.
absl::Status LogPrinter::GoOn(MetadataPast* past) {
  if (shown_.empty()) {
    return past->log().Read(from_, [this](const MetadataBatchView& view) { return Take(view); });
  }
  std::deque<Shown> before = std::exchange(shown_, {});
  // Retention takes the oldest segments.
  while (!before.empty() && before.front().first < past->log().begin()) before.pop_front();
  if (before.empty()) {
    return past->log().Read(std::max(from_, past->log().begin()),
                            [this](const MetadataBatchView& view) { return Take(view); });
  }
  bool same = true;
  const auto take = [&](const MetadataBatchView& view) -> absl::StatusOr<bool> {
    if (same && shown_.size() < before.size()) {
      const Shown& was = before[shown_.size()];
      if (was.first == view.first() && was.term == view.term()) {
        shown_.push_back(was);
        return true;
      }
      NoteReplacedRecords(was.first);
    }
    same = false;
    return Take(view);
  };
  Q_RETURN_IF_ERROR(past->log().Read(before.front().first, take));
  // Maybe cut back: that is noticed with what replaces the rest.
  if (same) shown_ = std::move(before);
  return absl::OkStatus();
}

absl::Status LogPrinter::Run(MetadataPast* past) {
  if (source_.is_snapshot) past->EndAtDamage();
  absl::Status printed = source_.is_snapshot ? PrintSnapshot(past) : PrintLog(past);
  printed.Update(pager_.Close());
  // Each record was shown, so none is missing.
  return FinishReading(source_, *past, printed,
                       source_.is_snapshot ? LogIndex(0) : LogIndex(INT64_MAX));
}

// All its records have the index of its end.
absl::Status LogPrinter::PrintSnapshot(MetadataPast* past) {
  MetadataBatch batch;
  batch.first = past->known_since().index;
  batch.append_time = past->known_since().time;
  const auto take = [&](std::string_view record) {
    if (!selection_.Takes(batch, record) || left_ == 0) return;
    PrintRecord(batch, batch.first, RecordToJson(record), selection_.names().NamesIn(record), "");
    --left_;
  };
  return past->RecordsBefore(
      batch.first, [] {}, take);
}

absl::Status LogPrinter::PrintLog(MetadataPast* past) {
  Q_RETURN_IF_ERROR(FindBounds(past));
  LearnNames(past);
  Q_ASSIGN_OR_RETURN(const auto tail, past->log().Tail());
  Q_RETURN_IF_ERROR(
      past->log().Read(from_, [this](const MetadataBatchView& view) { return Take(view); }));
  if (options_.follows()) {
    if (left_ == 0) return absl::OkStatus();
    return FollowLog(options_, source_, tail, [this](MetadataPast* now) -> absl::StatusOr<bool> {
      Q_RETURN_IF_ERROR(GoOn(now));
      return left_ != 0;
    });
  }
  Q_RETURN_IF_ERROR(pager_.Close());
  if (no_ops_ > 0 && !options_.filtered()) {
    SayOnStderr(
        absl::StrFormat("note: %s hidden; --control shows them", Counted(no_ops_, "no-op")));
  }
  if (printed_ > 0 || !options_.filtered()) return absl::OkStatus();
  Q_RETURN_IF_ERROR(CheckFilterNames(options_, selection_.names(), past));
  SayOnStderr("note: no record matches");
  return absl::OkStatus();
}

absl::Status PrintMetadataLog(const LogRequest& options) {
  const std::vector<std::string> types = RecordTypes();
  if (!options.type.empty() && !absl::c_linear_search(types, options.type)) {
    return NotThere("record type", options.type, types);
  }
  const bool needs_records = options.records || options.control || options.output != "text";
  if (options.oneline && needs_records) {
    return absl::InvalidArgumentError(
        "--oneline cannot be combined with --records, --control or JSON output");
  }
  if (options.follow) CatchStopSignals();
  Q_ASSIGN_OR_RETURN(const MetadataSource source, OpenMetadataSource(options.place));
  NoteMissingAuthors(source);
  Q_ASSIGN_OR_RETURN(const std::shared_ptr<MetadataPast> past, OpenPastIn(source));
  if (needs_records || (!options.oneline && isatty(STDOUT_FILENO) != 1))
    return LogPrinter(options, source).Run(past.get());
  past->EndAtDamage();
  // A snapshot has no decisions, and what one changed cannot be told without the state before it.
  const bool has_start = past->log().begin() == LogIndex(0) || past->known_since().time != 0;
  if (has_start && !source.is_snapshot) return PrintDecisions(options, source, past.get());
  SayOnStderr("note: showing records, because decisions need a log and the snapshot before it");
  return LogPrinter(options, source).Run(past.get());
}

}  // namespace

void RegisterMetadataLogCommand(Command metadata) {
  auto options = std::make_shared<LogRequest>();
  Command log = metadata.AddCommand("log", "Show who changed what in the cluster, when and why");
  AddMetadataAddress(log, &options->place);
  log.AddFlag("--oneline", &options->oneline,
              "One line for each decision, newest first (the default on a terminal)");
  log.AddFlag("--all", &options->all,
              "Also show bookkeeping, and do not fold similar decisions into one line");
  log.AddFlag("--records", &options->records,
              "Every record as JSON, oldest first (the default in a pipe)");
  log.AddFlag("--control", &options->control,
              "Like --records, with the quorum's control records and the clock ticks");
  log.Add("--from", &options->from, "Lowest offset to show").ShowDefault();
  log.Add("-n,--count", &options->count, "Show only this many newest decisions, or oldest records");
  log.Add("--topic", &options->topic, "Only changes to this topic");
  log.Add("--broker", &options->broker,
          "Only changes to this broker, including its leaderships and ISR memberships");
  log.Add("--type", &options->type,
          "Only records of this type, such as config or partition_change");
  log.Add("--client", &options->client,
          "Only changes requested by this client id, address or user");
  log.Add("--since", &options->since, std::string("Start at this point in time: ") + kMomentForms);
  log.Add("--until", &options->until, "Stop before this point in time");
  log.AddFlag("-f,--follow", &options->follow, "Keep printing new changes until Ctrl-C");
  log.AddFlag("--no-pager", &options->no_pager, "Do not use $PAGER or less on a terminal");
  AddRecordOutput(log, &options->output);
  log.OnRun([options] {
    const int code = QuestionExitCode("metadata log", PrintMetadataLog(*options));
    return code == kExitDone && Interrupted() ? +kExitInterrupted : code;
  });
  log.Footer(
      "Examples:\n  quorate metadata log --oneline -n 10\n"
      "  quorate metadata log --topic orders --since -2h --follow\n"
      "  quorate metadata log data/node-1/data --from 40 -n 10 -o jsonl\n"
      "  quorate metadata log --bootstrap-controller kafka-1:9093 --since -1h --follow");
}

}  // namespace quorate
