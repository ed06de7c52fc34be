// quorate server, quorate format, quorate storage, quorate config
#include <glog/logging.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "absl/strings/str_format.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_file_system.h"
#include "base/posix/posix_random.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "base/uuid.h"
#include "cli/backup/restore_commands.h"
#include "cli/cluster/kafka_cluster.h"
#include "cli/cluster/node_options.h"
#include "cli/cluster/storage_info.h"
#include "cli/commands/commands.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/terminal/terminal.h"
#include "cli/terminal/version.h"
#include "metadata/config/config_text.h"
#include "node/config/environment.h"
#include "node/config/image_security.h"
#include "node/config/server_config.h"
#include "node/config/settled_settings.h"
#include "node/empty_directories.h"
#include "node/first_users.h"
#include "node/first_voters.h"
#include "node/forget_metadata.h"
#include "node/format_features.h"
#include "node/metadata_place.h"
#include "node/node_certificates.h"
#include "node/node_directory.h"
#include "node/own_host.h"
#include "node/sasl/sasl_startup.h"
#include "node/server.h"
#include "raft/metadata_copy.h"
#include "security/login/hide_secrets.h"

namespace quorate {
namespace {

// The umask of a process that writes what checks the passwords of users.
constexpr mode_t kOwnerAlone = S_IRWXG | S_IRWXO;

struct ServerOptions {
  NodeOptions node;
  bool format_new = false;
};

// Bitnami's image lets the users of its variables log in by SCRAM, too.
absl::StatusOr<std::vector<ScramUser>> FirstUsersOfImage(FileSystem& files,
                                                         const ServerConfig& config) {
  Q_ASSIGN_OR_RETURN(const auto passwords, PasswordsOfImage(files, EnvironmentVariables()));
  OpenSslSecretSource secrets;
  std::vector<ScramUser> users;
  for (const std::string& name : SplitList(config.Text("sasl.enabled.mechanisms"))) {
    const std::optional<ScramMechanism> mechanism = ScramMechanismOf(name);
    if (!mechanism) continue;
    for (const auto& [user, password] : passwords) {
      Q_ASSIGN_OR_RETURN(ScramUser made, MakeScramUser(user, *mechanism, password, secrets));
      users.push_back(std::move(made));
    }
  }
  return users;
}

// Prepares directories that are new, as for a container, which nobody formats.
absl::Status FormatNewOnes(const ServerConfig& config) {
  PosixFileSystem files;
  PosixRandom random;
  Q_ASSIGN_OR_RETURN(const std::vector<ScramUser> users, FirstUsersOfImage(files, config));
  if (!users.empty()) umask(kOwnerAlone);
  Q_ASSIGN_OR_RETURN(
      const std::vector<std::string> said,
      FormatEmptyDirectories(files, config, ClusterIdIn(EnvironmentVariables()), random, users));
  for (const std::string& line : said) SayOnStderr(line);
  return absl::OkStatus();
}

int Server(const ServerOptions& options) {
  const absl::StatusOr<ServerConfig> config = ReadNodeConfig(options.node);
  if (!config.ok()) return ReportError("server not started", config.status());
  if (options.format_new) {
    const absl::Status formatted = FormatNewOnes(*config);
    if (!formatted.ok()) return ReportError("server not started", formatted);
  }
  const absl::Status status = RunServer(*config, kVersion);
  if (!status.ok()) {
    ReportError("server", status);
    return kExitFailed;
  }
  return kExitDone;
}

struct ConfigCheckOptions {
  NodeOptions node;
  bool defaults = false;
  std::string output = "table";
};

int ConfigCheck(const ConfigCheckOptions& options) {
  absl::StatusOr<ServerConfig> config = ReadNodeConfig(options.node);
  if (!config.ok()) return ReportError("a server would not start", config.status());
  // Directories that are not there yet, or are on another machine, say nothing.
  PosixFileSystem files;
  for (const std::string& directory : config->AllDirectories()) {
    const absl::Status found = ReadDirectoryIdentity(files, directory).status();
    if (absl::IsFailedPrecondition(found) || absl::IsDataLoss(found)) {
      return ReportError("a server would not start", found);
    }
  }
  const absl::Status sasl = LoadSaslCredentials(files, &*config);
  if (!sasl.ok()) return ReportError("a server would not start", sasl);
  const auto certificates = NodeCertificates::Read(*config, files, PosixClock().WallNow());
  if (!certificates.ok()) return ReportError("a server would not start", certificates.status());
  std::vector<SettledSetting> settings = SettledSettings(*config, options.defaults);
  for (SettledSetting& setting : settings) {
    if (HoldsSecret(setting.value)) setting.value = "[hidden]";
  }
  if (options.output == "json") {
    nlohmann::json all = nlohmann::json::object();
    for (const SettledSetting& setting : settings) {
      all[setting.key] = {{"value", setting.value}, {"from", setting.from}};
    }
    PrintJson(nlohmann::json{{"schema", "quorate.config.check/1"}, {"settings", all}});
    return kExitDone;
  }
  std::vector<std::vector<std::string>> rows;
  for (const SettledSetting& setting : settings) {
    rows.push_back({setting.key, setting.value, setting.from});
  }
  PrintTable({"SETTING", "VALUE", "FROM"}, rows);
  return kExitDone;
}

// Refuses what a server would refuse, as nobody looks at the file that is made of the output.
int ConfigPrint(const NodeOptions& options) {
  std::vector<std::string> warnings;  // The server that reads the file says them.
  const absl::StatusOr<ServerConfig> config = BuildNodeConfig(options, &warnings);
  if (!config.ok()) return ReportError("a server would not start", config.status());
  std::vector<std::string> conflicts;  // The file does not show these.
  absl::StatusOr<std::vector<Property>> settings = ReadNodeSettings(options, &conflicts);
  for (const std::string& conflict : conflicts) SayOnStderr("warning: " + conflict);
  if (!settings.ok()) return ReportError("a server would not start", settings.status());
  for (Property& one : *settings) {
    if ((IsSecretKey(one.key) || HoldsSecret(one.value)) && isatty(STDOUT_FILENO))
      one.value = "[hidden]";
  }
  Print(FormatProperties(*settings));
  return kExitDone;
}

struct FormatCommandOptions {
  std::string cluster_id;
  std::string config_file;
  bool ignore_formatted = false;
  bool only_new = false;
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

int Format(FormatCommandOptions options) {
  PosixFileSystem files;
  PosixRandom random;
  std::vector<std::string> warnings;
  absl::StatusOr<ServerConfig> config = LoadNodeConfig(files, options.config_file, {}, &warnings);
  if (!config.ok()) return ReportError("not formatted", config.status());
  std::vector<std::string> ignored;
  if (absl::Status had = CheckFeatures(options.features, *config, &ignored); !had.ok()) {
    return ReportError("not formatted", had);
  }
  for (const std::string& text : ignored) SayOnStderr("warning: " + text);
  OpenSslSecretSource secrets;
  const auto users = ParseFirstUsers(options.users, secrets);
  if (!users.ok()) return ReportError("not formatted", users.status());
  if (options.only_new) {
    for (const std::string& directory : config->AllDirectories()) {
      if (absl::IsNotFound(ReadDirectoryIdentity(files, directory).status())) continue;
      if (files.Exists(directory + "/" + kRestoreMarkName)) continue;
      std::puts(absl::StrFormat("Nothing done: %s is formatted already", directory).c_str());
      return kExitDone;
    }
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
    return restored.ok() ? kExitDone : ReportError("not restored", restored);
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

void AddFormat(Command parent) {
  auto options = std::make_shared<FormatCommandOptions>();
  Command command = parent.AddCommand(
      "format", "Prepare a node's directories; needed once, before its first start");
  const Option id = command.Add("-t,--cluster-id", &options->cluster_id,
                                "The cluster's id, the same for all its nodes; required, except "
                                "that a restore keeps the source's");
  command.RequireIf(id, [options] { return !options->restore.is_given(); });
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
  AddRestoreToFormat(command, &options->restore);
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

void AddConfigPrint(Command config) {
  auto options = std::make_shared<NodeOptions>();
  Command print =
      config.AddCommand("print", "Print the settings from all sources as one server.properties");
  AddNodeOptions(print, options.get());
  print.OnRun([options] { return ConfigPrint(*options); });
  print.Footer(
      "Passwords are written to a file or a pipe, but hidden on a terminal.\n"
      "Example:\n"
      "  KAFKA_NODE_ID=2 quorate config print --config-from-env > server.properties");
}

void AddConfigCheck(Command config) {
  auto options = std::make_shared<ConfigCheckOptions>();
  Command check = config.AddCommand(
      "check", "Validate a configuration file as the server does, and show the effective settings");
  AddNodeOptions(check, &options->node);
  check.AddFlag("--defaults", &options->defaults, "Include settings that the file does not set");
  AddTableOutput(check, &options->output);
  check.OnRun([options] { return ConfigCheck(*options); });
  check.Footer(
      "Examples:\n  quorate config check server.properties\n"
      "  quorate config check server.properties --override node.id=2 -o json");
}

}  // namespace

void RegisterServerCommands(Command app) {
  auto options = std::make_shared<ServerOptions>();
  Command server = app.AddCommand("server", "Run a node: controller, broker or both");
  AddNodeOptions(server, &options->node);
  server.AddFlag("--format-new", &options->format_new,
                 "Format unformatted directories with the cluster id in $CLUSTER_ID, or with a "
                 "fixed default id if it is not set");
  server.OnRun([options] { return Server(*options); });
  server.Footer(
      "Examples:\n  quorate server server.properties\n"
      "  quorate server server.properties --override log.dirs=/data/1\n"
      "  KAFKA_LOG_DIRS=/data/1 quorate server --config-from-env --format-new");

  AddFormat(app);
  Command config = app.AddCommand(
      "config", "Manage topic and broker configuration, and check configuration files");
  RegisterConfigCommands(config);
  AddConfigCheck(config);
  AddConfigPrint(config);

  Command storage =
      app.AddCommand("storage", "Prepare storage with the commands of kafka-storage.sh");
  AddFormat(storage);
  RegisterStorageInfo(storage);
  Command uuid = storage.AddCommand("random-uuid", "Print a fresh cluster id");
  uuid.OnRun([] {
    PosixRandom random;
    std::puts(Uuid::Generate(random).ToString().c_str());
    return +kExitDone;
  });
  RegisterKafkaCluster(app);
}

}  // namespace quorate
