#include "client/blocking/aws/credential_process.h"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <optional>
#include <string>

#include "absl/cleanup/cleanup.h"
#include "base/posix/child_process.h"
#include "base/posix/posix_clock.h"
#include "base/printable.h"
#include "base/status_macros.h"

namespace quorate {

absl::StatusOr<std::string> RunCredentialProcess(const std::string& command, Micros timeout,
                                                 const std::function<bool()>& is_interrupted) {
  constexpr int kPollMs = 20;
  constexpr size_t kMaxOutputBytes = 1 << 20;
  const auto failure = [](const std::string& how) {
    return absl::FailedPreconditionError("no AWS credentials: the profile's credential_process " +
                                         how);
  };
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) return failure("cannot be given a pipe");
  const int nothing = open("/dev/null", O_RDONLY | O_CLOEXEC);
  ChildProcess child({"/bin/sh", "-c", command}, "");
  child.SetStreams({nothing, ends[1], STDERR_FILENO});
  const absl::Status started = child.Start();
  close(nothing);
  close(ends[1]);
  const absl::Cleanup end_all = [&] {
    child.SignalAll(SIGKILL);
    close(ends[0]);
  };
  Q_RETURN_IF_ERROR(started);
  const PosixClock clock;
  const MonoTime deadline = clock.Now() + timeout;
  std::string output;
  // A daemon that it has started may keep the pipe open, so the end of the pipe does not count.
  std::optional<std::string> ending;
  for (pollfd entry{ends[0], POLLIN, 0}; output.size() <= kMaxOutputBytes;) {
    if (is_interrupted()) return absl::CancelledError("interrupted");
    if (clock.Now() >= deadline)
      return failure("has not ended within " + Counted(timeout / Millis(1000), "second"));
    if (poll(&entry, 1, ending ? 0 : kPollMs) > 0) {
      std::array<char, 4096> piece{};
      const ssize_t length = read(ends[0], piece.data(), piece.size());
      if (length > 0) output.append(piece.data(), static_cast<size_t>(length));
      if (length == 0) entry.fd = -1;
    } else if (!ending) {
      ending = child.Reap();
    } else {
      return child.has_succeeded() ? absl::StatusOr<std::string>(output) : failure(*ending);
    }
  }
  return failure("prints more than 1 MB");
}

}  // namespace quorate
