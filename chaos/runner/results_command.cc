#include "chaos/runner/results_command.h"

#include <csignal>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "base/posix/posix_file_system.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "chaos/runner/chaos_program.h"
#include "cluster/child_process.h"
#include "cluster/cluster_directory.h"

namespace quorate {

absl::StatusOr<std::string> RunResultsCommand(const std::string& command,
                                              const KeptCluster& cluster, Millis timeout) {
  constexpr size_t kMaxOutput = 16 << 20;
  constexpr size_t kMaxQuoted = 500;
  PosixFileSystem files;
  Q_ASSIGN_OR_RETURN(const auto directory, ClusterDirectory::Make("", TemporaryBase(), files));
  // `head` bounds both outputs, and hides the exit code, which therefore goes to a file too.
  const std::string script = absl::StrFormat(
      R"({ { sh -c "$1"; echo $? >"$0/code"; } | stdbuf -o0 head -c %d >"$0/out"; } 2>&1 |)"
      R"( stdbuf -o0 head -c %d >"$0/err")",
      kMaxOutput, kMaxOutput);
  ChildProcess process(
      ProgramArguments({"/bin/sh", "-c", script, directory->path(), command}, cluster),
      "/dev/null");
  Q_RETURN_IF_ERROR(process.Start());
  const pid_t group = process.pid();
  const bool has_ended = process.WaitOrKill(static_cast<int>(timeout.count())) == kProgramSucceeded;
  kill(-group, SIGKILL);  // what it started
  const auto read = [&](const char* name) {
    return files.ReadFile(directory->path() + name, kMaxOutput).value_or("");
  };
  std::string output = read("/out");
  const std::string how = "exited with " + std::string(absl::StripAsciiWhitespace(read("/code")));
  if (output.size() >= kMaxOutput)
    return absl::ResourceExhaustedError("--results-command printed more than 16 MiB");
  // A pipeline exits with 0 although its query has failed.
  const bool only_complains = output.empty() && !read("/err").empty();
  if (has_ended && how == kProgramSucceeded && !only_complains) return output;
  const std::string said(absl::StripAsciiWhitespace((read("/err") + output).substr(0, kMaxQuoted)));
  const std::string quoted = said.empty() ? "" : ": " + Printable(said);
  if (!has_ended)
    return absl::DeadlineExceededError(absl::StrFormat(
        "--results-command did not finish within %d s%s", timeout.count() / 1000, quoted));
  return absl::Status(
      MeansNoProgram(how) ? absl::StatusCode::kNotFound : absl::StatusCode::kUnavailable,
      "--results-command " + (how == kProgramSucceeded ? "printed only to stderr" : how) + quoted);
}

}  // namespace quorate
