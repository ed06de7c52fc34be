#include "cli/commands/chaos_work.h"

#include <stdio.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "base/posix/posix_file_system.h"
#include "base/status_macros.h"
#include "cli/terminal/text.h"
#include "cli/terminal/text_file.h"
#include "cluster/admin_client.h"
#include "cluster/cluster_directory.h"
#include "cluster/final_logs.h"
#include "proto/kafka/messages/create_topics.h"

namespace quorate {
namespace {

constexpr int kTimeoutMs = 15'000;
constexpr int32_t kWorkPartitions = 4;
constexpr Micros kWorkPause = std::chrono::milliseconds(50);
// Results are read again after so many looks at the program.
constexpr int kLooks = 20;
constexpr int kLookMs = 100;
// A member that was killed is missed after the session time-out of its library, 45 s in most.
constexpr Micros kPatience = std::chrono::seconds(60);

}  // namespace

absl::Status WorkOptions::Check() const {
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

void AddWorkOptions(Command command, WorkOptions* options) {
  command.Add("--input", &options->input,
              "Topic with work for the program: numbers, or TOPIC=FILE, a line each");
  command
      .Add("--results", &options->results,
           "Topic where each input has to show up, once; A+B: in one of the two; A,B: in each")
      .SplitAt(',');
  command
      .Add("--match", &options->match,
           "How a result names its input, whose key is its number: key, header:NAME, or a command "
           "that reads values and prints numbers, a line each")
      .ShowDefault();
}

absl::StatusOr<std::unique_ptr<ChaosWork>> ChaosWork::Start(const WorkOptions& options,
                                                            const ClusterAccess& brokers,
                                                            Micros time) {
  std::unique_ptr<ChaosWork> work(new ChaosWork(options, brokers));
  if (!work->by_key() && !work->by_header()) {
    std::vector<std::string> none;
    Q_RETURN_IF_ERROR(work->NameByCommand(&none));  // whether there is such a command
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
  kafka::CreateTopicsRequest request;
  request.timeout_ms = kTimeoutMs;
  std::vector<std::string> names = {topic_};
  for (const std::string& results : options_.results) {
    for (std::string& topic : chaos::TopicsOf(results)) names.push_back(std::move(topic));
  }
  for (const std::string& name : names) {
    auto& topic = request.topics.emplace_back();
    topic.name = name;
    topic.num_partitions = kWorkPartitions;
    topic.replication_factor = -1;
  }
  Q_ASSIGN_OR_RETURN(const auto answer, client->Call(request, kTimeoutMs));
  for (const auto& topic : answer.topics) {
    if (topic.error_code == Code(kafka::KafkaError::kTopicAlreadyExists)) continue;  // --setup
    Q_RETURN_IF_ERROR(CheckCode(topic.error_code));
  }
  return absl::OkStatus();
}

absl::Status ChaosWork::Feed() {
  producer_->Poll(0);
  Q_RETURN_IF_ERROR(refused_);
  const auto due = static_cast<uint64_t>((clock_.Now() - begin_) / std::max(pause_, Micros(1)));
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

absl::Status ChaosWork::SendUpTo(uint64_t last) {
  while (sent_ < last) {
    const std::string name = std::to_string(++sent_);
    Q_RETURN_IF_ERROR(
        producer_->Produce(topic_, name, lines_.empty() ? name : lines_[sent_ - 1], {}, sent_));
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

absl::StatusOr<chaos::Work> ChaosWork::Compare(const std::string& results) const {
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
  std::map<std::string, std::vector<std::pair<int32_t, uint64_t>>> found;
  for (size_t i = 0; i < records.size(); ++i) {
    found[names[i]].emplace_back(records[i].partition, records[i].hash);
  }
  chaos::Work work{results, by_key(), {}};
  for (const Input& input : inputs_) {
    const std::string name = std::to_string(input.number);
    auto& of_it = found[name];
    if (of_it.size() == 1) continue;
    work.items.push_back({{topic_, input.partition}, input.offset, name, std::move(of_it)});
  }
  return work;
}

absl::StatusOr<std::vector<chaos::Work>> ChaosWork::Works() const {
  std::vector<chaos::Work> works;
  for (const std::string& results : options_.results) {
    Q_ASSIGN_OR_RETURN(works.emplace_back(), Compare(results));
  }
  return works;
}

absl::StatusOr<size_t> ChaosWork::Missing() const {
  Q_ASSIGN_OR_RETURN(const std::vector<chaos::Work> works, Works());
  size_t missing = 0;
  for (const chaos::Work& work : works) {
    for (const chaos::WorkItem& item : work.items) missing += item.results.empty() ? 1 : 0;
  }
  return missing;
}

absl::Status ChaosWork::Finish(StopSignal& stop, const std::function<absl::Status()>& tend) {
  Q_RETURN_IF_ERROR(producer_->Flush(kTimeoutMs));
  size_t missing = SIZE_MAX;
  MonoTime last_news = clock_.Now();
  while (true) {
    Q_ASSIGN_OR_RETURN(const size_t missing_now, Missing());
    if (missing_now < missing) last_news = clock_.Now();
    missing = std::min(missing, missing_now);
    if (missing == 0 || clock_.Now() - last_news >= kPatience) return absl::OkStatus();
    for (int i = 0; i < kLooks; ++i) {
      if (stop.Wait(kLookMs)) return absl::CancelledError("interrupted");
      Q_RETURN_IF_ERROR(tend());
    }
  }
}

}  // namespace quorate
