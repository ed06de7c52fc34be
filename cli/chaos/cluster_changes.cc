#include "cli/chaos/cluster_changes.h"

#include <fnmatch.h>

#include <algorithm>
#include <map>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "client/blocking/blocking_brokers.h"
#include "security/login/hide_secrets.h"

namespace quorate {
namespace {

// The first few, and how many more there are.
std::string FirstOfChanges(std::vector<std::string> texts) {
  constexpr size_t kMaxNamed = 3;
  const size_t more = texts.size() - std::min(texts.size(), kMaxNamed);
  texts.resize(texts.size() - more);
  if (more > 0) texts.push_back(absl::StrFormat("and %d more", more));
  return HideSecrets(absl::StrJoin(texts, "; "));
}

}  // namespace

ClusterChanges::ClusterChanges(const VerifyOptions& options)
    : options_(options), excluded_(options.excluded) {
  const std::string tests = options.prefix + "-" + std::string(8, '?');
  excluded_.insert(excluded_.end(), {tests, tests + "-*"});
}

absl::Status ClusterChanges::Begin(BrokerClients& brokers) {
  Q_ASSIGN_OR_RETURN(before_, TakeInventory(brokers, excluded_).Take(&gaps_));
  return absl::OkStatus();
}

void ClusterChanges::Judge(const ClusterAccess& access, verify::Observation* seen) {
  using enum InventoryChange::Kind;
  using Violated = verify::Violation::Kind;
  auto brokers = BlockingBrokers::Connect(access, options_.cluster.client.timeout_ms);
  const absl::StatusOr<Inventory> after =
      brokers.ok() ? TakeInventory(*brokers, excluded_).Take(&gaps_) : brokers.status();
  if (!after.ok()) {
    seen->undecided.push_back("the cluster could not be compared with its earlier state: " +
                              std::string(after.status().message()));
    return;
  }
  seen->checked.insert({Violated::kRecordsRemoved, Violated::kGroupRewound});
  std::map<std::string, std::vector<std::string>> settings;  // by name
  std::vector<std::string> deleted;
  for (const InventoryChange& one : ChangesBetween(before_, *after)) {
    if (one.kind == kSetting || one.kind == kTopicDeleted) {
      (one.kind == kSetting ? settings[one.name] : deleted).push_back(one.text);
      continue;
    }
    seen->violations.Add(
        {.kind = one.kind == kGroupRewound ? Violated::kGroupRewound : Violated::kRecordsRemoved,
         .text = one.text,
         .count = one.count,
         .partition = {one.partition.first, one.partition.second},
         .group = one.group});
  }
  for (const auto& [name, texts] : settings) {
    const auto announces = [&, &name = name](const std::string& pattern) {
      return fnmatch(pattern.c_str(), name.c_str(), 0) == 0;
    };
    if (std::ranges::any_of(options_.expected_changes, announces)) {
      seen->not_checked.push_back("whether applications cope with this: " + FirstOfChanges(texts));
    } else {
      seen->undecided.push_back(absl::StrFormat("%s; add --expect-change %s if that was intended",
                                                FirstOfChanges(texts), ShellWord(name)));
    }
  }
  if (!deleted.empty())
    seen->not_checked.push_back("whether this was intended: " + FirstOfChanges(deleted));
  if (!gaps_.empty())
    seen->not_checked.push_back("changes to what could not be read: " + FirstOfChanges(gaps_));
}

}  // namespace quorate
