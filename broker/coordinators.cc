#include "broker/coordinators.h"

#include <algorithm>

#include "broker/broker.h"
#include "broker/group_types.h"

namespace quorate {

Coordinators::Coordinators(const BrokerEnv& env, const BrokerOptions& options,
                           const CallingBroker& caller, ImageView* images,
                           ControllerChannel* channel, ReplicaManager* replicas,
                           TopicCreator* topics, ProducerIdAllocator* producer_ids,
                           const Authorizer* authorizer, std::function<bool()> holds_lease)
    : offsets_log_(env.loop, env.pool, replicas, std::string(kOffsetsTopic),
                   options.offsets_commit_timeout),
      groups_({env.loop, env.random, &offsets_log_, images, env.on_group_event, env.pool,
               caller.node_id, options.broker.static_configs},
              options.groups),
      types_(std::make_unique<GroupTypes>(env, options, images, replicas, topics, &groups_)),
      marker_links_(env.loop, env.network, images, std::chrono::seconds(10)),
      query_links_(env.loop, env.network, images, std::chrono::seconds(3)),
      // A replica that takes longer leaves the ISR.
      marker_writer_(env.loop, images, replicas, &groups_,
                     std::max(options.offsets_commit_timeout, options.replicas.replica_lag_max)),
      owed_markers_({env.loop, channel, &marker_writer_, caller}),
      marker_sender_({env.loop, images, &marker_links_, &marker_writer_, caller.node_id,
                      caller.epoch, &owed_markers_}),
      transactions_log_(env.loop, env.pool, replicas, std::string(kTransactionTopic),
                        options.offsets_commit_timeout),
      transactions_({env.loop, &transactions_log_, images, &marker_sender_,
                     [producer_ids](auto done) { producer_ids->Allocate(std::move(done)); }},
                    options.transactions),
      hanging_({env.loop, images, replicas, &query_links_, &transactions_, &marker_writer_,
                caller.node_id}),
      gate_({env.loop, images, replicas, &query_links_, &transactions_, caller.node_id,
             [this](const TopicPartition& id) { hanging_.Watch(id); },
             [this](const TopicPartition& id, ProducerId producer) {
               hanging_.Abort(id, producer);
             }}),
      schemas_(SchemaService::Create({env.loop, env.pool, env.network, images, channel, replicas,
                                      authorizer, caller, options.claims_schemas_topic,
                                      options.groups.topic_replication_factor,
                                      options.offsets_commit_timeout, std::move(holds_lease)})) {
  marker_links_.BackOffUpTo(8);
  query_links_.BackOffUpTo(8);
}

Coordinators::~Coordinators() = default;

}  // namespace quorate
