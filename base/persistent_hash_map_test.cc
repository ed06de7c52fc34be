#include "base/persistent_hash_map.h"

#include <map>
#include <string>

#include "base/random.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

TEST(PersistentHashMapTest, AChangeLeavesCopiesAsTheyWere) {
  PersistentHashMap<int> a;
  a.Set("x", 1);
  PersistentHashMap<int> b = a;
  b.Set("x", 2);
  b.Set("y", 3);
  EXPECT_EQ(*a.Find("x"), 1);
  EXPECT_EQ(a.Find("y"), nullptr);
  EXPECT_EQ(*b.Find("x"), 2);
  EXPECT_TRUE(b.Erase("x"));
  EXPECT_FALSE(b.Erase("x"));
  EXPECT_EQ(b.size(), 1u);
  EXPECT_EQ(*a.Find("x"), 1);
}

TEST(PersistentHashMapTest, AnyEndsWithTheFirstTrue) {
  PersistentHashMap<int> map;
  for (int i = 0; i < 100; ++i) map.Set(std::to_string(i), i);
  int calls = 0;
  EXPECT_TRUE(map.Any([&](std::string_view, int) { return ++calls == 7; }));
  EXPECT_EQ(calls, 7);
  EXPECT_FALSE(map.Any([&](std::string_view, int) { return false; }));
}

// Hashes that are equal for many keys, or begin alike and differ in the last bits alone.
struct BadHash {
  uint64_t operator()(std::string_view key) const {
    return key.empty() ? 0 : static_cast<uint64_t>(key.back() % 5) << 61;
  }
};

template <typename Map>
void CompareWithStdMap(int keys) {
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    SeededRandom random(seed);
    Map map;
    std::map<std::string, uint64_t> model;
    for (int step = 0; step < 2000; ++step) {
      const std::string key = std::to_string(random.Below(static_cast<uint64_t>(keys)));
      if (random.Chance(0.5)) {
        map.Set(key, random.Next());
        model[key] = *map.Find(key);
      } else {
        ASSERT_EQ(map.Erase(key), model.erase(key) == 1);
      }
      const auto found = model.find(key);
      ASSERT_EQ(map.Find(key) != nullptr, found != model.end());
      ASSERT_EQ(map.size(), model.size());
    }
    std::map<std::string, uint64_t> all;
    map.Any([&](std::string_view key, uint64_t value) {
      EXPECT_TRUE(all.emplace(key, value).second);
      return false;
    });
    ASSERT_EQ(all, model);
  }
}

TEST(PersistentHashMapTest, HoldsWhatStdMapHolds) {
  CompareWithStdMap<PersistentHashMap<uint64_t>>(1000);
}

TEST(PersistentHashMapTest, KeysWithTheSameHashStayApart) {
  CompareWithStdMap<PersistentHashMap<uint64_t, BadHash>>(30);
}

}  // namespace
}  // namespace quorate
