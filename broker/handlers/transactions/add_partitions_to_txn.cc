// AddPartitionsToTxn (24): which partitions a transaction writes to. Clients tell it up to version
// 3; from version 4 on brokers ask or tell for them (TransactionGate).
#include "proto/kafka/messages/add_partitions_to_txn.h"

#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/control/image_view.h"
#include "broker/handlers/for_version.h"
#include "broker/handlers/serve.h"
#include "broker/handlers/topics/topic_rules.h"
#include "broker/txn/transaction_coordinator.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::AddPartitionsToTxnRequest;
using kafka::AddPartitionsToTxnResponse;
using kafka::KafkaError;
using Topics = std::vector<AddPartitionsToTxnRequest::AddPartitionsToTxnTopic>;
using TopicResults = std::vector<AddPartitionsToTxnResponse::AddPartitionsToTxnTopicResult>;

constexpr int16_t kBrokerVersion = 4;
constexpr int16_t kAddPartitionsFencedVersion = 2;

// Topics that a client may not write to.
using Forbidden = std::set<std::string>;

// Those among `topics`. As in Kafka, clients have no right to internal ones.
Forbidden ForbiddenOf(const Topics& topics, Access& access) {
  Forbidden forbidden;
  if (access.IsOpen()) return forbidden;
  for (const auto& topic : topics) {
    const bool allowed = access.AllowsTopic(AclOperation::kWrite, topic.name);
    if (!allowed || IsInternalTopic(topic.name)) forbidden.insert(topic.name);
  }
  return forbidden;
}

// Why the partition can be in no transaction; kNone if it can.
KafkaError CheckTarget(const MetadataImage& image, const Forbidden& forbidden,
                       const TransactionPartition& target, bool from_broker) {
  if (forbidden.contains(target.topic)) return KafkaError::kTopicAuthorizationFailed;
  const TopicImage* const topic = image.FindTopicByName(target.topic);
  if (topic == nullptr || topic->FindPartition(PartitionIndex(target.partition)) == nullptr) {
    return KafkaError::kUnknownTopicOrPartition;
  }
  const bool allowed =
      !IsInternalTopic(target.topic) || (from_broker && target.topic == kOffsetsTopic);
  return allowed ? KafkaError::kNone : KafkaError::kInvalidTopicException;
}

// The results of `topics`, each by `error_of`.
template <typename ErrorOf>
TopicResults ResultsOf(const Topics& topics, ErrorOf error_of) {
  TopicResults results;
  for (const auto& topic : topics) {
    auto& out = results.emplace_back();
    out.name = topic.name;
    for (const int32_t partition : topic.partitions) {
      auto& result = out.results_by_partition.emplace_back();
      result.partition_index = partition;
      result.partition_error_code = Code(error_of(TransactionPartition{topic.name, partition}));
    }
  }
  return results;
}

// Adds all of `topics`, or none if one of them cannot be added.
void Add(ImageView* images, TransactionCoordinator* transactions, const std::string& id,
         ProducerName producer, const Topics& topics, const Forbidden& forbidden, bool from_broker,
         absl::AnyInvocable<void(TopicResults)> done) {
  const ImagePtr image = images->image();
  TransactionPartitions partitions;
  bool possible = true;
  for (const auto& topic : topics) {
    for (const int32_t partition : topic.partitions) {
      const auto& target = *partitions.insert({topic.name, partition}).first;
      possible =
          possible && CheckTarget(*image, forbidden, target, from_broker) == KafkaError::kNone;
    }
  }
  if (!possible) {
    return done(ResultsOf(topics, [&](const TransactionPartition& target) {
      const KafkaError error = CheckTarget(*image, forbidden, target, from_broker);
      return error == KafkaError::kNone ? KafkaError::kOperationNotAttempted : error;
    }));
  }
  if (id.empty()) {
    return done(ResultsOf(topics, [](const auto&) { return KafkaError::kInvalidRequest; }));
  }
  transactions->AddPartitions(id, producer, std::move(partitions), from_broker,
                              [topics, done = std::move(done)](KafkaError error) mutable {
                                done(ResultsOf(topics, [error](const auto&) { return error; }));
                              });
}

// Whether the transaction writes to `target`. A partition that is gone is no reason to abort.
KafkaError Verify(TransactionCoordinator* transactions, const MetadataImage& image,
                  const std::string& id, ProducerName producer,
                  const TransactionPartition& target) {
  if (id.empty()) return KafkaError::kInvalidRequest;
  const KafkaError error = transactions->CheckPartition(id, producer, target);
  if (error == KafkaError::kNone) return error;
  const KafkaError gone = CheckTarget(image, {}, target, /*from_broker=*/true);
  return gone == KafkaError::kUnknownTopicOrPartition ? gone : error;
}

// A broker asks about a producer whose transactional id it does not know.
void CheckOpen(TransactionCoordinator* transactions, ProducerId producer, const Topics& topics,
               absl::AnyInvocable<void(TopicResults)> done) {
  TransactionPartitions partitions;
  for (const auto& topic : topics) {
    for (const int32_t partition : topic.partitions) partitions.insert({topic.name, partition});
  }
  transactions->CheckOpen(producer, std::move(partitions),
                          [topics, done = std::move(done)](
                              KafkaError error, const TransactionPartitions& hanging) mutable {
                            done(ResultsOf(topics, [&](const TransactionPartition& target) {
                              return hanging.contains(target) ? KafkaError::kTransactionAbortable
                                                              : error;
                            }));
                          });
}

void AnswerClient(ImageView* images, TransactionCoordinator* transactions, int16_t version,
                  const AddPartitionsToTxnRequest& request,
                  Reply<AddPartitionsToTxnResponse> reply) {
  const std::string& id = request.v3_and_below_transactional_id;
  const Topics& topics = request.v3_and_below_topics;
  if (!reply.access().AllowsTransaction(AclOperation::kWrite, id)) {
    AddPartitionsToTxnResponse refused;
    refused.results_by_topic_v3_and_below = ResultsOf(
        topics, [](const auto&) { return KafkaError::kTransactionalIdAuthorizationFailed; });
    return reply.Send(refused);
  }
  const Forbidden forbidden = ForbiddenOf(topics, reply.access());
  Add(images, transactions, id,
      {ProducerId(request.v3_and_below_producer_id),
       ProducerEpoch(request.v3_and_below_producer_epoch)},
      topics, forbidden, /*from_broker=*/false,
      [version, reply = std::move(reply)](TopicResults results) mutable {
        for (auto& topic : results) {
          for (auto& partition : topic.results_by_partition) {
            partition.partition_error_code =
                Code(ForVersion(kafka::ErrorFromCode(partition.partition_error_code), version,
                                kAddPartitionsFencedVersion));
          }
        }
        AddPartitionsToTxnResponse response;
        response.results_by_topic_v3_and_below = std::move(results);
        reply.Send(response);
      });
}

void AnswerBroker(ImageView* images, TransactionCoordinator* transactions, bool internal,
                  const AddPartitionsToTxnRequest& request,
                  Reply<AddPartitionsToTxnResponse> reply) {
  struct Gather {
    Reply<AddPartitionsToTxnResponse> reply;
    AddPartitionsToTxnResponse response;
    size_t missing;
  };
  if (!reply.access().AllowsCluster(AclOperation::kClusterAction)) {
    return reply.Refuse(KafkaError::kClusterAuthorizationFailed);
  }
  auto gather = std::make_shared<Gather>(Gather{std::move(reply), {}, request.transactions.size()});
  if (request.transactions.empty()) return gather->reply.Send(gather->response);
  gather->response.results_by_transaction.resize(request.transactions.size());
  const ImagePtr image = images->image();
  for (size_t i = 0; i < request.transactions.size(); ++i) {
    const auto& transaction = request.transactions[i];
    gather->response.results_by_transaction[i].transactional_id = transaction.transactional_id;
    auto done = [gather, i](TopicResults results) {
      gather->response.results_by_transaction[i].topic_results = std::move(results);
      if (--gather->missing == 0) gather->reply.Send(gather->response);
    };
    const ProducerName producer{ProducerId(transaction.producer_id),
                                ProducerEpoch(transaction.producer_epoch)};
    if (!transaction.verify_only) {
      Add(images, transactions, transaction.transactional_id, producer, transaction.topics, {},
          /*from_broker=*/true, std::move(done));
      continue;
    }
    if (internal && transaction.transactional_id.empty()) {
      CheckOpen(transactions, producer.id, transaction.topics, std::move(done));
      continue;
    }
    done(ResultsOf(transaction.topics, [&](const TransactionPartition& target) {
      return Verify(transactions, *image, transaction.transactional_id, producer, target);
    }));
  }
}

void AddPartitionsToTxn(const RequestContext& context, const AddPartitionsToTxnRequest& request,
                        Reply<AddPartitionsToTxnResponse> reply, ImageView* images,
                        TransactionCoordinator* transactions) {
  if (context.version() >= kBrokerVersion) {
    return AnswerBroker(images, transactions, context.internal(), request, std::move(reply));
  }
  AnswerClient(images, transactions, context.version(), request, std::move(reply));
}

}  // namespace

void ServeAddPartitionsToTxn(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kBoth, Rights::kAsked, parts, AddPartitionsToTxn);
}

}  // namespace quorate
