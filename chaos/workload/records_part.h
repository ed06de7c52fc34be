// chaos/workload/records_part.h
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/guard.h"
#include "chaos/workload/workload_part.h"
#include "checking/consumer.h"
#include "checking/producer.h"

namespace quorate::sim {

// Idempotent producers and those who read along, one of them again and again from the start. At the
// end a fresh consumer reads everything.
class RecordsPart final : public WorkloadPart {
 public:
  using WorkloadPart::WorkloadPart;

  std::vector<Phase> Closing() override;

  uint64_t written() const;  // records that were acknowledged
  uint64_t read() const;     // by all consumers together

 private:
  void Start() override;
  std::string NotBegun() const override;
  void RewindLater();
  std::string NotAcknowledged() const;
  void ReadAll();
  std::string NotRead() const;
  void Judge();

  std::vector<std::unique_ptr<SimProducer>> producers_;
  std::vector<std::unique_ptr<SimConsumer>> consumers_;
  std::unique_ptr<SimConsumer> final_reader_;
  Guard guard_;
};

}  // namespace quorate::sim
