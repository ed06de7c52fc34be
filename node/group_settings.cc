#include "node/group_settings.h"

#include <cstdint>

namespace quorate {
namespace group_rows {
namespace {

constexpr int64_t kInt = INT32_MAX;
constexpr bool kDynamic = true;

constexpr FieldSetting<ConsumerGroupOptions> kConsumerGroup[] = {
    {"group.consumer.assignment.interval.ms",
     "Shortest time between two target assignments of a consumer group.",
     &ConsumerGroupOptions::assignment_interval, 0, kInt, kDynamic},
    {"group.consumer.assignor.offload.enable", "Whether assignors run outside the data thread.",
     &ConsumerGroupOptions::offload_assignor},
    {"group.consumer.heartbeat.interval.ms",
     "How often members of the consumer protocol send a heartbeat.",
     &ConsumerGroupOptions::heartbeat_interval, 1, kInt},
    {"group.consumer.max.assignment.interval.ms",
     "Highest consumer.assignment.interval.ms of a group.",
     &ConsumerGroupOptions::max_assignment_interval, 0, kInt},
    {"group.consumer.max.heartbeat.interval.ms",
     "Highest consumer.heartbeat.interval.ms of a group.",
     &ConsumerGroupOptions::max_heartbeat_interval, 1, kInt},
    {"group.consumer.max.session.timeout.ms", "Highest consumer.session.timeout.ms of a group.",
     &ConsumerGroupOptions::max_session_timeout, 1, kInt},
    {"group.consumer.max.size", "Most members of a group of the consumer protocol.",
     &ConsumerGroupOptions::max_size, 1, kInt},
    {"group.consumer.min.assignment.interval.ms",
     "Lowest consumer.assignment.interval.ms of a group.",
     &ConsumerGroupOptions::min_assignment_interval, 0, kInt},
    {"group.consumer.min.heartbeat.interval.ms",
     "Lowest consumer.heartbeat.interval.ms of a group.",
     &ConsumerGroupOptions::min_heartbeat_interval, 1, kInt},
    {"group.consumer.min.session.timeout.ms", "Lowest consumer.session.timeout.ms of a group.",
     &ConsumerGroupOptions::min_session_timeout, 1, kInt},
    {"group.consumer.regex.refresh.interval.ms",
     "How often subscribed patterns are resolved again, which applies changed ACLs.",
     &ConsumerGroupOptions::regex_refresh_interval, 10000, kInt},
    {"group.consumer.session.timeout.ms",
     "A member of the consumer protocol is removed after this time without a heartbeat.",
     &ConsumerGroupOptions::session_timeout, 1, kInt},
};

constexpr FieldSetting<ShareGroupOptions> kShareGroup[] = {
    {"group.share.assignment.interval.ms",
     "Shortest time between two target assignments of a share group.",
     &ShareGroupOptions::assignment_interval, 0, kInt, kDynamic},
    {"group.share.assignor.offload.enable", "Whether the assignor runs outside the data thread.",
     &ShareGroupOptions::offload_assignor},
    {"group.share.delivery.count.limit", "A record is archived after this many deliveries.",
     &ShareGroupOptions::delivery_limit, 2, 10},
    {"group.share.heartbeat.interval.ms", "How often members of a share group send a heartbeat.",
     &ShareGroupOptions::heartbeat_interval, 1, kInt},
    {"group.share.initialize.retry.interval.ms",
     "How often a share group checks that its partitions have state.",
     &ShareGroupOptions::initialize_retry_interval, 1, kInt},
    {"group.share.max.assignment.interval.ms", "Highest share.assignment.interval.ms of a group.",
     &ShareGroupOptions::max_assignment_interval, 0, kInt},
    {"group.share.max.delivery.count.limit", "Highest share.delivery.count.limit of a group.",
     &ShareGroupOptions::max_delivery_limit, 5, 25},
    {"group.share.max.heartbeat.interval.ms", "Highest share.heartbeat.interval.ms of a group.",
     &ShareGroupOptions::max_heartbeat_interval, 1, kInt},
    {"group.share.max.partition.max.record.locks",
     "Highest share.partition.max.record.locks of a group.", &ShareGroupOptions::max_max_locks,
     2000, 10000},
    {"group.share.max.record.lock.duration.ms", "Highest share.record.lock.duration.ms of a group.",
     &ShareGroupOptions::max_lock_duration, 30000, 3600000},
    {"group.share.max.session.timeout.ms", "Highest share.session.timeout.ms of a group.",
     &ShareGroupOptions::max_session_timeout, 1, kInt},
    {"group.share.max.share.sessions", "Most share sessions on one broker.",
     &ShareGroupOptions::max_sessions, 1, kInt},
    {"group.share.max.size", "Most members of a share group.", &ShareGroupOptions::max_size, 1,
     1000},
    {"group.share.min.assignment.interval.ms", "Lowest share.assignment.interval.ms of a group.",
     &ShareGroupOptions::min_assignment_interval, 0, kInt},
    {"group.share.min.delivery.count.limit", "Lowest share.delivery.count.limit of a group.",
     &ShareGroupOptions::min_delivery_limit, 2, 5},
    {"group.share.min.heartbeat.interval.ms", "Lowest share.heartbeat.interval.ms of a group.",
     &ShareGroupOptions::min_heartbeat_interval, 1, kInt},
    {"group.share.min.partition.max.record.locks",
     "Lowest share.partition.max.record.locks of a group.", &ShareGroupOptions::min_max_locks, 100,
     2000},
    {"group.share.min.record.lock.duration.ms", "Lowest share.record.lock.duration.ms of a group.",
     &ShareGroupOptions::min_lock_duration, 1000, 30000},
    {"group.share.min.session.timeout.ms", "Lowest share.session.timeout.ms of a group.",
     &ShareGroupOptions::min_session_timeout, 1, kInt},
    {"group.share.partition.max.record.locks",
     "Most records that a share group has in flight in one partition.",
     &ShareGroupOptions::max_locks, 100, 10000},
    {"group.share.record.lock.duration.ms", "How long a member of a share group may hold a record.",
     &ShareGroupOptions::lock_duration, 1000, 3600000},
    {"group.share.session.timeout.ms",
     "A member of a share group is removed after this time without a heartbeat.",
     &ShareGroupOptions::session_timeout, 1, kInt},
};

constexpr FieldSetting<ShareStateOptions> kShareState[] = {
    {"share.coordinator.cold.partition.snapshot.interval.ms",
     "The state of an idle share partition is written again after this time, so that the log can "
     "be trimmed.",
     &ShareStateOptions::cold_snapshot_interval, 1, kInt},
    {"share.coordinator.snapshot.update.records.per.snapshot",
     "Updates of a share partition between two snapshots.",
     &ShareStateOptions::updates_per_snapshot, 0, 500},
    {"share.coordinator.state.topic.min.isr",
     "min.insync.replicas of the share state topic, when it is created.",
     &ShareStateOptions::topic_min_isr, 1},
    {"share.coordinator.state.topic.num.partitions",
     "Partitions of the share state topic, when it is created.",
     &ShareStateOptions::topic_partitions, 1, kInt},
    {"share.coordinator.state.topic.prune.interval.ms",
     "How often the share state topic is trimmed, besides whenever it has grown.",
     &ShareStateOptions::prune_interval, 1, kInt},
    {"share.coordinator.state.topic.replication.factor",
     "Replicas of the share state topic, when it is created; if left out, at most those of the "
     "offsets topic.",
     &ShareStateOptions::topic_replication_factor, 1},
    {"share.coordinator.state.topic.segment.bytes",
     "segment.bytes of the share state topic, when it is created.",
     &ShareStateOptions::topic_segment_bytes, 1, kInt},
    {"share.coordinator.write.timeout.ms", "How long a write of share state may take.",
     &ShareStateOptions::write_timeout, 1, kInt},
};

constexpr FieldSetting<StreamsGroupOptions> kStreamsGroup[] = {
    {"group.streams.acceptable.recovery.lag",
     "The lag at which a member considers a state store caught up.",
     &StreamsGroupOptions::acceptable_recovery_lag},
    {"group.streams.assignment.interval.ms",
     "Shortest time between two target assignments of a streams group.",
     &StreamsGroupOptions::assignment_interval, 0, kInt, kDynamic},
    {"group.streams.assignor.offload.enable", "Whether the assignor runs outside the data thread.",
     &StreamsGroupOptions::offload_assignor},
    {"group.streams.heartbeat.interval.ms",
     "How often members of a streams group send a heartbeat.",
     &StreamsGroupOptions::heartbeat_interval, 1, kInt},
    {"group.streams.initial.rebalance.delay.ms",
     "How long the first assignment of a streams group waits for more members.",
     &StreamsGroupOptions::initial_delay, 0, kInt},
    {"group.streams.max.assignment.interval.ms",
     "Highest streams.assignment.interval.ms of a group.",
     &StreamsGroupOptions::max_assignment_interval, 0, kInt},
    {"group.streams.max.heartbeat.interval.ms", "Highest streams.heartbeat.interval.ms of a group.",
     &StreamsGroupOptions::max_heartbeat_interval, 1, kInt},
    {"group.streams.max.session.timeout.ms", "Highest streams.session.timeout.ms of a group.",
     &StreamsGroupOptions::max_session_timeout, 1, kInt},
    {"group.streams.max.size", "Most members of a streams group.", &StreamsGroupOptions::max_size,
     1, kInt},
    {"group.streams.max.standby.replicas", "Highest streams.num.standby.replicas of a group.",
     &StreamsGroupOptions::max_standby_replicas, 0, kInt},
    {"group.streams.min.assignment.interval.ms",
     "Lowest streams.assignment.interval.ms of a group.",
     &StreamsGroupOptions::min_assignment_interval, 0, kInt},
    {"group.streams.min.heartbeat.interval.ms", "Lowest streams.heartbeat.interval.ms of a group.",
     &StreamsGroupOptions::min_heartbeat_interval, 1, kInt},
    {"group.streams.min.session.timeout.ms", "Lowest streams.session.timeout.ms of a group.",
     &StreamsGroupOptions::min_session_timeout, 1, kInt},
    {"group.streams.min.task.offset.interval.ms",
     "Lowest streams.task.offset.interval.ms of a group.",
     &StreamsGroupOptions::min_task_offset_interval, 1, kInt},
    {"group.streams.num.standby.replicas", "Standby copies of each stateful task.",
     &StreamsGroupOptions::standby_replicas, 0, kInt},
    {"group.streams.session.timeout.ms",
     "A member of a streams group is removed after this time without a heartbeat.",
     &StreamsGroupOptions::session_timeout, 1, kInt},
    {"group.streams.task.offset.interval.ms",
     "How often members of a streams group report their task offsets.",
     &StreamsGroupOptions::task_offset_interval, 1, kInt},
};

}  // namespace
}  // namespace group_rows

std::span<const FieldSetting<ConsumerGroupOptions>> ConsumerGroupSettings() {
  return group_rows::kConsumerGroup;
}
std::span<const FieldSetting<ShareGroupOptions>> ShareGroupSettings() {
  return group_rows::kShareGroup;
}
std::span<const FieldSetting<ShareStateOptions>> ShareStateSettings() {
  return group_rows::kShareState;
}
std::span<const FieldSetting<StreamsGroupOptions>> StreamsGroupSettings() {
  return group_rows::kStreamsGroup;
}

}  // namespace quorate
