#include "checking/owner_checker.h"

#include "absl/strings/str_format.h"

namespace quorate::sim {
namespace {

// The coordinator's clock may run 5 % fast.
bool MayBeFenced(const Holding& holding, MonoTime now) {
  return !holding.confirmed || (now - *holding.confirmed) * 105 >= holding.timeout * 100;
}

std::string EvidenceOf(const Holding& holding, MonoTime now) {
  return absl::StrFormat("at most %d ms of its timeout of %d ms have elapsed",
                         (now - holding.confirmed.value_or(now)) / Millis(1),
                         holding.timeout / Millis(1));
}

}  // namespace

void OwnerChecker::OnOwner(int32_t generation, const PartitionName& partition,
                           const std::string& member) {
  const auto [it, fresh] = owners_.try_emplace({generation, partition}, member);
  if (fresh || it->second == member) return;
  verdict_.Add("group-owner",
               absl::StrFormat("%s belongs to %s and to %s in generation %d", partition.ToString(),
                               it->second, member, generation),
               {partition});
}

void OwnerChecker::OnHolding(const std::string& member, const Holding& holding, MonoTime now) {
  holdings_[member] = holding;
  if (MayBeFenced(holding, now)) return;
  for (const auto& [other, held] : holdings_) {
    if (other == member || MayBeFenced(held, now)) continue;
    for (const PartitionName& partition : holding.partitions) {
      if (!held.partitions.contains(partition)) continue;
      return verdict_.Add("group-owner",
                          absl::StrFormat("%s owns %s, which %s has not revoked; %s", member,
                                          partition.ToString(), other, EvidenceOf(held, now)),
                          {partition});
    }
  }
}

void OwnerChecker::OnFenced(const std::string& member, const std::string& error, MonoTime now) {
  const Holding held = std::exchange(holdings_[member], {});
  if (MayBeFenced(held, now)) return;
  verdict_.Add("group-owner",
               absl::StrFormat("%s gets %s; %s", member, error, EvidenceOf(held, now)));
}

}  // namespace quorate::sim
