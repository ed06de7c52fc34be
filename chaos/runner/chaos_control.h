// chaos/runner/chaos_control.h
//
// ChaosControl: the control server of a chaos proxy (chaos/control.h), as whoever orders failures
// asks it. For the quickstart cluster, which has no proxy, its supervisor takes the node faults.
//
// Thread-compatible; calls BLOCK.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/network.h"
#include "chaos/event_timing.h"
#include "client/blocking/cluster_access.h"
#include "cluster/quickstart/quickstart_record.h"

namespace quorate {

// Names the control server to programs and commands that are started beside it.
inline constexpr char kChaosVariable[] = "QUORATE_CHAOS";

using chaos::kAllNodes;

// What is done to a node.
struct NodeFault {
  std::string name;      // as in LocalCluster::Order
  bool anyway = false;   // even if too few nodes would be left to accept writes
  bool is_part = false;  // of an event that is reported by NoteFailure
  chaos::EventTiming timing = {};
};

struct ChaosControl {
  std::string url;  // "http://host:port"; empty: none is known
  // To the cluster behind the proxy, at any servers.
  ClusterAccess login = ClusterAccess::WithoutLogin("");
  std::optional<QuickstartRecord> quickstart = std::nullopt;  // in place of `url`
  int order_timeout_ms = 45'000;

  // Returns the JSON object that it answers. ERRORS: with what it said, if it refused; kNotFound if
  // there is no such thing; IsUnreached if nobody was asked.
  absl::StatusOr<std::string> Ask(const std::string& method, const std::string& target,
                                  const std::string& body = "", int timeout_ms = 45'000) const;

  // The texts in `list` of the object that it answers to GET `target`; of objects their `field`.
  // ERRORS: as Ask; kDataLoss if others stand there.
  absl::StatusOr<std::vector<std::string>> Texts(const std::string& target, const char* list,
                                                 const char* field = nullptr) const;

  // Where the cluster itself is, past the proxy and its rules. ERRORS: as Ask.
  absl::StatusOr<std::vector<Endpoint>> Brokers() const;

  // Whether a rule can still strike. ERRORS: as Ask.
  absl::StatusOr<bool> HasLiveRules() const;

  // `node` may be kAllNodes. ERRORS: as Ask and LocalCluster::Order.
  absl::Status Inject(int32_t node, const NodeFault& fault) const;
  // Adds a failure that the proxy cannot have seen to its timeline, if there is a proxy.
  // ERRORS: as Ask.
  absl::Status NoteFailure(const std::string& what) const;
};

// The control of the running quickstart cluster, which $QUORATE_BOOTSTRAP_SERVER may choose.
// ERRORS: as FindQuickstart and ClusterAccess::ByFile.
absl::StatusOr<ChaosControl> QuickstartControl();

// Whether `status` comes of a control server that is not known, or does not answer.
bool IsUnreached(const absl::Status& status);

}  // namespace quorate
