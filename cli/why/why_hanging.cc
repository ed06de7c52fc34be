// quorate why: transactions that stay open because their coordinator has lost them.
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "cli/transaction/hanging_transactions.h"
#include "cli/why/why.h"
#include "metadata/internal_topics.h"
#include "metadata/partition_recovery.h"

namespace quorate {
namespace {

bool MayHaveLostTransactions(const MetadataImage& image) {
  const TopicImage* const topic = image.FindTopicByName(kTransactionTopic);
  bool may_have = RescuesBefore(image.index()) > 0;
  if (topic == nullptr) return may_have;
  for (const auto& [index, state] : topic->partitions) {
    may_have |= FirstCompleteEpoch(state) > LeaderEpoch(0);
  }
  return may_have;
}

}  // namespace

WhyFindings WhyHangingTransactions(BrokerClients& clients, const MetadataImage& image,
                                   const std::string& subject, std::vector<std::string>* missing) {
  // A coordinator that is offline may know the transactions.
  if (!MayHaveLostTransactions(image) || !AreCoordinatorsOnline(image)) return {};
  const std::string topic = subject.substr(0, subject.find('/'));
  const auto hanging = FindHangingTransactions(clients, image, topic);
  if (!hanging.ok()) {
    missing->push_back("open transactions: " + std::string(hanging.status().message()));
    return {};
  }
  WhyFindings findings;
  for (const HangingTransaction& one : *hanging) {
    const std::string name = absl::StrFormat("%s/%d", one.topic, one.partition);
    if (subject != topic && subject != name) continue;
    findings.push_back(
        {.kind = "transaction-hanging",
         .what = absl::StrFormat("read_committed consumers of %s wait at offset %d, where a "
                                 "transaction of producer %d is open",
                                 name, one.start_offset, one.producer_id),
         .because = "no coordinator lists it: an unclean election or a rescue has lost it, unless "
                    "an ACL hides its transactional id from you",
         .next = absl::StrFormat(
             "quorate transaction abort-hanging --topic %s --partition %d --start-offset %d",
             one.topic, one.partition, one.start_offset)});
  }
  return findings;
}

}  // namespace quorate
