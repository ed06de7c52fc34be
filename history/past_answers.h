// history/past_answers.h
//
// Questions about the cluster's past, answered for people and tools alike: what a part of the state
// was, how it changed between two moments, what shaped it. `quorate metadata` and the console ask
// here.
//
// All that take a MetadataPast BLOCK, and fail as MetadataPast::From does.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/ids.h"
#include "history/metadata_past.h"
#include "history/state_parts.h"
#include "history/state_path.h"
#include "metadata/cause.h"

namespace quorate {

// Where a state stands in the log: before record `index`.
struct PastPlace {
  LogIndex index{0};
  std::optional<WallMillis> next_time;  // of that record; nullopt: it is not there yet
  WallMillis last_time = 0;             // of the record before it; 0: there is none
};
PastPlace PlaceOf(const PastWalk& walk);
// "before offset 812 (2026-12-19T03:14:07.120Z)", "now, after offset 811 (..)".
std::string ToString(const PastPlace& place);

struct PastState {
  PastPlace place;
  std::vector<StatePart> parts;
};
// The state at `path` before `index`; nullopt: now.
// ERRORS: kNotFound: there was no such thing; the text says what there was, or when it was there.
absl::StatusOr<PastState> StateBefore(MetadataPast* past, std::optional<LogIndex> index,
                                      const StatePath& path);

struct PastDiff {
  PastPlace from;
  PastPlace to;
  std::vector<PartChange> changes;
};
// What differs at `path` between two moments. nullopt: now.
// ERRORS: kInvalidArgument: `from` lies behind `to`; kNotFound as StateBefore.
absl::StatusOr<PastDiff> DiffBetween(MetadataPast* past, std::optional<LogIndex> from,
                                     std::optional<LogIndex> to, const StatePath& path);

// A decision that changed what was asked about.
struct PastDecision {
  std::vector<LogIndex> records;  // that speak of it; never empty
  std::shared_ptr<const MetadataBatch> batch;
  std::vector<PartChange> changes;
};
// What shaped `path` before `index`, the newest first; at most `count`, < 0: all there are.
// Unless `epoch_only` is null, epoch-only changes (bookkeeping.h) are left out and counted there.
// ERRORS: kNotFound as StateBefore.
absl::StatusOr<std::vector<PastDecision>> DecisionsOn(MetadataPast* past, const StatePath& path,
                                                      int64_t count,
                                                      std::optional<LogIndex> index = std::nullopt,
                                                      int64_t* epoch_only = nullptr);

// A line for each change, such as "orders/3: leader 2 -> 1", without the path where it is `path`.
// After 20 lines, the last one is "and 80 more".
std::vector<std::string> ChangeLines(const std::vector<PartChange>& changes, const StatePath& path);

// "CreateTopics by User:alice, client 'billing', request 7, through broker 1: asked for: orders".
std::string WhoAndWhy(const Cause& cause);
// For a sentence, without the request's details: "client 'deploy' at 10.0.0.7 (User:ann)". What no
// client asked for is told as by WhoAndWhy.
std::string WhoInShort(const Cause& cause);

// "there is no <what> '<word>'; the nearest is a; there are a, b and c": kNotFound.
absl::Status NotThere(std::string_view what, std::string_view word,
                      const std::vector<std::string>& names);

}  // namespace quorate
