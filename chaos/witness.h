// chaos/witness.h
//
// Witness remembers what clients sent and were told, so that no kill erases it: each record
// written, whether it was acknowledged, and which records readers went past.
//
// Thread-compatible: owned by the proxy's loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/clock.h"
#include "base/uuid.h"
#include "broker/net/frame_handler.h"
#include "chaos/evidence.h"
#include "chaos/group_witness.h"
#include "chaos/message_parts.h"
#include "proto/kafka/header.h"

namespace quorate::kafka {
struct ProduceRequest;
}

namespace quorate::chaos {

class Witness {
 public:
  // Of records that are sent later it remembers only how many they were.
  static constexpr size_t kMaxRecords = 5'000'000;

  // `names` are those of the proxy.
  Witness(const Clock* clock, const TopicNames* names)
      : clock_(clock), names_(names), groups_seen_(clock, names, &evidence_.groups) {}

  // What is under way counts as unanswered.
  const Evidence& evidence() const { return evidence_; }
  // The partitions that clients wrote to, and those that they went past records of.
  std::set<PartitionKey> Partitions() const;

  // Of consumers.
  std::set<std::string> Groups() const;

  // Before the connection's first request.
  void OnService(uint64_t connection, std::string name) { services_[connection] = std::move(name); }
  // A request that the codec can read. `number` is never given again; `body` is what follows the
  // header.
  void OnRequest(uint64_t number, const ConnectionInfo& connection,
                 const kafka::RequestHeader& header, const SharedBytes& body);
  // The broker has answered so, header included. A commit counts from now on, whether or not the
  // client will hear of it.
  void OnDone(uint64_t number, const SharedBytes& frame);
  // The client gets this answer, header included.
  void OnAnswer(uint64_t number, const SharedBytes& frame);
  // No answer comes any more on this connection.
  void OnConnectionEnd(uint64_t connection);
  // Something was broken, as a person would say it; what comes again within seconds is the same.
  // It lasts for `duration`, if that is known.
  void OnFailure(const std::string& what, Micros duration = Micros(0),
                 bool changes_address = false);

 private:
  // One of the sendings in Evidence::sent: a record by its hash, and which of its sendings.
  struct Sent {
    uint64_t hash = 0;
    size_t sending = 0;
  };
  // A request that waits for its answer.
  struct Pending {
    uint64_t connection = 0;
    int32_t client = 0;
    int16_t api = 0;
    int16_t version = 0;
    MonoTime at;
    GroupWitness::Asked commits;
    std::string group;                                 // of an OffsetFetch that names one
    std::map<PartitionKey, std::vector<Sent>> writes;  // of Produce
    std::map<PartitionKey, int64_t> reads;             // of Fetch: from where
  };
  // How far a reader got with a partition.
  struct Progress {
    int64_t reached = -1;  // offset of the next record; -1: it has not begun
    bool out_of_range = false;
  };
  using ProgressKey = std::pair<std::string, PartitionKey>;
  // What a client has to do with a group.
  struct Membership {
    bool is_member = false;        // joined it, or committed for it; else it only asked for offsets
    std::set<std::string> topics;  // of these offsets
  };

  int32_t ClientOf(const ConnectionInfo& connection, const kafka::RequestHeader& header);
  // For whom the client reads a topic: a group, or itself; "" if that cannot be told.
  std::string ReaderOf(int32_t client, const std::string& topic) const;
  std::string NameOf(const std::string& name, const Uuid& id) const {
    return NameOfTopic(*names_, name, id);
  }
  Second& ThisSecond();

  void TakeProduce(const kafka::RequestHeader& header, const SharedBytes& body, Pending* pending);
  void TakeOffsetFetch(const kafka::RequestHeader& header, const SharedBytes& body,
                       Pending* pending);
  void TakeFetch(const kafka::RequestHeader& header, const SharedBytes& body, Pending* pending);
  void TakeListOffsets(const kafka::RequestHeader& header, const SharedBytes& body);
  void TakeUnanswered(const kafka::ProduceRequest& request, int32_t client);
  void EndProduce(const Pending& pending, const SharedBytes& frame);
  // What was sent to one partition had an answer with `offset` of the first record, or none (-1).
  void EndWrites(const PartitionKey& partition, const std::vector<Sent>& writes, int64_t offset,
                 bool rejected = false);
  void EndFetch(const Pending& pending, const SharedBytes& frame);
  void EndShareFetch(const Pending& pending, const SharedBytes& frame);
  void EndOffsetFetch(const Pending& pending, const SharedBytes& frame);

  // Requests that make, delete or describe topics; false for others.
  static bool IsAboutTopics(const kafka::RequestHeader& header, const SharedBytes& body);
  void EndAboutTopics(const Pending& pending, const SharedBytes& frame);
  // A topic has this id, as brokers say; zero: they do not.
  void LearnTopic(const std::string& name, const Uuid& id);
  // What goes by this name from now on is another topic: of the former one nothing can be judged.
  void ForgetTopic(const std::string& name);

  const Clock* const clock_;
  const TopicNames* const names_;
  Evidence evidence_;
  GroupWitness groups_seen_;
  size_t sendings_ = 0;                 // remembered
  int64_t unnamed_producer_ = -1;       // Sending::producer of those that are not idempotent
  std::map<std::string, Uuid> topics_;  // ids, as far as brokers have told them
  std::set<Uuid> former_topics_;        // whose names are others' now
  std::map<uint64_t, std::pair<std::string, std::string>> software_;  // by connection
  std::map<uint64_t, std::string> services_;                          // likewise
  std::map<Client, int32_t> clients_;
  std::map<int32_t, std::map<std::string, Membership>> groups_;  // of clients, by name
  std::map<uint64_t, Pending> pending_;                          // by number
  std::map<ProgressKey, Progress> progress_;
  std::map<std::string, size_t> latest_failures_;  // in Evidence::failures, by what they were
};

}  // namespace quorate::chaos
