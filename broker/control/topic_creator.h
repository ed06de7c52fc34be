// broker/control/topic_creator.h
//
// TopicCreator creates topics that a client merely used (auto.create.topics.enable) or that a
// coordinator needs. Whoever asks while a creation of the same name is under way shares it.
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/ids.h"
#include "broker/control/calling_broker.h"
#include "broker/control/controller_channel.h"
#include "broker/control/image_view.h"
#include "metadata/cause.h"
#include "metadata/metadata_image.h"

namespace quorate {

class EventLoop;

struct NewTopicSpec {
  std::string name;
  int32_t partitions = -1;          // -1 = cluster default
  int32_t replication_factor = -1;  // -1 = cluster default
  ConfigMap configs;
  Cause asked_by;  // the client that used it first; empty: the broker itself needs it
};

class TopicCreator {
 public:
  TopicCreator(EventLoop* loop, ControllerChannel* channel, ImageView* images,
               CallingBroker caller);
  ~TopicCreator();
  TopicCreator(const TopicCreator&) = delete;
  TopicCreator& operator=(const TopicCreator&) = delete;

  // Creates the topic; `done` runs later, at the latest after kTimeout: OK once this broker's image
  // shows the topic (also if it was there).
  // ERRORS: the controller's Kafka error (INVALID_TOPIC_EXCEPTION, INVALID_REPLICATION_FACTOR, ..);
  // kDeadlineExceeded, kUnavailable: try again.
  using Done = absl::AnyInvocable<void(const absl::Status&)>;
  void Create(const NewTopicSpec& spec, Done done);

  static constexpr Micros kTimeout = std::chrono::seconds(2);
  // Topics being created at a time; further ones fail with kUnavailable.
  static constexpr size_t kMaxPending = 1000;

 private:
  void Finish(const std::string& name, const absl::Status& status);

  EventLoop* const loop_;
  ControllerChannel* const channel_;
  ImageView* const images_;
  const CallingBroker caller_;
  struct Pending {
    ControllerCallId call = ControllerCallId::kNone;
    std::vector<Done> waiting;
  };
  std::map<std::string, Pending> pending_;
  Guard guard_;
};

}  // namespace quorate
