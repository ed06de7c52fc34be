// sim/slow/acks_one_writer.h
//
// AcksOneWriter sends a record with acks=1 several times a second, without waiting for earlier
// responses, and remembers where each was acknowledged.
//
// Thread-compatible: owned by its client's process.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "base/ids.h"
#include "checking/sim_client.h"

namespace quorate::sim {

// Of the only partition of AcksOneTopic.
class AcksOneWriter {
 public:
  struct Acknowledged {
    std::string value;  // no other record contains it
    Offset offset;
    MonoTime sent;
  };

  // `client` outlives it.
  explicit AcksOneWriter(SimClient* client) : client_(*client) {}

  // On the client's loop.
  void Start();
  // While paused it sends nothing.
  void Pause(bool paused) { paused_ = paused; }
  // Every request has its response, or has failed.
  bool is_idle() const { return outstanding_ == 0; }
  size_t acknowledged() const { return acknowledged_.size(); }
  // Those since the last call.
  std::vector<Acknowledged> TakeAcknowledged() { return std::exchange(acknowledged_, {}); }

 private:
  void MaybeSend();

  SimClient& client_;
  bool paused_ = true;
  int outstanding_ = 0;
  int64_t sent_ = 0;
  std::vector<Acknowledged> acknowledged_;
};

}  // namespace quorate::sim
