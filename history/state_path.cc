#include "history/state_path.h"

#include <algorithm>
#include <cstddef>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "history/access_words.h"
#include "metadata/config/topic_config.h"
#include "metadata/kinds.h"
#include "proto/quorate/metadata.pb.h"

namespace quorate {
namespace {

using Parts = std::vector<std::string>;

bool IsNumber(std::string_view text) {
  return !text.empty() && text.size() < 10 &&
         std::all_of(text.begin(), text.end(), [](char c) { return c >= '0' && c <= '9'; });
}

bool IsRoot(const std::string& word) {
  const Parts roots = StatePath::Roots();
  return std::find(roots.begin(), roots.end(), word) != roots.end();
}

bool IsConfigGroup(const std::string& word) {
  return word == "topics" || word == "brokers" || word == "groups";
}

// A group id may have any characters, so those that a path cannot carry become %XX.
std::string EscapeGroupId(const std::string& id) {
  const bool is_dots = id == "." || id == "..";
  std::string part;
  for (const char c : id) {
    if (is_dots || c == '/' || c == '%' || c == ' ' || absl::ascii_iscntrl(c)) {
      absl::StrAppendFormat(&part, "%%%02X", static_cast<int>(c));
    } else {
      part += c;
    }
  }
  return part;
}

std::string UnescapeGroupId(const std::string& part) {
  std::string id;
  for (size_t i = 0; i < part.size(); ++i) {
    if (part[i] == '%' && i + 2 < part.size() && absl::ascii_isxdigit(part[i + 1]) &&
        absl::ascii_isxdigit(part[i + 2])) {
      id += absl::HexStringToBytes(part.substr(i + 1, 2));
      i += 2;
    } else {
      id += part[i];
    }
  }
  return id;
}

// Most parts that a path can have which begins with `root`.
size_t MostParts(const std::string& root) {
  if (root == "topics") return 3;
  if (root == "configs") return 4;
  return root == "producer_ids" ? 1 : 2;
}

// The last part of these is a name that may hold a slash.
bool EndsInName(const std::string& root) {
  return root != "topics" && root != "brokers" && root != "producer_ids";
}

bool BeginsWith(const Parts& whole, const Parts& begin) {
  return begin.size() <= whole.size() && std::equal(begin.begin(), begin.end(), whole.begin());
}

}  // namespace

std::vector<std::string> StatePath::Roots() {
  Parts roots = {"topics", "brokers", "configs", "producer_ids"};
  const auto* records = pb::MetadataRecord::descriptor();
  for (int i = 0; i < records->field_count(); ++i) {
    const auto* field = records->field(i);
    if (FindKind(static_cast<pb::MetadataRecord::RecordCase>(field->number())) != nullptr) {
      roots.push_back(field->name());
    }
  }
  return roots;
}

absl::StatusOr<StatePath> StatePath::Parse(std::string_view text) {
  const std::string typed(text);
  if (text.starts_with('/')) text.remove_prefix(1);
  if (text.ends_with('/')) text.remove_suffix(1);
  if (text.empty()) return StatePath();
  Parts parts = absl::StrSplit(std::string(text), '/');
  // users/3 is a partition of the topic "users".
  if (parts[0] == "users" && parts.size() > 1 && !IsNumber(parts[1])) parts[0] = "user_credential";
  if (!IsRoot(parts[0])) parts.insert(parts.begin(), "topics");
  // "configs/groups/retention.ms" is the short path to a config of the topic "groups".
  const bool is_topic_config =
      parts.size() == 3 && parts[1] == "groups" && FindTopicConfigKey(parts[2]) != nullptr;
  if (parts[0] == "configs" && parts.size() > 1 && (is_topic_config || !IsConfigGroup(parts[1]))) {
    parts.insert(parts.begin() + 1, "topics");
  }
  if (parts[0] == "configs" && parts.size() > 2 && parts[1] == "groups")
    parts[2] = EscapeGroupId(UnescapeGroupId(parts[2]));
  const size_t most = MostParts(parts[0]);
  if (parts.size() > most && EndsInName(parts[0])) {
    const auto last = parts.begin() + static_cast<std::ptrdiff_t>(most) - 1;
    const std::string name = absl::StrJoin(last, parts.end(), "/");
    parts.erase(last, parts.end());
    parts.push_back(name);
  }
  if (parts.size() > most) {
    parts.resize(most);
    return absl::InvalidArgumentError(
        absl::StrFormat("'%s': there is nothing below %s", typed, absl::StrJoin(parts, "/")));
  }
  for (const std::string& part : parts) {
    if (part.empty()) {
      return absl::InvalidArgumentError(absl::StrFormat("'%s' has an empty part", typed));
    }
  }
  const bool number_wanted =
      (parts[0] == "topics" && parts.size() == 3) || (parts[0] == "brokers" && parts.size() == 2);
  if (number_wanted && !IsNumber(parts.back())) {
    return absl::InvalidArgumentError(
        absl::StrFormat("'%s': '%s' is not a %s", typed, parts.back(),
                        parts[0] == "topics" ? "partition number" : "broker ID"));
  }
  return StatePath(std::move(parts));
}

bool StatePath::Covers(const StatePath& other) const {
  if (BeginsWith(other.parts_, parts_)) return true;
  if (parts_.size() == 2 && !other.parts_.empty() && other.parts_[0] == parts_[0])
    return SelectsEntry(parts_[1], other);
  const bool has_configs = !parts_.empty() && parts_.size() <= 2 && IsConfigGroup(parts_[0]);
  if (!has_configs || other.parts_.empty() || other.parts_[0] != "configs") return false;
  return BeginsWith({other.parts_.begin() + 1, other.parts_.end()}, parts_);
}

std::string StatePath::ToString() const { return absl::StrJoin(parts_, "/"); }

std::string StatePath::ToShortString() const {
  Parts parts = parts_;
  if (const std::string owner = OwnerAt(*this); !owner.empty()) parts[1] = owner;
  if (parts.size() == 2 && parts[0] == "user_credential" && !IsNumber(parts[1])) parts[0] = "users";
  if (parts.size() > 1 && parts[0] == "topics" && !IsRoot(parts[1])) parts.erase(parts.begin());
  if (parts.size() > 2 && parts[0] == "configs" && parts[1] == "topics" &&
      !IsConfigGroup(parts[2])) {
    parts.erase(parts.begin() + 1);
  }
  return absl::StrJoin(parts, "/");
}

StatePath ConfigPath(const ConfigResource& resource, const std::string& key) {
  if (resource.type == ConfigResourceType::kGroup)
    return StatePath({"configs", "groups", EscapeGroupId(resource.name), key});
  return StatePath({"configs", resource.type == ConfigResourceType::kTopic ? "topics" : "brokers",
                    resource.name.empty() ? std::string(kDefaultConfigs) : resource.name, key});
}

ConfigResource ConfigResourceAt(const StatePath& path) {
  const Parts& parts = path.parts();
  if (parts[1] == "topics") return {ConfigResourceType::kTopic, parts[2]};
  if (parts[1] == "groups") return {ConfigResourceType::kGroup, UnescapeGroupId(parts[2])};
  return {ConfigResourceType::kBroker, parts[2] == kDefaultConfigs ? "" : parts[2]};
}

}  // namespace quorate
