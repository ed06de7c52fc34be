#include "sim/clients/user_connections.h"

namespace quorate::sim {
namespace {

constexpr int64_t kPauseLow = 100'000;  // between two logins
constexpr int64_t kConnectionPauseHigh = 1'000'000;

}  // namespace

bool UserConnections::IsLoggedIn(int32_t broker) {
  Lane& lane = lanes_[broker];
  if (lane.state != State::kOut && !lane.peer->broken()) return lane.state == State::kIn;
  if (client_.loop().Now() >= lane.next_attempt) LogIn(broker, lane);
  return false;
}

void UserConnections::LogIn(int32_t broker, Lane& lane) {
  Random& random = client_.random();
  lane.next_attempt =
      client_.loop().Now() + Micros(random.Between(kPauseLow, kConnectionPauseHigh));
  lane.state = State::kLoggingIn;
  lane.password = password_;
  lane.since = history_.AppliedBy(broker);
  // The old connection may be in the middle of telling that it broke.
  client_.loop().Post([old = std::shared_ptr<KafkaPeer>(std::move(lane.peer))] {});
  lane.peer = std::make_unique<KafkaPeer>(&client_.loop(), &client_.network(),
                                          user_.brokers.at(broker), client_.name(), Micros(0));
  const auto sasl = std::make_shared<SaslExchange>(
      "SCRAM-SHA-256", ScramClient::WithSaltedPassword(ScramMechanism::kSha256, user_.name,
                                                       user_.salted_passwords[lane.password],
                                                       std::to_string(random.Next())));
  const auto handle = [this, broker, sasl](const auto& response) {
    if (!response.ok()) return;
    if (!sasl->Handle(*response).ok()) return EndLogin(broker, /*passed=*/false);
    SendToken(broker, sasl);
  };
  lane.peer->Call(1, sasl->Handshake(), kTimeout, handle);
}

void UserConnections::SendToken(int32_t broker, const std::shared_ptr<SaslExchange>& sasl) {
  const auto handle = [this, broker, sasl](const auto& response) {
    if (!response.ok()) return;
    if (!sasl->Handle(*response).ok()) return EndLogin(broker, /*passed=*/false);
    if (!sasl->done()) return SendToken(broker, sasl);
    // A broker's clock may be slow.
    const Millis lifetime(response->session_lifetime_ms * 11 / 10);
    lanes_[broker].surely_over = client_.loop().Now() + lifetime;
    EndLogin(broker, /*passed=*/true);
  };
  lanes_[broker].peer->Call(2, sasl->NextRequest(), kTimeout, handle);
}

void UserConnections::EndLogin(int32_t broker, bool passed) {
  Lane& lane = lanes_[broker];
  lane.state = passed ? State::kIn : State::kOut;
  history_.OnLogin(broker, user_.name, user_.salted_passwords[lane.password], lane.since, passed);
  if (!passed) password_ = (lane.password + 1) % user_.salted_passwords.size();
}

}  // namespace quorate::sim
