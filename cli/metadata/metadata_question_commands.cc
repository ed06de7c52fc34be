// quorate metadata cat, diff, blame
#include <cstdint>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/json_parse.h"
#include "base/status_macros.h"
#include "cli/metadata/blamed_offsets.h"
#include "cli/metadata/metadata_commands.h"
#include "cli/metadata/read_remarks.h"
#include "cli/metadata/state_tables.h"
#include "cli/shared/metadata_source.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/terminal/terminal.h"
#include "cli/terminal/text.h"
#include "diagnosis/for_people.h"
#include "history/bookkeeping.h"
#include "history/cause_words.h"
#include "history/metadata_past.h"
#include "history/moment.h"
#include "history/past_answers.h"
#include "history/state_parts.h"
#include "history/state_path.h"
#include "metadata/internal_topics.h"
#include "metadata/record_json.h"
#include "metadata/schema_registry.h"

namespace quorate {
namespace {

using nlohmann::json;
using Rows = std::vector<std::vector<std::string>>;

struct QuestionOptions {
  MetadataAddress place;
  std::string path;
  std::string group;
  std::string output = "table";
  std::string at = "now";
  std::string from;
  std::string to;
  int64_t count = -1;
  bool epochs = false;
  bool all = false;
  StateFormat format = StateFormat::kNative;
  bool json() const { return output == "json"; }
};

json ToJson(const PartValue& value) {
  return std::visit([](const auto& one) { return json(one); }, value);
}

json PlaceJson(const PastPlace& place) {
  return {{"before_index", place.index.value()},
          {"time_ms", place.next_time ? json(*place.next_time) : json()},
          {"last_time_ms", place.last_time}};
}

json KnownSinceJson(const KnownSince& since) {
  if (since.index == LogIndex(0)) return json();
  return {{"index", since.index.value()}, {"time_ms", since.time}};
}

// The log of one question, read up to a corruption.
struct QuestionedLog {
  MetadataSource source;
  std::shared_ptr<MetadataPast> past;
  // The records that the answer depends on.
  LogIndex from{0};
  std::optional<LogIndex> to = std::nullopt;

  // ", except for ...": "nothing changed" must not hide a record that was not understood.
  std::string Exceptions() const {
    const std::vector<std::string> unknown = UnknownRecordsIn(source, from, to);
    if (!past->damage().ok()) return " before the corruption";
    return unknown.empty() ? ""
                           : " that this version knows; there is " + absl::StrJoin(unknown, ", ");
  }
};
using Question = absl::Status (*)(const QuestionOptions& options, QuestionedLog* log);

absl::Status Ask(const QuestionOptions& options, Question question) {
  QuestionedLog log;
  Q_ASSIGN_OR_RETURN(log.source, OpenMetadataSource(options.place));
  Q_ASSIGN_OR_RETURN(log.past, OpenPastIn(log.source));
  log.past->EndAtDamage();
  const absl::Status answer = question(options, &log);
  return FinishReading(log.source, *log.past, answer, log.from, log.to);
}

// --- cat ---

absl::Status PrintCat(const QuestionOptions& options, QuestionedLog* log) {
  Q_ASSIGN_OR_RETURN(const StatePath path, StatePath::Parse(options.path));
  Q_ASSIGN_OR_RETURN(const Moment moment, ParseMoment(options.at, WallNow()));
  const std::shared_ptr<MetadataPast>& past = log->past;
  Q_ASSIGN_OR_RETURN(const std::optional<LogIndex> index, past->Find(moment));
  log->to = index;
  Q_ASSIGN_OR_RETURN(PastState state, StateBefore(past.get(), index, path));
  for (StatePart& part : state.parts) {
    for (PartField& field : part.fields) {
      // It is in a broker's file, and Kafka's log does not have it.
      if (log->source.remarks != nullptr && field.name == "min_insync_replicas")
        field.value = std::string("unknown");
    }
  }
  if (!options.json()) {
    const bool hides =
        path.parts().empty() && !options.all && options.format == StateFormat::kNative;
    const size_t hidden = std::erase_if(state.parts, [hides](const StatePart& part) {
      return hides && IsBookkeepingPart(part.path);
    });
    PrintStateTables(state, options.format);
    if (hidden > 0) PrintLine("\ninternal counters hidden; --all shows them");
    return absl::OkStatus();
  }
  json out = PlaceJson(state.place);
  out["schema"] = "quorate.metadata.cat/1";
  out["parts"] = json::array();
  for (const StatePart& part : state.parts) {
    json fields = json::object();
    for (const PartField& field : part.fields) fields[field.name] = ToJson(field.value);
    out["parts"].push_back({{"path", part.path.ToString()}, {"fields", std::move(fields)}});
  }
  PrintJson(out);
  return absl::OkStatus();
}

absl::Status Cat(const QuestionOptions& options) {
  Q_RETURN_IF_ERROR(StatePath::Parse(options.path).status());
  Q_RETURN_IF_ERROR(ParseMoment(options.at, WallNow()).status());
  if (options.at != "now") return Ask(options, PrintCat);
  QuestionOptions present = options;
  present.place.needs_history = false;
  const absl::Status answer = Ask(present, PrintCat);
  // The history of a running Apache Kafka says when it was deleted.
  const bool is_live_kafka = !options.place.controllers.empty() ||
                             options.place.client.access.server_kind() == ServerKind::kKafka;
  return absl::IsNotFound(answer) && is_live_kafka ? Ask(options, PrintCat) : answer;
}

// --- diff ---

const char* KindName(PartChange::Kind kind) {
  if (kind == PartChange::Kind::kCreated) return "created";
  return kind == PartChange::Kind::kRemoved ? "removed" : "changed";
}

json ToJson(const PartChange& change) {
  json fields = json::object();
  for (const FieldChange& field : change.fields) {
    const json now = ToJson(field.now.value);
    const bool removed = change.kind == PartChange::Kind::kRemoved;
    fields[field.now.name] = {{"before", removed        ? now
                                         : field.before ? ToJson(*field.before)
                                                        : json()},
                              {"after", removed ? json() : now}};
  }
  return {{"path", change.path.ToString()},
          {"kind", KindName(change.kind)},
          {"fields", std::move(fields)},
          {"words", InWords(change)}};
}

// The internal topic whose partition, config or self `path` names; empty if there is none.
std::string InternalTopicAt(const StatePath& path) {
  const std::vector<std::string>& parts = path.parts();
  std::string topic;
  if (parts[0] == "topics") topic = parts[1];
  if (parts[0] == "configs" && parts[1] == "topics") topic = parts[2];
  return IsInternalTopic(topic) || topic == kSchemasTopic ? topic : "";
}

// Takes the creation of each internal topic, or else the changes to its partitions, out of
// `changes`, and returns a line for each topic.
std::vector<std::string> FoldInternalTopics(std::vector<PartChange>* changes) {
  std::map<std::string, std::string> creations;
  for (const PartChange& change : *changes) {
    const std::string topic = InternalTopicAt(change.path);
    if (change.path == StatePath({"topics", topic}) && change.kind == PartChange::Kind::kCreated)
      creations[topic] = InWords(change);
  }
  std::map<std::string, int64_t> counts;
  std::erase_if(*changes, [&](const PartChange& change) {
    const std::string topic = InternalTopicAt(change.path);
    if (creations.contains(topic)) return change.kind == PartChange::Kind::kCreated;
    return !topic.empty() && change.path.parts().size() == 3 && ++counts[topic] > 0;
  });
  std::vector<std::string> lines;
  for (const auto& [topic, words] : creations) lines.push_back(topic + ": " + words);
  for (const auto& [topic, count] : counts)
    lines.push_back(absl::StrFormat("%s: %s changed; give the topic as the path to list them",
                                    topic, Counted(count, "partition")));
  return lines;
}

// "2 epoch-only changes hidden; --epochs shows them".
std::string HiddenEpochsText(int64_t count) {
  return absl::StrFormat("%s hidden; --epochs shows %s", Counted(count, "epoch-only change"),
                         count == 1 ? "it" : "them");
}

void PrintDiff(const QuestionOptions& options, const QuestionedLog& log, bool cut_short,
               const PastDiff& diff) {
  const MetadataPast& past = *log.past;
  if (options.json()) {
    json out = {{"schema", "quorate.metadata.diff/1"},
                {"from", PlaceJson(diff.from)},
                {"to", PlaceJson(diff.to)},
                {"known_since", cut_short ? KnownSinceJson(past.known_since()) : json()},
                {"changes", json::array()}};
    for (const PartChange& change : diff.changes) out["changes"].push_back(ToJson(change));
    if (const auto unknown = UnknownRecordsIn(log.source, log.from, log.to); !unknown.empty())
      out["unknown_records"] = unknown;
    PrintJson(out);
    return;
  }
  if (cut_short) PrintLine(past.KnownSinceText() + ": earlier changes are no longer retained");
  PrintLine(absl::StrFormat("from %s to %s%s", ToString(diff.from), ToString(diff.to),
                            diff.changes.empty() ? ": nothing changed" + log.Exceptions() : ""));
  std::vector<PartChange> changes = diff.changes;
  const size_t left_out = SortForPeople(options.epochs, &changes);
  const bool folds = TerminalWidth() > 0 && options.path.empty();
  const std::vector<std::string> folded =
      folds ? FoldInternalTopics(&changes) : std::vector<std::string>();
  for (const PartChange& change : changes) {
    PrintLine(Printable(change.path.ToShortString() + ": " + InWords(change)));
  }
  for (const std::string& line : folded) PrintLine(line);
  if (left_out > 0) PrintLine(HiddenEpochsText(static_cast<int64_t>(left_out)));
}

absl::Status CompareMoments(const QuestionOptions& options, QuestionedLog* log) {
  Q_ASSIGN_OR_RETURN(const StatePath path, StatePath::Parse(options.path));
  const WallMillis now = WallNow();
  Q_ASSIGN_OR_RETURN(const Moment from_moment, ParseMoment(options.from, now));
  Q_ASSIGN_OR_RETURN(const Moment to_moment,
                     ParseMoment(options.to.empty() ? "now" : options.to, now));
  const std::shared_ptr<MetadataPast>& past = log->past;
  Q_ASSIGN_OR_RETURN(const std::optional<LogIndex> to, past->Find(to_moment));
  absl::StatusOr<std::optional<LogIndex>> from = past->Find(from_moment);
  const bool cut_short = absl::IsOutOfRange(from.status());
  if (cut_short) from = std::optional(past->known_since().index);
  Q_RETURN_IF_ERROR(from.status());
  Q_ASSIGN_OR_RETURN(const PastDiff diff, DiffBetween(past.get(), *from, to, path));
  log->from = diff.from.index;
  log->to = to;
  PrintDiff(options, *log, cut_short, diff);
  return absl::OkStatus();
}

absl::Status Diff(const QuestionOptions& options) {
  if (options.from.empty())
    return absl::InvalidArgumentError("FROM is required: the earlier point in time, such as -2h");
  Q_RETURN_IF_ERROR(StatePath::Parse(options.path).status());
  Q_RETURN_IF_ERROR(ParseMoment(options.from, WallNow()).status());
  return Ask(options, CompareMoments);
}

// --- blame ---

// `controller:1 [broker 3 lost its connection to the controller]`; "-" for Apache Kafka's log.
std::string BlamedText(const MetadataBatch& batch) {
  const absl::StatusOr<Cause> cause = DecodeCause(batch.cause);
  if (!cause.ok()) return std::string(cause.status().message());
  const std::string who = cause->client_id.empty() ? cause->principal : WhoInShort(*cause);
  const std::string why = ReasonOf(*cause);
  if (why.empty()) return who.empty() ? "-" : who;
  return absl::StrFormat("%s%s[%s]", who, who.empty() ? "" : " ", why);
}

// Each change has a row, and `count` limits the decisions. In a pipe, every row is complete.
void PrintBlameTable(const StatePath& path, const std::vector<PastDecision>& history,
                     const OffsetChanges& offsets, int64_t count) {
  Rows rows;
  int64_t left = count < 0 ? INT64_MAX : count;
  auto next = offsets.begin();
  const auto add_offsets_since = [&](WallMillis time) {
    for (; left > 0 && next != offsets.end() && next->time_ms() >= time; ++next, --left)
      rows.push_back({"-", TimeText(next->time_ms()),
                      Printable(OffsetChangeText(next->offset_change())),
                      Printable(AuthorOf(next->offset_change()))});
  };
  const bool repeats = TerminalWidth() == 0;
  for (const PastDecision& blamed : history) {
    add_offsets_since(blamed.batch->append_time);
    if (left == 0) break;
    --left;
    std::vector<std::string> row = {std::to_string(blamed.records.front().value()),
                                    TimeText(blamed.batch->append_time), "",
                                    BlamedText(*blamed.batch)};
    for (std::string& line : ChangeLines(blamed.changes, path)) {
      row[2] = std::move(line);
      rows.push_back(row);
      if (!repeats) row = {"", "", "", ""};
    }
  }
  add_offsets_since(0);
  if (!rows.empty()) PrintTable({"OFFSET", "TIME", "CHANGE", "WHO [WHY]"}, rows);
}

json OffsetChangeJson(const pb::NodeEvent& event) {
  const pb::OffsetChange& change = event.offset_change();
  json partitions = json::array();
  for (const auto& one : change.partitions())
    partitions.push_back(
        {{"partition", one.index()}, {"before", one.before()}, {"after", one.after()}});
  return {{"time_ms", event.time_ms()},
          {"kind", absl::AsciiStrToLower(pb::OffsetChange::Kind_Name(change.kind()))},
          {"group", change.group()},
          {"topic", change.topic()},
          {"principal", change.principal()},
          {"client_id", change.client_id()},
          {"client_host", change.client_host()},
          {"partitions", partitions}};
}

void PrintBlameJson(const MetadataPast& past, const StatePath& path,
                    const std::vector<PastDecision>& history, const OffsetChanges& offsets) {
  json out = {{"schema", "quorate.metadata.blame/1"},
              {"offset_changes", json::array()},
              {"path", path.ToString()},
              {"known_since", KnownSinceJson(past.known_since())},
              {"changes", json::array()}};
  for (const PastDecision& blamed : history) {
    json one = {
        {"index", blamed.records.front().value()},
        {"records", json::array()},
        {"term", blamed.batch->term.value()},
        {"time_ms", blamed.batch->append_time},
        {"cause",
         blamed.batch->cause.empty() ? json() : ParseJson(CauseToJson(blamed.batch->cause))},
        {"parts", json::array()}};
    for (LogIndex index : blamed.records) one["records"].push_back(index.value());
    for (const PartChange& change : blamed.changes) one["parts"].push_back(ToJson(change));
    out["changes"].push_back(std::move(one));
  }
  for (const pb::NodeEvent& event : offsets)
    out["offset_changes"].push_back(OffsetChangeJson(event));
  PrintJson(out);
}

absl::Status PrintBlame(const QuestionOptions& options, QuestionedLog* log) {
  NoteMissingAuthors(log->source);
  Q_ASSIGN_OR_RETURN(const StatePath path, StatePath::Parse(options.path));
  Q_ASSIGN_OR_RETURN(const Moment moment, ParseMoment(options.at, WallNow()));
  const std::shared_ptr<MetadataPast>& past = log->past;
  Q_ASSIGN_OR_RETURN(const std::optional<LogIndex> index, past->Find(moment));
  std::vector<PastDecision> history;
  int64_t hidden = 0;
  if (options.group.empty()) {
    Q_ASSIGN_OR_RETURN(history, DecisionsOn(past.get(), path, options.count, index,
                                            options.epochs || options.json() ? nullptr : &hidden));
  }
  log->to = index;
  const bool has_journals = log->source.remarks == nullptr;
  if (!has_journals && !options.group.empty())
    return absl::FailedPreconditionError(
        "Apache Kafka does not record who reset or deleted offsets");
  OffsetChanges offsets;
  if (has_journals) offsets = OffsetChangesAt(options.place, options.group, path);
  if (options.at != "now" && !offsets.empty()) {
    Q_ASSIGN_OR_RETURN(const PastWalk walk, past->WalkTo(index, RecordFocus()));
    const WallMillis until = moment.time.value_or(walk.next_time().value_or(INT64_MAX));
    std::erase_if(offsets, [until](const pb::NodeEvent& one) { return one.time_ms() >= until; });
  }
  if (options.count >= 0 && std::ssize(offsets) > options.count) offsets.resize(options.count);
  if (options.json()) {
    PrintBlameJson(*past, path, history, offsets);
    return absl::OkStatus();
  }
  if (past->known_since().index > LogIndex(0)) {
    PrintLine(past->KnownSinceText() + ": earlier changes are no longer retained");
  }
  PrintBlameTable(path, history, offsets, options.count);
  if (history.empty() && offsets.empty())
    PrintLine(options.group.empty()
                  ? "no change since" + log->Exceptions()
                  : "no offset reset or deletion is recorded, unless ACLs hide the group from you");
  // With a limit, the count would include changes beyond it.
  if (hidden > 0 && options.count < 0 && FlushOutput())
    SayOnStderr("note: " + HiddenEpochsText(hidden));
  return absl::OkStatus();
}

absl::Status Blame(const QuestionOptions& options) {
  if (options.path.empty() == options.group.empty())
    return absl::InvalidArgumentError(
        options.path.empty() ? "PATH is required, such as orders or brokers/2; or give --group"
                             : "give either PATH or --group");
  Q_RETURN_IF_ERROR(StatePath::Parse(options.path).status());
  return Ask(options, PrintBlame);
}

// `words` follow the directory; the first has to be there.
void AddQuestion(Command command, const std::shared_ptr<QuestionOptions>& options,
                 const std::string& name, const std::vector<std::string*>& words,
                 absl::Status (*answer)(const QuestionOptions&)) {
  AddTableOutput(command, &options->output);
  command.OnRun([options, name, words, answer] {
    TakeDirectory(&options->place, words);
    return QuestionExitCode("metadata " + name, answer(*options));
  });
}

constexpr char kPathForms[] =
    "topics/orders, orders/3, brokers/2, configs/orders, configs/brokers/2, "
    "configs/groups/billing, "
    "acl/User:alice, "
    "acl/topic:orders, users/alice, ...";

}  // namespace

void RegisterMetadataQuestionCommands(Command metadata, StateFormat format) {
  auto of_cat = std::make_shared<QuestionOptions>();
  of_cat->format = format;
  Command cat =
      metadata.AddCommand("cat", "Show part of the cluster metadata, current or historical");
  AddMetadataAddress(cat, &of_cat->place);
  cat.Add("path", &of_cat->path, std::string("What to show: ") + kPathForms);
  cat.Add("--at", &of_cat->at, std::string("The state before this point in time: ") + kMomentForms)
      .ShowDefault();
  cat.AddFlag("--all", &of_cat->all, "Without a path, also show internal counters");
  AddQuestion(cat, of_cat, "cat", {&of_cat->path}, Cat);
  cat.Footer(
      "Examples:\n  quorate metadata cat orders/3 --at -2h\n"
      "  quorate metadata cat /var/lib/quorate/data brokers --at '2026-12-19 03:14'");

  auto of_diff = std::make_shared<QuestionOptions>();
  Command diff = metadata.AddCommand("diff", "Show what changed between two points in time");
  AddMetadataAddress(diff, &of_diff->place);
  diff.Add("from", &of_diff->from, std::string("The earlier point in time: ") + kMomentForms);
  diff.Add("to", &of_diff->to, "The later point in time (default: now)");
  diff.Add("path", &of_diff->path, std::string("Only changes under this path: ") + kPathForms);
  diff.AddFlag("--epochs", &of_diff->epochs,
               "Include changes that affect only epochs and counters");
  AddQuestion(diff, of_diff, "diff", {&of_diff->from, &of_diff->to, &of_diff->path}, Diff);
  diff.Footer(
      "Examples:\n  quorate metadata diff -2h\n"
      "  quorate metadata diff /var/lib/quorate/data 12345 12400 orders");

  auto of_blame = std::make_shared<QuestionOptions>();
  Command blame =
      metadata.AddCommand("blame", "Show who changed part of the metadata and when, newest first");
  AddMetadataAddress(blame, &of_blame->place);
  blame.Add("path", &of_blame->path, std::string("Whose changes to show: ") + kPathForms);
  blame.Add("--group", &of_blame->group,
            "Show the offset resets and deletions of this group instead");
  blame.Add("-n,--count", &of_blame->count, "Maximum number of changes");
  blame
      .Add("--at", &of_blame->at,
           std::string("Only changes before this point in time: ") + kMomentForms)
      .ShowDefault();
  blame.AddFlag("--epochs", &of_blame->epochs, "Include changes that affect only epochs");
  AddQuestion(blame, of_blame, "blame", {&of_blame->path}, Blame);
  blame.Footer(
      "Examples:\n  quorate metadata blame orders/3\n"
      "  quorate metadata blame /var/lib/quorate/data configs/orders -o json");
}

}  // namespace quorate
