// node/live_view.h
//
// LiveView lets the HTTP loop look into a running node: each question goes to the loop that knows,
// as a task, and the answer comes back as another.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/file_system.h"
#include "base/posix/sync_watch.h"
#include "console/node_view.h"

namespace quorate {

class EventLoop;
class Node;
class NodeCertificates;

class LiveView final : public NodeView {
 public:
  // All outlive it. `node` may be made later than this: it is touched on its loops alone, once it
  // has started.
  struct Env {
    EventLoop* home = nullptr;  // the HTTP loop
    EventLoop* control = nullptr;
    EventLoop* data = nullptr;
    Node* node = nullptr;
    FileSystem* files = nullptr;
    const SyncWatch* syncs = nullptr;
    std::vector<std::string> directories;  // of logs
    std::string data_thread;               // the name of data's
    const NodeCertificates* certificates;
    std::function<Micros()> disk_wait;  // thread-safe
  };
  explicit LiveView(Env env) : env_(std::move(env)) {}

  std::vector<Loop> loops() const override {
    return {{"control", env_.control}, {"data", env_.data}};
  }
  void ReadQuorum(Done<QuorumReading> done) override;
  void ReadBroker(const ReadingLimits& limits, Done<BrokerReadings> done) override;
  std::vector<DirectoryReading> Directories() const override;
  ShownCertificates Certificates() const override;
  ProcessReading Process() const override;
  TimeHistogram SyncTimes() const override { return env_.syncs->times(); }
  Micros DiskWait() const override { return env_.disk_wait(); }

 private:
  const Env env_;
};

}  // namespace quorate
