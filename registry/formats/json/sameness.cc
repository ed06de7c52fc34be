#include "registry/formats/json/sameness.h"

namespace quorate::json_schema {
namespace {

// A pair stays in memory.
constexpr size_t kStepsPerNodePair = 16;

}  // namespace

bool Sameness::AreSame(const Node& a, const Node& b) {
  size_t next = pairs_.size();
  const NodePair* root = PairFor(a, b);
  std::vector<NodePair*> different;
  for (; next < pairs_.size() && !budget_.is_exhausted(); ++next) {
    NodePair& pair = pairs_[next];
    for (size_t i = 0; i < pair.a->outlined.size(); ++i) {
      NodePair* inner = PairFor(*pair.a->outlined[i], *pair.b->outlined[i]);
      if (inner == nullptr || inner->differs) {
        different.push_back(&pair);
        break;
      }
      inner->outer.push_back(&pair);
    }
  }
  while (!different.empty()) {
    NodePair* pair = different.back();
    different.pop_back();
    if (std::exchange(pair->differs, true)) continue;
    different.insert(different.end(), pair->outer.begin(), pair->outer.end());
  }
  return root != nullptr && !root->differs && !budget_.is_exhausted();
}

Sameness::NodePair* Sameness::PairFor(const Node& a, const Node& b) {
  budget_.Spend(1);
  if (a.outline.size() != b.outline.size() || a.outlined.size() != b.outlined.size())
    return nullptr;
  if (const auto found = known_.find({&a, &b}); found != known_.end()) return found->second;
  if (!budget_.SpendOnText(a.outline.size()) || a.outline != b.outline) return nullptr;
  budget_.Spend(kStepsPerNodePair);
  return known_[{&a, &b}] = &pairs_.emplace_back(NodePair{&a, &b, {}});
}

}  // namespace quorate::json_schema
