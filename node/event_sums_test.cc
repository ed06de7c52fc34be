#include "node/event_sums.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/testing/test_loop.h"

namespace quorate {
namespace {

pb::NodeEvent Refused(const std::string& client, int error = 3) {
  pb::NodeEvent event;
  event.mutable_refusal()->set_client_id(client);
  event.mutable_refusal()->set_error(error);
  return event;
}

pb::NodeEvent Slow(const std::string& directory, int64_t took_ms) {
  pb::NodeEvent event;
  event.mutable_slow_sync()->set_directory(directory);
  event.mutable_slow_sync()->set_longest_ms(took_ms);
  return event;
}

class EventSumsTest : public ::testing::Test {
 protected:
  // "client count/total", or "directory longest" of what came since the last call.
  std::string Heard() {
    std::string text;
    for (const pb::NodeEvent& event : events_) {
      text += event.has_refusal() ? absl::StrFormat("%s%s %d/%d; ", event.refusal().client_id(),
                                                    event.refusal().others() ? "others" : "",
                                                    event.count(), event.total())
                                  : absl::StrFormat("%s %d; ", event.slow_sync().directory(),
                                                    event.slow_sync().longest_ms());
    }
    events_.clear();
    return text;
  }

  TestLoop loop_;
  std::vector<pb::NodeEvent> events_;
  EventSums sums_{&loop_, [this](const pb::NodeEvent& event) { events_.push_back(event); }};
};

TEST_F(EventSumsTest, TheFirstComesAtOnceTheOthersAsSums) {
  sums_.Add(Refused("a"));
  EXPECT_EQ(Heard(), "a 1/1; ");
  for (int i = 0; i < 5; ++i) sums_.Add(Refused("a"));
  EXPECT_EQ(Heard(), "");
  loop_.Advance(EventSums::kFirstInterval);
  EXPECT_EQ(Heard(), "a 5/6; ");
  sums_.Add(Refused("a"));
  sums_.Add(Refused("a"));
  loop_.Advance(EventSums::kInterval - Millis(1));
  EXPECT_EQ(Heard(), "");
  loop_.Advance(Millis(1));
  EXPECT_EQ(Heard(), "a 2/8; ");
}

TEST_F(EventSumsTest, SaysSinceWhenItGoesOn) {
  sums_.Add(Refused("a"));
  const WallMillis since = events_.back().since_ms();
  for (int second = 0; second < 60; ++second) {
    sums_.Add(Refused("a"));
    loop_.Advance(Millis(1000));
  }
  EXPECT_EQ(events_.back().since_ms(), since);
  EXPECT_LT(events_.size(), 10u);
  sums_.Add(Refused("a"));
  const WallMillis last = loop_.clock().WallNow();
  loop_.Advance(EventSums::kInterval);
  EXPECT_EQ(events_.back().last_ms(), last) << "not when it was summed up";
}

TEST_F(EventSumsTest, ForgetsWhatIsOver) {
  sums_.Add(Refused("a"));
  loop_.Advance(EventSums::kInterval * 3);
  EXPECT_EQ(sums_.kinds(), 0u);
  Heard();
  sums_.Add(Refused("a"));
  EXPECT_EQ(Heard(), "a 1/1; ");
}

TEST_F(EventSumsTest, ManyClientsAreCountedTogether) {
  for (int round = 0; round < 3; ++round) {
    for (int client = 0; client < 10000; ++client) sums_.Add(Refused(std::to_string(client)));
  }
  EXPECT_EQ(sums_.kinds(), EventSums::kMaxKinds + 1);
  EXPECT_EQ(events_.size(), EventSums::kMaxKinds + 1);
  events_.clear();
  loop_.Advance(EventSums::kFirstInterval);
  const int64_t others = 3 * (10000 - static_cast<int64_t>(EventSums::kMaxKinds));
  EXPECT_EQ(events_.back().total() + events_.front().total(), others + 3);
  // Disks have their place all the same.
  Heard();
  sums_.Add(Slow("/data", 300));
  EXPECT_EQ(Heard(), "/data 300; ");
}

TEST_F(EventSumsTest, OfSlowSyncsTheLongestCounts) {
  sums_.Add(Slow("/data", 300));
  EXPECT_EQ(Heard(), "/data 300; ");
  for (const int64_t took_ms : {250, 900, 400}) sums_.Add(Slow("/data", took_ms));
  loop_.Advance(EventSums::kFirstInterval);
  EXPECT_EQ(Heard(), "/data 900; ");
}

TEST_F(EventSumsTest, ALoopThatLivesLongerDoesNoHarm) {
  int events = 0;
  {
    EventSums gone(&loop_, [&events](const pb::NodeEvent&) { ++events; });
    gone.Add(Refused("a"));
    gone.Add(Refused("a"));
  }
  const int before = events;
  loop_.Advance(EventSums::kInterval);
  EXPECT_EQ(events, before);
}

}  // namespace
}  // namespace quorate
