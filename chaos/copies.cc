#include "chaos/copies.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <span>
#include <unordered_map>
#include <utility>
#include <vector>

namespace quorate::chaos {
namespace {

using FaultKind = CopiesFault::Kind;

// A program that has no answer for so long may have given a record up, and sent it again.
constexpr Micros kGaveUp = std::chrono::seconds(1);

// A record as it was sent once, or several times as the same.
struct Unit {
  const Sending* first = nullptr;
  const Sending* last = nullptr;
  MonoTime ended = MonoTime::Max();  // first acknowledged; else given up by the library
  bool acknowledged = false;
  int64_t offset = -1;  // where it was acknowledged last
  int64_t copies = 0;

  void Add(const Sending& sending) {
    if (first == nullptr) first = &sending;
    last = &sending;
    if (sending.acknowledged()) {
      ended = acknowledged ? std::min(ended, sending.ended) : sending.ended;
      acknowledged = true;
      offset = sending.offset;
    } else if (!acknowledged) {
      ended = sending.ended;
    }
  }
  // From when on there was cause for a new record in its place, and until when. While its library
  // sends it again nobody has given it up.
  MonoTime open_from() const {
    const MonoTime patience = last->at + kGaveUp;
    return acknowledged ? patience : std::min(ended, patience);
  }
  MonoTime open_until() const { return acknowledged ? ended : MonoTime::Max(); }
};

struct Pairs {
  int64_t meant = 0;   // units that stand in for no earlier one
  int64_t stored = 0;  // pairs of which both are in the log
};

// Finds to each unit an earlier one of its producer that it may stand in for. Who was started again
// is another producer. REQUIRES: in the order of sending.
Pairs PairUp(std::span<const Unit> units) {
  std::vector<const Unit*> causes;  // most units have been acknowledged in time, and are none
  for (const Unit& unit : units) {
    if (unit.open_from() < unit.open_until()) causes.push_back(&unit);
  }
  std::sort(causes.begin(), causes.end(),
            [](const Unit* a, const Unit* b) { return a->open_from() < b->open_from(); });
  Pairs pairs;
  std::vector<const Unit*> open;
  auto next = causes.begin();
  for (const Unit& unit : units) {
    const Sending& first = *unit.first;
    const MonoTime now = first.at;
    for (; next != causes.end() && (*next)->open_from() <= now; ++next) open.push_back(*next);
    std::erase_if(open, [now](const Unit* one) { return one->open_until() <= now; });
    const auto cause = std::find_if(open.begin(), open.end(), [&first](const Unit* one) {
      return one->first->at < first.at && one->first->producer == first.producer;
    });
    if (cause == open.end()) {
      ++pairs.meant;
      continue;
    }
    if ((*cause)->copies > 0 && unit.copies > 0) ++pairs.stored;
    open.erase(cause);
  }
  return pairs;
}

using Number = std::pair<int64_t, int64_t>;  // producer and number
Number SendingNumber(const Sending& sending) { return {sending.producer, sending.number}; }

// Which copies can be of the same record: some libraries give a record the time of now whenever
// they send it again, and the broker keeps the one that came first.
class Kinship {
 public:
  void Join(uint64_t a, uint64_t b) {
    const uint64_t from = HeadOf(a);
    const uint64_t to = HeadOf(b);
    if (from != to) heads_[from] = to;
  }
  // The same for all that were joined.
  uint64_t HeadOf(uint64_t copy) {
    for (auto next = heads_.find(copy); next != heads_.end(); next = heads_.find(copy)) {
      const auto after = heads_.find(next->second);
      if (after != heads_.end()) next->second = after->second;  // a shorter way for the next one
      copy = next->second;
    }
    return copy;
  }

 private:
  std::unordered_map<uint64_t, uint64_t> heads_;
};

// Goes through all that was sent with the same bytes, in groups; Finish then looks at the whole.
class Comparison {
 public:
  Comparison(const FinalLog& log, MonoTime read_at, CopiesReport* report)
      : log_(log), read_at_(read_at), report_(*report) {}

  // Sendings whose copies cannot be told apart, as they bear the same time, or were sent under the
  // same number; in their order. `copies`: how many are in the log.
  void Add(std::span<const Sending* const> alike, int64_t copies) {
    Unit all{.copies = copies};
    std::vector<Unit> units;
    // What a library sends again under its number is one.
    std::map<Number, size_t> numbered;
    for (const Sending* one : alike) {
      all.Add(*one);
      size_t unit = units.size();
      if (one->idempotent()) {
        unit = numbered.try_emplace(SendingNumber(*one), unit).first->second;
      }
      if (unit == units.size()) units.emplace_back();
      units[unit].Add(*one);
    }
    const int64_t meant = PairUp(units).meant;
    repeats_ = repeats_ || meant > 1;
    if (all.copies > meant) {
      const bool renewed = alike.front()->idempotent() && units.size() > 1;
      report_.faults.push_back(
          {renewed ? FaultKind::kRenewed : FaultKind::kDoubled, all.last, all.copies - meant});
    }
    const auto acknowledged = std::count_if(units.begin(), units.end(), [this](const Unit& unit) {
      return unit.acknowledged && !unit.last->transactional && MustBeThere(unit);
    });
    const int64_t lost = std::min(acknowledged, meant) - all.copies;
    if (lost > 0) lost_.push_back({FaultKind::kLost, all.last, lost});
    units_.push_back(all);
  }

  void Finish() {
    std::stable_sort(units_.begin(), units_.end(),
                     [](const Unit& a, const Unit& b) { return a.first->at < b.first->at; });
    const Pairs pairs = PairUp(units_);
    if (repeats_ || pairs.meant > 1) {
      report_.not_judged += pairs.stored;
      report_.faults.insert(report_.faults.end(), lost_.begin(), lost_.end());
      return;
    }
    // All units are one record that was sent until somebody acknowledged it.
    const auto there = std::count_if(units_.begin(), units_.end(),
                                     [](const Unit& unit) { return unit.copies > 0; });
    const Sending* const last = units_.back().last;
    if (there > 1) {
      report_.faults.push_back(
          {last->idempotent() ? FaultKind::kRenewed : FaultKind::kDoubled, last, there - 1});
    }
    if (there == 0 && !lost_.empty()) report_.faults.push_back(lost_.back());
  }

 private:
  // Neither retention nor compaction can have taken it, and the log was read later, up to there.
  bool MustBeThere(const Unit& unit) const {
    return !log_.has_gaps && unit.offset >= log_.start && unit.offset < log_.end &&
           unit.ended <= read_at_;
  }

  const FinalLog& log_;
  const MonoTime read_at_;
  CopiesReport& report_;
  std::vector<Unit> units_;
  std::vector<CopiesFault> lost_;
  bool repeats_ = false;  // the program sent the same more than once, and meant it
};

}  // namespace

CopiesReport CompareCopies(const SentRecord& sent, const FinalLog& log,
                           std::optional<uint64_t> copy, MonoTime read_at) {
  CopiesReport report;
  const auto copy_of = [copy](const Sending& one) { return copy.value_or(one.copy); };
  const auto count = [&log](uint64_t one) {
    const auto found = log.records.find(one);
    return found == log.records.end() ? 0 : found->second;
  };
  if (sent.sendings.size() == 1 && count(copy_of(sent.sendings[0])) == 1) {
    return report;  // as it is with nearly all
  }
  Kinship kinship;
  std::map<Number, uint64_t> numbered;
  std::vector<const Sending*> sendings;
  for (const Sending& one : sent.sendings) {
    sendings.push_back(&one);
    if (!one.idempotent()) continue;
    kinship.Join(copy_of(one),
                 numbered.try_emplace(SendingNumber(one), copy_of(one)).first->second);
  }
  const auto head_of = [&](const Sending* one) { return kinship.HeadOf(copy_of(*one)); };
  std::stable_sort(sendings.begin(), sendings.end(),
                   [&](const Sending* a, const Sending* b) { return head_of(a) < head_of(b); });
  Comparison comparison(log, read_at, &report);
  for (auto begin = sendings.begin(); begin != sendings.end();) {
    const uint64_t head = head_of(*begin);
    std::set<uint64_t> different;
    auto end = begin;
    for (; end != sendings.end() && head_of(*end) == head; ++end) different.insert(copy_of(**end));
    int64_t copies = 0;
    for (const uint64_t one : different) copies += count(one);
    comparison.Add({begin, end}, copies);
    begin = end;
  }
  comparison.Finish();
  return report;
}

}  // namespace quorate::chaos
