#include "raft/own_voter_entry.h"

#include "base/event_loop.h"

namespace quorate {
namespace {

// How often a node asks to be added, or to have its address put right.
constexpr Micros kInterval = std::chrono::seconds(1);

}  // namespace

bool AwaitsOwnVote(const RaftConfig& config, const raft::RaftCore& core) {
  return config.is_controller && config.auto_join && core.voter_history().dynamic() &&
         !core.is_voter() && !core.voters().WasRemoved(core.config().self);
}

std::optional<VoterChange> WantedOwnChange(const RaftConfig& config, const raft::RaftCore& core) {
  if (!config.is_controller) return std::nullopt;
  if (!core.voter_history().dynamic() || core.leader() == kNoNode) return std::nullopt;
  if (core.voter_change_pending() || core.commit_index() == LogIndex(0)) return std::nullopt;
  VoterChange change;
  change.voter = core.config().self;
  change.endpoint = config.endpoint;
  change.automatic = true;
  const raft::VoterSet& voters = core.voters();
  if (core.is_voter()) {
    if (config.endpoint.host.empty() || voters.Find(config.node_id)->endpoint == config.endpoint) {
      return std::nullopt;
    }
    change.kind = VoterChange::Kind::kUpdate;
    return change;
  }
  if (!AwaitsOwnVote(config, core)) return std::nullopt;
  if (core.commit_index() != core.log_end()) return std::nullopt;  // catches up first
  if (const raft::Voter* lost = voters.Find(config.node_id); lost != nullptr) {
    // The disk that this node had still votes, on paper.
    change.kind = VoterChange::Kind::kRemove;
    change.voter.directory = lost->directory;
    return change;
  }
  change.kind = VoterChange::Kind::kAdd;
  return change;
}

std::optional<VoterChange> OwnVoterEntry::Wanted() const {
  return steps_.state().stays() ? WantedOwnChange(config_, core_) : std::nullopt;
}

void OwnVoterEntry::MaybeChange() {
  if (timer_ != TimerId::kNone || !Wanted()) return;
  timer_ = loop_->RunAfter(kInterval, guard_.Wrap([this] {
    timer_ = TimerId::kNone;
    Change();
  }));
}

void OwnVoterEntry::Stop() { loop_->Cancel(timer_); }

void OwnVoterEntry::Change() {
  const std::optional<VoterChange> change = Wanted();
  if (!change) return;
  changer_->Change(*change, guard_.Wrap([this](const absl::Status& status) {
    if (!status.ok()) {
      log_.Error(core_.leader(), "does not change this node's entry among the voters", status,
                 loop_->Now());
    }
    loop_->Post(guard_.Wrap([this] { MaybeChange(); }));
  }));
}

}  // namespace quorate
