// chaos/node/seams.h
//
// A node's clock, files and links to other nodes as ChaosSwitches have them; what is not switched
// on passes through. The node itself knows nothing of it.
//
// Each outlives what it is given to, and the switches and the real one outlive it. Only a clock may
// do without switches; the others must not be used then.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "base/file_system.h"
#include "base/mutex.h"
#include "base/network.h"
#include "base/rpc.h"
#include "chaos/node/switches.h"

namespace quorate {

class EventLoop;

class ChaosClock final : public Clock {
 public:
  // Without `switches` it is the real one.
  ChaosClock(const Clock* real, const ChaosSwitches* switches)
      : real_(*real), switches_(switches) {}
  MonoTime Now() const override { return real_.Now(); }
  WallMillis WallNow() const override { return real_.WallNow(); }
  Millis AddedAge(WallMillis written) const override {
    return switches_ == nullptr ? Millis(0) : switches_->AddedAge(written);
  }

 private:
  const Clock& real_;
  const ChaosSwitches* const switches_;
};

// A full disk is one for records alone: what a node needs to go on has a reserve (SpaceReserve).
class ChaosFiles final : public FileSystem {
 public:
  // Measures what lasts as long as the result lives: a sync of the file at `path`.
  using MeasureSync = std::function<std::shared_ptr<void>(const std::string& path)>;

  // `measure`, if given, is called for the time that a slow disk adds: whoever measures the real
  // one below this does not see it.
  ChaosFiles(FileSystem* real, const ChaosSwitches* switches, MeasureSync measure = nullptr)
      : real_(*real), switches_(switches), measure_(std::move(measure)) {}

  absl::StatusOr<std::shared_ptr<File>> Open(const std::string& path, OpenMode mode) override;
  absl::Status CreateDirectories(const std::string& path) override {
    return real_.CreateDirectories(path);
  }
  absl::StatusOr<std::vector<std::string>> List(const std::string& path) override {
    return real_.List(path);
  }
  bool Exists(const std::string& path) override { return real_.Exists(path); }
  bool IsDirectory(const std::string& path) override { return real_.IsDirectory(path); }
  absl::Status Remove(const std::string& path) override { return real_.Remove(path); }
  absl::Status RemoveTree(const std::string& path) override { return real_.RemoveTree(path); }
  absl::Status Rename(const std::string& from, const std::string& to) override {
    return real_.Rename(from, to);
  }
  absl::Status SyncDirectory(const std::string& path) override { return real_.SyncDirectory(path); }
  absl::StatusOr<std::unique_ptr<FileLock>> Lock(const std::string& path) override {
    return real_.Lock(path);
  }

 private:
  class SufferingFile;
  FileSystem& real_;
  const ChaosSwitches* const switches_;
  const MeasureSync measure_;
};

// Streams to other nodes. What is sent over a cut link is lost, and no answer comes on it any more.
class ChaosNetwork final : public Network {
 public:
  ChaosNetwork(EventLoop* loop, Network* real, const ChaosSwitches* switches)
      : loop_(loop), real_(*real), switches_(switches) {}
  absl::StatusOr<std::unique_ptr<Listener>> Listen(const Endpoint& at,
                                                   AcceptHandler on_accept) override {
    return real_.Listen(at, std::move(on_accept));
  }
  void Connect(const Endpoint& to, Micros timeout, ConnectHandler done) override;

 private:
  class Link;
  EventLoop* const loop_;
  Network& real_;
  const ChaosSwitches* const switches_;
};

// Calls to other nodes. Over a cut link they end when their time is over. Thread-safe.
class ChaosRpcClient final : public RpcClient {
 public:
  ChaosRpcClient(RpcClient* real, const ChaosSwitches* switches)
      : real_(*real), switches_(switches) {}
  RpcCallId Call(const Endpoint& to, std::string_view method, std::string request, Micros timeout,
                 EventLoop* loop, Done done) override;
  void Cancel(RpcCallId id) override;

 private:
  // Ids of calls that went nowhere; real ones are far below.
  static constexpr uint64_t kFirstLost = uint64_t{1} << 63;

  bool Forget(RpcCallId id);  // false: it is no lost call, or not any more

  RpcClient& real_;
  const ChaosSwitches* const switches_;
  Mutex mu_;
  uint64_t last_lost_ ABSL_GUARDED_BY(mu_) = kFirstLost;
  std::set<RpcCallId> lost_ ABSL_GUARDED_BY(mu_);  // those that wait for their end
};

}  // namespace quorate
