// history/state_path.h
//
// StatePath names a part of the cluster's state as a person writes it:
//
//   topics    topics/orders    topics/orders/3
//   brokers   brokers/2
//   configs   configs/topics/orders   configs/topics/orders/retention.ms
//             configs/brokers/2       configs/brokers/default
//             configs/groups/billing  configs/groups/eu%2Fbilling   (the group "eu/billing")
//   producer_ids
//   feature_level/transaction.version      (and each other flat kind, kinds.h, by its name)
//
// What begins with none of these words is a topic: orders/3, configs/orders.
//
// Pure.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "metadata/metadata_image.h"

namespace quorate {

class StatePath {
 public:
  // The whole state.
  StatePath() = default;
  // `parts` as Parse would give them.
  explicit StatePath(std::vector<std::string> parts) : parts_(std::move(parts)) {}

  // "" and "/" are the whole state. Whether there is such a thing is not looked at.
  // ERRORS: kInvalidArgument: an empty part, one part too many, a word where a number belongs.
  static absl::StatusOr<StatePath> Parse(std::string_view text);

  // What a path may begin with, besides a topic's name.
  static std::vector<std::string> Roots();

  const std::vector<std::string>& parts() const { return parts_; }

  // `other` is this part or lies in it. What is set on a topic or a broker belongs to it.
  bool Covers(const StatePath& other) const;

  // "topics/orders/3"; "" for the whole state.
  std::string ToString() const;
  // The shortest that Parse understands: "orders/3". For an ACL or credential, all of its owner.
  std::string ToShortString() const;

  bool operator==(const StatePath&) const = default;

 private:
  std::vector<std::string> parts_;
};

// Of the paths to what is set for all brokers.
inline constexpr std::string_view kDefaultConfigs = "default";

// The path of one config, and its inverse. REQUIRES: `path` is a result of ConfigPath.
StatePath ConfigPath(const ConfigResource& resource, const std::string& key);
ConfigResource ConfigResourceAt(const StatePath& path);

}  // namespace quorate
