// chaos/verify/probed_group.h
//
// ProbedGroup commits rising offsets of one partition in a group of its own, and fetches the
// committed offset before each commit.
//
// An offset that has gone back stops the commits, so it stays for another client to see. It is a
// violation only if it is still there at the end, because a deposed coordinator may have sent it.
//
// Thread-compatible: owned by one loop, which stops before it is destroyed.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>

#include "chaos/verify/probed_partition.h"
#include "checking/group_member.h"

namespace quorate::verify {

// See the top of this file.
class ProbedGroup final : private ProbeHistory, private sim::GroupHistory {
 public:
  // It commits the position of the partition's consumer, so that the group shows no lag. `stalls`
  // gets the times without a commit. The references outlive it.
  ProbedGroup(ClusterWatcher& cluster, const ProbedPartition& partition, sim::GapLog& stalls);

  void Start() { member_.Start(); }
  void Stop() { member_.Halt(); }
  // From now on it only fetches, until it is sure.
  void BeginAudit() { is_auditing_ = true; }
  bool is_audited() const { return is_audited_; }
  void Judge(const TimeBase& time, Violations* violations) const;

  const std::string& name() const { return member_.group(); }
  int64_t commits() const { return static_cast<int64_t>(member_.commits()); }
  const ClientTrouble& trouble() const { return client_.trouble(); }

 private:
  void OnOwner(int32_t, const Name&, const std::string&) override {}
  void OnHolding(const std::string&, const sim::Holding&, MonoTime) override {}
  int64_t CommitFloor(const std::string&, const Name&) const override { return acknowledged_; }
  void OnCommitSent(const std::string&, const Name&, int64_t offset) override { sent_ = offset; }
  void OnCommitAcked(const std::string& group, const Name& partition, int64_t offset) override;
  void OnCommittedRead(const std::string& group, const Name& partition, int64_t floor,
                       int64_t offset) override;
  void OnOutcome();
  std::optional<int64_t> NextOffset();

  const ProbedPartition& partition_;
  sim::GapLog& stalls_;
  const sim::GapLog::Key key_;
  sim::SimClient client_;
  sim::SimGroupMember member_;
  int64_t sent_ = -1;          // the highest offset
  int64_t acknowledged_ = -1;  // the same
  // The latest commits that had no response. One may arrive late, and replace a higher offset.
  std::deque<int64_t> delayed_;
  int64_t fetched_ = -1;
  std::optional<MonoTime> behind_since_;
  bool is_committing_ = false;
  bool has_failed_ = false;  // a request, since it last fetched a right offset
  bool is_auditing_ = false;
  bool is_audited_ = false;
};

}  // namespace quorate::verify
