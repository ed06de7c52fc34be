// security/rights/right_words.h
//
// Rights and rules in the words of `quorate acl`, for people: in commands, pages and the log.
// Names may hold any bytes; what is returned is printable.
//
// Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "security/rights/acl.h"

namespace quorate {

// "alice" of "User:alice"; other principals as they are.
std::string UserOf(std::string_view principal);
// "describe-configs"
std::string WordFor(AclOperation operation);
// "write topic orders", "describe the cluster"
std::string RightText(AclOperation operation, ResourceType type, std::string_view name);
// "deny User:alice to write topic ord* from 10.0.0.1"
std::string RuleText(const Acl& rule);
// Why somebody was refused; `rule`: the one that decided, if one did.
std::string RefusalText(const std::optional<Acl>& rule);

// "acl add alice read describe --topic orders". `operations`: words of WordFor, with blanks
// between.
std::string WordsToAllow(std::string_view principal, std::string_view operations, ResourceType type,
                         std::string_view name);
// "acl remove alice write --topic orders --deny"
std::string WordsToRemove(const Acl& rule);
std::string WordsToAdd(const Acl& rule);

// Clients choose names. Empty if a command can allow exactly this principal on exactly this name.
std::string WhyNotSuggested(std::string_view principal, ResourceType type, std::string_view name);
// That command, or what to do in its place.
std::string AdviceToAllow(std::string_view principal, AclOperation operation, ResourceType type,
                          std::string_view name);

}  // namespace quorate
