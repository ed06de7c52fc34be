#include "admin/manual_placement.h"

#include "admin/topics.h"
#include "proto/kafka/messages/create_partitions.h"
#include "proto/kafka/messages/unregister_broker.h"
#include "proto/kafka/messages/unregister_controller.h"

namespace quorate {

absl::Status AddAssignedPartitions(BrokerChannel& broker, const std::string& topic,
                                   const std::vector<std::vector<int32_t>>& replicas,
                                   bool dry_run) {
  Q_ASSIGN_OR_RETURN(const TopicMetadata existing, MetadataOfTopic(broker, topic));
  kafka::CreatePartitionsRequest request;
  request.validate_only = dry_run;
  auto& grown = request.topics.emplace_back();
  grown.name = topic;
  grown.count = static_cast<int32_t>(replicas.size());
  auto& added = grown.assignments.emplace();
  for (size_t i = existing.partitions.size(); i < replicas.size(); ++i)
    added.push_back({replicas[i]});
  Q_ASSIGN_OR_RETURN(const auto response, broker.Send(request));
  return CheckEach(response.results);
}

absl::Status RequestUnregistration(BrokerChannel& any, int32_t broker) {
  kafka::UnregisterBrokerRequest request;
  request.broker_id = broker;
  return any.Send(request).status();
}

absl::Status RequestControllerUnregistration(BrokerChannel& any, int32_t controller) {
  kafka::UnregisterControllerRequest request;
  request.controller_id = controller;
  return any.Send(request).status();
}

}  // namespace quorate
