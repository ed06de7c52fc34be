#include "chaos/runner/result_sink.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "absl/strings/strip.h"
#include "base/posix/posix_clock.h"
#include "base/status_macros.h"
#include "chaos/record_hash.h"
#include "chaos/runner/final_logs.h"
#include "chaos/runner/id_command.h"
#include "chaos/runner/test_registry.h"
#include "chaos/runner/user_command.h"
#include "chaos/service/stored_keys.h"

namespace quorate {
namespace {

// So many results keep their contents, for the explanation of a mismatch.
constexpr size_t kMaxKeptResults = 1000;

std::string DescribeResult(const Record& record) {
  chaos::InputRecord copy{std::optional<std::string>(record.key),
                          std::optional<std::string>(record.value)};
  for (const RecordHeader& header : record.headers)
    copy.headers.emplace_back(header.key, header.value);
  return copy.ToString();
}

class TopicSink final : public ResultSink {
 public:
  TopicSink(const chaos::ServiceUnderTest& service, std::string topics, ClusterAccess brokers,
            KeptCluster cluster)
      : service_(service),
        match_(service.options.match),
        topics_(std::move(topics)),
        brokers_(std::move(brokers)),
        cluster_(std::move(cluster)) {}

  absl::StatusOr<chaos::SinkContents> Read(int64_t sent, size_t unusual) override {
    std::vector<NamedRecord> records;
    for (const std::string& topic : chaos::TopicsOf(topics_)) {
      Q_ASSIGN_OR_RETURN(auto some, ReadRecords(brokers_, topic, [this](const Record& record) {
                           return std::optional(TextOf(record));
                         }));
      std::ranges::move(some, std::back_inserter(records));
    }
    Q_RETURN_IF_ERROR(std::exchange(registry_error_, absl::OkStatus()));
    if (chaos::IsIdCommand(match_)) Q_RETURN_IF_ERROR(AskCommand(unusual > 0, &records));
    chaos::SinkContents contents{topics_, {}};
    for (const NamedRecord& record : records) {
      chaos::SeenResult& result = contents.results.emplace_back();
      result = {record.partition, record.hash, service_.inputs.NamedIn(record.name)};
      std::erase_if(result.inputs, [sent](int64_t number) { return number > sent; });
      if (!shown_.contains(record.hash)) continue;
      result.name = record.name;
      result.shown = shown_.at(record.hash);
    }
    return contents;
  }

 private:
  // Points `bytes` at their JSON, which it keeps in `json`, if they were written with a schema.
  void MaybeDecode(const Record& record, std::string_view header,
                   std::optional<std::string_view>* bytes, std::string* json) {
    if (!service_.options.has_registry()) return;
    const std::optional<SchemaPayload> payload = SchemaPayloadOf(*bytes, record.headers, header);
    if (!payload) return;
    absl::StatusOr<std::string> decoded = decoder_.Decode(payload);
    if (decoded.ok()) {
      *bytes = *json = *std::move(decoded);
    } else if (!absl::IsInvalidArgument(decoded.status()) && !absl::IsNotFound(decoded.status())) {
      registry_error_ = decoded.status();  // The result must not count as missing.
    }
  }

  // The part of the record that names its inputs.
  std::string TextOf(Record record) {
    const uint64_t hash = chaos::HashOf(record);
    std::string key;
    std::string value;
    MaybeDecode(record, kKeySchemaHeader, &record.key, &key);
    MaybeDecode(record, kValueSchemaHeader, &record.value, &value);
    if (shown_.size() < kMaxKeptResults && !shown_.contains(hash) && registry_error_.ok())
      shown_[hash] = DescribeResult(record);
    if (match_ == "key") return std::string(record.key.value_or(""));
    if (chaos::IsIdCommand(match_)) return std::string(record.value.value_or(""));
    const std::string name(absl::StripPrefix(match_, "header:"));
    std::string text;
    for (const RecordHeader& header : record.headers) {
      if (header.key == name)
        text += (text.empty() ? "" : "\n") + std::string(header.value.value_or(""));
    }
    return text;
  }

  // Replaces the values by the ids in them. The command sees each value once.
  absl::Status AskCommand(bool may_fail, std::vector<NamedRecord>* records) {
    std::vector<std::string> values;
    std::map<uint64_t, size_t> places;
    for (const NamedRecord& record : *records) {
      const uint64_t hash = chaos::HashOfName(record.name);
      if (!record.name.empty() && !ids_.contains(hash) &&
          places.emplace(hash, values.size()).second)
        values.push_back(record.name);
    }
    if (!values.empty()) {
      Q_ASSIGN_OR_RETURN(const auto ids,
                         RunIdCommand("--match", match_, values, cluster_, may_fail));
      for (const auto& [hash, place] : places) ids_[hash] = ids[place];
    }
    for (NamedRecord& record : *records) record.name = ids_[chaos::HashOfName(record.name)];
    return absl::OkStatus();
  }

  const chaos::ServiceUnderTest& service_;
  const std::string match_;
  const std::string topics_;
  const ClusterAccess brokers_;
  const KeptCluster cluster_;
  const PosixClock clock_;
  RecordDecoder decoder_{RegistryOfTest(brokers_), &clock_};
  absl::Status registry_error_;
  std::unordered_map<uint64_t, std::string> shown_;  // by the record's hash
  std::unordered_map<uint64_t, std::string> ids_;    // by the value's hash
};

class StoreSink final : public ResultSink {
 public:
  StoreSink(const chaos::InputSet& inputs, std::string command, KeptCluster cluster)
      : inputs_(inputs), command_(std::move(command)), cluster_(std::move(cluster)) {}

  absl::StatusOr<chaos::SinkContents> Read(int64_t sent, size_t unusual) override {
    Q_ASSIGN_OR_RETURN(const std::string output, RunResultsCommand(command_, cluster_));
    Q_ASSIGN_OR_RETURN(const auto numbers, chaos::ParseStoredKeys(output, inputs_, sent, unusual));
    chaos::SinkContents contents{chaos::kResultStore, {}};
    for (const int64_t number : numbers) contents.results.push_back({0, 0, {number}});
    return contents;
  }

 private:
  const chaos::InputSet& inputs_;
  const std::string command_;
  const KeptCluster cluster_;
};

}  // namespace

std::unique_ptr<ResultSink> NewTopicSink(const chaos::ServiceUnderTest& service, std::string topics,
                                         ClusterAccess brokers, KeptCluster cluster) {
  return std::make_unique<TopicSink>(service, std::move(topics), std::move(brokers),
                                     std::move(cluster));
}

std::unique_ptr<ResultSink> NewStoreSink(const chaos::InputSet& inputs, std::string command,
                                         KeptCluster cluster) {
  return std::make_unique<StoreSink>(inputs, std::move(command), std::move(cluster));
}

}  // namespace quorate
