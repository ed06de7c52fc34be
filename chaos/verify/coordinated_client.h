// chaos/verify/coordinated_client.h
//
// CoordinatedClient is the base of a client that takes one step after the other with the
// coordinator of a group or of a transactional ID, and finds that again after each failure.
//
// Thread-compatible: owned by one loop, which stops before it is destroyed.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "chaos/verify/client_trouble.h"
#include "chaos/verify/cluster_watcher.h"
#include "chaos/verify/probe_link.h"

namespace quorate::verify {

// See the top of this file.
class CoordinatedClient {
 public:
  // It takes no further step.
  void Stop() { is_stopped_ = true; }
  bool is_stopped() const { return is_stopped_; }
  const std::string& key() const { return key_; }
  const ClientTrouble& trouble() const { return trouble_; }
  // The longest time between two successes since the test began, including the present one.
  Span LongestStall() const;

 protected:
  using Step = std::function<void()>;
  // The numbers of FindCoordinator.
  enum class KeyType : int8_t { kGroup = 0, kTransaction = 1 };

  // The references outlive it.
  CoordinatedClient(const ProbeGround& ground, ClusterWatcher& cluster, KeyType type,
                    std::string key);
  ~CoordinatedClient() = default;

  // `then` gets the coordinator's response. Without one, `again` is taken later.
  template <typename Request, typename Then>
  void Ask(int16_t version, const Request& request, const Step& again, Then then) {
    if (!coordinator_.has_value()) return Find(again);
    link_.Call(*coordinator_, version, request,
               [this, again, then](const absl::StatusOr<kafka::ResponseTo<Request>>& response) {
                 if (!response.ok()) return OnFailure(response.status(), again);
                 then(*response);
               });
  }
  // Each notes the reason, and takes `again` after a pause.
  void OnFailure(const absl::Status& status, Step again);
  void OnError(kafka::KafkaError error, Step again);
  void After(Micros pause, Step step);
  void OnSuccess();
  // How many requests have had no response. Each of them may still take effect at any time.
  int64_t unanswered() const { return unanswered_; }

  const ProbeGround& ground_;
  ClusterWatcher& cluster_;
  ClientTrouble trouble_;

 private:
  void Find(const Step& then);

  const KeyType type_;
  const std::string key_;
  ProbeLink link_;
  ProbeLink finder_;
  std::optional<Endpoint> coordinator_;
  int64_t unanswered_ = 0;
  bool is_stopped_ = false;
  MonoTime last_success_;
  Span longest_stall_;
};

}  // namespace quorate::verify
