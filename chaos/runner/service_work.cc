#include "chaos/runner/service_work.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "admin/topics.h"
#include "base/check.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "chaos/results/poison.h"
#include "chaos/runner/test_registry.h"
#include "chaos/runner/user_command.h"
#include "chaos/service/mismatch.h"
#include "client/blocking/admin_client.h"

namespace quorate {
namespace {

constexpr int kCreateTopicTimeoutMs = 15'000;
// Unusual inputs have keys that no other input reaches.
constexpr uint64_t kFirstPoisonKey = 1'000'000'000;
// The inputs of the second before an unusual one can be in the same batch.
constexpr int64_t kRecentInputs = 20;
// Without results, the last inputs show whether the application still fetches.
constexpr ptrdiff_t kMaxUnreadItems = 10'000;

}  // namespace

absl::Status CreateServiceTopics(const chaos::ServiceOptions& options,
                                 const ClusterAccess& brokers) {
  if (options.Topics().empty()) return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(const auto client, AdminClient::Connect(brokers, kCreateTopicTimeoutMs));
  for (const auto& [name, partitions] : options.Topics()) {
    const absl::Status status = CreateTopic(*client, {name, partitions, -1, {}, {}}).status();
    if (kafka::ErrorFor(status) == kafka::KafkaError::kTopicAlreadyExists) continue;
    Q_RETURN_IF_ERROR(status);
  }
  return absl::OkStatus();
}

ServiceWork::ServiceWork(const chaos::ServiceUnderTest& service, const Place& place)
    : service_(service),
      cluster_(place.cluster),
      verify_command_(place.workspace->ForCommand(service.options.verify_command)) {}

absl::StatusOr<std::unique_ptr<ServiceWork>> ServiceWork::Start(
    const chaos::ServiceUnderTest& service, const Place& place) {
  const chaos::ServiceOptions& options = service.options;
  QCHECK(options.has_inputs());
  std::unique_ptr<ServiceWork> work(new ServiceWork(service, place));
  for (const std::string& topics : options.results)
    work->topics_.push_back(NewTopicSink(service, topics, place.brokers, place.cluster));
  if (!options.results_command.empty()) {
    work->store_ = NewStoreSink(
        service.inputs, place.workspace->ForCommand(options.results_command), place.cluster);
  }
  if (options.shares_store()) {
    const auto old = work->store_->Read(service.inputs.size(), SIZE_MAX);
    if (old.ok() && !old->results.empty()) {
      return absl::AlreadyExistsError(
          "--results-command prints results before the application starts: keep the store in "
          "{folder}, or empty it with --setup");
    }
  }
  if (options.produces_inputs()) {
    std::optional<RecordCodec> codec;
    if (!options.input_schema.empty()) {
      Q_ASSIGN_OR_RETURN(codec, RegisterInputSchema(service, place.brokers));
    }
    Q_ASSIGN_OR_RETURN(work->source_, NewTopicSource(service.inputs, options.topic(), place.brokers,
                                                     std::move(codec)));
  } else {
    work->source_ =
        NewCommandSource(service.inputs, place.workspace->ForCommand(options.input_command),
                         place.cluster, place.on_accepted);
  }
  return work;
}

int64_t ServiceWork::Ahead(int64_t count, int64_t reserve) const {
  return std::min(inputs() + count, service_.inputs.size() - reserve);
}

absl::Status ServiceWork::Send(int64_t count, int64_t reserve) {
  return source_->SendUpTo(Ahead(count, reserve));
}

absl::Status ServiceWork::FeedMore(int64_t count, int64_t reserve) {
  Q_RETURN_IF_ERROR(Send(count, reserve));
  return source_->Flush();
}

absl::Status ServiceWork::FeedPoison(std::string_view poison, int64_t neighbours) {
  for (int64_t number = std::max<int64_t>(inputs() - kRecentInputs, 0);
       number < Ahead(neighbours, /*reserve=*/0);)
    neighbours_.emplace(++number, poison);
  Q_RETURN_IF_ERROR(source_->SendUpTo(std::max<int64_t>(Ahead(neighbours / 3, /*reserve=*/1), 1)));
  const chaos::InputRecord last = service_.inputs.At(inputs());
  chaos::InputRecord record{std::to_string(kFirstPoisonKey + ++poisons_), last.value};
  if (poison == chaos::kTombstone) {
    record.value.reset();
  } else if (poison == chaos::kEmptyValue) {
    record.value = "";
  } else if (poison == chaos::kNotUtf8) {
    record.value = "\xff\xfe\xc3\x28";
  } else {
    record = last;
    if (poison == chaos::kNullKey) record.key.reset();
    resent_.insert(inputs());
  }
  Q_RETURN_IF_ERROR(source_->SendUnusual(record));
  return FeedMore(neighbours - neighbours / 3);
}

std::vector<chaos::FedInput> ServiceWork::Fed() const {
  std::vector<chaos::FedInput> fed = source_->accepted();
  for (chaos::FedInput& input : fed) input.is_sent_twice = resent_.contains(input.number);
  return fed;
}

absl::StatusOr<std::vector<chaos::SinkContents>> ServiceWork::ReadSinks() {
  std::vector<chaos::SinkContents> sinks;
  for (const auto& sink : topics_) {
    Q_ASSIGN_OR_RETURN(sinks.emplace_back(), sink->Read(inputs(), poisons_));
  }
  if (store_ == nullptr) return sinks;
  absl::StatusOr<chaos::SinkContents> stored = store_->Read(inputs(), poisons_);
  command_error_ = stored.status();
  Q_ASSIGN_OR_RETURN(sinks.emplace_back(), std::move(stored));
  return sinks;
}

absl::StatusOr<std::vector<chaos::Work>> ServiceWork::Works() {
  const std::vector<chaos::FedInput> fed = Fed();
  Q_ASSIGN_OR_RETURN(const std::vector<chaos::SinkContents> sinks, ReadSinks());
  std::vector<chaos::Work> works;
  for (const chaos::SinkContents& contents : sinks) {
    chaos::Work& work = works.emplace_back(CompareResults(service_, fed, contents));
    work.had_failed_call = had_failed_call_;
    int64_t first_missing = INT64_MAX;
    for (const chaos::WorkItem& item : work.items) {
      if (item.lacks_results()) first_missing = std::min(first_missing, item.number);
    }
    if (neighbours_.contains(first_missing)) work.poison_at_gap = neighbours_.at(first_missing);
  }
  if (works.empty()) {
    const auto count =
        service_.options.produces_inputs() ? std::min(std::ssize(fed), kMaxUnreadItems) : 0;
    works.push_back(CompareResults(service_, {fed.end() - count, fed.end()}, {}));
  }
  if (unaccepted() > 0 && !service_.options.produces_inputs()) {
    works.front().refusal =
        Refusal().empty() ? absl::StrFormat("input %d", fed.size() + 1) : Refusal();
  }
  if (!verify_command_.empty())
    works.push_back({.results = chaos::kInvariant, .items = {}, .violation = violation_});
  return works;
}

absl::StatusOr<std::optional<size_t>> ServiceWork::Missing() {
  auto missing = static_cast<size_t>(unaccepted());
  if (!service_.options.has_results()) return missing;
  const absl::StatusOr<std::vector<chaos::Work>> works = Works();
  if (IsCommandError(works.status()) && absl::IsUnavailable(command_error_)) return std::nullopt;
  Q_RETURN_IF_ERROR(works.status());
  missing *= topics_.size() + (store_ == nullptr ? 0 : 1);
  for (const chaos::Work& work : *works)
    missing += std::ranges::count_if(work.items, &chaos::WorkItem::lacks_results);
  return missing;
}

absl::StatusOr<bool> ServiceWork::Verify() {
  if (verify_command_.empty()) return true;
  const size_t accepted = source_->accepted().size();
  UserCommand::Call call{"--verify-command",
                         absl::StrReplaceAll(verify_command_, {{"{n}", std::to_string(accepted)}})};
  for (size_t number = 1; number <= accepted; ++number)
    call.input += service_.inputs.At(static_cast<int64_t>(number)).value.value_or("") + "\n";
  const absl::Status status = UserCommand::Run(call, cluster_).status;
  if (!status.ok() && !absl::IsUnavailable(status)) return command_error_ = status;
  violation_ = std::string(status.message());
  return status.ok();
}

absl::StatusOr<chaos::ResultCounts> ServiceWork::Counts() {
  Q_ASSIGN_OR_RETURN(const std::vector<chaos::SinkContents> sinks, ReadSinks());
  return chaos::CountResults(sinks, inputs());
}

absl::StatusOr<std::string> ServiceWork::Mismatch(const ChaosControl& proxy, bool is_baseline) {
  chaos::FaultFreeRun run{Fed(), {}, {}, violation_};
  Q_ASSIGN_OR_RETURN(run.final_topics, proxy.Texts("/v1/clients", "topics_written"));
  Q_ASSIGN_OR_RETURN(const auto read, proxy.Texts("/v1/clients", "topics_read"));
  for (const std::string& topic : read) std::erase(run.final_topics, topic);
  Q_ASSIGN_OR_RETURN(run.sinks, ReadSinks());
  return chaos::ExplainMismatch(service_, run, is_baseline);
}

}  // namespace quorate
