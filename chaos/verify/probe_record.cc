#include "chaos/verify/probe_record.h"

#include <charconv>

#include "absl/strings/str_cat.h"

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

sim::RecordMaker ProbeRecordMaker(const std::string& test, RecordKind kind) {
  const char* const word = kind == RecordKind::kPlain ? kPlainWord : kTransactionalWord;
  return [test, word](int64_t number, WallMillis now, RecordBatchBuilder* builder) {
    const std::string text = absl::StrCat(word, number, kBeforeTest, test);
    builder->Add(now, text, text);
  };
}

sim::ConsumerOptions ProbeConsumerOptions(
    const std::string& test, RecordKind kind,
    const std::function<void(int64_t number, int64_t offset)>& on_record,
    const std::function<void(int64_t offset)>& on_log_start) {
  const auto take = [=](const sim::PartitionName&, const Record& record) {
    const std::optional<ProbeRecord> ours = ParseProbeRecord(record.value.value_or(""));
    if (ours && ours->kind == kind && ours->test == test)
      on_record(ours->number, record.offset.value());
  };
  // A broker may respond at once although it has nothing.
  return {.pause = Millis(5),
          .on_committed = take,
          .compacted = true,
          .reads_uncommitted = kind == RecordKind::kPlain,
          .on_log_start = on_log_start};
}

}  // namespace quorate::verify
