#include "chaos/workload/groups_part.h"

#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"

namespace quorate::sim {
namespace {

constexpr int kMembers = 3;
constexpr int kAlone = 2;
// The shortest that brokers allow by default.
constexpr int32_t kSessionMs = 6000;

}  // namespace

GroupsPart::GroupsPart(LiveClients& clients, const TopicPlan& topic, std::string group)
    : WorkloadPart(clients, topic), group_(std::move(group)) {}

std::vector<Phase> GroupsPart::Closing() {
  return {{"liveness",
           [this] {
             for (const auto& member : members_) member->Audit();
           },
           [this] { return NotAudited(); }, kHealPatience}};
}

void GroupsPart::Add(const std::string& role, const std::string& group, bool alone) {
  members_.push_back(std::make_unique<SimGroupMember>(
      clients_.Make(role), GroupMemberOptions{group, alone, kSessionMs, /*stable=*/true},
      partitions_, judge_, judge_));
  members_.back()->Start();
}

void GroupsPart::Start() {
  for (int i = 0; i < kMembers; ++i) Add(absl::StrFormat("member%d", i), group_, /*alone=*/false);
  for (int i = 0; i < kAlone; ++i) {
    Add(absl::StrFormat("committer%d", i), absl::StrFormat("%s-%d", group_, i), /*alone=*/true);
  }
}

std::string GroupsPart::NotBegun() const {
  for (const auto& member : members_) {
    if (!member->found_coordinator()) {
      return absl::StrFormat("%s finds no coordinator: %s", member->group(), member->last_error());
    }
  }
  return commits() > 0 ? "" : "no offset is committed: " + members_[0]->last_error();
}

std::string GroupsPart::NotAudited() const {
  std::map<std::string, std::set<PartitionName>> audited;
  std::string errors;
  for (const auto& member : members_) {
    audited[member->group()].insert(member->audited().begin(), member->audited().end());
    errors += "; " + member->last_error();
  }
  for (const auto& [group, partitions] : audited) {
    if (partitions.size() < partitions_.size()) {
      return absl::StrFormat("%s reads its offsets of %d of %d partitions%s", group,
                             partitions.size(), partitions_.size(), errors);
    }
  }
  return "";
}

uint64_t GroupsPart::commits() const {
  uint64_t commits = 0;
  for (const auto& member : members_) commits += member->commits();
  return commits;
}

}  // namespace quorate::sim
