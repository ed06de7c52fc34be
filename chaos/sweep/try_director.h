// chaos/sweep/try_director.h
//
// TryDirector directs one run of a sweep: it names the program's moments, has one mishap happen at
// one of them, and keeps the story. Whoever runs the program asks it how far that has come.
//
// A kill is one step for the cluster: from the moment's request on, nothing else of the program
// arrives, until Resume. So what the program sends in the millisecond that the broker takes decides
// nothing.
//
// An application may have several services. A mishap strikes the one that owns its moment, and
// the others go on. The only service has an empty name.
//
// Thread-safe: the proxies' loops tell, another thread asks.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/mutex.h"
#include "chaos/director.h"
#include "chaos/service/dependency_proxy.h"
#include "chaos/sweep/call_names.h"
#include "chaos/sweep/moment.h"
#include "chaos/sweep/moment_names.h"

namespace quorate::chaos {

class TryDirector final : public Director, public DependencyDirector {
 public:
  using Hand = std::function<void(const std::string& service)>;

  // `clock` outlives it. `input` and `inputs`: see MomentNames. Without `aim` nothing fails. `kill`
  // ends a service, and `pause` stops it; they are called on any thread.
  TryDirector(const Clock* clock, std::string input, std::optional<Aim> aim, Hand kill, Hand pause,
              const InputSet* inputs = nullptr);

  // DependencyDirector
  bool IsReachable(std::string_view dependency) override;
  Fate OnCall(const Call& call) override;
  void OnDoomedResponse() override;

  // So many inputs will have been sent in a moment.
  void OnInputsSent(int64_t count);
  // --input-command has succeeded for this input. That is a moment of each service.
  void OnAccepted(const std::string& service, int64_t input);

  // Director
  std::optional<Rule> OnRequest(const Asked& asked, const TopicNames& topics) override;
  std::optional<Rule> OnAnswer(uint64_t number, const SharedBytes& frame,
                               const TopicNames& topics) override;

  struct Progress {
    bool has_begun = false;  // there was a moment
    bool awaits_input = false;
    bool is_member = false;      // of a group
    bool struck = false;         // the mishap has happened
    std::string target;          // the service that it has struck
    int64_t joins = 0;           // requests to join a group since the mishap
    bool has_successor = false;  // a connection that is newer than the mishap has fetched
    MonoTime struck_at;
    MonoTime last_moment;
    MonoTime last_work;               // see IsWork
    std::set<std::string> connected;  // services
    std::set<std::string> joined;     // a group
    std::set<std::string> fetching;
    std::set<std::string> share_groups;  // that any service has asked to join
  };
  Progress progress() const;
  // The service was killed, and Resume was not called since.
  bool WasKilled(const std::string& service) const;
  // Whether the program has got its answers at all these moments. A name without its service fits
  // any.
  bool HasPassed(const std::set<std::string>& names) const;
  // Whether it has sent these requests, whatever became of them.
  bool HasSeen(const std::set<std::string>& names) const;

  // For the mishaps that the caller carries out: it begins now, and the kill that ends it.
  void MarkStruck();
  void Kill();
  // Gives up a moment under a backlog that has not come. Returns whether it has.
  bool StrikeNoMore();

  // Who will never speak again, and would be waited for.
  struct Leftovers {
    std::map<std::string, std::set<std::string>> members;  // ids, by group
    std::set<std::string> transactional_ids;
  };
  // Each once. `has_ended`: the program has; else only members whose ids it never learned.
  Leftovers TakeLeftovers(bool has_ended, const std::string& service = "");
  // Undoes that for a program that lives on.
  void ReturnLeftovers(Leftovers left, const std::string& service = "");
  // The program is about to start again: its new connections are heard.
  void Resume(const std::string& service = "");

  // Moments from now on are of this round of inputs.
  void BeginRound(int32_t round);
  // For the story.
  void Note(const std::string& text);

  std::vector<Moment> moments() const;
  // "1.25 s  write invoices:17": the lines around the mishap, or the first ones.
  std::vector<std::string> Story() const;

 private:
  struct Pending {
    Asked asked;
    MomentNames::Names names;
  };

  // What is known of one service.
  struct Party {
    MomentNames names;
    CallNames calls = {};
    bool is_killed = false;
    // From the moment of a kill until Resume nothing is heard; and never again the connections up
    // to `last_dead`.
    bool is_deaf = false;
    uint64_t last_dead = 0;
    Leftovers known = {};
    Leftovers unknown = {};  // member ids that it has never learned
  };

  Party& PartyOf(const std::string& service) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // These two return whether it is the moment of the mishap. The names lack their service.
  bool See(const Asked& asked, kafka::ApiKey api, const MomentNames::Names& names)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  bool See(Moment moment) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void Pass(const std::string& service, const MomentNames::Names& names)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Notes that the mishap happens now, and kills the service if it says so.
  void Begin(const Moment& at) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  std::optional<Rule> Strike(const Asked& asked) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  std::optional<Rule> ApplyLasting(const Asked& asked) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void NoteMember(const Asked& join, const SharedBytes& frame, bool is_lost)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void Tell(const std::string& text) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  const Clock* const clock_;
  const MonoTime begin_;
  const std::optional<Aim> aim_;
  const Hand kill_;
  const Hand pause_;
  const MomentNames unused_names_;  // each service begins with a copy

  mutable Mutex mu_;
  std::map<std::string, Party> parties_ ABSL_GUARDED_BY(mu_);
  int64_t inputs_sent_ ABSL_GUARDED_BY(mu_) = 0;
  Moment aimed_call_ ABSL_GUARDED_BY(mu_);  // once it has come; its client is the dependency
  Progress progress_ ABSL_GUARDED_BY(mu_);
  int32_t round_ ABSL_GUARDED_BY(mu_) = 0;
  std::vector<Moment> moments_ ABSL_GUARDED_BY(mu_);
  std::set<std::string> passed_ ABSL_GUARDED_BY(mu_);
  std::set<std::string> seen_ ABSL_GUARDED_BY(mu_);
  int32_t of_aimed_kind_ ABSL_GUARDED_BY(mu_) = 0;                 // moments, under a backlog
  std::optional<Rule> lasting_ ABSL_GUARDED_BY(mu_);               // until the mishap is over
  uint64_t last_before_mishap_ ABSL_GUARDED_BY(mu_) = UINT64_MAX;  // connection
  std::map<uint64_t, Pending> pending_ ABSL_GUARDED_BY(mu_);       // by number
  uint64_t doomed_ ABSL_GUARDED_BY(mu_) = 0;  // the request whose answer brings the mishap
  uint64_t last_connection_ ABSL_GUARDED_BY(mu_) = 0;
  std::set<uint64_t> share_connections_ ABSL_GUARDED_BY(mu_);  // that have sent a ShareFetch
  std::vector<std::string> story_ ABSL_GUARDED_BY(mu_);
  size_t mishap_line_ ABSL_GUARDED_BY(mu_) = 0;  // of story_
};

}  // namespace quorate::chaos
