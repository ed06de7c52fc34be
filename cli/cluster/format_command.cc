#include "cli/cluster/format_command.h"

#include <sys/stat.h>

#include <algorithm>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/posix/posix_file_system.h"
#include "base/posix/posix_random.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "base/uuid.h"
#include "cli/backup/restore_commands.h"
#include "cli/server/automatic_format.h"
#include "cli/server/node_options.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "node/config/environment.h"
#include "node/config/initial_controllers.h"
#include "node/config/server_config.h"
#include "node/first_users.h"
#include "node/first_voters.h"
#include "node/forget_metadata.h"
#include "node/format_features.h"
#include "node/metadata_place.h"
#include "node/node_directory.h"
#include "node/node_settings.h"
#include "node/own_host.h"
#include "raft/metadata_copy.h"

namespace quorate {
namespace {

constexpr int64_t kMostConfigBytes = 1 << 20;

struct FormatCommandOptions {
  std::string cluster_id;
  std::string config_file;
  std::vector<std::string> defaults;
  bool ignore_formatted = false;
  bool only_new = false;
  bool is_automatic = false;
  bool dry_run = false;
  bool forget_metadata = false;
  FirstVotersOptions voters;
  FormatFeatures features;
  std::vector<std::string> users;  // values of --add-scram
  RestoreFlags restore;
};

bool SaysNothing(const FirstVotersOptions& options) {
  return !options.standalone && options.initial_controllers.empty() &&
         !options.no_initial_controllers;
}

// Each would be a cluster of its own if all were formatted like this one.
void SayHowOthersJoin(const ServerConfig& config) {
  const Endpoint& self = config.controller_listener->advertised;
  std::string others;
  for (const Endpoint& server : config.bootstrap_servers) {
    if (server != self) others += (others.empty() ? "" : ", ") + server.ToString();
  }
  if (others.empty()) return;
  std::puts(absl::StrFormat("This node begins the cluster. Format the other controllers (%s) with "
                            "--no-initial-controllers, and add them once they run: quorate quorum "
                            "add-voter",
                            others)
                .c_str());
}

// The metadata will have what checks the passwords of users: nobody else is to read it.
void CloseToOthers(const std::string& directory) {
  if (chmod(directory.c_str(), S_IRWXU) == 0) return;
  SayOnStderr(
      absl::StrFormat("warning: others may be able to read the users' SCRAM credentials; restrict "
                      "the directory as its owner: chmod 700 %s",
                      ShellWord(directory)));
}

// What became of the users of --add-scram. `is_new`: the metadata's directory was formatted now.
void SayFirstUsers(const ServerConfig& config, const std::vector<ScramUser>& users, bool is_new) {
  if (!is_new || !config.is_controller) {
    SayOnStderr(
        absl::StrFormat("warning: --add-scram has no effect: %s; a cluster that runs gets "
                        "users by: quorate user set NAME",
                        is_new ? "only controllers begin a cluster"
                               : config.metadata_log_dir + " is formatted already"));
    return;
  }
  std::string names;
  for (const ScramUser& user : users) {
    names += absl::StrFormat("%s%s (%s)", names.empty() ? "" : ", ", Printable(user.name),
                             NameOf(user.mechanism));
  }
  PrintLine("First users: " + names);
  if (config.voters.size() > 1 || config.bootstrap_servers.size() > 1) {
    PrintLine("Give the same --add-scram to all first voters: the first to lead makes the users");
  }
}

// The users of SCRAM stand in no file of settings, so they do not come along from Apache Kafka.
void SayIfNobodyLogsIn(const ServerConfig& config) {
  if (!config.is_controller || !config.is_broker) return;
  for (const ListenerConfig& listener : config.client_listeners) {
    const auto& ways = listener.mechanisms;
    const bool by_scram = std::ranges::any_of(
        ways, [](const std::string& way) { return ScramMechanismOf(way).has_value(); });
    if (!by_scram || !listener.plain_users.empty()) return;
  }
  std::fputs(
      "warning: all listeners require authentication, and a new cluster has no SCRAM users: unless "
      "this node joins a cluster, empty its directories and format them with --add-scram "
      "'SCRAM-SHA-256=[name=NAME,password=PASSWORD]'\n",
      stderr);
}

void SayFormatted(const ServerConfig& config, const FormatCommandOptions& options,
                  const FirstVoters& first, const std::vector<std::string>& formatted) {
  for (const std::string& directory : formatted) {
    std::puts(absl::StrFormat("%s %s for node %d of cluster %s",
                              options.dry_run ? "Would format" : "Formatted", directory,
                              config.node_id.value(), options.cluster_id)
                  .c_str());
  }
  if (!formatted.empty() && !first.voters.empty() && !options.dry_run) {
    std::puts(absl::StrFormat("First voters: %s", first.voters.ToString()).c_str());
    if (options.voters.standalone) SayHowOthersJoin(config);
  }
  if (formatted.empty()) std::puts("All directories were formatted already");
}

constexpr size_t kNamedPartitions = 20;

// A person says that the metadata which this node's disks have seen does not come back.
absl::Status GiveUpMetadata(FileSystem& files, const ServerConfig& config, bool dry_run) {
  Q_ASSIGN_OR_RETURN(const ForgottenMetadata what, WhatWouldBeForgotten(files, config));
  std::puts(absl::StrFormat("%s %d partitions on this node's disks that the metadata it follows "
                            "next does not have; nothing is deleted (*.stray)%s",
                            dry_run ? "The next start would quarantine those of"
                                    : "The next start quarantines those of",
                            what.partitions.size(), what.partitions.empty() ? "" : ":")
                .c_str());
  for (size_t i = 0; i < std::min(what.partitions.size(), kNamedPartitions); ++i) {
    std::puts(("  " + Printable(what.partitions[i])).c_str());
  }
  if (what.partitions.size() > kNamedPartitions) {
    std::puts(absl::StrFormat("  and %d more", what.partitions.size() - kNamedPartitions).c_str());
  }
  return dry_run ? absl::OkStatus() : ForgetMetadata(files, config, what);
}

absl::StatusOr<ServerConfig> ConfigToFormat(FileSystem& files, const FormatCommandOptions& options,
                                            std::vector<std::string>* warnings) {
  Q_ASSIGN_OR_RETURN(const std::string text, files.ReadFile(options.config_file, kMostConfigBytes));
  Q_ASSIGN_OR_RETURN(const std::vector<Property> written,
                     ParseProperties(text, options.config_file));
  std::vector<Property> settings = WithoutShell(written);
  Q_RETURN_IF_ERROR(AddDefaults(options.defaults, &settings));
  Q_ASSIGN_OR_RETURN(ServerConfig config,
                     BuildServerConfig(NodeSettings(), settings, options.config_file, warnings,
                                       ProviderSources::Of(files)));
  NameOwnHost(&config, LookUpOwnHost, warnings);
  return config;
}

// --auto. Nodes with peers need the same cluster id, so only one without any gets a random one.
int FormatByFile(const ServerConfig& config, const FormatCommandOptions& options, Random& random) {
  std::string cluster_id = options.cluster_id;
  if (cluster_id.empty() && config.Text(kClusterIdKey).empty()) {
    const bool is_alone =
        config.is_controller && config.voters.size() + config.bootstrap_servers.size() == 1;
    if (!is_alone) {
      return ReportError(
          "not formatted",
          config.ErrorAt(kClusterIdKey,
                         "is not set, and this node has peers: give them all the same"));
    }
    cluster_id = Uuid::Generate(random).ToString();
  }
  const absl::Status formatted = FormatAutomatically(config, cluster_id);
  return formatted.ok() ? +kExitDone : ReportError("not formatted", formatted);
}

// For --only-new. Returns whether there is one; an unfinished restore does not count.
bool ReportFormattedDirectory(FileSystem& files, const ServerConfig& config) {
  for (const std::string& directory : config.AllDirectories()) {
    if (absl::IsNotFound(ReadDirectoryIdentity(files, directory).status())) continue;
    if (files.Exists(directory + "/" + kRestoreMarkName)) continue;
    std::puts(absl::StrFormat("Nothing done: %s is formatted already", directory).c_str());
    return true;
  }
  return false;
}

int Format(FormatCommandOptions options) {
  PosixFileSystem files;
  PosixRandom random;
  std::vector<std::string> warnings;
  absl::StatusOr<ServerConfig> config = ConfigToFormat(files, options, &warnings);
  if (!config.ok()) return ReportError("not formatted", config.status());
  std::vector<std::string> ignored;
  if (absl::Status had = CheckFeatures(options.features, *config, &ignored); !had.ok()) {
    return ReportError("not formatted", had);
  }
  for (const std::string& text : ignored) SayOnStderr("warning: " + text);
  OpenSslSecretSource secrets;
  const auto users = ParseFirstUsers(options.users, secrets);
  if (!users.ok()) return ReportError("not formatted", users.status());
  if (options.only_new && ReportFormattedDirectory(files, *config)) return kExitDone;
  if (options.is_automatic) return FormatByFile(*config, options, random);
  if (const std::string& wanted = config->Text(kClusterIdKey);
      !wanted.empty() && !options.cluster_id.empty() && options.cluster_id != wanted) {
    return ReportError(
        "not formatted",
        config->ErrorAt(kClusterIdKey, absl::StrFormat("%s differs from --cluster-id", wanted)));
  }
  if (options.forget_metadata) {
    const absl::Status given_up = GiveUpMetadata(files, *config, options.dry_run);
    if (!given_up.ok()) return ReportError("nothing done", given_up);
    options.ignore_formatted = true;
  }
  const absl::StatusOr<MetadataPlace> place = FindMetadataPlace(files, *config);
  if (!place.ok()) return ReportError("not formatted", place.status());
  config->metadata_log_dir = place->directory;
  // Who votes was said when the metadata's directory was formatted, and need not be said again.
  const bool has_identity = ReadDirectoryIdentity(files, place->directory).ok() ||
                            FindMetadataTrace(files, place->directory) != MetadataTrace::kNone;
  const bool settled = options.ignore_formatted && SaysNothing(options.voters) && has_identity;
  if (options.ignore_formatted && !SaysNothing(options.voters) && has_identity) {
    SayOnStderr(
        absl::StrFormat("warning: %s is formatted already: its initial controllers are unchanged",
                        config->metadata_log_dir));
  }
  // Only a restore renews all first voters. A single new disk must not vote as the lost one.
  if (options.restore.is_given() && config->is_controller && SaysNothing(options.voters))
    options.voters.initial_controllers = config->Text(kInitialControllersKey);
  const auto first = settled ? FirstVoters() : ChooseFirstVoters(*config, options.voters, random);
  if (!first.ok()) return ReportError("not formatted", first.status());
  FormatOptions format;
  format.cluster_id = options.cluster_id;
  format.node_id = config->node_id;
  format.ignore_formatted = options.ignore_formatted;
  format.dry_run = options.dry_run;
  format.metadata_directory = config->metadata_log_dir;
  format.metadata_directory_id = first->directory_id;
  format.first_voters = first->voters;
  if (options.restore.is_given()) {
    const absl::Status restored = FormatFromSource(options.restore, *config, format, options.users);
    return restored.ok() ? kExitDone : ReportBackupError("not restored", restored);
  }
  if (config->is_controller) format.first_users = *users;
  if (!users->empty()) umask(kOwnerAlone);
  auto formatted = FormatDirectories(files, config->AllDirectories(), format, random);
  if (!formatted.ok()) return ReportError("not formatted", formatted.status());
  SayFormatted(*config, options, *first, *formatted);
  const bool is_new = std::count(formatted->begin(), formatted->end(), place->directory) > 0;
  if (users->empty()) {
    if (is_new) SayIfNobodyLogsIn(*config);
    return kExitDone;
  }
  if (is_new && !options.dry_run) CloseToOthers(place->directory);
  SayFirstUsers(*config, *users, is_new);
  return kExitDone;
}

}  // namespace

void RegisterFormatCommand(Command parent) {
  auto options = std::make_shared<FormatCommandOptions>();
  Command command = parent.AddCommand(
      "format", "Prepare a node's directories; needed once, before its first start");
  const Option id = command.Add("-t,--cluster-id", &options->cluster_id,
                                "The cluster's id, the same for all its nodes; required, except "
                                "with --auto, and for a restore, which keeps the source's");
  command.RequireIf(id,
                    [options] { return !options->restore.is_given() && !options->is_automatic; });
  command.Add("-c,--config", &options->config_file, "server.properties of the node").Required();
  command.AddFlag("-g,--ignore-formatted", &options->ignore_formatted,
                  "Skip directories that are already formatted for this node");
  command.AddFlag("--only-new", &options->only_new,
                  "Do nothing if any directory is already formatted, for any cluster");
  command.AddFlag("--dry-run", &options->dry_run, "Only show what would be formatted");
  command.AddFlag("--forget-metadata", &options->forget_metadata,
                  "Let the node start although its cluster metadata is permanently lost; lists the "
                  "partitions that would be quarantined");
  command.AddFlag("-s,--standalone", &options->voters.standalone,
                  "Make this controller the only initial voter; others can be added later");
  command.Add("-I,--initial-controllers", &options->voters.initial_controllers,
              "The initial voters, id@host:port:directory-id,...; the same on all of them");
  command.AddFlag("-N,--no-initial-controllers", &options->voters.no_initial_controllers,
                  "This controller is added to the voters of a running cluster later");
  command.Add("-f,--feature", &options->features.features,
              "Feature level, NAME=LEVEL; may be repeated. Unsupported levels are rejected");
  command.Add("-r,--release-version", &options->features.release,
              "Apache Kafka release whose metadata version the cluster uses");
  command.Add("-S,--add-scram", &options->users,
              "A user of the new cluster, SCRAM-SHA-256=[name=NAME,password=PASSWORD]; also with "
              "SCRAM-SHA-512, iterations, salt and saltedpassword; may be repeated");
  AddDefaultOption(command, &options->defaults);
  AddRestoreToFormat(command, &options->restore);
  Option automatic = command.AddFlag(
      "--auto", &options->is_automatic,
      "Take the cluster id and the first voters from the file, as `server --format-new` does; a "
      "node without peers gets a random id");
  for (const char* const other :
       {"--dry-run", "--forget-metadata", "--standalone", "--initial-controllers",
        "--no-initial-controllers", "--add-scram", "--from", "--from-kafka"})
    automatic.Excludes(command.Get(other));
  command.OnRun([options] {
    // As `cluster id` prints it, and Kafka's tool.
    constexpr std::string_view kLabel = "Cluster ID: ";
    if (options->cluster_id.starts_with(kLabel)) options->cluster_id.erase(0, kLabel.size());
    return Format(*options);
  });
  command.Footer(
      "Examples:\n  quorate format -t $(quorate storage random-uuid) -c "
      "server.properties\n  quorate format -t my-cluster -c server.properties -g\n"
      "  quorate format -t my-cluster -c server.properties --standalone\n"
      "  quorate format -c server.properties --from /backups/production --brokers 1,2,3\n"
      "  quorate format -t my-cluster -c server.properties -S "
      "'SCRAM-SHA-512=[name=admin,password=PASSWORD]'");
}

}  // namespace quorate
