// broker/share/share_fetch_service.h
//
// ShareFetchService serves ShareFetch and ShareAcknowledge for the partitions that this broker
// leads. It keeps the share sessions: one for each member, with the partitions that it reads.
// A session ends with its last request or its connection, which releases the member's records.
//
// Thread-compatible: owned by the data loop. Source: KIP-932, "Share sessions".
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "broker/share/share_call.h"

namespace quorate {

// The share sessions of a broker, and their requests.
class ShareFetchService {
 public:
  // A request that would exceed it gets INVALID_REQUEST, and ends its session.
  static constexpr size_t kMaxSessionPartitions = 100'000;

  explicit ShareFetchService(ShareLeaderEnv env) : leaders_(std::move(env)) {}

  // ERRORS: INVALID_REQUEST, SHARE_SESSION_NOT_FOUND, INVALID_SHARE_SESSION_EPOCH,
  // SHARE_SESSION_LIMIT_REACHED.
  void Serve(ShareRequest request, std::unique_ptr<ShareClient> client);
  void OnConnectionClosed(uint64_t connection);
  void OnImage(const MetadataDelta& delta) { leaders_.OnImage(delta); }

 private:
  using SessionKey = std::pair<std::string, std::string>;  // group, member
  // One member's session.
  struct Session {
    HolderPtr holder;
    uint64_t connection = 0;
    int32_t next_epoch = 1;
    std::set<TopicPartition> partitions = {};
    uint64_t call = 0;  // its last one
  };

  // Opens, checks or advances the request's session.
  kafka::KafkaError Advance(const SessionKey& key, const ShareRequest& request);
  void StopFetching(const Session& session);
  // Does not release the member's records.
  void Remove(const SessionKey& key);

  ShareLeaders leaders_;
  std::map<SessionKey, Session> sessions_;
  std::set<std::pair<uint64_t, SessionKey>> by_connection_;
  std::map<uint64_t, ShareCall> calls_;
  uint64_t last_call_ = 0;
  Guard guard_;
};

}  // namespace quorate
