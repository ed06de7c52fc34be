// quorate why: records and topics that are gone, and whose doing it was.
#include <algorithm>

#include "absl/strings/str_format.h"
#include "cli/terminal/text.h"
#include "cli/topic/deleted_topics.h"
#include "cli/why/why.h"
#include "history/past_answers.h"

namespace quorate {
namespace {

using Weight = WhyFinding::Weight;

// Who deleted the topic `id`, as far as the log tells.
std::string DeleterOf(MetadataPast* past, const Uuid& id) {
  const auto decisions = DecisionsOn(past, StatePath({"deleted_topic", id.ToString()}), 1);
  if (!decisions.ok() || decisions->empty()) return "";
  const auto cause = DecodeCause(decisions->front().batch->cause);
  return cause.ok() ? WhoAndWhy(*cause) : "";
}

}  // namespace

std::optional<WhyFinding> DeletedTopic(MetadataPast* past, const std::string& name) {
  const auto kept = DeletedTopicsIn(past);
  if (!kept.ok()) return std::nullopt;
  const auto last =
      std::ranges::find_if(*kept, [&](const DeletedTopicView& one) { return one.name == name; });
  if (last == kept->end()) return std::nullopt;
  WhyFinding finding;
  finding.weight = Weight::kWas;
  finding.kind = "topic-deleted";
  finding.what = absl::StrFormat(
      "a topic %s was deleted, with its records; the one that is there now was made since", name);
  finding.since = last->deleted_ms;
  finding.because = DeleterOf(past, last->id);
  finding.next = absl::StrFormat(
      "quorate topic restore %s   # what was written since stays readable, under another name",
      ShellWord(name));
  return finding;
}

std::optional<WhyFinding> TopicGone(MetadataPast* past, const StatePath& path) {
  const std::string& name = path.parts()[1];
  const StatePath topic({"topics", name});
  // It may only lack the partition that was asked about.
  if (path != topic && StateBefore(past, std::nullopt, topic).ok()) return std::nullopt;
  const auto decisions = DecisionsOn(past, topic, 1, std::nullopt);
  if (!decisions.ok() || decisions->empty()) return std::nullopt;
  const MetadataBatch& batch = *decisions->front().batch;
  WhyFinding finding;
  finding.kind = "topic-deleted";
  finding.what = absl::StrFormat("there is no topic %s any more: it was deleted", name);
  finding.since = batch.append_time;
  if (const auto cause = DecodeCause(batch.cause); cause.ok()) finding.because = WhoAndWhy(*cause);
  finding.next = DeletedTopic(past, name).has_value()
                     ? "quorate topic restore " + ShellWord(name)
                     : "its records are gone; quorate topic create " + ShellWord(name);
  return finding;
}

}  // namespace quorate
