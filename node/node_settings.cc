#include "node/node_settings.h"

#include <algorithm>
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "node/config/config_keys.h"
#include "node/config/key_rows.h"
#include "node/group_settings.h"

namespace quorate {
namespace {

using namespace key_rows;  // NOLINT: the words of the rows

// The most that Apache Kafka allows where a setting is an INT, though its field has room for more.
constexpr int64_t kInt = INT32_MAX;
constexpr int64_t kAny = INT64_MAX;
constexpr bool kDynamic = true;

constexpr FieldSetting<RaftConfig> kQuorum[] = {
    {"controller.quorum.auto.join.enable",
     "Whether a controller that does not vote has itself added to the voters.",
     &RaftConfig::auto_join},
    {"controller.quorum.election.timeout.ms",
     "How long a candidate waits for votes; it waits longer while disks or links are slow.",
     &RaftConfig::election_timeout, 10, 600000},
    {"controller.quorum.fetch.timeout.ms",
     "After so much silence of the active controller an election begins.",
     &RaftConfig::fetch_timeout, 50, 600000},
    {"metadata.log.max.record.bytes.between.snapshots",
     "A snapshot of the metadata is taken after so many bytes of changes.",
     &RaftConfig::snapshot_bytes, 1},
    {"metadata.log.max.snapshot.interval.ms",
     "A snapshot of the metadata is taken after this time; 0: only by size.",
     &RaftConfig::snapshot_interval},
    {"metadata.log.segment.bytes", "Size at which the metadata log begins a new segment.",
     &RaftConfig::segment_bytes, 8388608, kInt},
    {"quorate.metadata.snapshot.piece.bytes",
     "Largest piece in which a snapshot of the metadata is sent.",
     &RaftConfig::snapshot_piece_bytes, 256},
};

constexpr FieldSetting<SnapshotRetention> kSnapshots[] = {
    {"metadata.max.retention.bytes",
     "Older snapshots and segments of the metadata log go above this size.",
     &SnapshotRetention::bytes, -1},
    {"metadata.max.retention.ms",
     "Older snapshots and segments of the metadata log go after this time.",
     &SnapshotRetention::age_ms, -1},
};

constexpr FieldSetting<ControllerConfig> kController[] = {
    {"broker.session.timeout.ms", "After so much silence a broker counts as dead.",
     &ControllerConfig::lease, 200, 600000},
    {"controller.quota.window.num",
     "Samples of controller_mutation_rate that a client may use in one burst.",
     &ControllerConfig::quota_samples, 1},
    {"controller.quota.window.size.seconds", "Length of each such sample.",
     &ControllerConfig::quota_sample, 1, kInt},
    {"delegation.token.expiry.check.interval.ms",
     "How often the active controller removes expired delegation tokens.",
     &ControllerConfig::token_check_interval, 1},
    {"delegation.token.expiry.time.ms",
     "How long a delegation token lasts without renewal. Set it on the controllers.",
     &ControllerConfig::token_renew_period_ms, 1},
    {"delegation.token.max.lifetime.ms",
     "How long a delegation token can be renewed. Set it on the controllers.",
     &ControllerConfig::token_max_lifetime_ms, 1},
    {"default.replication.factor", "Replicas of a new topic that names no number.",
     &ControllerConfig::default_replication_factor, 1, 32767},
    {"delete.topic.enable", "Whether topics can be deleted.",
     &ControllerConfig::delete_topic_enable},
    {"leader.imbalance.check.interval.seconds",
     "How often leadership is given back to first replicas.",
     &ControllerConfig::preferred_leader_interval, 1},
    {"num.partitions", "Partitions of a new topic that names no number.",
     &ControllerConfig::default_partitions, 1, 10000},
    {"quorate.leader.return.delay.ms",
     "How long a broker that has just started gets no leadership back, and no other node its turn "
     "to stop. Unless it is set, the delay is 35 s for a broker whose IP address has changed.",
     &ControllerConfig::leader_return_delay, 0, 3600000},
    {"quorate.broker.session.grace.ms",
     "How long after a broker's connection broke the controller probes whether its process has "
     "ended.",
     &ControllerConfig::session_grace, 0, 60000},
    {"quorate.broker.stall.timeout.ms",
     "How long a broker whose disk stalls keeps its leaderships; at least "
     "broker.session.timeout.ms. "
     "Set it on the controllers.",
     &ControllerConfig::stall_timeout, 200, 600000},
    {"quorate.deleted.topic.retention.ms",
     "How long a deleted topic can come back: its records are kept so long, but go first when less "
     "than a tenth of a disk is free. 0: they go at once.",
     &ControllerConfig::deleted_topic_retention_ms},
    {"quorate.unclean.election.delay.ms",
     "How long an automatic unclean election waits for the last in-sync replica. Set it on the "
     "controllers.",
     &ControllerConfig::unclean_election_delay, 0, kInt},
    {"quorate.upgrade.way.back.ms",
     "For so long after the last node was upgraded, nothing is written that the version before "
     "cannot read; `quorate upgrade finish` ends that sooner.",
     &ControllerConfig::way_back},
};

constexpr FieldSetting<BrokerConfig> kBroker[] = {
    {"auto.create.topics.enable", "Whether a topic that a client asks for is created.",
     &BrokerConfig::auto_create_topics},
    {"broker.heartbeat.interval.ms",
     "How often a broker reports to the active controller; at most a third of "
     "broker.session.timeout.ms counts.",
     &BrokerConfig::heartbeat_interval, 50, 600000},
    {"broker.rack", "Where the broker stands; replicas are spread over racks.",
     &BrokerConfig::rack},
    {"replica.selector.class",
     "With org.apache.kafka.common.replica.RackAwareReplicaSelector, consumers read from an "
     "in-sync replica in their client.rack. Other classes have no effect.",
     &BrokerConfig::replica_selector},
    {"quorate.backup.pause.max.ms",
     "The longest time for which a backup may stop commits while it takes its cut.",
     &BrokerConfig::backup_pause_max, 1, 600000},
    {"connections.max.idle.ms",
     "A connection without requests is closed then, and no fetch waits longer; 0 and -1: never.",
     &BrokerConfig::connections_max_idle, -1},
    {"fetch.max.bytes", "Maximum size of a fetch response.", &BrokerConfig::fetch_max_bytes, 1024},
    {"initial.broker.registration.timeout.ms",
     "How long another process may hold this broker's number before this one gives up; at least "
     "twice broker.session.timeout.ms.",
     &BrokerConfig::registration_patience, 0, kInt},
    {"max.connections", "Most connections of each listener.", &BrokerConfig::max_connections, 1,
     kInt, kDynamic},
    {"max.connections.per.ip",
     "Most connections from one address, over all listeners. Loopback addresses are exempt.",
     &BrokerConfig::max_connections_per_ip, 0, kInt, kDynamic},
    {"max.connections.per.ip.overrides",
     "Limits for single addresses, loopback included: 10.0.0.1:200,[::1]:5.",
     &BrokerConfig::connection_overrides, 0, kAny, kDynamic},
    {"max.connection.creation.rate",
     "New client connections per second; others wait. A listener can have a lower rate.",
     &BrokerConfig::max_connection_rate, 0, kInt, kDynamic},
    {"quota.window.num", "Samples of unused quota that a client can save for a burst.",
     &BrokerConfig::quota_samples, 1},
    {"quota.window.size.seconds", "Length of each such sample.", &BrokerConfig::quota_sample, 1,
     kInt},
    {"max.incremental.fetch.session.cache.slots",
     "Fetch sessions that are remembered; consumers without one send more.",
     &BrokerConfig::max_fetch_sessions, 0, kInt},
    {"max.request.partition.size.limit",
     "Maximum number of partitions in one DescribeTopicPartitions response.",
     &BrokerConfig::max_described_partitions, 1},
    {"queued.max.request.bytes", "Memory for requests that await a response; -1 is no limit.",
     &BrokerConfig::queued_max_request_bytes, -1},
    {"socket.request.max.bytes", "Largest request that is read.",
     &BrokerConfig::socket_request_max_bytes, 1024},
};

constexpr FieldSetting<ReplicaManagerOptions> kReplicas[] = {
    {"follower.replication.throttled.rate",
     "Bytes a second that a broker fetches for the replicas in "
     "follower.replication.throttled.replicas that are not in sync.",
     &ReplicaManagerOptions::follower_throttled_rate, 0, kAny, kDynamic},
    {"leader.replication.throttled.rate",
     "Bytes a second that a broker sends from the replicas in "
     "leader.replication.throttled.replicas to followers that are not in sync.",
     &ReplicaManagerOptions::leader_throttled_rate, 0, kAny, kDynamic},
    {"log.retention.check.interval.ms", "How often segments past their retention are looked for.",
     &ReplicaManagerOptions::retention_check_interval, 1},
    {"producer.id.expiration.ms", "How long the state of a silent idempotent producer is kept.",
     &ReplicaManagerOptions::producer_id_expiration_ms, 1, kInt, kDynamic},
    {"quorate.scrub.interval.ms",
     "In this time all stored data is read and checked once; 0: never.",
     &ReplicaManagerOptions::scrub_interval},
    {"replica.alter.log.dirs.io.max.bytes.per.second",
     "Bytes a second that a broker copies between its log directories.",
     &ReplicaManagerOptions::disk_move_rate, 0, kAny, kDynamic},
    {"replica.fetch.max.bytes", "What a follower asks for, of each partition.",
     &ReplicaManagerOptions::replica_fetch_max_bytes, 1},
    {"replica.fetch.response.max.bytes", "What a follower asks for, of all partitions together.",
     &ReplicaManagerOptions::replica_fetch_response_max_bytes, 1},
    {"replica.fetch.wait.max.ms",
     "How long a leader waits for new records before it responds to a follower.",
     &ReplicaManagerOptions::replica_fetch_wait_max, 1, 60000},
    {"replica.lag.time.max.ms",
     "A follower that was not caught up for so long leaves the in-sync replicas.",
     &ReplicaManagerOptions::replica_lag_max, 100},
};

constexpr FieldSetting<CompactorOptions> kCompaction[] = {
    {"log.cleaner.backoff.ms", "How often logs that are worth compacting are looked for.",
     &CompactorOptions::pause, 0, kAny, kDynamic},
    {"log.cleaner.dedupe.buffer.size",
     "Memory for the keys of the logs that are being compacted, 24 bytes each.",
     &CompactorOptions::key_bytes, 1, kAny, kDynamic},
    {"log.cleaner.io.buffer.load.factor",
     "Share of log.cleaner.dedupe.buffer.size that is used before a log takes several rounds; "
     "below 0.1 and above 0.95 these two count.",
     &CompactorOptions::key_load, 0, kAny, kDynamic},
    {"log.cleaner.io.max.bytes.per.second", "How fast logs are read to compact them, all together.",
     &CompactorOptions::bytes_per_second, 0, kAny, kDynamic},
    {"log.cleaner.threads", "Logs that are compacted at the same time.", &CompactorOptions::threads,
     0, kAny, kDynamic},
};

constexpr FieldSetting<GroupLimits> kGroups[] = {
    {"group.initial.rebalance.delay.ms", "How long a new group waits for more members.",
     &GroupLimits::initial_rebalance_delay, 0, kInt},
    {"group.max.session.timeout.ms", "Longest session timeout that a member may ask for.",
     &GroupLimits::max_session_timeout, 1, kInt},
    {"group.max.size", "Most members of a group.", &GroupLimits::max_size, 1, kInt},
    {"group.min.session.timeout.ms", "Shortest session timeout that a member may ask for.",
     &GroupLimits::min_session_timeout, 1, kInt},
};

constexpr FieldSetting<GroupCoordinatorOptions> kOffsets[] = {
    {"offset.metadata.max.bytes", "Longest text that may be stored with a committed offset.",
     &GroupCoordinatorOptions::offset_metadata_max_bytes, 0, kInt},
    {"offsets.retention.check.interval.ms",
     "How often offsets past their retention are looked for.",
     &GroupCoordinatorOptions::offsets_check_interval, 1},
    {"offsets.retention.minutes", "How long the offsets of a group without members are kept.",
     &GroupCoordinatorOptions::offsets_retention, 1, kInt},
    {"offsets.topic.num.partitions", "Partitions of the offsets topic, when it is created.",
     &GroupCoordinatorOptions::topic_partitions, 1, 10000},
    {"offsets.topic.replication.factor", "Replicas of the offsets topic, when it is created.",
     &GroupCoordinatorOptions::topic_replication_factor, 1},
};

constexpr FieldSetting<TransactionCoordinatorOptions> kTransactions[] = {
    {"transaction.abort.timed.out.transaction.cleanup.interval.ms",
     "How often transactions that are open for too long are looked for, and aborted.",
     &TransactionCoordinatorOptions::overdue_check_interval, 1, kInt},
    {"transaction.max.timeout.ms", "Longest time that a client may ask for, for its transactions.",
     &TransactionCoordinatorOptions::max_timeout_ms, 1},
    {"transaction.remove.expired.transaction.cleanup.interval.ms",
     "How often transactional ids past their expiration are looked for.",
     &TransactionCoordinatorOptions::id_check_interval, 1, kInt},
    {"transaction.state.log.min.isr",
     "min.insync.replicas of the transactions' topic, when it is created.",
     &TransactionCoordinatorOptions::topic_min_insync_replicas, 1},
    {"transaction.state.log.num.partitions",
     "Partitions of the transactions' topic, when it is created.",
     &TransactionCoordinatorOptions::topic_partitions, 1, 10000},
    {"transaction.state.log.replication.factor",
     "Replicas of the transactions' topic, when it is created.",
     &TransactionCoordinatorOptions::topic_replication_factor, 1},
    {"transaction.state.log.segment.bytes",
     "Segment size of the transactions' topic, when it is created.",
     &TransactionCoordinatorOptions::topic_segment_bytes, 1},
    {"transactional.id.expiration.ms", "Time after which an unused transactional id expires.",
     &TransactionCoordinatorOptions::id_expiration, 1, kInt},
};

constexpr FieldSetting<BrokerOptions> kCommits[] = {
    {"offsets.commit.timeout.ms", "How long a commit waits for the replicas of the offsets topic.",
     &BrokerOptions::offsets_commit_timeout, 1, kInt},
};

constexpr FieldSetting<ProcessLimits> kProcess[] = {
    {"quorate.certificate.check.interval.ms",
     "How often the node reads its keystores and truststores again.",
     &ProcessLimits::certificate_check, 100, kInt},
    {"quorate.disk.stall.timeout.ms",
     "A log directory fails after so much time in one write, flush or read, until that call ends. "
     "Only if this is set explicitly, the node exits when its metadata is there, when no directory "
     "is left, or when a write hangs without quorate.log.writers.",
     &ProcessLimits::disk_stall, 100, kInt},
};

// What makes the node, which node/config reads, and switches that decide beside other settings.
constexpr ConfigKey kWithoutField[] = {
    With("Where clients find the listeners, if not at the address they are bound to.",
         List("advertised.listeners")),
    With("Whether leadership returns to the first replica of each partition.",
         Bool("auto.leader.rebalance.enable", "true")),
    With("Older name of node.id.", Int("broker.id", "-1", -1)),
    With("Names of the providers that fill in ${NAME:...} from the environment or from files.",
         List("config.providers")),
    With("Enables delegation tokens. All brokers need the same key.",
         Password("delegation.token.secret.key")),
    With("Older name of delegation.token.secret.key.",
         Foreign(Password("delegation.token.master.key"))),
    With("The listener on which controllers talk.",
         List("controller.listener.names", "CONTROLLER")),
    With("Where to ask for the controllers, if they come and go.",
         List("controller.quorum.bootstrap.servers")),
    With("All controllers, as id@host:port, if they never change.",
         List("controller.quorum.voters")),
    With("Those of log.dirs that get no new replicas; * for all.",
         Dynamic(List("cordoned.log.dirs"))),
    With("The assignors that members may choose; the first is the default. Custom classes cannot "
         "be loaded.",
         List("group.consumer.assignors", "uniform,range")),
    With("In which directions a group with members may change its protocol.",
         Choice("group.consumer.migration.policy", "bidirectional",
                "disabled,downgrade,upgrade,bidirectional", true)),
    With("The consumer and streams protocols are served if they are listed. The classic and share "
         "protocols always are.",
         Choices("group.coordinator.rebalance.protocols", "classic,consumer,streams",
                 "consumer,classic,share,streams")),
    With("The listener whose host the other brokers use; the first one if left out.",
         Text("inter.broker.listener.name")),
    With("Protocol of each listener, NAME:PROTOCOL: PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.",
         Text("listener.security.protocol.map")),
    With("Where to listen: NAME://host:port, and all interfaces without a host.",
         List("listeners", "PLAINTEXT://:9092")),
    With("Whether compacted topics are compacted.", Bool("log.cleaner.enable", "true")),
    With("Where the data is, if log.dirs is left out.", List("log.dir", "/tmp/quorate-logs")),
    With("Where the data is: one directory for each disk.", List("log.dirs")),
    With("Where the metadata log is; in the first of log.dirs if left out.",
         Text("metadata.log.dir")),
    With("Number of this node, its own in the whole cluster.", Int("node.id", "", 0)),
    With("What this node is: broker, controller or both.",
         Choices("process.roles", "", "broker,controller")),
    With("Whether a single node advertises the address that each client connected to. With auto, "
         "only listeners without an advertised host do.",
         Choice("quorate.advertise.connection.address", "false", "false,auto,true")),
    With("Whether listeners that give unauthenticated clients full access may be open to other "
         "machines.",
         Bool("quorate.allow.insecure.listeners", "false")),
    With("Whether the controller copies replicas by itself, so that all brokers have as many: "
         "never, when a broker has less than half as many as another, or always.",
         Choice("quorate.balance", "off", "off,new-brokers,always")),
    With("The id of this node's cluster. New directories get it, and the node does not start on "
         "those of another cluster.",
         Text("quorate.cluster.id")),
    With("Where `server --format-new` records that the node has data, so that it does not format "
         "disks that are not mounted. By default beside the settings file; empty: nowhere.",
         Text("quorate.format.record.dir")),
    With(
        "The first voters of a dynamic quorum, id@host:port:directory-id, for directories that are "
        "formatted automatically. It also enables controller.quorum.auto.join.enable by default.",
        List("quorate.initial.controllers")),
    With(
        "How many broker-only nodes the controllers of quorate.initial.controllers wait for before "
        "they begin a new cluster, because those may have the metadata of an existing one. After "
        "30 s, a majority is enough.",
        Int("quorate.initial.brokers", "0", 0)),
    With("What relative paths of directories, keystores and truststores start from.",
         Choice("quorate.relative.paths", "working-directory", "working-directory,config-file")),
    With(
        "host:port of the console, with health and metrics, or https://host:port; without a value: "
        "none. If it is left out and the port is taken, the node does without.",
        Text("quorate.http.listener", "127.0.0.1:8080")),
    With("host:port on which followers fetch; by default the first client port + 10000, and on "
         "loopback any free one if that is taken.",
         Text("quorate.internal.listener")),
    With("host:port or https://host:port of health and metrics alone, for those who ask from other "
         "machines; none by default.",
         Text("quorate.metrics.listener")),
    With("Whether each log directory has a thread for its writes; auto means true. With false, a "
         "slow write delays all clients.",
         Choice("quorate.log.writers", "auto", "auto,true,false")),
    With("host:port or https://host:port of a broker's schema registry; none by default. With it, "
         "Quorate becomes the only writer of the topic _schemas.",
         Text("quorate.schema.registry.listener")),
    With("URL of an external schema registry, whose schemas the console shows and decodes records "
         "with; it may hold a user and a password. By default the console uses the cluster's own.",
         Password("quorate.console.schema.registry.url")),
    With("Threads for the sockets and TLS of a broker's busy connections, from 0 to 64. The "
         "default is 0 on up to three usable cores, and otherwise half of them, at most 8.",
         Int("quorate.stream.loops", "", 0, 64)),
    With("Threads that validate large and compressed batches. Range and default are those of "
         "quorate.stream.loops.",
         Int("quorate.validation.threads", "", 0, 64)),
    With("Protocol between brokers in Apache Kafka. Here they encrypt if they have certificates "
         "(quorate.node.keystore.location); without, anything but PLAINTEXT stops the start.",
         Choice("security.inter.broker.protocol", "PLAINTEXT",
                "PLAINTEXT,SSL,SASL_PLAINTEXT,SASL_SSL")),
};

// The table refers to it for ever.
std::string_view Kept(std::string text) {
  static auto* const texts = new std::deque<std::string>();
  return texts->emplace_back(std::move(text));
}

template <typename Options>
ConfigKey KeyOf(const FieldSetting<Options>& setting) {
  ConfigKey key{.name = setting.name, .type = TypeOf(setting.field, setting.max)};
  key.default_value = Kept(TextIn(setting.field, Options(), UnitOf(setting.name)));
  key.min = setting.min;
  key.max = setting.max;
  if (key.type == ConfigType::kInt) key.max = std::min<int64_t>(key.max, INT32_MAX);
  if (key.type == ConfigType::kShort) key.max = std::min<int64_t>(key.max, INT16_MAX);
  key.text = setting.text;
  key.is_dynamic = setting.is_dynamic;
  return key;
}

std::vector<ConfigKey> AllKeys() {
  std::vector<ConfigKey> keys(std::begin(kWithoutField), std::end(kWithoutField));
  const auto add = [&keys](const auto& settings) {
    for (const auto& setting : settings) keys.push_back(KeyOf(setting));
  };
  std::apply([&add](const auto&... tables) { (add(tables), ...); }, SettingsWithField());
  for (const std::vector<ConfigKey>& more :
       {KeysOfSecurity(), KeysWithoutEffect(), KeysThatProtect()}) {
    keys.insert(keys.end(), more.begin(), more.end());
  }
  return keys;
}

}  // namespace

const FieldTables& SettingsWithField() {
  static const FieldTables kTables = {kQuorum,
                                      kSnapshots,
                                      kController,
                                      kBroker,
                                      kReplicas,
                                      kCompaction,
                                      kGroups,
                                      ConsumerGroupSettings(),
                                      ShareGroupSettings(),
                                      ShareStateSettings(),
                                      StreamsGroupSettings(),
                                      kOffsets,
                                      kTransactions,
                                      kCommits,
                                      kProcess};
  return kTables;
}

const ConfigTable& NodeSettings() {
  static const auto* const table = new ConfigTable(AllKeys());
  return *table;
}

}  // namespace quorate
