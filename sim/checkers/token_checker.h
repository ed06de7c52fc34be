// sim/checkers/token_checker.h
//
// TokenChecker: a broker accepts a delegation token if, and only if, its own image has the token
// and its own cluster time is before the expiry. The session ends by that expiry.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "checking/verdict.h"
#include "sim/clients/token_history.h"

namespace quorate::sim {

// Pure.
class TokenChecker {
 public:
  using Expiries = std::map<std::string, WallMillis>;  // by token id

  explicit TokenChecker(Verdict& verdict) : verdict_(verdict) {}

  // All tokens of the image at `index`. REQUIRES: called before a broker applies a change of them.
  void OnTokens(int64_t index, Expiries tokens) { images_[index] = std::move(tokens); }
  void OnLogin(const TokenLogin& login);

 private:
  Verdict& verdict_;
  std::map<int64_t, Expiries> images_ = {{INT64_MIN, Expiries()}};
};

}  // namespace quorate::sim
