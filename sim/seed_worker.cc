#include "sim/seed_worker.h"

#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "base/fault_point.h"
#include "base/posix/own_binary.h"
#include "sim/cluster/mutants.h"
#include "sim/cluster/simulation.h"
#include "sim/elections/elections_run.h"
#include "sim/recovery/recovery_run.h"
#include "sim/scenarios/directed.h"

namespace quorate::sim {
namespace {

constexpr size_t kLastWords = 20;

// The run of this process and where its story goes should it die of a signal.
const RunLog* dying_log = nullptr;
int dying_pipe = -1;
std::string& FailedCheck() {
  static auto* const message = new std::string;
  return *message;
}

// A report's lines of faults, as the shrinker wants them.
std::string Injected(const std::vector<std::pair<int, std::string>>& injected,
                     const std::vector<int>& requests) {
  std::string out;
  for (const auto& [number, kind] : injected)
    absl::StrAppendFormat(&out, "# %d %s\n", number, kind);
  for (const int number : requests) absl::StrAppendFormat(&out, "# %d strange request\n", number);
  return out;
}

// Tells the last that happened. Not safe in a signal handler in general; the process is lost, and
// whatever comes of it is more than nothing.
void TellLastWords(int signal) {
  std::string words;
  if (!FailedCheck().empty()) words = "? " + FailedCheck() + "\n";
  if (dying_log != nullptr) {
    words += Injected(dying_log->injected(), dying_log->requests());
    const auto& entries = dying_log->entries();
    const size_t first = entries.size() > kLastWords ? entries.size() - kLastWords : 0;
    for (size_t i = first; i < entries.size(); ++i) {
      words += "| " + Timed(entries[i].at, entries[i].text) + "\n";
    }
    if (!entries.empty()) {
      absl::StrAppendFormat(&words, "= simulated %.3f\n",
                            static_cast<double>(entries.back().at.since_zero().count()) / 1e6);
    }
  }
  if (write(dying_pipe, words.data(), words.size()) < 0) words.clear();
  raise(signal);
}

void ListenForDeath(int pipe) {
  dying_pipe = pipe;
  SetCheckFailureHook([](const std::string& message) { FailedCheck() = message; });
  struct sigaction action = {};
  action.sa_handler = TellLastWords;
  action.sa_flags = static_cast<int>(SA_RESETHAND | SA_NODEFER);
  for (int signal : {SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGILL}) {
    sigaction(signal, &action, nullptr);
  }
}

RunResult Run(const RunnerOptions& options, uint64_t seed) {
  Scenario scenario = options.directed.empty()
                          ? MakeScenario(seed, options.scenario)
                          : MakeDirected(*FindDirectedScenario(options.directed), seed);
  const ScopedMutants mutants(SitesOfMutant(options.mutant));
  if (scenario.profile == Profile::kElections) return ElectionsRun(scenario, options.loud).Run();
  if (scenario.profile == Profile::kRecovery) return RunRecovery(scenario, options.loud);
  Simulation simulation(scenario, options.loud);
  dying_log = &simulation.log();
  RunResult result = simulation.Run();
  dying_log = nullptr;
  return result;
}

// What a run leaves to tell it from others: the trace and the number of events.
std::string Fingerprint(const std::string& trace, uint64_t events) {
  return absl::StrFormat("%s (%d events)", trace, events);
}

// Runs `seed` by the command that is printed to repeat it: in a process that shares nothing with
// this one, neither memory nor the addresses that hash tables may depend on. Returns the run's
// fingerprint, or what went wrong.
std::string RepeatElsewhere(const RunnerOptions& options, uint64_t seed) {
  const std::string line = ReproductionLine(options, seed);
  const std::string command = OwnBinary() + line.substr(line.find(' ')) + " --json 2>/dev/null";
  FILE* const output = popen(command.c_str(), "r");
  if (output == nullptr) return "no run: " + std::string(strerror(errno));
  char text[4096] = {};
  const size_t size = fread(text, 1, sizeof(text) - 1, output);
  pclose(output);
  char trace[17] = {};
  unsigned long long events = 0;  // NOLINT: what %llu takes
  const char* const begin = std::strstr(text, "\"trace\":");
  if (size == 0 || begin == nullptr ||
      std::sscanf(begin, "\"trace\":\"%16[0-9a-f]\",\"events\":%llu", trace, &events) != 2) {
    return "no report of: " + command;
  }
  return Fingerprint(trace, events);
}

// The child's report: lines of a letter, a blank and a text: ! violation, | story, # injected
// fault, = field, ? the check that failed when it died.
std::string ReportOf(const RunnerOptions& options, uint64_t seed) {
  const RunResult result = Run(options, seed);
  std::string out;
  bool passed = result.violations.empty();
  for (const Violation& violation : result.violations) {
    absl::StrAppendFormat(&out, "! %s: %s\n", violation.checker, violation.text);
  }
  if (options.check_determinism && seed % 10 == 0) {
    const std::string first =
        Fingerprint(absl::StrFormat("%016x", result.trace_hash), result.events);
    const std::string again = RepeatElsewhere(options, seed);
    absl::StrAppendFormat(&out, "= twice 1\n");
    if (again != first) {
      passed = false;
      absl::StrAppendFormat(&out, "! determinism: traces %s and %s\n", first, again);
    }
  }
  for (const std::string& line : result.story) absl::StrAppendFormat(&out, "| %s\n", line);
  // Requests are many: only who shrinks a failure wants them.
  out += Injected(result.injected, passed ? std::vector<int>() : result.requests);
  for (const auto& [api, count] : result.strange.succeeded) {
    absl::StrAppendFormat(&out, "= answered:%s %d\n", api, count);
  }
  for (const auto& [error, count] : result.strange.errors) {
    absl::StrAppendFormat(&out, "= refused:%s %d\n", error, count);
  }
  for (const auto& [kind, count] : result.faults) {
    absl::StrAppendFormat(&out, "= fault:%s %d\n", kind, count);
  }
  for (const auto& [point, count] : result.points) {
    if (count > 0) absl::StrAppendFormat(&out, "= point:%s %d\n", point, count);
  }
  for (const std::string& point : result.deadly_points) {
    absl::StrAppendFormat(&out, "= end:%s 1\n", point);
  }
  for (const auto& [what, count] : result.effects) {
    absl::StrAppendFormat(&out, "= effect:%s %d\n", what, count);
  }
  absl::StrAppendFormat(
      &out,
      "= hash %016x\n= events %d\n= faults %d\n= acked %d\n= read %d\n"
      "= retries %d\n= commits %d\n= simulated %.3f\n= node_hours %.5f\n= healing %.3f\n"
      "= result %s\n",
      result.trace_hash, result.events, result.injected.size(), result.acked, result.read,
      result.retries, result.commits, result.simulated_seconds, result.node_hours,
      result.healing_seconds, passed ? "passed" : "failed");
  return out;
}

// Ends a report.
constexpr char kReportEnd = '\0';

// Runs what comes through `seeds` until there is no more.
[[noreturn]] void RunChild(const RunnerOptions& options, int seeds, int reports) {
  // Else the C library asks for its time zone's file again at every line of the nodes' logs.
  setenv("TZ", "UTC0", 1);
  ListenForDeath(reports);
  uint64_t seed = 0;
  while (read(seeds, &seed, sizeof(seed)) == sizeof(seed)) {
    const std::string report = ReportOf(options, seed) + kReportEnd;
    size_t written = 0;
    while (written < report.size()) {
      const ssize_t count = write(reports, report.data() + written, report.size() - written);
      if (count <= 0) _exit(0);
      written += static_cast<size_t>(count);
    }
  }
  _exit(0);
}

}  // namespace

std::string SeedReport::Checker() const {
  return violations.empty() ? "" : violations[0].substr(0, violations[0].find(':'));
}

const std::string& SeedReport::Field(const std::string& name) const {
  static const std::string kZero = "0";
  const auto it = fields.find(name);
  return it == fields.end() ? kZero : it->second;
}

SeedWorker::SeedWorker(const RunnerOptions& options) {
  int seeds[2];
  int reports[2];
  if (::pipe(seeds) != 0 || ::pipe(reports) != 0) std::abort();
  std::fflush(nullptr);
  pid_ = fork();
  if (pid_ < 0) std::abort();
  if (pid_ == 0) {
    close(seeds[1]);
    close(reports[0]);
    RunChild(options, seeds[0], reports[1]);
  }
  signal(SIGPIPE, SIG_IGN);  // Start may write to one that died
  close(seeds[0]);
  close(reports[1]);
  seeds_ = seeds[1];
  reports_ = reports[0];
}

SeedWorker::~SeedWorker() {
  close(seeds_);
  close(reports_);
  if (!lives()) return;
  // Workers started later may hold the other end of its pipes: it would wait for ever.
  kill(pid_, SIGTERM);
  waitpid(pid_, &status_, 0);
}

void SeedWorker::Start(uint64_t seed) {
  seed_ = seed;
  // One that died meanwhile says so when it is read from.
  if (write(seeds_, &seed, sizeof(seed)) < 0 && errno != EPIPE) std::abort();
}

std::optional<SeedReport> SeedWorker::Read() {
  char buffer[4096];
  const ssize_t count = read(reports_, buffer, sizeof(buffer));
  if (count > 0) {
    output_.append(buffer, static_cast<size_t>(count));
    if (output_.back() != kReportEnd) return std::nullopt;
    output_.pop_back();
    return Take();
  }
  waitpid(pid_, &status_, 0);
  pid_ = 0;
  return Take();
}

SeedReport SeedWorker::Take() {
  SeedReport report;
  report.seed = seed_;
  const std::string output = std::exchange(output_, "");
  std::string failed_check;
  const std::vector<std::string> lines = absl::StrSplit(output, '\n');
  for (const std::string& line : lines) {
    if (line.size() < 2) continue;
    const std::string text = line.substr(2);
    if (line[0] == '!') report.violations.push_back(text);
    if (line[0] == '|') report.story.push_back(text);
    if (line[0] == '?') failed_check = ": " + text;
    if (line[0] == '#') {
      report.injected.emplace_back(std::atoi(text.c_str()), text.substr(text.find(' ') + 1));
    }
    // The name of a field may have blanks in it, its value has none.
    if (line[0] == '=')
      report.fields[text.substr(0, text.rfind(' '))] = text.substr(text.rfind(' ') + 1);
  }
  report.passed = report.Field("result") == "passed";
  if (report.fields.find("result") != report.fields.end()) return report;
  report.violations.push_back(
      WIFSIGNALED(status_)
          ? absl::StrFormat("crash: the process died of signal %d (%s)%s", WTERMSIG(status_),
                            strsignal(WTERMSIG(status_)), failed_check)
          : absl::StrFormat("crash: the process left with code %d", WEXITSTATUS(status_)));
  return report;
}

SeedReport RunOne(const RunnerOptions& options, uint64_t seed) {
  SeedWorker worker(options);
  worker.Start(seed);
  while (true) {
    if (std::optional<SeedReport> report = worker.Read()) return *std::move(report);
  }
}

}  // namespace quorate::sim
