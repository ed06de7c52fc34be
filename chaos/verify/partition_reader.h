// chaos/verify/partition_reader.h
//
// PartitionReader fetches one partition from its leader, and passes on the records of one test.
//
// Thread-compatible: owned by one loop, which stops before it is destroyed.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "chaos/verify/client_trouble.h"
#include "chaos/verify/cluster_watcher.h"
#include "chaos/verify/probe_link.h"
#include "chaos/verify/probe_record.h"
#include "proto/kafka/messages/fetch.h"

namespace quorate::verify {

// See the top of this file.
class PartitionReader {
 public:
  // A fetch without new records returns after so long.
  static constexpr Micros kMaxWait = Millis(50);

  // What it reads, and whom it tells.
  struct Options {
    PartitionName partition;
    RecordKind kind = RecordKind::kPlain;  // Transactional ones are read with read_committed.
    std::function<void(int64_t number, int64_t offset)> on_record = nullptr;
    // If set, it reads from the log start offset, and from there again whenever its position is out
    // of range. It gets that offset each time.
    std::function<void(int64_t offset)> on_start = nullptr;
    // If set, it is called after each attempt; trouble() is empty if that has succeeded.
    std::function<void(bool has_advanced)> on_attempt = nullptr;
  };

  // The references outlive it.
  PartitionReader(const ProbeGround& ground, const ClusterWatcher& cluster, Options options);

  // Without `on_start`, it waits for a Seek.
  void Start() { Next(); }
  void Stop() { is_stopped_ = true; }
  void Seek(int64_t offset) { position_ = offset; }

  int64_t position() const { return position_; }  // -1: none yet
  int64_t records() const { return records_; }
  const ClientTrouble& trouble() const { return trouble_; }
  MonoTime throttled_until() const { return throttled_until_; }

 private:
  void Next();
  void FindStart(const Endpoint& leader);
  void Fetch(const Endpoint& leader);
  void OnFetched(const kafka::FetchResponse& response);
  // Returns false at a corrupt batch.
  bool TakeBatches(const kafka::FetchResponse::PartitionData& fetched);
  // The attempt has failed for the reason in `trouble_`.
  void BackOff();

  const ProbeGround& ground_;
  const ClusterWatcher& cluster_;
  const Options options_;
  ProbeLink link_;
  int64_t position_ = -1;
  int64_t records_ = 0;
  bool is_stopped_ = false;
  std::optional<ClusterWatcher::Leader> called_;
  MonoTime retry_at_;  // unless the leader changes
  MonoTime throttled_until_;
  ClientTrouble trouble_;
};

}  // namespace quorate::verify
