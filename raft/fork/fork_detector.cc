#include "raft/fork/fork_detector.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>
#include <variant>

#include "base/fault_point.h"
#include "raft/fork/forked_nodes.h"
#include "raft/verified_batches.h"
#include "storage/leader_epoch_cache.h"

namespace quorate {
namespace {

// A voter that is further behind detects a fork with its first fetch.
constexpr size_t kTermsInVoteRequest = 32;

}  // namespace

ForkDetector::ForkDetector(FileSystem* files, const raft::RaftCore& core, const Log& log,
                           raft::Lineage lineage)
    : files_(files),
      core_(core),
      log_(log),
      lineage_(std::move(lineage)),
      forked_(ReadForkedNodes(*files, log.directory())) {
  OnLogChanged();
}

void ForkDetector::OnLogChanged() {
  const LogIndex end(log_.end_offset().value());
  const auto& origins = lineage_.origins();
  if (!origins.empty() && origins.back().first >= end) lineage_ = lineage_.Before(end);
  const LeaderEpoch known(origins.empty() ? 0 : origins.back().term.value());
  const auto& epochs = log_.epochs().entries();
  for (auto it = std::ranges::upper_bound(epochs, known, {}, &EpochStart::epoch);
       it != epochs.end() && it->start_offset < log_.end_offset(); ++it) {
    const auto read = ReadVerifiedBatches(log_, it->start_offset, log_.end_offset(), 1);
    // After a snapshot of an older version, the log can start in the middle of a term.
    const bool is_known = read.ok() && IsLeaderChange(read->views.front());
    lineage_.Append({Term(it->epoch.value()), LogIndex(it->start_offset.value()),
                     is_known ? StampOfBatch(read->views.front()) : 0});
  }
}

raft::LogPrefix ForkDetector::Committed() const {
  const raft::TermEnd committed = core_.committed();
  return {committed.term, committed.end, lineage_.StampOf(committed.term)};
}

void ForkDetector::Examine(raft::Event* event) {
  if (MUTANT("ignore-forks")) return;
  if (auto* vote = std::get_if<raft::Request<raft::VoteRequest>>(event)) {
    vote->message.lacks_committed = vote->message.lineage.Lacks(Committed(), vote->message.log_end);
  } else if (auto* fetch = std::get_if<raft::Request<raft::FetchRequest>>(event)) {
    ExamineFetch(&fetch->message);
  } else if (const auto* fetched = std::get_if<raft::Response<raft::FetchResponse>>(event)) {
    const raft::FetchResponse& response = fetched->message;
    if (response.outcome == raft::FetchOutcome::kOk && core_.fetch_in_flight() == fetched->call) {
      Store({response.forked_nodes.begin(), response.forked_nodes.end()});
    }
  }
}

void ForkDetector::ExamineFetch(raft::FetchRequest* request) {
  // Only the leader of the follower's term is certain to have all its committed records.
  if (core_.role() != raft::Role::kLeader || request->term != core_.term()) return;
  if (lineage_.Lacks(request->committed, core_.log_end())) {
    request->match = raft::LineageMatch::kForked;
  } else if (lineage_.Contradicts(request->last_fetched_term, request->last_fetched_stamp)) {
    request->match = raft::LineageMatch::kOtherLastTerm;
  }
  SetForked(request->replica.node, request->match == raft::LineageMatch::kForked);
  SetForked(core_.config().self.node, false);
}

void ForkDetector::Annotate(raft::Ready* ready) const {
  for (raft::OutgoingRequest& request : ready->requests) {
    if (auto* vote = std::get_if<raft::VoteRequest>(&request.message)) {
      vote->lineage = lineage_.Before(vote->log_end, kTermsInVoteRequest);
    } else if (auto* fetch = std::get_if<raft::FetchRequest>(&request.message)) {
      fetch->committed = Committed();
      fetch->last_fetched_stamp = lineage_.StampOf(fetch->last_fetched_term);
    }
  }
  for (raft::Reply& reply : ready->replies) {
    if (auto* answer = std::get_if<raft::FetchAnswer>(&reply.message)) {
      answer->response.forked_nodes.assign(forked_.begin(), forked_.end());
    }
  }
}

void ForkDetector::SetForked(NodeId node, bool is_forked) {
  if (forked_.contains(node) == is_forked) return;
  std::set<NodeId> forked = forked_;
  if (is_forked) {
    LOG(ERROR) << "node " << node << " has committed metadata that the active controller lacks";
    forked.insert(node);
  } else {
    forked.erase(node);
  }
  Store(std::move(forked));
}

// Blocks the loop, but only when a fork begins or ends. A node that halts is about to exit.
void ForkDetector::Store(std::set<NodeId> forked) {
  if (forked == forked_) return;
  forked_ = std::move(forked);
  const absl::Status written = WriteForkedNodes(*files_, log_.directory(), forked_);
  LOG_IF(WARNING, !written.ok()) << "cannot store the list of forked nodes: " << written;
}

}  // namespace quorate
