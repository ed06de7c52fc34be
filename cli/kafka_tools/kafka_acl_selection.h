// cli/kafka_tools/kafka_acl_selection.h
//
// Which ACLs the flags of kafka-acls select.
//
// Pure.
#pragma once

#include <map>
#include <vector>

#include "absl/status/statusor.h"
#include "security/rights/acl.h"
#include "security/rights/acl_filter.h"

namespace quorate {

// The flags, as they were typed.
struct KafkaAclFlags {
  std::map<ResourceType, std::vector<std::string>> names;
  bool cluster = false;
  std::string pattern = "literal";
  std::map<AclPermission, std::vector<std::string>> principals;
  std::map<AclPermission, std::vector<std::string>> hosts;
  std::vector<std::string> operations;
  bool producer = false;
  bool consumer = false;
  bool idempotent = false;
};

// One resource pattern, with the entries for it.
struct SelectedAcls {
  AclFilter resource;     // its pattern may be ANY or MATCH
  std::vector<Acl> acls;  // empty if the flags name no principal
};

// ERRORS: kInvalidArgument.
absl::StatusOr<std::vector<SelectedAcls>> SelectAcls(KafkaAclFlags flags);

}  // namespace quorate
