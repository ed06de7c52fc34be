// chaos/verify/probe_history.h
#pragma once

#include <cstdint>
#include <string>

#include "checking/history.h"

namespace quorate::verify {

// Ignores all that the checking clients report. A cluster in maintenance may return any error, so a
// probe accuses it only by what is stored at the end, and overrides what its ledger needs for that.
class ProbeHistory : public sim::History {
 public:
  using Name = sim::PartitionName;

  void OnSend(const Name&, const sim::RecordName&) override {}
  void OnAck(const Name&, const sim::RecordName&, int64_t) override {}
  void OnRead(const std::string&, bool, const Name&, int64_t, const sim::RecordName&) override {}
  void OnOutrage(const std::string&, const std::string&, const sim::Subject&) override {}
  bool Leads(const Name&, int32_t) const override { return false; }
  void OnCommittedUpTo(const Name&, int32_t, int64_t) override {}
  int64_t LatestFloor(const Name&, int32_t) const override { return -1; }
  void OnLatest(const Name&, int32_t, int64_t, int64_t) override {}
  void OnProducerId(int64_t) override {}
};

}  // namespace quorate::verify
