// chaos/verify/client_trouble.h
#pragma once

#include <string>
#include <utility>

#include "absl/status/status.h"
#include "proto/kafka/error.h"

namespace quorate::verify {

// What last kept a client from its work. Pure.
class ClientTrouble {
 public:
  void OnFailure(const absl::Status& status);
  void OnError(kafka::KafkaError error);
  void OnNoLeader() { *this = ClientTrouble("no leader"); }
  void Clear() { *this = ClientTrouble(""); }

  explicit ClientTrouble(std::string text = "no response") : text_(std::move(text)) {}
  // A few words; an error's name, if there was one.
  const std::string& text() const { return text_; }
  // Whether the cluster lacks the API, or denies it to this user, so that waiting does not help.
  bool is_refusal() const { return is_refusal_; }
  // Whether a broker has rejected the request for another reason than a failover.
  bool is_rejection() const { return is_rejection_; }

 private:
  std::string text_;
  bool is_refusal_ = false;
  bool is_rejection_ = false;
};

}  // namespace quorate::verify
