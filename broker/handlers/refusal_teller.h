// broker/handlers/refusal_teller.h
//
// RefusalTeller knows who made one request, and tells of the errors in its answer: each once for
// each topic or group, however many partitions it holds for, and of the first kMostTold.
//
// A value of the connection's loop.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "broker/handlers/refusal.h"
#include "broker/net/frame_handler.h"
#include "proto/kafka/header.h"

namespace quorate {

class RefusalTeller {
 public:
  static constexpr int kMostTold = 20;

  // `sink` outlives it, and is not empty; null: nobody is told.
  RefusalTeller(const RefusalSink* sink, const std::shared_ptr<const ConnectionInfo>& connection,
                const kafka::RequestHeader& header)
      : sink_(sink), api_key_(header.api_key), api_version_(header.api_version) {
    if (sink_ == nullptr) return;
    connection_ = connection;
    if (header.client_id) client_id_ = *header.client_id;
  }

  // The group that the request names: answers do not repeat it.
  void SetGroup(std::string_view group) {
    if (sink_ != nullptr) group_ = group;
  }

  template <typename Response>
  void Tell(const Response& response) const {
    if (sink_ == nullptr) return;
    int left = kMostTold;
    bool in_parts = false;
    const auto walk = [&](const auto& parts) {
      in_parts = true;
      for (const auto& part : parts) {
        if (left <= 0) return;
        TellPart(part, &left);
      }
    };
    // What answers call the list of what they are about.
    if constexpr (requires { response.responses; }) walk(response.responses);
    if constexpr (requires { response.topics; }) walk(response.topics);
    if constexpr (requires { response.results; }) walk(response.results);
    if constexpr (requires { response.groups; }) walk(response.groups);
    if constexpr (requires { response.coordinators; }) walk(response.coordinators);
    if (!in_parts) {
      TellPart(response, &left);
    } else if constexpr (requires { response.error_code; }) {
      TellOne(response.error_code, Refusal());
    }
  }
  void Tell(kafka::KafkaError error) const { TellOne(Code(error), Refusal()); }

 private:
  template <typename Part>
  void TellPart(const Part& part, int* left) const {
    if constexpr (requires { part.EachError([](int16_t) {}); }) {
      int16_t last = 0;
      part.EachError([&](int16_t code) {
        if (code == 0 || code == last) return;
        last = code;
        if ((*left)-- > 0) TellOne(code, SubjectOf(part));
      });
    }
  }

  static std::string Text(const std::string& name) { return name; }
  static std::string Text(const std::optional<std::string>& name) { return name.value_or(""); }
  template <typename Part>
  static Refusal SubjectOf(const Part& part) {
    Refusal subject;
    if constexpr (requires { part.topic; }) subject.topic = Text(part.topic);
    if constexpr (requires { part.name; }) subject.topic = Text(part.name);
    if constexpr (requires { part.topic_id; }) subject.topic_id = part.topic_id;
    if constexpr (requires { part.group_id; }) subject.group = part.group_id;
    return subject;
  }

  void TellOne(int16_t code, Refusal subject) const;

  const RefusalSink* sink_;
  std::shared_ptr<const ConnectionInfo> connection_;
  std::string client_id_;
  std::string group_;
  int16_t api_key_;
  int16_t api_version_;
};

}  // namespace quorate
