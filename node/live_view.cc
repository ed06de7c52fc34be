#include "node/live_view.h"

#include <utility>

#include "base/event_loop.h"
#include "broker/broker.h"
#include "node/node.h"
#include "node/node_certificates.h"
#include "node/process_reading.h"
#include "raft/raft_node.h"

namespace quorate {
namespace {

QuorumReading Read(Node& node) {
  const RaftNode& raft = node.raft();
  const QuorumStatus status = raft.Status();
  QuorumReading reading;
  reading.state = status.role;
  reading.term = status.term;
  reading.leader = status.leader;
  reading.vote = raft.core().hard_state().voted_for.node;
  reading.awaits_vote = raft.awaits_own_vote();
  reading.committed = status.commit_index;
  reading.log_end = status.log_end;
  const PeerTraffic& traffic = raft.peer_traffic();
  reading.requests = traffic.requests;
  reading.answers = traffic.answers;
  reading.bytes_out = traffic.bytes_out;
  reading.bytes_in = traffic.bytes_in;
  for (const QuorumReplicaStatus& replica : status.replicas) {
    QuorumReplicaReading& out = reading.replicas.emplace_back();
    out.node = replica.node;
    out.voter = replica.voter;
    out.lag = replica.lag;
    if (replica.last_caught_up_age_ms >= 0) {
      out.since_caught_up = Millis(replica.last_caught_up_age_ms);
    }
  }
  reading.commits = raft.commit_times();
  if (const absl::Status failure = node.metadata_failure(); !failure.ok()) {
    reading.stuck = failure.ToString();
  }
  return reading;
}

}  // namespace

void LiveView::ReadQuorum(Done<QuorumReading> done) {
  env_.control->Post([home = env_.home, node = env_.node, done = std::move(done)]() mutable {
    home->Post(
        [done = std::move(done), reading = Read(*node)]() mutable { done(std::move(reading)); });
  });
}

void LiveView::ReadBroker(const ReadingLimits& limits, Done<BrokerReadings> done) {
  env_.data->Post([home = env_.home, node = env_.node, limits, done = std::move(done)]() mutable {
    node->broker()->Read(limits, [home, done = std::move(done)](BrokerReadings readings) mutable {
      home->Post([done = std::move(done), readings = std::move(readings)]() mutable {
        done(std::move(readings));
      });
    });
  });
}

std::vector<DirectoryReading> LiveView::Directories() const {
  std::vector<DirectoryReading> readings;
  for (const std::string& path : env_.directories) {
    const DiskSpace space = RealDiskSpace(path);
    if (space.total_bytes >= 0) readings.push_back({path, space.total_bytes, space.free_bytes});
  }
  return readings;
}

ShownCertificates LiveView::Certificates() const { return env_.certificates->Certificates(); }

ProcessReading LiveView::Process() const { return ReadProcess(*env_.files, env_.data_thread); }

}  // namespace quorate
