#include "broker/auth/right_uses.h"

#include <map>
#include <string>

#include "gtest/gtest.h"

namespace quorate {
namespace {

RightAsked Read(std::string_view principal, std::string_view topic) {
  return {{principal, "10.0.0.1"}, "app", AclOperation::kRead, ResourceType::kTopic, topic};
}

// With a memo for each client.
class Uses : public RightUses {
 public:
  RightUse& Of(const RightAsked& asked, MonoTime now) {
    RightUse* const known = Find(asked, now, &memos_[std::string(asked.who.principal)]);
    return known != nullptr ? *known : Add(asked, now);
  }

 private:
  std::map<std::string, Memo> memos_;
};

MonoTime At(int seconds) { return MonoTime(std::chrono::seconds(seconds)); }

size_t CountOf(const RightUses& uses) {
  size_t count = 0;
  uses.ForEach([&](const RightAsked&, const RightUse&) { ++count; });
  return count;
}

TEST(RightUsesTest, TellsApartWhoUsedWhatOnWhat) {
  Uses uses;
  uses.Of(Read("User:a", "t"), At(1)).times = 7;
  EXPECT_EQ(uses.Of(Read("User:a", "t"), At(2)).times, 7u);
  EXPECT_EQ(uses.Of(Read("User:b", "t"), At(2)).times, 0u);
  EXPECT_EQ(uses.Of(Read("User:a", "u"), At(2)).times, 0u);
  RightAsked other = Read("User:a", "t");
  other.operation = AclOperation::kWrite;
  EXPECT_EQ(uses.Of(other, At(2)).times, 0u);
  other = Read("User:a", "t");
  other.client_id = "another";
  EXPECT_EQ(uses.Of(other, At(2)).times, 0u);
  EXPECT_EQ(CountOf(uses), 5u);
  EXPECT_EQ(uses.complete_since(), At(1));
}

TEST(RightUsesTest, ForgetsFirstWhatWasNotRepeated) {
  Uses uses;
  uses.Of(Read("User:a", "kept"), At(0)).times = 7;
  for (int i = 0; i < 100'000; ++i) {
    uses.Of(Read("User:a", std::to_string(i)), At(i));
    ASSERT_EQ(uses.Of(Read("User:a", "kept"), At(i)).times, 7u);
  }
  EXPECT_LE(CountOf(uses), RightUses::kMost);
  EXPECT_GT(CountOf(uses), RightUses::kMost / 2);
  // What it says it knows all of, it does.
  const auto since = static_cast<int>(
      std::chrono::duration_cast<std::chrono::seconds>(uses.complete_since().since_zero()).count());
  EXPECT_GT(since, 0);
  size_t later = 0;
  uses.ForEach([&](const RightAsked& asked, const RightUse&) {
    later += asked.name != "kept" && std::stoi(std::string(asked.name)) >= since ? 1 : 0;
  });
  EXPECT_EQ(later, static_cast<size_t>(100'000 - since));
}

TEST(RightUsesTest, WhatIsRepeatedLaterTakesNoMoreRoom) {
  constexpr int kRepeated = RightUses::kMost * 3 / 4;
  Uses uses;
  for (int second = 0; second < 2; ++second) {
    for (int i = 0; i < kRepeated; ++i) uses.Of(Read("User:a", std::to_string(i)), At(second));
  }
  for (int i = 0; i < static_cast<int>(RightUses::kMost / 2); ++i) {
    uses.Of(Read("User:b", std::to_string(i)), At(2));
  }
  EXPECT_LE(CountOf(uses), RightUses::kMost);
}

}  // namespace
}  // namespace quorate
