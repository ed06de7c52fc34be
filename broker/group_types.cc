#include "broker/group_types.h"

#include <string>
#include <utility>

#include "broker/broker.h"
#include "broker/handlers/coordinator_kind.h"

namespace quorate {

GroupTypes::GroupTypes(const BrokerEnv& env, const BrokerOptions& options, ImageView* images,
                       ReplicaManager* replicas, TopicCreator* topics, GroupCoordinator* groups)
    : state_log_(env.loop, env.pool, replicas, std::string(kShareStateTopic),
                 options.share_state.write_timeout),
      history_links_(env.loop, env.network, images, options.share_state.write_timeout / 2),
      share_state_({env.loop, &state_log_, images,
                    std::bind_front(&ReadLogHistory, &history_links_, options.broker.node_id)},
                   options.share_state),
      links_(env.loop, env.network, images,
             options.share_state.write_timeout + std::chrono::seconds(1)),
      store_({env.loop, images, &links_, &share_state_, options.broker.node_id,
              [this, images, topics] {
                // The caller asks again, and reports a lasting failure.
                EnsureTopic(ShareCoordinators(&share_state_), images, topics,
                            [](const absl::Status& /*status*/) {});
              }}),
      shares_(groups->writer(), &store_, options.shares),
      share_fetches_({env.loop, images, replicas, &store_, options.broker.node_id, options.shares,
                      env.on_group_event}),
      streams_(groups->writer(), options.streams) {
  groups->AddService(&shares_);
  groups->AddService(&streams_);
}

}  // namespace quorate
