// What each problem is called, and what is usually said of its cause and its remedy.
#include "diagnosis/finding/copy_phrases.h"
#include "diagnosis/finding/phrases.h"

namespace quorate {
namespace {

using enum FindingWeight;

constexpr ProblemPhrase kProblemPhrases[] = {
    {Problem::kBrokerDown, "broker-down", kNext,
     "Broker {broker}[ ({address})] is down[{is_running:?} for the cluster, although it runs]"
     "[{is_drained:?} and drained][{is_voter:?}, and it is "
     "also a voting controller]",
     "",
     "start it again; its log says why it stopped, and so may `why -c server.properties # on its "
     "machine`",
     "start it again; its log says why it stopped, and so may `why -c server.properties # on its "
     "machine`; if it was decommissioned: `kafka-cluster "
     "unregister --id {broker}`"},
    {Problem::kBrokerStopping, "broker-stopping", kNext,
     "Broker {broker}[ ({address})] is shutting down[{is_voter:?}, and it is also a voting "
     "controller]",
     "", "start it again; its log says why it stopped"},
    {Problem::kBrokerNotRestored, "broker-down", kNext,
     "Broker {broker} has not joined since the restore[{is_voter:?}, and it is also a voting "
     "controller]",
     "",
     "start it; if it was never restored, use the same --backup id and options as on the other "
     "nodes"},
    {Problem::kBrokerDiskStalled, "broker-stalled", kNow,
     "The disk of broker {broker} is stalled: I/O[ on {path}] has been pending for "
     "{pending_ms:span}[{is_voter:?}; it is also a voting controller]",
     "the broker runs, but the partitions on that disk wait until it recovers or they fail over",
     "check the disk of broker {broker}, which resumes when its I/O completes"},
    {Problem::kBrokerLoopBlocked, "broker-stalled", kNow,
     "Broker {broker} is stalled: its data loop has been blocked for {blocked_ms:span}, probably "
     "in a write to its disk[{is_voter:?}; it is also a voting controller]",
     "the broker runs, but its partitions wait until it recovers or is fenced",
     "check the disk of broker {broker}, which resumes when its I/O completes"},
    {Problem::kBrokerFencedForStall, "broker-stalled", kNext,
     "Broker {broker}[ ({address})] was fenced because its disk stalled[{is_voter:?}; it is also a "
     "voting controller]",
     "",
     "check the disk of broker {broker}, which resumes when its I/O completes; a long stall fails "
     "that directory or ends the node, which then needs a restart"},
    {Problem::kServerUnresponsive, "server-unresponsive", kNow,
     "The server at {address} accepts connections, but has not responded within {timeout_ms:span}",
     "its process is paused or waits for a disk, or it is starting and has no active controller "
     "yet",
     "`!why -c server.properties # on its machine; the controllers tell which`",
     "check its process, its disk and its log"},
    {Problem::kDirectoryFailed, "directory-failed", kNext,
     "A log directory of broker {broker} has failed: the broker continues without the replicas in "
     "it",
     "",
     "the log of broker {broker} names the directory: repair its disk, or remove it from log.dirs; "
     "then restart that broker, unless the disk has only hung or is only full"},
    {Problem::kDiskFull, "disk-full", kNext,
     "The disk of {path} on broker {broker} has {free_percent}% left, {free_bytes:size}",
     "[topic {largest_topic} takes {largest_bytes:size}][; {bytes_per_day:size} are written each "
     "day, so it is full in {full_in_ms:span} unless retention deletes as much]",
     "`why disk`"},
    {Problem::kOpenFilesExhausted, "open-files-exhausted", kNow,
     "Broker {broker} is short of file descriptors: its limit of open files is {limit}",
     "[{open} are open][; it last failed to open a file {ago_ms:span} ago]",
     "raise the hard limit to {advised} (ulimit -Hn, or LimitNOFILE of its service), and restart "
     "broker {broker}"},
    {Problem::kOpenFilesScarce, "open-files-scarce", kNext,
     "The partitions of broker {broker} have {files} files for {descriptors} file descriptors, so "
     "writes wait for extra fsyncs",
     "its limit of open files is {limit}",
     "raise the hard limit to {advised} (ulimit -Hn, or LimitNOFILE of its service), and restart "
     "broker {broker}"},
    {Problem::kSlowSync, "slow-sync", kNext,
     "The disk of {path} on broker {broker} is slow: an fsync took {sync_ms} ms",
     "it took longer than usual {count:times}; producers wait for it", "`doctor # measures it`"},
    {Problem::kSlowDisk, "slow-syncs", kNext,
     "Broker {broker} needs {sync_ms} ms for an fsync in {path}, and each write with acks=all "
     "waits for one",
     "", "use a faster disk, or one that is not shared"},
    {Problem::kFalseSync, "lying-syncs", kNext,
     "An fsync in {path} on broker {broker} takes {sync_us} us, too fast for a real disk: a power "
     "failure would lose acknowledged records",
     "", "use a directory that is not in memory, on a disk that honors fsync"},
    {Problem::kLogUnreadable, "log-unreadable", kNow,
     "Broker {broker} cannot read its log of {partitions}", "{error}",
     "remove that cause; if the log stays offline, restart broker {broker}"},
    {Problem::kLogQuarantined, "log-quarantined", kWas,
     "Broker {broker} has quarantined {bytes:size} of records in {path}",
     "the log was corrupt, outdated, or not assigned to the broker; it may have records that the "
     "cluster lacks",
     "`!log dump {path} --records # on that broker's machine; delete the directory once you do not "
     "need it`"},
    {Problem::kTailQuarantined, "tail-quarantined", kWas,
     "Broker {broker} has quarantined {bytes:size} of records in {path}",
     "they were saved because a new leader lacked them, or the end of their transaction; consumers "
     "may not get them",
     "`!log dump {path} --records # on that broker's machine; delete the directory once you do not "
     "need it`"},
    {Problem::kSlowLink, "slow-link", kNext,
     "The link between broker {broker} and controller {controller} is slow: a round trip takes "
     "{round_trip_ms} ms",
     "replication, acks=all and metadata changes wait for the network",
     "check the network between nodes {broker} and {controller}"},
    {Problem::kSlowLinks, "slow-link", kNext,
     "The links of controller {controller} are slow: a round trip takes up to {round_trip_ms} ms "
     "to {brokers:#broker}",
     "replication, acks=all and metadata changes wait for the network",
     "check the network of node {controller}"},
    {Problem::kAddressUnreachable, "address-unreachable", kNow,
     "Clients here cannot use broker {broker}: it advertises {address}, which does not respond",
     "{error}",
     "start the broker if it is down; otherwise set advertised.listeners to a name that clients "
     "can reach"},
    {Problem::kAddressDuplicate, "address-duplicate", kNow,
     "Brokers {broker} advertise the same address, {address}",
     "a client that uses it reaches only one of them, whichever it needs",
     "give each its own host or port in advertised.listeners, and restart it"},
    {Problem::kBrokerIdDuplicate, "broker-id-duplicate", kNext,
     "Two running brokers have the id {broker}: the one at {address} cannot join",
     "the controller rejected its registration {ago_ms:span} ago, because the other one is alive",
     "give the node at {address} its own node.id and empty directories, and start it again"},
    {Problem::kClockWrong, "wrong-clock", kNext,
     "The clock of broker {broker} is [{ahead_ms:span} ahead of][{behind_ms:span} behind] the "
     "cluster time",
     "the broker uses the cluster time and deletes nothing too early; but if most clocks are "
     "wrong, new records get wrong timestamps",
     "run chrony or another NTP client on its machine"},
    {Problem::kClocksApart, "clocks-apart", kNext,
     "The clock of broker {fastest} is {apart_ms} ms ahead of that of broker {slowest}, so the "
     "times in their logs cannot be compared",
     "", "run chrony or another NTP client on each machine"},
    {Problem::kCertificateExpired, "certificate-ends", kNow,
     "The certificate of {place} on broker {broker} has expired", "new connections to it fail",
     "replace the certificate file: it is reloaded within a minute"},
    {Problem::kCertificateExpires, "certificate-ends", kNext,
     "The certificate of {place} on broker {broker} expires in {left_ms:span}", "",
     "replace the certificate file: it is reloaded within a minute"},
    {Problem::kCertificateNotReloaded, "certificate-not-renewed", kNext,
     "The certificate of {place} on broker {broker} stays in use, although its file has changed",
     "{error}", "replace the certificate file: it is reloaded within a minute"},
    {Problem::kKeytabUnusable, "keytab-unusable", kNow,
     "Broker {broker} cannot use its keytab and rejects Kerberos clients", "{error}",
     "restore the keytab; the broker needs no restart"},
    {Problem::kKeySetMissing, "key-set-missing", kNow,
     "Listener {listener} of broker {broker} has no key set (JWKS) and rejects OAUTHBEARER clients",
     "the issuer has not responded yet",
     "check sasl.oauthbearer.jwks.endpoint.url and the issuer; the broker keeps retrying"},
    {Problem::kKeySetStale, "key-set-stale", kNext,
     "Listener {listener} of broker {broker} cannot refresh its key set (JWKS) and will reject "
     "tokens with new keys",
     "{error}",
     "check sasl.oauthbearer.jwks.endpoint.url and the issuer; the broker keeps retrying"},
    {Problem::kTokenKeysDiffer, "token-keys-differ", kNext,
     "A delegation token works on only some of the brokers",
     "delegation.token.secret.key differs: {values}",
     "give all brokers the same key, and restart those that you changed"},
    {Problem::kDefaultsDiffer, "defaults-differ", kNext, "The nodes differ in {key}: {values}",
     "which one applies depends on the node that creates a topic",
     "set the same {key} in the file of each node, and restart it"},
    {Problem::kSelectorsDiffer, "replica-selectors-differ", kNext,
     "The brokers differ in replica.selector.class: {values}",
     "whether a consumer fetches from its own rack depends on which broker leads the partition",
     "set the same replica.selector.class in the file of each broker, and restart it"},
    {Problem::kNoController, "no-controller", kNow,
     "No controller is active[{is_unconfirmed:?}, or the broker that was asked cannot reach it]: "
     "nothing can be created or changed, and no leader can be replaced; "
     "the other findings may be outdated",
     "{error}",
     "start the controllers that are down, and check the disks and links of those that run: a "
     "majority has to respond; if most have lost their metadata, rescue the quorum (recovery.md)",
     "start the controllers that are down, and check the disks and links of those that run: a "
     "majority has to respond"},
    {Problem::kControllerSilent, "controller-down", kNext,
     "Controller {broker}[ ({address})] does not respond",
     "it last fetched the metadata log {silent_ms:span} ago",
     "if it runs, check its disk and its network; otherwise start it again, and its log says why "
     "it stopped; if it was decommissioned: `quorum remove-voter --id {broker}`",
     "if it runs, check its disk and its network; otherwise start it again, and its log says why "
     "it stopped"},
    {Problem::kControllerDiskReplaced, "controller-disk-replaced", kNext,
     "Controller {broker} does not vote: it has a new disk, and the lost one is still among the "
     "voters",
     "only a static quorum admits a new disk automatically, once it has caught up",
     "`quorum remove-voter --id {broker} # then add-voter, as described in controllers.md`",
     "remove the old voter and add the new one with kafka-metadata-quorum"},
    {Problem::kControllerDiskStalled, "controller-stalled", kNow,
     "The disk of controller {broker} is stalled: I/O[ on {path}] has been pending for "
     "{pending_ms:span}",
     "the controller runs, but stores no metadata; elections and metadata changes need a majority "
     "of controllers that do",
     "check the disk of controller {broker}, which resumes when its I/O completes"},
    {Problem::kControllerBlocked, "controller-stalled", kNow,
     "Controller {broker} is stalled: it has been blocked for at least {blocked_ms:span}, probably "
     "in a write to its disk",
     "the controller runs, but stores no metadata; elections and metadata changes need a majority "
     "of controllers that do",
     "check the disk of controller {broker}, which resumes when its I/O completes"},
    {Problem::kControllerSlowSync, "slow-sync", kNext,
     "The disk of controller {broker} is slow: an fsync[ of {path}] took {sync_ms} ms",
     "{count:#fsync} took longer than usual lately; elections and metadata changes wait for them",
     "check the disk of controller {broker}"},
    {Problem::kControllerNeverJoined, "controller-never-joined", kNext,
     "Controller {broker} is configured, but has never joined the voters",
     "the quorum tolerates fewer failures than its settings suggest",
     "`!quorum add-voter -c server.properties # on node {broker}; a static quorum needs the same "
     "controller.quorum.voters on all nodes instead`"},
    {Problem::kControllersCannotVote, "controller-without-vote", kNow,
     "{brokers:#Controller} cannot vote with a new or emptied disk",
     "a majority of the other controllers has to admit that disk: start those that are down",
     "`!quorum rescue -c server.properties --dry-run # only if they are permanently lost; on an "
     "intact controller (recovery.md)`"},
    {Problem::kMajorityCannotVote, "controller-without-vote", kNow,
     "{brokers:#Controller} cannot vote with a new or emptied disk",
     "too few controllers have kept their disks to admit a new one",
     "`!quorum rescue -c server.properties --dry-run # on an intact controller (recovery.md)`"},
    {Problem::kVotersNotConfigured, "voters-not-configured", kNow,
     "No controller is active: {brokers:#controller} cannot vote, and no voter responds",
     "this quorum is static, so only controller.quorum.voters names its voters; "
     "controller.quorum.bootstrap.servers does not",
     "set controller.quorum.voters on every node as it was before, and restart them"},
    {Problem::kVoterAddressDuplicate, "voter-address-duplicate", kNext,
     "Controllers {broker} have the same address in the quorum, {address}",
     "a node that uses it reaches at most one of them, so an election can fail although they all "
     "run",
     "give each its own host or port in controller.quorum.voters, or in advertised.listeners if "
     "the "
     "quorum is dynamic, and restart the nodes one at a time"},
    {Problem::kFewControllers, "few-controllers", kNext,
     "The quorum has only {voters:#voter}: if one fails, nothing can be changed and no leader can "
     "be replaced",
     "",
     "`!quorum add-voter -c server.properties # on each new controller; three controllers tolerate "
     "the loss of one`",
     "add controllers: three tolerate the loss of one"},
    {Problem::kUpgradeUnfinished, "upgrade-unfinished", kWas,
     "The upgrade is finalized at {last_time_ms:time} at the earliest, and cannot be rolled back "
     "afterwards",
     "", "`upgrade finish # only to get the new features sooner`"},
    {Problem::kControllerRegistrationStale, "controller-registration-stale", kNext,
     "Controller {broker} is registered, but is neither a voter nor an observer",
     "Apache Kafka rejects each feature upgrade that the version in this registration does not "
     "support",
     "start a controller with that id and the current version, which replaces the registration"},
    {Problem::kSeparateClusters, "quorum-split", kNow,
     "These addresses belong to {clusters} separate clusters: {members}",
     "each has a quorum of its own[{has_same_id:?}, although the cluster id is the same], so a "
     "client sees only the records of the one that it reaches first",
     "if they were meant to be one cluster, stop the producers and save the records that you need; "
     "then keep one, and start the other nodes with empty directories and its controllers in their "
     "settings (controllers.md)"},
    {Problem::kSplitByRescue, "quorum-split", kNow,
     "The cluster is split: controllers {kept} and {dropped} each lead a quorum of their own",
     "the quorum from before the rescue is running again",
     "stop all nodes; move __cluster_metadata-0 out of the directories of every controller but "
     "{kept}; rescue controller {kept} again, without naming other directories; start it, then the "
     "others"},
    {Problem::kMetadataForked, "metadata-forked", kNow,
     "The metadata has forked: {brokers:#node} stopped with committed changes that the quorum "
     "lacks, and may have acknowledged records that consumers cannot read",
     "controllers that lacked these changes formed a majority, as after a disk was reverted or "
     "emptied. You can keep either history (recovery.md)",
     "`!quorum rejoin -c server.properties --yes # on {brokers:#node}, then start it; this keeps "
     "the quorum's history, and quarantines all logs there`"},
    {Problem::kPartitionsOffline, "partition-offline", kNow,
     "Clients cannot read or write {partitions} ({partition_count} of {total:#partition}): no "
     "online replica has all acknowledged records; {absent}",
     "", ""},
    {Problem::kPartitionsUnverified, "partition-offline", kNow,
     "Clients cannot read or write {partitions} ({partition_count} of {total:#partition}): after a "
     "crash, too few replicas have reported their logs to prove one complete; {absent}",
     "", ""},
    {Problem::kPartitionsAwaitLogs, "partition-offline", kNow,
     "Clients cannot read or write {partitions} ({partition_count} of {total:#partition}): "
     "[{may_be_rescued:?}the metadata was rescued or ]an unclean election has begun, and not all "
     "replicas have reported their log end offset[; broker {wrong_disk} is on an old or incomplete "
     "copy of its disk]",
     "", ""},
    {Problem::kUnderMinIsr, "partition-under-min-isr", kNow,
     "Clients cannot write to {partitions} ({partition_count} of {total:#partition}) with "
     "acks=all: {in_sync} in sync, min.insync.replicas={min_insync_replicas}[; {absent}]",
     "", ""},
    {Problem::kUnderReplicated, "partition-under-replicated", kNext,
     "{partition_count} of {total:#partition} {partition_count:is|are} under-replicated "
     "({partitions}): {absent}",
     "", ""},
    {Problem::kLeaderUnreachable, "leader-unreachable", kNow,
     "Clients cannot read or write {partitions}",
     "the leader, broker {broker}, does not respond, and no controller can replace it",
     "start broker {broker} again"},
    {Problem::kReassignmentStalled, "reassignment-stalled", kNext,
     "The reassignment of {partitions} waits for broker {broker}, which is "
     "[{is_registered:?}down][{is_unregistered:?}not registered]",
     "",
     "start broker {broker} again; if it is gone: `broker drain {broker} # reassigns all its "
     "replicas`",
     "start broker {broker} again; if it is gone, cancel the reassignment with "
     "kafka-reassign-partitions"},
    {Problem::kReassignmentTooSlow, "reassignment-too-slow", kNext,
     "The reassignment of {partitions} cannot finish: {write_rate:size}/s are written, and it "
     "copies at most {copy_rate:size}/s",
     "[{throttle}]", "raise the speed of the command that began it, by running that again"},
    {Problem::kThrottleLeftOver, "throttle-leftover", kWas,
     "Replication of {topics} is throttled, although no reassignment is in progress",
     "{throttle}; a replica that falls behind catches up no faster", ""},
    {Problem::kOneReplica, "one-replica", kNext,
     "Partitions of {topics} have only one replica, which is lost if its disk fails", "",
     "give them more replicas with kafka-reassign-partitions, or recreate them with "
     "--replication-factor 3"},
    {Problem::kOneCoordinatorReplica, "one-replica-of-coordinators", kNext,
     "Partitions of {topic} have only one replica, so the state of {users} is lost if its disk "
     "fails",
     "it was created on first use, when {key} was 1",
     "give it replicas on more brokers with kafka-reassign-partitions"},
    {Problem::kNoSpareReplica, "no-spare-replica", kNext,
     "Writes to {topics} with acks=all fail as soon as one broker stops, because "
     "min.insync.replicas "
     "equals the replication factor",
     "", ""},
    {Problem::kUncleanEnabled, "unclean-elections-enabled", kNext,
     "Two overlapping restarts can lose acknowledged records of {topics}, because "
     "unclean.leader.election.enable is true",
     "", ""},
    {Problem::kOneRack, "one-rack", kNext,
     "Partitions of {topics} have all their replicas in one rack", "", "`rebalance`",
     "spread them with kafka-reassign-partitions"},
    {Problem::kUnbalanced, "unbalanced", kNext,
     "Broker {fullest} has {most:#replica}, and broker {emptiest} has {fewest}", "",
     "`rebalance --plan`", "spread them with kafka-reassign-partitions"},
    {Problem::kTooFewBrokers, "too-few-brokers", kNow,
     "The cluster cannot serve {users}: {required} brokers are required, and there "
     "{present:is|are} {present}",
     "{topic}, which stores them, is created with {key}={required}",
     "start {lacking} more, or set {key}={present} in the file of each node, and restart it"},
    {Problem::kTopicDeleted, "topic-deleted", kNow,
     "Topic {topic} no longer exists: it was deleted", "",
     "its records are gone; `topic create {topic}`"},
    {Problem::kTopicRecreated, "topic-deleted", kWas,
     "An earlier topic {topic} was deleted with its records, and the current one was created later",
     "", "`topic restore {topic} # what was written since stays readable, under another name`"},
    {Problem::kUncleanElection, "unclean-election", kWas,
     "An unclean election may have lost acknowledged records of {partitions}",
     "broker {broker} became the leader, although it was not known to have all records, for "
     "example because it is the only replica and returned with an empty disk",
     "write the missing records again, and check the groups' offsets; `metadata log --topic "
     "{topic}`"},
    {Problem::kRetentionWillDelete, "retention-will-delete", kNext,
     "Topic {topic} will lose records that it kept until now ({retention}, in place of "
     "{retention_before}): {excess}",
     "", ""},
    {Problem::kCleanupPaused, "cleanup-paused", kWas,
     "Retention and compaction were paused, and free no space until you resume them",
     "[a rescue pauses them; the last one restored the settings of {copy_time_ms:time}]",
     "`config unset --broker-defaults {key} # try it with --dry-run first: the settings may be "
     "outdated`"},
    {Problem::kRegistryDown, "schema-registry-down", kNow,
     "The schema registry is unavailable: clients can register no schemas, and may fail to look "
     "them up",
     "{error}", "`why topic {topic}`"},
    {Problem::kTimestampsAncient, "topic-timestamps-ancient", kNext,
     "Retention deletes the records of {topic} within minutes, whether or not they were read",
     "the newest one has the timestamp {last_time_ms:time}; its producers may send seconds instead "
     "of milliseconds",
     "correct the producers, or `topic alter {topic} -c message.timestamp.type=LogAppendTime`"},
    {Problem::kTransactionHanging, "transaction-hanging", kNow,
     "Consumers of {partitions} with read_committed wait at offset {offset}, where a transaction "
     "of producer {producer_id} is open",
     "no coordinator lists it: an unclean election or a rescue has lost it, unless an ACL hides "
     "its transactional id from you",
     "`transaction abort-hanging --topic {topic} --partition {partition} --start-offset {offset}`"},
    {Problem::kTransactionOpen, "transaction-open", kWas,
     "Transaction {id} has been open for {open_ms:span} in {partitions}",
     "consumers with read_committed wait until it ends; its timeout is {timeout_ms:span}[, and "
     "earlier ones took {usual_ms:span}]",
     "check its producer; if it has stopped: `transaction abort {id} # discards the records of "
     "this "
     "transaction`"},
    {Problem::kGroupStalled, "group-stands-still", kNow,
     "Group {group} is stalled on {place} (lag {lag})[, in client {clients}]",
     "it has not advanced there for {waiting_ms:span}[, and usually commits within {usual_ms:span}]"
     "[{is_busy_elsewhere:?}; it has moved on to later records of other partitions]"
     "[; it has fetched the same records {repeats:times} more]; it may hang on, or keep failing "
     "on, the record at offset {offset} of {topic}/{partition}",
     "`consume {topic} --partition {partition} --offset {offset} -n 1`"},
    {Problem::kGroupCommitsNothing, "group-commits-nothing", kNow,
     "Group {group} has committed nothing on {place} (lag {lag})[, in client {clients}]",
     "its consumer has not got past its first records in {waiting_ms:span}[; it has fetched the "
     "same records {repeats:times} more]",
     "`consume {topic} --partition {partition} --from-beginning -n 1`"},
    {Problem::kShareStalled, "group-stands-still", kNow,
     "Group {group} is stalled on {place} (lag {lag})[, in client {clients}]",
     "its members have acknowledged no record there for {waiting_ms:span}; they may hang, or have "
     "stopped calling poll()",
     "check those clients, or restart them; `consume {topic} --partition {partition} --offset "
     "{offset} -n 1 # the oldest unfinished record`"},
    {Problem::kGroupMayBeStalled, "group-may-be-stalled", kWas,
     "Group {group} may be stalled[ on {partitions}] (lag {lag})[, in client {clients}]",
     "it has not advanced for {waiting_ms:span}[, and usually commits within {usual_ms:span}]"
     "[{members_restart:?}, while its members keep leaving and joining]"
     "[{is_busy_elsewhere:?}, while it works in other partitions][; it has fetched the same "
     "records "
     "{repeats:times} more]; its known commits cannot tell a stall from slow work or rare commits"
     "[{may_be_unread:?}, or from a partition that the job does not read]",
     "`why group {group} --watch {watch_s}s[{lacks_rhythm:?} # or for longer than its commit "
     "interval; it is stalled if it does not advance in that time]`"},
    {Problem::kGroupMayBeStopped, "group-may-be-stalled", kWas,
     "Group {group} has no members, and may be stopped (lag {lag})",
     "[a client outside the group last committed {waiting_ms:span} ago; ]"
     "the known commits cannot tell a running job from a stopped one, or from offset resets",
     "`why group {group} --watch {watch_s}s[{lacks_rhythm:?} # or for longer than its commit "
     "interval; it is stopped if it does not commit in that time]`"},
    {Problem::kGroupMayFallBehind, "group-may-fall-behind", kWas,
     "Group {group} may be falling behind (lag {lag})",
     "it read {reads} records/s while {writes}/s were written, but too few of its "
     "commits are known",
     "`why group {group} --watch {watch_s}s`"},
    {Problem::kGroupMayAwaitTransaction, "group-may-await-transaction", kWas,
     "Group {group} waits on {place} (lag {lag}) for an open transaction[, {id}]",
     "[it has been open for {open_ms:span}, and times out after {timeout_ms:span}; ][earlier ones "
     "took {usual_ms:span}; ]its producer may have stopped, or commit rarely",
     "`why group {group}[ --watch {watch_s}s]`"},
    {Problem::kGroupAwaitsTransaction, "group-open-transaction", kNow,
     "Group {group} is waiting on {place} (lag {lag})",
     "a transaction is open at offset {offset} of {topic}/{partition}, and read_committed "
     "consumers wait for it",
     "`transaction list`"},
    {Problem::kGroupAwaitsOffsets, "group-open-transaction", kNow,
     "Group {group} is waiting on {place} (lag {lag})",
     "an open transaction has its offsets, and a new consumer gets none until it ends "
     "(UNSTABLE_OFFSET_COMMIT)",
     "`transaction list`"},
    {Problem::kGroupLacksLeaders, "group-partitions-offline", kNow,
     "Group {group} cannot read {partitions}[, in client {clients}]", "there is no leader",
     "`why topic {topic}`"},
    {Problem::kGroupLacksCoordinator, "group-without-coordinator", kNow,
     "Group {group} has no coordinator: its members cannot join or commit",
     "{partitions}, which stores the group, has no leader", "`why topic {topic}`"},
    {Problem::kGroupUnassigned, "group-partitions-unassigned", kNow,
     "Group {group} has no member for {place} (lag {lag})",
     "consumers notice new partitions only when they refresh their metadata, by default every 5 "
     "minutes",
     "restart one consumer, or wait; to notice new partitions sooner, lower metadata.max.age.ms "
     "(librdkafka: topic.metadata.refresh.interval.ms)"},
    {Problem::kGroupFallsBehind, "group-falls-behind", kNext,
     "Group {group} falls behind: it reads {reads} records/s, and {writes}/s are written (lag "
     "{lag})",
     "[{hot_partition} gets {hot_percent}% of all records, and one member has it]", ""},
    {Problem::kGroupEmpty, "group-without-members", kNow,
     "Group {group} has no members (lag {lag})", "",
     "start its consumers, unless the group is no longer needed"},
    {Problem::kGroupNeverCommitted, "group-committed-nothing", kWas,
     "Group {group} has no members, and its last ones committed nothing", "",
     "start its consumers; if they run, lower max.poll.records or raise max.poll.interval.ms"},
    {Problem::kGroupAwaitsMembers, "group-waits-for-members", kNow,
     "Group {group} is not consuming: it waits for its members to rejoin",
     "it did so for the whole {watched_ms:span} that it was observed; members rejoin with their "
     "next poll(), or are removed after max.poll.interval.ms",
     "lower max.poll.records, or raise max.poll.interval.ms"},
    {Problem::kGroupRebalances, "group-rebalances", kNow,
     "Group {group} rebalanced {count} times within {window_ms:span}, and [{is_stalled:?}is "
     "stalled meanwhile][{commits_nothing:?}commits nothing][{progresses:?}makes "
     "progress][{members_left:?}its members left by themselves][has been stable for "
     "{stable_ms:span}]",
     "", ""},
    {Problem::kGroupNotRevoked, "group-not-revoked", kNow,
     "Client {clients} (member {member}) of group {group} has not revoked {partitions} for "
     "{waiting_ms:span}",
     "a partition moves only after its owner has revoked it, or is removed at its "
     "max.poll.interval.ms of {timeout_ms:span}",
     ""},
    {Problem::kGroupNotAssigned, "group-not-assigned", kNow,
     "Group {group} gets no new assignment: it has epoch {epoch}, and its target stays at epoch "
     "{target_epoch}",
     "no member sends heartbeats, or one member's share is too large to store (about 15,000 topics "
     "by default), which broker {coordinator} logs",
     "add members, or raise max.message.bytes of __consumer_offsets"},
    {Problem::kGroupPatternUnmatched, "group-pattern-unmatched", kNow,
     "Group {group} has no partitions: no topic matches {patterns}",
     "a pattern must match the whole name of a topic that the member may describe", "`topic list`"},
    {Problem::kGroupTopicMissing, "group-topic-missing", kNow,
     "Group {group} subscribes to {count:#missing topic}: {topics}",
     "the name is misspelled, or the topic was deleted or is not created yet", "`topic list`"},
    {Problem::kShareRedelivered, "share-record-redelivered", kNow,
     "Group {group} has received offset {offset} of {partitions} {deliveries:times}[, last in "
     "client {clients}]",
     "its consumers release the record, or hold it for longer than share.record.lock.duration.ms",
     "`consume {topic} --partition {partition} --offset {offset} -n 1`"},
    {Problem::kShareArchived, "share-record-archived", kNow,
     "Group {group} gave up offset {offset} of {partitions} after receiving it "
     "{deliveries:times}[, last in client {clients}]",
     "no consumer accepted the record within share.delivery.count.limit, so it is not delivered "
     "again",
     "`consume {topic} --partition {partition} --offset {offset} -n 1`"},
    {Problem::kShareWindowFull, "share-window-full", kNow,
     "Group {group} gets no new records of {partitions}: its window is full, and waits for offset "
     "{offset}[, last in client {clients}]",
     "at most share.partition.max.record.locks records are in flight, counted from the oldest "
     "unfinished one",
     "acknowledge records sooner, or raise that group config; `consume {topic} --partition "
     "{partition} --offset {offset} -n 1`"},
    {Problem::kShareStateLost, "share-state-lost", kNow,
     "Group {group} lost its progress in {partitions}, and starts again at "
     "share.auto.offset.reset",
     "__share_group_state lost records, for example in an unclean election, so the group may skip "
     "or repeat records",
     "check the start offsets, and reset them if necessary; `group describe {group}`"},
    {Problem::kStreamsInternalWrong, "streams-topic-partitions", kNow,
     "Group {group} is not ready: its internal topic {topic} has {present:#partition}, and needs "
     "{required}",
     "the partitions of a source topic or the topology changed after that topic was created",
     "stop the application and reset it with kafka-streams-application-reset, which discards its "
     "state"},
    {Problem::kStreamsInputsDiffer, "streams-topic-partitions", kNow,
     "Group {group} is not ready: topics that it reads together differ in their partitions "
     "({counts})",
     "topics that are joined must have the same number of partitions",
     "give them the same number of partitions, or repartition one in the topology"},
    {Problem::kStreamsInternalMissing, "streams-internal-topic-missing", kNow,
     "Group {group} is not ready: internal topics are missing ({topics})",
     "they are created with the application's ACLs, quota and replication.factor",
     "the application's log says why they are not created"},
    {Problem::kStreamsNotReady, "streams-not-ready", kNow,
     "Group {group} is not ready, and gets no tasks",
     "a repartition or changelog topic is missing, or has the wrong number of partitions",
     "the application's log names the topic"},
    {Problem::kGroupRecordsGone, "group-records-gone", kNow,
     "{records:#record} of {topic} {records:was|were} deleted unread by group {group}: it is at "
     "offset {offset} of partition {partition}, which begins at {log_start}",
     "retention or a DeleteRecords request removed records before the group consumed them",
     "auto.offset.reset of its consumers decides where they resume; a share group resumes at the "
     "first record"},
    {Problem::kGroupSkipsRecords, "group-skips-records", kNow,
     "Group {group} lost its position in {topic} {count:times}, last at {last_time_ms:time}",
     "retention or a deletion removed records before the group read them, or its offset was beyond "
     "the end; auto.offset.reset then skips or repeats records",
     "if it reads too slowly, add members, or raise the retention of {topic}"},
    {Problem::kGroupBeyondEnd, "group-beyond-end", kNext,
     "Group {group} has committed offset {offset} of {partitions}, which ends at {log_end}: it may "
     "skip the records that are written up to there",
     "a client or a migration may have committed an offset of another log; or an unclean election, "
     "a rescue or a restore has removed records, whose offsets are used again",
     "`group reset {group} --topic {topic}:{partition} --to-earliest --yes # with its consumers "
     "stopped; it reads the partition again`"},
    {Problem::kGroupMissedRestored, "group-left-meanwhile", kWas,
     "Group {group} has not read the {records:#record} written while its topic was deleted, now in "
     "{topic}",
     "an earlier topic of that name was restored, and the group reads that one",
     "`consume {topic} --from-beginning`"},
    {Problem::kMemberRemoved, "client-thrown-out", kNow,
     "Client {clients} was removed from group {group}, {count:times}", "", ""},
    {Problem::kClientRejected, "client-refused", kNow,
     "[{request} from ][{is_any_request:?}Requests from ]{who} "
     "[{request:?}is][{is_any_request:?}are] rejected: {error}[; {more_clients:#more client} "
     "{more_clients:has|have} errors too]",
     "{count:times}[ since {first_time_ms:time}][, the last time at {last_time_ms:time}][, by "
     "{brokers:#broker}]",
     ""},
    {Problem::kClientCannotConnect, "client-cannot-connect", kNow,
     "Connections from {who} fail: {error}[; {more_clients:#more client} {more_clients:has|have} "
     "errors too]",
     "{count:times}[ since {first_time_ms:time}][, the last time at {last_time_ms:time}][, by "
     "{brokers:#broker}]",
     ""},
    {Problem::kAclMissing, "right-lacking", kNow,
     "{principal} at {host} may not {operation}[{is_report_only:?}, once ACLs are enforced]",
     "{decision}; it last tried at {last_time_ms:time}", ""},
    {Problem::kAclIneffective, "acl-ineffective", kWas,
     "An ACL was stored that may never match: {acl}", "{error}", ""},
};

}  // namespace

std::span<const ProblemPhrase> ProblemPhrases() {
  static const auto& all = JoinPhrases<ProblemPhrase>(kProblemPhrases, CopyProblemPhrases());
  return all;
}

}  // namespace quorate
