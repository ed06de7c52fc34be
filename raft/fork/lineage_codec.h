// raft/fork/lineage_codec.h
//
// A Lineage as the field `lineage` of a vote request or a snapshot header.
//
// Pure.
#pragma once

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/core/lineage.h"

namespace quorate {

template <typename Message>
void SetLineage(const raft::Lineage& lineage, Message* message) {
  for (const raft::Lineage::Origin& origin : lineage.origins()) {
    auto* const out = message->add_lineage();
    out->set_term(origin.term.value());
    out->set_first_index(origin.first.value());
    out->set_stamp(origin.stamp);
  }
}

// ERRORS: kInvalidArgument.
template <typename Message>
absl::StatusOr<raft::Lineage> LineageIn(const Message& message) {
  raft::Lineage lineage;
  for (const auto& in : message.lineage()) {
    const raft::Lineage::Origin origin{Term(in.term()), LogIndex(in.first_index()), in.stamp()};
    if (!lineage.CanAppend(origin)) return absl::InvalidArgumentError("a lineage is out of order");
    lineage.Append(origin);
  }
  return lineage;
}

}  // namespace quorate
