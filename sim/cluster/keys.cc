// Clients of a compacted topic, and what its readers end with. Part of Simulation (simulation.h).
#include <string>

#include "sim/cluster/simulation.h"

namespace quorate::sim {
namespace {

constexpr int32_t kFirstWriter = 100;  // number among the producers

}  // namespace

void Simulation::StartKeyWriters() {
  if (scenario_.key_writers == 0) return;
  ProducerOptions options = scenario_.producer;
  options.keyed = true;
  for (int i = 0; i < scenario_.key_writers; ++i) {
    StartProducer("key-writer" + std::to_string(i), kFirstWriter + i, PartitionsOf(KeysTopic()),
                  options);
  }
  const std::string name = "key-reader";
  readers_.push_back(StartConsumer(name, PartitionsOf(KeysTopic()), KeyReaderOptions(name)));
}

void Simulation::AuditKeys() {
  if (scenario_.key_writers == 0) return;
  const std::string name = "final-key-reader";
  readers_.push_back(StartConsumer(name, PartitionsOf(KeysTopic()), KeyReaderOptions(name)));
  const bool all_read = RunUntil([this] { return readers_.back()->IsAtEnd(); }, kReadPatience);
  if (all_read) return last_values_.Finish(name);
  if (verdict_.ok()) verdict_.Add("last-value", "a consumer of a compacted topic never ends");
}

}  // namespace quorate::sim
