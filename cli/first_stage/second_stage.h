// cli/first_stage/second_stage.h
//
// SecondStage: the build of the complete binary, as a process of the first stage sees it. The
// script bazel/second_stage keeps these files in bazel-bin/cli:
//
//   quorate                        a link to this program, until the complete binary replaces it
//   first_stage/quorate            this program
//   first_stage/second_stage.lock  locked while the script runs; contains the command that runs it
//
// Without the lock file, this program was built or copied by hand, and no complete binary belongs
// to it. Thread-compatible.
#pragma once

#include <filesystem>
#include <string>

#include "absl/status/status.h"
#include "base/file_system.h"

namespace quorate {

class SecondStage {
 public:
  // `files` outlives this object.
  SecondStage(FileSystem& files, const std::filesystem::path& own_binary);

  // The path of `quorate` in both stages.
  std::string binary() const { return binary_; }

  // Returns OK once binary() is complete. If it has to wait, it says so on standard error, and
  // names `command` as the reason.
  // BLOCKS. ERRORS: kFailedPrecondition if no build is running, or if it ends without the binary.
  absl::Status Await(const std::string& command);

  // The command that finishes the build.
  std::string FinishingCommand();

 private:
  bool IsComplete() const;
  bool IsBuilding();

  FileSystem& files_;
  const std::filesystem::path own_binary_;
  const std::filesystem::path lock_;
  const std::filesystem::path binary_;
};

}  // namespace quorate
