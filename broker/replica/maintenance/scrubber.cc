#include "broker/replica/maintenance/scrubber.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/check.h"
#include "base/event_loop.h"
#include "storage/log.h"
#include "storage/log/log_scrubber.h"

namespace quorate {
namespace {

constexpr int32_t kPieceBytes = 1 << 20;
// What looking at a partition costs at least.
constexpr int64_t kLeastBytes = 16 << 10;
// Rounds of asking before what is damaged is left to the next pass.
constexpr int kAttempts = 6;
// Many consumers of the same records look like one that fails on them.
constexpr Micros kUrgePause = std::chrono::seconds(1);

}  // namespace

Scrubber::Scrubber(Env env, Micros interval)
    : env_(std::move(env)),
      interval_(interval),
      tick_(std::clamp<Micros>(interval / 20, std::chrono::milliseconds(10),
                               std::chrono::seconds(10))) {}

Scrubber::~Scrubber() {
  Stop();
  guard_.Close();
}

void Scrubber::Start() {
  if (interval_ == Micros(0) || timer_ != TimerId::kNone) return;
  timer_ = env_.loop->RunAfter(tick_, [this] { OnTick(); });
}

void Scrubber::Urge(const TopicPartition& id, Offset offset) {
  QCHECK(interval_ == Micros(0));
  const auto found = env_.partitions->find(id);
  if (reading_ || request_ != nullptr || env_.loop->Now() < no_urge_before_ ||
      found == env_.partitions->end()) {
    return;
  }
  const Log* const log = found->second->log();
  if (log == nullptr || offset < log->log_start_offset() || offset >= log->end_offset()) return;
  no_urge_before_ = env_.loop->Now() + kUrgePause;
  Enter(*found->second);
  place_ = LogScrubber::PlaceOf(log->state(), offset);
  allowance_ = int64_t{2} * kPieceBytes;
  if (!log->Holds(place_)) {  // from the start of the segment
    allowance_ = log->size_bytes();
    until_ = std::min(until_, offset + 1);
  }
  Continue();
}

void Scrubber::Stop() {
  env_.loop->Cancel(timer_);
  timer_ = TimerId::kNone;
  request_.reset();
  allowance_ = 0;
}

void Scrubber::OnTick() {
  timer_ = TimerId::kNone;
  Start();
  int64_t total = 0;
  for (const auto& [id, partition] : *env_.partitions) {
    const Log* const log = partition->log();
    total += std::max(log == nullptr ? 0 : log->size_bytes(), kLeastBytes);
  }
  const double share = static_cast<double>(tick_.count()) / static_cast<double>(interval_.count());
  // A disk that is too slow for the interval is read all the time, and owes nothing.
  allowance_ =
      std::min(total, allowance_ + 1 + static_cast<int64_t>(share * static_cast<double>(total)));
  Continue();
}

std::shared_ptr<Partition> Scrubber::Begin() {
  const auto it = std::next(env_.partitions->begin(),
                            static_cast<int64_t>(env_.random->Below(env_.partitions->size())));
  Enter(*it->second);
  if (const Log* const log = it->second->log(); log != nullptr) {
    place_.segment =
        Offset(env_.random->Between(log->log_start_offset().value(), log->end_offset().value()));
  }
  return it->second;
}

std::shared_ptr<Partition> Scrubber::Current() {
  if (interval_ == Micros(0)) {  // only what was urged
    const auto urged = env_.partitions->find(at_);
    return done_ || urged == env_.partitions->end() ? nullptr : urged->second;
  }
  if (env_.partitions->empty()) return nullptr;
  if (!std::exchange(begun_, true)) return Begin();
  auto it = done_ ? env_.partitions->upper_bound(at_) : env_.partitions->lower_bound(at_);
  if (it == env_.partitions->end()) it = env_.partitions->begin();
  if (done_ || it->first != at_) Enter(*it->second);
  return it->second;
}

void Scrubber::Enter(const Partition& partition) {
  at_ = partition.id();
  done_ = false;
  place_ = {};
  until_ = partition.high_watermark();
  attempts_ = 0;
  allowance_ -= kLeastBytes;
  paid_ = kLeastBytes;
}

void Scrubber::Continue() {
  if (reading_ || request_ != nullptr || allowance_ <= 0) return;
  absl::StatusOr<std::optional<ScrubJob>> job;
  std::shared_ptr<Partition> partition;
  while (true) {
    partition = Current();
    if (partition == nullptr) return;
    const Log* const log = partition->log();
    job = std::nullopt;
    if (log != nullptr && partition->role() != Partition::Role::kOffline) {
      job = log->PrepareScrub(place_, until_, kPieceBytes);
    }
    if (!job.ok()) {  // no file descriptor, say: the next tick tries again
      VLOG(1) << partition->log_name().DirectoryName() << ": not read back: " << job.status();
      return;
    }
    if (job->has_value()) break;
    done_ = true;
    if (allowance_ <= 0) return;
  }
  reading_ = true;
  env_.pool->RunThen(
      env_.loop,
      [job = **std::move(job)]() mutable {
        absl::Status status = job.Run();
        return Piece{std::move(job), std::move(status)};
      },
      guard_.Wrap([this, partition](Piece piece) { OnRead(partition, std::move(piece)); }));
}

void Scrubber::OnRead(const std::shared_ptr<Partition>& partition, Piece piece) {
  QCHECK(reading_);
  reading_ = false;
  const int64_t paid = std::min(paid_, piece.job.bytes_read());
  paid_ -= paid;
  allowance_ -= piece.job.bytes_read() - paid;
  stats_.bytes += piece.job.bytes_read();
  const Log* const log = partition->log();
  if (log == nullptr || !log->Holds(piece.job.place())) return Continue();  // with what is there
  if (piece.job.bytes_read() > 0) attempts_ = 0;
  place_ = piece.job.place();
  if (piece.status.ok()) return Continue();
  if (absl::IsResourceExhausted(piece.status)) return;  // the next tick tries again
  if (attempts_ == 0) {
    ++stats_.damaged;
    LOG(ERROR) << piece.status;
  }
  if (++attempts_ > kAttempts) {
    LOG(ERROR) << partition->log_name().DirectoryName() << ": still corrupt at offset "
               << place_.next << ": no other replica could help";
    attempts_ = 0;
    place_ = log->Behind(place_);
    return Continue();
  }
  helpers_.clear();
  for (const NodeId replica : partition->state().replicas) {
    if (replica != env_.broker) helpers_.push_back(replica);
  }
  if (partition->role() != Partition::Role::kLeader) helpers_ = {partition->state().leader};
  AskNext(partition);
}

void Scrubber::AskNext(const std::shared_ptr<Partition>& partition) {
  while (!helpers_.empty()) {
    const NodeId helper = helpers_.back();
    helpers_.pop_back();
    const std::optional<Endpoint> endpoint = env_.endpoint_of(helper);
    const Log* const log = partition->log();
    if (!endpoint.has_value() || log == nullptr) continue;
    FetchPartition wanted;
    wanted.partition = partition->id();
    wanted.current_leader_epoch = partition->state().leader_epoch;
    wanted.fetch_offset = std::max(place_.next, log->log_start_offset());
    wanted.max_bytes = kPieceBytes << (attempts_ - 1);  // there may be more of it
    wanted.last_fetched_epoch = log->EpochAt(wanted.fetch_offset - 1).value_or(kNoLeaderEpoch);
    request_ = std::make_unique<BatchRequest>(
        env_.loop, env_.network, *endpoint, wanted,
        [this, partition, helper](const absl::StatusOr<SharedBytes>& batches) {
          request_.reset();
          OnBatches(partition, helper, batches);
        });
    return;
  }
  // Nobody can now: the next tick tries again.
}

void Scrubber::OnBatches(const std::shared_ptr<Partition>& partition, NodeId from,
                         const absl::StatusOr<SharedBytes>& batches) {
  if (!batches.ok()) return OnMended(partition, from, batches.status());
  reading_ = true;  // nothing else begins meanwhile
  partition->Mend(place_, std::string(batches->view()),
                  guard_.Wrap([this, partition, from](const absl::Status& mended) {
                    reading_ = false;
                    OnMended(partition, from, mended);
                  }));
}

void Scrubber::OnMended(const std::shared_ptr<Partition>& partition, NodeId from,
                        const absl::Status& mended) {
  if (!mended.ok()) {
    LOG(WARNING) << partition->log_name().DirectoryName() << ": not repaired from broker " << from
                 << " at offset " << place_.next << ": " << mended;
    return AskNext(partition);
  }
  ++stats_.mended;
  LOG(INFO) << partition->log_name().DirectoryName() << ": repaired at offset " << place_.next
            << " with what broker " << from << " has";
  Continue();  // looks at it again
}

}  // namespace quorate
