#include "history/access_words.h"

#include <charconv>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "security/rights/acl_filter.h"
#include "security/rights/acl_text.h"
#include "security/rights/right_words.h"

namespace quorate {
namespace {

// The inverse of NameOfParts for a path below `root`; empty if it holds no such key.
std::vector<std::string> KeyPartsAt(const StatePath& path, std::string_view root) {
  if (path.parts().size() != 2 || path.parts()[0] != root) return {};
  std::vector<std::string> parts;
  for (std::string_view key = path.parts()[1]; !key.empty();) {
    size_t size = 0;
    const auto [end, error] = std::from_chars(key.begin(), key.end(), size);
    key.remove_prefix(end - key.begin());
    if (error != std::errc() || !key.starts_with(':') || size >= key.size()) return {};
    parts.emplace_back(key.substr(1, size));
    key.remove_prefix(std::min(size + 2, key.size()));
  }
  return parts;
}

}  // namespace

std::optional<Acl> AclAt(const StatePath& path) {
  const std::vector<std::string> parts = KeyPartsAt(path, "acl");
  if (parts.size() != 7) return std::nullopt;
  const auto number = [&parts](size_t i) {
    int8_t value = 0;
    std::from_chars(parts[i].data(), parts[i].data() + parts[i].size(), value);
    return value;
  };
  const auto type = ResourceTypeOf(number(0));
  const auto pattern = PatternTypeOf(number(1));
  const auto operation = AclOperationOf(number(5));
  const auto permission = AclPermissionOf(number(6));
  if (!type || !pattern || !operation || !permission) return std::nullopt;
  return Acl{*type, *pattern, parts[2], parts[3], parts[4], *operation, *permission};
}

std::string OwnerAt(const StatePath& path) {
  if (const std::optional<Acl> acl = AclAt(path)) return acl->principal;
  const std::vector<std::string> parts = KeyPartsAt(path, "user_credential");
  return parts.size() == 2 ? parts[0] : "";
}

bool SelectsEntry(const std::string& name, const StatePath& path) {
  const std::string owner = OwnerAt(path);
  if (owner.empty()) return false;
  if (owner == name || UserOf(owner) == UserOf(name)) return true;
  const std::optional<Acl> acl = AclAt(path);
  const size_t colon = name.find(':');
  if (!acl || colon == std::string::npos || acl->resource == ResourceType::kUser) return false;
  return absl::EqualsIgnoreCase(name.substr(0, colon), std::string(NameOf(acl->resource))) &&
         Fits(AclFilter{.pattern = kMatchNumber, .name = name.substr(colon + 1)}, *acl);
}

std::string AclSentence(const Acl& acl) {
  return absl::StrFormat("%s %s %s%s%s", acl.principal,
                         acl.permission == AclPermission::kDeny ? "may not" : "may",
                         RightText(acl.operation, acl.resource, acl.name),
                         acl.pattern == PatternType::kPrefixed ? "* (prefix)" : "",
                         acl.host == kAnyName ? "" : " from " + acl.host);
}

std::string AccessChangeText(const PartChange& change) {
  std::string verb = change.kind == PartChange::Kind::kCreated ? "created" : "changed";
  if (change.kind == PartChange::Kind::kRemoved) verb = "deleted";
  if (const std::optional<Acl> acl = AclAt(change.path)) return verb + " ACL: " + AclSentence(*acl);
  const std::vector<std::string> parts = KeyPartsAt(change.path, "user_credential");
  if (parts.size() != 2) return "";
  for (const FieldChange& field : change.fields) {
    if (field.before && field.now.name == "superseded" && field.now.value == PartValue(true)) {
      return absl::StrFormat(
          "kept the SCRAM-SHA-%d password of user %s, which is now valid only for that mechanism",
          parts[1] == "1" ? 256 : 512, parts[0]);
    }
  }
  return absl::StrFormat("%s the SCRAM-SHA-%d password of user %s", verb,
                         parts[1] == "1" ? 256 : 512, parts[0]);
}

}  // namespace quorate
