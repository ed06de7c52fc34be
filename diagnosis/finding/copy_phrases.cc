#include "diagnosis/finding/copy_phrases.h"

namespace quorate {
namespace {

constexpr ProblemPhrase kCopyProblemPhrases[] = {
    {Problem::kNodeIdChanged, "node-id-mismatch", FindingWeight::kNow,
     "The node cannot start: {path} belongs to node {broker}, but its settings have "
     "node.id={node_id}",
     "", "set node.id={broker}, or mount the disk of node {node_id}"},
    {Problem::kNodeOfOtherCluster, "cluster-id-mismatch", FindingWeight::kNow,
     "The node cannot join: {path} has the cluster id {own_cluster_id}, and the controllers have "
     "{cluster_id}",
     "it was formatted with another id, its settings name the wrong controllers, or these were "
     "formatted again",
     "if the node never had data, empty its directories and format it with the controllers' id; "
     "otherwise keep them, and compare the nodes' directories (metadata-log.md)"},
    {Problem::kNodesRejected, "node-rejected", FindingWeight::kNow,
     "The controllers do not let {brokers:#node} join: they have rejected requests within the last "
     "30 s",
     "the metadata log there belongs to another cluster with the same id, as on a disk from an "
     "earlier installation, or controller.quorum.voters differs; the node's log says which",
     "restore controller.quorum.voters if it has changed; if the controllers have lost their disks "
     "and begun anew, stop the clients, copy what they have written since, and only then empty the "
     "controllers again, which discards that, and rescue the quorum from this node's copy "
     "(recovery.md); otherwise give the node empty directories, and keep the old ones if you need "
     "that cluster's "
     "records"},
    {Problem::kVoterUnreachable, "controller-unreachable", FindingWeight::kNext,
     "Controller {broker} runs, but the other controllers cannot reach it, so it cannot vote",
     "it does not respond at {address}",
     "check its controller listener in listeners and advertised.listeners, and the firewall, "
     "before you restart another controller"},
    {Problem::kControllersEmpty, "controllers-empty", FindingWeight::kNow,
     "No controller is active: the metadata log is empty on {brokers:#controller}, and no voter "
     "responds",
     "all controllers were formatted to join an existing cluster, as happens when they lose their "
     "disks and a broker keeps its own",
     "rescue the quorum from a broker's copy of the metadata (recovery.md); for a new cluster, "
     "empty the directories of all nodes, including brokers, and format them with initial "
     "controllers"},
    {Problem::kNodeNotFormatted, "directory-not-formatted", FindingWeight::kNow,
     "{path} has no meta.properties, so the node cannot use it",
     "it was never formatted, or its disk is not mounted",
     "mount its disk; format it only if it is new"},
    {Problem::kNodeFileOfOtherUser, "directory-not-writable", FindingWeight::kNow,
     "The node cannot write {path}, which belongs to user {file_owner}",
     "its log directory belongs to user {owner}; the node may once have run as another user",
     "give all files of the log directory to user {owner}, and start the node"},
    {Problem::kNodeDiskFull, "disk-full", FindingWeight::kNow, "The disk of {path} is full", "",
     "enlarge the disk, or remove files that are not the node's, and start the node if it is down"},
    {Problem::kNodeStrayDirectory, "directory-not-a-partition", FindingWeight::kNow,
     "The node cannot start: {path} is not a partition",
     "Apache Kafka accepts nothing else in a log directory",
     "move it away, or set log.dirs to a subdirectory of the volume and move the node's files "
     "there"},
    {Problem::kNodeLacksLeader, "voters-differ", FindingWeight::kNow,
     "The node cannot reach the active controller, {controller}",
     "that is not in its controller.quorum.voters",
     "give it the controllers' own list of voters, and restart it"},
    {Problem::kControllerAddressWrong, "controller-address-wrong", FindingWeight::kNow,
     "The other nodes look for this controller at {address}, where it does not respond",
     "{key} has that address, but it listens on port {port}",
     "correct {key} or listeners on each node, and restart it"},
    {Problem::kControllersUseScram, "controller-authentication", FindingWeight::kNow,
     "The controllers cannot authenticate each other with {mechanism}",
     "SCRAM credentials are in the metadata log, which they can only read once they have a leader",
     "use mTLS, PLAIN or GSSAPI as sasl.mechanism.controller.protocol on all nodes"},
    {Problem::kNodesNotAuthorized, "controller-authorization", FindingWeight::kNow,
     "The controllers reject each other's requests",
     "they connect as {principal}, which is not in super.users, and ACLs count only once they have "
     "a leader",
     "add the nodes' principal to super.users on all nodes; authenticate the controller listener "
     "first, unless its network is trusted"},
    // These have no remedies of their own: diagnosis/copies/recovery_steps.h makes one plan for
    // all.
    {Problem::kClusterIdsDiffer, "cluster-id-mismatch", FindingWeight::kNow,
     "The cluster ids differ: {copy} has [{own_cluster_id}][{is_untold:?}another one] instead of "
     "{cluster_id}",
     "it was formatted with another id, so the other nodes reject its requests"
     "[{has_own_history:?}; its metadata is that of another cluster]",
     ""},
    {Problem::kSeparateHistories, "quorum-split", FindingWeight::kNow,
     "There are two quorums with one cluster id: {copy} and {best} have no record in common",
     "[{is_dynamic:?}they were formatted as the starts of two quorums, with --standalone or with "
     "different --initial-controllers][{is_begun_again:?}a majority of the voters began a new log "
     "on empty disks][{has_other_voters:?}their controller.quorum.voters differ][ (voters "
     "{own_voters} on one side, and {best_voters} on the other)]",
     ""},
    {Problem::kCopiesForked, "metadata-forked", FindingWeight::kNow,
     "The metadata has forked[{is_inexact:?} before or] at offset {offset}: {copy} and {best} each "
     "have records that the other lacks",
     "voters that lacked committed records elected a leader, as after a disk was reverted or "
     "emptied",
     ""},
    {Problem::kNodeIdDuplicate, "node-id-duplicate", FindingWeight::kNow,
     "Two nodes have id {broker}: {source} and {twin}",
     "one was formatted with the other's node.id, or got a copy of its disk[; no source is "
     "{ids:#voter}]",
     ""},
    {Problem::kVotersDiffer, "voters-differ", FindingWeight::kNow,
     "The voters differ: {copy} last ran with {ids:#voter} instead of {best_voters}",
     "its controller.quorum.voters was changed, which a static quorum does not support", ""},
    {Problem::kMetadataSnapshotCorrupt, "metadata-snapshot-corrupt", FindingWeight::kNow,
     "A snapshot of {copy} is corrupt",
     "{error}[{is_covered:?}. The node's other files have the same state]", ""},
    {Problem::kMetadataSnapshotMissing, "metadata-snapshot-missing", FindingWeight::kNow,
     "A snapshot or the first segment of {copy} is missing: nothing has offsets 0 to {last_offset}",
     "the log starts after them, so the node cannot build its state", ""},
    {Problem::kMetadataSegmentMissing, "metadata-segment-missing", FindingWeight::kNow,
     "A segment of {copy} is missing: its log lacks the records from offset {offset}[ to "
     "{last_offset}]",
     "{path} was deleted, or the segment before it was cut short[{is_covered:?}. A snapshot has "
     "their effect]",
     ""},
    {Problem::kMetadataSegmentCorrupt, "metadata-segment-corrupt", FindingWeight::kNow,
     "The metadata log of {copy} is corrupt[ at offset {offset}]",
     "{path}[: position {position}]: {error}[{is_covered:?}. A snapshot has the effect of those "
     "records]",
     ""},
    {Problem::kMetadataRecordInvalid, "metadata-record-invalid", FindingWeight::kNow,
     "The record at offset {offset} of {copy} cannot apply: {error}",
     "{path}: position {position}: its checksum is right, so it was written like this"
     "[{is_covered:?}. The node starts from a later snapshot]",
     ""},
    {Problem::kMetaPropertiesUnusable, "meta-properties-unusable", FindingWeight::kNow,
     "The meta.properties of {copy} is unusable, so the node does not start", "{path}: {error}",
     ""},
    {Problem::kVoterWiped, "voter-wiped", FindingWeight::kNow,
     "A voter has lost its metadata: {copy} is empty[{is_unformatted:?} and not formatted]",
     "its disk was wiped or replaced[{may_be_new:?}, or it has never joined][; it led epoch "
     "{led_epoch}][; it voted in epoch {voted_epoch}][; it once had offset {had_offset}][; it ran "
     "at {restart_time_ms:time}][; its directory id is {directory_id}, and the voters know it as "
     "{voter_directory_id}][{has_partitions:?}. If its metadata.log.dir is elsewhere, check that "
     "directory instead]",
     ""},
    {Problem::kVoterReverted, "voter-reverted", FindingWeight::kNow,
     "A voter was reverted to an earlier state: {copy} ends at offset {log_end} in epoch "
     "{own_epoch}, but it[ led epoch {led_epoch} beyond that][ voted in epoch {voted_epoch}][ once "
     "had offset {had_offset}][ had caught up at {restart_time_ms:time}]",
     "its disk was restored from a backup or a snapshot, unless this copy was made before the "
     "others. Its vote could elect a leader that lacks committed records",
     ""},
    {Problem::kVoterDirectoryDiffers, "controller-disk-replaced", FindingWeight::kNow,
     "A voter has a new disk, and does not vote: {copy} has directory id {directory_id} instead of "
     "{voter_directory_id}",
     "it was wiped or formatted again, and the voters still count its former disk", ""},
    {Problem::kQuorumStateUnusable, "quorum-state-unusable", FindingWeight::kNow,
     "The quorum-state of {copy} is unusable, so the node does not know how it voted",
     "{path}: {error}", ""},
};

constexpr RemedyPhrase kCopyRemedyPhrases[] = {
    {Remedy::kCheckOtherVoters,
     "run this check again with the directories of the other voters[ ({ids})], and with an empty "
     "directory for each disk that is lost. Change nothing unless a majority is intact"},
    {Remedy::kCheckDirectories,
     "run quorate metadata check on the metadata directories of all controllers: only their files "
     "show which copy to keep, and what that loses"},
    {Remedy::kAcceptLoss,
     "look for a more complete copy first, on each broker and in backups, and check it with these. "
     "No majority of the voters is intact, so the next steps continue from {best} and give up any "
     "change from offset {offset} on"},
    {Remedy::kNoCopyIsUsable,
     "nothing in these copies can bring the cluster back, because none has a complete state. Check "
     "the directory of each broker, which has a copy too; otherwise restore a backup"},
    {Remedy::kStopNodes, "stop the affected nodes[ ({ids})]"},
    {Remedy::kStopAllNodes, "stop all nodes"},
    {Remedy::kStartNodes,
     "start the stopped nodes[ ({ids})][{is_awaited:?}, and wait until they listen]"
     "[{is_fetching:?}; they fetch the metadata from the leader]"},
    {Remedy::kStartAllNodes,
     "start all nodes that are stopped[{is_fetching:?}; they fetch the metadata from the leader]"
     "[{is_rebuilt:?}, the controllers first; if a broker was not "
     "checked, move its __cluster_metadata-0 out of its log directories before]"},
    {Remedy::kStartAndAwaitLeader,
     "start {ids:#node} unless {ids:it runs|they run}, and wait until a leader is elected"},
    {Remedy::kGiveOwnNodeId,
     "if {source} is only a former disk or a backup, run this check without it. Otherwise stop the "
     "node that uses it, give that node its own node.id, move its log directories aside, and run "
     "this check again with an empty directory in their place"},
    {Remedy::kListVoters,
     "list exactly {ids:#voter} in controller.quorum.voters of {owner}, and restart it"},
    {Remedy::kPointAtQuorum,
     "in the server.properties of {owner}, [set controller.quorum.bootstrap.servers={addresses}]"
     "[give controller.quorum.voters the value that {model} has]"},
    {Remedy::kEditMetaProperties,
     "`$sed -i {script} {file} # on {owner}[{is_remote:?}, in its log directory]"
     "[{is_for_all:?}; the same in its other log directories]`"},
    {Remedy::kWriteMetaProperties,
     "on {owner}, write {file} with these lines: version=1[, cluster.id={cluster_id}][, "
     "node.id={node}][, directory.id={directory_id}]; take any other id from the node's server "
     "log"},
    {Remedy::kMoveAside, "`$mv {file} {aside} # on {owner}[{is_remote:?}, in its log directory]`"},
    {Remedy::kMoveDirectoryAside,
     "[{is_local:?}`$mv {file} {aside} # on {owner}; the same for its other log directories. This "
     "keeps its partitions there`][{is_remote:?}on {owner}, move all log directories aside, with "
     "their partitions]"},
    {Remedy::kFormatNode,
     "`!format --cluster-id {cluster_id} -c server.properties --ignore-formatted"
     "[ --no-initial-controllers{joins_later:?}] # on {owner}`",
     "`$kafka-storage.sh format --cluster-id {cluster_id} --config server.properties "
     "--ignore-formatted[ --no-initial-controllers{joins_later:?}] # on {owner}`"},
    {Remedy::kFormatAllAgain,
     "no quorum has formed yet, so empty the log directories of the controllers and format them "
     "with one cluster id: one with --standalone and the others with --no-initial-controllers, or "
     "all with the same --initial-controllers"},
    {Remedy::kRemoveVoter, "`!quorum remove-voter --id {node} -c server.properties # on {owner}`",
     "`$kafka-metadata-quorum.sh --bootstrap-controller {addresses} remove-controller "
     "--controller-id {node} --controller-directory-id {directory_id} # on {owner}`"},
    {Remedy::kAddVoter,
     "`!quorum add-voter -c server.properties # on {owner}, once it has caught up`",
     "`$kafka-metadata-quorum.sh --bootstrap-controller {addresses} --command-config "
     "server.properties add-controller # on {owner}, once it has caught up`"},
    {Remedy::kRejoinNode,
     "`!quorum rejoin -c server.properties --yes # on {owner}; this quarantines all its logs`"},
    {Remedy::kUnpackCopy,
     "unpack {source} on {owner}, as the directory best-copy beside its server.properties"},
    {Remedy::kRescueQuorum, "`!quorum rescue -c server.properties --yes[ {from}] # on {owner}`"},
    {Remedy::kResumeCleanup,
     "`!config unset --broker-defaults quorate.default.cleanup.paused # once you have checked the "
     "topics' retention, which the rescue has paused`"},
    {Remedy::kBackUpLog,
     "`$cp -a {file} {aside} # on {owner}[{is_remote:?}, in its log directory]`"},
    {Remedy::kTruncateSegment,
     "`$truncate -s {position} {file} # on {owner}[{is_remote:?}, in its log directory]; this "
     "drops "
     "all later records`"},
    {Remedy::kRemoveFiles,
     "`$rm -f {names:words} # on {owner}[{is_remote:?}, in its log directory]`"},
    {Remedy::kForgetOtherVotes, "remove __cluster_metadata-0/quorum-state on {ids:#voter} too"},
    {Remedy::kCopyLog,
     "[`$cp -a {from} {file} # from {best} to {owner}`][copy __cluster_metadata-0 of {model} into "
     "the log directory of {owner}]"},
};

}  // namespace

std::span<const ProblemPhrase> CopyProblemPhrases() { return kCopyProblemPhrases; }
std::span<const RemedyPhrase> CopyRemedyPhrases() { return kCopyRemedyPhrases; }

}  // namespace quorate
