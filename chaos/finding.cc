#include "chaos/finding.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "chaos/advice.h"

namespace quorate::chaos {
namespace {

// What happens so soon after a failure is put beside it.
constexpr Micros kBeside = std::chrono::seconds(15);

const char* VerbOfLoss(Remedy remedy) {
  if (remedy == Remedy::kAcceptLater) return "accepted";
  if (remedy == Remedy::kAcknowledgeLater) return "acknowledged";
  return remedy == Remedy::kOwnPlace ? "moved past" : "committed";
}

}  // namespace

std::string FailureBeside(const Evidence& evidence, MonoTime at) {
  std::string what;
  for (const Failure& failure : evidence.failures) {
    if (failure.at > at + std::chrono::seconds(1)) break;
    if (at - failure.until <= kBeside) what = failure.what;
  }
  return what;
}

const char* KindName(Finding::Kind kind) {
  switch (kind) {
    case Finding::Kind::kLost:
      return "lost";
    case Finding::Kind::kDoubled:
      return "doubled";
    case Finding::Kind::kSkipped:
      return "skipped";
    case Finding::Kind::kUnprocessed:
      return "unprocessed";
    case Finding::Kind::kRepeated:
      return "repeated";
    case Finding::Kind::kStopped:
      return "stopped";
    case Finding::Kind::kViolated:
      return "violated";
  }
  return "";
}

std::string Finding::ToString() const {
  const bool one = records == 1;
  const std::string count = Counted(records, "record");
  const std::string inputs = example.empty() ? count
                             : one           ? example
                                   : absl::StrFormat("%s and %d more", example, records - 1);
  const std::string consumer = reader.empty() ? "the application" : "group " + reader;
  const char* const them = one ? "it" : "them";
  std::string text;
  switch (kind) {
    case Kind::kLost:
      text = absl::StrFormat("Data loss: the log lacks %s of %s that the broker acknowledged",
                             count, topic);
      break;
    case Kind::kDoubled:
      text = absl::StrFormat("Duplicates: the producer retried %s, and %s has %s twice", count,
                             topic, them);
      break;
    case Kind::kSkipped:
      text = is_note
                 ? absl::StrFormat("Consumer %s passed over %s of %s by its own seek", reader,
                                   count, topic)
                 : absl::StrFormat("Data loss: consumer %s skipped %s of %s", reader, count, topic);
      break;
    case Kind::kUnprocessed:
      text = absl::StrFormat("Data loss: %s %s %s, but %s has no output for %s", consumer,
                             VerbOfLoss(remedy), inputs, topic, them);
      break;
    case Kind::kRepeated:
      text = absl::StrFormat("Duplicates: %s processed %s again, and %s has several outputs for %s",
                             consumer, inputs, topic, them);
      if (left_out > 0)
        absl::StrAppendFormat(&text, " (not counted: %d more after an offset reset)", left_out);
      break;
    case Kind::kStopped:
      text = absl::StrFormat("Stalled: %s does not process %s", consumer, inputs);
      break;
    case Kind::kViolated:
      text = "Wrong results: " + inputs;
      break;
  }
  if (client != Client()) text += "; client: " + client.ToString();
  if (!beside.empty()) absl::StrAppendFormat(&text, ", after: %s", beside);
  return text;
}

void Findings::Add(const Case& found, MonoTime at, int64_t records,
                   std::optional<std::string> beside, const std::string& example) {
  Finding& finding = found_[found];
  if (finding.example.empty()) finding.example = example;
  if (finding.records == 0 || at < finding.at) finding.at = at;
  finding.records += records;
  if (!beside.has_value()) return;
  explained_.insert(found);
  if (finding.beside.empty()) finding.beside = *std::move(beside);
}

int64_t Findings::LostOf(const std::string& topic) const {
  int64_t records = 0;
  for (const auto& [found, finding] : found_) {
    if (found.kind == Finding::Kind::kLost && found.topic == topic) records += finding.records;
  }
  return records;
}

std::vector<Finding> Findings::Take() {
  std::vector<Finding> all;
  for (auto& [found, finding] : found_) {
    finding.kind = found.kind;
    finding.topic = found.topic;
    if (found.client >= 0) finding.client = evidence_.clients[static_cast<size_t>(found.client)];
    finding.reader = found.reader;
    finding.remedy = found.remedy;
    finding.is_note = found.is_note;
    if (!explained_.contains(found)) finding.beside = FailureBeside(evidence_, finding.at);
    if (found.kind == Finding::Kind::kRepeated) {
      finding.left_out = left_out_[{found.topic, found.reader}];
    }
    finding.advice = AdviceFor(finding.remedy, finding.client.software);
    if (found.is_note && found.kind == Finding::Kind::kSkipped)
      finding.advice = "nothing, if it keeps its own position, as it would for a changelog";
    all.push_back(std::move(finding));
  }
  std::stable_sort(all.begin(), all.end(),
                   [](const Finding& a, const Finding& b) { return a.at < b.at; });
  return all;
}

}  // namespace quorate::chaos
