// cli/terminal/program.h
//
// What the complete binary (cli/main.cc) and its first stage (cli/first_stage/) have in common.
#pragma once

#include <string>
#include <vector>

namespace quorate {

inline constexpr char kProgramSentence[] =
    "Quorate: a replicated log cluster that speaks the Kafka protocol, without ZooKeeper and "
    "without a JVM.";

// What --version prints. `commit` may be empty.
std::string FullVersion(const std::string& commit);

// REQUIRES: it is the first call of main, with main's arguments.
void PrepareProcess(int argc, char** argv);

// The arguments of main, without the first.
const std::vector<std::string>& ProcessArguments();

// Whether a failure of this command line has to print `false`: `eval "$(quorate cluster up)"` runs
// what is printed, and nothing would succeed.
bool PrintsForEval(const std::vector<std::string>& words);

}  // namespace quorate
