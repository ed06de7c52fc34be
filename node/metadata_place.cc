#include "node/metadata_place.h"

#include <algorithm>
#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "metadata/directory_note.h"
#include "node/node_directory.h"
#include "raft/metadata_copy.h"
#include "raft/quorum_state_file.h"

namespace quorate {
namespace {

bool Has(const std::vector<std::string>& list, const std::string& item) {
  return std::find(list.begin(), list.end(), item) != list.end();
}

// The commands that bring the log from `from` to `to`.
std::string HowToMove(FileSystem& files, const ServerConfig& config, const std::string& from,
                      const std::string& to) {
  std::string steps;
  if (!files.IsDirectory(to)) steps += absl::StrFormat("mkdir -p %s && ", ShellWord(to));
  // It may have topics of its own.
  if (files.Exists(MetadataLogIn(to))) {
    steps += absl::StrFormat("mv %s %s && ", ShellWord(MetadataLogIn(to)),
                             ShellWord(MetadataLogIn(to) + ".aside"));
  }
  steps += absl::StrFormat("mv %s %s", ShellWord(MetadataLogIn(from)), ShellWord(to + "/"));
  if (ReadDirectoryIdentity(files, to).ok()) return steps;
  const auto owner = ReadDirectoryIdentity(files, from);
  return steps + absl::StrFormat(" && quorate format -t %s -c %s --ignore-formatted",
                                 ShellWord(owner.ok() ? owner->cluster_id : "CLUSTER_ID"),
                                 ShellWord(config.file));
}

// It was found in `at` alone, and metadata.log.dir names another place.
absl::Status LiesElsewhere(FileSystem& files, const ServerConfig& config, const std::string& at) {
  const std::string& wanted = config.metadata_log_dir;
  const std::string back =
      Has(config.log_dirs, at)
          ? absl::StrFormat(
                "take metadata.log.dir (%s) out again, or set it to "
                "%s",
                config.Where("metadata.log.dir"), at)
          : absl::StrFormat("set metadata.log.dir=%s (%s)", at, config.Where("metadata.log.dir"));
  return absl::FailedPreconditionError(absl::StrFormat(
      "the metadata of this node is in %s, and not in %s, where metadata.log.dir looks for it. "
      "Without it all partitions would be quarantined. First stop any other process that uses the "
      "former. To leave the metadata where it is, %s. To move it: %s",
      at, wanted, back, HowToMove(files, config, at, wanted)));
}

// It was found in `at`, where no setting looks any more.
absl::Status NotLookedAt(FileSystem& files, const ServerConfig& config, const std::string& at) {
  return absl::FailedPreconditionError(absl::StrFormat(
      "the metadata of this node is in %s, which neither metadata.log.dir nor log.dirs (%s) names "
      "any more. Without it all partitions would be quarantined. First stop any other process that "
      "uses that directory. To leave the metadata where it is, set "
      "metadata.log.dir=%s. To move it: %s",
      at, config.Where("log.dirs"), at, HowToMove(files, config, at, config.log_dirs.front())));
}

// What the data directories remember.
struct Remembered {
  uint64_t first_batch = 0;
  std::vector<std::string> places;  // of this node still
};

// Whether `directory`, which no setting names, belongs to the node whose directories are `known`.
bool IsOfSameNode(FileSystem& files, const std::vector<std::string>& known,
                  const std::string& directory) {
  const auto there = ReadDirectoryIdentity(files, directory);
  return there.ok() && std::any_of(known.begin(), known.end(), [&](const std::string& own) {
           const auto here = ReadDirectoryIdentity(files, own);
           return here.ok() && here->cluster_id == there->cluster_id &&
                  here->node_id == there->node_id;
         });
}

absl::StatusOr<Remembered> ReadNotes(FileSystem& files, const ServerConfig& config) {
  Remembered remembered;
  MetadataPosition newest;
  const std::vector<std::string> known = config.AllDirectories();
  for (const std::string& directory : known) {
    const auto note = ReadDirectoryNote(files, directory);
    if (absl::IsDataLoss(note.status())) continue;  // the start says so, and writes it anew
    if (!note.ok()) return note.status();
    if (!*note) continue;
    if ((*note)->first_batch != 0 && (*note)->committed >= newest) {
      newest = (*note)->committed;
      remembered.first_batch = (*note)->first_batch;
    }
    const std::string& place = (*note)->metadata_path;
    if (place.empty() || Has(known, place) || Has(remembered.places, place)) continue;
    if (IsOfSameNode(files, known, place)) remembered.places.push_back(place);
  }
  return remembered;
}

struct Found {
  std::string directory;
  MetadataCopy copy;
};

std::string Describe(const Found& found) {
  return absl::StrFormat("%s (%d records, the last of term %d)", found.directory,
                         found.copy.end.value(), found.copy.last_term.value());
}

bool IsVoter(FileSystem& files, const ServerConfig& config, const Found& found) {
  if (!found.copy.voters || found.copy.voters->is_static()) return false;
  const auto around = ReadDirectoryIdentity(files, found.directory);
  const auto id = ReadReplicaId(files, MetadataLogIn(found.directory), config.node_id,
                                around.ok() ? around->directory_id : Uuid());
  return id.ok() && found.copy.voters->Contains({config.node_id, *id});
}

// Of several copies the one that counts, first; behind it those of the same log. Others are gone
// from the list.
absl::StatusOr<std::vector<Found>> ChooseCopy(FileSystem& files, const ServerConfig& config,
                                              const Remembered& remembered,
                                              std::vector<Found> copies) {
  const auto name = [](const Found& found) { return found.copy.first_batch; };
  std::map<uint64_t, int> logs;
  for (const Found& found : copies) ++logs[name(found)];
  uint64_t wanted = logs.begin()->first;
  if (logs.size() > 1) {
    // Without a note, an older version ran here last: in the first of them.
    const auto latest =
        std::max_element(copies.begin(), copies.end(), [](const Found& one, const Found& other) {
          return one.copy.last_append < other.copy.last_append;
        });
    if (logs.contains(remembered.first_batch)) {
      wanted = remembered.first_batch;
    } else if (config.metadata_dir_is_set() || latest == copies.begin()) {
      wanted = name(copies.front());
    } else {
      std::string all;
      for (const Found& found : copies) all += (all.empty() ? "" : ", ") + Describe(found);
      return absl::FailedPreconditionError(absl::StrFormat(
          "there are different metadata logs in the directories of this node: %s. Set "
          "metadata.log.dir to the one that has your topics; `quorate metadata log DIR` shows what "
          "is in each",
          all));
    }
  }
  std::erase_if(copies, [&](const Found& found) { return name(found) != wanted; });
  std::stable_sort(copies.begin(), copies.end(), [&](const Found& one, const Found& other) {
    const auto rank = [&](const Found& found) {
      return std::tuple(IsVoter(files, config, found), found.copy.last_term, found.copy.end);
    };
    return rank(one) > rank(other);
  });
  return copies;
}

}  // namespace

absl::StatusOr<MetadataPlace> FindMetadataPlace(FileSystem& files, const ServerConfig& config) {
  Q_ASSIGN_OR_RETURN(const Remembered remembered, ReadNotes(files, config));
  // In the order in which a place is preferred where there is no more to go by.
  std::vector<std::string> looked_at = {config.metadata_log_dir};
  for (const std::vector<std::string>* list : {&config.log_dirs, &remembered.places}) {
    for (const std::string& directory : *list) {
      if (!Has(looked_at, directory)) looked_at.push_back(directory);
    }
  }
  MetadataPlace place{.directory = config.metadata_log_dir, .old_copies = {}, .warning = {}};
  std::vector<std::string> holders;
  std::optional<std::string> formatted;
  for (const std::string& directory : looked_at) {
    const MetadataTrace trace = FindMetadataTrace(files, directory);
    if (trace == MetadataTrace::kLog) holders.push_back(directory);
    if (trace == MetadataTrace::kFormatted && !formatted) formatted = directory;
  }
  if (holders.empty()) {
    // Formatted, and never started: the order of log.dirs may have changed since.
    if (formatted && !config.metadata_dir_is_set() && Has(config.log_dirs, *formatted)) {
      place.directory = *formatted;
    }
    return place;
  }
  if (holders.size() > 1) {
    std::vector<Found> copies;
    for (const std::string& directory : holders) {
      Q_ASSIGN_OR_RETURN(MetadataCopy copy, ReadMetadataCopy(files, directory));
      copies.push_back({directory, std::move(copy)});
    }
    Q_ASSIGN_OR_RETURN(copies, ChooseCopy(files, config, remembered, std::move(copies)));
    for (const std::string& directory : holders) {
      const bool same = std::any_of(copies.begin(), copies.end(), [&](const Found& found) {
        return found.directory == directory;
      });
      if (same) continue;
      place.warning =
          absl::StrFormat("%s holds a different metadata log than %s, which this node uses",
                          MetadataLogIn(directory), MetadataLogIn(copies.front().directory));
    }
    for (size_t i = 1; i < copies.size(); ++i) {
      // One where no setting looks is somebody's backup.
      if (!Has(remembered.places, copies[i].directory)) {
        place.old_copies.push_back(copies[i].directory);
      }
    }
    holders = {copies.front().directory};
  }
  const std::string& at = holders.front();
  if (config.metadata_dir_is_set() && at != config.metadata_log_dir) {
    return LiesElsewhere(files, config, at);
  }
  if (at != config.metadata_log_dir && !Has(config.log_dirs, at)) {
    return NotLookedAt(files, config, at);
  }
  place.directory = at;
  return place;
}

absl::Status SetLogAside(FileSystem& files, const std::string& directory) {
  Q_RETURN_IF_ERROR(files.Rename(MetadataLogIn(directory), FreeAsideLogIn(files, directory)));
  return files.SyncDirectory(directory);
}

absl::Status SetOldCopiesAside(FileSystem& files, const MetadataPlace& place) {
  const std::string vote_path = MetadataLogIn(place.directory) + "/quorum-state";
  for (const std::string& directory : place.old_copies) {
    Q_ASSIGN_OR_RETURN(const auto ours, ReadQuorumState(&files, vote_path));
    Q_ASSIGN_OR_RETURN(const auto other,
                       ReadQuorumState(&files, MetadataLogIn(directory) + "/quorum-state"));
    const auto is_newer = [&] {
      return !ours || other->term > ours->term ||
             (other->term == ours->term && ours->voted_for.node == kNoNode);
    };
    // A vote that was given under whichever copy stays given.
    if (other && is_newer()) Q_RETURN_IF_ERROR(WriteQuorumState(&files, vote_path, *other));
    Q_RETURN_IF_ERROR(SetLogAside(files, directory));
  }
  return absl::OkStatus();
}

}  // namespace quorate
