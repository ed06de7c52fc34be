#include "chaos/workload/live_clients.h"

#include <utility>

#include "base/event_loop.h"

namespace quorate::sim {

LiveClients::LiveClients(EventLoop& loop, Network& network, const WorkloadOptions& options,
                         std::vector<std::string> topics, ClientJudge& judge)
    : loop_(loop),
      network_(network),
      options_(options),
      topics_(std::move(topics)),
      judge_(judge),
      seeds_(options.seed) {}

SimClient& LiveClients::Make(const std::string& role) {
  seats_.push_back(std::make_unique<Seat>(Seat{SeededRandom(seeds_.Next()), nullptr}));
  Seat& seat = *seats_.back();
  const ClientGround ground{.loop = loop_,
                            .network = network_,
                            .random = seat.random,
                            .versions = KafkaPeer::Versions::kNegotiated,
                            .has_transactions_v2 = options_.has_transactions_v2};
  seat.client =
      std::make_unique<SimClient>(ground, options_.name + "-" + role, options_.bootstrap, topics_);
  judge_.Watch(*seat.client);
  return *seat.client;
}

}  // namespace quorate::sim
