// broker/handlers/offset_audit.h
//
// Collects what one request did to committed offsets or log start offsets, for the node's journal.
// Neither the metadata log nor __consumer_offsets says who made such a change.
//
// Thread-compatible: owned by the data loop.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "broker/handlers/request_context.h"
#include "proto/quorate/question.pb.h"

namespace quorate {

// One request's changes.
class OffsetAudit {
 public:
  using Sink = std::function<void(const pb::OffsetChange& change)>;

  // `sink` outlives it. If it is null or empty, nothing is recorded.
  OffsetAudit(const Sink* sink, const RequestContext& context, pb::OffsetChange::Kind kind,
              const std::string& group = "");

  void Add(const std::string& topic, int32_t partition, int64_t before = -1, int64_t after = -1);
  // Records one change for each topic, or one without a topic for a deleted group.
  void Record() const;

 private:
  const Sink* sink_;
  pb::OffsetChange request_;
  std::map<std::string, pb::OffsetChange> topics_;
};

}  // namespace quorate
