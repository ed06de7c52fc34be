// broker/replica/fetch/fetch_session.h
//
// FetchSessionCache keeps the server side of incremental fetches (KIP-227): the partitions a
// fetcher is interested in, so that a request has only changed partitions, and an answer only
// partitions with news.
//
// The Fetch handler calls Begin with the request's session fields, fetches `partitions` of the
// context, and calls Finish on the result before it answers:
//
//   FetchSessionContext context = cache.Begin(connection, request);
//   if (!context.error.ok()) -> answer with that error and session id 0, no partitions
//   replicas.Fetch(spec with context.partitions, [..](FetchResult result) {
//     cache.Finish(context, &result);   // leaves what is to be answered
//     -> answer with context.session_id
//
// A request reads only the partitions that are awake (session_partitions.h). Each partition ends
// its own rest. All of a consumer's are also authorized again when the metadata has changed, and
// after kLookAtAll, which keeps the record of used permissions current.
//
// A request of an old version that names a topic which cannot be resolved to an id: answer the
// request without a session (BeginSessionless), so that the client sends everything next time.
//
// Bounded: `slots` sessions in all. If the cache is full, a new session replaces one that was not
// used for kEvictionAge, or, for a follower, any consumer's. If there is none, the fetcher gets no
// session, which is always allowed. A connection holds at most kPerConnection sessions, the oldest
// is dropped first: a client that opens a session with each poll must not evict those of others
// (KAFKA-17182).
//
// Thread-compatible: owned by the connections' loop.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/ids.h"
#include "base/random.h"
#include "broker/replica/replica_requests.h"

namespace quorate {

// Session fields of a Fetch request.
struct FetchSessionRequest {
  int32_t session_id = 0;
  int32_t session_epoch = -1;  // -1: no session, or the end of one; 0: a full request
  bool follower = false;       // privileged (KIP-227)
  std::vector<FetchPartition> partitions;
  std::vector<TopicPartition> forgotten;
  LogIndex metadata{0};  // the index of the broker's image
};

// One request within a session. Movable; may outlive the cache's session.
struct FetchSessionContext {
  // Kafka errors: FETCH_SESSION_ID_NOT_FOUND, INVALID_FETCH_SESSION_EPOCH.
  absl::Status error;
  int32_t session_id = 0;  // for the answer; 0 = no session
  bool incremental = false;
  int32_t next_epoch = 0;
  // The partitions to read, in serving order.
  std::vector<FetchPartition> partitions;
  std::shared_ptr<SessionPartitions> others;  // if incremental: for FetchSpec::session
};

class FetchSessionCache {
 public:
  static constexpr size_t kPerConnection = 2;
  static constexpr Micros kEvictionAge = std::chrono::minutes(2);
  static constexpr Micros kLookAtAll = std::chrono::seconds(30);

  // `clock` and `random` outlive the cache. `slots`: max.incremental.fetch.session.cache.slots.
  FetchSessionCache(const Clock* clock, Random* random, size_t slots = 1000);
  ~FetchSessionCache();

  FetchSessionContext Begin(uint64_t connection, FetchSessionRequest request);
  // A context without a session for `request`. Ends the session that the request names, if it
  // exists.
  FetchSessionContext BeginSessionless(uint64_t connection, FetchSessionRequest request);

  // For an incremental context: removes from `result` the partitions without news. These have no
  // records, no error, no diverging epoch, and the same high watermark and log start as in the last
  // answer; a follower must also have confirmed that high watermark. Remembers the answer.
  // Partitions with records move to the end of the serving order.
  void Finish(const FetchSessionContext& context, FetchResult* result);

  // Drops the sessions of a connection that closed.
  void OnConnectionClosed(uint64_t connection);

  size_t size() const;

 private:
  struct Session;
  // A new session for a full request, or null if there is no place for one.
  Session* Create(uint64_t connection, bool follower);
  void Remove(int32_t id);
  bool MakeRoom(bool follower);

  const Clock* const clock_;
  Random* const random_;
  const size_t slots_;
  std::map<int32_t, std::unique_ptr<Session>> sessions_;
  std::map<uint64_t, std::vector<int32_t>> by_connection_;  // oldest first
};

}  // namespace quorate
