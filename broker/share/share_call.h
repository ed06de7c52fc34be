// broker/share/share_call.h
//
// ShareCall serves one ShareFetch or ShareAcknowledge: it stores the acknowledgements, and then
// reads in rounds until it has records, an error, or no time left.
//
//   acknowledgements --> round: ReplicaApi::Fetch --> acquire --> respond
//                          ^------ a partition wakes it, or another fetch was first ---'
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "broker/share/share_leaders.h"
#include "broker/share/share_requests.h"

namespace quorate {

// One request on its way.
class ShareCall {
 public:
  // `fetched`: the partitions to read, in the order in which they get their turn. `on_end` runs
  // just before the response, and must not destroy the call before the next turn.
  ShareCall(ShareLeaders* leaders, ShareRequest request, HolderPtr holder,
            std::vector<TopicPartition> fetched, std::unique_ptr<ShareClient> client,
            std::function<void()> on_end);
  ~ShareCall();
  ShareCall(const ShareCall&) = delete;
  ShareCall& operator=(const ShareCall&) = delete;

  void Start();
  // Its session has ended, so it acquires nothing any more.
  void StopFetching();

 private:
  // The partition's leader, or null and the reason.
  ShareLeader* Open(const TopicPartition& partition, kafka::KafkaError* error);
  ShareLeader* OpenForFetch(const TopicPartition& partition);
  void OnAcknowledged();
  void PostRound();
  void Round();
  // Adds the partition to `spec` if it can be read. True if it is worth waiting for.
  bool Prepare(const TopicPartition& partition, const ShareConfigs& configs, FetchSpec* spec);
  void OnRead(const std::vector<FetchPartition>& asked, const FetchResult& read);
  // Returns the number of records that it has acquired.
  int64_t Acquire(const FetchPartition& asked, const FetchPartitionResult& read,
                  const ShareConfigs& configs, int64_t records_left);
  void Deliver();
  void StopWaiting();
  void Respond();

  ShareLeaders& leaders_;
  ShareLeaderEnv& env_;
  const ShareRequest request_;
  const HolderPtr holder_;
  const std::unique_ptr<ShareClient> client_;
  const std::function<void()> on_end_;
  const uint64_t ticket_;
  const MonoTime deadline_;
  std::vector<TopicPartition> fetched_;
  size_t unstored_ = 1;                   // acknowledgements, and one for Start
  std::set<TopicPartition> unconfirmed_;  // they have records, and wait for ShareLeader::Confirm
  std::map<TopicPartition, Acquisition> acquisitions_;
  ShareResult result_;
  bool has_error_ = false;
  bool is_round_posted_ = false;
  FetchId parked_ = FetchId::kNone;
  TimerId timer_ = TimerId::kNone;
  Guard guard_;  // closed by the response
};

}  // namespace quorate
