#include "cli/chaos/maintenance_command.h"

#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>

#include "absl/strings/str_split.h"
#include "base/posix/posix_file_system.h"
#include "base/printable.h"

namespace quorate {
namespace {

constexpr int kExitCodeOfSignals = 128;

// Returns errno.
int SpawnInForeground(const std::string& path, std::vector<std::string> words, bool keeps_stdout,
                      pid_t* pid) {
  std::vector<char*> argv;
  argv.reserve(words.size() + 1);
  for (std::string& word : words) argv.push_back(word.data());
  argv.push_back(nullptr);
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  if (!keeps_stdout) posix_spawn_file_actions_adddup2(&actions, STDERR_FILENO, STDOUT_FILENO);
  sigset_t ignored_here;
  sigemptyset(&ignored_here);
  sigaddset(&ignored_here, SIGPIPE);
  sigaddset(&ignored_here, SIGXFSZ);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  posix_spawnattr_setsigdefault(&attributes, &ignored_here);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGDEF);
  const int error = posix_spawn(pid, path.c_str(), &actions, &attributes, argv.data(), environ);
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&actions);
  return error;
}

}  // namespace

absl::Status MaintenanceCommand::Find() {
  const std::string& name = words_.at(0);
  const bool is_path = name.find('/') != std::string::npos;
  const char* const search = std::getenv("PATH");
  std::vector<std::string> candidates = {name};
  if (!is_path) {
    candidates = absl::StrSplit(search == nullptr ? "/usr/bin:/bin" : search, ':');
    for (std::string& directory : candidates) directory += (directory.empty() ? "./" : "/") + name;
  }
  PosixFileSystem files;
  for (const std::string& candidate : candidates) {
    if (files.IsDirectory(candidate) || access(candidate.c_str(), X_OK) != 0) continue;
    path_ = candidate;
    return absl::OkStatus();
  }
  if (is_path && files.Exists(name))
    return absl::PermissionDeniedError(Printable(name) + " is not an executable file");
  const char* const hint = name.find(' ') != std::string::npos ? "; for a line of shell, use sh -c"
                           : !is_path && files.Exists(name)    ? "; put ./ before its name"
                                                               : "";
  return absl::NotFoundError("there is no command " + Printable(ShellWord(name)) + hint);
}

absl::Status MaintenanceCommand::Start(bool keeps_stdout) {
  int error = SpawnInForeground(path_, words_, keeps_stdout, &pid_);
  if (error == ENOEXEC) {  // a script without #!
    std::vector<std::string> words = words_;
    words.front() = path_;
    words.insert(words.begin(), "sh");
    error = SpawnInForeground("/bin/sh", std::move(words), keeps_stdout, &pid_);
  }
  if (error == 0) return absl::OkStatus();
  return absl::FailedPreconditionError(
      Printable(path_) + " cannot be run: " +
      (error == ENOENT ? "the interpreter in its first line is missing, or that line ends with CRLF"
                       : std::strerror(error)));
}

bool MaintenanceCommand::Poll() {
  int status = 0;
  if (!exit_code_.has_value() && waitpid(pid_, &status, WNOHANG) == pid_)
    exit_code_ = WIFSIGNALED(status) ? kExitCodeOfSignals + WTERMSIG(status) : WEXITSTATUS(status);
  return exit_code_.has_value();
}

}  // namespace quorate
