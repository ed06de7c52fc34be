#include "chaos/runner/user_command.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/status_macros.h"
#include "chaos/runner/chaos_program.h"
#include "chaos/service/input_set.h"

namespace quorate {
namespace {

constexpr size_t kMaxCommandOutput = size_t{16} << 20;
constexpr size_t kMaxQuotedOutput = 500;

void CloseAll(const std::array<int, 3>& descriptors) {
  for (const int one : descriptors) {
    if (one >= 0) close(one);
  }
}

}  // namespace

UserCommand::UserCommand(const Call& call, const KeptCluster& cluster)
    : option_(call.option),
      timeout_(call.timeout),
      process_(ProgramArguments({"/bin/sh", "-c", call.command}, cluster), "/dev/null") {}

UserCommand::~UserCommand() { CloseAll(watched_); }

absl::StatusOr<std::unique_ptr<UserCommand>> UserCommand::Start(const Call& call,
                                                                const KeptCluster& cluster) {
  std::unique_ptr<UserCommand> command(new UserCommand(call, cluster));
  std::array<int, 3> streams = {memfd_create("input", MFD_CLOEXEC), -1, -1};
  const absl::Cleanup close_streams = [&streams] { CloseAll(streams); };
  bool is_ready =
      pwrite(streams[0], call.input.data(), call.input.size(), 0) == std::ssize(call.input);
  for (size_t i = 0; i < 2 && is_ready; ++i) {
    std::array<int, 2> ends = {-1, -1};
    is_ready = pipe2(ends.data(), O_CLOEXEC) == 0 && fcntl(ends[0], F_SETFL, O_NONBLOCK) == 0;
    command->watched_[i] = ends[0];
    streams[i + 1] = ends[1];
  }
  if (!is_ready) {
    return absl::InternalError(
        absl::StrFormat("%s cannot be started: %s", call.option, std::strerror(errno)));
  }
  command->process_.SetStreams(streams);
  Q_RETURN_IF_ERROR(
      command->process_.Start([&](pid_t group) { return command->guard_.Guard(group); }));
  Q_ASSIGN_OR_RETURN(command->watched_[2], OpenProcess(command->process_.pid()));
  return command;
}

CommandOutcome UserCommand::Run(const Call& call, const KeptCluster& cluster) {
  const auto command = Start(call, cluster);
  if (!command.ok()) return {command.status(), "", ""};
  while (true) {
    if (auto outcome = (*command)->Wait(call.timeout)) return *std::move(outcome);
  }
}

bool UserCommand::ReadOutputs() {
  std::array<char, 65536> piece{};
  for (size_t i = 0; i < 2; ++i) {
    std::string& text = i == 0 ? outcome_.output : outcome_.errors;
    while (watched_[i] >= 0 && text.size() <= kMaxCommandOutput) {
      const ssize_t got = read(watched_[i], piece.data(), piece.size());
      if (got == 0) close(std::exchange(watched_[i], -1));
      if (got <= 0) break;
      text.append(piece.data(), static_cast<size_t>(got));
    }
  }
  return std::max(outcome_.output.size(), outcome_.errors.size()) <= kMaxCommandOutput;
}

absl::Status UserCommand::Failure(absl::StatusCode code, const std::string& what) const {
  const std::string all = outcome_.errors + outcome_.output;
  std::string said(absl::StripAsciiWhitespace(all));
  // A traceback ends with its cause.
  if (said.size() > kMaxQuotedOutput)
    said = said.substr(0, kMaxQuotedOutput / 2) + " ... " +
           said.substr(said.size() - kMaxQuotedOutput / 2);
  return {code, absl::StrFormat("%s %s%s%s", option_, what, said.empty() ? "" : ": ",
                                chaos::Excerpt(said, said.size()))};
}

std::optional<CommandOutcome> UserCommand::Wait(Millis time) {
  QCHECK(process_.running());
  const MonoTime end = std::min(deadline_, clock_.Now() + time);
  while (true) {
    std::array<pollfd, 3> waiting{};
    for (size_t i = 0; i < waiting.size(); ++i) waiting[i] = {watched_[i], POLLIN, 0};
    const int64_t left_ms = std::chrono::ceil<Millis>(end - clock_.Now()).count();
    poll(waiting.data(), waiting.size(), static_cast<int>(std::max<int64_t>(left_ms, 0)));
    const std::optional<std::string> how = process_.Reap();
    if (!ReadOutputs()) {
      outcome_.status = absl::ResourceExhaustedError(option_ + " printed more than 16 MiB");
    } else if (how && *how != kProgramSucceeded) {
      outcome_.status = Failure(
          MeansNoProgram(*how) ? absl::StatusCode::kNotFound : absl::StatusCode::kUnavailable,
          *how);
    } else if (!how && clock_.Now() >= deadline_) {
      outcome_.status =
          Failure(absl::StatusCode::kDeadlineExceeded,
                  absl::StrFormat("did not finish within %d s", timeout_.count() / 1000));
    }
    if (how || !outcome_.status.ok()) return std::move(outcome_);
    if (clock_.Now() >= end) return std::nullopt;
  }
}

absl::StatusOr<std::string> RunResultsCommand(const std::string& command,
                                              const KeptCluster& cluster, Millis timeout) {
  CommandOutcome outcome = UserCommand::Run({"--results-command", command, "", timeout}, cluster);
  Q_RETURN_IF_ERROR(outcome.status);
  // A pipeline exits with 0 although its query has failed.
  if (!outcome.output.empty() || outcome.errors.empty()) return std::move(outcome.output);
  return absl::UnavailableError(
      "--results-command printed only to stderr: " +
      chaos::Excerpt(std::string(absl::StripAsciiWhitespace(outcome.errors)), kMaxQuotedOutput));
}

}  // namespace quorate
