#include "cli/terminal/help_page.h"

#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "cli/terminal/completion.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

constexpr char kLongExample[] = "  quorate create orders --partitions 3 --output json # an example";

OptionHelp Valued(const std::vector<std::string>& flags, const std::string& sentence) {
  OptionHelp option;
  option.flags = flags;
  option.sentence = sentence;
  option.value = OptionHelp::Value::kText;
  return option;
}

CommandHelp CreateCommandHelp() {
  OptionHelp topic = Valued({"--topic"}, "Its name");
  topic.argument = "topic";
  topic.is_required = true;
  OptionHelp partitions = Valued({"-p", "--partitions"}, "How many partitions the new topic has");
  partitions.value = OptionHelp::Value::kInteger;
  partitions.range = "1 to 9";
  partitions.default_value = "3";
  OptionHelp server = Valued({"--bootstrap-server"}, "Where");
  server.heading = "Connection options";
  OptionHelp output = Valued({"--output"}, "Format");
  output.choices = {"table", "json"};
  CommandHelp create;
  create.path = "quorate create";
  create.names = {"create", "new"};
  create.sentence = "Create a topic";
  create.options = {topic, partitions, server, output};
  create.footer =
      std::string("A topic is created once, and this sentence says so at length.\nExample:\n") +
      kLongExample;
  return create;
}

CommandHelp RootCommandHelp() {
  CommandHelp root;
  root.path = "quorate";
  root.commands = {CreateCommandHelp(), CreateCommandHelp()};
  root.commands[1].names = {"clone"};
  root.groups = {{"Commands to create", {"create"}}};
  return root;
}

TEST(HelpPageTest, ListsArgumentsOptionsAndConnectionOptionsApart) {
  EXPECT_EQ(HelpPage(CreateCommandHelp(), 0),
            std::string("Create a topic\n\n"
                        "Usage: quorate create [OPTIONS] TOPIC\n\n"
                        "Arguments:\n"
                        "  TOPIC, --topic TOPIC      Its name [required]\n\n"
                        "Options:\n"
                        "  -p, --partitions N        How many partitions the new topic has "
                        "[1 to 9; default: 3]\n"
                        "  --output table|json       Format\n\n"
                        "Connection options:\n"
                        "  --bootstrap-server SERVER\n"
                        "                            Where\n\n"
                        "A topic is created once, and this sentence says so at length.\n"
                        "Example:\n") +
                kLongExample + "\n");
}

TEST(HelpPageTest, WrapsEverythingButExamplesAtTheWidthOfTheTerminal) {
  for (const size_t width : {40, 63, 70}) {
    const std::string page = HelpPage(CreateCommandHelp(), width);
    EXPECT_TRUE(absl::StrContains(page, kLongExample)) << page;
    const std::vector<std::string> lines = absl::StrSplit(page, '\n');
    for (const std::string& line : lines) {
      EXPECT_TRUE(line.size() <= width || line == kLongExample) << line;
    }
  }
}

TEST(HelpPageTest, ListsEachCommandOnceWithItsGroup) {
  EXPECT_TRUE(absl::StrContains(HelpPage(RootCommandHelp(), 0),
                                "\nCommands:\n  clone                     Create a topic\n\n"
                                "Commands to create:\n"
                                "  create, new               Create a topic\n\n"));
}

std::string Completed(const std::vector<std::string>& words) {
  return CompletionsFor(RootCommandHelp(), words);
}

TEST(CompletionTest, OffersCommandsFlagsAndChoices) {
  EXPECT_EQ(Completed({"cr"}), "create\tCreate a topic\n");
  EXPECT_EQ(Completed({"help", "cl"}), "clone\tCreate a topic\n");
  EXPECT_EQ(Completed({"new", "orders", "--to"}), "--topic\tIts name\n");
  EXPECT_EQ(Completed({"create", "--output", ""}), "table\t\njson\t\n");
  EXPECT_EQ(Completed({"create", "--output", "=", "j"}), "json\t\n");
}

TEST(CompletionTest, OffersNothingForFreeValuesAndOtherPrograms) {
  EXPECT_EQ(Completed({"create", "--topic", "--"}), "");
  EXPECT_EQ(Completed({"create", "--", "./app", "--to"}), "");
}

}  // namespace
}  // namespace quorate
