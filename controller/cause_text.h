// controller/cause_text.h
//
// The reasons that the controller stores with its decisions, and that `quorate metadata blame`
// prints. They are for people: code reads a Cause's trigger instead.
#pragma once

namespace quorate::cause_text {

// Brokers.
inline constexpr char kBrokerStarted[] = "broker %d started";
inline constexpr char kBrokerCaughtUp[] = "broker %d caught up with the metadata";
inline constexpr char kDirectoriesMarked[] = "broker %d marked its log directories as current";
inline constexpr char kFencingRequested[] = "broker %d asked to be fenced";
inline constexpr char kShutdownBegan[] = "broker %d began a controlled shutdown";
inline constexpr char kShutdownEnded[] = "broker %d completed its controlled shutdown";
inline constexpr char kSessionBroken[] = "broker %d lost its connection to the controller";
inline constexpr char kLeaseExpired[] = "broker %d sent no heartbeat before its session timed out";
inline constexpr char kLoopBlocked[] =
    "broker %d has been blocked for %d s, most likely by its disk";
inline constexpr char kDiskStalled[] = "broker %d's disk has stalled for %d s, at %s";
inline constexpr char kDisksReported[] = "broker %d reported its log directories: %s";
inline constexpr char kSpaceNeeded[] = "broker %d needs the disk space of deleted topics";
inline constexpr char kLevelNeeded[] = "broker %d needs metadata level %d";
inline constexpr char kDirectoryFailed[] = "a log directory of broker %d failed: %s";
inline constexpr char kDirectoryStalled[] = "a log directory of broker %d has stalled, at %s";
inline constexpr char kDirectoryReturned[] = "a log directory of broker %d responds again";
inline constexpr char kIsrChanged[] = "leader %d changed the ISR of %s";
inline constexpr char kLogsCorrupt[] = "broker %d left the ISR of %s because its logs are corrupt";
inline constexpr char kNoDescriptors[] =
    "broker %d left the ISR of %s because it has too many open files";
inline constexpr char kDiskFull[] = "broker %d left the ISR of %s because its disk is full";
inline constexpr char kProducerIds[] = "broker %d needs producer ids";

// Requests.
inline constexpr char kRequested[] = "requested: ";
inline constexpr char kAutoCreated[] = "created on first use: ";
inline constexpr char kMarkersOwed[] =
    "transactions ended that may still be open in a deleted topic";
inline constexpr char kMarkersWritten[] =
    "the transaction markers of a restored topic were written";
inline constexpr char kElection[] = "requested %s: %s";
inline constexpr char kUncleanElection[] = "an unclean election, which may lose records";
inline constexpr char kPreferredElection[] = "a preferred leader election";
inline constexpr char kReassignment[] = "reassignments were started or cancelled: ";
inline constexpr char kBrokerChange[] = "requested: %s broker %d";
inline constexpr char kUpgrade[] = "requested: finalize the upgrade";
inline constexpr char kFeatures[] = "requested: new feature levels";
inline constexpr char kLogsCompared[] =
    "no replica was known to be in sync, so the most complete log was elected";
inline constexpr char kAclsCreated[] = "ACLs were created";
inline constexpr char kAclsDeleted[] = "ACLs were deleted";
inline constexpr char kQuotas[] = "quotas were changed";
inline constexpr char kToken[] = "requested: token ";

// The controller's own decisions.
inline constexpr char kActivated[] =
    "a new controller completed unfinished operations and elected leaders";
inline constexpr char kTimeRecorded[] = "the cluster time is recorded periodically";
inline constexpr char kSilentVoter[] =
    "the cluster time is recorded more often while voter %d is silent, so that its lag grows";
inline constexpr char kTimeJumped[] =
    "the clocks jumped by %d s: a clock was wrong or was corrected, or all nodes were stopped";
inline constexpr char kRestored[] = "the cluster was restored from its state of %d s ago";
inline constexpr char kFirstUsers[] = "the cluster was formatted with these users";
inline constexpr char kOperationResumed[] =
    "an earlier operation was completed for which the metadata log had been full";
inline constexpr char kUncleanTimeout[] =
    "no in-sync replica returned in time, and the topic allows an unclean election";
inline constexpr char kDeletedExpired[] = "the retention of deleted topics expired";
inline constexpr char kBalance[] = "quorate.balance spreads replicas over the brokers";
inline constexpr char kPreferredLeaders[] = "preferred replicas are in sync again and were elected";
inline constexpr char kHandedOver[] = "reassignments ended after their leaders had handed over";
inline constexpr char kTokensExpired[] = "delegation tokens expired";

}  // namespace quorate::cause_text
