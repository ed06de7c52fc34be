// broker/txn/owed_markers.h
//
// OwedMarkers carries the end of a transaction to a topic that is deleted and may be restored:
//
//   coordinator --Note--> controller: the marker is owed; that counts as written
//                              | the topic is restored
//   the partition's leader writes the marker --> controller: it is no longer owed
//
// Coordinators know partitions by name. So a marker is noted for each deleted topic that had the
// name; where its transaction is not open, it ends nothing. While a marker is owed, the partition
// takes neither records nor other markers of that producer (TransactionGate, MarkerWriter).
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "base/guard.h"
#include "base/ids.h"
#include "broker/control/calling_broker.h"
#include "broker/control/controller_channel.h"
#include "broker/txn/displaced_topics.h"
#include "broker/txn/marker_writer.h"
#include "metadata/metadata_delta.h"
#include "metadata/metadata_image.h"

namespace quorate {

class EventLoop;

namespace pb {
class OwedMarkerRecord;
}  // namespace pb

class OwedMarkers {
 public:
  // A topic's name may be in use by any number of producers. Beyond this many markers, only those
  // of transactions that can have written to the deleted topic are noted.
  static constexpr size_t kMostOfTopic = 10'000;
  // A broker that has not heard of a deletion for this long is fenced, and commits nothing.
  static constexpr Millis kDeletionLag = std::chrono::minutes(10);

  // All pointers outlive this object.
  struct Env {
    EventLoop* loop = nullptr;
    ControllerChannel* channel = nullptr;
    MarkerWriter* writer = nullptr;
    CallingBroker caller;
  };
  explicit OwedMarkers(Env env) : env_(std::move(env)) {}
  ~OwedMarkers();
  OwedMarkers(const OwedMarkers&) = delete;
  OwedMarkers& operator=(const OwedMarkers&) = delete;

  // Gets every image of the broker.
  void OnImage(const ImagePtr& image, const MetadataDelta& delta);

  // True if the image has the marker for every deleted topic that needs it. If not, the controller
  // is told, and the caller has to ask again later. `coordinator`: the partition of the
  // transaction's state.
  bool Note(const TransactionMarker& marker, PartitionIndex coordinator,
            const TransactionPartition& partition);
  // Topics that a restore has renamed, and that exist again.
  const DisplacedTopics& displaced() const { return displaced_; }

 private:
  struct Deleted {
    Uuid id;
    int32_t partitions = 0;
    WallMillis deleted_ms = 0;
  };
  using Debt = std::pair<TopicPartition, ProducerId>;
  struct ToNote {
    TransactionMarker marker;
    PartitionIndex coordinator;
    WallMillis deleted_ms = 0;
  };

  void ReadDeletedTopics();
  void SendNotes();
  void SettleSoon();
  // Writes the markers that are owed to partitions led here, and tells of those that are written.
  void Settle();
  void Write(const pb::OwedMarkerRecord& owed, const std::string& topic, LeaderEpoch epoch);
  template <typename Request>
  void Call(std::string_view method, Request request, ControllerCallId* call);

  const Env env_;
  ImagePtr image_;
  std::multimap<std::string, Deleted> deleted_;  // by the name that they had
  DisplacedTopics displaced_{kDeletionLag};
  std::map<Debt, ToNote> to_note_;
  // Markers that are being written (false) or are committed (true), with the leader epoch.
  std::map<std::pair<Debt, LeaderEpoch>, bool> written_;
  bool settles_soon_ = false;
  ControllerCallId noting_ = ControllerCallId::kNone;
  ControllerCallId settling_ = ControllerCallId::kNone;
  Guard guard_;
};

}  // namespace quorate
