#include "sim/checkers/token_checker.h"

#include <algorithm>
#include <chrono>
#include <iterator>

#include "absl/strings/str_format.h"

namespace quorate::sim {
namespace {

// The earliest and the latest cluster time that the broker can have read during the login.
std::pair<WallMillis, WallMillis> TimesDuring(const TokenLogin& login) {
  const auto& before = login.before.time;
  const auto& after = login.after.time;
  if (!before || !after || before->era != after->era) return {0, INT64_MAX};
  const int64_t lead = std::chrono::ceil<Millis>(login.before.lead).count();
  // A heartbeat may have corrected the clock in either direction.
  const int64_t elapsed = std::chrono::ceil<Millis>(login.after.now - login.before.now).count();
  return {std::min(before->time, after->time - elapsed) - lead,
          std::max(after->time, before->time + elapsed)};
}

}  // namespace

void TokenChecker::OnLogin(const TokenLogin& login) {
  const auto [earliest, latest] = TimesDuring(login);
  // Over all images that the broker had meanwhile. An absent token counts as 0.
  WallMillis first_expiry = INT64_MAX;
  WallMillis last_expiry = 0;
  for (auto image = std::prev(images_.upper_bound(login.before.applied));
       image != images_.end() && image->first <= login.after.applied; ++image) {
    const auto token = image->second.find(login.token_id);
    const WallMillis expiry = token == image->second.end() ? 0 : token->second;
    first_expiry = std::min(first_expiry, expiry);
    last_expiry = std::max(last_expiry, expiry);
  }
  const int64_t left_ms = last_expiry - earliest;
  std::string wrong;
  if (!login.passed) {
    if (first_expiry > latest) wrong = "rejects a valid token";
  } else if (last_expiry == 0) {
    wrong = "accepts a token that its image lacks";
  } else if (left_ms <= 0) {
    wrong = absl::StrFormat("accepts a token %d ms after its expiry", -left_ms);
  } else if (login.session_ms <= 0 || login.session_ms > left_ms) {
    wrong = absl::StrFormat("grants a session of %d ms for a token with %d ms left",
                            login.session_ms, left_ms);
  }
  if (wrong.empty()) return;
  verdict_.Add("tokens",
               absl::StrFormat("node %d %s: %s, at metadata index %d", login.broker, wrong,
                               login.token_id, login.before.applied),
               {{}, -1, login.broker});
}

}  // namespace quorate::sim
