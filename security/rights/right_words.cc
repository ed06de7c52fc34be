#include "security/rights/right_words.h"

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "base/printable.h"
#include "security/rights/acl_text.h"
#include "security/rights/acl_validation.h"

namespace quorate {
namespace {

// Names come from clients, and may have 32 kB; no topic has a longer one than this.
constexpr size_t kMostShown = 250;

std::string Lower(std::string_view name, const char* between) {
  return absl::StrReplaceAll(absl::AsciiStrToLower(std::string(name)), {{"_", between}});
}

std::string OptionFor(ResourceType type, std::string_view name) {
  if (type == ResourceType::kCluster) return "--cluster";
  if (type == ResourceType::kUser) return "--user-principal=" + ShellWord(name);
  return absl::StrFormat("--%s%s%s", Lower(NameOf(type), "-"), name.starts_with("--") ? "=" : " ",
                         ShellWord(name));
}

std::string ArgumentsOf(const Acl& rule) {
  return absl::StrFormat("%s %s %s%s%s%s", ShellWord(rule.principal), WordFor(rule.operation),
                         OptionFor(rule.resource, rule.name),
                         rule.pattern == PatternType::kPrefixed ? " --prefixed" : "",
                         rule.host == kAnyName ? "" : " --host " + ShellWord(rule.host),
                         rule.permission == AclPermission::kDeny ? " --deny" : "");
}

}  // namespace

std::string UserOf(std::string_view principal) {
  return std::string(principal.starts_with("User:") ? principal.substr(5) : principal);
}

std::string WordFor(AclOperation operation) { return Lower(NameOf(operation), "-"); }

std::string RightText(AclOperation operation, ResourceType type, std::string_view name) {
  const std::string what = operation == AclOperation::kAll ? "do anything to" : WordFor(operation);
  if (type == ResourceType::kCluster) return what + " the cluster";
  return absl::StrFormat("%s %s %s%s", what, Lower(NameOf(type), " "),
                         Printable(name.substr(0, kMostShown)),
                         name.size() > kMostShown ? "..." : "");
}

std::string RuleText(const Acl& rule) {
  return absl::StrFormat("%s %s to %s%s%s", Lower(NameOf(rule.permission), ""),
                         Printable(rule.principal),
                         RightText(rule.operation, rule.resource, rule.name),
                         rule.pattern == PatternType::kPrefixed ? "*" : "",
                         rule.host == kAnyName ? "" : " from " + Printable(rule.host));
}

std::string RefusalText(const std::optional<Acl>& rule) {
  return rule ? absl::StrFormat("a rule says \"%s\"", RuleText(*rule)) : "no rule allows it";
}

std::string WordsToAllow(std::string_view principal, std::string_view operations, ResourceType type,
                         std::string_view name) {
  // With a colon, a name alone would be taken for a principal; with a dash, for an option.
  const std::string user = UserOf(principal);
  return absl::StrFormat(
      "acl add %s %s %s",
      ShellWord(user.find(':') == std::string::npos && !user.starts_with('-') ? user : principal),
      operations, OptionFor(type, name));
}

std::string WordsToAdd(const Acl& rule) { return "acl add " + ArgumentsOf(rule); }

std::string WordsToRemove(const Acl& rule) {
  return "acl remove " + ArgumentsOf(rule) + " --exact";
}

std::string WhyNotSuggested(std::string_view principal, ResourceType type, std::string_view name) {
  if (name == kAnyName || principal == kAnybody) return "an ACL for the name * would be a wildcard";
  if (name.empty() || principal == "User:") return "the name is empty";
  if (Printable(name) != name || Printable(principal) != principal)
    return "the name cannot be printed";
  return WhyInvalid({type, PatternType::kLiteral, std::string(name), std::string(principal),
                     std::string(kAnyName)});
}

std::string AdviceToAllow(std::string_view principal, AclOperation operation, ResourceType type,
                          std::string_view name) {
  const std::string why = WhyNotSuggested(principal, type, name);
  return why.empty() ? "quorate " + WordsToAllow(principal, WordFor(operation), type, name)
                     : "have the client use another name: " + why;
}

}  // namespace quorate
