#include "cli/chaos/try_failures.h"

#include <algorithm>
#include <csignal>
#include <optional>

#include "base/status_macros.h"
#include "chaos/evidence.h"
#include "chaos/runner/second_instance.h"
#include "chaos/sweep/result_tries.h"

namespace quorate {
namespace {

// Enough inputs to reach each of the four partitions.
constexpr int64_t kSomeInputs = 8;
constexpr Micros kMaxPhase = Millis(4000);  // more than the usual heartbeat interval

// Keeps inputs waiting for the application until `done`, or for `time`.
absl::Status KeepBacklog(TrySession& session, Micros time, absl::FunctionRef<bool()> done) {
  constexpr int64_t kMaxBacklog = 96;
  constexpr int64_t kMaxInputs = 4000;  // each may have 25 moments, of MomentNames::kMost
  int64_t backlog = 3 * kSomeInputs;
  absl::Status fed = session.Feed(backlog);
  Q_RETURN_IF_ERROR(session.WaitAtMost(time, [&] {
    if (!fed.ok() || done()) return true;
    const auto missing = static_cast<int64_t>(session.Missing());
    if (missing == 0) backlog = std::min(2 * backlog, kMaxBacklog);  // it has been idle
    if (missing < backlog && session.work()->inputs() < kMaxInputs)
      fed = session.Feed(backlog - missing);
    return false;
  }));
  return fed;
}

std::string WhyNoSuccessor(SecondInstance& second) {
  return second.Ending().empty() ? "the second instance waited for the first"
                                 : "a second instance cannot start: it " + second.Ending();
}

absl::Status KillApplication(TrySession& session) {
  session.director().Kill();
  return session.Tell(chaos::kProgramKilled);
}

absl::Status TerminateApplication(TrySession& session) {
  constexpr Micros kGracePeriod = Millis(5000);
  const int64_t starts = session.program().starts();
  const auto has_exited = [&] { return session.program().starts() > starts; };
  session.program().Signal(SIGTERM);
  Q_RETURN_IF_ERROR(session.WaitAtMost(kGracePeriod, has_exited));
  return has_exited() ? session.Tell(chaos::kProgramKilled) : KillApplication(session);
}

// In the end the second instance stops, so that the first has to continue with its stale state.
absl::StatusOr<std::string> MakeZombie(TrySession& session, const chaos::Script& script) {
  SweptProgram& first = session.program();
  chaos::TryDirector& director = session.director();
  const auto is_quiet = [&] { return session.QuietFor() >= script.calm; };
  first.Signal(SIGSTOP);
  const chaos::TryDirector::Leftovers of_first = session.program().TakeLeftovers();
  first.Dismiss({of_first.members, {}});
  std::optional<SecondInstance> second(std::in_place, first.second_arguments(), first.log_path());
  director.Note("a second instance starts");
  Q_RETURN_IF_ERROR(second->Start());
  Q_RETURN_IF_ERROR(session.WaitAtMost(script.patience, [&] {
    return director.progress().has_successor || !second->Ending().empty();
  }));
  std::string skipped;
  if (director.progress().has_successor) {
    Q_RETURN_IF_ERROR(session.Feed(kSomeInputs));
    Q_RETURN_IF_ERROR(session.WaitAtMost(kMaxPhase, is_quiet));
  } else {
    skipped = WhyNoSuccessor(*second);
  }
  chaos::TryDirector::Leftovers of_second = session.program().TakeLeftovers();
  for (const std::string& id : of_first.transactional_ids) of_second.transactional_ids.erase(id);
  session.program().ReturnLeftovers({{}, of_first.transactional_ids});
  const int64_t joins = director.progress().joins;
  director.Note("the first instance resumes");
  first.Signal(SIGCONT);
  Q_RETURN_IF_ERROR(
      session.WaitAtMost(kMaxPhase, [&] { return director.progress().joins > joins; }));
  director.Note("the second instance is shut down");
  second.reset();
  first.Dismiss(of_second);
  Q_RETURN_IF_ERROR(session.Tell(chaos::kProgramKilled));
  return skipped;
}

absl::StatusOr<std::string> Rebalance(TrySession& session) {
  const auto has_rejoined = [&] { return session.director().progress().joins > 0; };
  Q_RETURN_IF_ERROR(KeepBacklog(session, 3 * kMaxPhase, has_rejoined));
  return has_rejoined() ? "" : "the application did not rejoin its group in time";
}

absl::StatusOr<std::string> ScaleOut(TrySession& session, const chaos::Script& script) {
  chaos::TryDirector& director = session.director();
  const chaos::TryDirector::Leftovers of_first = session.program().TakeLeftovers();
  session.program().ReturnLeftovers(of_first);
  SweptProgram& first = session.program();
  std::optional<SecondInstance> second(std::in_place, first.second_arguments(), first.log_path());
  director.Note("a second instance starts");
  Q_RETURN_IF_ERROR(second->Start());
  Q_RETURN_IF_ERROR(KeepBacklog(session, script.patience, [&] {
    return director.progress().has_successor || !second->Ending().empty();
  }));
  std::string skipped = director.progress().has_successor ? "" : WhyNoSuccessor(*second);
  Q_RETURN_IF_ERROR(KeepBacklog(session, 2 * script.calm, [] { return false; }));
  director.Note("the second instance is shut down");
  second.reset();
  chaos::TryDirector::Leftovers of_second = session.program().TakeLeftovers();
  session.program().ReturnLeftovers(of_first);
  for (const std::string& id : of_first.transactional_ids) of_second.transactional_ids.erase(id);
  for (const auto& [group, ids] : of_first.members) {
    for (const std::string& id : ids) of_second.members[group].erase(id);
    if (of_second.members[group].empty()) of_second.members.erase(group);
  }
  first.Dismiss(of_second);
  Q_RETURN_IF_ERROR(session.Tell(chaos::kProgramKilled));
  return skipped;
}

}  // namespace

absl::Status FeedBacklog(TrySession& session, const chaos::Script& script) {
  session.director().BeginRound(1);
  return KeepBacklog(session, script.patience + kAutoCommit,
                     [&] { return session.director().progress().struck; });
}

absl::StatusOr<std::string> CompleteFailure(TrySession& session, const chaos::Script& script,
                                            const chaos::Aim& aim) {
  using enum chaos::Mishap;
  if (aim.origin != chaos::Origin::kKafka) {  // The proxy has not seen it.
    Q_RETURN_IF_ERROR(session.Tell(aim.mishap == kKill ? chaos::kProgramKilled : aim.ToString()));
    if (aim.mishap != kKill) session.work()->NoteFailedCall();
  }
  if (aim.mishap == kKillDuring || aim.mishap == kTerminate || aim.mishap == kZombie) {
    const MonoTime due = session.director().progress().struck_at + aim.delay;
    Q_RETURN_IF_ERROR(session.WaitAtMost(due - session.Now(), [] { return false; }));
    if (aim.mishap == kZombie) return MakeZombie(session, script);
    Q_RETURN_IF_ERROR(aim.mishap == kTerminate ? TerminateApplication(session)
                                               : KillApplication(session));
  } else if (aim.mishap == kFence) {
    const auto own = session.program().TakeLeftovers();
    session.program().ReturnLeftovers(own);
    session.program().Dismiss({{}, own.transactional_ids});
  } else if (aim.mishap == kRebalance) {
    return Rebalance(session);
  } else if (aim.mishap == kScaleOut) {
    return ScaleOut(session, script);
  } else if (LastsForOutageTime(aim.mishap)) {
    const MonoTime end = session.director().progress().struck_at + chaos::kOutageTime;
    Q_RETURN_IF_ERROR(session.Feed(3 * kSomeInputs));
    Q_RETURN_IF_ERROR(session.WaitAtMost(end - session.Now(), [] { return false; }));
  } else if (aim.mishap == kLongDelay) {
    Q_RETURN_IF_ERROR(session.Feed(3 * kSomeInputs));
    Q_RETURN_IF_ERROR(session.WaitAtMost(chaos::kLongDelayTime, [] { return false; }));
    Q_RETURN_IF_ERROR(KillApplication(session));
  } else if (aim.mishap == kDelayKill || aim.mishap == kSlowPartition) {
    const auto commits = session.ForEachInput("commit");
    Q_RETURN_IF_ERROR(
        session.WaitAtMost(kAutoCommit, [&] { return session.director().HasPassed(commits); }));
    Q_RETURN_IF_ERROR(KillApplication(session));
  } else if (aim.mishap == kPoison) {
    Q_RETURN_IF_ERROR(session.work()->FeedPoison(aim.moment.substr(chaos::kPoisonPrefix.size()),
                                                 3 * kSomeInputs));
    Q_RETURN_IF_ERROR(session.WaitAtMost(script.calm, [&] { return session.Missing() == 0; }));
  }
  return "";
}

}  // namespace quorate
