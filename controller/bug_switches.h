// controller/bug_switches.h
//
// ControllerBugSwitches turn single rules of the controller off, one by one, so that tests can show
// that the simulation finds the damage ("mutants", tests/sim/mutants). All are off in a real node.
//
// A value.
#pragma once

namespace quorate {

struct ControllerBugSwitches {
  // B1: a replica that leaves an ISR that gets too small does not become an eligible leader (no
  // ELR).
  bool forget_eligible_replicas = false;
  // B4: fenced and stopping brokers may be proposed for an ISR.
  bool admit_fenced_members = false;
  // B5: the broker epochs in a proposal are not checked.
  bool ignore_broker_epochs = false;
  // B6: AlterPartition is answered when it is proposed, by a controller that may be deposed.
  bool answer_isr_before_commit = false;
  // B12: a move ends although the replicas that come are not in sync.
  bool end_moves_early = false;
  // B12: the replicas that were coming stay when a move is cancelled.
  bool keep_cancelled_replicas = false;
  // B17: a reassignment request that was delayed replaces a later one.
  bool accept_late_reassignments = false;
  // E13: a rescue leaves the brokers of its copy unfenced, with their old broker epochs.
  bool keep_brokers_after_rescue = false;
  // E13: a rescue leaves the epochs of partitions as its copy has them.
  bool reuse_epochs_after_rescue = false;
  // R1: an unclean election takes the first replica that is up, without comparing logs.
  bool elect_without_logs = false;
  // R2: retention and compaction go on after a rescue, with the settings of its copy.
  bool clean_up_after_rescue = false;
  // R3: a block of producer ids follows the one before, also after a restore.
  bool reuse_producer_ids = false;
  // R4: a second rescue keeps the result of the first, although it is given a newer copy.
  bool keep_first_rescue = false;
  // R5: a replica stays ineligible when its right disk is back.
  bool distrust_for_good = false;
  // R6: no candidates are kept, so the replica that registers last after a crash leads.
  bool elect_last_registered = false;
  // R6: one candidate's report decides an election.
  bool elect_first_reporter = false;
  // A log that turns up in another directory while its disk is absent counts as complete.
  bool trust_moved_logs = false;
  // E9: the stored image's index is written before the image itself, and its hash is not compared.
  bool store_index_before_image = false;
  // O1: a topic may have the name of the metadata log.
  bool accept_metadata_logs_name = false;
  // O3: a topic's name may have any length.
  bool accept_long_names = false;
  // F4: a block of producer ids follows the one before, and is given out when it is proposed.
  bool answer_producer_ids_before_commit = false;
  // Scenario I7: each broker gets the time of its own machine's clock, instead of the cluster's.
  bool leave_clocks_alone = false;
  // Scenario I7: a step of the clocks is followed without being noted as a jump.
  bool forget_jumps = false;
  // A broker whose session breaks is fenced without a probe.
  bool fence_without_probe = false;
  // T5: a planned change moves a leadership without asking the leader.
  bool skip_handovers = false;
};

}  // namespace quorate
