#include "node/formatting_record.h"

#include <unistd.h>

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/printable.h"
#include "node/config/initial_controllers.h"
#include "node/config/relative_paths.h"
#include "node/node_directory.h"

namespace quorate {
namespace {

// `cluster init` of 0.3.0 wrote such files, and their nodes kept no record.
bool PredatesRecords(const ServerConfig& config) {
  return config.Text(kRelativePathsKey) == "config-file" && !config.Text(kClusterIdKey).empty() &&
         !config.origins.contains(kFormatRecordKey);
}

}  // namespace

FormattingRecord::FormattingRecord(const ServerConfig& config, std::string file)
    : config_(config), file_(std::move(file)), directory_(config.Text(kFormatRecordKey)) {
  if (!config.origins.contains(kFormatRecordKey) && !file_.empty())
    directory_ = file_.substr(0, file_.rfind('/') + 1) + ".";  // npos + 1 is 0
  if (directory_.ends_with("/.") && directory_.size() > 2) directory_.resize(directory_.size() - 2);
  if (!directory_.empty())
    path_ = absl::StrFormat("%s/node-%d.formatted", directory_, config.node_id.value());
}

absl::Status FormattingRecord::CheckMayFormat(FileSystem& files) const {
  const auto is_new = [&files](const std::string& directory) {
    return absl::IsNotFound(ReadDirectoryIdentity(files, directory).status());
  };
  if (path_.empty() || !std::ranges::all_of(config_.AllDirectories(), is_new))
    return absl::OkStatus();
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
  const std::string recorded = files.ReadFile(path_, 4096).value_or(config_.Text(kClusterIdKey));
  return absl::FailedPreconditionError(
      absl::StrFormat("all directories of node %d are empty, and %s. Check that %s is mounted. %s",
                      config_.node_id.value(), why, absl::StrJoin(config_.AllDirectories(), ", "),
                      WaysToFormat(std::string(absl::StripAsciiWhitespace(recorded)))));
}

std::string FormattingRecord::WaysToFormat(const std::string& cluster_id) const {
  const auto is_override = [](const auto& one) { return one.second == "--override"; };
  if (file_.empty() || std::ranges::any_of(config_.origins, is_override)) {
    return absl::StrFormat(
        "If the data is gone for good, create the node's container again, or run `rm -f %s`",
        ShellWord(path_));
  }
  const std::string settings = ShellWord(file_);
  const bool is_dynamic_voter = config_.is_controller && config_.voters.empty();
  // With these flags the node only joins, even if it is the cluster's only first voter.
  const std::string rejoin = absl::StrFormat(
      "If its disk was replaced, run `quorate format -t %s -c %s%s`, and start it again. ",
      ShellWord(cluster_id), settings, is_dynamic_voter ? " --no-initial-controllers" : "");
  return absl::StrFormat("%sFor a new, empty cluster, run `quorate format --auto -c %s`",
                         cluster_id.empty() ? "" : rejoin, settings);
}

absl::Status FormattingRecord::Write(FileSystem& files) const {
  if (path_.empty() || files.Exists(path_) || access(directory_.c_str(), W_OK) != 0)
    return absl::OkStatus();
  for (const std::string& directory : config_.AllDirectories()) {
    if (const auto identity = ReadDirectoryIdentity(files, directory); identity.ok())
      return files.WriteFileAtomically(path_, identity->cluster_id + "\n");
  }
  return absl::OkStatus();
}

}  // namespace quorate
