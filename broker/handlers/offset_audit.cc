#include "broker/handlers/offset_audit.h"

namespace quorate {

OffsetAudit::OffsetAudit(const Sink* sink, const RequestContext& context,
                         pb::OffsetChange::Kind kind, const std::string& group)
    : sink_(sink) {
  constexpr size_t kMaxClientIdBytes = 200;
  request_.set_kind(kind);
  request_.set_group(group);
  request_.set_principal(context.principal());
  request_.set_client_id(context.client_id().substr(0, kMaxClientIdBytes));
  request_.set_client_host(context.connection->peer.host);
}

void OffsetAudit::Add(const std::string& topic, int32_t partition, int64_t before, int64_t after) {
  pb::OffsetChange& change = topics_.try_emplace(topic, request_).first->second;
  change.set_topic(topic);
  pb::OffsetChange::Partition& one = *change.add_partitions();
  one.set_index(partition);
  one.set_before(before);
  one.set_after(after);
}

void OffsetAudit::Record() const {
  if (sink_ == nullptr || !*sink_) return;
  if (request_.kind() == pb::OffsetChange::GROUP_DELETED) (*sink_)(request_);
  for (const auto& [topic, change] : topics_) (*sink_)(change);
}

}  // namespace quorate
