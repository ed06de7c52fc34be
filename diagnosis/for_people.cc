#include "diagnosis/for_people.h"

#include <algorithm>
#include <map>
#include <tuple>

namespace quorate {
namespace {

constexpr size_t kMostAlike = 3;

int RankOf(const PartChange& change) {
  const std::vector<std::string>& parts = change.path.parts();
  if (parts[0] == "configs") return 0;
  if (parts[0] == "topics") return parts.size() == 2 ? 1 : 4;
  if (parts[0] == "acl" || parts[0] == "user_credential" || parts[0] == "drain" ||
      parts[0] == "quota" || parts[0] == "delegation_token")
    return 2;
  return parts[0] == "brokers" ? 3 : 5;
}

bool IsBookkeeping(const PartChange& change) {
  const std::string& root = change.path.parts()[0];
  if (root == "producer_ids" || root == "cluster_time") return true;
  return root == "topics" && change.kind == PartChange::Kind::kChanged &&
         std::ranges::all_of(change.fields, [](const FieldChange& one) { return one.now.minor; });
}

std::string WithoutNumbers(std::string text) {
  std::erase_if(text, [](char c) { return c >= '0' && c <= '9'; });
  return text;
}

}  // namespace

size_t SortForPeople(bool with_epochs, std::vector<PartChange>* changes) {
  const size_t left_out = with_epochs ? 0 : std::erase_if(*changes, IsBookkeeping);
  std::ranges::stable_sort(*changes, {}, RankOf);
  return left_out;
}

std::vector<FoldedFinding> Folded(const WhyFindings& findings) {
  using Shape = std::tuple<WhyFinding::Weight, std::string, std::string, std::string>;
  const auto shape_of = [](const WhyFinding& one) {
    return Shape{one.weight, one.kind, WithoutNumbers(one.what), WithoutNumbers(one.because)};
  };
  std::map<Shape, size_t> counts;
  for (const WhyFinding& finding : findings) ++counts[shape_of(finding)];
  std::vector<FoldedFinding> folded;
  std::map<std::tuple<Shape, std::string, std::string>, size_t> places;
  for (const WhyFinding& finding : findings) {
    const Shape shape = shape_of(finding);
    const bool are_many = counts[shape] > kMostAlike + 1;
    const auto [place, is_new] = places.try_emplace(
        {shape, are_many ? "" : finding.because, are_many ? "" : finding.next}, folded.size());
    if (is_new) {
      folded.push_back({finding});
      continue;
    }
    FoldedFinding& into = folded[place->second];
    if (finding.what == into.first.what) continue;
    if (into.alike.size() < kMostAlike) {
      into.alike.push_back(finding.what);
    } else {
      ++into.more;
    }
  }
  return folded;
}

}  // namespace quorate
