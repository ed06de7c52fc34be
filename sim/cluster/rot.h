// sim/cluster/rot.h
//
// Bits that flip in batches which a node has synced, and knows that it has.
#pragma once

#include <cstdint>
#include <string>

#include "base/random.h"
#include "checking/record_name.h"
#include "sim/cluster/sim_node.h"

namespace quorate::sim {

// Up to which offset the files on the node's disk vouch for its replica of `partition`: what is
// damaged below is not torn.
int64_t NotedEnd(SimNode& node, const PartitionName& partition);

// The first offset that a recovery reads back which rests on NotedEnd, `end`.
int64_t ReadBackFrom(SimNode& node, const PartitionName& partition, int64_t end);

// Where the files of `partition` hold something that is no whole batch; "" if nowhere. A torn tail
// is found as well.
std::string DamageIn(SimNode& node, const PartitionName& partition);
// Whether a power cut would leave whole what lies below NotedEnd.
bool IsWholeOnDisk(SimNode& node, const PartitionName& partition);

// Flips a bit in the batch that holds `offset`, in any byte but those of base offset and
// leader epoch; says where, "" if the node does not have it.
std::string FlipBitAt(SimNode& node, const PartitionName& partition, int64_t offset,
                      Random& random);

}  // namespace quorate::sim
