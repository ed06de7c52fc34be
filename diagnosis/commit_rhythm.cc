#include "diagnosis/commit_rhythm.h"

#include <algorithm>

namespace quorate {
namespace {

constexpr WallMillis kRhythmWindowMs = 30 * 60'000;
constexpr WallMillis kRhythmSlackMs = 5000;
// A partition that advances by fewer records after a pause was only quiet.
constexpr int64_t kMinRecordsOfLargeStep = 10;

}  // namespace

int64_t WatchSecondsFor(WallMillis time) {
  return std::min(time + kRhythmSlackMs, kMaxWatchMs) / 1000;
}

std::vector<WallMillis> CommitTimes(const CommitHistory& history) {
  std::vector<WallMillis> times;
  for (const auto& [name, commits] : history.commits) {
    for (const PastCommit& commit : commits) times.push_back(commit.time);
  }
  std::ranges::sort(times);
  times.erase(std::ranges::unique(times).begin(), times.end());
  return times;
}

CommitRhythm CommitRhythm::Of(std::vector<WallMillis> pauses) {
  if (pauses.empty()) return {};
  std::ranges::sort(pauses);
  return {pauses.size(), pauses[pauses.size() / 2], pauses.back()};
}

CommitRhythm CommitRhythm::NoFasterThan(const CommitRhythm& other) const {
  return {samples, std::max(usual, other.usual), std::max(longest, other.longest)};
}

WallMillis CommitRhythm::limit() const {
  return std::max((2 * longest) + kRhythmSlackMs, is_known() ? kMinStallMs : kUnknownRhythmStallMs);
}

bool CommitRhythm::IsLate(WallMillis silence) const {
  return !is_known() || silence > usual + (usual / 4) + kRhythmSlackMs;
}

CommitRhythm RhythmOf(const CommitHistory& history) {
  const std::vector<WallMillis> times = CommitTimes(history);
  if (times.empty()) return {};
  std::vector<WallMillis> pauses;
  size_t most = 0;  // The first commits of several members make no rhythm.
  for (const auto& [name, commits] : history.commits) most = std::max(most, commits.size() - 1);
  for (size_t i = times.size() - 1; i > 0; --i) {
    if (pauses.size() >= 2 && times[i] < times.back() - kRhythmWindowMs) break;
    pauses.push_back(times[i] - times[i - 1]);
  }
  CommitRhythm rhythm = CommitRhythm::Of(std::move(pauses));
  rhythm.samples = std::min(rhythm.samples, most);
  return rhythm;
}

CommitRhythm RhythmOf(const CommitHistory& history, const PartitionName& partition,
                      CommitRhythm rhythm) {
  const auto found = history.commits.find(partition);
  if (found == history.commits.end()) return rhythm;
  const std::vector<PastCommit>& commits = found->second;
  std::vector<WallMillis> steps;
  WallMillis previous = commits.front().time;
  for (const PastCommit& commit : commits) {
    if (commit.records <= 0) continue;
    if (commit.records >= kMinRecordsOfLargeStep &&
        (steps.empty() || commit.time >= commits.back().time - kRhythmWindowMs))
      steps.push_back(commit.time - previous);
    previous = commit.time;
  }
  return rhythm.NoFasterThan(CommitRhythm::Of(std::move(steps)));
}

std::optional<WallMillis> LastAdvance(const CommitHistory& history, const PartitionName& partition,
                                      int64_t committed) {
  const auto found = history.commits.find(partition);
  if (found == history.commits.end()) return std::nullopt;
  std::optional<WallMillis> time;
  std::optional<int64_t> offset;
  for (const PastCommit& commit : found->second) {
    if (commit.is_transactional && commit.offset > committed) continue;
    if (offset != commit.offset || commit.records > 0) time = commit.time;
    offset = commit.offset;
  }
  return time;
}

std::optional<ReadingRate> ReadingRateOf(const CommitHistory& history) {
  constexpr WallMillis kRateWindowMs = 60'000;
  constexpr WallMillis kMinRateWindowMs = 10'000;
  const std::vector<WallMillis> times = CommitTimes(history);
  if (times.size() < 3) return std::nullopt;
  const WallMillis since =
      std::min(*std::ranges::lower_bound(times, times.back() - kRateWindowMs), times.end()[-3]);
  if (times.back() - since < kMinRateWindowMs) return std::nullopt;
  int64_t records = 0;
  for (const auto& [name, commits] : history.commits) {
    for (const PastCommit& commit : commits) records += commit.time > since ? commit.records : 0;
  }
  return ReadingRate{
      since, static_cast<double>(records) * 1000 / static_cast<double>(times.back() - since)};
}

}  // namespace quorate
