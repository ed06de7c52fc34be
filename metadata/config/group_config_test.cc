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
  EXPECT_FALSE(FindGroupConfigKey("share.isolation.level").ok());
}

}  // namespace
}  // namespace quorate
