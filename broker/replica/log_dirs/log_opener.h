// broker/replica/log_dirs/log_opener.h
//
// LogOpener finds the log of a replica, brings it into its place if it is parked, and opens it.
//
// Thread-compatible: owned by the data loop. Logs are opened on their directory's pool.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "broker/replica/log_dirs/directory_listing.h"
#include "broker/replica/log_dirs/kept_logs.h"
#include "broker/replica/log_dirs/log_places.h"
#include "broker/replica/log_dirs/log_remover.h"
#include "broker/replica/log_dirs/open_queue.h"
#include "broker/replica/log_dirs/restorable_logs.h"
#include "storage/log.h"

namespace quorate {

// When a log that an operator has moved from an absent directory stands for its replica.
enum class MovedLogRule {
  kTrusted,         // always
  kUnlessCrashed,   // unless a log directory shows that the last process crashed
  kNeedsCleanMark,  // only if, besides, one shows that it was shut down cleanly
};

// The openings of logs.
class LogOpener {
 public:
  // All outlive this.
  LogOpener(LogPlaces& places, LogRemover& remover, RestorableLogs& restorable)
      : places_(places), remover_(remover), restorable_(restorable) {}

  // A log that is ready for its replica.
  struct Opened {
    std::unique_ptr<Log> log;
    LogDirectory* directory = nullptr;
    Offset high_watermark{0};
  };
  using OpenDone = absl::AnyInvocable<void(absl::StatusOr<Opened>)>;
  // Opens the partition's log in the directory with the id `wanted`, which comes from the metadata.
  // If the log is in another directory, because somebody has moved it, it is opened there. If
  // `wanted` is zero, the log is opened in its present directory, or begins in the one with the
  // fewest partitions. If there are several copies, the most advanced one counts (by last leader
  // epoch, then end), as it has every record that any of them has acknowledged. The other copies
  // are set aside (renamed to *.stray), as is a log that belongs to another topic id (scenario F5).
  // ERRORS to `done`: kNotFound: there is no directory `wanted`, and nothing was touched;
  // kUnavailable (the directory failed); kDataLoss: the log was moving there from a directory that
  // is absent now; else as Log::Open.
  void Open(const LogName& name, const LogConfig& config, const Uuid& wanted, OpenDone done,
            bool is_only_replica = false);
  // The directory to pass to Open: `stated`, unless that is absent and an operator has moved the
  // log from there. A kept log names the directory that it came from. Of other logs a crash can
  // leave an outdated or incomplete copy that looks the same, and `rule` says whether that counts.
  Uuid DirectoryToOpen(const LogName& name, const Uuid& stated, MovedLogRule rule);
  // Call it before Open for a replica that, by the metadata, may have every acknowledged record. If
  // its log is missing, but a log with this topic id was set aside, that log is restored: a rescue
  // that had forgotten it was corrected, and earlier versions set logs aside by mistake when they
  // had begun a metadata log of their own. REQUIRES: the replica's directory is not absent.
  void BringBack(const LogName& name);
  // The replica begins anew. If the log that Open creates next had no files, it would count as
  // missing at the next start, and BringBack would replace it with that of an earlier assignment.
  void LeaveInQuarantine(const LogName& name);

 private:
  // One call of Open.
  struct Request {
    LogName name;
    LogConfig config;
    Uuid wanted;
    OpenDone done;
    bool is_only_replica = false;  // as in LogOpenOptions
  };
  struct Job;
  // The result of a Job.
  struct Result {
    absl::StatusOr<std::unique_ptr<Log>> log;
    std::optional<KeptPositions> positions = {};  // of a log that was kept
    bool came_back = false;                       // from where it was kept
    bool in_the_way = false;                      // another topic's log is there
    bool not_noted = false;                       // the directory's note could not be written
  };

  void Start(Request request);
  // Sets aside another topic's log in the same place, and opens the log.
  void SetAsideAndOpen(Request request);
  // Answers a request that did not begin, and finishes the name's operation.
  void Refuse(Request request, const absl::Status& why);
  // The directory with the log that was kept when its topic was deleted; null: there is none.
  LogDirectory* KeptFor(const LogName& name, LogDirectory* wanted) const;
  // True if the log is nowhere, and was moving to `wanted` from a directory that is absent.
  bool IsStuckOnItsWay(const LogName& name, const LogDirectory* wanted) const;
  // The record of the log where it is, may begin, or was `kept`; null: there is no such place.
  CatalogueRecord* PlaceToOpen(const std::string& name, LogDirectory* wanted, LogDirectory* kept);
  // Null unless so many logs wait to be opened that a listing is cheaper than a lookup for each.
  std::shared_ptr<DirectoryListing> ListingOf(LogDirectory* directory);
  OpenQueue& QueueOf(LogDirectory* directory);
  void OnOpened(Request request, LogDirectory* directory, Result result);
  void OnFailed(const LogName& name, LogDirectory* directory, const Result& result);
  // Puts the positions of a kept log into the checkpoints again.
  void TakeBackPositions(const LogName& name, LogDirectory* directory,
                         const KeptPositions& positions);

  LogPlaces& places_;
  LogRemover& remover_;
  RestorableLogs& restorable_;
  std::map<const LogDirectory*, OpenQueue> queues_;
  // Shared by the openings of this turn only.
  std::map<const LogDirectory*, std::shared_ptr<DirectoryListing>> listings_;
  std::set<std::string> superseding_;  // the names given to LeaveInQuarantine, until they are open
  bool misreports_next_log_ = false;   // only for the mutant absent-disk-corrupts-log
};

}  // namespace quorate
