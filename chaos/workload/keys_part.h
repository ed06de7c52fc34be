// chaos/workload/keys_part.h
#pragma once

#include <memory>
#include <vector>

#include "chaos/workload/workload_part.h"
#include "checking/consumer.h"
#include "checking/producer.h"

namespace quorate::sim {

// A compacted topic: who writes to a few keys again and again, and who reads along. At the end a
// fresh reader has the last value of each.
class KeysPart final : public WorkloadPart {
 public:
  using WorkloadPart::WorkloadPart;

  std::vector<Phase> Closing() override;

 private:
  void Start() override;
  std::string NotBegun() const override;
  void Judge();

  std::unique_ptr<SimProducer> writer_;
  std::unique_ptr<SimConsumer> reader_;
  std::unique_ptr<SimConsumer> final_reader_;
};

}  // namespace quorate::sim
