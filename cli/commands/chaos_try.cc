#include "cli/commands/chaos_try.h"

#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/functional/function_ref.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "base/posix/own_binary.h"
#include "base/posix/posix_file_system.h"
#include "base/status_macros.h"
#include "chaos/sweep/try_director.h"
#include "chaos/verdict_json.h"
#include "cli/commands/chaos_verdict.h"
#include "cluster/chaos_events.h"
#include "cluster/chaos_host.h"
#include "cluster/chaos_program.h"
#include "cluster/cluster_directory.h"
#include "cluster/kept_clusters.h"
#include "cluster/swept_program.h"
#include "node/config/server_config.h"

namespace quorate {
namespace {

using chaos::TryResult;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr int kTryPollMs = 10;
// Results are read again after so long, also if the program has done nothing: a transaction's
// become visible by themselves.
constexpr Micros kReadAgain = milliseconds(200);
// Without a script: a program that has its results and is quiet for so long has done with its
// round.
constexpr Micros kRest = milliseconds(250);
constexpr Micros kFirstPatience = seconds(30);
// Libraries that commit by themselves do so every 5 s.
constexpr Micros kAutoCommit = seconds(6);
// A program that makes requests all the time and gets nowhere has so many times the patience.
constexpr int kMostPatiences = 4;

// Whether a dozen clusters fit into the machine's shared memory: a container has 64 MB.
bool HasMemory() {
  struct statvfs space = {};
  return access("/dev/shm", W_OK) == 0 && statvfs("/dev/shm", &space) == 0 &&
         space.f_bavail * space.f_frsize > (1u << 30);
}

class TryRun {
 public:
  // Without `aim`, `script` has only its times.
  TryRun(const TrySetup& setup, chaos::Script script, std::optional<chaos::Aim> aim)
      : setup_(setup),
        script_(std::move(script)),
        aim_(std::move(aim)),
        director_(&clock_, setup.work.topic(), aim_, [this] { program_->Kill(); }) {}
  ~TryRun() { proxy_.reset(); }  // it calls the program

  absl::StatusOr<TryResult> Perform(const KeptCluster& cluster, const std::string& folder) {
    Q_RETURN_IF_ERROR(Prepare(cluster, folder));
    Q_RETURN_IF_ERROR(work_ == nullptr ? Watch() : Work());
    program_->End();
    result_.struck = director_.progress().struck;
    result_.story = director_.Story();
    result_.said = program_->Said();
    if (!aim_) result_.moments = director_.moments();
    if (longest_stall_ > kStarved) result_.not_judged = "this machine was too busy";
    if (result_.not_judged.empty() && (result_.struck || !aim_)) Q_RETURN_IF_ERROR(Judge());
    return std::move(result_);
  }

 private:
  absl::Status Prepare(KeptCluster cluster, const std::string& folder) {
    const ClusterAccess brokers = ClusterAccess::WithoutLogin(cluster.bootstrap);
    ChaosHost::Options options;
    options.login = brokers;
    options.proxy.brokers = {ParseEndpoint(cluster.bootstrap).value()};
    options.proxy.director = &director_;
    options.nodes = {{NodeId(1), options.proxy.brokers[0]}};
    Q_ASSIGN_OR_RETURN(proxy_, ChaosHost::Start(options));
    control_.url = proxy_->url();
    Q_RETURN_IF_ERROR(WakeCoordinators(control_));
    const auto in_folder = [&folder](const std::string& text) {
      return absl::StrReplaceAll(text, {{"{folder}", folder}});
    };
    // What the setup asks is no moment of the program.
    if (!setup_.setup.empty()) Q_RETURN_IF_ERROR(RunChaosSetup(in_folder(setup_.setup), cluster));
    if (!setup_.rounds.empty()) {
      Q_ASSIGN_OR_RETURN(work_, ChaosWork::Start(setup_.work, brokers, Micros(0)));
    }
    cluster.bootstrap = proxy_->bootstrap();
    cluster.chaos_url = proxy_->url();
    std::vector<std::string> words;
    for (const std::string& word : setup_.program) words.push_back(in_folder(word));
    program_ = std::make_unique<SweptProgram>(ProgramArguments(words, cluster),
                                              cluster.directory + "/program.log",
                                              /*may_finish=*/work_ == nullptr, control_, director_);
    return absl::OkStatus();
  }

  Micros QuietFor() const { return clock_.Now() - std::max(director_.progress().last_work, fed_); }
  bool IsStruck() const { return director_.progress().struck; }

  // Keeps the program running until `done`. False: it had no moment for so long as `patience`, or
  // has had several times that time.
  absl::StatusOr<bool> Wait(Micros patience, absl::FunctionRef<bool()> done) {
    const MonoTime begin = clock_.Now();
    while (true) {
      Q_RETURN_IF_ERROR(program_->Keep());
      Q_RETURN_IF_ERROR(trouble_);
      if (done()) return true;
      const MonoTime now = clock_.Now();
      if (now - std::max(begin, director_.progress().last_moment) > patience ||
          now - begin > kMostPatiences * patience)
        return false;
      if (stop_.Wait(kTryPollMs)) return absl::CancelledError("interrupted");
      longest_stall_ = std::max(longest_stall_, clock_.Now() - now);
    }
  }

  // "read orders:1" and so on, for all inputs so far.
  std::set<std::string> ForEachInput(const std::string& verb) const {
    std::set<std::string> names;
    for (int64_t i = 1; i <= work_->inputs(); ++i)
      names.insert(absl::StrFormat("%s %s:%d", verb, setup_.work.topic(), i));
    return names;
  }

  // Whether each input so far has its results; or was read, if none are expected.
  bool IsComplete() {
    if (setup_.work.results.empty()) {
      const std::set<std::string> names = ForEachInput("read");
      return std::all_of(names.begin(), names.end(), [this](const std::string& name) {
        return director_.HasPassed({name}) || director_.HasPassed({name + " (2)"});
      });
    }
    const MonoTime now = clock_.Now();
    const bool has_news =
        director_.progress().last_work >= results_read_ && QuietFor() >= Millis(kTryPollMs);
    if (is_complete_ || (!has_news && now - results_read_ < kReadAgain)) return is_complete_;
    results_read_ = now;
    const absl::StatusOr<size_t> missing = work_->Missing();
    trouble_.Update(missing.status());
    return is_complete_ = missing.ok() && *missing == 0;
  }

  absl::Status Feed(size_t round) {
    const int64_t first = work_->inputs() + 1;
    const int64_t last = setup_.rounds[round - 1];
    director_.BeginRound(static_cast<int32_t>(round));
    director_.Note(first == last ? absl::StrFormat("input %d comes", last)
                                 : absl::StrFormat("inputs %d to %d come", first, last));
    Q_RETURN_IF_ERROR(work_->FeedUpTo(last));
    is_complete_ = false;
    results_read_ = fed_ = clock_.Now();
    return absl::OkStatus();
  }

  // Until the program has done with a round, or the mishap has happened. False: it has stopped.
  absl::StatusOr<bool> Settle(size_t round) {
    if (aim_) {
      const std::set<std::string>& names = script_.rounds[static_cast<int32_t>(round)];
      return Wait(script_.patience, [&] {
        return IsStruck() || director_.HasPassed(names) ||
               (!names.contains(aim_->moment) && QuietFor() >= script_.calm && IsComplete());
      });
    }
    Q_ASSIGN_OR_RETURN(const bool complete,
                       Wait(script_.patience, [this] { return IsComplete(); }));
    if (!complete) return false;
    result_.slowest = std::max(result_.slowest, clock_.Now() - fed_);
    Q_RETURN_IF_ERROR(Wait(script_.patience, [this] { return QuietFor() >= kRest; }).status());
    if (round + 1 < setup_.rounds.size() || !director_.progress().is_member) return true;
    // A commit that comes by the clock is a moment, too.
    const auto has_committed = [this] {
      return director_.HasPassed(ForEachInput("commit")) ||
             director_.HasPassed(ForEachInput("txn-commit"));
    };
    Q_RETURN_IF_ERROR(Wait(kAutoCommit, has_committed).status());
    return true;
  }

  // All inputs that are left come at once. What a program does twice comes later than its results.
  absl::Status Close() {
    Q_RETURN_IF_ERROR(Feed(setup_.rounds.size()));
    const std::set<std::string>& names = script_.rounds[static_cast<int32_t>(setup_.rounds.size())];
    const bool commits = std::any_of(names.begin(), names.end(), [](const std::string& name) {
      return name.starts_with("commit ");
    });
    Q_RETURN_IF_ERROR(Wait(script_.patience, [&] {
                        const bool as_ever = aim_ && director_.HasPassed(names);
                        // Who has committed all does not come back to what is missing.
                        if (!IsComplete())
                          return as_ever && commits && QuietFor() >= 3 * script_.calm;
                        return QuietFor() >=
                               (as_ever && !program_->was_restarted() ? Millis(100) : script_.calm);
                      }).status());
    left_unread_ = setup_.work.results.empty() && !IsComplete();
    return absl::OkStatus();
  }

  absl::Status Work() {
    const MonoTime begin = clock_.Now();
    // No input comes before: a program may begin at the end of a topic.
    const auto awaits = [this] { return director_.progress().awaits_input; };
    Q_ASSIGN_OR_RETURN(bool goes_on, Wait(script_.patience, [&] {
                         return awaits() || (!aim_ && !program_->Failure().empty());
                       }));
    result_.start = clock_.Now() - begin;
    if (!aim_ && !awaits()) {
      result_.not_judged = program_->Failure().empty()
                               ? "the program did not ask for records of " + setup_.work.topic()
                               : program_->Failure();
      return absl::OkStatus();
    }
    if (!goes_on) script_.patience = 3 * script_.calm;  // it has had its time
    for (size_t round = 1; round < setup_.rounds.size() && goes_on && !IsStruck(); ++round) {
      Q_RETURN_IF_ERROR(Feed(round));
      Q_ASSIGN_OR_RETURN(goes_on, Settle(round));
    }
    return (aim_ ? IsStruck() : goes_on) ? Close() : absl::OkStatus();
  }

  // For a program without inputs: from its first moment on, and again from the first after the
  // mishap.
  absl::Status Watch() {
    const auto watch = [this](Micros time, bool until_struck) -> absl::Status {
      const MonoTime since = clock_.Now();
      const auto is_over = [&] { return program_->has_finished() || (until_struck && IsStruck()); };
      Q_RETURN_IF_ERROR(Wait(script_.patience, [&] {
                          return is_over() || director_.progress().last_moment > since ||
                                 !program_->Failure().empty();
                        }).status());
      result_.start = clock_.Now() - since;
      const MonoTime end = clock_.Now() + time;
      return Wait(time, [&] { return is_over() || clock_.Now() >= end; }).status();
    };
    if (aim_) Q_RETURN_IF_ERROR(watch(2 * setup_.watch, /*until_struck=*/true));
    if (aim_ && !IsStruck()) return absl::OkStatus();
    Q_RETURN_IF_ERROR(watch(setup_.watch, /*until_struck=*/false));
    // No input shows that it has stopped.
    result_.not_judged = program_->Failure();
    return absl::OkStatus();
  }

  absl::Status Judge() {
    std::string works;
    if (work_ != nullptr) {
      Q_ASSIGN_OR_RETURN(const std::vector<chaos::Work> found, work_->Works());
      works = chaos::WorksJson(found);
    }
    std::string failure = program_->Failure();
    if (failure.empty() && !director_.progress().awaits_input) {
      failure =
          "after this failure the program runs, and never asks for records: it or its library has "
          "given up, and the library's log says why";
    }
    Q_ASSIGN_OR_RETURN(result_.verdict, AskForVerdict(control_, works, failure));
    if (left_unread_ && nlohmann::json::parse(result_.verdict)["findings"].empty()) {
      result_.not_judged = "it did not read all inputs; --results lets that be judged";
    }
    return absl::OkStatus();
  }

  const TrySetup& setup_;
  chaos::Script script_;
  const std::optional<chaos::Aim> aim_;
  const PosixClock clock_;
  StopSignal stop_{StopSignal::Kind::kProcess};
  chaos::TryDirector director_;
  std::unique_ptr<ChaosHost> proxy_;
  ChaosControl control_;
  std::unique_ptr<ChaosWork> work_;  // null: there are no inputs
  std::unique_ptr<SweptProgram> program_;
  MonoTime fed_;              // the last inputs
  MonoTime results_read_;     // for the last time
  bool is_complete_ = false;  // they were then
  bool left_unread_ = false;  // inputs, by a program without results
  absl::Status trouble_;      // in reading them
  Micros longest_stall_{0};
  TryResult result_;
};

absl::StatusOr<TryResult> InFreshCluster(const TrySetup& setup, chaos::Script script,
                                         std::optional<chaos::Aim> aim) {
  KeepOptions keep;
  keep.binary = OwnBinary();
  keep.nodes = 1;
  keep.in_memory = HasMemory();
  keep.owner = getpid();
  Q_ASSIGN_OR_RETURN(const KeptCluster cluster, StartKeptCluster(keep));
  const absl::Cleanup end = [&cluster] {
    IgnoreError(EndKeptCluster(cluster), "it ends with this process");
  };
  PosixFileSystem files;
  Q_ASSIGN_OR_RETURN(const auto folder, ClusterDirectory::Make("", TemporaryBase(), files));
  return TryRun(setup, std::move(script), std::move(aim)).Perform(cluster, folder->path());
}

}  // namespace

absl::StatusOr<TryResult> RunWithoutMishap(const TrySetup& setup) {
  chaos::Script times;
  times.calm = 2 * kRest;
  times.patience = kFirstPatience;
  return InFreshCluster(setup, std::move(times), std::nullopt);
}

absl::StatusOr<TryResult> RunWithMishap(const TrySetup& setup, chaos::Script script,
                                        const chaos::Aim& aim, bool is_repeated) {
  if (is_repeated) {
    script.calm *= 2;
    script.patience *= 2;
  }
  return InFreshCluster(setup, std::move(script), aim);
}

}  // namespace quorate
