#include "cli/shared/listed_moves.h"

#include "admin/reassignments.h"
#include "client/blocking/admin_client.h"

namespace quorate {
namespace {

constexpr int kPatienceMs = 500;

}  // namespace

ListedMoves::Move ListedMoves::Of(const std::string& topic, int32_t partition) const {
  const auto found = moves_.find({topic, partition});
  return found == moves_.end() ? Move() : found->second;
}

void ListedMoves::Ask(const AdminClient& client) {
  has_asked_ = true;
  // On a connection of its own: a broker that does not know the request ends that.
  const auto own =
      AdminClient::Connect(client.access().At(client.server().ToString()), kPatienceMs);
  if (!own.ok()) return;
  for (const auto& [name, move] : ListReassignments(**own).value_or(OngoingMoves()))
    Add(name.first, name.second, {move.adding, move.removing});
}

}  // namespace quorate
