#include "broker/replica/fetch/fetch_purgatory.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "broker/replica/fetch/redirects.h"
#include "broker/replica/fetch/session_partitions.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

// A consumer's response waits this long for partitions that are being verified. Otherwise one that
// returns only after the verification has expired could miss them every time.
constexpr Micros kVerificationWait = Millis(40);

int64_t ResponseBytes(const FetchPartitionResult& result) {
  return result.record_bytes + static_cast<int64_t>(result.trimmed_producers.size());
}

}  // namespace

FetchPurgatory::FetchPurgatory(EventLoop* loop, Resolver resolver)
    : loop_(loop), resolver_(std::move(resolver)) {}

void FetchPurgatory::Evaluate(Parked* fetch, uint32_t index) {
  FetchPartitionResult& slot = fetch->result.partitions[index];
  Partition* const partition = fetch->partitions[index].get();
  if (partition == nullptr) return;
  fetch->bytes -= ResponseBytes(slot);
  QCHECK_GE(fetch->bytes, 0);
  const FetchPartition& wanted = fetch->spec.partitions[index];
  const int64_t share = std::max(wanted.max_bytes, 1);
  if (slot.is_loading) fetch->loading_bytes -= share;
  if (slot.is_verifying) --fetch->verifying;
  QCHECK_GE(fetch->loading_bytes, 0);
  const int64_t room = std::max<int64_t>(fetch->spec.max_bytes - fetch->bytes, 0);
  // The first partition with records gives one whole batch, whatever the limits, unless a follower
  // only acknowledges a flush.
  const bool at_least_one = fetch->bytes == 0 && (room > 0 || !fetch->spec.is_follower());
  int64_t limit = std::min<int64_t>(room, wanted.max_bytes);
  if (BUGGIFY("broker.fetch_one_byte", 0.05)) limit = std::min<int64_t>(limit, 1);
  if (at_least_one) limit = std::max<int64_t>(limit, 1);
  // Not much more is loaded than one answer can have.
  const bool may_load = fetch->loading_bytes <= room;
  slot = partition->reads().ReadFor(fetch->spec, wanted, {limit, at_least_one, may_load},
                                    &fetch->answer_now);
  fetch->bytes += ResponseBytes(slot);
  if (slot.is_loading) fetch->loading_bytes += share;
  if (slot.is_verifying) ++fetch->verifying;
}

bool FetchPurgatory::IsReady(const Parked& fetch) {
  if (fetch.is_overdue) return fetch.spec.is_follower() || fetch.loading_bytes == 0;
  return fetch.answer_now || (fetch.bytes >= fetch.spec.min_bytes && !AwaitsVerification(fetch));
}

bool FetchPurgatory::AwaitsVerification(const Parked& fetch) {
  return fetch.verifying > 0 && fetch.may_await_verification && !fetch.spec.is_follower();
}

void FetchPurgatory::LimitVerificationWait(FetchId id, Parked* fetch) {
  if (!AwaitsVerification(*fetch) || fetch->verification_timer.is_set()) return;
  fetch->verification_timer.RunAfter(kVerificationWait, [this, id, fetch] {
    fetch->may_await_verification = false;
    EvaluateWoken(id, fetch);
    if (IsReady(*fetch)) Answer(id);
  });
}

Partition* FetchPurgatory::Resolve(Parked* fetch) const {
  FetchPartitionResult& slot = fetch->result.partitions.emplace_back();
  slot.partition = fetch->spec.partitions[fetch->partitions.size()].partition;
  Partition* const partition = resolver_(slot.partition, &slot);
  fetch->partitions.push_back(partition == nullptr ? PartitionRef() : partition->ref());
  if (partition != nullptr) return partition;
  fetch->answer_now = true;
  RedirectToLeader(fetch->spec, fetch->spec.partitions[fetch->partitions.size() - 1],
                   slot.current_leader, &slot);
  return nullptr;
}

void FetchPurgatory::EvaluateWoken(FetchId id, Parked* fetch) {
  for (const uint32_t index : std::exchange(fetch->woken, {})) {
    if (index != kRestingEntry) Evaluate(fetch, index);
  }
  SessionPartitions* const session = fetch->spec.session.get();
  if (session == nullptr || session->waiter() != id) return;
  // Not admitted again: what the follower has of it was told by an earlier request.
  for (const FetchPartition& wanted : session->TakeStirred()) {
    const auto index = static_cast<uint32_t>(fetch->partitions.size());
    fetch->spec.partitions.push_back(wanted);
    if (Partition* const partition = Resolve(fetch))
      partition->reads().watches().Add({id, index}, fetch->spec.is_follower(), wanted);
    Evaluate(fetch, index);
  }
}

void FetchPurgatory::Finish(Parked* fetch, FetchDone done) {
  for (size_t i = 0; i < fetch->partitions.size(); ++i) {
    Partition* const partition = fetch->partitions[i].get();
    if (partition == nullptr) continue;
    FetchPartitionResult& result = fetch->result.partitions[i];
    partition->reads().CountRead(fetch->spec, result);
    if (fetch->spec.session != nullptr)
      partition->reads().LetRest(fetch->spec, fetch->spec.partitions[i], &result);
  }
  done(std::move(fetch->result));
}

void FetchPurgatory::CompleteFetchOf(NodeId follower) {
  const auto parked = by_follower_.find(follower);
  if (parked != by_follower_.end()) Answer(parked->second);
}

FetchId FetchPurgatory::Fetch(FetchSpec spec, FetchDone done) {
  loop_->AssertOnLoop();
  const bool follower = spec.is_follower();
  if (follower) CompleteFetchOf(spec.replica);
  auto fetch = std::make_unique<Parked>(loop_);
  fetch->spec = std::move(spec);
  const size_t count = fetch->spec.partitions.size();
  fetch->partitions.reserve(count);
  fetch->result.partitions.reserve(count);
  for (const FetchPartition& wanted : fetch->spec.partitions) {
    Partition* const partition = Resolve(fetch.get());
    if (partition != nullptr && follower) partition->reads().Admit(fetch->spec, wanted);
  }
  for (size_t i = 0; i < count; ++i) Evaluate(fetch.get(), static_cast<uint32_t>(i));
  if (BUGGIFY("broker.fetch_waits_1ms", 0.05)) {
    fetch->spec.max_wait = std::min(fetch->spec.max_wait, Micros(Millis(1)));
  }
  SessionPartitions* const session = fetch->spec.session.get();
  fetch->is_overdue = fetch->spec.max_wait <= Micros(0) || (count == 0 && session == nullptr) ||
                      BUGGIFY("broker.fetch_answers_at_once", 0.02);
  if (IsReady(*fetch)) {
    Finish(fetch.get(), std::move(done));
    return FetchId::kNone;
  }
  const FetchId id{++last_id_};
  fetch->done = std::move(done);
  for (size_t i = 0; i < count; ++i) {
    if (Partition* const partition = fetch->partitions[i].get())
      partition->reads().watches().Add({id, static_cast<uint32_t>(i)}, fetch->spec.is_follower(),
                                       fetch->spec.partitions[i]);
  }
  if (follower) by_follower_[fetch->spec.replica] = id;
  if (!fetch->is_overdue) fetch->timer.RunAfter(fetch->spec.max_wait, [this, id] { OnTimeUp(id); });
  LimitVerificationWait(id, fetch.get());
  parked_.emplace(id, std::move(fetch));
  if (session != nullptr) session->set_waiter(id);
  if (session != nullptr && session->has_stirred()) Wake({id, kRestingEntry});
  if (count > 0 && BUGGIFY("broker.wake_for_nothing", 0.1)) Wake({id, 0});
  return id;
}

void FetchPurgatory::OnTimeUp(FetchId id) {
  Parked* const fetch = parked_.at(id).get();
  fetch->is_overdue = true;
  EvaluateWoken(id, fetch);
  if (IsReady(*fetch)) Answer(id);
}

void FetchPurgatory::Wake(WatchKey key) {
  loop_->AssertOnLoop();
  const auto it = parked_.find(key.first);
  if (it == parked_.end()) return;
  QCHECK(key.second < it->second->partitions.size() || key.second == kRestingEntry);
  std::vector<uint32_t>& woken = it->second->woken;
  // A duplicate costs only one more read, while a search of thousands would be quadratic.
  const auto recent = woken.end() - std::min<ptrdiff_t>(std::ssize(woken), 64);
  if (std::find(recent, woken.end(), key.second) != woken.end()) return;
  if (woken.empty()) woken_.push_back(key.first);
  woken.push_back(key.second);
  if (drain_posted_) return;
  drain_posted_ = true;
  loop_->Post(guard_.Wrap([this] { Drain(); }));
}

void FetchPurgatory::Drain() {
  drain_posted_ = false;
  const Guard::Watch watch = guard_.watch();
  for (const FetchId id : std::exchange(woken_, {})) {
    const auto it = parked_.find(id);
    if (it == parked_.end()) continue;
    Parked* const fetch = it->second.get();
    EvaluateWoken(id, fetch);
    IsReady(*fetch) ? Answer(id) : LimitVerificationWait(id, fetch);
    if (watch.gone()) return;
  }
}

std::unique_ptr<FetchPurgatory::Parked> FetchPurgatory::Take(FetchId id) {
  const auto it = parked_.find(id);
  if (it == parked_.end()) return nullptr;
  std::unique_ptr<Parked> fetch = std::move(it->second);
  parked_.erase(it);
  for (size_t i = 0; i < fetch->partitions.size(); ++i) {
    if (Partition* const partition = fetch->partitions[i].get())
      partition->reads().watches().Remove({id, static_cast<uint32_t>(i)});
  }
  const auto follower = by_follower_.find(fetch->spec.replica);
  if (follower != by_follower_.end() && follower->second == id) by_follower_.erase(follower);
  return fetch;
}

void FetchPurgatory::Answer(FetchId id, bool fail_loading) {
  const auto it = parked_.find(id);
  if (it == parked_.end()) return;
  EvaluateWoken(id, it->second.get());
  const std::unique_ptr<Parked> fetch = Take(id);
  if (fetch == nullptr) return;
  if (fail_loading) {
    for (FetchPartitionResult& one : fetch->result.partitions) {
      if (one.is_loading) one.status = kafka::KafkaStatus(kafka::KafkaError::kNotLeaderOrFollower);
    }
  }
  Finish(fetch.get(), std::move(fetch->done));
}

void FetchPurgatory::Cancel(FetchId id) { Take(id); }

void FetchPurgatory::AnswerAll() {
  while (!parked_.empty()) Answer(parked_.begin()->first, /*fail_loading=*/true);
}

}  // namespace quorate
