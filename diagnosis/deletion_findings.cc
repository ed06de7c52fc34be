#include "diagnosis/deletion_findings.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "absl/strings/str_format.h"
#include "admin/deleted_topics.h"
#include "admin/suggestion.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "diagnosis/setting_origin.h"
#include "history/past_answers.h"
#include "history/state_path.h"

namespace quorate {
namespace {

using Weight = WhyFinding::Weight;

// A setting that somebody changed within this time may not do what was meant.
constexpr std::string_view kDeletingKeys[] = {"retention.ms", "retention.bytes", "cleanup.policy"};

// Who deleted the topic `id`, as far as the log tells.
std::string DeleterOf(MetadataPast* past, const Uuid& id) {
  const auto decisions = DecisionsOn(past, StatePath({"deleted_topic", id.ToString()}), 1);
  if (!decisions.ok() || decisions->empty()) return "";
  const auto cause = DecodeCause(decisions->front().batch->cause);
  return cause.ok() ? WhoAndWhy(*cause) : "";
}

}  // namespace

WhyFinding FindingOf(const UnreadLoss& loss) {
  WhyFinding finding;
  finding.weight = loss.has_members ? Weight::kNow : Weight::kWas;
  finding.kind = "group-records-gone";
  finding.what = absl::StrFormat(
      "%d records of %s were deleted unread by group %s: it is at %d of partition %d, which begins "
      "at %d",
      loss.records, loss.topic, loss.group, loss.committed, loss.partition, loss.begin);
  finding.because =
      "retention or a DeleteRecords request removed records before the group consumed them";
  finding.next = "auto.offset.reset of its consumers decides where they resume";
  finding.topic = loss.topic;
  finding.log_start = {loss.partition, loss.begin};
  return finding;
}

absl::Status ExplainDeletions(MetadataPast* past, WallMillis now, WhyFindings* findings) {
  const auto is_asked = [](const WhyFinding& finding) { return !finding.topic.empty(); };
  if (std::none_of(findings->begin(), findings->end(), is_asked)) return absl::OkStatus();
  Q_ASSIGN_OR_RETURN(PastWalk walk, past->WalkTo(std::nullopt, RecordFocus(StatePath())));
  for (WhyFinding& finding : *findings) {
    if (!is_asked(finding)) continue;
    std::optional<SettingOrigin> newest;
    for (const std::string_view key : kDeletingKeys) {
      Q_ASSIGN_OR_RETURN(auto origin, OriginOf(past, walk.image(), finding.topic, key));
      if (origin && (!newest || origin->time > newest->time)) newest = std::move(origin);
    }
    if (!newest) continue;
    finding.because = newest->Text();
    if (finding.weight == Weight::kNext) {
      finding.next = newest->undo + "   # typed now, none of these is lost";
      continue;
    }
    finding.next = newest->undo + "   # for what is written from now on";
    if (now - newest->time < kDayMs) finding.weight = Weight::kNow;
  }
  return absl::OkStatus();
}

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
  finding.next = Suggestion("topic restore {topic}", name)
                     .text("what was written since stays readable, under another name");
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
                     ? Suggestion("topic restore {topic}", name).text()
                     : "its records are gone; " + Suggestion("topic create {topic}", name).text();
  return finding;
}

WhyFindings DeletedUnread(const GroupView& group, const std::string& topic) {
  std::map<std::string, UnreadLoss> losses;  // by topic
  for (const auto& [name, position] : group.positions) {
    if (position.lost() == 0 || (!topic.empty() && name.first != topic)) continue;
    const auto [loss, is_new] = losses.try_emplace(name.first);
    if (is_new) {
      loss->second = {group.id,    !group.members.empty(), name.first,    0,
                      name.second, position.committed,     position.begin};
    }
    loss->second.records += position.lost();
  }
  WhyFindings findings;
  for (const auto& [name, loss] : losses) findings.push_back(FindingOf(loss));
  return findings;
}

}  // namespace quorate
