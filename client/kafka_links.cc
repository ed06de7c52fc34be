#include "client/kafka_links.h"

#include <algorithm>

#include "base/event_loop.h"

namespace quorate {

int64_t KafkaLinks::Open(NodeId broker) {
  Link& link = links_[broker];
  if (link.connection != nullptr && link.connection->failure().ok()) return link.number;
  const bool timed_out =
      link.connection != nullptr && absl::IsDeadlineExceeded(link.connection->failure());
  link.stretch = timed_out ? std::min(2 * link.stretch, max_stretch_) : 1;
  // It may just be telling who waited, of whom one called this.
  if (link.connection != nullptr) loop_->Post([ended = std::move(link.connection)] {});
  const int64_t number = link.number = ++last_number_;
  KafkaClientConnection::Options options = options_;
  options.patience *= link.stretch;
  link.connection = std::make_unique<KafkaClientConnection>(loop_, std::move(options));
  if (greet_) greet_(broker, *link.connection);
  auto connected =
      guard_.Wrap([this, broker, number](absl::StatusOr<std::unique_ptr<Connection>> stream) {
        OnConnected(broker, number, std::move(stream));
      });
  const absl::StatusOr<Endpoint> address = address_of_(broker);
  if (address.ok()) {
    network_->Connect(*address, kConnectTimeout * link.stretch, std::move(connected));
  } else {
    loop_->Post(
        [connected = std::move(connected), why = address.status()]() mutable { connected(why); });
  }
  return number;
}

void KafkaLinks::OnConnected(NodeId broker, int64_t number,
                             absl::StatusOr<std::unique_ptr<Connection>> stream) {
  const auto link = links_.find(broker);
  if (link == links_.end() || link->second.number != number) return;
  if (stream.ok()) {
    link->second.connection->Start(*std::move(stream));
  } else {
    link->second.connection->Fail(stream.status());
  }
}

}  // namespace quorate
