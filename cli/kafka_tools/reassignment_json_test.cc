#include "cli/kafka_tools/reassignment_json.h"

#include <gtest/gtest.h>

namespace quorate {
namespace {

TEST(ReassignmentJson, ReadsWhatItWrites) {
  const std::string text = R"({"version":1,"partitions":[{"topic":"t","partition":2,)"
                           R"("replicas":[3,1],"log_dirs":["any","/a \"b\""]}]})";
  const ReplicaLayout layout = *ParseReassignmentJson(text);
  EXPECT_EQ(layout.paths.size(), 1u);
  EXPECT_EQ(ReassignmentJson(layout), text);
}

TEST(ReassignmentJson, NamesWhatIsWrongWithAnEntry) {
  const std::map<std::string, std::string> causes = {
      {"[]", "empty"},
      {"[1,1]", "twice"},
      {"[1.5]", "integers"},
      {"[4294967297]", "integers"},
      {R"(["1"])", "'replicas'"},
      {R"([1],"log_dirs":[])", "log_dirs"},
      {R"([1]},{"topic":"t","partition":0,"replicas":[2])", "entry 2: t-0"},
      {"\n[1,]", "line 2"}};
  for (const auto& [replicas, cause] : causes) {
    const auto parsed = ParseReassignmentJson(
        R"({"partitions":[{"topic":"t","partition":0,"replicas":)" + replicas + "}]}");
    EXPECT_NE(parsed.status().message().find(cause), std::string::npos) << replicas;
  }
}

TEST(ReassignmentJson, ReadsOnlyAListOfTopicsOfVersionOne) {
  EXPECT_EQ(ParseTopicsJson(R"({"topics":[{"topic":"a"}]})")->at(0), "a");
  for (const char* text : {"", "[]", R"({"topics":["a"]})", R"({"topics":[]})",
                           R"({"version":2,"topics":[{"topic":"a"}]})"})
    EXPECT_FALSE(ParseTopicsJson(text).ok()) << text;
}

}  // namespace
}  // namespace quorate
