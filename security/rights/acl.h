// security/rights/acl.h
//
// Acl: who may do what from where, or may not, as Apache Kafka's rules have it. The numbers are
// those of its protocol.
//
// A value.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

namespace quorate {

enum class ResourceType : int8_t {
  kTopic = 2,
  kGroup = 3,
  kCluster = 4,
  kTransactionalId = 5,
  kDelegationToken = 6,
  kUser = 7,
};

enum class PatternType : int8_t {
  kLiteral = 3,   // this name; "*" is any
  kPrefixed = 4,  // all names that begin so
};

enum class AclOperation : int8_t {
  kAll = 2,
  kRead = 3,
  kWrite = 4,
  kCreate = 5,
  kDelete = 6,
  kAlter = 7,
  kDescribe = 8,
  kClusterAction = 9,
  kDescribeConfigs = 10,
  kAlterConfigs = 11,
  kIdempotentWrite = 12,
  kCreateTokens = 13,
  kDescribeTokens = 14,
  kTwoPhaseCommit = 15,
};

enum class AclPermission : int8_t { kDeny = 2, kAllow = 3 };

// The one name that a cluster has as a resource.
inline constexpr std::string_view kClusterName = "kafka-cluster";
// As the name of a literal pattern or as a host: any.
inline constexpr std::string_view kAnyName = "*";
inline constexpr std::string_view kAnybody = "User:*";

struct Acl {
  ResourceType resource = ResourceType::kTopic;
  PatternType pattern = PatternType::kLiteral;
  std::string name;       // of the resource, not empty
  std::string principal;  // "User:alice"; "User:*" is anybody
  std::string host;       // an IP address or a range; "*" is anywhere
  AclOperation operation = AclOperation::kAll;
  AclPermission permission = AclPermission::kAllow;

  auto operator<=>(const Acl&) const = default;
};

}  // namespace quorate
