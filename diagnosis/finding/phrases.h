// diagnosis/finding/phrases.h
//
// The names of everything that a finding can say, and their sentences: problem_phrases.cc and
// advice_phrases.cc. wording.h describes their placeholders, and findings.golden shows them all.
//
// Pure.
#pragma once

#include <span>
#include <string_view>

namespace quorate {

enum class FindingWeight {
  kNow,   // clients are affected
  kNext,  // they will be after one more failure, or in time
  kWas,   // it is over, or may be intended
};

// What is wrong. Several problems may have one kind.
enum class Problem {
  // Brokers and their disks.
  kBrokerDown,
  kBrokerStopping,
  kBrokerNotRestored,
  kBrokerDiskStalled,
  kBrokerLoopBlocked,
  kBrokerFencedForStall,
  kServerUnresponsive,
  kDirectoryFailed,
  kDiskFull,
  kOpenFilesExhausted,
  kOpenFilesScarce,
  kSlowSync,
  kSlowDisk,
  kFalseSync,
  kLogUnreadable,
  kLogQuarantined,
  kTailQuarantined,
  // Networks, clocks and certificates.
  kSlowLink,
  kSlowLinks,
  kAddressUnreachable,
  kAddressDuplicate,
  kBrokerIdDuplicate,
  kClockWrong,
  kClocksApart,
  kCertificateExpired,
  kCertificateExpires,
  kCertificateNotReloaded,
  kKeytabUnusable,
  kKeySetMissing,
  kKeySetStale,
  kTokenKeysDiffer,
  kDefaultsDiffer,
  kSelectorsDiffer,
  // Controllers.
  kNoController,
  kControllerSilent,
  kControllerDiskReplaced,
  kControllerDiskStalled,
  kControllerBlocked,
  kControllerSlowSync,
  kControllerNeverJoined,
  kControllersCannotVote,
  kMajorityCannotVote,
  kVotersNotConfigured,
  kVoterAddressDuplicate,
  kFewControllers,
  kUpgradeUnfinished,
  kControllerRegistrationStale,
  kSeparateClusters,
  kSplitByRescue,
  kMetadataForked,
  // Partitions.
  kPartitionsOffline,
  kPartitionsUnverified,
  kPartitionsAwaitLogs,
  kUnderMinIsr,
  kUnderReplicated,
  kLeaderUnreachable,
  kReassignmentStalled,
  kReassignmentTooSlow,
  kThrottleLeftOver,
  kOneReplica,
  kOneCoordinatorReplica,
  kNoSpareReplica,
  kUncleanEnabled,
  kOneRack,
  kUnbalanced,
  kTooFewBrokers,
  // Topics and their records.
  kTopicDeleted,
  kTopicRecreated,
  kUncleanElection,
  kRetentionWillDelete,
  kCleanupPaused,
  kRegistryDown,
  kTimestampsAncient,
  kTransactionHanging,
  kTransactionOpen,
  // Consumer groups.
  kGroupStalled,
  kGroupCommitsNothing,
  kShareStalled,
  kGroupMayBeStalled,
  kGroupMayBeStopped,
  kGroupMayFallBehind,
  kGroupMayAwaitTransaction,
  kGroupAwaitsTransaction,
  kGroupAwaitsOffsets,
  kGroupLacksLeaders,
  kGroupLacksCoordinator,
  kGroupUnassigned,
  kGroupFallsBehind,
  kGroupEmpty,
  kGroupNeverCommitted,
  kGroupAwaitsMembers,
  kGroupRebalances,
  kGroupNotRevoked,
  kGroupNotAssigned,
  kGroupPatternUnmatched,
  kGroupTopicMissing,
  kShareRedelivered,
  kShareArchived,
  kShareWindowFull,
  kShareStateLost,
  kStreamsInternalWrong,
  kStreamsInputsDiffer,
  kStreamsInternalMissing,
  kStreamsNotReady,
  kGroupRecordsGone,
  kGroupSkipsRecords,
  kGroupBeyondEnd,
  kGroupMissedRestored,
  kMemberRemoved,
  // Clients and ACLs.
  kClientRejected,
  kClientCannotConnect,
  kAclMissing,
  kAclIneffective,
  // The files of one node (copy_phrases.cc).
  kNodeIdChanged,
  kNodeOfOtherCluster,
  kNodesRejected,
  kVoterUnreachable,
  kControllersEmpty,
  kNodeNotFormatted,
  kNodeFileOfOtherUser,
  kNodeDiskFull,
  kNodeStrayDirectory,
  kNodeLacksLeader,
  kControllerAddressWrong,
  kControllersUseScram,
  kNodesNotAuthorized,
  // Copies of the metadata log (copy_phrases.cc). An earlier one may explain a later one.
  kClusterIdsDiffer,
  kSeparateHistories,
  kCopiesForked,
  kNodeIdDuplicate,
  kVotersDiffer,
  kMetadataSnapshotCorrupt,
  kMetadataSnapshotMissing,
  kMetadataSegmentMissing,
  kMetadataSegmentCorrupt,
  kMetadataRecordInvalid,
  kMetaPropertiesUnusable,
  kVoterWiped,
  kVoterReverted,
  kVoterDirectoryDiffers,
  kQuorumStateUnusable,
};

// What brought it about.
enum class Because {
  kUsual,  // the problem's own sentence
  kRecorded,
  kShutdown,
  kNeverHeard,
  kNoCoordinator,
  kNoResponse,
  kFewRespond,
  kNoneKnown,
  kAllRespond,
  kAwaitsOthers,
  kRescuedSeparately,
  kSetting,
  kThrottle,
  kRecordsDeleted,
  kStillRuns,
  kHasController,
  kAddressTaken,
  kMemberEvent,
  kMembersUnknown,
  kMembersRestart,
  kQuota,
  kCommitsFromOutside,
  kRequestsRejected,
  kPartitionsOffline,
  kCannotCommit,
  kNoController,
  kRebalancing,
  kLeaderAddress,
  kAclComparedAsText,
  kAclFromEarlierVersion,
};

// One step of what to do.
enum class Remedy {
  kUsual,     // the problem's own sentence
  kForError,  // RemedyStep::pattern, from refusal_words.h
  // Brokers and partitions.
  kStartAfterRescue,
  kStartNewVersion,
  kFinishDrain,
  kRemoveBroker,
  kStartBrokers,
  kCheckStalledDisks,
  kRepairDirectory,
  kRestoreDirectory,
  kAwaitLogs,
  kUseFormerDisk,
  kBringBackDisks,
  kRestartWhenReadable,
  kRestartWhenRepaired,
  kReplaceBroker,
  kUncleanIfLost,
  kUncleanAfterRescue,
  kStartThenUnclean,
  kDrainBroker,
  kShowHistory,
  kAwaitQuarantine,
  kRepairLog,
  kAddBrokers,
  kCheckControllerLinks,
  kStartAwaitedNodes,
  // Configs and topics.
  kUndoSetting,
  kRestoreSetting,
  kDeleteSetting,
  kRestoreDefault,
  kUnsetDefault,
  kUnsetOnBroker,
  kLowerMinIsr,
  kDisableUncleanDefault,
  kDisableUnclean,
  kRestoreTopic,
  kDeleteThrottledReplicas,
  // Consumers and clients.
  kCheckJob,
  kSpreadKeys,
  kCheckFencedBroker,
  kCheckServer,
  kRestoreNodeId,
  kRaiseQuota,
  kAddMembers,
  kAddPartitions,
  kSpeedUpJob,
  kCheckRestarts,
  kCheckSubscription,
  kCheckSession,
  kPollSooner,
  kCheckListener,
  kCheckSync,
  kFewerMembers,
  kExplainClient,
  kCheckPartitionNumber,
  kRestartClient,
  // ACLs.
  kChangeAcl,
  kAclNotSuggested,
  kAuthenticate,
  kReplaceAcl,
  kAddAclAgain,
  kFinishUpgradeForDeny,
  kFinishUpgradeForAllow,
  // Copies of the metadata log (copy_phrases.cc).
  kCheckOtherVoters,
  kCheckDirectories,
  kAcceptLoss,
  kNoCopyIsUsable,
  kStopNodes,
  kStopAllNodes,
  kStartNodes,
  kStartAllNodes,
  kStartAndAwaitLeader,
  kGiveOwnNodeId,
  kListVoters,
  kPointAtQuorum,
  kEditMetaProperties,
  kWriteMetaProperties,
  kMoveAside,
  kMoveDirectoryAside,
  kFormatNode,
  kFormatAllAgain,
  kRemoveVoter,
  kAddVoter,
  kRejoinNode,
  kUnpackCopy,
  kRescueQuorum,
  kResumeCleanup,
  kBackUpLog,
  kTruncateSegment,
  kRemoveFiles,
  kForgetOtherVotes,
  kCopyLog,
};

// The sentences of a problem.
struct ProblemPhrase {
  Problem problem;
  std::string_view kind;  // for programs; released ones never change
  FindingWeight weight;   // unless the check decides otherwise
  std::string_view what;
  std::string_view because;
  std::string_view remedy;
  const char* remedy_on_kafka = nullptr;  // nullptr: the same
};

// The sentence of a cause.
struct BecausePhrase {
  Because because;
  std::string_view text;
};

// The sentence of a remedy.
struct RemedyPhrase {
  Remedy remedy;
  std::string_view text;
  const char* on_kafka = nullptr;  // nullptr: the same
};

// Each is indexed by its enum.
std::span<const ProblemPhrase> ProblemPhrases();
std::span<const BecausePhrase> BecausePhrases();
std::span<const RemedyPhrase> RemedyPhrases();

}  // namespace quorate
