// quorate storage, quorate config
#include <sys/stat.h>
#include <unistd.h>

#include <cstdio>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "base/posix/posix_clock.h"
#include "base/posix/posix_file_system.h"
#include "base/posix/posix_random.h"
#include "base/uuid.h"
#include "cli/cluster/cluster_commands.h"
#include "cli/cluster/format_command.h"
#include "cli/cluster/kafka_cluster.h"
#include "cli/cluster/storage_info.h"
#include "cli/config/config_commands.h"
#include "cli/server/node_options.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/terminal/terminal.h"
#include "node/config/relative_paths.h"
#include "node/config/server_config.h"
#include "node/config/settled_settings.h"
#include "node/node_certificates.h"
#include "node/node_directory.h"
#include "node/sasl_startup.h"
#include "security/login/hide_secrets.h"

namespace quorate {
namespace {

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
int ConfigPrint(const NodeOptions& options, bool shows_secrets) {
  std::vector<std::string> warnings;  // The server that reads the file says them.
  const absl::StatusOr<ServerConfig> config = BuildNodeConfig(options, &warnings);
  if (!config.ok()) return ReportError("a server would not start", config.status());
  std::vector<std::string> conflicts;  // The file does not show these.
  absl::StatusOr<std::vector<Property>> settings = ReadNodeSettings(options, &conflicts);
  for (const std::string& conflict : conflicts) SayOnStderr("warning: " + conflict);
  if (!settings.ok()) return ReportError("a server would not start", settings.status());
  // The output is stored elsewhere.
  AnchorRelativePaths(options.file, &*settings);
  std::erase_if(*settings, [](const Property& one) { return one.key == kRelativePathsKey; });
  struct stat output = {};
  shows_secrets |= fstat(STDOUT_FILENO, &output) == 0 && S_ISREG(output.st_mode);
  bool hides = false;
  for (Property& one : *settings) {
    if (shows_secrets || !(IsSecretKey(one.key) || HoldsSecret(one.value))) continue;
    one.value = "[hidden]";
    hides = true;
  }
  Print(FormatProperties(*settings));
  if (hides) SayOnStderr("Passwords are hidden; --show-secrets prints them");
  return kExitDone;
}

void AddConfigPrint(Command config) {
  auto options = std::make_shared<NodeOptions>();
  Command print =
      config.AddCommand("print", "Print the settings from all sources as one server.properties");
  AddNodeOptions(print, options.get());
  auto shows_secrets = std::make_shared<bool>(false);
  print.AddFlag("--show-secrets", shows_secrets.get(), "Print passwords to a pipe or terminal too");
  print.OnRun([options, shows_secrets] { return ConfigPrint(*options, *shows_secrets); });
  print.Footer(
      "Passwords are written to a regular file, and hidden elsewhere.\n"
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

void RegisterSetupCommands(Command app) {
  RegisterFormatCommand(app);
  Command config = app.AddCommand(
      "config", "Manage topic and broker configuration, and check configuration files");
  RegisterConfigCommands(config);
  AddConfigCheck(config);
  AddConfigPrint(config);

  Command storage =
      app.AddCommand("storage", "Prepare storage with the commands of kafka-storage.sh");
  RegisterFormatCommand(storage);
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
