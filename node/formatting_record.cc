#include "node/formatting_record.h"

#include <unistd.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "base/printable.h"
#include "metadata/directory_note.h"
#include "node/config/initial_controllers.h"
#include "node/config/relative_paths.h"
#include "node/node_directory.h"

namespace quorate {
namespace {

constexpr size_t kMaxRecordBytes = 1 << 20;
constexpr char kDirectoryList[] = "/.directories";

// `cluster init` of 0.3.0 wrote such files, and their nodes kept no record.
bool PredatesRecords(const ServerConfig& config) {
  return config.Text(kRelativePathsKey) == "config-file" && !config.Text(kClusterIdKey).empty() &&
         !config.origins.contains(kFormatRecordKey);
}

}  // namespace

FormattingRecord::FormattingRecord(const ServerConfig& config, std::string file)
    : config_(config),
      file_(std::move(file)),
      is_off_(config.origins.contains(kFormatRecordKey) && config.Text(kFormatRecordKey).empty()),
      directory_(config.Text(kFormatRecordKey)) {
  if (!config.origins.contains(kFormatRecordKey) && !file_.empty())
    directory_ = file_.substr(0, file_.rfind('/') + 1) + ".";  // npos + 1 is 0
  if (directory_.ends_with("/.") && directory_.size() > 2) directory_.resize(directory_.size() - 2);
  if (!directory_.empty())
    path_ = absl::StrFormat("%s/node-%d.formatted", directory_, config.node_id.value());
}

absl::Status FormattingRecord::CheckMayFormat(FileSystem& files) const {
  if (is_off_) return absl::OkStatus();
  std::vector<std::string> empty;
  std::string formatted;
  for (const std::string& directory : config_.AllDirectories()) {
    const absl::Status read = ReadDirectoryIdentity(files, directory).status();
    if (absl::IsNotFound(read)) {
      empty.push_back(directory);
    } else if (read.ok() || formatted.empty()) {
      formatted = directory;
    }
  }
  if (!formatted.empty()) return CheckMayAdd(files, empty, formatted);
  if (path_.empty()) return absl::OkStatus();
  const std::string cluster_id =
      files.ReadFile(path_, kMaxRecordBytes).value_or(config_.Text(kClusterIdKey));
  std::string why;
  if (files.Exists(path_)) {
    why = "it has had data before";
  } else if (PredatesRecords(config_)) {
    why = "it may have had data under an earlier version";
  } else if (access(directory_.c_str(), W_OK) != 0) {
    why = absl::StrFormat("it cannot record in %s (%s) whether it has had data", directory_,
                          kFormatRecordKey);
  } else {
    return absl::OkStatus();
  }
  return absl::FailedPreconditionError(
      absl::StrFormat("all directories of node %d are empty, and %s. Check that %s is mounted. %s",
                      config_.node_id.value(), why, absl::StrJoin(config_.AllDirectories(), ", "),
                      WaysToFormat(cluster_id)));
}

bool FormattingRecord::HasAllSettingsInFile() const {
  const auto is_override = [](const auto& one) { return one.second == "--override"; };
  return !file_.empty() && std::ranges::none_of(config_.origins, is_override);
}

absl::Status FormattingRecord::CheckMayAdd(FileSystem& files, const std::vector<std::string>& empty,
                                           const std::string& formatted) const {
  const std::string list = formatted + kDirectoryList;
  const absl::StatusOr<std::string> text = files.ReadFile(list, kMaxRecordBytes);
  const std::vector<std::string> listed = absl::StrSplit(text.value_or(""), '\n');
  // Version 0.3.0 kept no list.
  const bool is_unknown = !text.ok() && files.Exists(formatted + "/" + kDirectoryNoteName);
  const auto lost = is_unknown ? empty.begin() : std::ranges::find_first_of(empty, listed);
  if (lost == empty.end()) return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrFormat(
      "%s is empty, and it %s had data before. Check that it is mounted. If its disk is new, run "
      "`%s`, and start the node again",
      *lost, is_unknown ? "may have" : "has",
      HasAllSettingsInFile() ? FormatCommand() : "truncate -s 0 " + ShellWord(list)));
}

std::string FormattingRecord::FormatCommand() const {
  return absl::StrFormat("quorate format --auto -c %s", ShellWord(file_));
}

std::string FormattingRecord::WaysToFormat(const std::string& cluster_id) const {
  if (!HasAllSettingsInFile()) {
    return absl::StrFormat(
        "If the data is gone for good, create the node's container again, or run `rm -f %s`",
        ShellWord(path_));
  }
  const bool is_dynamic_voter = config_.is_controller && config_.voters.empty();
  // With these flags the node only joins, even if it is the cluster's only first voter.
  const std::string rejoin = absl::StrFormat(
      "If its disk was replaced, and other nodes still have the cluster's data, run `quorate "
      "format -t %s -c %s%s`, and start it again. ",
      ShellWord(cluster_id), ShellWord(file_), is_dynamic_voter ? " --no-initial-controllers" : "");
  return absl::StrFormat("%sFor a new, empty cluster, run `%s`", cluster_id.empty() ? "" : rejoin,
                         FormatCommand());
}

absl::Status FormattingRecord::Write(FileSystem& files) const {
  if (is_off_) return absl::OkStatus();
  absl::Status status;
  const auto update = [&](const std::string& path, const std::string& text) {
    if (files.ReadFile(path, kMaxRecordBytes).value_or("") != text)
      status.Update(files.WriteFileAtomically(path, text));
  };
  for (const std::string& directory : config_.AllDirectories()) {
    const auto identity = ReadDirectoryIdentity(files, directory);
    if (!identity.ok()) continue;
    update(directory + kDirectoryList, absl::StrJoin(config_.AllDirectories(), "\n") + "\n");
    if (!path_.empty() && access(directory_.c_str(), W_OK) == 0)
      update(path_, identity->cluster_id);
  }
  return status;
}

}  // namespace quorate
