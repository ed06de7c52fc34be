#include "client/assignment.h"

#include "proto/kafka/reader.h"

namespace quorate::kafka {

std::vector<std::pair<std::string, int32_t>> ParseAssignment(const SharedBytes& bytes) {
  std::vector<std::pair<std::string, int32_t>> partitions;
  Reader in(bytes);
  in.Int16();  // version
  for (int64_t topics = in.Count(false, 6, false); topics > 0 && in.ok(); --topics) {
    const std::string topic = in.String(false);
    std::vector<int32_t> numbers;
    in.Array(numbers, false);
    for (int32_t number : numbers) partitions.emplace_back(topic, number);
  }
  if (!in.ok()) partitions.clear();
  return partitions;
}

std::optional<std::vector<std::string>> ParseSubscription(const SharedBytes& bytes) {
  std::vector<std::string> topics;
  Reader in(bytes);
  in.Int16();  // version
  for (int64_t left = in.Count(false, 2, false); left > 0 && in.ok(); --left) {
    topics.push_back(in.String(false));
  }
  if (!in.ok()) return std::nullopt;
  return topics;
}

}  // namespace quorate::kafka
