// quorate topic delete, restore, list --deleted
#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "admin/deleted_topics.h"
#include "admin/group_view.h"
#include "admin/topics.h"
#include "base/posix/posix_clock.h"
#include "base/printable.h"
#include "cli/shared/metadata_source.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/topic/topic_options.h"
#include "diagnosis/checks.h"
#include "diagnosis/disk_findings.h"
#include "diagnosis/topic_stakes.h"
#include "history/moment.h"
#include "metadata/deleted_topics.h"
#include "proto/kafka/error.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using nlohmann::json;

std::string TopicSizeText(const TopicSize& size, bool is_partial = false) {
  return absl::StrFormat("%s, %s%s on all replicas", Counted(size.partitions, "partition"),
                         is_partial ? "at least " : "", SizeText(size.bytes));
}

absl::StatusOr<std::vector<DeletedTopicView>> ReadDeletedTopics(const ClientOptions& client) {
  Q_ASSIGN_OR_RETURN(const auto past, OpenPast({"", client}));
  return DeletedTopicsIn(past.get());
}

void PrintTopicChange(const char* schema, const TopicOptions& options, json fields) {
  fields.update(json{{"schema", schema}, {"name", options.topic}, {"dry_run", options.dry_run}});
  if (options.client.json()) PrintJson(std::move(fields));
}

int PreviewDeletion(BrokerClients& client, const TopicOptions& options, const std::string& what) {
  const absl::StatusOr<TopicSize> size = SizeOfTopic(client, options.topic).Take(CommandGaps());
  if (!size.ok()) return ReportTopicError(options, what, size.status());
  PrintTopicChange("quorate.topic.delete/1", options, {{"existed", true}, {"bytes", size->bytes}});
  if (options.client.json()) return kExitDone;
  PrintLine(absl::StrFormat("Would delete topic %s: %s%s", options.topic,
                            TopicSizeText(*size, !CommandGaps()->empty()),
                            options.now ? ", permanently" : ""));
  const auto stakes = StakesOf(client, options.topic);
  AddGaps(stakes.ok() ? stakes->missing
                      : Gaps{"its clients: " + std::string(stakes.status().message())},
          CommandGaps());
  if (!stakes.ok()) return kExitDone;
  for (const std::string& line : InWords(*stakes, PosixClock().WallNow())) {
    PrintLine("  " + Printable(line));
  }
  return kExitDone;
}

void PrintDeleted(const TopicOptions& options, const absl::StatusOr<TopicSize>& size,
                  int64_t kept_until_ms) {
  PrintLine("Deleted topic " + options.topic);
  if (kept_until_ms <= 0) return;
  PrintLine(
      absl::StrFormat("It can be restored until %s, unless space runs low%s: %s",
                      TimeText(kept_until_ms), size.ok() ? " (" + TopicSizeText(*size) + ")" : "",
                      Suggest(options.client, Suggestion("topic restore {topic}", options.topic))));
}

int DeleteOne(const TopicOptions& options) {
  const std::string what = absl::StrFormat("topic '%s' not deleted", options.topic);
  if (!options.dry_run &&
      !Confirmed(options.yes,
                 absl::StrFormat("Delete topic %s and all its records?", options.topic))) {
    return ReportError(what, NotConfirmed());
  }
  return WithBrokers(options.client, what, [&](BrokerClients& client) {
    if (options.dry_run) return PreviewDeletion(client, options, what);
    const bool tells = !options.client.json() && !options.kafka_output;
    absl::StatusOr<TopicSize> size = absl::UnknownError("not asked for");
    Gaps unmeasured;
    if (tells && !options.now) size = SizeOfTopic(client, options.topic).Take(&unmeasured);
    if (!unmeasured.empty()) size = absl::UnavailableError(unmeasured[0]);
    const auto kept_until = DeleteTopics(client, {options.topic}, options.now);
    if (options.if_exists &&
        kafka::CarriedError(kept_until.status()) == KafkaError::kUnknownTopicOrPartition) {
      PrintTopicChange("quorate.topic.delete/1", options, {{"existed", false}});
      if (tells) PrintLine("There was no topic " + options.topic);
      return +kExitDone;
    }
    if (!kept_until.ok()) return ReportTopicError(options, what, kept_until.status());
    PrintTopicChange("quorate.topic.delete/1", options,
                     {{"existed", true}, {"kept_until_ms", *kept_until}});
    if (tells) PrintDeleted(options, size, *kept_until);
    return +kExitDone;
  });
}

// The groups whose members read the topic that has this name now, if there is one.
absl::StatusOr<std::vector<std::string>> GroupsOnNewerTopic(const ClientOptions& client,
                                                            const std::string& topic, Gaps* gaps) {
  Q_ASSIGN_OR_RETURN(BlockingBrokers clients, ConnectBrokers(client));
  Q_ASSIGN_OR_RETURN(const auto metadata, MetadataOf(clients, {topic}));
  std::vector<std::string> groups;
  const auto exists = [](const TopicMetadata& one) { return !one.partitions.empty(); };
  if (std::ranges::none_of(metadata.topics, exists)) return groups;
  for (const GroupView& view : ViewGroups(clients, kMaxExaminedGroups).Take(gaps)) {
    // A classic group shows no assignments while it rebalances.
    const bool rebalances = !view.epochs && !view.members.empty() && view.state != "Stable";
    const auto is_read = [&](const auto& one) {
      return one.first.first == topic && (rebalances || view.ReaderOf(one.first) != nullptr);
    };
    if (std::ranges::any_of(view.positions, is_read)) groups.push_back(view.id);
  }
  return groups;
}

}  // namespace

absl::Status CheckNewerTopicIsUnread(const ClientOptions& client, const std::string& topic) {
  Gaps gaps;
  Q_ASSIGN_OR_RETURN(const auto groups, GroupsOnNewerTopic(client, topic, &gaps));
  if (groups.empty() && gaps.empty()) return absl::OkStatus();
  const std::string why =
      groups.empty() ? absl::StrFormat(
                           "the consumers of the newer topic %s are not known (%s), and would skip "
                           "restored records. Make sure that none runs, and then",
                           topic, gaps.front())
                     : absl::StrFormat(
                           "the members of %s read the newer topic %s, and would skip restored "
                           "records. Stop them first, or to accept that,",
                           absl::StrJoin(groups, ", "), topic);
  return absl::FailedPreconditionError(absl::StrFormat(
      "%s run: %s", why, Suggest(client, Suggestion("topic restore {topic} --force", topic))));
}

int DeleteTopic(const TopicOptions& options) {
  // Kafka's tool deletes all topics that a pattern matches.
  if (!options.kafka_output || CanBeName(options.topic)) return DeleteOne(options);
  const std::string what = absl::StrFormat("topics '%s' not deleted", options.topic);
  return WithClient(options, what, [&](AdminClient& client) {
    const auto names = TopicsNamed(client, options);
    if (!names.ok()) return ReportError(what, names.status());
    if (names->empty() && !options.if_exists) {
      return ReportTopicError(options, what,
                              kafka::KafkaStatus(KafkaError::kUnknownTopicOrPartition));
    }
    for (const std::string& name : *names) {
      TopicOptions one = options;
      one.topic = name;
      if (const int code = DeleteOne(one); code != kExitDone) return code;
    }
    return +kExitDone;
  });
}

// The last one of a name comes back, which may be one that a client made by itself meanwhile.
void TellNamesakes(const TopicOptions& options) {
  const absl::StatusOr<std::vector<DeletedTopicView>> topics = ReadDeletedTopics(options.client);
  if (!topics.ok()) return;
  bool skips_first = options.dry_run;  // It is the one that would be restored.
  for (const DeletedTopicView& topic : *topics) {
    if (topic.name != options.topic || std::exchange(skips_first, false)) continue;
    PrintLine(absl::StrFormat(
        "Another topic of this name was deleted at %s. This command restores it, and renames the "
        "current one: %s",
        TimeText(topic.deleted_ms),
        Suggest(options.client,
                Suggestion("topic restore {topic} --id {id}", topic.name, topic.id.ToString()))));
  }
}

int RestoreTopic(const TopicOptions& options) {
  const std::string what = absl::StrFormat("topic '%s' not restored", options.topic);
  TopicToRestore topic{.name = options.topic};
  if (!options.id.empty()) {
    const std::optional<Uuid> id = Uuid::Parse(options.id);
    if (!id) {
      return ReportUsage(
          what,
          absl::InvalidArgumentError(absl::StrFormat(
              "--id %s: 22 characters as `topic list --deleted` shows them expected", options.id)));
    }
    topic.id = *id;
  }
  return WithClient(options, what, [&](AdminClient& client) {
    const std::string name = options.id.empty() ? "" : NameOfDeletedTopic(client, topic.id);
    if (!name.empty() && !options.topic.empty() && name != options.topic)
      return ReportUsage(what, absl::InvalidArgumentError("--id is that of topic " + name));
    auto displaced = RestoreTopics(client, {topic}, /*dry_run=*/true);
    if (displaced.ok() && !options.force) {
      const absl::Status unread = CheckNewerTopicIsUnread(options.client, options.topic);
      if (!unread.ok()) return ReportError(what, unread);
    }
    if (displaced.ok() && !options.dry_run)
      displaced = RestoreTopics(client, {topic}, /*dry_run=*/false);
    if (!displaced.ok()) {
      return ReportError(what, displaced.status(),
                         Suggest(options.client, Suggestion("topic list --deleted")));
    }
    if (!options.client.json() && !options.kafka_output) {
      PrintLine((options.dry_run ? "Would restore topic " : "Restored topic ") + options.topic);
    }
    if (!options.dry_run) {
      const absl::Status all = RestoreDisplaced(client, *displaced, options.client);
      if (!all.ok()) return ReportError("only the older topic is back", all);
    }
    const bool tells = !options.client.json() && !options.kafka_output;
    PrintTopicChange(
        "quorate.topic.restore/1", options,
        {{"newer_topic", displaced->empty() ? json() : json(displaced->front().name_now)}});
    if (tells && options.id.empty()) TellNamesakes(options);
    return +kExitDone;
  });
}

int ListDeletedTopics(const TopicOptions& options) {
  const absl::StatusOr<std::vector<DeletedTopicView>> topics = ReadDeletedTopics(options.client);
  if (!topics.ok()) return ReportUnreached("topics not listed", topics.status(), options.client);
  if (options.client.json()) {
    json out = {{"schema", "quorate.topic.deleted/1"}, {"topics", json::array()}};
    for (const DeletedTopicView& topic : *topics) {
      out["topics"].push_back({{"name", topic.name},
                               {"topic_id", topic.id.ToString()},
                               {"partitions", topic.partitions},
                               {"deleted_ms", topic.deleted_ms},
                               {"kept_until_ms", topic.kept_until_ms}});
    }
    PrintJson(out);
    return kExitDone;
  }
  if (topics->empty()) {
    PrintLine("There are no deleted topics to restore");
    return kExitDone;
  }
  std::vector<std::vector<std::string>> rows;
  for (const DeletedTopicView& topic : *topics) {
    rows.push_back({topic.name, std::to_string(topic.partitions), TimeText(topic.deleted_ms),
                    topic.kept_until_ms == kKeptUntilRestored ? "it is restored"
                                                              : TimeText(topic.kept_until_ms),
                    topic.id.ToString()});
  }
  PrintTable({"NAME", "PARTITIONS", "DELETED", "KEPT UNTIL", "ID"}, rows);
  return kExitDone;
}

absl::Status RestoreDisplaced(BrokerChannel& client, const std::vector<DisplacedTopic>& topics,
                              const ClientOptions& options) {
  for (const DisplacedTopic& topic : topics) {
    const absl::Status status = RestoreDisplaced(client, topic);
    if (!status.ok()) {
      return absl::Status(
          status.code(),
          absl::StrFormat("what was written to '%s' meanwhile is not readable yet (%s); later: %s",
                          topic.name, status.message(),
                          Suggest(options, Suggestion("topic restore {topic}", topic.name_now))));
    }
    if (!options.json())
      PrintLine(absl::StrFormat("The records that were written since the deletion are in topic %s",
                                topic.name_now));
  }
  return absl::OkStatus();
}

}  // namespace quorate
