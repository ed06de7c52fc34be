#include "broker/handlers/topics/sure_leaders.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "broker/control/image_view.h"
#include "broker/replica/replica_api.h"

namespace quorate {

void WhenLeadersAreSure(ImageView* images, ReplicaApi* replicas, NamesLeader names, Task answer) {
  const ImagePtr image = images->image();
  std::optional<MonoTime> until;
  for (const auto& [leader, doubted_until] : replicas->LeadersInDoubt()) {
    if (names(*image, leader)) until = std::max(until.value_or(doubted_until), doubted_until);
  }
  if (!until.has_value()) return answer();
  images->WaitFor(image->index() + 1, *until,
                  [images, replicas, names = std::move(names),
                   answer = std::move(answer)](bool reached) mutable {
                    if (!reached) return answer();
                    WhenLeadersAreSure(images, replicas, std::move(names), std::move(answer));
                  });
}

}  // namespace quorate
