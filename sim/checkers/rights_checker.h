// sim/checkers/rights_checker.h
//
// RightsChecker: a broker lets a user do what the ACLs that it has applied allow, and nothing else.
// It never goes back to older ones, and a fetch that waits does not keep the right that it began
// with.
//
//   metadata index  10        12          17
//   ACLs            none      ALLOW READ  ALLOW READ, DENY READ
//   an answer that was decided at 13 or later: READ may pass (13 to 16) or not (from 17 on)
//   an answer that was decided at 17 or later: READ does not pass
//
// The ACLs are a plain list here, and are read one by one; a broker has an index (AclIndex).
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "checking/verdict.h"
#include "security/rights/acl.h"
#include "sim/clients/rights_history.h"

namespace quorate::sim {

class RightsChecker {
 public:
  struct Rules {
    std::vector<Acl> acls;
    // Of each user who can log in, what says which password is right.
    std::map<std::string, std::string> keys;
  };

  explicit RightsChecker(Verdict& verdict) : verdict_(verdict) {}

  // From the metadata index `index` on, until the next that is told, these rules count. They are
  // told before any broker applies them. The indexes come in any order, and more than once.
  bool Knows(int64_t index) const { return rules_.contains(index); }
  void OnRules(int64_t index, Rules rules) { rules_[index] = std::move(rules); }

  // See RightsHistory. `key`: of the password that the user showed.
  void OnDecision(const Wish& wish, int64_t since, bool passed);
  void OnLogin(int32_t broker, const std::string& user, const std::string& key, int64_t since,
               bool passed);

  uint64_t passed() const { return passed_; }
  uint64_t refused() const { return refused_; }

 private:
  // Whether what was decided at `since` or later may have come out as `passed`.
  template <typename Allows>
  bool Explains(int64_t since, bool passed, Allows allows) const;

  Verdict& verdict_;
  std::map<int64_t, Rules> rules_ = {{-1, {}}};  // by the index from which on they count
  uint64_t passed_ = 0;
  uint64_t refused_ = 0;
};

}  // namespace quorate::sim
