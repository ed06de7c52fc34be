// cli/terminal/command_line.h
//
// The commands of a program and their options: what they take, what their help says, what is said
// of a command line that does not fit. Stands over CLI11, whose headers cost half a minute
// wherever they are included: command_line.cc alone does so.
//
//   CommandLine line("tool", "Does things", "1.0");
//   auto options = std::make_shared<Options>();
//   Command create = line.root().AddCommand("create", "Create a thing");
//   create.Add("thing,--thing", &options->thing, "Its name").Required();
//   create.OnRun([options] { return Create(*options); });
//   return line.Run({argv, argv + argc});
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "cli/terminal/command_help.h"

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace quorate {

class CommandLine;

// What else a value has to be.
struct ValueCheck {
  std::string range;  // for the help: "1 to 9"
  // What is wrong with a value as it was typed; nothing if it fits.
  std::function<std::string(const std::string& value)> complaint;
};

// A handle; good as long as its CommandLine. What it changes it returns, for the next change.
class Option {
 public:
  Option Required();
  // The help shows the value that the variable has now.
  Option ShowDefault();
  Option Describe(const std::string& sentence);

  Option OneOf(const std::vector<std::string>& values);
  Option Between(int least, int most);
  Option Check(const ValueCheck& check);
  // One word holds several values.
  Option SplitAt(char delimiter);
  // Of a vector: all words behind each other are its values, up to the next option.
  Option TakesWords();

  Option Needs(Option other);
  Option Excludes(Option other);

  // Whether the command line has it; for OnRun.
  // For a flag that narrows a selection, where --flag=false would select everything.
  Option OnlyTrue();
  bool given() const;
  // Takes values as if the command line had them; for OnRun. Returns what is wrong with them, or
  // nothing. REQUIRES: !given().
  std::string Give(const std::vector<std::string>& values);

 private:
  friend class Command;
  Option(CLI::Option* option, OptionHelp* help) : option_(option), help_(help) {}

  CLI::Option* option_;
  OptionHelp* help_;
};

// A handle; good as long as its CommandLine.
class Command {
 public:
  // A command with others below it does nothing by itself: one of them has to follow, unless it
  // gets its OnRun after them.
  Command AddCommand(const std::string& name, const std::string& sentence);
  Command Alias(const std::string& name);

  // `names` as "-t,--topic", or "topic,--topic" for what can also stand without its name. `Value`
  // is a string, an int, int64_t, uint64_t or double, or a vector of strings, whose option may be
  // repeated; each time it takes one value. The variable outlives the parse, and stays as it is if
  // the option is not given.
  template <typename Value>
  Option Add(const std::string& names, Value* value, const std::string& sentence);
  Option AddFlag(const std::string& names, bool* value, const std::string& sentence);

  // One that was added, by a name of it: "--topic". It must exist.
  Option Get(const std::string& name) const;
  // The long names of its options, without their dashes.
  std::vector<std::string> OptionNames() const;
  // The command of this name beside this one. It must exist.
  Command Sibling(const std::string& name) const;

  // Refuses a command line without `option`, or with nothing as its value, as if it were required,
  // where `needed` says so once all values are there.
  void RequireIf(Option option, std::function<bool()> needed);

  // All words from the first that is no option on, with or without a -- before it, belong to
  // another program, and are taken as they are; an unknown option is refused. `name` is what a
  // refusal calls them if there are none; empty: there may be none.
  void TakeRest(std::vector<std::string>* words, const std::string& name);

  // What the help says below the options.
  void Footer(const std::string& text);
  // What the command does if none below it follows; returns the exit code.
  void OnRun(std::function<int()> run);
  // Has `prepare` called before that, once all values are there. If it returns another exit code
  // than that of success, that is the command's, and it does nothing. Several are called in order.
  void BeforeRun(std::function<int()> prepare);

 private:
  friend class CommandLine;
  Command(CLI::App* app, CommandLine* line) : app_(app), line_(line) {}

  CLI::App* app_;
  CommandLine* line_;
};

class CommandLine {
 public:
  CommandLine(const std::string& name, const std::string& sentence, const std::string& version);
  ~CommandLine();

  Command root() { return Command(app_.get(), this); }

  // The command `path` ("acl remove") rejects an empty value, which an unset shell variable gives
  // and which would otherwise mean "all" or 0. The options in `except` may have one.
  void RejectEmptyValues(const std::string& path, std::vector<std::string> except = {});

  // What the first page of the help says before the usage.
  void Introduce(const std::string& text) { introduction_ = text; }
  // The first page lists these commands under `heading`, after the earlier groups. They must exist.
  void GroupCommands(const std::string& heading, const std::vector<std::string>& names);
  // Every page lists those of `flags` that its command has under `heading`.
  void GroupOptions(const std::string& heading, const std::vector<std::string>& flags);
  // The program with all its commands.
  CommandHelp Describe() const;

  // Runs the command that `words`, from the program's name on, ask for, and returns its exit
  // code. Help and version go to stdout (kExitDone); why a command line is refused goes to stderr
  // (kExitUsage).
  int Run(std::vector<std::string> words);

 private:
  friend class Command;

  CommandHelp Describe(const CLI::App& command) const;
  OptionHelp Describe(const CLI::Option& option) const;

  std::unique_ptr<CLI::App> app_;
  std::string introduction_;
  std::vector<CommandGroup> groups_;
  std::map<std::string, std::string> heading_of_flag_;
  // Has the fields that CLI11 does not keep: the kind of the value, its choices and its range.
  std::map<const CLI::Option*, OptionHelp> option_help_;
  std::map<const CLI::App*, std::function<int()>> before_run_;
  int exit_code_ = 0;
  bool only_checks_ = false;
};

}  // namespace quorate
