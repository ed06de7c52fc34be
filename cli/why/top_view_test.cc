#include "cli/why/top_view.h"

#include <gtest/gtest.h>

#include "cli/terminal/screen.h"

namespace quorate {
namespace {

// orders gets 200 records a second, and billing reads 55; nothing else moves.
TopView AfterTenSeconds() {
  TopView view(/*shows_idle=*/false);
  for (int64_t second = 0; second <= 10; second += 2) {
    TopSight sight;
    sight.time = MonoTime() + Millis(second * 1000);
    sight.topics["orders"] = {200 * second, {{0, 200 * second}}};
    sight.topics["archive"] = {9999, {{0, 9999}}};
    sight.groups["billing"] = {"Stable", 1, 145 * second, "orders", 1, 55 * second, 200 * second};
    sight.groups["done"] = {"Empty", 0, 0, "archive", 1, 9999, 9999};
    view.Add(sight);
  }
  return view;
}

bool Has(TopView& view, const std::string& text) {
  return view.Text(12, 0).find(text) != std::string::npos;
}

TEST(TopView, TellsWhoNeverCatchesUpAndLeavesOutWhatIsIdle) {
  TopView view = AfterTenSeconds();
  EXPECT_TRUE(Has(view, "lag grows by 145/s"));
  EXPECT_TRUE(Has(view, "200 records/s are written"));
  EXPECT_FALSE(Has(view, "archive") || Has(view, "done"));
  view.Press('a');
  EXPECT_TRUE(Has(view, "archive") && Has(view, "done"));
}

TEST(TopView, KeysFilterSortAndChoose) {
  TopView view = AfterTenSeconds();
  for (const char key : std::string("/qq\b\barch\n"))
    EXPECT_EQ(view.Press(key), TopView::Wish::kNothing);
  EXPECT_TRUE(Has(view, "archive") && !Has(view, "billing"));
  view.Press(Keyboard::kEscape);
  view.Press('a');
  view.Press('s');
  view.Text(12, 0);
  view.Press(Keyboard::kDown);
  EXPECT_TRUE(Has(view, "> archive"));  // it has most records
  view.Press(Keyboard::kUp);
  view.Press(Keyboard::kUp);
  EXPECT_EQ(view.chosen(), (TopView::Row{true, "done"}));
  EXPECT_EQ(view.Press('w'), TopView::Wish::kWhy);
  EXPECT_EQ(view.Press('q'), TopView::Wish::kQuit);
}

TEST(TopView, OnlyNothingIsAtTheFloorOfACurve) {
  EXPECT_EQ(Sparkline({0, 1, 1000}), "\u2581\u2582\u2588");
}

}  // namespace
}  // namespace quorate
