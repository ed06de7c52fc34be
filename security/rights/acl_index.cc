#include "security/rights/acl_index.h"

#include <array>
#include <bit>
#include <utility>

#include "security/rights/acl_validation.h"

namespace quorate {
namespace {

constexpr uint16_t BitOf(AclOperation operation) {
  return static_cast<uint16_t>(1u << static_cast<int>(operation));
}

template <typename... Operation>
constexpr uint16_t BitsOf(Operation... operations) {
  return static_cast<uint16_t>((BitOf(operations) | ...));
}

// The operations in a DENY that deny `operation`.
uint16_t Denying(AclOperation operation) { return BitsOf(AclOperation::kAll, operation); }

// The operations in an ALLOW that allow `operation`.
uint16_t Allowing(AclOperation operation) {
  using enum AclOperation;
  switch (operation) {
    case kDescribe:
      return BitsOf(kAll, kDescribe, kRead, kWrite, kDelete, kAlter);
    case kDescribeConfigs:
      return BitsOf(kAll, kDescribeConfigs, kAlterConfigs);
    default:
      return BitsOf(kAll, operation);
  }
}

// The value of `key`, or an empty one.
template <typename Map, typename Key>
auto ValueOf(const Map& map, const Key& key) {
  const auto* found = map.Find(key);
  return found == nullptr ? std::decay_t<decltype(*found)>() : *found;
}

// Sets the value, or removes it if it is empty.
template <typename Map, typename Value>
void Store(std::string_view key, Value value, Map* map) {
  if (value.empty()) {
    map->Erase(key);
  } else {
    map->Set(std::string(key), std::move(value));
  }
}

// An ACL by references, as long as nobody asks for it.
struct Rule {
  PatternType pattern;
  std::string_view name;
  std::string_view principal;
  std::string_view host;
  uint16_t operations;  // one or more
  AclPermission permission;
};

Acl AclOf(const Rule& rule, ResourceType type) {
  return Acl{.resource = type,
             .pattern = rule.pattern,
             .name = std::string(rule.name),
             .principal = std::string(rule.principal),
             .host = std::string(rule.host),
             .operation = static_cast<AclOperation>(std::countr_zero(rule.operations)),
             .permission = rule.permission};
}

}  // namespace

bool AclIndex::Put(const Acl& acl, AclMatching matching, bool there, OfType* type) {
  const bool as_text = matching == AclMatching::kAsText;
  if (!as_text && !NeedsNormalizing(acl)) return false;
  const std::string principal = as_text ? acl.principal : NormalizedPrincipal(acl.principal);
  Rules rules = ValueOf(type->by_principal, principal);
  const ByHost* found = rules.Find(acl.pattern, acl.name);
  ByHost hosts = found == nullptr ? ByHost() : *found;
  if (!hosts.Put(acl, matching, there)) return false;
  if (hosts.empty()) {
    rules.Erase(acl.pattern, acl.name);
  } else {
    rules.Set(acl.pattern, acl.name, std::move(hosts));
  }
  Store(principal, std::move(rules), &type->by_principal);
  return true;
}

void AclIndex::Add(const Acl& acl, AclMatching matching) {
  OfType type = ValueOf(types_, acl.resource);
  Put(acl, AclMatching::kNormalized, matching == AclMatching::kNormalized, &type);
  if (Put(acl, AclMatching::kAsText, true, &type)) {
    const size_t* count = type.counts.Find(acl.pattern, acl.name);
    type.counts.Set(acl.pattern, acl.name, count == nullptr ? 1 : *count + 1);
    ++size_;
  }
  types_.Set(acl.resource, std::move(type));
}

void AclIndex::Remove(const Acl& acl) {
  OfType type = ValueOf(types_, acl.resource);
  if (!Put(acl, AclMatching::kAsText, false, &type)) return;
  Put(acl, AclMatching::kNormalized, false, &type);
  const size_t left = *type.counts.Find(acl.pattern, acl.name) - 1;
  if (left == 0) {
    type.counts.Erase(acl.pattern, acl.name);
  } else {
    type.counts.Set(acl.pattern, acl.name, left);
  }
  types_.Set(acl.resource, std::move(type));
  --size_;
}

AclDecision AclIndex::Decide(const AclSubject& who, AclOperation operation, ResourceType type,
                             std::string_view name, bool otherwise) const {
  const OfType* of_type = types_.Find(type);
  if (of_type == nullptr) return {otherwise, std::nullopt};
  const uint16_t denying = Denying(operation);
  const uint16_t allowing = Allowing(operation);
  std::optional<Rule> by;
  for (const std::string_view principal : {who.principal, kAnybody}) {
    const Rules* rules = of_type->by_principal.Find(principal);
    if (rules == nullptr) continue;
    const bool denied = rules->AnyFitting(
        name, [&](PatternType pattern, std::string_view pattern_name, const ByHost& hosts) {
          return hosts.AnyFor(who.host, [&](const HostRules::Entry& one) {
            if (const uint16_t bits = one.denied & denying; bits != 0) {
              by = Rule{pattern, pattern_name, one.principal, one.host, bits, AclPermission::kDeny};
              return true;
            }
            if (const uint16_t bits = one.allowed & allowing; bits != 0 && !by) {
              by =
                  Rule{pattern, pattern_name, one.principal, one.host, bits, AclPermission::kAllow};
            }
            return false;
          });
        });
    if (denied) break;
  }
  if (by) return {by->permission == AclPermission::kAllow, AclOf(*by, type)};
  const bool named = otherwise && of_type->counts.AnyFitting(name, [](PatternType, std::string_view,
                                                                      size_t) { return true; });
  return {otherwise && !named, std::nullopt};
}

bool AclIndex::DeniesAny(const AclSubject& who, AclOperation operation, ResourceType type) const {
  const OfType of_type = ValueOf(types_, type);
  const auto denies = [&](PatternType, std::string_view, const ByHost& hosts) {
    return hosts.AnyFor(who.host, [&](const HostRules::Entry& one) {
      return (one.denied & Denying(operation)) != 0;
    });
  };
  return ValueOf(of_type.by_principal, who.principal).Any(denies) ||
         ValueOf(of_type.by_principal, kAnybody).Any(denies);
}

bool AclIndex::AllowsAny(const AclSubject& who, AclOperation operation, ResourceType type,
                         bool otherwise) const {
  // Kafka asks for a topic of this name first.
  if (Decide(who, operation, type, "hardcode", otherwise).allowed) return true;
  const OfType* of_type = types_.Find(type);
  if (of_type == nullptr) return false;

  const uint16_t bits = Denying(operation);  // no operation implies another one here
  using Operations = HostRules::Entry;
  const auto has = [&who, bits](const ByHost& hosts, uint16_t Operations::*permission) {
    return hosts.AnyFor(who.host,
                        [&](const Operations& one) { return (one.*permission & bits) != 0; });
  };
  const Rules none;
  const Rules* own = of_type->by_principal.Find(who.principal);
  const Rules* everybodys = of_type->by_principal.Find(kAnybody);
  const std::array<const Rules*, 2> all = {own == nullptr ? &none : own,
                                           everybodys == nullptr ? &none : everybodys};
  const auto any_has = [&](PatternType pattern, std::string_view name,
                           uint16_t Operations::*permission) {
    return std::any_of(all.begin(), all.end(), [&](const Rules* rules) {
      const ByHost* hosts = rules->Find(pattern, name);
      return hosts != nullptr && has(*hosts, permission);
    });
  };

  if (any_has(PatternType::kLiteral, kAnyName, &Operations::denied)) return false;
  if (any_has(PatternType::kLiteral, kAnyName, &Operations::allowed)) return true;
  // Whether some DENY covers all names that the pattern fits.
  const auto denied = [&](PatternType pattern, std::string_view name) {
    if (pattern == PatternType::kLiteral && any_has(pattern, name, &Operations::denied))
      return true;
    return std::any_of(all.begin(), all.end(), [&](const Rules* rules) {
      return rules->AnyPrefixOf(name, [&](PatternType, std::string_view, const ByHost& hosts) {
        return has(hosts, &Operations::denied);
      });
    });
  };
  return std::any_of(all.begin(), all.end(), [&](const Rules* rules) {
    return rules->Any([&](PatternType pattern, std::string_view name, const ByHost& hosts) {
      return has(hosts, &Operations::allowed) && !denied(pattern, name);
    });
  });
}

}  // namespace quorate
