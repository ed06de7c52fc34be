#include "metadata/config/group_config.h"

#include <gtest/gtest.h>

#include <string>

namespace quorate {
namespace {

TEST(GroupConfigTest, TheBrokerGivesDefaultsAndBounds) {
  const ConfigTable settings(
      {{.name = "group.consumer.session.timeout.ms", .default_value = "45"},
       {.name = "group.consumer.heartbeat.interval.ms", .default_value = "5"},
       {.name = "group.consumer.min.session.timeout.ms", .default_value = "45"},
       {.name = "group.consumer.max.session.timeout.ms", .default_value = "60"}});
  const MetadataImage image;
  const ConfigMap file = {{"group.consumer.min.session.timeout.ms", "3"}};
  const GroupDefaults defaults{&image, NodeId(1), &file, &settings};
  for (const auto& [value, is_valid] :
       {std::pair("2", false), {"5", false}, {"6", true}, {"60", true}, {" 61 ", false}}) {
    const ConfigMap own = {{std::string(kGroupSessionTimeout), value}};
    EXPECT_EQ(CheckGroupConfigBounds(own, kGroupSessionTimeout, defaults).ok(), is_valid) << value;
    const auto places = GroupConfigSynonyms(&own, kGroupSessionTimeout, defaults);
    EXPECT_EQ(places.at(0).source, ConfigSource::kGroup);
    EXPECT_EQ(places.at(1).value, "45");
  }
  EXPECT_FALSE(FindGroupConfigKey("share.unknown").ok());
}

TEST(GroupConfigTest, AnOffsetResetIsAWordOrAnIsoDuration) {
  EXPECT_TRUE(ParseOffsetReset("earliest")->is_earliest);
  EXPECT_FALSE(ParseOffsetReset("latest")->is_earliest);
  EXPECT_EQ(ParseOffsetReset("by_duration:P1DT1H1M1.5S")->age_ms, 90'061'500);
  EXPECT_EQ(ParseOffsetReset("by_duration:pt5m")->age_ms, 300'000);
  for (const char* text : {"", "none", "by_duration:", "by_duration:P", "by_duration:PT",
                           "by_duration:P1H", "by_duration:PT1D", "by_duration:-PT1H"})
    EXPECT_FALSE(ParseOffsetReset(text)) << text;
}

}  // namespace
}  // namespace quorate
