// broker/producer_wakeup.h
//
// When a broker's machine goes silent, librdkafka waits a minute for its responses, and asks for no
// metadata meanwhile. From version 2.10 on, it asks at once if it loses another connection.
// ProducerWakeup therefore closes the connections of such producers once after that fencing.
// Java's producer does not gain from that, and is left alone.
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <string_view>

#include "base/guard.h"
#include "base/ids.h"
#include "base/task.h"
#include "base/timer_id.h"
#include "metadata/metadata_delta.h"

namespace quorate {

class EventLoop;

// Whether a client with this name and version in ApiVersions asks for metadata after a disconnect.
bool RefreshesAfterDisconnect(std::string_view library);

// Decides when a broker closes those connections.
class ProducerWakeup {
 public:
  // `loop` outlives this.
  ProducerWakeup(EventLoop* loop, NodeId self) : loop_(loop), self_(self) {}

  // Call it once clients get their metadata from `image`. If a silent broker was fenced,
  // `disconnect` runs within some seconds.
  void OnImage(const MetadataImage& image, const MetadataDelta& delta, Task disconnect);

 private:
  EventLoop* const loop_;
  const NodeId self_;
  TimerId timer_ = TimerId::kNone;
  Guard guard_;
};

}  // namespace quorate
