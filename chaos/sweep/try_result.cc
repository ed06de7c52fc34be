#include "chaos/sweep/try_result.h"

#include <cstdint>
#include <nlohmann/json.hpp>

#include "absl/status/status.h"

namespace quorate::chaos {

using nlohmann::json;

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Moment, names, api, client, answered, round)

std::string Encode(const TryResult& result) {
  return json{{"struck", result.struck},
              {"verdict", result.verdict},
              {"not_judged", result.not_judged},
              {"story", result.story},
              {"said", result.said},
              {"moments", result.moments},
              {"start", result.start.count()},
              {"slowest", result.slowest.count()}}
      .dump(-1, ' ', false, json::error_handler_t::replace);
}

absl::StatusOr<TryResult> DecodeTryResult(const std::string& text) {
  TryResult result;
  try {
    const json parsed = json::parse(text);
    parsed.at("struck").get_to(result.struck);
    parsed.at("verdict").get_to(result.verdict);
    parsed.at("not_judged").get_to(result.not_judged);
    parsed.at("story").get_to(result.story);
    parsed.at("said").get_to(result.said);
    parsed.at("moments").get_to(result.moments);
    result.start = Micros(parsed.at("start").get<int64_t>());
    result.slowest = Micros(parsed.at("slowest").get<int64_t>());
  } catch (const json::exception& error) {
    return absl::DataLossError(error.what());
  }
  return result;
}

}  // namespace quorate::chaos
