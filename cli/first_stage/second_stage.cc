#include "cli/first_stage/second_stage.h"

#include <chrono>
#include <system_error>
#include <thread>

#include "absl/status/statusor.h"
#include "cli/terminal/output.h"

namespace quorate {
namespace {

constexpr std::chrono::milliseconds kBuildPollInterval(100);

}  // namespace

SecondStage::SecondStage(FileSystem& files, const std::filesystem::path& own_binary)
    : files_(files),
      own_binary_(own_binary),
      lock_(own_binary.parent_path() / "second_stage.lock"),
      binary_(files.Exists(lock_) ? own_binary.parent_path().parent_path() / "quorate"
                                  : own_binary) {}

bool SecondStage::IsComplete() const {
  std::error_code missing;
  return binary_ != own_binary_ &&
         std::filesystem::is_regular_file(std::filesystem::symlink_status(binary_, missing));
}

bool SecondStage::IsBuilding() {
  return files_.Exists(lock_) && absl::IsFailedPrecondition(files_.Lock(lock_).status());
}

absl::Status SecondStage::Await(const std::string& command) {
  for (bool has_waited = false;; has_waited = true) {
    // In this order, because the script installs the binary before it releases the lock.
    const bool is_building = IsBuilding();
    if (IsComplete()) return absl::OkStatus();
    if (!is_building) {
      return absl::FailedPreconditionError(has_waited ? "not built yet, and the build has stopped"
                                                      : "not built yet, and no build is running");
    }
    if (!has_waited) SayOnStderr("note: " + command + " is not built yet; waiting for the build");
    std::this_thread::sleep_for(kBuildPollInterval);
  }
}

std::string SecondStage::FinishingCommand() {
  const absl::StatusOr<std::string> written = files_.ReadFile(lock_);
  return written.ok() && !written->empty() ? *written : "bazel/build //cli:quorate";
}

}  // namespace quorate
