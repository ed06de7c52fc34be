// chaos/verify/offset_committer.h
//
// OffsetCommitter commits rising offsets of one partition in a group of its own, and fetches the
// committed offset before each commit.
//
// An offset that has gone back stops the commits, so it stays for another client to see. It is a
// violation only if it is still there at the end, because a deposed coordinator may have sent it.
//
// Thread-compatible: owned by one loop, which stops before it is destroyed.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>

#include "chaos/verify/coordinated_client.h"
#include "chaos/verify/observation.h"

namespace quorate::verify {

// See the top of this file.
class OffsetCommitter final : public CoordinatedClient {
 public:
  // `position` is that of a consumer, so that the group shows no lag. The references outlive it.
  OffsetCommitter(const ProbeGround& ground, ClusterWatcher& cluster, std::string group,
                  PartitionName partition, std::function<int64_t()> position);

  void Start() { Fetch(); }
  // From now on it only fetches, until it is sure.
  void BeginAudit() { is_auditing_ = true; }
  bool is_audited() const { return is_audited_; }
  void Judge(Violations* violations) const;
  int64_t commits() const { return commits_; }

 private:
  void Fetch();
  void OnFetched(int64_t offset);
  void Commit(int64_t offset);

  const PartitionName partition_;
  const std::function<int64_t()> position_;
  int64_t sent_ = -1;          // the highest offset
  int64_t acknowledged_ = -1;  // the same
  // The latest commits that had no response. One may arrive late, and replace a higher offset.
  std::deque<int64_t> delayed_;
  int64_t fetched_ = -1;
  std::optional<MonoTime> behind_since_;
  int64_t commits_ = 0;
  bool is_auditing_ = false;
  bool is_audited_ = false;
};

}  // namespace quorate::verify
