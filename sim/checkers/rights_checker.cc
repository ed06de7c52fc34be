#include "sim/checkers/rights_checker.h"

#include <algorithm>
#include <iterator>

#include "absl/strings/str_format.h"

namespace quorate::sim {
namespace {

bool Fits(const Acl& acl, const Wish& wish) {
  if (acl.resource != wish.resource) return false;
  if (acl.principal != wish.principal && acl.principal != kAnybody) return false;
  // The simulator's only ranges are the /24 networks of its users.
  const std::string network = wish.host.substr(0, wish.host.rfind('.')) + ".0/24";
  if (acl.host != wish.host && acl.host != network && acl.host != kAnyName) return false;
  if (acl.pattern == PatternType::kPrefixed) return wish.name.starts_with(acl.name);
  return acl.name == wish.name || acl.name == kAnyName;
}

// Who may read, write, delete or alter something may also see that it is there.
bool Implies(AclOperation allowed, AclOperation wanted) {
  return wanted == AclOperation::kDescribe &&
         (allowed == AclOperation::kRead || allowed == AclOperation::kWrite ||
          allowed == AclOperation::kDelete || allowed == AclOperation::kAlter);
}

bool Allow(const std::vector<Acl>& acls, const Wish& wish) {
  bool allowed = false;
  for (const Acl& acl : acls) {
    if (!Fits(acl, wish)) continue;
    const bool named = acl.operation == wish.operation || acl.operation == AclOperation::kAll;
    if (acl.permission == AclPermission::kDeny) {
      if (named) return false;
    } else {
      allowed |= named || Implies(acl.operation, wish.operation);
    }
  }
  return allowed;
}

}  // namespace

template <typename Allows>
bool RightsChecker::Explains(int64_t since, bool passed, Allows allows) const {
  const auto first = std::prev(rules_.upper_bound(since));
  return std::any_of(first, rules_.end(),
                     [&](const auto& entry) { return allows(entry.second) == passed; });
}

void RightsChecker::OnDecision(const Wish& wish, int64_t since, bool passed) {
  ++(passed ? passed_ : refused_);
  const auto allows = [&wish](const Rules& rules) { return Allow(rules.acls, wish); };
  if (Explains(since, passed, allows)) return;
  verdict_.Add(
      "rights",
      absl::StrFormat("node %d %s %s operation %d on %s '%s', against all ACLs that it "
                      "had from metadata index %d on",
                      wish.broker, passed ? "lets" : "refuses", wish.principal,
                      static_cast<int>(wish.operation),
                      wish.resource == ResourceType::kTopic ? "topic" : "group", wish.name, since),
      {{}, -1, wish.broker});
}

void RightsChecker::OnLogin(int32_t broker, const std::string& user, const std::string& key,
                            int64_t since, bool passed) {
  const auto allows = [&](const Rules& rules) {
    const auto known = rules.keys.find(user);
    return known != rules.keys.end() && known->second == key;
  };
  if (Explains(since, passed, allows)) return;
  verdict_.Add(
      "logins",
      absl::StrFormat("node %d %s %s with a password that was %s from metadata index %d on", broker,
                      passed ? "lets in" : "refuses", user, passed ? "wrong" : "right", since),
      {{}, -1, broker});
}

}  // namespace quorate::sim
