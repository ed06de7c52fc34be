// quorate quorum add-voter, remove-voter, upgrade
#include <memory>
#include <nlohmann/json.hpp>

#include "absl/strings/str_format.h"
#include "base/posix/posix_file_system.h"
#include "base/status_macros.h"
#include "cli/quorum/quorum_options.h"
#include "cli/quorum/voter_preview.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "cluster/quorum_client.h"
#include "node/config/server_config.h"
#include "node/metadata_place.h"
#include "node/node_directory.h"
#include "node/own_host.h"
#include "raft/metadata_copy.h"
#include "raft/metadata_log_scan.h"

namespace quorate {
namespace {

using nlohmann::json;

struct VoterOptions {
  QuorumOptions quorum;
  int id = -1;
  std::string directory_id;
  std::string address;
  bool dry_run = false;
};

absl::StatusOr<Uuid> DirectoryId(const std::string& text) {
  const std::optional<Uuid> id = Uuid::Parse(text);
  if (!id) {
    return absl::InvalidArgumentError(
        absl::StrFormat("--directory-id %s: 22 characters as in meta.properties expected", text));
  }
  return *id;
}

// Who is to be added: the controller whose server.properties was given, or as the options say.
absl::StatusOr<VoterChange> NewVoter(const VoterOptions& options) {
  VoterChange change;
  change.kind = VoterChange::Kind::kAdd;
  if (!options.quorum.config_file.empty()) {
    PosixFileSystem files;
    std::vector<std::string> warnings;
    Q_ASSIGN_OR_RETURN(const ServerConfig config,
                       LoadNodeConfig(files, options.quorum.config_file, {}, &warnings));
    if (!config.is_controller) {
      return absl::InvalidArgumentError(
          absl::StrFormat("%s: process.roles has no controller: only a controller can vote",
                          options.quorum.config_file));
    }
    Q_ASSIGN_OR_RETURN(const MetadataPlace place, FindMetadataPlace(files, config));
    Q_ASSIGN_OR_RETURN(const DirectoryIdentity identity,
                       ReadDirectoryIdentity(files, place.directory));
    Q_ASSIGN_OR_RETURN(const Uuid replica,
                       ReadReplicaId(files, MetadataLogDirectory(&files, place.directory),
                                     config.node_id, identity.directory_id));
    change.voter = {config.node_id, replica};
    change.endpoint = config.controller_listener->advertised;
  }
  if (options.id >= 0) change.voter.node = NodeId(options.id);
  if (!options.directory_id.empty()) {
    Q_ASSIGN_OR_RETURN(change.voter.directory, DirectoryId(options.directory_id));
  }
  if (!options.address.empty()) {
    const std::optional<Endpoint> endpoint = ParseEndpoint(options.address);
    if (!endpoint || endpoint->host.empty()) {
      return absl::InvalidArgumentError(
          absl::StrFormat("--address %s: host:port expected", options.address));
    }
    change.endpoint = *endpoint;
  }
  if (change.voter.node < NodeId(0) || change.voter.directory.is_zero() ||
      change.endpoint.host.empty()) {
    return absl::InvalidArgumentError(
        "specify the new voter: -c with the new controller's server.properties, on its machine, or "
        "--id, --directory-id and --address");
  }
  return change;
}

absl::StatusOr<VoterChange> LeavingVoter(const VoterOptions& options) {
  VoterChange change;
  change.kind = VoterChange::Kind::kRemove;
  if (options.id < 0) return absl::InvalidArgumentError("--id: the voter to remove is missing");
  change.voter.node = NodeId(options.id);
  if (!options.directory_id.empty()) {
    Q_ASSIGN_OR_RETURN(change.voter.directory, DirectoryId(options.directory_id));
  }
  return change;
}

json VoterChangeJson(const char* what, const VoterChange& change) {
  const auto& voter = change.voter;
  return {{"schema", "quorate.quorum.change/1"},
          {"change", what},
          {"node_id", voter.node.value()},
          {"directory_id", voter.directory.is_zero() ? json() : json(voter.directory.ToString())}};
}

int PreviewVoterChange(const char* what, const VoterOptions& options, const VoterChange& change,
                       const GivenControllers& controllers) {
  const ClientOptions& client = options.quorum.client;
  const absl::StatusOr<QuorumView> view = ViewOfQuorum(controllers, client);
  if (!view.ok()) return ReportError(what, view.status(), controllers.HintFor(view.status()));
  const absl::StatusOr<VoterPreview> preview = PreviewOf(*view, change);
  if (!preview.ok()) {
    return ReportError(what, preview.status(),
                       Suggest(client, Suggestion("quorum status"), "shows who votes"));
  }
  if (client.json()) {
    json out = VoterChangeJson(what, change);
    out["committed"] = false;
    out["dry_run"] = true;
    for (const NodeId node : preview->voters) out["voters"].push_back(node.value());
    out["risks"] = preview->risks;
    PrintJson(out);
    return kExitDone;
  }
  PrintLine(ToString(*preview));
  for (const std::string& risk : preview->risks) PrintLine("at risk: " + risk);
  return kExitDone;
}

int RunVoterChange(const char* what, const VoterOptions& options,
                   const absl::StatusOr<VoterChange>& change, const std::string& done) {
  if (!change.ok()) return ReportUsage(what, change.status());
  const absl::StatusOr<GivenControllers> controllers = ControllersOf(options.quorum);
  if (!controllers.ok()) return ReportUsage(what, controllers.status());
  if (options.dry_run) return PreviewVoterChange(what, options, *change, *controllers);
  const int timeout_ms = options.quorum.client.timeout_ms;
  const absl::Status status =
      controllers->endpoints.empty()
          ? ChangeVotersByBroker(options.quorum.client.access, *change, timeout_ms)
          : ChangeVoters(controllers->endpoints, *change, timeout_ms, controllers->certificates);
  if (!status.ok()) {
    const bool answered = !absl::IsUnavailable(status) && !absl::IsDeadlineExceeded(status);
    return ReportError(
        what, status,
        answered ? Suggest(options.quorum.client, Suggestion("quorum status"), "shows who votes")
                 : controllers->HintFor(status));
  }
  if (options.quorum.client.json()) {
    json out = VoterChangeJson(what, *change);
    out["committed"] = true;
    PrintJson(out);
  } else {
    PrintLine(done);
  }
  return kExitDone;
}

void AddDryRun(Command command, VoterOptions* options) {
  command.AddFlag("--dry-run", &options->dry_run, "Only show the resulting voters and the risks");
}

void AddVoterOptions(Command command, VoterOptions* options, bool with_address) {
  AddQuorumOptions(command, &options->quorum);
  command.Add("--id", &options->id, "The voter's node.id");
  command.Add("--directory-id", &options->directory_id,
              "directory.id of meta.properties in its metadata directory");
  if (with_address) {
    command.Add("--address", &options->address, "Its controller listener, host:port");
  }
  AddDryRun(command, options);
}

}  // namespace

void RegisterVoterCommands(Command quorum) {
  auto add = std::make_shared<VoterOptions>();
  Command command = quorum.AddCommand(
      "add-voter", "Add a running, caught-up controller as a voter of the metadata quorum");
  AddVoterOptions(command, add.get(), true);
  command.OnRun([add] {
    const absl::StatusOr<VoterChange> change = NewVoter(*add);
    return RunVoterChange(
        "quorum add-voter", *add, change,
        change.ok() ? absl::StrFormat("Node %d is now a voter", change->voter.node.value()) : "");
  });
  command.Footer(
      "Examples:\n  quorate quorum add-voter -c server.properties   # on the new controller\n"
      "  quorate quorum add-voter --id 4 --directory-id ID --address host4:9093 "
      "--controllers host1:9093");

  auto remove = std::make_shared<VoterOptions>();
  command = quorum.AddCommand(
      "remove-voter", "Remove a controller from the voters, even if it is permanently lost");
  AddVoterOptions(command, remove.get(), false);
  command.Get("--id").Required();
  command.OnRun([remove] {
    return RunVoterChange("quorum remove-voter", *remove, LeavingVoter(*remove),
                          absl::StrFormat("Node %d is no longer a voter", remove->id));
  });
  command.Footer(
      "If you remove the active controller, it transfers leadership to another voter.\n"
      "Examples:\n"
      "  quorate quorum remove-voter --id 3\n"
      "  quorate quorum remove-voter --id 3 --controllers host1:9093 -o json");

  auto upgrade = std::make_shared<VoterOptions>();
  command = quorum.AddCommand(
      "upgrade", "Convert a static quorum (controller.quorum.voters) to a dynamic quorum");
  AddQuorumOptions(command, &upgrade->quorum);
  AddDryRun(command, upgrade.get());
  command.OnRun([upgrade] {
    VoterChange change;
    change.kind = VoterChange::Kind::kUpgrade;
    const absl::StatusOr<GivenControllers> controllers = ControllersOf(upgrade->quorum);
    if (controllers.ok() && controllers->endpoints.empty()) {
      return ReportUsage(
          "quorum upgrade",
          absl::InvalidArgumentError(
              "this command connects directly to the controllers: give -c or --controllers"));
    }
    return RunVoterChange("quorum upgrade", *upgrade, change,
                          "Voters can be added and removed now (kraft.version 1)");
  });
  command.Footer(
      "All voters must be running, and rollback is impossible. Afterwards you can replace\n"
      "controller.quorum.voters with controller.quorum.bootstrap.servers on every node.\n"
      "Example:\n"
      "  quorate quorum upgrade -c server.properties");
}

}  // namespace quorate
