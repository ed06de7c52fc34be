// DescribeTransactions (65): the transactions of the given ids.
#include "proto/kafka/messages/describe_transactions.h"

#include <string>

#include "broker/handlers/serve.h"
#include "broker/txn/transaction_coordinator.h"
#include "proto/kafka/error.h"
#include "proto/kafka/topic_entry.h"

namespace quorate {
namespace {

using kafka::DescribeTransactionsRequest;
using kafka::DescribeTransactionsResponse;
using kafka::KafkaError;

void DescribeTransactions(const RequestContext&, const DescribeTransactionsRequest& request,
                          Reply<DescribeTransactionsResponse> reply,
                          TransactionCoordinator* transactions) {
  DescribeTransactionsResponse response;
  Access& access = reply.access();
  access.AsksForEach(request.transactional_ids);
  for (const std::string& id : request.transactional_ids) {
    auto& out = response.transaction_states.emplace_back();
    out.transactional_id = id;
    if (!access.AllowsTransaction(AclOperation::kDescribe, id)) {
      out.error_code = Code(KafkaError::kTransactionalIdAuthorizationFailed);
      continue;
    }
    const auto [error, transaction] = transactions->Describe(id);
    out.error_code = Code(id.empty() ? KafkaError::kInvalidRequest : error);
    if (out.error_code != 0) continue;
    out.transaction_state = ToString(transaction.state);
    out.transaction_timeout_ms = transaction.timeout_ms;
    out.transaction_start_time_ms = transaction.start_time;
    out.producer_id = transaction.producer_id.value();
    out.producer_epoch = transaction.epoch.value();
    for (const TransactionPartition& partition : transaction.partitions) {
      if (!access.Shows(AclOperation::kDescribe, ResourceType::kTopic, partition.topic)) continue;
      kafka::TopicEntry(out.topics, partition.topic).partitions.push_back(partition.partition);
    }
  }
  reply.Send(response);
}

}  // namespace

void ServeDescribeTransactions(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, DescribeTransactions);
}

}  // namespace quorate
