// chaos/group_witness.h
//
// GroupWitness remembers what the members of consumer groups had committed, who read what, and
// which of them dropped out: by that a verdict tells why an input was never processed, or twice.
//
// Thread-compatible: part of a Witness.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/clock.h"
#include "chaos/evidence.h"
#include "chaos/message_parts.h"
#include "chaos/share_traffic.h"
#include "proto/kafka/header.h"

namespace quorate::chaos {

class GroupWitness {
 public:
  // Of more commits, and records delivered to share groups, it remembers none.
  static constexpr size_t kMaxCommits = 2'000'000;

  // Offsets that a request wants committed.
  struct Asked {
    std::string group;  // that the request joins or commits for
    std::map<PartitionKey, int64_t> offsets;
    std::string transactional_id;  // of the transaction that is to be committed, with its offsets
    bool empty() const { return offsets.empty() && transactional_id.empty(); }
  };

  // All outlive it. What it finds it puts into `groups`.
  GroupWitness(const Clock* clock, const TopicNames* names,
               std::map<std::string, GroupEvidence>* groups)
      : clock_(*clock), names_(*names), groups_(*groups) {}

  // Whose member the client is by this request; what it asks to have committed waits for the
  // answer. Requests of other APIs say nothing here.
  Asked OnRequest(uint64_t connection, int32_t client, const kafka::RequestHeader& header,
                  const SharedBytes& body);
  void OnAnswer(int32_t client, const Asked& asked, kafka::ApiKey api, int16_t version,
                const SharedBytes& frame);
  // Offsets of a topic that is gone say nothing of another one with its name.
  void ForgetTopic(const std::string& name);
  void OnConnectionEnd(uint64_t connection) { left_.erase(connection); }

  // A reader asks for the records of a partition, from `offset` on. Up to `known` (exclusive) it
  // has had them before, and was then told that there is nothing where it wanted to go on.
  void OnRead(const std::string& group, int32_t client, const PartitionKey& partition,
              int64_t offset, int64_t known);

  // A member of a share group has got a record.
  void OnDelivery(const std::string& group, const PartitionKey& partition, int64_t offset);

 private:
  void OnShareRequest(int32_t client, const ShareTraffic& traffic);
  void OnJoin(uint64_t connection, int32_t client, const std::string& group_id);
  void TakeTransactional(const kafka::RequestHeader& header, const SharedBytes& body,
                         int32_t client, Asked* asked);
  void OnCommit(int32_t client, const std::string& group, const PartitionKey& partition,
                int64_t next);

  const Clock& clock_;
  const TopicNames& names_;
  std::map<std::string, GroupEvidence>& groups_;
  // Offsets that wait for the end of their transaction, by its id.
  std::map<std::string, std::vector<Asked>> open_;
  std::map<uint64_t, std::set<std::string>> left_;  // groups, by the connection that is still there
  size_t commits_ = 0;
};

}  // namespace quorate::chaos
