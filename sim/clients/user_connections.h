// sim/clients/user_connections.h
//
// UserConnections: a user's connections to the brokers, one to each. The user logs in by SCRAM,
// with one of several passwords: somebody else changes which of them is right, and now and then
// takes the user away.
//
//   Call --> not logged in: false, and a login begins
//        --> logged in: the request goes out
//
// Owned by its client's process; callbacks come on its loop.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/event_loop.h"
#include "base/network.h"
#include "checking/kafka_peer.h"
#include "checking/sim_client.h"
#include "client/sasl_exchange.h"
#include "proto/kafka/response_to.h"
#include "sim/clients/rights_history.h"

namespace quorate::sim {

struct UserPlan {
  std::string name;
  // As clients send them when they set a password; their hashing alone is not simulated.
  std::vector<std::string> salted_passwords;
  std::map<int32_t, Endpoint> brokers;  // by node: where users log in
  std::string subnet = {};              // "10.0.1.": the user's address ends with 1

  std::string principal() const { return "User:" + name; }
};

class UserConnections {
 public:
  UserConnections(SimClient& client, const UserPlan& user, RightsHistory& history)
      : client_(client), user_(user), history_(history) {}

  // Sends `request` to `broker`. `done` also gets what the broker had applied before that, at
  // least. Returns false if the user is not logged in there: then `done` is not called, and the
  // caller tries again later.
  template <typename Request>
  bool Call(int32_t broker, int16_t version, const Request& request,
            std::function<void(const absl::StatusOr<kafka::ResponseTo<Request>>&, int64_t)> done) {
    if (!IsLoggedIn(broker)) return false;
    const int64_t since = history_.AppliedBy(broker);
    const bool late = client_.loop().Now() > lanes_[broker].surely_over;
    lanes_[broker].peer->Call<Request>(
        version, request, kTimeout,
        [this, broker, late, since,
         done = std::move(done)](const absl::StatusOr<kafka::ResponseTo<Request>>& response) {
          if (late && response.ok()) history_.OnLateAnswer(broker, user_.name);
          done(response, since);
        });
    return true;
  }

 private:
  static constexpr Micros kTimeout = std::chrono::seconds(5);

  enum class State { kOut, kLoggingIn, kIn };
  struct Lane {
    State state = State::kOut;
    std::unique_ptr<KafkaPeer> peer;  // null before the first login
    size_t password = 0;              // of the login
    int64_t since = 0;                // what the broker had applied when the login began, at least
    MonoTime surely_over;             // the session, whatever the broker's clock does
    MonoTime next_attempt;            // to log in
  };

  bool IsLoggedIn(int32_t broker);
  void LogIn(int32_t broker, Lane& lane);
  // Continues `sasl` until it succeeds or fails.
  void SendToken(int32_t broker, const std::shared_ptr<SaslExchange>& sasl);
  void EndLogin(int32_t broker, bool passed);

  SimClient& client_;
  const UserPlan user_;
  RightsHistory& history_;
  std::map<int32_t, Lane> lanes_;
  size_t password_ = 0;  // the one that the user takes for the right one
};

}  // namespace quorate::sim
