#include "cli/config/kafka_config_text.h"

#include "gtest/gtest.h"

namespace quorate {
namespace {

using Configs = std::vector<std::pair<std::string, std::string>>;

TEST(KafkaConfigTextTest, AddConfigHasListsInBrackets) {
  EXPECT_EQ(*ParseAddConfig("retention.ms=1000, cleanup.policy = [compact,delete],x="),
            (Configs{{"retention.ms", "1000"}, {"cleanup.policy", "compact,delete"}, {"x", ""}}));
  for (const char* text : {"retention.ms", "a=b=c", "a=1,,b=2"}) {
    EXPECT_FALSE(ParseAddConfig(text).ok()) << text;
  }
}

TEST(KafkaConfigTextTest, EachSettingSaysWhereItComesFrom) {
  DescribedSettings configs(2);
  configs[0].name = "retention.ms";
  configs[0].value = "5";
  configs[0].synonyms.resize(2);
  configs[0].synonyms[0].name = "retention.ms";
  configs[0].synonyms[0].value = "5";
  configs[0].synonyms[0].source = 1;
  configs[0].synonyms[1].name = "log.retention.ms";
  configs[0].synonyms[1].value = "7";
  configs[0].synonyms[1].source = 5;
  configs[1].name = "a.password";
  configs[1].value.reset();
  configs[1].is_sensitive = true;
  EXPECT_EQ(KafkaConfigsText("topic t", configs, false),
            "Dynamic configs for topic t are:\n"
            "  a.password=null sensitive=true synonyms={}\n"
            "  retention.ms=5 sensitive=false synonyms={DYNAMIC_TOPIC_CONFIG:retention.ms=5, "
            "DEFAULT_CONFIG:log.retention.ms=7}\n");
  EXPECT_EQ(KafkaConfigsText("broker 1", {}, true), "All configs for broker 1 are:\n");
  EXPECT_EQ(KafkaConfigsText("", {}, false), "Default configs for brokers in the cluster are:\n");
}

}  // namespace
}  // namespace quorate
