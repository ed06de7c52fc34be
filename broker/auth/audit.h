// broker/auth/audit.h
//
// Audit tells the log who logged in, who was refused and why, and how rights and users changed,
// summed up where there are many (summed_log.h); and counts the same for metrics.
//
//   login: User:alice at 10.0.0.7 on listener SASL_SSL, by SCRAM-SHA-256
//   login failed: User:alice at 10.0.0.7 on listener SASL_SSL: wrong password
//   refused: User:alice at 10.0.0.7 (client shop) may not write topic orders: no rule allows it
//   rights changed by User:admin: rule added: allow User:alice to write topic orders
//
// Thread-compatible: owned by one loop.
#pragma once

#include <string>
#include <string_view>

#include "broker/auth/summed_log.h"
#include "broker/readings/audit_counts.h"
#include "metadata/metadata_delta.h"
#include "metadata/metadata_image.h"
#include "security/rights/acl_index.h"

namespace quorate {

struct RightAsked;

class Audit {
 public:
  // Of one change of the metadata, so many rules and users are named.
  static constexpr int kMostChanges = 20;

  // `loop` outlives it. Without `write`, lines go to the node's log.
  explicit Audit(EventLoop* loop, SummedLog::Write write = nullptr);

  // `how`: a mechanism, or "certificate".
  void LoggedIn(const AclSubject& who, const std::string& listener, std::string_view how);
  // The principal is empty unless there is such a user: people also type passwords in place of
  // names.
  void LoginFailed(const AclSubject& who, const std::string& listener, std::string_view why);
  // `on_trial`: the request went on all the same.
  void Refused(const RightAsked& asked, const AclDecision& decision, bool on_trial);
  // `delta` leads to `image`.
  void Changed(const MetadataImage& image, const MetadataDelta& delta);

  const AuditCounts& counts() const { return counts_; }

 private:
  const SummedLog::Write write_;
  // A flood of one kind hides nothing of the others.
  SummedLog logins_;
  SummedLog failed_logins_;
  SummedLog refusals_;
  AuditCounts counts_;
};

}  // namespace quorate
