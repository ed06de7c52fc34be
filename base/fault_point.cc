#include "base/fault_point.h"

#include <algorithm>
#include <utility>

#include "base/check.h"

namespace quorate {
namespace {

std::vector<const FaultPoint*>& Registry() {
  static auto* const points = new std::vector<const FaultPoint*>;
  return *points;
}

struct MutantFlag {
  std::string_view name;
  bool* is_enabled;
};

std::vector<MutantFlag>& MutantFlags() {
  static auto* const flags = new std::vector<MutantFlag>;
  return *flags;
}

}  // namespace

const std::vector<const FaultPoint*>& FaultPoints() { return Registry(); }

FaultDecider* SetFaultDecider(FaultDecider* decider) {
  return std::exchange(fault_internal::decider, decider);
}

std::set<std::string_view> MutantSites() {
  std::set<std::string_view> names;
  for (const MutantFlag& flag : MutantFlags()) names.insert(flag.name);
  return names;
}

std::vector<std::string_view> SetMutants(const std::vector<std::string_view>& names) {
  for (const std::string_view name : names) {
    const bool has_site = std::ranges::count(MutantFlags(), name, &MutantFlag::name) > 0;
    const std::string_view name_without_site = has_site ? "" : name;
    QCHECK_EQ(name_without_site, "");
  }
  std::vector<std::string_view> previous;
  for (const MutantFlag& flag : MutantFlags()) {
    if (*flag.is_enabled) previous.push_back(flag.name);
    *flag.is_enabled = std::ranges::count(names, flag.name) > 0;
  }
  return previous;
}

namespace fault_internal {

constinit FaultDecider* decider = nullptr;

FaultPoint Register(std::string_view name, FaultPoint::Kind kind, const FaultPoint* at) {
  Registry().push_back(at);
  return {name, kind, Registry().size() - 1};
}

bool RegisterMutant(std::string_view name, bool* is_enabled) {
  MutantFlags().push_back({name, is_enabled});
  return false;
}

}  // namespace fault_internal
}  // namespace quorate
