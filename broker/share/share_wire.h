// broker/share/share_wire.h
//
// StateCall and StateResult as the partitions of the APIs 83 to 87. The five APIs use the same
// field names, and each has some of them.
//
// Pure.
#pragma once

#include <algorithm>
#include <string>

#include "broker/share/share_store.h"

namespace quorate {

// Does nothing if `Wire` has no history.
template <typename Wire>
void HistoryToWire(const LogHistory& history, Wire* out) {
  if constexpr (requires { out->history; }) {
    for (const EpochSpan& span : history) out->history.push_back({span.epoch.value(), span.end});
  }
}

// Fills a partition of a request.
template <typename Partition>
void ToWire(const StateCall& call, Partition* out) {
  out->partition = call.key.partition.partition.value();
  if constexpr (requires { out->state_epoch; }) out->state_epoch = call.state.state_epoch;
  if constexpr (requires { out->leader_epoch; })
    out->leader_epoch = call.state.leader_epoch.value();
  if constexpr (requires { out->start_offset; }) out->start_offset = call.state.start;
  if constexpr (requires { out->state_batches; })
    ToWireBatches(call.state.batches, &out->state_batches);
  if constexpr (requires { out->valid_end; }) {
    out->checked_epoch = call.checked_epoch.value();
    out->valid_end = call.valid_end;
  }
  HistoryToWire(call.state.history, out);
}

// The fields of a ShareState in a partition of a request or a response, or in a record.
template <typename Wire>
ShareState StateFromWire(const Wire& in) {
  ShareState state;
  if constexpr (requires { in.state_epoch; }) state.state_epoch = in.state_epoch;
  if constexpr (requires { in.leader_epoch; }) state.leader_epoch = LeaderEpoch(in.leader_epoch);
  // Kafka has leader epoch 0 before any leader has read the state.
  if constexpr (requires { in.has_leader; }) {
    if (in.leader_epoch == 0 && !in.has_leader) state.leader_epoch = kNoLeaderEpoch;
  }
  if constexpr (requires { in.start_offset; }) state.start = in.start_offset;
  if constexpr (requires { in.state_batches; }) state.batches = FromWireBatches(in.state_batches);
  if constexpr (requires { in.history; }) {
    for (const auto& span : in.history) {
      if (span.epoch >= 0 && span.end_offset >= 0 && state.history.size() < kMaxHistorySpans)
        state.history.push_back({LeaderEpoch(span.epoch), span.end_offset});
    }
  }
  return state;
}

// The inverse, for responses and records.
template <typename Wire>
void StateToWire(const ShareState& state, Wire* out) {
  if constexpr (requires { out->state_epoch; }) out->state_epoch = state.state_epoch;
  if constexpr (requires { out->leader_epoch; })
    out->leader_epoch = std::max(state.leader_epoch.value(), 0);
  if constexpr (requires { out->has_leader; }) out->has_leader = state.leader_epoch.value() == 0;
  if constexpr (requires { out->start_offset; }) out->start_offset = state.start;
  if constexpr (requires { out->state_batches; }) ToWireBatches(state.batches, &out->state_batches);
  HistoryToWire(state.history, out);
}

template <typename Partition>
StateCall CallFromWire(StateCall::Kind kind, const std::string& group, const Uuid& topic,
                       const Partition& in) {
  StateCall call{kind, {group, {topic, PartitionIndex(in.partition)}}, StateFromWire(in)};
  if constexpr (requires { in.valid_end; }) {
    call.checked_epoch = LeaderEpoch(in.checked_epoch);
    call.valid_end = in.valid_end;
  }
  return call;
}

// Fills a partition of a response, except for its index.
template <typename Partition>
void ToWire(const StateResult& result, Partition* out) {
  out->error_code = Code(result.error);
  if (result.error != kafka::KafkaError::kNone) {
    out->error_message = std::string(Message(result.error));
    if constexpr (!requires { out->was_missing; }) return;
  }
  StateToWire(result.state, out);
  if constexpr (requires { out->was_missing; }) out->was_missing = result.was_missing;
  if constexpr (requires { out->delivery_complete_count; })
    out->delivery_complete_count = result.complete_count;
}

template <typename Partition>
StateResult ResultFromWire(const Partition& in) {
  StateResult result{kafka::ErrorFromCode(in.error_code), StateFromWire(in)};
  if constexpr (requires { in.was_missing; }) result.was_missing = in.was_missing;
  if constexpr (requires { in.delivery_complete_count; })
    result.complete_count = in.delivery_complete_count;
  return result;
}

}  // namespace quorate
