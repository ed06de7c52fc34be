// sim/clients/topic_returner.h
//
// TopicReturner: a client that deletes topics others work with, and brings them back. Whatever
// requests are lost or late, a topic that it deleted is there again in the end, with all that was
// acknowledged: the checkers of these clients see to the rest.
#pragma once

#include <string>

#include "base/clock.h"
#include "checking/sim_client.h"

namespace quorate::sim {

class TopicReturner {
 public:
  explicit TopicReturner(SimClient& client) : client_(client) {}

  // Deletes `topic` in a moment, when what others had sent before is done, and asks for it again
  // after about `away`. REQUIRES: !busy().
  void Begin(const std::string& topic, Micros away);
  // A topic may be gone, or go yet.
  bool busy() const { return busy_; }
  int returned() const { return returned_; }

 private:
  void Delete(Micros away);
  void Restore();
  void RestoreLater(Micros pause);

  SimClient& client_;
  std::string topic_;
  bool busy_ = false;
  int returned_ = 0;
  MonoTime certain_;  // no deletion that was sent can still take effect
};

}  // namespace quorate::sim
