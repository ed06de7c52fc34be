#include "cli/why/top_view.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <functional>
#include <string_view>

#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "cli/terminal/screen.h"
#include "cli/terminal/table.h"
#include "diagnosis/flow_words.h"

namespace quorate {
namespace {

constexpr size_t kGraphSamples = 12;  // of a curve
// Clients commit every five seconds: a rate needs a minute to be steady.
constexpr Micros kGroupWindow = std::chrono::seconds(60);
constexpr size_t kNarrow = 110;  // columns
constexpr int kBackspace = 127;

double Rate(int64_t records, Micros span) {
  return static_cast<double>(std::max<int64_t>(records, 0)) /
         std::max(std::chrono::duration<double>(span).count(), 0.001);
}

void Push(double value, std::deque<double>* values) {
  values->push_back(value);
  if (values->size() > kGraphSamples) values->pop_front();
}

}  // namespace

std::string Sparkline(const std::deque<double>& values) {
  constexpr std::array<std::string_view, 8> kBlocks = {"\u2581", "\u2582", "\u2583", "\u2584",
                                                       "\u2585", "\u2586", "\u2587", "\u2588"};
  double highest = 0;
  for (const double value : values) highest = std::max(highest, value);
  std::string line;
  for (const double value : values) {
    line += kBlocks[value <= 0 ? 0 : static_cast<size_t>(std::ceil(value / highest * 7))];
  }
  return line;
}

void TopView::Add(TopSight sight) {
  std::erase_if(writes_, [&sight](const auto& one) { return !sight.topics.contains(one.first); });
  std::erase_if(groups_, [&sight](const auto& one) { return !sight.groups.contains(one.first); });
  for (const auto& [name, topic] : sight.topics) {
    const auto before = now_.topics.find(name);
    if (before == now_.topics.end()) continue;
    int64_t written = 0;
    for (const auto& [partition, end] : topic.ends) {
      const auto was = before->second.ends.find(partition);
      if (was != before->second.ends.end()) written += end - was->second;
    }
    Push(Rate(written, sight.time - now_.time), &writes_[name]);
  }
  for (const auto& [name, group] : sight.groups) {
    auto& [looks, lags] = groups_[name];
    if (!looks.empty() && (looks.back().second.partitions != group.partitions ||
                           looks.back().second.next > group.next)) {
      looks.clear();
    }
    while (looks.size() > 1 && sight.time - looks.front().first > kGroupWindow) looks.pop_front();
    looks.emplace_back(sight.time, group);
    Push(static_cast<double>(group.lag), &lags);
  }
  now_ = std::move(sight);
}

TopView::Wish TopView::Press(int key) {
  if (key == Keyboard::kEscape) {
    filter_.clear();
    is_typing_ = false;
  } else if (key == Keyboard::kUp || key == Keyboard::kDown) {
    Choose(key == Keyboard::kUp ? -1 : 1);
  } else if (is_typing_) {
    is_typing_ = key != '\n';
    if ((key == kBackspace || key == '\b') && !filter_.empty()) filter_.pop_back();
    if (key >= ' ' && key != kBackspace) filter_ += static_cast<char>(key);
  } else if (key == 'q') {
    return Wish::kQuit;
  } else if (key == 'w' || key == '\n') {
    return Wish::kWhy;
  } else if (key == '/') {
    filter_.clear();
    is_typing_ = true;
  } else if (key == 's') {
    order_ = static_cast<Order>((static_cast<int>(order_) + 1) % 3);
  } else if (key == 'a') {
    shows_idle_ = !shows_idle_;
  } else if (key == 'j' || key == 'k') {
    Choose(key == 'k' ? -1 : 1);
  }
  return Wish::kNothing;
}

void TopView::Choose(int step) {
  const auto count = std::ssize(shown_);
  const auto here = chosen_ ? std::ranges::find(shown_, *chosen_) - shown_.begin() : count;
  // Between the last row and the first, none is chosen.
  const auto next = (here + step + count + 1) % (count + 1);
  chosen_ = next == count ? std::nullopt : std::optional(shown_[static_cast<size_t>(next)]);
}

std::string TopView::TableOf(std::vector<std::string> header, std::vector<Line> lines, size_t idle,
                             size_t rows, size_t width) {
  if (order_ != Order::kName) {
    std::ranges::stable_sort(lines, std::greater(), [this](const Line& line) {
      return order_ == Order::kBusiest ? line.weights.first : line.weights.second;
    });
  }
  const size_t more = lines.size() - std::min(lines.size(), rows);
  lines.resize(lines.size() - more);
  std::vector<std::vector<std::string>> cells;
  for (Line& line : lines) {
    shown_.push_back(line.row);
    if (chosen_) line.cells[0].insert(0, line.row == *chosen_ ? "> " : "  ");
    cells.push_back(std::move(line.cells));
  }
  if (chosen_) header[0].insert(0, "  ");
  std::string text = cells.empty() ? "" : FormatTable(header, cells, width);
  if (more > 0) text += absl::StrFormat("%d more\n", more);
  if (idle > 0) text += absl::StrFormat("%d idle, left out: --all shows them\n", idle);
  return text;
}

std::string TopView::TopicsText(size_t rows, size_t width) {
  std::vector<Line> lines;
  size_t idle = 0;
  double all = 0;
  bool has_rates = now_.topics.empty();
  for (const auto& [name, topic] : now_.topics) {
    const std::deque<double>& writes = writes_[name];
    const double rate = writes.empty() ? 0 : writes.back();
    all += rate;
    has_rates = has_rates || !writes.empty();
    if (name.find(filter_) == std::string::npos) continue;
    if (!shows_idle_ && filter_.empty() && !writes.empty() &&
        std::ranges::all_of(writes, [](double one) { return one == 0; })) {
      ++idle;
      continue;
    }
    lines.push_back({{false, name},
                     {name, RateText(writes.empty() ? NAN : rate), std::to_string(topic.records),
                      Sparkline(writes)},
                     {rate, static_cast<double>(topic.records)}});
  }
  return absl::StrFormat("%s: %s records/s are written\n",
                         Counted(std::ssize(now_.topics), "topic"),
                         RateText(has_rates ? all : NAN)) +
         TableOf({"TOPIC", "WRITES/S", "RECORDS", "WRITES"}, std::move(lines), idle, rows, width);
}

std::string TopView::GroupsText(size_t rows, size_t width) {
  const bool is_narrow = width > 0 && width < kNarrow;
  const auto fit = [is_narrow](std::vector<std::string> cells) {
    if (is_narrow) cells.erase(cells.begin() + 5, cells.begin() + 7);
    return cells;
  };
  std::vector<Line> lines;
  size_t idle = 0;
  int64_t all = 0;
  for (const auto& [name, group] : now_.groups) {
    const auto& [looks, lags] = groups_[name];
    const auto& [then, before] = looks.front();
    const double reads = looks.size() < 2 ? NAN : Rate(group.next - before.next, now_.time - then);
    const double writes = looks.size() < 2 ? NAN : Rate(group.end - before.end, now_.time - then);
    all += group.lag;
    if (name.find(filter_) == std::string::npos) continue;
    if (!shows_idle_ && filter_.empty() && group.lag == 0 && !group.lag_is_partial &&
        group.next == before.next) {
      ++idle;
      continue;
    }
    // Between two commits a member seems to stand still.
    const bool is_early = group.members > 0 && reads == 0 && now_.time - then < Millis(6000);
    const Outlook outlook = OutlookOf(group.lag, group.members, is_early ? NAN : reads, writes);
    lines.push_back(
        {{true, name},
         fit({name, (group.lag_is_partial ? "\u2265" : "") + std::to_string(group.lag),
              group.lag_is_partial ? "not known" : outlook.text, RateText(reads),
              std::to_string(group.members), group.state, group.topics, Sparkline(lags)}),
         {static_cast<double>(group.lag), std::isnan(reads) ? 0 : reads}});
  }
  if (now_.groups.empty()) return "no consumer groups\n";
  return absl::StrFormat("%s: lag %d%s\n", Counted(std::ssize(now_.groups), "group"), all,
                         now_.groups_left_out == 0 ? ""
                                                   : absl::StrFormat("; %d more were not checked",
                                                                     now_.groups_left_out)) +
         TableOf(fit({"GROUP", "LAG", "TREND", "READS/S", "MEMBERS", "STATE", "TOPICS", "LAG"}),
                 std::move(lines), idle, rows, width);
}

std::string TopView::Text(size_t rows, size_t width) {
  shown_.clear();
  std::string text = TopicsText(rows, width);
  text += "\n" + GroupsText(rows, width);
  if (chosen_ && std::ranges::count(shown_, *chosen_) == 0) chosen_.reset();
  return text;
}

std::string TopView::Keys() const {
  if (is_typing_) return "filter (Enter keeps it, Esc ends it): " + Printable(filter_);
  constexpr std::array<std::string_view, 3> kOrders = {"writes, lag", "records, reads", "name"};
  return absl::StrFormat("q quit  / filter%s  s sort (%s)  a all  arrows: a row  w why",
                         filter_.empty() ? "" : " (" + Printable(filter_) + ")",
                         kOrders[static_cast<size_t>(order_)]);
}

}  // namespace quorate
