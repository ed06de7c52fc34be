#include "cli/terminal/program.h"

#include <algorithm>

#include "base/posix/own_binary.h"
#include "cli/terminal/output.h"
#include "cli/terminal/version.h"
#include "metadata/levels.h"
#include "security/keys/openssl_exit.h"

namespace quorate {
namespace {

std::vector<std::string>& ArgumentsOfMain() {
  static auto* const kArguments = new std::vector<std::string>();
  return *kArguments;
}

}  // namespace

const std::vector<std::string>& ProcessArguments() { return ArgumentsOfMain(); }

std::string FullVersion(const std::string& commit) {
  return std::string(kVersion) + " metadata level " + std::to_string(MetadataLevel()) +
         (commit.empty() ? "" : ", commit " + commit);
}

void PrepareProcess(int argc, char** argv) {
  HoldStandardDescriptors(argv);
  KeepOpenSslDuringExit();
  if (argc == 0) return;
  TakeOwnName(argv[0]);
  ArgumentsOfMain().assign(argv + 1, argv + argc);
}

bool PrintsForEval(const std::vector<std::string>& words) {
  return words.size() > 2 && words[1] == "cluster" && words[2] == "up" &&
         std::none_of(words.begin(), words.end(),
                      [](const std::string& word) { return word.ends_with("json"); });
}

}  // namespace quorate
