// sim/cluster/mutants.h
//
// The known mistakes that a run can be made with, to show that it is found: one rule of the product
// each, turned off at the sites that say MUTANT("name") (base/fault_point.h).
#pragma once

#include <string_view>
#include <vector>

namespace quorate::sim {

struct Mutant {
  const char* scenario;  // its id in the list of known failures
  const char* name;
  // Options of `quorate simulate` that bring about what it takes, most often a focused profile;
  // empty: the dense one finds it.
  const char* options;
  // The names of all sites that it enables, if one rule alone does no harm; empty: `name`.
  std::vector<std::string_view> sites = {};
};

// By scenario id. The names are unique.
const std::vector<Mutant>& Mutants();

// What to enable for the mutant `name`; empty if there is no such mutant.
std::vector<std::string_view> SitesOfMutant(std::string_view name);

}  // namespace quorate::sim
