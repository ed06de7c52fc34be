#include "chaos/sweep/try_result.h"

#include <cstdint>
#include <nlohmann/json.hpp>

#include "absl/status/status.h"
#include "base/json_fields.h"
#include "base/json_parse.h"

namespace quorate::chaos {

using nlohmann::json;

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Moment, names, api, client, answered, round, at_us, leader_only,
                                   origin, service)

std::string Encode(const TryResult& result) {
  json counts = json::array();
  for (const auto& [sink, of_inputs] : result.counts)
    counts.push_back({{"sink", sink}, {"counts", of_inputs}});
  return json{{"struck", result.struck},
              {"verdict", result.verdict},
              {"not_judged", result.not_judged},
              {"skipped", result.skipped},
              {"story", result.story},
              {"said", result.said},
              {"moments", result.moments},
              {"mismatch", result.mismatch},
              {"counts", counts},
              {"start", result.start.count()},
              {"slowest", result.slowest.count()}}
      .dump(-1, ' ', false, json::error_handler_t::replace);
}

absl::StatusOr<TryResult> DecodeTryResult(const std::string& text) {
  TryResult result;
  const json parsed = ParseJson(text);
  JsonFields fields(parsed);
  fields.Read("struck", &result.struck);
  fields.Read("verdict", &result.verdict);
  fields.Read("not_judged", &result.not_judged);
  fields.Read("skipped", &result.skipped);
  fields.Read("story", &result.story);
  fields.Read("said", &result.said);
  fields.ReadEach("moments", [&result](auto& one) {
    Moment& moment = result.moments.emplace_back();
    one.Read("names", &moment.names);
    one.Read("api", &moment.api);
    one.Read("client", &moment.client);
    one.Read("answered", &moment.answered);
    one.Read("round", &moment.round);
    one.Read("at_us", &moment.at_us);
    one.Read("leader_only", &moment.leader_only);
    one.Read("origin", &moment.origin);
    one.Read("service", &moment.service);
  });
  fields.Read("mismatch", &result.mismatch);
  fields.ReadEach("counts", [&result](auto& one) {
    std::string sink;
    one.Read("sink", &sink);
    one.Read("counts", &result.counts[sink]);
  });
  int64_t start_us = 0;
  int64_t slowest_us = 0;
  fields.Read("start", &start_us);
  fields.Read("slowest", &slowest_us);
  if (!fields.ok()) return absl::DataLossError(fields.error());
  result.start = Micros(start_us);
  result.slowest = Micros(slowest_us);
  return result;
}

}  // namespace quorate::chaos
