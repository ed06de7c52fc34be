// registry/formats/json/sameness.h
//
// Recognizes subschemas that differ at most in annotations, in the order of keywords and in the
// place of their definitions. Such a pair needs no proof, whichever keywords it has, so the parts
// of a schema that did not change are always compatible.
//
// Pure.
#pragma once

#include <deque>
#include <map>
#include <utility>
#include <vector>

#include "registry/formats/json/node.h"
#include "registry/formats/json/step_budget.h"

namespace quorate::json_schema {

// Examines each pair of nodes once, without recursion. Thread-compatible.
class Sameness {
 public:
  // `budget` must outlive this.
  explicit Sameness(StepBudget* budget) : budget_(*budget) {}

  // Returns false if the budget is exhausted.
  bool AreSame(const Node& a, const Node& b);

 private:
  struct NodePair {
    const Node* a = nullptr;
    const Node* b = nullptr;
    // The pairs that differ if this one does.
    std::vector<NodePair*> outer;
    bool differs = false;
  };

  // Returns null for nodes whose outlines differ. Appends a new pair to `pairs_`.
  NodePair* PairFor(const Node& a, const Node& b);

  StepBudget& budget_;
  std::deque<NodePair> pairs_;
  std::map<std::pair<const Node*, const Node*>, NodePair*> known_;
};

}  // namespace quorate::json_schema
