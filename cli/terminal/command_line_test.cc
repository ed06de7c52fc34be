#include "cli/terminal/command_line.h"

#include <optional>
#include <string>
#include <vector>

#include "cli/terminal/terminal.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

// A small command line like that of the binary.
class CommandLineTest : public ::testing::Test {
 protected:
  CommandLineTest() {
    Command topic = line_.root().AddCommand("topic", "");
    Command create = topic.AddCommand("create", "");
    create.Add("topic,--topic", &topic_, "").Required();
    partitions_given_ = create.Add("-p,--partitions", &partitions_, "").Between(1, 9);
    create.Add("-c,--config", &configs_, "");
    Option server = create.Add("--bootstrap-server", &server_, "");
    create.AddFlag("--alone", &alone_, "").Excludes(server);
    create.OnRun([this] { return partitions_given_->given() ? partitions_ : 100; });
    Command look = line_.root().AddCommand("quorum", "");
    look.RequireIf(look.Add("file", &file_, ""), [this] { return !alone_; });
    look.AddFlag("--alone", &alone_, "");
    Command run = line_.root().AddCommand("run", "");
    run.AddFlag("--alone", &alone_, "");
    run.TakeRest(&rest_, "a program");
  }

  // What is said of a command line that is refused; empty if it is taken.
  std::string Said(std::vector<std::string> words) {
    words.insert(words.begin(), "/usr/bin/quorate");
    ::testing::internal::CaptureStderr();
    exit_code_ = line_.Run(words);
    std::string said = ::testing::internal::GetCapturedStderr();
    EXPECT_EQ(said.empty(), exit_code_ != kExitUsage) << said;
    return said;
  }

  CommandLine line_{"quorate", "", "1.0"};
  int exit_code_ = -1;
  std::optional<Option> partitions_given_;
  std::string topic_;
  std::string server_;
  std::string file_;
  int partitions_ = 0;
  bool alone_ = false;
  std::vector<std::string> configs_;
  std::vector<std::string> rest_;
};

TEST_F(CommandLineTest, TheChosenCommandRunsAndItsExitCodeIsReturned) {
  EXPECT_EQ(Said({"topic", "create", "t", "-p", "7"}), "");
  EXPECT_EQ(exit_code_, 7);
  EXPECT_EQ(Said({"topic", "create", "t"}), "");
  EXPECT_EQ(exit_code_, 100);
}

TEST_F(CommandLineTest, WhatDoesNotFitIsRefusedByName) {
  EXPECT_NE(Said({"topic", "create", "t", "-p", "10"}).find("--partitions"), std::string::npos);
  EXPECT_NE(Said({"topic", "create", "t", "--alone", "--bootstrap-server", "a:1"})
                .find(" excludes --alone"),
            std::string::npos);
}

TEST_F(CommandLineTest, WhatIsNeededWithoutAnotherOptionIsAskedFor) {
  EXPECT_NE(Said({"quorum"}).find("file is required"), std::string::npos);
  EXPECT_NE(Said({"quorum", ""}).find("file is required"), std::string::npos);
  EXPECT_EQ(Said({"quorum", "server.properties"}), "");
  EXPECT_EQ(Said({"quorum", "--alone"}), "");
}

TEST_F(CommandLineTest, AnUnknownCommandIsNamedWithTheNearest) {
  EXPECT_EQ(Said({"topics", "list"}),
            "error: quorate: there is no command 'topics'; the nearest is topic\n"
            "  next  quorate --help\n");
  EXPECT_EQ(Said({"topic", "creat", "t"}),
            "error: quorate topic: there is no command 'creat'; the nearest is create\n"
            "  next  quorate topic --help\n");
  EXPECT_EQ(Said({"zebra"}),
            "error: quorate: there is no command 'zebra'\n  next  quorate --help\n");
}

TEST_F(CommandLineTest, AnUnknownOptionIsNamedWithTheNearestWhereverItStands) {
  const std::string expected =
      "error: quorate topic create: there is no option --partition; the nearest is --partitions\n"
      "  next  quorate topic create --help\n";
  EXPECT_EQ(Said({"topic", "create", "t", "--partition", "3"}), expected);
  EXPECT_EQ(Said({"topic", "create", "--partition=3", "t"}), expected);
  EXPECT_EQ(Said({"topic", "create", "--partition", "3"}), expected);
}

TEST_F(CommandLineTest, AnOptionBeforeItsCommandIsSentBehindIt) {
  EXPECT_NE(Said({"--bootstrap-server", "a:1", "topic", "create", "t"})
                .find("--bootstrap-server belongs behind 'quorate topic create'"),
            std::string::npos);
}

TEST_F(CommandLineTest, NamesOfKafkasToolsLeadToOurs) {
  EXPECT_NE(Said({"topic", "create", "t", "--broker-list", "a:1"})
                .find("--broker-list; here it is --bootstrap-server"),
            std::string::npos);
  EXPECT_NE(Said({"kafka-topics.sh", "--list"}).find("quorate topic list"), std::string::npos);
  EXPECT_NE(Said({"kafka-topics.sh"}).find("quorate topic"), std::string::npos);
}

TEST_F(CommandLineTest, AnUnknownOptionBeforeAnotherProgramIsNotTheProgram) {
  EXPECT_NE(Said({"run", "--alon", "ls"}).find("no option --alon; the nearest is --alone"),
            std::string::npos);
}

TEST_F(CommandLineTest, WordsForAnotherProgramAreTakenAsTheyAre) {
  EXPECT_EQ(Said({"run", "--alone", "--", "./app", "--alone", "-x", "--", "y"}), "");
  EXPECT_EQ(rest_, (std::vector<std::string>{"./app", "--alone", "-x", "--", "y"}));
  EXPECT_EQ(Said({"run", "./app", "--topic", "t"}), "");
  EXPECT_EQ(rest_, (std::vector<std::string>{"./app", "--topic", "t"}));
  EXPECT_NE(Said({"run"}).find("a program is required"), std::string::npos);
  EXPECT_NE(Said({"run", "--"}).find("a program is required"), std::string::npos);
}

TEST_F(CommandLineTest, AnOptionTakesOneValueEachTime) {
  EXPECT_EQ(Said({"topic", "create", "-c", "a=1", "-c", "b=2", "orders"}), "");
  EXPECT_EQ(topic_, "orders");
  EXPECT_EQ(configs_, (std::vector<std::string>{"a=1", "b=2"}));
}

TEST_F(CommandLineTest, AShortOptionMayHaveAnEqualsSignBeforeItsValue) {
  EXPECT_EQ(Said({"topic", "create", "-c=-a=1", "-c", "-p=2", "-p=7", "orders"}), "");
  EXPECT_EQ(configs_, (std::vector<std::string>{"-a=1", "-p=2"}));
  EXPECT_EQ(exit_code_, 7);
}

TEST_F(CommandLineTest, TheDescriptionHasWhatAnOptionAccepts) {
  const CommandHelp root = line_.Describe();
  const CommandHelp& create = *root.CommandNamed("topic")->CommandNamed("create");
  EXPECT_EQ(create.path, "quorate topic create");
  EXPECT_EQ(create.OptionNamed("-p")->range, "1 to 9");
  EXPECT_EQ(create.OptionNamed("--topic")->argument, "topic");
  EXPECT_EQ(create.OptionNamed("--alone")->excludes,
            std::vector<std::string>{"--bootstrap-server"});
}

TEST_F(CommandLineTest, AnOptionOfOneValueIsRefusedTwice) {
  EXPECT_NE(Said({"topic", "create", "t", "-p", "3", "-p", "4"})
                .find("--partitions takes one value, and got 2: 3, 4"),
            std::string::npos);
}

TEST_F(CommandLineTest, WhereACommandIsMissingAllAreShown) {
  for (const std::vector<std::string>& words :
       {std::vector<std::string>{}, std::vector<std::string>{"topic"}}) {
    const std::string said = Said(words);
    EXPECT_NE(said.find("Commands:"), std::string::npos) << said;
    EXPECT_EQ(said.find("error"), std::string::npos) << said;
  }
}

TEST_F(CommandLineTest, AWordTooManyIsNamed) {
  EXPECT_NE(Said({"topic", "create", "a", "b"}).find("'b' is one word too many"),
            std::string::npos);
}

}  // namespace
}  // namespace quorate
