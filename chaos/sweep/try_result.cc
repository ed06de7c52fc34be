#include "chaos/sweep/try_result.h"

#include <nlohmann/json.hpp>

#include "absl/status/status.h"
#include "base/json_parse.h"

namespace quorate::chaos {

using nlohmann::json;

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Moment, names, api, client, answered, round, at_us, leader_only,
                                   origin, service)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(TryResult, struck, verdict, not_judged, skipped, story, said,
                                   moments, mismatch, counts)

std::string Encode(const TryResult& result) {
  return json::array({result, result.start.count(), result.slowest.count()})
      .dump(-1, ' ', false, json::error_handler_t::replace);
}

absl::StatusOr<TryResult> DecodeTryResult(const std::string& text) {
  // A fork of this process wrote it, so it has the right fields if it is whole.
  const json parsed = ParseJson(text);
  if (!parsed.is_array()) return absl::DataLossError("the result of a try is not JSON");
  TryResult result = parsed[0];
  result.start = Micros(parsed[1].get<int64_t>());
  result.slowest = Micros(parsed[2].get<int64_t>());
  return result;
}

}  // namespace quorate::chaos
