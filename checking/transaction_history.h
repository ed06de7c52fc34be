#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <string>

namespace quorate::sim {

// Names a transaction: the client and how many it began before.
struct TransactionName {
  int32_t client = 0;
  int64_t number = 0;
  auto operator<=>(const TransactionName&) const = default;
  std::string ToString() const {
    return "transaction " + std::to_string(number) + " of client " + std::to_string(client);
  }
};

// What clients with transactions did; told to the checkers as it happens.
class TransactionHistory {
 public:
  virtual ~TransactionHistory() = default;
  // It is to have one record in each of `partitions` partitions.
  virtual void OnBegin(const TransactionName& name, size_t partitions) = 0;
  virtual void OnCommitted(const TransactionName& name) = 0;
  // No commit of it was ever asked for, or each such request was refused.
  virtual void OnAborted(const TransactionName& name) = 0;
};

}  // namespace quorate::sim
