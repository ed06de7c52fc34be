#include "cli/broker/move_text.h"

#include <algorithm>
#include <chrono>
#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "base/printable.h"
#include "diagnosis/disk_findings.h"
#include "diagnosis/findings.h"

namespace quorate {
namespace {

constexpr Micros kSpeedWindow = std::chrono::seconds(10);
constexpr int64_t kTooFullPercent = 90;

void AddToShares(const ReplicaList& replicas, int64_t bytes,
                 PlanSummary::Share PlanSummary::Broker::*when, PlanSummary* summary) {
  for (const NodeId id : replicas) {
    PlanSummary::Share& share = summary->brokers[id.value()].*when;
    ++share.replicas;
    share.leaders += id == replicas.front();
    share.bytes += bytes;
  }
}

size_t RackCount(const MetadataImage& image, const ReplicaList& replicas) {
  std::set<std::string> racks;
  for (const NodeId id : replicas) {
    if (const BrokerImage* const broker = image.FindBroker(id)) racks.insert(broker->rack);
  }
  return racks.size();
}

int64_t BytesAt(const std::map<int32_t, BrokerSpace>& spaces, int32_t broker,
                const PartitionName& name) {
  const auto space = spaces.find(broker);
  if (space == spaces.end()) return -1;
  const auto replica = space->second.replicas.find(name);
  return replica == space->second.replicas.end() ? -1 : replica->second;
}

}  // namespace

std::optional<int64_t> ParseSpeed(std::string_view text) {
  const std::string lower = absl::AsciiStrToLower(std::string(text));
  absl::string_view rest = absl::StripAsciiWhitespace(lower);
  if (rest == "unlimited") return 0;
  absl::ConsumeSuffix(&rest, "/s");
  absl::ConsumeSuffix(&rest, "b");
  const double step = absl::ConsumeSuffix(&rest, "i") ? 1024 : 1000;
  double unit = 1;
  if (absl::ConsumeSuffix(&rest, "k")) {
    unit = step;
  } else if (absl::ConsumeSuffix(&rest, "m")) {
    unit = step * step;
  } else if (absl::ConsumeSuffix(&rest, "g")) {
    unit = step * step * step;
  }
  double number = 0;
  if (!absl::SimpleAtod(rest, &number)) return std::nullopt;
  const double bytes = number * unit;
  if (!(bytes >= 1000 && bytes <= 1e15)) return std::nullopt;
  return static_cast<int64_t>(bytes);
}

PartitionSizes SizesIn(const MetadataImage& image, const std::map<int32_t, BrokerSpace>& spaces) {
  PartitionSizes sizes;
  for (const auto& [broker, space] : spaces) {
    for (const auto& [name, bytes] : space.replicas) {
      const TopicImage* const topic = image.FindTopicByName(name.first);
      if (topic == nullptr) continue;
      int64_t& size = sizes[{topic->id, PartitionIndex(name.second)}];
      size = std::max(size, bytes);
    }
  }
  return sizes;
}

PlanSummary Summarize(const MetadataImage& image, const std::vector<PlannedMove>& plan,
                      const std::map<int32_t, BrokerSpace>& spaces) {
  PartitionSizes sizes = SizesIn(image, spaces);
  std::map<TopicPartition, ReplicaList> targets;
  for (const PlannedMove& move : plan) targets[move.partition] = move.target;
  PlanSummary summary;
  for (const auto& [id, broker] : image.brokers()) summary.brokers[id.value()];
  std::map<int32_t, int64_t> coming;  // bytes
  std::vector<std::string> alone;
  std::vector<std::string> replaced;
  std::map<size_t, std::vector<std::string>> fewer_racks;  // by how many remain
  std::vector<std::string> leaderless;
  for (const auto& [id, topic] : image.topics()) {
    for (const auto& [index, state] : topic.partitions) {
      const auto planned = targets.find({id, index});
      const ReplicaList now = state.Original();
      const ReplicaList then = planned == targets.end() ? state.Target() : planned->second;
      const int64_t bytes = sizes[{id, index}];
      AddToShares(now, bytes, &PlanSummary::Broker::now, &summary);
      AddToShares(then, bytes, &PlanSummary::Broker::then, &summary);
      summary.moving.leaders += now.front() != then.front();
      if (!Without(state.move.adding, then).empty())
        replaced.push_back(absl::StrFormat("%s/%d", topic.name, index.value()));
      const ReplicaList copies = Without(then, now);
      if (copies.empty()) continue;
      summary.moving.replicas += static_cast<int64_t>(copies.size());
      summary.moving.bytes += bytes * static_cast<int64_t>(copies.size());
      for (const NodeId copy : copies) coming[copy.value()] += bytes;
      if (const size_t racks = RackCount(image, then); racks < RackCount(image, now))
        fewer_racks[racks].push_back(absl::StrFormat("%s/%d", topic.name, index.value()));
      if (state.isr.size() > 1) continue;
      (state.isr.empty() ? leaderless : alone)
          .push_back(absl::StrFormat("%s/%d", topic.name, index.value()));
    }
  }
  if (!leaderless.empty()) {
    summary.risks.push_back(SomeOf(leaderless) +
                            ": no leader to copy from until a replica is back");
  }
  for (const auto& [racks, names] : fewer_racks)
    summary.risks.push_back(SomeOf(names) + ": the replicas would span only " +
                            Counted(static_cast<int64_t>(racks), "rack"));
  if (!replaced.empty())
    summary.risks.push_back(SomeOf(replaced) + ": this replaces a reassignment in progress");
  if (!alone.empty()) {
    summary.risks.push_back(SomeOf(alone) + ": only one replica is in sync until the copy is made");
  }
  for (const auto& [broker, bytes] : coming) {
    const auto space = spaces.find(broker);
    if (space == spaces.end() || space->second.total_bytes == 0) continue;
    const int64_t total = space->second.total_bytes;
    const int64_t percent = (total - space->second.usable_bytes + bytes) * 100 / total;
    if (percent < kTooFullPercent) continue;
    summary.risks.push_back(
        absl::StrFormat("the disks of broker %d would be %d%% full", broker, percent));
  }
  return summary;
}

void MoveProgress::Look(const OngoingMoves& moves, const std::map<int32_t, BrokerSpace>& spaces,
                        MonoTime now) {
  for (auto& [key, copy] : copies_) {
    const auto move = moves.find(key.first);
    copy.is_done = move == moves.end() || !absl::c_linear_search(move->second.adding, key.second);
  }
  for (const auto& [name, move] : moves) {
    for (const int32_t broker : move.adding) {
      Copy& copy = copies_[{name, broker}];
      // A broker that does not answer still has what it had.
      copy.bytes = std::max(copy.bytes, BytesAt(spaces, move.leader, name));
      copy.copied = std::max(copy.copied, BytesAt(spaces, broker, name));
      copy.is_done = absl::c_linear_search(move.isr, broker);
    }
  }
  samples_.emplace_back(now, copied());
  while (samples_.size() > 2 && now - samples_.front().first > kSpeedWindow) samples_.pop_front();
}

int64_t MoveProgress::bytes() const {
  int64_t sum = 0;
  for (const auto& [key, copy] : copies_) sum += copy.bytes;
  return sum;
}

int64_t MoveProgress::copied() const {
  int64_t sum = 0;
  for (const auto& [key, copy] : copies_) {
    sum += copy.is_done ? copy.bytes : std::min(copy.copied, copy.bytes);
  }
  return sum;
}

std::string MoveProgress::Line() const {
  const auto done =
      std::ranges::count_if(copies_, [](const auto& one) { return one.second.is_done; });
  std::string line = absl::StrFormat("%d of %d replicas, %s of %s", done, copies_.size(),
                                     SizeText(copied()), SizeText(bytes()));
  if (samples_.size() < 2 || samples_.back().second <= samples_.front().second) return line;
  const std::chrono::duration<double> took = samples_.back().first - samples_.front().first;
  const double speed =
      static_cast<double>(samples_.back().second - samples_.front().second) / took.count();
  const double left_ms = static_cast<double>(bytes() - copied()) / speed * 1000;
  return absl::StrFormat("%s, %s/s, %s left", line, SizeText(static_cast<int64_t>(speed)),
                         SpanText(static_cast<WallMillis>(std::min(left_ms, 1e15))));
}

std::string WaitsOf(const OngoingMoves& moves, const std::function<bool(int32_t)>& is_up) {
  std::map<std::string, std::vector<std::string>> waiting;  // by what for
  for (const auto& [name, move] : moves) {
    const auto is_down = [&](int32_t broker) { return !is_up(broker); };
    const auto is_in_sync = [&](int32_t broker) { return absl::c_linear_search(move.isr, broker); };
    const auto down = std::ranges::find_if(move.adding, is_down);
    std::string what;
    if (down != move.adding.end()) {
      what = absl::StrFormat("broker %d, which is down", *down);
    } else if (move.leader < 0) {
      what = "a leader";
    } else if (std::ranges::all_of(move.adding, is_in_sync)) {
      what = "a replica that stays and is not in sync";
    } else {
      continue;
    }
    waiting[what].push_back(absl::StrFormat("%s/%d", name.first, name.second));
  }
  return absl::StrJoin(waiting, "; ", [](std::string* out, const auto& one) {
    *out += SomeOf(one.second) + " for " + one.first;
  });
}

}  // namespace quorate
