#include "cli/chaos/chaos_work.h"

#include <stdio.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "admin/topics.h"
#include "base/posix/posix_file_system.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "chaos/results/poison.h"
#include "chaos/results/stored_keys.h"
#include "chaos/runner/chaos_program.h"
#include "chaos/runner/final_logs.h"
#include "chaos/runner/results_command.h"
#include "cli/terminal/text_file.h"
#include "client/blocking/admin_client.h"
#include "cluster/cluster_directory.h"

namespace quorate {
namespace {

constexpr int kTimeoutMs = 15'000;
constexpr int32_t kWorkPartitions = 4;
constexpr Micros kWorkPause = std::chrono::milliseconds(50);
// Unusual inputs have keys that no other input reaches.
constexpr uint64_t kFirstPoisonKey = 1'000'000'000;

}  // namespace

absl::Status WorkOptions::Check() const {
  if (input.empty() && has_results())
    return absl::InvalidArgumentError(results.empty() ? "--results-command needs --input"
                                                      : "--results needs --input");
  if (input != topic() && file().empty())
    return absl::InvalidArgumentError("--input: a file is expected after `=`");
  if (poison && input.empty()) return absl::InvalidArgumentError("--poison needs --input");
  if (allow_duplicates && !has_results())
    return absl::InvalidArgumentError("--allow-duplicates needs --results-command or --results");
  if (match != "key" && results.empty() && has_results())
    return absl::InvalidArgumentError(
        "--match is for --results; --results-command prints the keys itself");
  std::set<std::string> taken = {"", topic()};
  for (const std::string& kind : results) {
    for (const std::string& name : chaos::TopicsOf(kind)) {
      if (taken.insert(name).second) continue;
      return absl::InvalidArgumentError(absl::StrFormat(
          "--results %s: a topic of its own is expected, for --input and for each kind of results",
          Printable(kind)));
    }
  }
  return absl::OkStatus();
}

std::string WorkOptions::Arguments() const {
  std::string words;
  for (const auto& [option, value] : {std::pair("--input", input),
                                      {"--results", absl::StrJoin(results, ",")},
                                      {"--results-command", results_command},
                                      {"--match", match == "key" ? "" : match}}) {
    if (!value.empty()) absl::StrAppendFormat(&words, "%s %s ", option, ShellWord(value));
  }
  return words + (allow_duplicates ? "--allow-duplicates " : "") + (poison ? "--poison " : "");
}

void AddWorkOptions(Command command, WorkOptions* options) {
  command.Add(
      "--input", &options->input,
      "Input topic of the application, filled with numbers; TOPIC=FILE sends one record per line");
  command
      .Add("--results", &options->results,
           "Topic where each input must appear exactly once; A+B: in either topic; A,B: in both")
      .SplitAt(',');
  command
      .Add("--match", &options->match,
           "Where a result holds the number (the key) of its input: key, header:NAME, or a command "
           "that reads values and prints one number per line")
      .ShowDefault();
  command
      .Add("--results-command", &options->results_command,
           "Shell command that prints a line for each stored result, with the key of its input")
      .Check(
          {"", [](const std::string& value) { return value.empty() ? "the value is empty" : ""; }});
  command.AddFlag("--allow-duplicates", &options->allow_duplicates,
                  "Report duplicate results as notes instead of findings");
  command.AddFlag(
      "--poison", &options->poison,
      "Also send a tombstone, a null key, an empty value, invalid UTF-8 and a duplicate");
}

absl::StatusOr<std::unique_ptr<ChaosWork>> ChaosWork::Start(const WorkOptions& options,
                                                            const ClusterAccess& brokers,
                                                            Micros time, const KeptCluster& cluster,
                                                            const std::string& folder) {
  std::unique_ptr<ChaosWork> work(new ChaosWork(options, brokers));
  if (!work->by_key() && !work->by_header()) {
    std::vector<std::string> none;
    Q_RETURN_IF_ERROR(work->NameByCommand(&none));  // whether there is such a command
  }
  work->read_store_ = [command = InFolder(options.results_command, folder), cluster] {
    return RunResultsCommand(command, cluster);
  };
  if (options.shares_store()) {
    const auto old =
        chaos::ParseStoredKeys(work->read_store_().value_or(""), kFirstPoisonKey, SIZE_MAX);
    if (!old.value().empty())
      return absl::AlreadyExistsError(
          "--results-command prints results before the application starts: keep the store in "
          "{folder}, or empty it with --setup");
  }
  work->topic_ = options.topic();
  work->pause_ = kWorkPause;
  if (options.input != work->topic_) {
    Q_ASSIGN_OR_RETURN(work->lines_, ReadLines(options.file()));
    if (work->lines_.empty()) return absl::InvalidArgumentError("--input: the file has no line");
    work->pause_ = std::min(kWorkPause, time / static_cast<int64_t>(work->lines_.size()));
  }
  Q_RETURN_IF_ERROR(work->MakeTopics());
  Q_ASSIGN_OR_RETURN(
      work->producer_,
      Producer::Create(brokers, {{"enable.idempotence", "true"}},
                       [raw = work.get()](const DeliveryReport& report) {
                         if (report.status.ok()) {
                           if (report.opaque == 0) return;  // an unusual input
                           raw->inputs_.push_back({report.partition, report.offset, report.opaque});
                         } else {
                           raw->refused_.Update(report.status);
                         }
                       }));
  work->begin_ = work->clock_.Now();
  return work;
}

absl::Status ChaosWork::MakeTopics() {
  Q_ASSIGN_OR_RETURN(const auto client, AdminClient::Connect(brokers_, kTimeoutMs));
  std::vector<std::string> names = {topic_};
  for (const std::string& results : options_.results) {
    for (std::string& topic : chaos::TopicsOf(results)) names.push_back(std::move(topic));
  }
  for (const std::string& name : names) {
    const absl::Status status = CreateTopic(*client, {name, kWorkPartitions, -1, {}, {}}).status();
    if (kafka::ErrorFor(status) == kafka::KafkaError::kTopicAlreadyExists) continue;  // --setup
    Q_RETURN_IF_ERROR(status);
  }
  return absl::OkStatus();
}

absl::Status ChaosWork::Feed() {
  producer_->Poll(0);
  Q_RETURN_IF_ERROR(refused_);
  const auto due =
      early_ + static_cast<uint64_t>((clock_.Now() - begin_) / std::max(pause_, Micros(1)));
  return SendUpTo(lines_.empty() ? due : std::min<uint64_t>(due, lines_.size()));
}

absl::Status ChaosWork::FeedUpTo(int64_t last) {
  if (!lines_.empty() && static_cast<size_t>(last) > lines_.size()) {
    return absl::FailedPreconditionError("--input: the file has become shorter");
  }
  Q_RETURN_IF_ERROR(SendUpTo(static_cast<uint64_t>(last)));
  Q_RETURN_IF_ERROR(producer_->Flush(kTimeoutMs));
  return refused_;
}

uint64_t ChaosWork::Ahead(int64_t count, int64_t reserve) const {
  return std::min<uint64_t>(sent_ + count, lines_.empty() ? UINT64_MAX : lines_.size() - reserve);
}

absl::Status ChaosWork::FeedMore(int64_t count, int64_t reserve) {
  early_ += count;
  return FeedUpTo(static_cast<int64_t>(Ahead(count, reserve)));
}

absl::Status ChaosWork::FeedPoison(std::string_view poison, int64_t neighbours) {
  // The inputs of the second before can be in the same batch.
  constexpr uint64_t kRecent = std::chrono::seconds(1) / kWorkPause;
  for (uint64_t number = sent_ - std::min(sent_, kRecent);
       number < Ahead(neighbours, /*reserve=*/0);)
    neighbours_.emplace(++number, poison);
  Q_RETURN_IF_ERROR(SendUpTo(std::max<uint64_t>(Ahead(neighbours / 3, /*reserve=*/1), 1)));
  std::optional<std::string> key = std::to_string(kFirstPoisonKey + ++poisons_);
  std::optional<std::string> value = ValueOf(sent_);
  if (poison == chaos::kTombstone) {
    value.reset();
  } else if (poison == chaos::kEmptyValue) {
    value = "";
  } else if (poison == chaos::kNotUtf8) {
    value = "\xff\xfe\xc3\x28";
  } else {
    key = poison == chaos::kNullKey ? std::nullopt : std::optional(std::to_string(sent_));
    resent_.insert(sent_);
  }
  Q_RETURN_IF_ERROR(producer_->Produce(topic_, key, value, {}, /*opaque=*/0));
  return FeedMore(neighbours - neighbours / 3);
}

absl::Status ChaosWork::SendUpTo(uint64_t last) {
  while (sent_ < last) {
    const std::string name = std::to_string(++sent_);
    Q_RETURN_IF_ERROR(producer_->Produce(topic_, name, ValueOf(sent_), {}, sent_));
  }
  return absl::OkStatus();
}

absl::Status ChaosWork::NameByCommand(std::vector<std::string>* values) const {
  PosixFileSystem files;
  Q_ASSIGN_OR_RETURN(const auto directory, ClusterDirectory::Make("", TemporaryBase(), files));
  const std::string path = directory->path() + "/values";
  std::string text;
  for (const std::string& value : *values) {
    text += absl::StrReplaceAll(value, {{"\n", " "}, {"\r", " "}}) + "\n";
  }
  Q_RETURN_IF_ERROR(files.WriteFileAtomically(path, text));
  FILE* const output =
      popen(absl::StrFormat("{ %s\n} < %s", options_.match, ShellWord(path)).c_str(), "r");
  if (output == nullptr) return absl::InternalError("--match: no shell can be started");
  std::string names;
  char piece[4096];
  for (size_t got = 0; (got = fread(piece, 1, sizeof(piece), output)) > 0;)
    names.append(piece, got);
  const int ended = pclose(output);
  size_t count = 0;
  for (size_t at = 0; at < names.size();) {
    const size_t end = std::min(names.find('\n', at), names.size());
    if (count < values->size()) (*values)[count] = names.substr(at, end - at);
    ++count;
    at = end + 1;
  }
  if (ended == 0 && count == values->size()) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrFormat("--match '%s' printed %d names for %d results",
                                                    Printable(options_.match), count,
                                                    values->size()));
}

absl::StatusOr<ChaosWork::Found> ChaosWork::ReadTopics(const std::string& results) const {
  const std::string header = by_header() ? options_.match.substr(sizeof(kHeader) - 1) : "";
  const auto name_of = [&](const Record& record) -> std::optional<std::string> {
    if (by_key()) return std::string(record.key.value_or(""));
    if (!by_header()) {
      const std::string value(record.value.value_or(""));
      return value.empty() ? std::nullopt : std::optional(value);
    }
    for (const RecordHeader& one : record.headers) {
      if (one.key == header) return std::string(one.value.value_or(""));
    }
    return std::nullopt;
  };
  std::vector<NamedRecord> records;
  for (const std::string& topic : chaos::TopicsOf(results)) {
    Q_ASSIGN_OR_RETURN(const std::vector<NamedRecord> some, ReadRecords(brokers_, topic, name_of));
    records.insert(records.end(), some.begin(), some.end());
  }
  std::vector<std::string> names;
  for (const NamedRecord& record : records) names.push_back(record.name);
  if (!by_key() && !by_header()) Q_RETURN_IF_ERROR(NameByCommand(&names));
  Found found;
  for (size_t i = 0; i < records.size(); ++i) {
    found[names[i]].emplace_back(records[i].partition, records[i].hash);
  }
  return found;
}

absl::StatusOr<ChaosWork::Found> ChaosWork::ReadStore() {
  const absl::StatusOr<std::string> output = read_store_();
  const auto keys =
      output.ok() ? chaos::ParseStoredKeys(*output, sent_, poisons_) : output.status();
  store_error_ = keys.status();
  Q_RETURN_IF_ERROR(store_error_);
  Found found;
  for (const std::string& key : *keys) found[key].emplace_back();
  return found;
}

chaos::Work ChaosWork::Compare(const std::string& results, Found found) const {
  chaos::Work work{results, by_key(), {}, options_.allow_duplicates, options_.poison};
  std::map<int32_t, int64_t> last_done;  // offsets, by partition
  uint64_t first_missing = UINT64_MAX;
  for (const Input& input : inputs_) {
    const std::string name = std::to_string(input.number);
    auto& of_it = found[name];
    if (!of_it.empty()) last_done[input.partition] = input.offset;
    if (of_it.empty()) first_missing = std::min(first_missing, input.number);
    if (of_it.size() == 1) continue;
    work.items.push_back({{topic_, input.partition}, input.offset, name, std::move(of_it)});
    work.items.back().is_sent_twice = resent_.contains(input.number);
  }
  if (neighbours_.contains(first_missing)) work.poison_at_gap = neighbours_.at(first_missing);
  for (chaos::WorkItem& item : work.items)
    item.is_overtaken = item.offset < last_done[item.input.second];
  return work;
}

absl::StatusOr<std::vector<chaos::Work>> ChaosWork::Works() {
  std::vector<chaos::Work> works;
  for (const std::string& results : options_.results) {
    Q_ASSIGN_OR_RETURN(Found found, ReadTopics(results));
    works.push_back(Compare(results, std::move(found)));
  }
  if (!options_.results_command.empty()) {
    Q_ASSIGN_OR_RETURN(Found found, ReadStore());
    works.push_back(Compare(chaos::kResultStore, std::move(found)));
  }
  if (works.empty()) {
    // The last inputs show whether the application still fetches.
    constexpr ptrdiff_t kMaxItems = 10'000;
    std::vector<chaos::WorkItem>& items = works.emplace_back(Compare("", {})).items;
    items.erase(items.begin(), items.end() - std::min(std::ssize(items), kMaxItems));
  }
  return works;
}

absl::StatusOr<std::optional<size_t>> ChaosWork::Missing() {
  const absl::StatusOr<std::vector<chaos::Work>> works = Works();
  if (absl::IsUnavailable(store_error_)) return std::nullopt;
  Q_RETURN_IF_ERROR(works.status());
  size_t missing = 0;
  for (const chaos::Work& work : *works) {
    for (const chaos::WorkItem& item : work.items) missing += item.results.empty() ? 1 : 0;
  }
  return missing;
}

}  // namespace quorate
