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
  seat.client =
      std::make_unique<SimClient>(ClientGround{loop_, network_, seat.random},
                                  options_.name + "-" + role, options_.bootstrap, topics_);
  judge_.Watch(*seat.client);
  return *seat.client;
}

}  // namespace quorate::sim
