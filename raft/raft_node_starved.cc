// A disk without space, or a process without file descriptors. Part of RaftNode (raft_node.h).
#include <glog/logging.h>

#include <utility>

#include "base/event_loop.h"
#include "raft/raft_node.h"
#include "storage/records/record_batch.h"

namespace quorate {

void RaftNode::CarryOutLater(const absl::Status& why, raft::Ready ready,
                             const SharedBytes& batches) {
  state_.persisting = true;
  if (!std::exchange(state_.starved, true)) {
    LOG(ERROR) << "raft node " << config_.node_id
               << ": takes no part in the quorum until this is over: " << why;
    // Nobody is to wait for this node.
    const absl::Status refusal = absl::UnavailableError("no space for the metadata log");
    for (raft::RequestId id : requests_.FailAll(refusal))
      inputs_.push_back({raft::FetchBroken{id}});
  }
  // Who led and does so no longer is to know it now. What it becomes else rests on the log.
  if (core_.role() != raft::Role::kLeader) {
    if (ready.role_change) NoteRoleChange(*std::exchange(ready.role_change, std::nullopt));
    reads_.Note(ready.reads);
    ready.reads.clear();
  }
  const SharedBytes rest = ready.append_fetched ? NotAppended(batches) : batches;
  env_.loop->RunAfter(kStarvedRepeat, guard_.Wrap([this, rest, ready = std::move(ready)]() mutable {
    if (state_.failed) return;
    state_.persisting = false;
    state_.draining = true;
    CarryOut(std::move(ready), rest);
    state_.draining = false;
    if (state_.failed) return;
    if (!state_.persisting) {
      inputs_.push_front({raft::StatePersisted{}});
    }
    Drain();
  }));
}

// An append that ended for lack of space may have kept the batches that came first.
SharedBytes RaftNode::NotAppended(const SharedBytes& batches) const {
  std::string_view rest = batches.view();
  while (rest.size() >= kBatchHeaderBytes) {
    const auto batch = RecordBatchView::ParseHeader(rest);
    if (!batch.ok() || batch->base_offset() >= log_->end_offset()) break;
    rest.remove_prefix(std::min(rest.size(), static_cast<size_t>(batch->size_bytes())));
  }
  return batches.Wrap(rest);
}

}  // namespace quorate
