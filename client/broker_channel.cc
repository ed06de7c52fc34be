#include "client/broker_channel.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/status_macros.h"
#include "proto/kafka/messages/api_versions.h"

namespace quorate {
namespace {

// The APIs whose highest version has risen since a release, with the one that all releases serve.
constexpr std::array<std::pair<kafka::ApiKey, int16_t>, 3> kVersionsOfAllReleases = {
    {{kafka::ApiKey::kApiVersions, 4},
     {kafka::ApiKey::kDeleteGroups, 2},
     {kafka::ApiKey::kTxnOffsetCommit, 5}}};

}  // namespace

absl::Status BrokerChannel::Negotiate(kafka::ApiKey api, int timeout_ms, int16_t* version) {
  const auto is_exceeded = [&](const auto& row) {
    return row.first == api && *version > row.second;
  };
  if (std::ranges::none_of(kVersionsOfAllReleases, is_exceeded)) return absl::OkStatus();
  const kafka::ApiVersionsRequest request;
  absl::StatusOr<kafka::ApiVersionsResponse> served;
  const auto encode = [&](kafka::Writer& out) { request.Encode(out, 0); };
  const auto decode = [&](kafka::Reader& in) {
    served = kafka::DecodeMessage<kafka::ApiVersionsResponse>(in, 0);
    return served.ok() ? absl::OkStatus() : absl::DataLossError(served.status().message());
  };
  Q_RETURN_IF_ERROR(Run({kafka::ApiKey::kApiVersions, 0, timeout_ms, encode, decode}));
  for (const auto& range : served->api_keys) {
    if (kafka::ApiKey{range.api_key} == api && kafka::ApiFor(api).Decodes(range.max_version))
      *version = std::min(*version, range.max_version);
  }
  return absl::OkStatus();
}

}  // namespace quorate
