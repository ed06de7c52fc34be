// security/rights/acl_index.h
//
// AclIndex decides by a set of ACLs what somebody may do:
//
//   1. any DENY that fits wins;
//   2. else any ALLOW that fits;
//   3. else, if no ACL names the resource at all, `otherwise` of Decide; else no.
//
// ALLOW implies more than it says: READ, WRITE, DELETE and ALTER let DESCRIBE, ALTER_CONFIGS lets
// DESCRIBE_CONFIGS. DENY implies nothing.
//
// A value: a copy takes O(1), and shares with the index what neither changes afterwards. So readers
// on other threads keep theirs while the next one is made.
// Source: Apache Kafka's StandardAuthorizerData, and Authorizer for AllowsAny (KIP-679).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/persistent_hash_map.h"
#include "base/persistent_map.h"
#include "security/rights/acl.h"
#include "security/rights/host_rules.h"
#include "security/rights/name_patterns.h"

namespace quorate {

// Somebody who asks.
struct AclSubject {
  std::string_view principal;  // "User:alice"
  std::string_view host;       // IP address
};

struct AclDecision {
  bool allowed = false;
  std::optional<Acl>
      by;  // the rule that decided, one of them if there are several; none: no rule fits
};

class AclIndex {
 public:
  // ENSURES: the answers go by the ACLs that were added and not removed; neither their order nor
  // how often each was added matters. The last `matching` of an ACL counts.
  void Add(const Acl& acl, AclMatching matching = AclMatching::kNormalized);
  void Remove(const Acl& acl);

  // Whether `who` may do `operation` to the resource `name` (a literal one). `otherwise`: what
  // counts where no ACL names the resource (allow.everyone.if.no.acl.found). Takes time with the
  // length of the name, hardly with the number of ACLs.
  AclDecision Decide(const AclSubject& who, AclOperation operation, ResourceType type,
                     std::string_view name, bool otherwise) const;

  // Whether `who` may do `operation` to at least one resource of that type, whatever its name (an
  // idempotent producer needs WRITE on any topic). Takes time with the number of ACLs for `who` and
  // for everybody.
  bool AllowsAny(const AclSubject& who, AclOperation operation, ResourceType type,
                 bool otherwise) const;

  // Whether a DENY keeps `who` from `operation` on at least one resource of that type.
  bool DeniesAny(const AclSubject& who, AclOperation operation, ResourceType type) const;

  size_t size() const { return size_; }

 private:
  using ByHost = HostRules;
  using Rules = NamePatterns<ByHost>;  // of one principal
  struct OfType {
    PersistentHashMap<Rules> by_principal;
    NamePatterns<size_t> counts;  // how many ACLs each pattern has, for whomever; never 0
  };

  // Adds the ACL, or takes it away; false if that changes nothing.
  bool Put(const Acl& acl, AclMatching matching, bool there, OfType* type);

  PersistentMap<ResourceType, OfType> types_;
  size_t size_ = 0;
};

}  // namespace quorate
