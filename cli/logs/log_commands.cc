// quorate log check, quorate log repair.
#include "cli/logs/log_commands.h"

#include <fcntl.h>
#include <linux/securebits.h>
#include <sys/fsuid.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "base/posix/posix_file_system.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "diagnosis/disk_findings.h"
#include "storage/inspect/log_check.h"
#include "storage/log_files.h"
#include "storage/wal/wal_mark.h"
#include "storage/wal/wal_reader.h"
#include "storage/wal/wal_replay.h"

namespace quorate {
namespace {

using nlohmann::json;
using Cure = LogFinding::Cure;

struct CheckOptions {
  std::string path;
  std::string output = "table";
  bool repairs = false;
  bool dry_run = false;
  bool yes = false;
};

// Apache Kafka takes another kind of lock than a node does.
bool IsLockedByKafka(const std::string& path) {
  const int descriptor = open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return false;
  struct flock lock = {};
  lock.l_type = F_WRLCK;
  const bool is_locked = fcntl(descriptor, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
  close(descriptor);
  return is_locked;
}

// If root runs this thread, its new files then belong to the first owner of `paths` that is not
// root, so that the node can still use them. Root keeps its access to all files.
absl::Status CreateFilesForOwnerOf(const std::vector<std::string>& paths) {
  if (geteuid() != 0) return absl::OkStatus();
  for (const std::string& path : paths) {
    struct stat found = {};
    if (stat(path.c_str(), &found) != 0 || found.st_uid == 0) continue;
    if (prctl(PR_SET_SECUREBITS, prctl(PR_GET_SECUREBITS) | SECBIT_NO_SETUID_FIXUP) == 0) {
      setfsgid(found.st_gid);
      setfsuid(found.st_uid);
      // It reports no errors, only the previous value.
      if (static_cast<uid_t>(setfsuid(found.st_uid)) == found.st_uid) return absl::OkStatus();
    }
    return absl::PermissionDeniedError(absl::StrFormat(
        "%s belongs to user %d, who could not use files that root creates. Run the command as "
        "that user",
        path, found.st_uid));
  }
  return absl::OkStatus();
}

// The value in JSON.
const char* CureText(const LogFinding& finding) {
  switch (finding.cure) {
    case Cure::kNone:
      return "none";
    case Cure::kEdit:
      return finding.lost ? "give up" : "correct";
    case Cure::kReplace:
      return finding.lost ? "give up" : "compute anew";
    case Cure::kRemove:
      return "remove";
  }
  return "?";
}

const char* CureTextForPeople(const LogFinding& finding) {
  if (finding.cure != Cure::kEdit && finding.cure != Cure::kReplace) return CureText(finding);
  if (finding.lost) return "discard the corrupt records";
  return finding.cure == Cure::kEdit ? "correct" : "rebuild";
}

// One run of check or repair.
class Inspection {
 public:
  explicit Inspection(const CheckOptions& options) : options_(options) {}

  int Run() {
    const std::string what = options_.repairs ? "logs not repaired" : "logs not checked";
    if (const absl::Status checked = Check(); !checked.ok()) return ReportError(what, checked);
    if (!is_json()) PrintFindings();
    const bool changes = options_.repairs && !options_.dry_run && sums_.curable > 0;
    if (changes) {
      const absl::Status repaired =
          sums_.lost == 0 || Confirmed(options_.yes, "Discard the records of " +
                                                         Counted(sums_.lost, "offset") + "?")
              ? Repair()
              : absl::FailedPreconditionError("records would be discarded; --yes confirms");
      if (!repaired.ok()) return ReportError(what, repaired);
    }
    is_json() ? PrintAsJson(changes) : PrintEnd(changes);
    if (sums_.unread > 0) return kExitPartly;
    return (changes ? sums_.left : sums_.findings) > 0 ? kExitProblemsFound : kExitDone;
  }

 private:
  struct Checked {
    std::string path;
    LogReport report;
  };
  struct Sums {
    int64_t findings = 0;
    int64_t curable = 0;
    int64_t lost = 0;    // offsets that a repair gives up
    int64_t unread = 0;  // logs
    int64_t left = 0;    // findings after a repair
    int64_t records = 0;
    int64_t bytes = 0;
  };

  bool is_json() const { return options_.output == "json"; }

  // The logs that the path names, and the directory around them.
  absl::StatusOr<std::vector<std::string>> FindLogs() {
    directory_ = PlainPath(options_.path);
    std::vector<std::string> names;
    if (files_.IsDirectory(directory_)) {
      Q_ASSIGN_OR_RETURN(names, files_.List(directory_));
    }
    if (HoldsLog(names)) return std::vector{std::exchange(directory_, ParentOf(directory_))};
    // A power loss may have left none of its files.
    if (ParentOf(directory_) != directory_ && HasWal(files_, ParentOf(directory_)) &&
        !files_.Exists(directory_ + "/meta.properties")) {
      return AwaitsReplay();
    }
    // Only when it is named: in a whole directory, a log may be missing because it was moved.
    if (auto missing = CheckMissingLog(&files_, ParentOf(directory_),
                                       directory_.substr(directory_.rfind('/') + 1))) {
      directory_ = ParentOf(directory_);
      checked_.push_back({directory_, {}});
      checked_.back().report.findings = {*std::move(missing)};
      return std::vector<std::string>();
    }
    if (!files_.IsDirectory(directory_))
      return absl::NotFoundError(directory_ + " is not a directory");
    is_whole_directory_ = true;
    std::vector<std::string> logs;
    for (const std::string& name : names) {
      const std::string path = directory_ + "/" + name;
      // Others are set aside, or not complete yet.
      const bool is_in_use = absl::ascii_isdigit(static_cast<unsigned char>(name.back()));
      if ((!is_in_use && !name.ends_with(".kept")) || !files_.IsDirectory(path)) continue;
      const auto inside = files_.List(path);
      if (!inside.ok() || HoldsLog(*inside)) logs.push_back(path);
    }
    if (logs.empty() && !files_.Exists(directory_ + "/meta.properties")) {
      return absl::NotFoundError(directory_ + " is neither one of log.dirs nor a partition in one");
    }
    return logs;
  }

  absl::Status AwaitsReplay() const {
    return absl::NotFoundError(directory_ +
                               " has no log files, but its records may be in the write-ahead log. "
                               "Start the node, which replays that");
  }

  // What a start would report of the write-ahead log.
  absl::Status CheckWal() {
    const auto skip = [](const WalEntry&, std::string_view) { return absl::OkStatus(); };
    Q_ASSIGN_OR_RETURN(const std::string fault, ReadWal(files_, directory_, skip));
    if (fault.empty()) {
      if (!replay_.has_value() || replay_->has_unapplied) NoteUnreplayedWal(files_, directory_);
      return absl::OkStatus();
    }
    checked_.push_back({directory_, {}});
    checked_.back().report.findings.push_back(
        {"", "write-ahead log: " + fault + ", so partitions may lack acknowledged records"});
    return absl::OkStatus();
  }

  absl::Status Lock() {
    const std::string path = directory_ + "/.lock";
    if (!files_.Exists(path)) return absl::OkStatus();
    absl::StatusOr<std::unique_ptr<FileLock>> lock = files_.Lock(path);
    if (absl::IsFailedPrecondition(lock.status()) || IsLockedByKafka(path)) {
      return absl::FailedPreconditionError("a node is running on " + directory_ +
                                           ": stop it first. While it runs, it verifies its logs "
                                           "itself (quorate.scrub.interval.ms)");
    }
    if (!options_.repairs || options_.dry_run) return absl::OkStatus();
    Q_ASSIGN_OR_RETURN(lock_, std::move(lock));
    return absl::OkStatus();
  }

  absl::Status Check() {
    Q_ASSIGN_OR_RETURN(std::vector<std::string> logs, FindLogs());
    Q_RETURN_IF_ERROR(Lock());
    if (options_.repairs && !options_.dry_run) {
      // The top of a volume may belong to root, but the node has created the others.
      Q_RETURN_IF_ERROR(CreateFilesForOwnerOf(
          {directory_ + "/.lock", logs.empty() ? directory_ : logs.front(), directory_}));
    }
    if (lock_ != nullptr && HasWal(files_, directory_)) {
      Q_ASSIGN_OR_RETURN(replay_, ReplayWalIntoPresentLogs(files_, directory_));
      if (!replay_->fault.empty()) {
        return absl::DataLossError(
            replay_->fault +
            ", so partitions may lack acknowledged records. Put the files of the write-ahead log "
            "back, or start the node, which reports the fault");
      }
      checked_.clear();
      Q_ASSIGN_OR_RETURN(logs, FindLogs());
    }
    around_ = StoredDirectory::Read(&files_, directory_);
    for (const std::string& path : logs) {
      absl::StatusOr<LogReport> report = CheckLog(&files_, path, around_);
      if (!report.ok()) {
        ++sums_.unread;
        const std::string why = "it cannot be read: " + std::string(report.status().message());
        report.emplace().findings.push_back({"", why});
      }
      checked_.push_back({path, *std::move(report)});
    }
    log_count_ = static_cast<int64_t>(checked_.size());
    Q_RETURN_IF_ERROR(CheckWal());
    if (is_whole_directory_ && !around_.findings.empty()) {
      checked_.push_back({directory_, {}});
      checked_.back().report.findings = around_.findings;
    }
    for (const auto& [path, report] : checked_) {
      sums_.records += report.records;
      sums_.bytes += report.bytes;
      for (const LogFinding& finding : report.findings) {
        ++sums_.findings;
        if (finding.cure == Cure::kNone) continue;
        ++sums_.curable;
        if (finding.lost) sums_.lost += finding.lost->end - finding.lost->begin;
      }
    }
    return absl::OkStatus();
  }

  absl::Status Repair() {
    // A later replay would overwrite the repair. Until then the WAL stays, for copies of its logs.
    if (replay_.has_value() && replay_->has_unapplied) {
      return absl::FailedPreconditionError(
          "the write-ahead log has records of partitions that are not in " + directory_ +
          ". Start the node once, which replays them, and repair afterwards");
    }
    if (replay_.has_value()) Q_RETURN_IF_ERROR(RemoveWal(files_, directory_));
    // Without the mark a start recovers what a repair has left half done, and does not count this
    // replica as complete.
    const std::string mark = directory_ + "/" + kCleanStopName;
    const absl::StatusOr<std::string> clean = files_.ReadFile(mark);
    if (around_.was_stopped_cleanly) {
      Q_RETURN_IF_ERROR(files_.Remove(mark));
      Q_RETURN_IF_ERROR(files_.SyncDirectory(directory_));
    }
    for (const auto& [path, report] : checked_) {
      const auto has_cure = [](const LogFinding& finding) { return finding.cure != Cure::kNone; };
      const auto cures = std::count_if(report.findings.begin(), report.findings.end(), has_cure);
      if (cures == 0 || path == directory_) {
        if (cures > 0) Q_RETURN_IF_ERROR(ApplyCures(&files_, path, report.findings));
        sums_.left += static_cast<int64_t>(report.findings.size()) - cures;
        continue;
      }
      Q_ASSIGN_OR_RETURN(const LogReport then, RepairLog(&files_, path, around_, report));
      sums_.left += static_cast<int64_t>(then.findings.size());
    }
    const bool is_as_before = clean.ok() && sums_.lost == 0 && sums_.left == 0;
    return is_as_before ? files_.WriteFileAtomically(mark, *clean) : absl::OkStatus();
  }

  void PrintFindings() const {
    for (const auto& [path, report] : checked_) {
      if (report.findings.empty() && report.notes.empty()) continue;
      PrintLine(Printable(path));
      for (const LogFinding& finding : report.findings) {
        PrintLine("  " + Printable(finding.file.empty() ? finding.what
                                                        : finding.file + ": " + finding.what));
        if (finding.lost) {
          PrintLine(absl::StrFormat("    lost    offsets %d to %d", finding.lost->begin.value(),
                                    finding.lost->end.value() - 1));
        }
        if (options_.repairs)
          PrintLine(absl::StrFormat("    repair  %s", CureTextForPeople(finding)));
      }
      for (const std::string& note : report.notes) PrintLine("  note: " + Printable(note));
    }
    FlushOutput();
  }

  void PrintEnd(bool repaired) const {
    PrintLine(absl::StrFormat(
        "%s, %s, %s: %s.", Counted(log_count_, "log"), Counted(sums_.records, "record"),
        SizeText(sums_.bytes),
        sums_.findings == 0 ? "no corruption" : Counted(sums_.findings, "finding")));
    if (sums_.findings == 0) return;
    const std::string loss =
        sums_.lost == 0 ? "no record" : "the records of " + Counted(sums_.lost, "offset");
    if (repaired) {
      return PrintLine(
          absl::StrFormat("The repair discarded %s; findings left: %d.", loss, sums_.left));
    }
    if (sums_.curable == 0) return PrintLine("These findings cannot be repaired.");
    PrintLine(absl::StrFormat("A repair would discard %s.", loss));
    if (sums_.lost > 0) {
      PrintLine("If another replica has them, do not repair: start the node, which copies them.");
    }
    PrintLine(absl::StrFormat("  next  quorate log repair %s%s", ShellWord(options_.path),
                              options_.repairs ? "" : " --dry-run"));
  }

  void PrintAsJson(bool repaired) const {
    json out = {{"schema", options_.repairs ? "quorate.log.repair/1" : "quorate.log.check/1"},
                {"findings", sums_.findings},
                {"lost_offsets", sums_.lost},
                {"logs", json::array()}};
    if (options_.repairs) out["dry_run"] = options_.dry_run;
    if (repaired) out["findings_left"] = sums_.left;
    for (const auto& [path, report] : checked_) {
      json findings = json::array();
      for (const LogFinding& one : report.findings) {
        findings.push_back({{"file", one.file}, {"what", one.what}, {"repair", CureText(one)}});
        if (!one.lost) continue;
        findings.back()["lost"] = {{"first", one.lost->begin.value()},
                                   {"last", one.lost->end.value() - 1}};
      }
      out["logs"].push_back({{"path", path},
                             {"segments", report.segments},
                             {"bytes", report.bytes},
                             {"records", report.records},
                             {"start_offset", report.start.value()},
                             {"end_offset", report.end.value()},
                             {"findings", findings},
                             {"notes", report.notes}});
    }
    PrintJson(out);
  }

  const CheckOptions& options_;
  PosixFileSystem files_;
  std::string directory_;  // one of log.dirs
  bool is_whole_directory_ = false;
  std::unique_ptr<FileLock> lock_;
  std::optional<WalReplay> replay_;  // of a repair, if the directory has a WAL
  StoredDirectory around_;
  std::vector<Checked> checked_;
  int64_t log_count_ = 0;
  Sums sums_;
};

Command AddInspection(Command log, const std::string& name, const std::string& sentence,
                      const std::shared_ptr<CheckOptions>& options) {
  Command command = log.AddCommand(name, sentence);
  command.Add("directory", &options->path, "One of log.dirs, or a partition's directory in it")
      .Required();
  AddTableOutput(command, &options->output);
  command.OnRun([options] { return Inspection(*options).Run(); });
  return command;
}

}  // namespace

std::string PlainPath(const std::string& path) {
  std::error_code error;
  std::string plain =
      std::filesystem::weakly_canonical(std::filesystem::absolute(path, error), error);
  while (plain.size() > 1 && plain.ends_with('/')) plain.pop_back();
  return error ? path : plain;
}

void NoteUnreplayedWal(FileSystem& files, const std::string& directory) {
  const std::string lock = directory + "/.lock";
  if (!HasWal(files, directory) ||
      (files.Exists(lock) && absl::IsFailedPrecondition(files.Lock(lock).status()))) {
    return;
  }
  absl::FPrintF(stderr,
                "note: %s has a write-ahead log. After a crash, the newest records may be only "
                "there, until the node's next start replays them.\n",
                Printable(directory));
}

void RegisterLogCommands(Command app) {
  Command log = app.AddCommand("log", "Inspect partition log files: dump, check, repair");
  RegisterLogDump(log);
  AddInspection(log, "check",
                "Verify every batch of a stopped node, and derived files such as indexes",
                std::make_shared<CheckOptions>())
      .Footer(
          "Exit code 0: no corruption; 4: findings; 5: a log could not be read.\n"
          "Examples:\n"
          "  quorate log check /var/lib/quorate\n"
          "  quorate log check /var/lib/quorate/orders-0 -o json");
  auto options = std::make_shared<CheckOptions>();
  options->repairs = true;
  Command repair = AddInspection(
      log, "repair", "Repair what a check finds; only corrupt records are discarded", options);
  repair.AddFlag("--dry-run", &options->dry_run, "Only show what would be lost");
  repair.AddFlag("-y,--yes", &options->yes, "Discard records without asking for confirmation");
  repair.Footer(
      "Examples:\n  quorate log repair /var/lib/quorate/orders-0 --dry-run\n  quorate log repair "
      "/var/lib/quorate/orders-0 --yes");
}

}  // namespace quorate
