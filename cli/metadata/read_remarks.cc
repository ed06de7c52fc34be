#include "cli/metadata/read_remarks.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "cli/terminal/output.h"

namespace quorate {
namespace {

std::vector<std::string> UnappliedIn(const MetadataSource& source, bool is_unknown, LogIndex from,
                                     std::optional<LogIndex> to) {
  if (source.remarks == nullptr) return {};
  std::map<std::string, std::pair<std::string, int64_t>> kinds;  // the first place, and the count
  for (const auto& [key, one] : source.remarks->unapplied) {
    const LogIndex index = one.in_snapshot ? key.first - 1 : key.first;
    if (one.is_unknown != is_unknown || index < from || (to && index >= *to)) continue;
    auto& [place, count] = kinds[key.second];
    if (count++ == 0)
      place =
          absl::StrFormat("%s %d", one.in_snapshot ? "in the snapshot before offset" : "at offset",
                          key.first.value());
  }
  std::vector<std::string> lines;
  lines.reserve(kinds.size());
  for (const auto& [name, found] : kinds) {
    lines.push_back(
        absl::StrFormat("%s %s%s", Printable(name), found.first,
                        found.second > 1 ? absl::StrFormat(" and %d more", found.second - 1) : ""));
  }
  return lines;
}

}  // namespace

std::vector<std::string> UnknownRecordsIn(const MetadataSource& source, LogIndex from,
                                          std::optional<LogIndex> to) {
  return UnappliedIn(source, /*is_unknown=*/true, from, to);
}

absl::Status FinishReading(const MetadataSource& source, const MetadataPast& past,
                           const absl::Status& answer, LogIndex from, std::optional<LogIndex> to) {
  FlushOutput();
  for (const std::string& line : UnknownRecordsIn(source, from, to))
    AddGaps({"the effect of " + line + ", which this version does not know"}, CommandGaps());
  for (const std::string& line : UnappliedIn(source, /*is_unknown=*/false, from, to))
    SayOnStderr("note: " + line + " has no effect");
  const KafkaRemarks* const kafka = source.remarks;
  if (kafka != nullptr && kafka->open_transaction && !to)
    SayOnStderr(absl::StrFormat(
        "note: the metadata transaction at offset %d has not ended, so its records are not applied",
        kafka->open_transaction->value()));
  const int64_t torn_bytes =
      std::max(past.log().torn_bytes(), kafka == nullptr ? 0 : kafka->torn_bytes);
  if (torn_bytes > 0 && past.damage().ok())
    SayOnStderr(
        absl::StrFormat("note: the log ends in %d bytes of an unfinished batch", torn_bytes));
  return past.damage().ok() ? answer : past.damage();
}

void NoteMissingAuthors(const MetadataSource& source) {
  static bool has_said = false;
  if (source.remarks != nullptr && !std::exchange(has_said, true))
    SayOnStderr("note: Apache Kafka's metadata log does not say who asked for a change");
}

}  // namespace quorate
