#include "chaos/answer_addresses.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "proto/kafka/header.h"
#include "proto/kafka/messages/api_versions.h"
#include "proto/kafka/messages/describe_cluster.h"
#include "proto/kafka/messages/fetch.h"
#include "proto/kafka/messages/find_coordinator.h"
#include "proto/kafka/messages/metadata.h"
#include "proto/kafka/messages/produce.h"
#include "proto/kafka/messages/share_acknowledge.h"
#include "proto/kafka/messages/share_fetch.h"

namespace quorate::chaos {
namespace {

using kafka::ApiKey;

}  // namespace

template <typename Node>
absl::Status AnswerAddresses::Replace(int32_t broker, Node* node) {
  if (node->host.empty() || node->port <= 0) return absl::OkStatus();  // none is known
  Q_ASSIGN_OR_RETURN(const Endpoint door, door_of_(broker, {node->host, node->port}));
  node->host = door.host;
  node->port = door.port;
  return absl::OkStatus();
}

// `edit` returns whether it changed the answer.
template <typename Response, typename Edit>
absl::StatusOr<SharedBytes> AnswerAddresses::Edited(int16_t version, const SharedBytes& frame,
                                                    Edit edit) {
  constexpr auto kApi = static_cast<ApiKey>(Response::kApiKey);
  kafka::Reader in(frame);
  const absl::StatusOr<int32_t> correlation = DecodeResponseHeader(in, kApi, version);
  absl::StatusOr<Response> response = kafka::DecodeMessage<Response>(in, version);
  if (!correlation.ok() || !response.ok()) {
    return absl::DataLossError(absl::StrFormat("malformed response to %s: %s", Response::kName,
                                               std::string(response.status().message())));
  }
  Q_ASSIGN_OR_RETURN(const bool changed, edit(&*response));
  if (!changed) return frame;
  kafka::Writer out;
  EncodeResponseHeader(out, kApi, version, *correlation);
  response->Encode(out, version);
  return SharedBytes::FromString(out.ToString());
}

absl::StatusOr<SharedBytes> AnswerAddresses::Pass(ApiKey api, int16_t version,
                                                  const SharedBytes& frame,
                                                  const std::string& coordinator_key) {
  const auto replace_all = [this](auto* nodes) -> absl::StatusOr<bool> {
    for (auto& node : *nodes) Q_RETURN_IF_ERROR(Replace(node.node_id, &node));
    return !nodes->empty();
  };
  switch (api) {
    case ApiKey::kProduce:
      return Edited<kafka::ProduceResponse>(
          version, frame, [&](auto* response) { return replace_all(&response->node_endpoints); });
    case ApiKey::kFetch:
      return Edited<kafka::FetchResponse>(
          version, frame, [&](auto* response) { return replace_all(&response->node_endpoints); });
    case ApiKey::kShareFetch:
      return Edited<kafka::ShareFetchResponse>(
          version, frame, [&](auto* response) { return replace_all(&response->node_endpoints); });
    case ApiKey::kShareAcknowledge:
      return Edited<kafka::ShareAcknowledgeResponse>(
          version, frame, [&](auto* response) { return replace_all(&response->node_endpoints); });
    case ApiKey::kMetadata:
      return Edited<kafka::MetadataResponse>(version, frame, [&](auto* response) {
        for (const auto& topic : response->topics) {
          // A topic that is not there has no id.
          if (topic.name.has_value() && !topic.topic_id.is_zero()) {
            topic_names_[topic.topic_id.ToBytes()] = *topic.name;
          }
        }
        lingering_.Pass(clock_.Now(), response);
        return replace_all(&response->brokers);
      });
    case ApiKey::kFindCoordinator:
      return Edited<kafka::FindCoordinatorResponse>(
          version, frame, [&](auto* response) -> absl::StatusOr<bool> {
            lingering_.Pass(clock_.Now(), coordinator_key, response);
            if (version < 4) Q_RETURN_IF_ERROR(Replace(response->node_id, response));
            Q_RETURN_IF_ERROR(replace_all(&response->coordinators).status());
            return true;
          });
    case ApiKey::kDescribeCluster:
      return Edited<kafka::DescribeClusterResponse>(
          version, frame, [&](auto* response) -> absl::StatusOr<bool> {
            for (auto& broker : response->brokers) {
              Q_RETURN_IF_ERROR(Replace(broker.broker_id, &broker));
            }
            return true;
          });
    case ApiKey::kApiVersions: {
      // Versions that this proxy cannot read are not offered: addresses could stand there.
      auto changed = Edited<kafka::ApiVersionsResponse>(
          version, frame, [](auto* response) -> absl::StatusOr<bool> {
            for (auto& offered : response->api_keys) {
              const kafka::ApiVersionRange* const known = kafka::FindApi(offered.api_key);
              if (known == nullptr) continue;
              offered.max_version = std::min(offered.max_version, known->max_version);
            }
            return true;
          });
      // To a version that it does not have a broker answers in another one.
      return changed.ok() ? changed : frame;
    }
    default:
      return frame;
  }
}

}  // namespace quorate::chaos
