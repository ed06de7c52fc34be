// broker/readings/audit_counts.h
//
// AuditCounts: logins, refusals and changes of rights since a broker started.
//
// A value.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace quorate {

struct AuditCounts {
  struct OfListener {
    int64_t logins = 0;
    int64_t failed_logins = 0;
  };
  std::map<std::string, OfListener> listeners;  // by name
  int64_t refusals = 0;                         // for want of a right; also those on trial
  int64_t rule_changes = 0;
  int64_t user_changes = 0;  // one for each user and mechanism
};

}  // namespace quorate
