// sim/clients/topic_renewer.h
//
// TopicRenewer: a client that deletes a topic while a producer writes to it, and makes it anew at
// once, as producers do by themselves. Mostly it deletes the oldest records first, so that the old
// topic leaves offsets behind that would harm the new one.
#pragma once

#include <cstdint>
#include <utility>

#include "base/clock.h"
#include "base/uuid.h"
#include "checking/sim_client.h"
#include "checking/topic_maker.h"

namespace quorate::sim {

class TopicRenewer {
 public:
  TopicRenewer(SimClient& client, TopicPlan plan) : client_(client), plan_(std::move(plan)) {}

  void Start() { RenewLater(); }
  void Stop();
  // It was stopped, and the topic is there to stay, with all its records.
  bool done() const { return done_; }
  int renewed() const { return renewed_; }
  // The id of a topic that it has created, and that no DeleteRecords can have reached; else zero.
  const Uuid& untrimmed_id() const { return untrimmed_id_; }

 private:
  void RenewLater();
  // Trims the partitions from this one on, and then deletes the topic.
  void Trim(int32_t partition);
  void Delete();
  void Make();

  SimClient& client_;
  const TopicPlan plan_;
  bool stopped_ = false;
  bool done_ = false;
  int renewed_ = 0;
  MonoTime certain_;  // no request that was sent can still take the topic away
  bool may_be_trimmed_ = false;
  MonoTime no_trim_after_;  // a DeleteRecords without a response can arrive until then
  Uuid untrimmed_id_;
};

}  // namespace quorate::sim
