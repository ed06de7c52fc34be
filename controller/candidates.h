// controller/candidates.h
//
// Keeps a partition's candidates, the replicas that held every committed record, through a change
// of its ISR and ELR. For replicas {1,2,3} and min.insync.replicas 2, after a crash of all three:
//
//   isr 1,3    unverified 2     2 has registered; the leader must confirm the ISR before it commits
//   isr 1      unverified 2,3   3 has registered
//   elr 1      unverified 2,3   1 is fenced; the logs of 2 and 3 decide
//   isr 2      elr 1, unverified 3
//   isr 2,3                     the leader has proposed this ISR, and may commit without 1
//
// Invariant: a leader may commit only while the ISR has all candidates.
//
// Pure.
#pragma once

#include "controller/election.h"
#include "metadata/metadata_image.h"

namespace quorate {

// Completes `next`, whose leader, ISR and ELR follow from `old` by `change`. `has_min_isr`: its ISR
// is large enough to commit.
void SettleCandidates(const PartitionState& old, const PartitionChange& change, bool has_min_isr,
                      PartitionState* next);

}  // namespace quorate
