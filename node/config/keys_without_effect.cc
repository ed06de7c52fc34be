// The settings of Apache Kafka that are accepted and do nothing here, by the reason.
#include <span>

#include "node/config/config_keys.h"
#include "node/config/key_rows.h"

namespace quorate {
namespace {

using namespace key_rows;  // NOLINT: the words of the rows

constexpr ConfigKey kVerification[] = {
    Int("add.partitions.to.txn.retry.backoff.max.ms", "100", 0),
    Int("add.partitions.to.txn.retry.backoff.ms", "20", 1),
    Dynamic(Bool("transaction.partition.verification.enable", "true")),
};

constexpr ConfigKey kPaces[] = {
    Int("producer.id.expiration.check.interval.ms", "600000", 1),
    Int("transaction.state.log.load.buffer.size", "5242880", 1),
};

constexpr ConfigKey kShareGroups[] = {
    Bool("errors.deadletterqueue.auto.create.topics.enable", "false"),
    Text("errors.deadletterqueue.topic.name.prefix", "dlq."),
    List("group.share.assignors", "simple"),
    Text("group.share.dlq.manager.class.name",
         "org.apache.kafka.server.share.dlq.DefaultShareGroupDLQManager"),
    Foreign("group.share.enable"),
    Foreign("group.share.max.groups"),
    Text("group.share.persister.class.name",
         "org.apache.kafka.server.share.persister.DefaultStatePersister"),
    Int("share.coordinator.append.linger.ms", "-1", -1),
    Dynamic(Int("share.coordinator.cached.buffer.max.bytes", "1048588", 524288)),
    Int("share.coordinator.load.buffer.size", "5242880", 1),
    Int("share.coordinator.state.topic.compression.codec", "0"),
    Int("share.coordinator.threads", "1", 1),
    Foreign("share.fetch.max.fetch.records"),
    Int("share.fetch.purgatory.purge.interval.requests", "1000"),
};

constexpr ConfigKey kNewGroups[] = {
    Foreign("group.coordinator.new.enable"),
    List("group.streams.assignors", "sticky"),
    Int("group.streams.max.warmup.replicas", "20", 0),
    Int("group.streams.num.warmup.replicas", "2", 0),
    List("group.streams.rack.aware.assignment.tags"),
    Class("group.streams.topology.description.plugin.class"),
};

constexpr ConfigKey kTiers[] = {
    Dynamic(Bool("follower.fetch.last.tiered.offset.enable", "false")),
    Dynamic(Int("remote.fetch.max.wait.ms", "500", 1)),
    Dynamic(Long("remote.list.offsets.request.timeout.ms", "30000", 1)),
    Dynamic(Long("remote.log.index.file.cache.total.size.bytes", "1073741824", 1)),
    Long("remote.log.index.file.cache.ttl.ms", "900000", -1),
    Dynamic(Int("remote.log.manager.copier.thread.pool.size", "10", 1)),
    Dynamic(Long("remote.log.manager.copy.max.bytes.per.second", "9223372036854775807", 1)),
    Int("remote.log.manager.copy.quota.window.num", "11", 1),
    Int("remote.log.manager.copy.quota.window.size.seconds", "1", 1),
    Dynamic(Int("remote.log.manager.expiration.thread.pool.size", "10", 1)),
    Dynamic(Long("remote.log.manager.fetch.max.bytes.per.second", "9223372036854775807", 1)),
    Int("remote.log.manager.fetch.quota.window.num", "11", 1),
    Int("remote.log.manager.fetch.quota.window.size.seconds", "1", 1),
    Dynamic(Int("remote.log.manager.follower.thread.pool.size", "2", 1)),
    Long("remote.log.manager.task.interval.ms", "30000", 1),
    Long("remote.log.manager.task.retry.backoff.max.ms", "30000", 1),
    Long("remote.log.manager.task.retry.backoff.ms", "500", 1),
    Number("remote.log.manager.task.retry.jitter", "0.2"),
    Int("remote.log.manager.thread.pool.size", "2", 1),
    Int("remote.log.metadata.custom.metadata.max.bytes", "128", 0),
    Text("remote.log.metadata.manager.class.name",
         "org.apache.kafka.server.log.remote.metadata.storage."
         "TopicBasedRemoteLogMetadataManager"),
    Text("remote.log.metadata.manager.class.path"),
    Text("remote.log.metadata.manager.impl.prefix", "rlmm.config."),
    Text("remote.log.metadata.manager.listener.name"),
    Int("remote.log.reader.max.pending.tasks", "100", 1),
    Dynamic(Int("remote.log.reader.threads", "10", 1)),
    Text("remote.log.storage.manager.class.name"),
    Text("remote.log.storage.manager.class.path"),
    Text("remote.log.storage.manager.impl.prefix", "rsm.config."),
    Bool("remote.log.storage.system.enable", "false"),
};

constexpr ConfigKey kQuotas[] = {
    Int("alter.log.dirs.replication.quota.window.num", "11", 1),
    Int("alter.log.dirs.replication.quota.window.size.seconds", "1", 1),
    Int("replication.quota.window.num", "11", 1),
    Int("replication.quota.window.size.seconds", "1", 1),
};

constexpr ConfigKey kMetrics[] = {
    Foreign("auto.include.jmx.reporter"),
    Int("kafka.metrics.polling.interval.secs", "10", 1),
    List("kafka.metrics.reporters"),
    Dynamic(List("metric.reporters", "org.apache.kafka.common.metrics.JmxReporter")),
    Int("metrics.num.samples", "2", 1),
    Text("metrics.recording.level", "INFO"),
    Long("metrics.sample.window.ms", "30000", 1),
    Int("telemetry.max.bytes", "1048576", 1),
};

constexpr ConfigKey kThreads[] = {
    Dynamic(Int("background.threads", "10", 1)),
    Int("delete.records.purgatory.purge.interval.requests", "1"),
    Int("fetch.purgatory.purge.interval.requests", "1000"),
    Int("group.coordinator.background.threads", "2", 1),
    Int("group.coordinator.threads", "4", 1),
    Dynamic(Int("num.io.threads", "8", 1)),
    Dynamic(Int("num.network.threads", "3", 1)),
    Dynamic(Int("num.recovery.threads.per.data.dir", "2", 1)),
    Int("num.replica.alter.log.dirs.threads", ""),
    Int("producer.purgatory.purge.interval.requests", "1000"),
    Int("queued.max.requests", "500", 1),
};

constexpr ConfigKey kSockets[] = {
    Int("replica.socket.receive.buffer.bytes", "65536"),
    Int("socket.listen.backlog.size", "50", 1),
    Int("socket.receive.buffer.bytes", "102400"),
    Int("socket.send.buffer.bytes", "102400"),
};

constexpr ConfigKey kRequests[] = {
    Int("controller.quorum.request.timeout.ms", "2000", 0),
    Int("controller.quorum.retry.backoff.ms", "20", 0),
    Int("controller.socket.timeout.ms", "30000"),
    Int("replica.fetch.backoff.ms", "1000", 0),
    Int("replica.fetch.min.bytes", "1"),
    Int("replica.socket.timeout.ms", "30000"),
    Int("request.timeout.ms", "30000"),
    Long("socket.connection.setup.timeout.max.ms", "30000"),
    Long("socket.connection.setup.timeout.ms", "10000"),
};

constexpr ConfigKey kCheckpoints[] = {
    Int("log.flush.offset.checkpoint.interval.ms", "60000", 0),
    Int("log.flush.start.offset.checkpoint.interval.ms", "60000", 0),
    Long("replica.high.watermark.checkpoint.interval.ms", "5000"),
};

constexpr ConfigKey kMetadataLog[] = {
    Long("controller.performance.always.log.threshold.ms", "2000", 0),
    Long("controller.performance.sample.period.ms", "60000", 100),
    Int("controller.quorum.fetch.max.bytes", "1048576", 1),
    Long("internal.metadata.delete.delay.millis", "60000"),
    Int("internal.metadata.log.segment.bytes", ""),
    Int("internal.metadata.max.batch.size.in.bytes", "8388608"),
    Foreign("internal.metadata.max.fetch.size.in.bytes"),
    Long("log.initial.task.delay.ms", "30000", 0),
    Foreign("metadata.log.segment.min.bytes"),
    Long("metadata.log.segment.ms", "604800000"),
    Int("metadata.max.idle.interval.ms", "500", 0),
};

constexpr ConfigKey kLogins[] = {
    List("early.start.listeners"),
};

constexpr ConfigKey kShutdown[] = {
    Bool("controlled.shutdown.enable", "true"),
    Foreign("controlled.shutdown.max.retries"),
    Foreign("controlled.shutdown.retry.backoff.ms"),
};

constexpr ConfigKey kOffsets[] = {
    Int("group.coordinator.append.linger.ms", "-1", -1),
    Dynamic(Int("group.coordinator.cached.buffer.max.bytes", "1048588", 524288)),
    Foreign("offsets.commit.required.acks"),
    Int("offsets.load.buffer.size", "5242880", 1),
    Int("offsets.topic.compression.codec", "0"),
};

constexpr ConfigKey kUnfinished[] = {
    Bool("unstable.api.versions.enable", "false"),
    Bool("unstable.feature.versions.enable", "false"),
};

constexpr ConfigKey kAddresses[] = {
    Foreign("advertised.host.name"),
    Foreign("advertised.port"),
    Foreign("host.name"),
    Foreign("port"),
};

constexpr ConfigKey kBeforeKafka4[] = {
    Foreign("broker.id.generation.enable"),
    Foreign("control.plane.listener.name"),
    Foreign("eligible.leader.replicas.enable"),
    Foreign("inter.broker.protocol.version"),
    Foreign("leader.imbalance.per.broker.percentage"),
    Foreign("log.message.downconversion.enable"),
    Foreign("log.message.format.version"),
    Foreign("log.message.timestamp.difference.max.ms"),
    Foreign("password.encoder.cipher.algorithm"),
    Foreign("password.encoder.iterations"),
    Foreign("password.encoder.key.length"),
    Foreign("password.encoder.keyfactory.algorithm"),
    Foreign(Password("password.encoder.old.secret")),
    Foreign(Password("password.encoder.secret")),
    Foreign("reserved.broker.max.id"),
};

// Those that do nothing for one reason.
struct Reason {
  std::string_view why;
  std::span<const ConfigKey> keys;
};

constexpr Reason kReasons[] = {
    {"what a transaction writes is always checked with its coordinator, at a pace of its own",
     kVerification},
    {"it happens at a pace of its own", kPaces},
    {"share groups have the stock assignor and state store, and no dead-letter topics",
     kShareGroups},
    {"streams groups have the stock assignor, without warm-up tasks, racks or descriptions",
     kNewGroups},
    {"there is no tiered storage: all segments are local", kTiers},
    {"replication throttles are not measured in windows", kQuotas},
    {"metrics are read over HTTP, and no classes are loaded for them", kMetrics},
    {"event loops serve all requests; see quorate.stream.loops and quorate.validation.threads",
     kThreads},
    {"the kernel sizes the buffers and queues of sockets", kSockets},
    {"requests between nodes wait on open connections, and are repeated when one breaks",
     kRequests},
    {"checkpoints are written at a pace of their own", kCheckpoints},
    {"the metadata log sets its own sizes and pace", kMetadataLog},
    {"no client is served before the ACLs are loaded", kLogins},
    {"a broker always hands its partitions over before it stops", kShutdown},
    {"offsets are written at once, in batches as they come", kOffsets},
    {"only finished versions are served", kUnfinished},
    {"listeners and advertised.listeners say it, as in Apache Kafka since version 3", kAddresses},
    {"Apache Kafka 4 has no such key any more either", kBeforeKafka4},
};

// Each for a reason of its own.
constexpr ConfigKey kOthers[] = {
    With("metadata records are written at once, without a linger",
         Int("controller.quorum.append.linger.ms", "25", 0)),
    With("elections are tried again after a random delay",
         Int("controller.quorum.election.backoff.max.ms", "1000", 0)),
    With("quorate.metadata.snapshot.piece.bytes counts",
         Int("controller.quorum.fetch.snapshot.max.bytes", "1048576", 1)),
    With("logs are compacted in pieces of a fixed size",
         Dynamic(Int("log.cleaner.io.buffer.size", "524288", 0))),
    With("a broker exits if it cannot report a failed disk to a controller within 30 s",
         Long("log.dir.failure.timeout.ms", "30000", 1)),
    With("no classes are loaded, and the built-in quotas apply",
         Class("client.quota.callback.class")),
    With("one fetcher serves each leader broker", Dynamic(Int("num.replica.fetchers", "1", 1))),
    With("the topic's own segment.bytes counts",
         Int("offsets.topic.segment.bytes", "104857600", 1)),
    With("a node waits for the quorum as long as it takes",
         Long("server.max.startup.time.ms", "9223372036854775807", 0)),
    With("a transaction is always ended by its time-out at last",
         Bool("transaction.two.phase.commit.enable", "false")),
    With("a leader is chosen as soon as the setting allows one",
         Long("unclean.leader.election.interval.ms", "300000", 1)),
};

// Settings that Kafka hands on to a class of its own, and those of ZooKeeper: any key may follow.
struct Family {
  std::string_view prefix;
  std::string_view why;
};
constexpr Family kFamilies[] = {
    {"config.providers.", "config.providers does not list this provider"},
    {"rlmm.config.", "there is no tiered storage: all segments are local"},
    {"rsm.config.", "there is no tiered storage: all segments are local"},
    {"zookeeper.", "there is no ZooKeeper, as in Apache Kafka since version 4"},
};

}  // namespace

std::vector<ConfigKey> KeysWithoutEffect() {
  std::vector<ConfigKey> all(std::begin(kOthers), std::end(kOthers));
  for (const Reason& reason : kReasons) {
    for (const ConfigKey& key : reason.keys) all.push_back(With(reason.why, key));
  }
  for (ConfigKey& key : all) key.use = ConfigUse::kWithoutEffect;
  return all;
}

std::optional<std::string_view> FamilyWithoutEffect(std::string_view name) {
  for (const Family& family : kFamilies) {
    if (name.starts_with(family.prefix)) return family.why;
  }
  return std::nullopt;
}

}  // namespace quorate
