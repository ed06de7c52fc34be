// chaos/workload/transactions_part.h
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "chaos/workload/workload_part.h"
#include "checking/consumer.h"
#include "checking/transactor.h"

namespace quorate::sim {

// Clients with transactions, two of them under one transactional id, and who reads what is
// committed. At the end one of these two stops. Something is then still committed under each id,
// and what they did is there as a whole.
class TransactionsPart final : public WorkloadPart {
 public:
  // The topic is theirs alone; their ids are `id` with a number behind it.
  TransactionsPart(LiveClients& clients, const TopicPlan& topic, std::string id);

  std::vector<Phase> Closing() override;

  uint64_t committed() const { return judge_.transactions().committed(); }

 private:
  void Start() override;
  std::string NotBegun() const override;
  std::map<int, uint64_t> CommittedById() const;
  std::string NotCommitting() const;
  std::string NotEnded() const;
  void ReadAll();
  std::string NotRead() const;
  void Judge();

  const std::string id_;
  std::vector<std::unique_ptr<SimTransactor>> transactors_;
  std::unique_ptr<SimConsumer> reader_;
  std::unique_ptr<SimConsumer> final_reader_;
  std::map<int, uint64_t> before_;            // CommittedById when the end began
  std::map<int32_t, int64_t> group_offsets_;  // by client
};

}  // namespace quorate::sim
