#include "raft/raft_node.h"

#include <glog/logging.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "proto/quorate/raft.pb.h"
#include "raft/fork/second_cluster.h"
#include "raft/metadata_batch_codec.h"
#include "raft/quorum_state_file.h"
#include "raft/raft_methods.h"
#include "raft/voters_record.h"

namespace quorate {

absl::StatusOr<std::unique_ptr<RaftNode>> RaftNode::Open(const RaftConfig& config,
                                                         const RaftEnvironment& environment) {
  Q_RETURN_IF_ERROR(CheckRaftConfig(config));
  Q_ASSIGN_OR_RETURN(StoredState stored, OpenStoredState(config, environment));
  Q_RETURN_IF_ERROR(CheckNoSecondCluster(*environment.file_system, stored.log->directory()));
  auto node = std::unique_ptr<RaftNode>(new RaftNode(config, environment, std::move(stored)));
  node->requests_.Serve([node = node.get()](std::string_view request) {
    // Without automatic joining, an operator has decided which cluster this node is in.
    if (node->config_.auto_join && node->core_.is_voter() &&
        RevealsSecondCluster(request, node->identity_.name(), node->core_.voters(),
                             node->forks_.lineage()))
      node->Fail(MarkSecondCluster(*node->env_.file_system, node->log_->directory()));
  });
  node->voter_changer_.Serve();
  environment.server->Register(
      kStatusMethod, environment.loop,
      node->guard_.Wrap([node = node.get()](std::unique_ptr<RpcCall> call) {
        node->AnswerStatus(std::move(call));
      }));
  environment.server->Register(
      kFindLeaderMethod, environment.loop,
      node->guard_.Wrap([node = node.get()](std::unique_ptr<RpcCall> call) {
        const NodeId leader = node->core_.leader();
        const Endpoint at = leader == kNoNode ? Endpoint() : node->addresses_.Of(leader);
        pb::NodeAddress address;
        address.set_host(at.host);
        address.set_port(at.port);
        call->Reply(address.SerializeAsString());
      }));
  return node;
}

RaftNode::RaftNode(const RaftConfig& config, const RaftEnvironment& environment, StoredState stored)
    : config_(config),
      env_(environment),
      log_(std::move(stored.log)),
      snapshots_(std::move(stored.snapshots)),
      core_(CoreConfigOf(config_), std::move(stored.initial)),
      addresses_(config_, core_),
      identity_(config_, env_, core_, *log_),
      forks_(env_.file_system, core_, *log_,
             stored.newest ? stored.newest->lineage : raft::Lineage()),
      commit_point_(env_, core_, this, std::move(stored.commit_point), [this] { Drain(); }),
      probe_(config_, env_, core_, addresses_, this),
      requests_(config_, env_, *log_, *snapshots_, identity_, &addresses_, this),
      voter_changer_(config_, env_, core_, addresses_, this),
      own_entry_(config_, env_.loop, core_, *this, &voter_changer_),
      flusher_(env_, core_, this, log_.get(), std::move(stored.recovery_point),
               [this] { MaybeFinishShutdown(); }),
      snapshot_taker_(config_, env_, core_, forks_.lineage(), this, log_.get(), snapshots_.get()),
      snapshot_receiver_(config_, env_, this, snapshots_.get()),
      announcements_(env_, core_, *log_, this, &snapshot_taker_, std::move(stored.newest)),
      calls_(config_, env_, &addresses_, &identity_, this) {
  if (!MUTANT("ignore-forks")) core_.NoteCommitted(commit_point_.stored());
}

RaftNode::~RaftNode() {
  env_.loop->Cancel(alarm_.timer);
  if (leaving_) env_.loop->Cancel(leaving_->timer);
}

absl::Status RaftNode::CheckPrefix(LogIndex index, Term term) const {
  // The term of the record before the log's start is known too: its snapshot says it.
  if (index > core_.log_end() || index < core_.log_start() || index <= LogIndex(0)) {
    return absl::FailedPreconditionError(
        absl::StrFormat("index %d is not in the log, which holds [%d, %d)", index.value(),
                        core_.log_start().value(), core_.log_end().value()));
  }
  const Term found = core_.term_starts().TermAt(index - 1);
  if (found == term) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrFormat("the log has a record of term %d before index %d, not of term %d",
                      found.value(), index.value(), term.value()));
}

void RaftNode::Start() {
  env_.loop->AssertOnLoop();
  QCHECK(!state_.started);
  state_.started = true;
  state_.draining = true;
  CarryOut(core_.Start(env_.loop->Now(), env_.random->Next()), SharedBytes());
  probe_.Start();
  state_.draining = false;
  snapshot_taker_.Start();
  Drain();
}

size_t RaftNode::max_unit_bytes() const {
  // Tools and earlier versions read batches of up to 16 MB.
  const int64_t most = std::min(int64_t{15} * config_.max_batch_bytes, config_.segment_bytes);
  return std::max(max_batch_bytes(), static_cast<size_t>(most));
}

size_t RaftNode::max_batch_bytes() const { return static_cast<size_t>(config_.max_batch_bytes); }

// --- Stepping ---

void RaftNode::Enqueue(StepInput input) {
  if (!state_.started || state_.failed) return;
  inputs_.push_back(std::move(input));
  Drain();
}

void RaftNode::Drain() {
  if (state_.draining) return;
  state_.draining = true;
  const Guard::Watch watch = guard_.watch();
  while (!inputs_.empty() && !state_.persisting && !state_.failed) {
    StepInput input = std::move(inputs_.front());
    inputs_.pop_front();
    forks_.Examine(&input.event);
    CarryOut(core_.Step(env_.loop->Now(), env_.random->Next(), input.event), input.batches);
  }
  state_.draining = false;
  state_.released_end = commit_point_.released_end();
  identity_.MaybeLearn();
  commit_times_.OnCommitted(core_.commit_index(), env_.loop->Now());
  announcements_.Tell();
  if (watch.gone()) return;
  reads_.Announce();
  if (watch.gone()) return;
  voter_changer_.MaybeFinish();
  if (watch.gone()) return;
  voter_changer_.MaybeBind();
  own_entry_.MaybeChange();
  if (state_.stays()) voter_changer_.probes().MaybeProbe();
  MaybeFinishShutdown();
}

void RaftNode::CarryOut(raft::Ready ready, const SharedBytes& batches) {
  if (!ready.halt.empty()) {
    forks_.OnHalt();
    return Fail(absl::DataLossError(ready.halt));
  }
  if (!ready.persist) return CarryOutAfterPersist(std::move(ready), batches);
  state_.persisting = true;
  FAILPOINT("raft.before_persist_vote");
  const raft::HardState state = *ready.persist;
  env_.pool_for_syncs()->RunThen(
      env_.loop,
      [file_system = env_.file_system, path = log_->directory() + "/quorum-state", state] {
        return WriteQuorumState(file_system, path, state);
      },
      guard_.Wrap([this, ready = std::move(ready), batches](const absl::Status& status) mutable {
        if (state_.failed) return;
        if (absl::IsResourceExhausted(status)) {
          CarryOutLater(status, std::move(ready), batches);
          return Drain();  // no input is taken, but listeners and a shutdown do not wait
        }
        if (!status.ok()) return Fail(status);
        // Not before: else it would look as if the state were on the disk.
        state_.persisting = false;
        ready.persist.reset();
        FAILPOINT("raft.after_persist_vote");
        state_.draining = true;
        CarryOutAfterPersist(std::move(ready), batches);
        state_.draining = false;
        // First of all, so that no timer that ran meanwhile is taken for silence.
        inputs_.push_front({raft::StatePersisted{}});
        Drain();
      }));
}

void RaftNode::CarryOutAfterPersist(raft::Ready ready, const SharedBytes& batches) {
  FAILPOINT("raft.before_append");
  if (const absl::Status changed = ChangeLog(&ready, batches); !changed.ok()) {
    const bool later = absl::IsResourceExhausted(changed) && !Log::IsBatchTooLarge(changed);
    if (!later || !log_->failure().ok()) return Fail(changed);
    return CarryOutLater(changed, std::move(ready), batches);
  }
  if (std::exchange(state_.starved, false)) {
    LOG(INFO) << "raft node " << config_.node_id << ": has space again";
  }
  forks_.OnLogChanged();
  forks_.Annotate(&ready);
  commit_point_.Update();
  FAILPOINT("raft.before_send");
  if (!ready.note.empty()) {
    LOG(WARNING) << "raft node " << config_.node_id << ": " << ready.note;
  }
  calls_.KeepOnlyFetch(core_.fetch_in_flight());
  snapshot_receiver_.KeepOnly(core_.snapshot_download());
  for (const raft::OutgoingRequest& request : ready.requests) calls_.Send(request);
  for (const raft::Reply& reply : ready.replies) requests_.Answer(reply);
  if (ready.role_change) NoteRoleChange(*ready.role_change);
  FAILPOINT("raft.after_send");
  reads_.Note(ready.reads);
  ArmTimer(ready.wake_at);
  flusher_.MaybeFlush();
}

void RaftNode::NoteRoleChange(const raft::RoleChange& change) {
  LOG(INFO) << "raft node " << config_.node_id << ": " << change.role << " in term " << change.term
            << ", leader " << change.leader;
  commit_times_.Forget();
  announcements_.NoteLeader({change.term, change.leader});
}

absl::Status RaftNode::ChangeLog(raft::Ready* ready, const SharedBytes& batches) {
  if (ready->truncate_to) {
    LOG(WARNING) << log_->directory() << ": truncating from " << log_->end_offset() << " to "
                 << *ready->truncate_to << ", where it leaves the leader's log";
    Q_RETURN_IF_ERROR(log_->TruncateTo(Offset(ready->truncate_to->value())));
    ready->truncate_to.reset();
  }
  if (ready->install_snapshot) {
    Q_RETURN_IF_ERROR(InstallSnapshot(*ready->install_snapshot));
    ready->install_snapshot.reset();
  }
  if (ready->delete_before) {
    Q_RETURN_IF_ERROR(snapshot_taker_.DeleteLogBefore(*ready->delete_before));
    ready->delete_before.reset();
  }
  if (ready->write_chunk) {
    snapshot_receiver_.Write(*std::exchange(ready->write_chunk, std::nullopt), batches);
  }
  const WallMillis now = env_.loop->clock().WallNow();
  if (ready->append_fetched) {
    Q_RETURN_IF_ERROR(
        log_->AppendAsFollower(batches, now, LeaderEpoch(core_.term().value())).status());
    ready->append_fetched = false;
  }
  if (ready->append_leader_change) {
    Q_RETURN_IF_ERROR(
        AppendAsLeader(EncodeLeaderChange(*ready->append_leader_change, core_.term(), now)));
    ready->append_leader_change.reset();
  }
  if (ready->append_voters) {
    Q_RETURN_IF_ERROR(AppendAsLeader(EncodeVotersBatch(*ready->append_voters, core_.term(), now)));
    ready->append_voters.reset();
  }
  QCHECK_EQ(log_->end_offset().value(), core_.log_end().value());
  return absl::OkStatus();
}

absl::Status RaftNode::InstallSnapshot(raft::SnapshotId id) {
  if (snapshots_->newest() != id) {  // else it was published before space ran out
    Q_ASSIGN_OR_RETURN(const auto snapshot, snapshot_receiver_.Publish(id));
    announcements_.NoteInstalled(snapshot);
    forks_.OnSnapshotInstalled(snapshot->lineage);
    LOG(WARNING) << log_->directory() << ": snapshot " << id << " takes the place of the log from "
                 << log_->log_start_offset() << " to " << log_->end_offset();
  }
  FAILPOINT("raft.in_install");
  Q_RETURN_IF_ERROR(log_->TruncateFullyAndStartAt(Offset(id.end.value())));
  snapshots_->RemoveOn(env_.pool, snapshots_->TakeBefore(id.end));
  snapshot_taker_.NoteInstalled();
  return absl::OkStatus();
}

absl::Status RaftNode::AppendAsLeader(std::string batch) {
  LeaderAppend piece;
  piece.batches = SharedBytes::FromString(std::move(batch));
  piece.origin = AppendOrigin::kRaft;
  return log_
      ->AppendAsLeader(piece, LeaderEpoch(core_.term().value()), env_.loop->clock().WallNow())
      .status();
}

absl::StatusOr<LogIndex> RaftNode::Propose(Term term, std::vector<std::string> records,
                                           std::string cause) {
  env_.loop->AssertOnLoop();
  QCHECK(!records.empty());
  QCHECK(!state_.draining);
  if (state_.failed || state_.shutting_down)
    return absl::UnavailableError("the metadata log has stopped");
  if (state_.persisting || !core_.is_active_leader() || core_.term() != term) {
    return absl::FailedPreconditionError(
        absl::StrFormat("not the active leader of term %d", term.value()));
  }
  if (BUGGIFY("raft.refuse_proposal", 0.005)) {
    return absl::FailedPreconditionError("not now");
  }
  FAILPOINT("raft.before_propose");
  std::string batch = EncodeMetadataBatch(records, cause, term, env_.loop->clock().WallNow());
  if (batch.size() > max_unit_bytes()) {
    return absl::InvalidArgumentError(
        absl::StrFormat("a batch of %d bytes exceeds %d", batch.size(), max_unit_bytes()));
  }
  const LogIndex first = core_.log_end();
  if (const absl::Status appended = AppendAsLeader(std::move(batch)); !appended.ok()) {
    if (!log_->failure().ok()) Fail(log_->failure());
    if (absl::IsResourceExhausted(appended)) {
      // Others may have space. Later, as the caller does not expect to lose the lead in here.
      env_.loop->Post(guard_.Wrap([this] { Enqueue({raft::CannotAppend{}}); }));
    }
    return absl::UnavailableError(
        absl::StrFormat("metadata log: %s", std::string(appended.message())));
  }
  const LogIndex end(log_->end_offset().value());
  commit_times_.OnAppended(end, env_.loop->Now());
  Enqueue({raft::Appended{end}});
  return first;
}

void RaftNode::ConfirmLeadership(std::function<void(const absl::Status&)> done) {
  env_.loop->AssertOnLoop();
  if (!state_.stays() || state_.starved) {
    return done(absl::FailedPreconditionError("this node is stopping, or has no space"));
  }
  Enqueue({raft::ReadBarrier{reads_.Add(std::move(done))}});
}

void RaftNode::ArmTimer(MonoTime wake_at) {
  if (wake_at >= alarm_.at) return;  // the earlier one looks again
  env_.loop->Cancel(alarm_.timer);
  alarm_.timer = TimerId::kNone;
  alarm_.at = wake_at;
  if (wake_at == MonoTime::Max()) return;
  Micros delay = std::max(wake_at - env_.loop->Now(), Micros(0));
  if (BUGGIFY("raft.tick_late", 0.02)) delay += Millis(30);
  if (BUGGIFY("raft.tick_early", 0.02)) delay = Micros(0);
  alarm_.timer = env_.loop->RunAfter(delay, guard_.Wrap([this] {
    alarm_.timer = TimerId::kNone;
    alarm_.at = MonoTime::Max();
    Enqueue({raft::Tick{}});
  }));
}

void RaftNode::Fail(const absl::Status& status) {
  if (state_.failed) return;
  state_.failed = true;
  LOG(ERROR) << "raft node " << config_.node_id << " stops: " << status;
  inputs_.clear();
  requests_.DropAll();
  env_.loop->Cancel(alarm_.timer);
  own_entry_.Stop();
  snapshot_taker_.Stop();
  if (config_.on_fatal) {
    env_.loop->Post([on_fatal = config_.on_fatal, status] { on_fatal(status); });
  }
  // Who waits for the end of a shutdown is not left alone with a flush that never counts.
  env_.loop->Post(guard_.Wrap([this] { MaybeFinishShutdown(); }));
}

// --- Leaving ---

void RaftNode::Shutdown(Task done) {
  env_.loop->AssertOnLoop();
  QCHECK(!state_.shutting_down);
  state_.shutting_down = true;
  leaving_ = Leaving();
  leaving_->done = std::move(done);
  leaving_->timer = env_.loop->RunAfter(config_.fetch_timeout / 2, guard_.Wrap([this] {
    if (leaving_) leaving_->waited = true;
    MaybeFinishShutdown();
  }));
  Enqueue({raft::Shutdown{}});
  MaybeFinishShutdown();
}

void RaftNode::MaybeFinishShutdown() {
  if (!leaving_ || state_.draining || announcements_.telling()) return;
  const bool handed_over =
      state_.starved ||
      (!state_.persisting && inputs_.empty() &&
       (core_.role() != raft::Role::kResigned || calls_.idle() || leaving_->waited));
  if (!state_.failed && (!handed_over || flusher_.flushing())) return;
  env_.loop->Cancel(leaving_->timer);
  env_.loop->Cancel(alarm_.timer);
  own_entry_.Stop();
  snapshot_taker_.Stop();
  if (!state_.failed) flusher_.CloseLog();
  state_.failed = true;  // nothing is stepped any more
  requests_.DropAll();
  env_.loop->Post(std::move(leaving_->done));
  leaving_.reset();
}

// --- Status ---

void RaftNode::AnswerStatus(std::unique_ptr<RpcCall> call) {
  voter_changer_.probes().ProbeSoon();
  pb::QuorumStatusRequest request;
  const std::string_view bytes = call->request();
  if (!request.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
    return call->Fail(absl::InvalidArgumentError("malformed QuorumStatusRequest"));
  }
  if (!request.cluster_id().empty() && request.cluster_id() != config_.cluster_id) {
    return call->Fail(absl::FailedPreconditionError("another cluster"));
  }
  pb::QuorumStatusResponse response;
  response.set_cluster_id(config_.cluster_id);
  ToProto(Status(), &response);
  response.set_commit_term(core_.committed().term.value());
  for (const NodeId node : forks_.forked()) response.add_forked_nodes(node.value());
  response.set_voter_count(static_cast<int32_t>(core_.voters().size()));
  for (const NodeId node : requests_.rejected().At(env_.loop->Now()))
    response.add_rejected_nodes(node.value());
  call->Reply(response.SerializeAsString());
}

QuorumStatus RaftNode::Status() const {
  QuorumStatus status;
  status.node = config_.node_id;
  status.role = raft::RoleName(core_.role());
  status.term = core_.term();
  status.leader = core_.leader();
  status.commit_index = core_.commit_index();
  status.log_start = core_.log_start();
  status.log_end = core_.log_end();
  status.first_batch = identity_.name().first_batch;
  status.dynamic_voters = core_.voter_history().dynamic();
  const raft::LeaderState* leader = core_.leader_state();
  if (leader == nullptr) return status;
  const MonoTime now = env_.loop->Now();
  status.known_voters = core_.voter_history().AllVoters();
  status.predecessor_silence = core_.LeaderSilence(now);
  const auto age = [now](bool known, MonoTime then) -> int64_t {
    return known ? (now - then) / Millis(1) : -1;
  };
  QuorumReplicaStatus self;
  self.node = config_.node_id;
  self.directory_id = config_.directory_id;
  self.voter = core_.is_voter();  // not while it removes itself
  self.log_end = status.log_end.value();
  self.last_fetch_age_ms = self.last_caught_up_age_ms = 0;
  self.metadata_level = config_.metadata_level;
  self.endpoint = addresses_.Of(config_.node_id);
  status.replicas.push_back(self);
  for (const raft::ReplicaProgress& progress : leader->Replicas()) {
    QuorumReplicaStatus replica;
    replica.node = progress.key.node;
    if (progress.key.directory != raft::kVacantDirectory)
      replica.directory_id = progress.key.directory;
    replica.voter = core_.voters().Contains(progress.key);
    if (replica.voter) replica.endpoint = addresses_.Of(replica.node);
    if (const auto since = voter_changer_.probes().FailingSince(replica.node);
        since && replica.voter)
      replica.unreachable_ms = age(true, *since) + 1;
    replica.log_end = progress.fetched ? progress.match_end.value() : -1;
    replica.lag = status.log_end.value() - std::max<int64_t>(replica.log_end, 0);
    replica.last_fetch_age_ms = age(progress.fetched, progress.last_fetch);
    replica.last_caught_up_age_ms = age(progress.caught_up, progress.last_caught_up);
    replica.metadata_level = progress.metadata_level;
    status.replicas.push_back(replica);
  }
  return status;
}

}  // namespace quorate
