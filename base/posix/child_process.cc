#include "base/posix/child_process.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_format.h"

namespace quorate {
namespace {

std::string Ending(int wait_status) {
  if (WIFSIGNALED(wait_status)) {
    return absl::StrFormat("killed by signal %d (%s)", WTERMSIG(wait_status),
                           strsignal(WTERMSIG(wait_status)));
  }
  return absl::StrFormat("exited with %d", WEXITSTATUS(wait_status));
}

// In the child: only async-signal-safe calls.
[[noreturn]] void Exec(char* const* argv, int log_descriptor, pid_t parent, int gate,
                       const std::optional<std::array<int, 3>>& streams) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) _exit(127);  // The parent died before the request took effect.
  setpgid(0, 0);                        // Ctrl-C reaches the supervisor alone.
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  signal(SIGPIPE, SIG_DFL);  // The supervisor ignores it.
  dup2(log_descriptor, STDOUT_FILENO);
  dup2(log_descriptor, STDERR_FILENO);
  const int null_descriptor = open("/dev/null", O_RDONLY);
  if (null_descriptor >= 0) dup2(null_descriptor, STDIN_FILENO);
  for (int i = 0; streams && i < 3; ++i) dup2((*streams)[i], i);
  eventfd_t opened = 0;
  while (gate >= 0 && eventfd_read(gate, &opened) != 0 && errno == EINTR) {
  }
  execv(argv[0], argv);
  _exit(127);
}

}  // namespace

absl::StatusOr<int> OpenProcess(pid_t process) {
  const int descriptor = static_cast<int>(syscall(SYS_pidfd_open, process, 0));
  if (descriptor >= 0) return descriptor;
  if (errno == ESRCH) return absl::NotFoundError(absl::StrFormat("no process %d", process));
  return absl::InternalError(absl::StrFormat("pidfd_open: %s", strerror(errno)));
}

ChildProcess::ChildProcess(std::vector<std::string> arguments, std::string log_path)
    : arguments_(std::move(arguments)), log_path_(std::move(log_path)) {}

ChildProcess::~ChildProcess() {
  if (!running()) return;
  Signal(SIGKILL);
  int wait_status = 0;
  waitpid(pid_, &wait_status, 0);
}

absl::Status ChildProcess::Start(const std::function<absl::Status(pid_t)>& prepare) {
  if (running()) return absl::FailedPreconditionError("the process runs already");
  const int gate = prepare ? eventfd(0, EFD_CLOEXEC) : -1;
  if (prepare && gate < 0)
    return absl::InternalError(absl::StrFormat("eventfd: %s", strerror(errno)));
  const absl::Cleanup close_gate = [gate] {
    if (gate >= 0) close(gate);
  };
  const int log_descriptor =
      log_path_.empty() ? fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0)
                        : open(log_path_.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
  if (log_descriptor < 0) {
    return absl::InternalError(absl::StrFormat("%s: %s", log_path_, strerror(errno)));
  }
  std::vector<char*> argv;
  for (std::string& argument : arguments_) argv.push_back(argument.data());
  argv.push_back(nullptr);
  const pid_t parent = getpid();
  const pid_t child = fork();
  if (child == 0 && is_detached_) ioctl(open("/dev/tty", O_RDWR | O_CLOEXEC), TIOCNOTTY);
  if (child == 0) Exec(argv.data(), log_descriptor, parent, gate, streams_);
  const int error = errno;
  close(log_descriptor);
  if (child < 0) return absl::InternalError(absl::StrFormat("fork: %s", strerror(error)));
  setpgid(child, child);  // Here too: SignalAll may come before the child's own call.
  pid_ = child;
  if (!prepare) return absl::OkStatus();
  absl::Status prepared = prepare(child);
  if (prepared.ok()) {
    eventfd_write(gate, 1);
  } else {
    WaitOrKill(/*timeout_ms=*/0);
  }
  return prepared;
}

void ChildProcess::Signal(int signal_number) {
  if (running()) kill(pid_, signal_number);
}

void ChildProcess::SignalAll(int signal_number) {
  if (running()) kill(-pid_, signal_number);
}

std::optional<std::string> ChildProcess::Reap() {
  if (!running()) return std::nullopt;
  int wait_status = 0;
  if (waitpid(pid_, &wait_status, WNOHANG) != pid_) return std::nullopt;
  pid_ = -1;
  has_succeeded_ = wait_status == 0;
  return Ending(wait_status);
}

std::string ChildProcess::WaitOrKill(int timeout_ms) {
  if (!running()) return "not running";
  if (const absl::StatusOr<int> process = OpenProcess(pid_); process.ok()) {
    pollfd poll_entry{*process, POLLIN, 0};
    const int ready = poll(&poll_entry, 1, timeout_ms);
    close(*process);
    if (ready == 0) Signal(SIGKILL);
  } else {
    Signal(SIGKILL);
  }
  int wait_status = 0;
  waitpid(pid_, &wait_status, 0);
  pid_ = -1;
  has_succeeded_ = wait_status == 0;
  return Ending(wait_status);
}

}  // namespace quorate
