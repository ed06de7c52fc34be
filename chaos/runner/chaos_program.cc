#include "chaos/runner/chaos_program.h"

#include <fcntl.h>
#include <glog/logging.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <map>
#include <optional>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "base/posix/posix_blocking_pool.h"
#include "base/status_macros.h"
#include "chaos/runner/chaos_control.h"
#include "chaos/runner/output_lines.h"
#include "chaos/service/service_options.h"

namespace quorate {
namespace {

constexpr int kProgramExitTimeoutMs = 15'000;
constexpr int kSetupTimeoutMs = 600'000;
constexpr Micros kStartPause = std::chrono::seconds(1);
constexpr size_t kLongestLine = 1000;  // in a message
// A program that fails at its first record gets that again so much later: its group waits for the
// member that died, 45 s in most libraries.
constexpr Micros kNextFailure = std::chrono::seconds(75);

}  // namespace

std::vector<std::string> ProgramArguments(const std::vector<std::string>& words,
                                          const KeptCluster& cluster) {
  std::vector<std::string> all = {"/usr/bin/env", "BOOTSTRAP_SERVERS=" + cluster.bootstrap,
                                  "QUORATE_BOOTSTRAP_SERVER=" + cluster.bootstrap,
                                  "QUORATE_COMMAND_CONFIG=" + cluster.command_config(),
                                  std::string(kChaosVariable) + "=" + cluster.chaos_url};
  std::map<std::string, std::string> places = {{"{bootstrap}", cluster.bootstrap}};
  if (!cluster.registry_urls.empty()) {
    all.push_back("SCHEMA_REGISTRY_URL=" + cluster.registry_url());
    all.push_back("SCHEMA_REGISTRY_URLS=" + cluster.registry_urls);
    places["{schema-registry}"] = cluster.registry_url();
  }
  for (const std::string& word : words) all.push_back(absl::StrReplaceAll(word, places));
  return all;
}

std::string InFolder(const std::string& text, const std::string& folder) {
  return absl::StrReplaceAll(text, {{"{folder}", folder}});
}

// As env says that there is none, or that it is not to be executed.
bool MeansNoProgram(const std::string& how) {
  return how == "exited with 127" || how == "exited with 126";
}

std::string ShortNameOf(const std::vector<std::string>& program) {
  constexpr size_t kLongest = 100;
  std::string name = absl::StrJoin(program, " ");
  if (name.size() <= kLongest) return name;
  size_t end = kLongest;
  while (end > 0 && (name[end] & 0xc0) == 0x80) --end;  // not within a character
  return name.substr(0, end) + "...";
}

// Passes on to standard error what a program says, and remembers its last line.
class ChaosProgram::Output {
 public:
  static absl::StatusOr<std::unique_ptr<Output>> Open(const std::string& prefix, bool is_shown) {
    std::array<int, 2> ends{};
    if (pipe2(ends.data(), O_CLOEXEC) != 0)
      return absl::InternalError("cannot create a pipe for the application");
    return std::unique_ptr<Output>(new Output(ends, prefix, is_shown));
  }
  ~Output() {
    Finish();
    for (const int descriptor : {said_, to_say_}) close(descriptor);
  }

  // The program writes there.
  std::string path() const { return absl::StrFormat("/proc/self/fd/%d", to_say_); }

  // The program has ended. What it left behind may still write.
  void Mark(bool has_crashed) { Write(has_crashed ? kCrashed : kSucceeded); }
  // That was not blank, before the latest Mark. Nothing is passed on any more.
  std::string LastLine() {
    Finish();
    return last_line_.substr(0, kLongestLine);
  }
  std::string Around(MonoTime at, MonoTime begin) {
    Finish();
    return lines_.Around(at, begin);
  }

 private:
  Output(std::array<int, 2> ends, const std::string& prefix, bool is_shown)
      : said_(ends[0]),
        to_say_(ends[1]),
        is_shown_(is_shown),
        lines_(prefix, /*is_brief=*/isatty(STDERR_FILENO) != 0) {
    reader_ = std::make_unique<PosixBlockingPool>(1, "chaos-output");
    reader_->Run([this] { PassOn(); });
  }

  void Write(char kind) const {
    const std::array<char, 2> mark = {kEnd, kind};
    PCHECK(write(to_say_, mark.data(), mark.size()) > 0);
  }

  void Finish() {
    if (is_finishing_.exchange(true)) return;
    Write(kFinished);
    reader_.reset();
    last_line_ = lines_.last_line();
    Show(lines_.EndRun(/*has_crashed=*/false));
  }

  // Up to the mark of Finish, because others may still hold the pipe.
  void PassOn() {
    std::array<char, 4096> piece{};
    for (bool follows_end = false, is_over = false; !is_over;) {
      const ssize_t got = read(said_, piece.data(), piece.size());
      lines_.SetTime(PosixClock().Now());
      std::string shown;
      for (const char& c : std::string_view(piece.data(), std::max<ssize_t>(got, 0))) {
        if (std::exchange(follows_end, c == kEnd) && c >= kCrashed && c <= kFinished) {
          is_over |= c == kFinished && is_finishing_;
          if (c != kFinished) shown += lines_.EndRun(c == kCrashed);
        } else if (c != kEnd) {
          shown += lines_.Add({&c, 1});
        }
      }
      Show(shown);
    }
  }

  void Show(const std::string& text) const {
    if (is_shown_) std::fwrite(text.data(), 1, text.size(), stderr);
  }

  // In the pipe, kEnd and one of the others follow all that the program wrote.
  static constexpr char kEnd = '\0';
  static constexpr char kCrashed = '\1';
  static constexpr char kSucceeded = '\2';
  static constexpr char kFinished = '\3';

  const int said_;
  const int to_say_;
  const bool is_shown_;
  OutputLines lines_;  // the reader's until it has ended
  std::atomic<bool> is_finishing_ = false;
  std::string last_line_;
  std::unique_ptr<PosixBlockingPool> reader_;
};

ChaosProgram::ChaosProgram(const std::vector<std::string>& words, const KeptCluster& cluster,
                           SayLine say, std::string name,
                           const std::vector<std::string>& second_words)
    : say_(std::move(say)),
      exists_(!words.empty()),
      name_(std::move(name)),
      arguments_(ProgramArguments(words, cluster)),
      second_arguments_(ProgramArguments(second_words.empty() ? words : second_words, cluster)),
      process_(std::make_unique<ChildProcess>(arguments_, /*log_path=*/"")) {}

ChaosProgram::~ChaosProgram() { Kill(); }

absl::Status ChaosProgram::Start() {
  if (!exists_) return absl::OkStatus();
  if (output_ == nullptr) {
    const std::string prefix = absl::StrFormat("  %s | ", name_.empty() ? "app" : name_);
    Q_ASSIGN_OR_RETURN(output_, Output::Open(prefix, shows_output_));
    process_ = std::make_unique<ChildProcess>(arguments_, output_->path());
  }
  next_start_ = clock_.Now() + kStartPause;
  was_killed_ = false;
  return process_->Start([this](pid_t group) { return guard_.Guard(group); });
}

std::string ChaosProgram::output_path() const { return output_ == nullptr ? "" : output_->path(); }

void ChaosProgram::Kill() {
  was_killed_ = process_->running();
  process_->SignalAll(SIGKILL);
}

absl::Status ChaosProgram::OnEnd(const std::string& how) {
  if (MeansNoProgram(how)) {
    return absl::NotFoundError(chaos::NameOfService(name_) + " cannot be started");
  }
  say_(absl::StrFormat("  %s %s; restarting it", chaos::NameOfService(name_),
                       was_killed_ ? "was killed by the test" : how));
  if (was_killed_) return absl::OkStatus();
  output_->Mark(/*has_crashed=*/how != kProgramSucceeded);
  ends_.Add(how);
  if (on_crash_ && how != kProgramSucceeded) on_crash_();
  last_end_ = clock_.Now();
  return absl::OkStatus();
}

absl::Status ChaosProgram::Keep() {
  if (const std::optional<std::string> how = process_->Reap()) Q_RETURN_IF_ERROR(OnEnd(*how));
  if (process_->running() || clock_.Now() < next_start_) return absl::OkStatus();
  return Start();
}

void ChaosProgram::End() {
  if (!process_->running()) return;
  const pid_t group = process_->pid();
  process_->SignalAll(SIGTERM);
  process_->WaitOrKill(kProgramExitTimeoutMs);
  kill(-group, SIGKILL);  // what it started and left behind
}

std::string ChaosProgram::Failure() {
  const std::string failure = ends_.Failure(chaos::NameOfService(name_));
  if (failure.empty() || clock_.Now() - last_end_ > kNextFailure) return "";
  const std::string line = output_->LastLine();
  return line.empty() ? failure : failure + "; its last output: " + line;
}

std::string ChaosProgram::LogAround(MonoTime at, MonoTime begin) {
  return output_ == nullptr ? "" : output_->Around(at, begin);
}

absl::Status RunChaosSetup(const std::string& command, const KeptCluster& cluster) {
  ChildProcess process(ProgramArguments({"/bin/sh", "-c", command}, cluster), /*log_path=*/"");
  if (const absl::Status started = process.Start(); !started.ok()) return started;
  const std::string how = process.WaitOrKill(kSetupTimeoutMs);
  if (how == kProgramSucceeded) return absl::OkStatus();
  return absl::AbortedError("the command of --setup " + how);
}

}  // namespace quorate
