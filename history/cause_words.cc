#include "history/cause_words.h"

#include <algorithm>
#include <string_view>

namespace quorate {
namespace {

// The reasons of these requests only name what they changed.
constexpr std::string_view kSelfExplanatoryApis[] = {"AlterClientQuotas",
                                                     "AlterConfigs",
                                                     "AlterUserScramCredentials",
                                                     "CreateAcls",
                                                     "CreatePartitions",
                                                     "DeleteAcls",
                                                     "DeleteTopics",
                                                     "IncrementalAlterConfigs",
                                                     "RestoreTopics",
                                                     "UpdateFeatures"};

}  // namespace

std::string RequesterOf(const Cause& cause) {
  const bool is_anonymous = cause.principal.empty() || cause.principal == "User:ANONYMOUS";
  return is_anonymous && !cause.client_id.empty() ? cause.client_id : cause.principal;
}

std::string ReasonOf(const Cause& cause) {
  if (cause.reason.empty() || std::ranges::count(kSelfExplanatoryApis, cause.trigger) > 0)
    return cause.trigger;
  if (cause.client_id.empty() || cause.trigger.empty()) return cause.reason;
  return cause.trigger + ": " + cause.reason;
}

}  // namespace quorate
