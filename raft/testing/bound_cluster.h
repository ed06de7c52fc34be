// raft/testing/bound_cluster.h
//
// BoundCluster is a TestCluster whose static voters are bound to disks that can be reverted.
//
// Tests only.
#pragma once

#include <algorithm>
#include <map>
#include <string>

#include "raft/testing/test_cluster.h"

namespace quorate {

struct BoundCluster : TestCluster {
  static constexpr char kLog[] = "/meta/__cluster_metadata-0";
  using Files = std::map<std::string, std::string>;  // contents by name

  explicit BoundCluster(int voters = 3, uint64_t seed = 1) : TestCluster(voters, 0, seed) {
    config.binding_level = 0;
    config.snapshot_bytes = 500;
    config.snapshot_retention = {0, -1};
  }

  // True once every running node knows that the disks of all running nodes vote.
  bool WaitUntilBound() {
    return world.RunUntil(
        [this] {
          for (const auto& [id, node] : nodes) {
            for (const auto& [other, peer] : nodes) {
              if (!node->raft || !peer->raft) continue;
              const raft::RaftCore& core = node->raft->core();
              if (core.voter_change_pending() ||
                  core.voters().Find(other)->directory != DirectoryOf(other.value()))
                return false;
            }
          }
          return true;
        },
        Millis(10'000));
  }
  void StartBound() {
    StartAll();
    ASSERT_TRUE(WaitUntilBound());
    ASSERT_TRUE(WaitForAll());
  }
  void Commit(const std::string& record, int times = 1) {
    for (int i = 0; i < times; ++i) {
      ASSERT_NE(WaitForLeader(), 0);
      ASSERT_TRUE(Propose(leader(), {record}).ok());
      ASSERT_TRUE(WaitForAll());
    }
  }
  void StartEach(std::initializer_list<int> numbers) {
    for (const int number : numbers) ASSERT_EQ(Start(number), absl::OkStatus());
  }
  void KillEach(std::initializer_list<int> numbers) {
    for (const int number : numbers) Kill(number);
  }

  Files CopyDisk(int number) {
    Files copy;
    const auto names = node(number).files.List(kLog);
    for (const std::string& name : *names)
      copy[name] = node(number).files.ReadFile(PathOf(name)).value();
    return copy;
  }
  // REQUIRES: the node is down.
  void RevertDisk(int number, const Files& copy) {
    MemoryFileSystem& files = node(number).files;
    ASSERT_TRUE(files.RemoveTree(kLog).ok());
    ASSERT_TRUE(files.CreateDirectories(kLog).ok());
    for (const auto& [name, bytes] : copy)
      ASSERT_TRUE(files.WriteFileAtomically(PathOf(name), bytes).ok());
  }
  static std::string PathOf(const std::string& name) { return std::string(kLog) + "/" + name; }
};

}  // namespace quorate
