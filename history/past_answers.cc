#include "history/past_answers.h"

#include <algorithm>
#include <cstddef>
#include <deque>
#include <iterator>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/edit_distance.h"
#include "base/status_macros.h"
#include "history/access_words.h"
#include "history/bookkeeping.h"
#include "history/moment.h"
#include "history/record_focus.h"
#include "metadata/image_records.h"

namespace quorate {
namespace {

// Names that an error lists.
constexpr size_t kMostNames = 20;
// Changes of one decision that a line tells: it may have changed every partition.
constexpr size_t kMostChanges = 20;

// If `path` was there before `here`, or came later: what tells so.
absl::StatusOr<std::string> AtAnotherTime(MetadataPast* past, LogIndex here,
                                          const StatePath& path) {
  Q_ASSIGN_OR_RETURN(PastWalk walk, past->FromOldest(RecordFocus(path)));
  std::string gone;
  std::string came;
  Q_RETURN_IF_ERROR(walk.GoTo(std::nullopt, [&](const PastChange& change) {
    const LogIndex index = change.records.front();
    for (const PartChange& one : ChangesIn(change.before, change.after, change.delta, path)) {
      if (one.path != path) continue;
      const std::string record =
          absl::StrFormat("offset %d (%s)", index.value(), TimeText(change.batch.append_time()));
      if (one.kind == PartChange::Kind::kRemoved && index < here) {
        gone = absl::StrFormat("it was deleted at %s; --at %d shows its last state", record,
                               index.value());
      } else if (one.kind == PartChange::Kind::kCreated && index >= here && came.empty()) {
        came = "it was created at " + record;
      }
    }
    return absl::OkStatus();
  }));
  return gone.empty() ? came : gone;
}

// Tells which part of `path` is the first that is not in the state where `walk` stands, with what
// is there. `walk` has the path in focus.
absl::Status MissingPart(MetadataPast* past, const PastWalk& walk, const StatePath& path) {
  const std::vector<std::string>& parts = path.parts();
  const LogIndex index = walk.image().index();
  Q_ASSIGN_OR_RETURN(const std::string other, AtAnotherTime(past, index, path));
  if (!other.empty()) {
    return absl::NotFoundError(absl::StrFormat("%s does not exist %s: %s", path.ToShortString(),
                                               ToString(PlaceOf(walk)), other));
  }
  Q_ASSIGN_OR_RETURN(PastWalk names, past->From(index, RecordFocus::OnLists()));
  Q_RETURN_IF_ERROR(names.GoTo(index));
  for (size_t depth = 1; depth < parts.size(); ++depth) {
    const StatePath above({parts.begin(), parts.begin() + static_cast<std::ptrdiff_t>(depth)});
    const bool below_topic = parts[0] == "topics" && depth == 2;
    const std::vector<std::string> there =
        NamesBelow(below_topic ? walk.image() : names.image(), above);
    if (std::find(there.begin(), there.end(), parts[depth]) != there.end()) continue;
    const absl::Status missing = NotThere("entry", parts[depth], there);
    return absl::NotFoundError(absl::StrFormat("%s, %s: %s", above.ToString(),
                                               ToString(PlaceOf(walk)), missing.message()));
  }
  return absl::NotFoundError(
      absl::StrFormat("%s, %s: no entries", path.ToString(), ToString(PlaceOf(walk))));
}

// Who has no settings of its own is there all the same.
bool MayBeEmpty(const StatePath& path) {
  return path.parts().size() < 2 || path.parts()[0] == "configs";
}

// What the records in [from, to) speak of.
// `to`: nullopt stands for the end that the log has now, and is set to that.
absl::StatusOr<RecordFocus> FocusOnChanges(MetadataPast* past, LogIndex from,
                                           std::optional<LogIndex>* to) {
  RecordFocus focus;
  std::optional<LogIndex> end;
  Q_RETURN_IF_ERROR(
      past->log().Read(from, [&](const MetadataBatchView& batch) -> absl::StatusOr<bool> {
        if (*to && batch.first() >= **to) return false;
        end = batch.end();
        if (batch.control()) return true;
        Q_RETURN_IF_ERROR(batch.ForEachRecord([&focus](LogIndex, std::string_view record) {
          focus.Add(record);
          return absl::OkStatus();
        }));
        return true;
      }));
  if (!*to) *to = end;
  return focus;
}

}  // namespace

PastPlace PlaceOf(const PastWalk& walk) {
  return {walk.image().index(), walk.next_time(), walk.last_time()};
}

std::string ToString(const PastPlace& place) {
  if (place.next_time) {
    return absl::StrFormat("before offset %d (%s)", place.index.value(),
                           TimeText(*place.next_time));
  }
  return absl::StrFormat("now, after offset %d (%s)", place.index.value() - 1,
                         TimeText(place.last_time));
}

absl::StatusOr<PastState> StateBefore(MetadataPast* past, std::optional<LogIndex> index,
                                      const StatePath& path) {
  const bool list = path.parts().empty() || path == StatePath({"topics"});
  Q_ASSIGN_OR_RETURN(PastWalk walk,
                     past->WalkTo(index, list ? RecordFocus::OnLists() : RecordFocus(path)));
  std::vector<StatePart> parts = PartsAt(walk.image(), path);
  if (parts.empty() && !MayBeEmpty(path)) return MissingPart(past, walk, path);
  return PastState{PlaceOf(walk), std::move(parts)};
}

absl::StatusOr<PastDiff> DiffBetween(MetadataPast* past, std::optional<LogIndex> from,
                                     std::optional<LogIndex> to, const StatePath& path) {
  if (to && (!from || *from > *to)) {
    return absl::InvalidArgumentError("give the earlier point in time first");
  }
  RecordFocus focus(path);
  // Where a snapshot lies between the two, what is before it need not be read.
  Q_ASSIGN_OR_RETURN(std::optional<PastWalk> later, past->From(to, focus));
  if (!from || later->image().index() <= *from) later.reset();
  if (!later && path.parts().empty()) {
    Q_ASSIGN_OR_RETURN(focus, FocusOnChanges(past, from.value_or(LogIndex(INT64_MAX)), &to));
  }
  Q_ASSIGN_OR_RETURN(PastWalk walk, past->WalkTo(from, std::move(focus)));
  const auto before = std::make_shared<const MetadataImage>(walk.image());
  PastDiff diff;
  diff.from = PlaceOf(walk);
  if (later) walk = *std::move(later);
  Q_RETURN_IF_ERROR(walk.GoTo(to));
  diff.to = PlaceOf(walk);
  diff.changes = ChangesIn(*before, walk.image(), DeltaBetween(before, walk.image()), path);
  if (diff.changes.empty() && !MayBeEmpty(path) && PartsAt(walk.image(), path).empty()) {
    return MissingPart(past, walk, path);
  }
  return diff;
}

absl::StatusOr<std::vector<PastDecision>> DecisionsOn(MetadataPast* past, const StatePath& path,
                                                      int64_t count, std::optional<LogIndex> index,
                                                      int64_t* epoch_only) {
  const RecordFocus focus(path);
  std::vector<PastDecision> decisions;
  bool there_at_first = false;
  const auto look = [&](PastWalk& walk, std::optional<LogIndex> until) -> absl::StatusOr<bool> {
    there_at_first = !PartsAt(walk.image(), path).empty();
    std::deque<PastDecision> here;
    Q_RETURN_IF_ERROR(walk.GoTo(until, [&](const PastChange& change) -> absl::Status {
      auto changes = ChangesIn(change.before, change.after, change.delta, path);
      if (epoch_only != nullptr)
        *epoch_only += static_cast<int64_t>(std::erase_if(changes, IsEpochOnlyChange));
      if (changes.empty()) return absl::OkStatus();
      Q_ASSIGN_OR_RETURN(auto batch, change.batch.Decode());
      std::vector<LogIndex> records;
      for (LogIndex record : change.records) {
        const auto number = static_cast<size_t>(record - batch->first);
        if (SpeaksOf(batch->records[number], path)) records.push_back(record);
      }
      if (records.empty()) records = change.records;
      here.push_front({std::move(records), std::move(batch), std::move(changes)});
      if (count >= 0 && decisions.size() + here.size() > static_cast<size_t>(count)) {
        here.pop_back();
      }
      return absl::OkStatus();
    }));
    decisions.insert(decisions.end(), std::make_move_iterator(here.begin()),
                     std::make_move_iterator(here.end()));
    return count < 0 || decisions.size() < static_cast<size_t>(count);
  };
  Q_RETURN_IF_ERROR(past->Backwards(
      index, [&focus] { return focus; }, look));
  if (decisions.empty() && !there_at_first && !MayBeEmpty(path)) {
    Q_ASSIGN_OR_RETURN(PastWalk walk, past->WalkTo(index, focus));
    return MissingPart(past, walk, path);
  }
  return decisions;
}

std::vector<std::string> ChangeLines(const std::vector<PartChange>& changes,
                                     const StatePath& path) {
  std::vector<std::string> words;
  for (const PartChange& change : changes) {
    if (words.size() == kMostChanges) {
      words.push_back(absl::StrFormat("and %d more", changes.size() - kMostChanges));
      break;
    }
    const bool same = change.path == path || !OwnerAt(change.path).empty();
    words.push_back((same ? "" : change.path.ToShortString() + ": ") + InWords(change));
  }
  return words;
}

absl::Status NotThere(std::string_view what, std::string_view word,
                      const std::vector<std::string>& names) {
  std::string text = absl::StrFormat("there is no %s '%s'", what, word);
  if (names.empty()) return absl::NotFoundError(text + ", nor any other");
  const auto distance = [word](const std::string& name) { return EditDistance(word, name); };
  const auto nearest = std::min_element(
      names.begin(), names.end(),
      [&](const std::string& a, const std::string& b) { return distance(a) < distance(b); });
  if (distance(*nearest) < std::max(word.size(), nearest->size())) {
    text += absl::StrFormat("; the nearest is %s", *nearest);
  }
  const size_t shown = std::min(names.size(), kMostNames);
  text += "; there are: " + absl::StrJoin(names.begin(), names.begin() + shown, ", ");
  if (shown < names.size()) text += absl::StrFormat(" and %d more", names.size() - shown);
  return absl::NotFoundError(text);
}

std::string WhoAndWhy(const Cause& cause) {
  std::string text = cause.trigger.empty() ? "unknown" : cause.trigger;
  if (!cause.principal.empty()) text += " by " + cause.principal;
  if (!cause.client_id.empty()) {
    text += absl::StrFormat(", client '%s'", cause.client_id);
    if (!cause.client_host.empty()) text += " at " + cause.client_host;
    text += absl::StrFormat(", request %d", cause.request_id);
    if (cause.broker != kNoNode) {
      text += absl::StrFormat(", through broker %d", cause.broker.value());
    }
  }
  return cause.reason.empty() ? text : text + ": " + cause.reason;
}

std::string WhoInShort(const Cause& cause) {
  if (cause.client_id.empty()) return WhoAndWhy(cause);
  std::string text = absl::StrFormat("client '%s'", cause.client_id);
  if (!cause.client_host.empty()) text += " at " + cause.client_host;
  const bool has_user = !cause.principal.empty() && cause.principal != "User:ANONYMOUS";
  return has_user ? absl::StrFormat("%s (%s)", text, cause.principal) : text;
}

}  // namespace quorate
