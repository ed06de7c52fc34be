// The causes and remedies that a check chooses instead of a problem's usual ones.
#include "diagnosis/finding/copy_phrases.h"
#include "diagnosis/finding/phrases.h"

namespace quorate {
namespace {

constexpr BecausePhrase kBecausePhrases[] = {
    {Because::kUsual, ""},
    {Because::kRecorded, "{cause}"},
    {Because::kShutdown, "it was told to stop, by a signal on its own machine"},
    {Because::kNeverHeard,
     "the active controller has never heard from it: it has been down since the election, or it "
     "never joined, as with a wrong address or other quorum settings"},
    {Because::kNoCoordinator,
     "no coordinator lists it, so it will never end, unless an ACL hides its transactional id from "
     "you"},
    {Because::kNoResponse, "there is no response from {silent}"},
    {Because::kFewRespond,
     "{responding} of {voters} controllers respond[; there is no response from {silent}]"},
    {Because::kNoneKnown, "this node knows of none"},
    {Because::kAllRespond,
     "{responding} of {voters} controllers run, which is a majority, but they elect no leader"},
    {Because::kAwaitsOthers,
     "controller {controller} has an empty disk, and waits for other nodes to show whether the "
     "cluster is new"},
    {Because::kRescuedSeparately, "they were rescued separately"},
    {Because::kSetting,
     "{key}={value}[{was_changed:?} (before: {value_before})][, set at {set_time_ms:time}]"
     "[ by {set_by}][{set_at_creation:?} when the topic was created]"},
    {Because::kThrottle, "{throttle}"},
    {Because::kRecordsDeleted, "{cause}"},
    {Because::kStillRuns,
     "a process responds at its address, but the controller has fenced it: it is starting, or does "
     "not reach the active controller"},
    {Because::kHasController,
     "a controller is active, so its process is paused, waits for a disk, or is still starting"},
    {Because::kAddressTaken, "broker {successor} has its address now"},
    {Because::kMemberEvent,
     "[{member_name} ][{is_itself:?}it ]{event}[, {event_count} times][{may_be_slow:?}, as clients "
     "do that restart, or need longer than max.poll.interval.ms for the records of one poll()]"},
    {Because::kMembersUnknown,
     "its members restart, or need longer than max.poll.interval.ms for the records of one poll()"},
    {Because::kMembersRestart,
     "it has not advanced there for {waiting_ms:span}, and its members keep leaving and joining; "
     "they may crash on the record at offset {offset} of {topic}/{partition}"},
    {Because::kQuota,
     "[{is_throttled:?}the brokers throttle its consumers by][{may_be_throttled:?}its consumers "
     "may be throttled by] the quota {quota}"},
    {Because::kCommitsFromOutside,
     "a client outside the group last committed its offsets {waiting_ms:span} ago[, after usually "
     "committing within {usual_ms:span}]"},
    {Because::kRequestsRejected,
     "the brokers reject requests of its client, which probably keeps retrying"},
    {Because::kPartitionsOffline, "its partitions are offline"},
    {Because::kCannotCommit,
     "it cannot commit offsets, because its partition of __consumer_offsets is unavailable"},
    {Because::kNoController,
     "without a controller, failed brokers stay leaders and in the ISR, which blocks fetches and "
     "commits"},
    {Because::kRebalancing, "the group does not finish its rebalance"},
    {Because::kLeaderAddress, "the followers cannot reach the leader at its advertised address"},
    {Because::kAclComparedAsText,
     "the previous version compares its host and its principal as text"},
    {Because::kAclFromEarlierVersion,
     "an earlier version stored it, and an upgrade grants no new access"},
};

constexpr RemedyPhrase kRemedyPhrases[] = {
    {Remedy::kUsual, ""},
    {Remedy::kForError, ""},
    {Remedy::kStartAfterRescue,
     "start it again, with the version that made the rescue or a later one; if it runs, and "
     "followed an earlier rescue that is lost, stop all nodes and rescue the controller again"},
    {Remedy::kStartNewVersion,
     "start it with the new version: the previous one would delete its records of {diverged}, "
     "which had an unclean election"},
    {Remedy::kFinishDrain,
     "it still has replicas: start it if it has the only copy of one, and finish with: `broker "
     "drain {broker}`"},
    {Remedy::kRemoveBroker, "`broker remove {broker} # it has no replicas`"},
    {Remedy::kStartBrokers, "start {ids:#broker} again"},
    {Remedy::kCheckStalledDisks,
     "check the disk of {ids:#broker}, which resumes when its I/O completes"},
    {Remedy::kRepairDirectory,
     "the log of broker {ids} names the directory: repair its disk, or remove it from log.dirs; "
     "then restart that broker, unless the disk has only hung or is only full"},
    {Remedy::kRestoreDirectory,
     "repair or mount the disk that holds it, make sure that log.dirs of {ids:#broker} names its "
     "directory, and restart that broker"},
    {Remedy::kAwaitLogs, "wait until the logs are open"},
    {Remedy::kUseFormerDisk,
     "restart {ids:#broker} with the disk that it had before, including its write-ahead log "
     "(wal.*)"},
    {Remedy::kBringBackDisks, "bring back the disks that {ids:#broker} had"},
    {Remedy::kRestartWhenReadable, "restart {ids:#broker} once its log is readable"},
    {Remedy::kRestartWhenRepaired, "restart {ids:#broker} once its log is repaired"},
    {Remedy::kReplaceBroker, "if it is gone: `broker replace {gone} --by {successor} --no-wait`",
     ""},
    {Remedy::kUncleanIfLost,
     "if its records are lost: `topic elect {topic} --unclean # "
     "continues with the remaining records[{has_more_topics:?}; the same for the other topics]`"},
    {Remedy::kUncleanAfterRescue,
     "a rescue can forget which disk is the right one; if it is this one, or if that one is lost: "
     "`topic elect {topic} --unclean # with all replicas "
     "up[{has_more_topics:?}; the same for the other topics]`"},
    {Remedy::kStartThenUnclean,
     "[{is_alternative:?}or ]start {ids:#broker} again, and then: `topic elect {topic} "
     "--unclean # elects the most complete log[{has_more_topics:?}; the "
     "same for the other topics]`"},
    {Remedy::kDrainBroker, "`broker drain {ids} # copies its replicas to other brokers`",
     "start broker {ids} again; if it is gone, move its replicas with kafka-reassign-partitions"},
    {Remedy::kShowHistory, "`metadata blame {path}`",
     "check the log, the disk and the network of {brokers:#broker}"},
    {Remedy::kAwaitQuarantine, "wait: the broker quarantines the log, and copies the leader's"},
    {Remedy::kRepairLog,
     "if the log was moved while broker {broker} ran, restart it; if this disk is a copy, restart "
     "the broker with the original[{has_other_replicas:?}; if "
     "another replica is left, let it lead]; otherwise stop broker {broker}, and on its machine: "
     "`!log repair {path} # loses the corrupt batches; then start the broker`"},
    {Remedy::kAddBrokers, "add brokers"},
    {Remedy::kCheckControllerLinks,
     "check that the controllers reach each other, with the same voters and security settings; "
     "their logs name what they reject; on the machine of one: `why -c server.properties`"},
    {Remedy::kStartAwaitedNodes,
     "start the other controllers and brokers; the log of controller {controller} says what it "
     "waits for"},
    {Remedy::kUndoSetting,
     "[{is_alternative:?}or accept less durability: ]`metadata undo {record}[{saves_records:?} # "
     "if you run it now, none of these is lost][{is_too_late:?} # for what is written from now "
     "on]`"},
    {Remedy::kRestoreSetting,
     "[{is_alternative:?}or accept less durability: ]`topic alter {topic} -c "
     "{key}={value}[{saves_records:?} # if you run it now, none of these is lost][{is_too_late:?} "
     "# for what is written from now on]`"},
    {Remedy::kDeleteSetting,
     "[{is_alternative:?}or accept less durability: ]`topic alter {topic} --delete-config "
     "{key}[{saves_records:?} # if you run it now, none of these is lost][{is_too_late:?} # for "
     "what is written from now on]`"},
    {Remedy::kRestoreDefault,
     "[{is_alternative:?}or accept less durability: ]`config set --broker-defaults {key}={value}`"},
    {Remedy::kUnsetDefault, "`config unset --broker-defaults {key}`"},
    {Remedy::kUnsetOnBroker, "`config unset --broker {ids} {key}`"},
    {Remedy::kLowerMinIsr,
     "`topic alter {topic} -c min.insync.replicas={value}[ # and so on for {more} more]`"},
    {Remedy::kDisableUncleanDefault,
     "`config set --broker-defaults unclean.leader.election.enable=false`"},
    {Remedy::kDisableUnclean,
     "`topic alter {topic} -c unclean.leader.election.enable=false[ # and so on for {more} more]`"},
    {Remedy::kRestoreTopic, "`topic restore {topic}`"},
    {Remedy::kDeleteThrottledReplicas,
     "`topic alter {topic} --delete-config leader.replication.throttled.replicas --delete-config "
     "follower.replication.throttled.replicas`"},
    {Remedy::kCheckJob,
     "check the job that commits as this group, unless it has finished; if those commits were "
     "offset resets, start the group's consumers"},
    {Remedy::kSpreadKeys, "use keys that spread the records"},
    {Remedy::kCheckFencedBroker,
     "check its log, and its settings on its machine: `why -c server.properties`"},
    {Remedy::kCheckServer, "check its process, its disk and its log"},
    {Remedy::kRestoreNodeId,
     "if its node.id was changed by mistake, change it back; if it was replaced: `broker replace "
     "{broker} --by {successor}`",
     "if its node.id was changed by mistake, change it back; if it was replaced, reassign its "
     "partitions"},
    {Remedy::kRaiseQuota,
     "raise that quota, which members with the same user or client id share: `quota list`"},
    {Remedy::kAddMembers, "add members"},
    {Remedy::kAddPartitions, "add partitions, and as many members"},
    {Remedy::kSpeedUpJob,
     "check what slows the job that commits as this group, or raise its parallelism"},
    {Remedy::kCheckRestarts, "check why it restarts repeatedly"},
    {Remedy::kCheckSubscription,
     "check whether its subscription, or the topics that it matches, keep changing"},
    {Remedy::kCheckSession,
     "check whether it was killed, paused, or cut off; except in a classic group, the timeout "
     "is the group config consumer.session.timeout.ms, or the same with share or streams"},
    {Remedy::kPollSooner, "lower max.poll.records, or raise max.poll.interval.ms"},
    {Remedy::kCheckListener,
     "check whether it still calls poll() and whether its rebalance listener returns, or restart "
     "it"},
    {Remedy::kCheckSync, "check what it does after it has joined"},
    {Remedy::kFewerMembers, "run fewer members"},
    {Remedy::kExplainClient, "`why client {client}`"},
    {Remedy::kCheckPartitionNumber,
     "the topic exists now; if the error continues, check the client's partition number"},
    {Remedy::kRestartClient,
     "the cluster has both now, so restart the client; if it is rejected again, add consumer to "
     "the broker's group.coordinator.rebalance.protocols"},
    {Remedy::kChangeAcl, "`{acl_command:words}`"},
    {Remedy::kAclNotSuggested, "{advice}"},
    {Remedy::kAuthenticate,
     "configure authentication for the client: an ACL for User:ANONYMOUS would apply to every "
     "unauthenticated client"},
    {Remedy::kReplaceAcl, "`{acl_command:words} # after you have added a correct one`"},
    {Remedy::kAddAclAgain,
     "`{acl_command:words} # if you want it[{is_misspelled:?}; then remove the misspelled one]`"},
    {Remedy::kFinishUpgradeForDeny, "`upgrade finish # it begins to match then`"},
    {Remedy::kFinishUpgradeForAllow, "`upgrade finish # then add it again, if you want it`"},
};

}  // namespace

std::span<const BecausePhrase> BecausePhrases() { return kBecausePhrases; }
std::span<const RemedyPhrase> RemedyPhrases() {
  static const auto& all = JoinPhrases<RemedyPhrase>(kRemedyPhrases, CopyRemedyPhrases());
  return all;
}

}  // namespace quorate
