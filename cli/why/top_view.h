// cli/why/top_view.h
//
// TopView is what `quorate top` shows of its looks at a cluster, and what keys make of it.
//
// Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.h"

namespace quorate {

// The cluster at one moment.
struct TopSight {
  struct Topic {
    int64_t records = 0;
    std::map<int32_t, int64_t> ends;  // of the partitions whose leaders told
  };
  struct Group {
    std::string state;
    int64_t members = 0;
    int64_t lag = 0;
    std::string topics;
    // Sums over so many partitions.
    size_t partitions = 0;
    int64_t next = 0;
    int64_t end = 0;
    bool lag_is_partial = false;  // a leader did not tell
  };
  MonoTime time;
  std::map<std::string, Topic> topics;
  std::map<std::string, Group> groups;
  size_t groups_left_out = 0;
};

class TopView {
 public:
  struct Row {
    bool is_group = false;
    std::string name;
    bool operator==(const Row&) const = default;
  };
  enum class Wish { kNothing, kQuit, kWhy };

  explicit TopView(bool shows_idle) : shows_idle_(shows_idle) {}

  void Add(TopSight sight);
  // A key of Keyboard.
  Wish Press(int key);
  const std::optional<Row>& chosen() const { return chosen_; }

  // Both tables, with `rows` rows each at most. REQUIRES: Add was called.
  std::string Text(size_t rows, size_t width);
  // The line that says what keys do.
  std::string Keys() const;

 private:
  enum class Order { kBusiest, kSecond, kName };  // the second: records held, reads a second
  struct Line {
    Row row;
    std::vector<std::string> cells;
    std::pair<double, double> weights;  // for the first two orders
  };
  struct GroupPast {
    std::deque<std::pair<MonoTime, TopSight::Group>> looks;  // that give its rates
    std::deque<double> lags;
  };

  std::string TableOf(std::vector<std::string> header, std::vector<Line> lines, size_t idle,
                      size_t rows, size_t width);
  std::string TopicsText(size_t rows, size_t width);
  std::string GroupsText(size_t rows, size_t width);
  void Choose(int step);

  TopSight now_;
  std::map<std::string, std::deque<double>> writes_;  // a second, by topic; oldest first
  std::map<std::string, GroupPast> groups_;
  bool shows_idle_;
  Order order_ = Order::kBusiest;
  std::string filter_;
  bool is_typing_ = false;  // the filter
  std::optional<Row> chosen_;
  std::vector<Row> shown_;
};

// One block for each value, as high as it is beside the highest.
std::string Sparkline(const std::deque<double>& values);

}  // namespace quorate
