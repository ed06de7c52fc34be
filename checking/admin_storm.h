// checking/admin_storm.h
//
// AdminStorm: a client that makes, grows, changes and deletes topics of its own, several requests a
// second, without waiting for how the last one ended. Several of them share one set of names, so
// that they meet. Data topics are left alone.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "checking/history.h"
#include "checking/sim_client.h"

namespace quorate::sim {

struct AdminStormOptions {
  static constexpr char kPrefix[] = "storm-";

  std::string prefix = kPrefix;  // of its topics' names
  int64_t replicas_high = 3;
  bool own_configs = true;  // sets what Quorate's topics alone have, too
};

class AdminStorm {
 public:
  AdminStorm(SimClient& client, AdminStormOptions options, History& history)
      : client_(client), options_(std::move(options)), history_(history) {}

  // Asks for things until `end`.
  void BlowUntil(MonoTime end);
  // Asks for nothing more.
  void Stop() { end_ = MonoTime(); }
  uint64_t answers() const { return answers_; }

 private:
  void Ask();
  void Create(const std::string& topic);
  void Delete(const std::string& topic);
  void Grow(const std::string& topic);
  void Configure(const std::string& topic);
  template <typename Request, typename Results>
  void Send(const char* what, const std::string& topic, int16_t version, const Request& request,
            Results results);

  SimClient& client_;
  const AdminStormOptions options_;
  History& history_;
  MonoTime end_;
  bool asking_ = false;
  uint64_t answers_ = 0;
};

}  // namespace quorate::sim
