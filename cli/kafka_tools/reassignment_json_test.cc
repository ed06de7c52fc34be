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

TEST(ReassignmentJson, ReadsAPlanAsPeopleSaveIt) {
  const std::string plan = R"({"version":1,"partitions":[{"topic":"t","partition":2,)"
                           R"("replicas":[3,1],"log_dirs":["any","any"]}]})";
  for (const std::string& text : std::vector<std::string>{
           "Proposed partition reassignment configuration\n" + plan + "\n\n", "t,2,3,1",
           "t;2;3,1\n;;", "Topic,Partition,Replicas\n\n\"t\",2,\"[3, 1]\"",
           "replicas;log_dirs;topic;partition\n3:1;any,any;t;2"}) {
    const auto layout = ParseReassignmentPlan(text);
    ASSERT_TRUE(layout.ok()) << layout.status();
    EXPECT_EQ(ReassignmentJson(*layout), plan) << text;
  }
  const std::map<std::string, std::string> causes = {
      {plan + "\n" + plan, "more than one plan"},
      {"", "empty"},
      {"t,2,3\nt,2,1", "line 2"},
      {"t;2;3.1", "'replicas'"},
      {"topic,partition,leader\nt,2,3", "header row needs"},
      {"topic,replicas,partition\nt,3,1,2", "in quotes"}};
  for (const auto& [text, cause] : causes)
    EXPECT_NE(ParseReassignmentPlan(text).status().message().find(cause), std::string::npos)
        << text;
}

TEST(ReassignmentJson, ReadsOnlyAListOfTopicsOfVersionOne) {
  EXPECT_EQ(ParseTopicsJson(R"({"topics":[{"topic":"a"}]})")->at(0), "a");
  for (const char* text : {"", "[]", R"({"topics":["a"]})", R"({"topics":[]})",
                           R"({"version":2,"topics":[{"topic":"a"}]})"})
    EXPECT_FALSE(ParseTopicsJson(text).ok()) << text;
}

}  // namespace
}  // namespace quorate
