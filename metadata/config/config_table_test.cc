#include "metadata/config/config_table.h"

#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "metadata/testing/records.h"

namespace quorate {
namespace {

const ConfigTable& Table() {
  static const ConfigTable table(
      {{.name = "num.partitions",
        .type = ConfigType::kInt,
        .default_value = "1",
        .min = 1,
        .max = 10000},
       {.name = "process.roles", .type = ConfigType::kList, .words = "broker,controller"},
       {.name = "ssl.client.auth", .words = "none,required"}});
  return table;
}

std::string Check(std::string_view name, std::string_view value) {
  return std::string(CheckConfigValue(*Table().Find(name), value).message());
}

TEST(ConfigTableTest, TheDefaultsOfTopicsAreAmongTheSettings) {
  ASSERT_NE(Table().Find("log.retention.ms"), nullptr);
  EXPECT_EQ(ConfigTable::OfTopics().Find("num.partitions"), nullptr);
  EXPECT_EQ(Table().Find("retention.ms"), nullptr) << "it is a topic's own";
}

// As in Apache Kafka.
TEST(ConfigTableTest, OfSeveralNamesForOneDefaultTheStrongestIsDynamic) {
  EXPECT_TRUE(Table().Find("log.retention.ms")->is_dynamic);
  EXPECT_FALSE(Table().Find("log.retention.hours")->is_dynamic);
  EXPECT_EQ(Table().Find("log.retention.hours")->type, ConfigType::kInt);
}

TEST(ConfigTableTest, TheNearestNameIsFoundIfItIsNear) {
  EXPECT_EQ(Table().Nearest("num.partition"), "num.partitions");
  EXPECT_EQ(Table().Nearest("zzz"), std::nullopt);
}

TEST(ConfigTableTest, WhatIsAllowedIsSaid) {
  EXPECT_EQ(Check("num.partitions", " +5 "), "");
  EXPECT_EQ(Check("num.partitions", "0"), "an integer from 1 to 10000");
  EXPECT_EQ(Check("process.roles", "brokr"), "a list of broker, controller");
  EXPECT_EQ(Check("process.roles", "broker,"), "something on both sides of each comma");
  EXPECT_EQ(Check("ssl.client.auth", "maybe"), "one of none, required");
  EXPECT_EQ(CanonicalConfigValue(*Table().Find("num.partitions"), " +5 "), "5");
}

TEST(ConfigTableTest, ASettingOfOneBrokerCountsThereAlone) {
  const MetadataImage image =
      testing::ImageOf({testing::BrokerConfigRecord("num.partitions", "3"),
                        testing::BrokerConfigRecord("num.partitions", "4", "2")});
  const auto value = [&image](int broker) {
    return ConfigSynonyms(image, NodeId(broker), {}, *Table().Find("num.partitions")).front();
  };
  EXPECT_EQ(value(1).value, "3");
  EXPECT_EQ(value(1).source, ConfigSource::kDynamicDefaultBroker);
  EXPECT_EQ(value(2).value, "4");
  EXPECT_EQ(value(2).source, ConfigSource::kDynamicBroker);
}

}  // namespace
}  // namespace quorate
