#include "console/web/event_scope.h"

#include <algorithm>

#include "absl/strings/numbers.h"
#include "admin/acl_access.h"
#include "base/status_macros.h"
#include "history/record_subject.h"
#include "metadata/acls.h"

namespace quorate {

void EventScope::Add(std::string_view bytes, const MetadataImage& image) {
  const RecordSubject subject = SubjectOf(bytes);
  if (!subject.topic.is_zero()) {
    if (topics.empty() || topics.back() != subject.topic) topics.push_back(subject.topic);
    return;
  }
  if (subject.type == pb::MetadataRecord::kTopic) return;  // Its partitions follow.
  pb::MetadataRecord record;
  if (!record.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return;
  if (record.has_register_broker()) brokers.emplace(record.register_broker().broker_id());
  if (record.has_broker_change()) brokers.emplace(record.broker_change().broker_id());
  if (record.has_acl()) {
    if (const absl::StatusOr<Acl> acl = AclOf(record.acl()); acl.ok()) acls.push_back(*acl);
  }
  if (!record.has_config() || record.config().resource_type() == pb::ConfigRecord::GROUP) return;
  // A reassignment's throttle applies only to the topics that were configured with it.
  if (!topics.empty() && record.config().name().ends_with(".throttled.rate")) return;
  const std::string& name = record.config().resource_name();
  if (record.config().resource_type() == pb::ConfigRecord::TOPIC) {
    if (const TopicImage* const topic = image.FindTopicByName(name)) topics.push_back(topic->id);
  } else if (int32_t broker = 0; absl::SimpleAtoi(name, &broker)) {
    brokers.emplace(broker);
  } else {
    has_all_brokers = true;
  }
}

bool EventScope::Concerns(const TopicImage& topic) const {
  const auto names_it = [&topic](const Acl& acl) {
    return AppliesTo(acl, ResourceType::kTopic, topic.name);
  };
  if (has_all_brokers || std::ranges::count(topics, topic.id) > 0 ||
      std::ranges::any_of(acls, names_it))
    return true;
  for (const NodeId broker : brokers) {
    for (const auto& [index, state] : topic.partitions) {
      if (Contains(state.replicas, broker)) return true;
    }
  }
  return false;
}

bool EventScope::ConcernsGroup(const std::string& group) const {
  return std::ranges::any_of(
      acls, [&group](const Acl& acl) { return AppliesTo(acl, ResourceType::kGroup, group); });
}

absl::StatusOr<EventScopes> ReadEventScopes(MetadataPast* past, const MetadataImage& image,
                                            const FlagFinder& finder, const EventScopes& known) {
  EventScopes scopes;
  auto flag = finder.flags().begin();
  const auto end = finder.flags().end();
  for (; flag != end; ++flag) {
    const auto found = known.find(flag->record);
    if (found != known.end() && found->second->end == flag->end) {
      scopes.insert(*found);
    } else if (flag->record >= past->log().begin()) {
      break;
    }
  }
  if (flag == end) return scopes;
  EventScope scope;
  std::string trigger;
  const auto take = [&](const MetadataBatchView& batch) -> absl::StatusOr<bool> {
    if (batch.control() || batch.first() < flag->record) return true;
    // Unrelated decisions can lie between those that a flag stands for.
    Q_ASSIGN_OR_RETURN(const auto decoded, batch.Decode());
    const Cause cause = DecodeCause(decoded->cause).value_or(Cause());
    if (batch.first() == flag->record) trigger = cause.trigger;
    Q_RETURN_IF_ERROR(batch.ForEachRecord([&](LogIndex, std::string_view record) {
      if (cause.trigger == trigger) scope.Add(record, image);
      return absl::OkStatus();
    }));
    if (batch.end() < flag->end) return true;
    scope.end = flag->end;
    scopes[flag->record] = std::make_shared<const EventScope>(std::exchange(scope, {}));
    return ++flag != end;
  };
  Q_RETURN_IF_ERROR(past->log().Read(flag->record, take));
  return scopes;
}

}  // namespace quorate
