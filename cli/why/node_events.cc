#include "cli/why/node_events.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"

namespace quorate {
std::vector<RememberedEvent> AskForEvents(BrokerClients& clients, const pb::NodeQuestion& question,
                                          const std::string& what,
                                          std::vector<std::string>* missing) {
  std::vector<RememberedEvent> events;
  for (const auto& [id, address] : clients.brokers()) {
    absl::StatusOr<pb::NodeAnswer> answer = AskNode(clients, id, question);
    if (!answer.ok()) {
      missing->push_back(absl::StrFormat("what broker %d remembers of %s: %s", id, what,
                                         std::string(answer.status().message())));
      continue;
    }
    for (pb::NodeEvent& event : *answer->mutable_events()->mutable_events()) {
      const WallMillis age = answer->time_ms() - event.time_ms();
      events.push_back({id, age, std::move(event)});
    }
  }
  std::stable_sort(events.begin(), events.end(), [](const auto& a, const auto& b) {
    return a.event.time_ms() < b.event.time_ms();
  });
  return events;
}

}  // namespace quorate
