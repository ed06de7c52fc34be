#include "chaos/verify/probe_record.h"

#include <charconv>

#include "absl/strings/str_cat.h"
#include "chaos/verify/probe_link.h"

namespace quorate::verify {
namespace {

constexpr char kPlainWord[] = "record ";
constexpr char kTransactionalWord[] = "transaction ";
constexpr char kBeforeTest[] = " of ";

bool TakeWord(std::string_view word, std::string_view* text) {
  const bool is_there = text->starts_with(word);
  if (is_there) text->remove_prefix(word.size());
  return is_there;
}

}  // namespace

std::optional<ProbeRecord> ParseProbeRecord(std::string_view value) {
  ProbeRecord record;
  if (TakeWord(kTransactionalWord, &value)) {
    record.kind = RecordKind::kTransactional;
  } else if (!TakeWord(kPlainWord, &value)) {
    return std::nullopt;
  }
  const auto [end, error] =
      std::from_chars(value.data(), value.data() + value.size(), record.number);
  if (error != std::errc() || record.number < 0 || record.number == INT64_MAX) return std::nullopt;
  value.remove_prefix(static_cast<size_t>(end - value.data()));
  if (!TakeWord(kBeforeTest, &value)) return std::nullopt;
  record.test = value;
  return record;
}

kafka::ProduceRequest ProbeProduceRequest(const std::string& test, const PartitionName& partition,
                                          NumberSet::Range numbers, const BatchOptions& options,
                                          WallMillis now) {
  RecordBatchBuilder batch(options);
  for (int64_t number = numbers.first; number < numbers.second; ++number) {
    const std::string text = absl::StrCat(options.transactional ? kTransactionalWord : kPlainWord,
                                          number, kBeforeTest, test);
    batch.Add(now, text, text);
  }
  kafka::ProduceRequest request;
  request.acks = -1;
  request.timeout_ms = static_cast<int32_t>(kProbeTimeout / Millis(1));
  auto& topic = request.topic_data.emplace_back();
  topic.name = partition.topic;
  topic.partition_data.push_back(
      {partition.index, kafka::Records(SharedBytes::FromString(batch.Build()))});
  return request;
}

Produced ProducedIn(const kafka::ProduceResponse& response) {
  if (response.responses.size() != 1 || response.responses[0].partition_responses.size() != 1)
    return {};
  const auto& result = response.responses[0].partition_responses[0];
  const kafka::KafkaError error = kafka::ErrorFromCode(result.error_code);
  if (error == kafka::KafkaError::kDuplicateSequenceNumber) return {kafka::KafkaError::kNone, -1};
  return {error, result.base_offset};
}

}  // namespace quorate::verify
