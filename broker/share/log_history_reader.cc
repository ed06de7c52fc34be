#include "broker/share/log_history_reader.h"

#include <utility>

#include "base/check.h"
#include "broker/control/broker_links.h"
#include "proto/kafka/messages/offset_for_leader_epoch.h"

namespace quorate {
namespace {

using EpochRequest = kafka::OffsetForLeaderEpochRequest;

// Takes the steps of HistoryOf, with one request for each.
void ReadOlderSpans(BrokerLinks* links, NodeId leader, EpochRequest request, LogHistory history,
                    LogHistoryDone done) {
  if (history.size() == kMaxHistorySpans || history.back().epoch <= LeaderEpoch(0))
    return done(std::move(history));
  request.topics[0].partitions[0].leader_epoch = history.back().epoch.value() - 1;
  links->Call(
      leader, request, EpochRequest::kMaxVersion,
      [links, leader, request, history = std::move(history), done = std::move(done)](
          const absl::StatusOr<kafka::OffsetForLeaderEpochResponse>& response) mutable {
        if (!response.ok() || response->topics.empty() || response->topics[0].partitions.empty())
          return done(std::nullopt);
        const auto& found = response->topics[0].partitions[0];
        if (found.error_code != 0) return done(std::nullopt);
        if (found.end_offset < 0 || found.end_offset >= history.back().end)
          return done(std::move(history));
        history.push_back({LeaderEpoch(found.leader_epoch), found.end_offset});
        ReadOlderSpans(links, leader, std::move(request), std::move(history), std::move(done));
      });
}

}  // namespace

void ReadLogHistory(BrokerLinks* links, NodeId self, const TopicImage& topic,
                    PartitionIndex partition, LogHistoryDone done) {
  const PartitionState& state = *topic.FindPartition(partition);
  QCHECK(state.leader != kNoNode);
  EpochRequest request;
  request.replica_id = self.value();
  request.topics.push_back({topic.name, {{partition.value(), state.leader_epoch.value(), 0}}});
  ReadOlderSpans(links, state.leader, std::move(request), {{state.leader_epoch}}, std::move(done));
}

}  // namespace quorate
