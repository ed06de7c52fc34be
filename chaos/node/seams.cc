#include "chaos/node/seams.h"

#include <optional>
#include <span>
#include <string_view>
#include <thread>

#include "base/event_loop.h"
#include "base/status_macros.h"
#include "storage/log_files.h"

namespace quorate {

// --- Files ---

class ChaosFiles::SufferingFile final : public File {
 public:
  SufferingFile(std::shared_ptr<File> real, const ChaosSwitches* switches, MeasureSync measure)
      : real_(std::move(real)),
        switches_(switches),
        measure_(std::move(measure)),
        has_records_(IsTopicSegment(real_->path())) {}

  absl::StatusOr<size_t> ReadAt(int64_t offset, char* out, size_t length) const override {
    return real_->ReadAt(offset, out, length);
  }
  absl::Status WriteAt(int64_t offset, std::span<const std::string_view> pieces) override {
    Q_RETURN_IF_ERROR(Space());
    return real_->WriteAt(offset, pieces);
  }
  absl::Status Preallocate(int64_t offset, int64_t length) override {
    Q_RETURN_IF_ERROR(Space());
    return real_->Preallocate(offset, length);
  }
  absl::Status Sync() override {
    // A real disk holds up the thread as well.
    if (const Micros delay = switches_->disk_delay(); delay > Micros(0)) {
      const std::shared_ptr<void> measured = measure_ ? measure_(path()) : nullptr;
      std::this_thread::sleep_for(delay);
    }
    return real_->Sync();
  }
  absl::Status Truncate(int64_t size) override { return real_->Truncate(size); }
  absl::StatusOr<int64_t> Size() const override { return real_->Size(); }
  std::optional<int64_t> ModifiedAt() const override { return real_->ModifiedAt(); }
  const FilePages& pages() const override { return real_->pages(); }
  absl::StatusOr<std::shared_ptr<const FileMapping>> Map() const override { return real_->Map(); }
  const std::string& path() const override { return real_->path(); }
  int descriptor() const override { return real_->descriptor(); }

 private:
  absl::Status Space() const {
    if (!has_records_ || !switches_->disk_full()) return absl::OkStatus();
    return absl::ResourceExhaustedError(path() + ": no space left, as quorate chaos has it");
  }

  const std::shared_ptr<File> real_;
  const ChaosSwitches* const switches_;
  const MeasureSync measure_;
  const bool has_records_;
};

absl::StatusOr<std::shared_ptr<File>> ChaosFiles::Open(const std::string& path, OpenMode mode) {
  Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file, real_.Open(path, mode));
  if (mode == OpenMode::kRead) return file;
  return std::make_shared<SufferingFile>(std::move(file), switches_, measure_);
}

// --- Links ---

class ChaosNetwork::Link final : public Connection {
 public:
  Link(std::unique_ptr<Connection> real, const ChaosSwitches* switches)
      : real_(std::move(real)), switches_(switches) {}

  void Start(Handler* handler) override { real_->Start(handler); }
  void Send(std::vector<OutPiece> pieces) override {
    // Behind what was lost nothing makes sense any more, healed or not.
    lost_ = lost_ || switches_->IsCut(peer().port);
    if (!lost_) real_->Send(std::move(pieces));
  }
  size_t unsent_bytes() const override { return real_->unsent_bytes(); }
  void PauseReading() override { real_->PauseReading(); }
  void ResumeReading() override { real_->ResumeReading(); }
  void Close() override { real_->Close(); }
  const Endpoint& peer() const override { return real_->peer(); }
  const Endpoint& local() const override { return real_->local(); }
  bool Detach() override { return real_->Detach(); }
  void Attach(EventLoop* loop, Handler* handler) override { real_->Attach(loop, handler); }

 private:
  const std::unique_ptr<Connection> real_;
  const ChaosSwitches* const switches_;
  bool lost_ = false;
};

void ChaosNetwork::Connect(const Endpoint& to, Micros timeout, ConnectHandler done) {
  if (switches_->IsCut(to.port)) {
    loop_->RunAfter(timeout, [to, done = std::move(done)]() mutable {
      done(absl::DeadlineExceededError(to.ToString() + " does not respond"));
    });
    return;
  }
  real_.Connect(
      to, timeout,
      [this, done = std::move(done)](absl::StatusOr<std::unique_ptr<Connection>> stream) mutable {
        if (!stream.ok()) return done(stream.status());
        done(std::make_unique<Link>(*std::move(stream), switches_));
      });
}

RpcCallId ChaosRpcClient::Call(const Endpoint& to, std::string_view method, std::string request,
                               Micros timeout, EventLoop* loop, Done done) {
  if (!switches_->IsCut(to.port)) {
    return real_.Call(to, method, std::move(request), timeout, loop, std::move(done));
  }
  RpcCallId id{};
  {
    const MutexLock lock(&mu_);
    id = RpcCallId{++last_lost_};
    lost_.insert(id);
  }
  loop->Post([this, id, to, timeout, loop, done = std::move(done)]() mutable {
    loop->RunAfter(timeout, [this, id, to, done = std::move(done)]() mutable {
      if (Forget(id)) done(absl::DeadlineExceededError(to.ToString() + " does not respond"));
    });
  });
  return id;
}

void ChaosRpcClient::Cancel(RpcCallId id) {
  if (static_cast<uint64_t>(id) <= kFirstLost) return real_.Cancel(id);
  Forget(id);
}

bool ChaosRpcClient::Forget(RpcCallId id) {
  const MutexLock lock(&mu_);
  return lost_.erase(id) > 0;
}

}  // namespace quorate
