#include "security/rights/acl_advice.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "security/rights/acl_index.h"
#include "security/rights/right_words.h"

namespace quorate {
namespace {

class Rules {
 public:
  Rules(const std::vector<Acl>& acls, const AclDefaults& defaults) : defaults_(defaults) {
    for (Acl acl : acls) {
      index_.Add(acl);
      if (acl.host == kAnyName || acl.permission == AclPermission::kDeny) continue;
      acl.host = kAnyName;
      from_other_hosts_.Add(acl);
    }
  }
  void Add(const Acl& acl) { index_.Add(acl); }

  AclDecision Decide(const NeededRight& one) const {
    if (defaults_.super_users.contains(one.principal)) return {.allowed = true, .by = {}};
    return index_.Decide({one.principal, one.host}, one.operation, one.type, one.name,
                         defaults_.allows_without_acl);
  }
  // Of a denied request; empty if an ACL can be suggested.
  std::string WhyNoSuggestion(const NeededRight& one) const {
    if (from_other_hosts_
            .Decide({one.principal, one.host}, one.operation, one.type, one.name, false)
            .allowed)
      return "its ACL is for other hosts than " + Printable(one.host);
    return WhyNotSuggested(one.principal, one.type, one.name);
  }
  bool MayWriteAny(const NeededRight& one) const {
    return index_.AllowsAny({one.principal, one.host}, AclOperation::kWrite, ResourceType::kTopic,
                            defaults_.allows_without_acl);
  }

 private:
  const AclDefaults& defaults_;
  AclIndex index_;
  AclIndex from_other_hosts_;
};

bool IsImplied(AclOperation operation) {
  return operation == AclOperation::kDescribe || operation == AclOperation::kDescribeConfigs;
}

}  // namespace

std::vector<Acl> MissingAcls(const std::vector<NeededRight>& needed, const std::vector<Acl>& rules,
                             const AclDefaults& defaults) {
  // allow.everyone.if.no.acl.found ends for a resource with its first ACL: what was allowed by it
  // needs one of its own then. So it is as if it were not set.
  const AclDefaults strict{defaults.super_users, false};
  Rules known(rules, strict);
  // Those that may be implied come last.
  std::vector<NeededRight> sorted = needed;
  std::stable_partition(sorted.begin(), sorted.end(),
                        [](const NeededRight& one) { return !IsImplied(one.operation); });
  std::vector<Acl> missing;
  for (const NeededRight& one : sorted) {
    const AclDecision decision = known.Decide(one);
    if (decision.allowed || decision.by || one.principal == kAnonymous) continue;
    if (one.operation == AclOperation::kIdempotentWrite) continue;  // comes with any WRITE
    if (!known.WhyNoSuggestion(one).empty()) continue;
    missing.push_back({one.type, PatternType::kLiteral, one.name, one.principal,
                       std::string(kAnyName), one.operation, AclPermission::kAllow});
    known.Add(missing.back());
  }
  std::sort(missing.begin(), missing.end(), [](const Acl& a, const Acl& b) {
    return std::tie(a.principal, a.resource, a.name, a.operation) <
           std::tie(b.principal, b.resource, b.name, b.operation);
  });
  return missing;
}

std::set<std::string> RemainingDenials(const std::vector<NeededRight>& needed,
                                       const std::vector<Acl>& rules, const AclDefaults& defaults) {
  Rules then(rules, defaults);
  for (const Acl& acl : MissingAcls(needed, rules, defaults)) then.Add(acl);
  std::set<std::string> lines;
  for (const NeededRight& one : needed) {
    const AclDecision decision = then.Decide(one);
    if (decision.allowed || one.principal == kAnonymous) continue;
    const std::string user = Printable(UserOf(one.principal));
    if (one.operation != AclOperation::kIdempotentWrite) {
      lines.insert(
          absl::StrFormat("%s may not %s: %s", user, RightText(one.operation, one.type, one.name),
                          decision.by ? RefusalText(decision.by) : then.WhyNoSuggestion(one)));
    } else if (!then.MayWriteAny(one)) {
      lines.insert(absl::StrFormat(
          "%s may not write to any topic, so its producer cannot start: %s", user,
          AdviceToAllow(one.principal, AclOperation::kWrite, ResourceType::kTopic, "TOPIC")));
    }
  }
  return lines;
}

std::string AdviceForDenial(const NeededRight& denied, const std::vector<Acl>& rules) {
  const std::string advice =
      AdviceToAllow(denied.principal, denied.operation, denied.type, denied.name);
  const bool is_limited = std::ranges::any_of(rules, [&denied](const Acl& acl) {
    return acl.permission == AclPermission::kAllow && acl.host != kAnyName &&
           (acl.principal == denied.principal || acl.principal == kAnybody);
  });
  return is_limited && WhyNotSuggested(denied.principal, denied.type, denied.name).empty()
             ? advice + " --host " + ShellWord(denied.host)
             : advice;
}

std::set<std::string> RemovalWarnings(const std::vector<Acl>& removed,
                                      const std::vector<Acl>& remaining,
                                      const AclDefaults& defaults) {
  const Rules rules(remaining, defaults);
  std::set<std::string> warnings;
  for (const Acl& acl : removed) {
    const AclDecision now = rules.Decide({acl.principal, acl.host.substr(0, acl.host.find('/')), "",
                                          acl.resource, acl.name, acl.operation});
    if (!now.allowed) continue;
    const std::string access = RightText(acl.operation, acl.resource, acl.name);
    if (!now.by && !defaults.super_users.contains(acl.principal)) {
      warnings.insert(absl::StrFormat(
          "every user may now %s: it has no ACL left, and allow.everyone.if.no.acl.found=true",
          access));
    } else if (acl.permission == AclPermission::kAllow) {
      warnings.insert(absl::StrFormat("%s may still %s: %s", Printable(acl.principal), access,
                                      now.by ? RefusalText(now.by) : "it is in super.users"));
    }
  }
  return warnings;
}

std::optional<Acl> LastAclOfResource(const std::vector<Acl>& before,
                                     const std::vector<Acl>& after) {
  const AclDefaults open{.allows_without_acl = true};
  const Rules rules(after, open);
  for (const Acl& acl : before) {
    const AclDecision now = rules.Decide({"", "", "", acl.resource, acl.name, acl.operation});
    if (now.allowed && !now.by) return acl;
  }
  return std::nullopt;
}

std::vector<NeededRight> LostRights(const std::vector<NeededRight>& needed,
                                    const std::vector<Acl>& before, const std::vector<Acl>& after,
                                    const AclDefaults& defaults) {
  const Rules old_rules(before, defaults);
  const Rules new_rules(after, defaults);
  std::vector<NeededRight> lost;
  for (const NeededRight& one : needed) {
    if (old_rules.Decide(one).allowed && !new_rules.Decide(one).allowed) lost.push_back(one);
  }
  std::sort(lost.begin(), lost.end());
  return lost;
}

}  // namespace quorate
