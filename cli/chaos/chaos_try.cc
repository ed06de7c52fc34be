#include "cli/chaos/chaos_try.h"

#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "base/json_parse.h"
#include "base/posix/own_binary.h"
#include "base/posix/posix_file_system.h"
#include "base/status_macros.h"
#include "chaos/runner/chaos_program.h"
#include "chaos/runner/swept_program.h"
#include "chaos/sweep/try_director.h"
#include "chaos/verdict_json.h"
#include "cli/chaos/chaos_verdict.h"
#include "cli/chaos/try_failures.h"
#include "cli/chaos/try_session.h"
#include "cluster/cluster_directory.h"
#include "cluster/kept_clusters.h"

namespace quorate {
namespace {

using chaos::TryResult;
using std::chrono::milliseconds;
using std::chrono::seconds;

// Without a script: a program that has its results and is quiet for so long has done with its
// round.
constexpr Micros kRest = milliseconds(250);
constexpr Micros kFirstPatience = seconds(30);
// After a failure that has used up the closing inputs, so many more follow.
constexpr int64_t kExtraClosing = 8;
// A fault-free run that is drained for this long will have no more results.
constexpr Micros kDrained = seconds(10);
// No offset tells whether an input of --input-command is lost or late. An outbox often takes a row
// back from a dead relay after 30 s.
constexpr Micros kAcceptedStall = seconds(35);
// Some services connect only when they have work.
constexpr Micros kLazyStart = seconds(10);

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
      : setup_(setup), script_(std::move(script)), aim_(std::move(aim)), session_(setup, aim_) {}

  absl::StatusOr<TryResult> Perform(const KeptCluster& cluster, const std::string& folder) {
    absl::Status done = session_.Prepare(cluster, folder);
    if (absl::IsAlreadyExists(done)) return NotJudged(done);
    Q_RETURN_IF_ERROR(done);
    done = session_.work() == nullptr ? Watch() : Work();
    if (!done.ok() && !IsCommandError(done)) return done;
    if (!options_.serves_results()) session_.services().End();
    result_.struck = director_.progress().struck;
    result_.story = director_.Story();
    result_.said = session_.services().Said();
    if (!aim_) result_.moments = director_.moments();
    if (session_.longest_stall() > kStarved) result_.not_judged = "this machine was too busy";
    if (done.ok() && result_.not_judged.empty() && (result_.struck || !aim_ || aim_->backlog > 0))
      done = Judge();
    if (done.ok() && !aim_) done = ExplainFaultFreeRun();
    if (IsCommandError(done)) return NotJudged(done);
    Q_RETURN_IF_ERROR(done);
    return std::move(result_);
  }

 private:
  bool IsCommandError(const absl::Status& status) {
    return session_.work() != nullptr && session_.work()->IsCommandError(status);
  }
  // Whether the run only counts results.
  bool is_baseline() const { return setup_.rounds.empty() && options_.has_inputs(); }
  TryResult NotJudged(const absl::Status& why) {
    result_.not_judged = std::string(why.message());
    return result_;
  }
  bool IsStruck() const { return director_.progress().struck; }
  bool IsComplete() { return session_.Missing() == 0; }

  // Whether missing results will not come any more.
  bool HasGivenUp() {
    if (!options_.produces_inputs() || (!aim_ && !director_.progress().is_member)) return false;
    return session_.IsDrained(
        std::max<Micros>(aim_ ? 3 * script_.calm : kDrained, seconds(options_.stall_timeout)));
  }
  Micros StallTimeout() const {
    return options_.produces_inputs() ? script_.stall_timeout
                                      : std::min(script_.stall_timeout, kAcceptedStall);
  }

  absl::Status ExplainFaultFreeRun() {
    ServiceWork* const work = session_.work();
    if (work != nullptr && result_.not_judged.empty() && work->unaccepted() > 0)
      result_.not_judged = "the application did not accept " + work->Refusal();
    if (work != nullptr && result_.not_judged.empty()) {
      Q_ASSIGN_OR_RETURN(result_.mismatch, work->Mismatch(session_.control(), is_baseline()));
      Q_ASSIGN_OR_RETURN(result_.counts, work->Counts());
    }
    const std::string trouble = session_.workspace().Trouble();
    if (!trouble.empty() && !(result_.not_judged + result_.mismatch).empty())
      result_.not_judged = trouble;
    return absl::OkStatus();
  }

  absl::Status Feed(size_t round) {
    director_.BeginRound(static_cast<int32_t>(round));
    const bool is_closing = round == setup_.rounds.size();
    const bool has_had_more = is_closing && session_.work()->inputs() > setup_.rounds[round - 2];
    return session_.Feed(
        has_had_more ? kExtraClosing : setup_.rounds[round - 1] - session_.work()->inputs(),
        is_closing);
  }

  // Until the program has done with a round, or the mishap has happened. False: it has stopped.
  absl::StatusOr<bool> Settle(size_t round) {
    if (aim_) {
      const std::set<std::string>& names = script_.rounds[static_cast<int32_t>(round)];
      return session_.Wait(script_.patience, [&] {
        return IsStruck() || director_.HasPassed(names) ||
               (!names.contains(aim_->moment) && session_.QuietFor() >= script_.calm &&
                IsComplete());
      });
    }
    const MonoTime fed = session_.Now();
    Q_RETURN_IF_ERROR(
        session_.Wait(script_.patience, [this] { return IsComplete() || HasGivenUp(); }).status());
    if (!IsComplete()) {
      // More inputs show which option fits.
      Q_RETURN_IF_ERROR(session_.Feed(kExtraClosing, /*is_closing=*/true));
      Q_RETURN_IF_ERROR(session_.WaitAtMost(kAutoCommit / 2, [] { return false; }));
      return false;
    }
    result_.slowest = std::max(result_.slowest, session_.Now() - fed);
    Q_RETURN_IF_ERROR(
        session_.Wait(script_.patience, [this] { return session_.QuietFor() >= kRest; }).status());
    if (round + 1 < setup_.rounds.size() || !director_.progress().is_member) return true;
    // A commit that comes by the clock is a moment, too.
    const auto has_committed = [this] {
      return director_.HasPassed(session_.ForEachInput("commit")) ||
             director_.HasPassed(session_.ForEachInput("txn-commit"));
    };
    Q_RETURN_IF_ERROR(session_.Wait(kAutoCommit, has_committed).status());
    return true;
  }

  // The kinds of findings so far. The final verdict reports any error.
  std::set<std::string> FindingsSoFar() {
    std::set<std::string> kinds;
    if (!Judge().ok()) return kinds;
    const nlohmann::json verdict = ParseOwnJson(result_.verdict);
    for (const nlohmann::json& one : verdict["findings"]) kinds.insert(one.value("kind", ""));
    return kinds;
  }
  bool IsOnlyStalled() {
    return session_.services().Failure().empty() &&
           std::ranges::all_of(FindingsSoFar(), [this](const auto& kind) {
             return kind == "stopped" || (kind == "unprocessed" && !options_.produces_inputs());
           });
  }

  // The invariant may need a while to hold, like any result.
  absl::Status AwaitInvariant() {
    if (options_.verify_command.empty() || !IsComplete()) return absl::OkStatus();
    absl::StatusOr<bool> holds = false;
    MonoTime next = session_.Now();
    const auto is_decided = [&] {
      const MonoTime begin = session_.Now();
      if (begin < next) return false;
      const bool has_given_up = HasGivenUp();
      holds = session_.work()->Verify();
      next = session_.Now() + std::max<Micros>(kRest, session_.Now() - begin);
      return holds.value_or(true) || has_given_up;
    };
    Q_RETURN_IF_ERROR(session_.WaitAtMost(std::max(script_.patience, StallTimeout()), is_decided));
    return holds.status();
  }

  // All inputs that are left come at once. What a program does twice comes later than its results.
  absl::Status Close() {
    Q_RETURN_IF_ERROR(Feed(setup_.rounds.size()));
    const std::set<std::string>& names = script_.rounds[static_cast<int32_t>(setup_.rounds.size())];
    const std::set<std::string> commits = session_.ForEachInput("commit");
    const auto is_done = [&] {
      // Who has committed all does not come back to what is missing.
      if (!IsComplete()) return director_.HasSeen(commits) && HasGivenUp();
      const bool as_ever = aim_ && aim_->mishap <= chaos::Mishap::kRefuse && aim_->backlog == 0 &&
                           director_.HasPassed(names) && !session_.services().was_restarted();
      return session_.QuietFor() >= (as_ever ? Millis(100) : script_.calm);
    };
    const MonoTime stall_end = session_.Now() + StallTimeout();
    Q_ASSIGN_OR_RETURN(const bool done, session_.Wait(script_.patience, is_done));
    if (!done && aim_ && session_.Now() < stall_end && IsOnlyStalled()) {
      Q_RETURN_IF_ERROR(session_.WaitAtMost(stall_end - session_.Now(), is_done));
    }
    // Until its last commit, a timer that lags by one input looks like an offset that is off by
    // one.
    const auto has_committed = [&] {
      return director_.HasSeen(commits) || director_.HasSeen(session_.ForEachInput("txn-commit"));
    };
    if (done && !options_.results.empty() && !has_committed() &&
        FindingsSoFar().contains("repeated"))
      Q_RETURN_IF_ERROR(session_.WaitAtMost(kAutoCommit, has_committed));
    left_unread_ = !options_.has_results() && !IsComplete();
    return AwaitInvariant();
  }

  // No input comes before: a consumer may begin at the end of a topic.
  bool IsReady(MonoTime begin) const {
    const chaos::TryDirector::Progress progress = director_.progress();
    if (options_.produces_inputs() && !progress.awaits_input) return false;
    if (aim_) return std::ranges::includes(progress.fetching, script_.consumers);
    const MonoTime now = session_.Now();
    return options_.services.size() <= 1 || now - begin >= kLazyStart ||
           (progress.connected.size() >= options_.services.size() &&
            std::ranges::includes(progress.fetching, progress.joined) &&
            now - progress.last_moment >= 2 * kRest);
  }

  absl::Status CountAllResults() {
    director_.BeginRound(1);
    Q_RETURN_IF_ERROR(session_.Feed(setup_.service.inputs.size(), /*is_closing=*/true));
    Q_RETURN_IF_ERROR(session_.Drain(script_.patience));
    if (options_.produces_inputs() && session_.Untaken() > 0)
      result_.not_judged = "the application did not read all inputs";
    return absl::OkStatus();
  }

  absl::Status Work() {
    const MonoTime begin = session_.Now();
    Q_ASSIGN_OR_RETURN(bool goes_on, session_.Wait(script_.patience, [&] {
      return IsReady(begin) || (!aim_ && !session_.services().Failure().empty());
    }));
    result_.start = session_.Now() - begin;
    if (!aim_ && !IsReady(begin)) {
      result_.not_judged = session_.services().Failure().empty()
                               ? "the application did not fetch records of " + options_.topic()
                               : session_.services().Failure();
      return absl::OkStatus();
    }
    if (is_baseline()) return CountAllResults();
    if (!goes_on) script_.patience = 3 * script_.calm;  // it has had its time
    if (aim_ && aim_->mishap == chaos::Mishap::kPoison) director_.MarkStruck();
    if (aim_ && aim_->backlog > 0) {
      Q_RETURN_IF_ERROR(FeedBacklog(session_, script_));
      if (!director_.StrikeNoMore()) {
        result_.skipped = "the backlog took fewer such requests";
        return Close();
      }
      Q_RETURN_IF_ERROR(session_.Wait(script_.patience, [this] { return IsStruck(); }).status());
      goes_on = false;
    }
    for (size_t round = 1; round < setup_.rounds.size() && goes_on && !IsStruck(); ++round) {
      Q_RETURN_IF_ERROR(Feed(round));
      Q_ASSIGN_OR_RETURN(goes_on, Settle(round));
    }
    if (aim_ && IsStruck()) {
      Q_ASSIGN_OR_RETURN(result_.skipped, CompleteFailure(session_, script_, *aim_));
    }
    return (aim_ ? IsStruck() : goes_on) ? Close() : absl::OkStatus();
  }

  // For a program without inputs: from its first moment on, and again from the first after the
  // mishap.
  absl::Status Watch() {
    const auto watch = [this](Micros time, bool until_struck) -> absl::Status {
      const MonoTime since = session_.Now();
      const auto is_over = [&] {
        return session_.services().have_finished() || (until_struck && IsStruck());
      };
      Q_RETURN_IF_ERROR(session_
                            .Wait(script_.patience,
                                  [&] {
                                    return is_over() || director_.progress().last_moment > since ||
                                           !session_.services().Failure().empty();
                                  })
                            .status());
      result_.start = session_.Now() - since;
      return session_.WaitAtMost(time, is_over);
    };
    if (aim_) Q_RETURN_IF_ERROR(watch(2 * setup_.watch, /*until_struck=*/true));
    if (aim_ && !IsStruck()) return absl::OkStatus();
    Q_RETURN_IF_ERROR(watch(setup_.watch, /*until_struck=*/false));
    // No input shows that it has stopped.
    result_.not_judged = session_.services().Failure();
    return absl::OkStatus();
  }

  absl::Status Judge() {
    std::string works;
    if (session_.work() != nullptr) {
      Q_ASSIGN_OR_RETURN(const std::vector<chaos::Work> found, session_.work()->Works());
      works = chaos::WorksJson(found);
    }
    std::string failure = session_.services().Failure();
    if (failure.empty() && options_.input_command.empty() && !director_.progress().awaits_input) {
      failure =
          "after this failure the application runs but never fetches records: it or its library "
          "has given up, and the library's log says why";
    }
    Q_ASSIGN_OR_RETURN(result_.verdict, AskForVerdict(session_.control(), works, failure));
    const bool has_no_finding = ParseOwnJson(result_.verdict)["findings"].empty();
    if (left_unread_ && has_no_finding) {
      result_.not_judged = "it did not read all inputs; use --results to check that";
    } else if (aim_ && aim_->mishap == chaos::Mishap::kPoison && !options_.has_results() &&
               session_.services().was_restarted() && has_no_finding) {
      result_.not_judged =
          "the application exited at this input; --results shows whether it gets past it";
    }
    return absl::OkStatus();
  }

  const TrySetup& setup_;
  const chaos::ServiceOptions& options_ = setup_.service.options;
  chaos::Script script_;
  const std::optional<chaos::Aim> aim_;
  TrySession session_;
  chaos::TryDirector& director_ = session_.director();
  bool left_unread_ = false;  // inputs, by a program without results
  TryResult result_;
};

absl::StatusOr<TryResult> InFreshCluster(const TrySetup& setup, chaos::Script script,
                                         std::optional<chaos::Aim> aim) {
  script.patience = std::max<Micros>(script.patience, seconds(setup.service.options.stall_timeout));
  KeepOptions keep;
  keep.binary = OwnBinary();
  keep.nodes = 1;
  keep.in_memory = HasMemory();
  keep.schema_registry = setup.service.options.has_registry();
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
  times.patience = times.stall_timeout = kFirstPatience;
  return InFreshCluster(setup, std::move(times), std::nullopt);
}

absl::StatusOr<TryResult> RunBaseline(const TrySetup& setup) {
  return RunWithoutMishap({setup.service});
}

absl::StatusOr<TryResult> RunWithMishap(const TrySetup& setup, chaos::Script script,
                                        const chaos::Aim& aim, bool is_repeated) {
  if (is_repeated) {
    script.calm *= 2;
    script.patience *= 2;
  }
  // Libraries back off for longer the longer a failure lasts.
  if (LastsForOutageTime(aim.mishap)) script.patience = std::max(script.patience, kFirstPatience);
  return InFreshCluster(setup, std::move(script), aim);
}

}  // namespace quorate
