// quorate security: certificates for the nodes of a cluster and for its first users; how protected
// a cluster is.
#include "cli/security/security_commands.h"

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/str_format.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_file_system.h"
#include "base/status_macros.h"
#include "cli/security/security_status.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "cli/terminal/text.h"
#include "cluster/security_folder.h"
#include "metadata/config/config_text.h"
#include "node/own_host.h"

namespace quorate {
namespace {

constexpr int kClientPort = 9092;

struct InitOptions {
  std::string directory = "security";
  std::vector<std::string> nodes;
  std::vector<std::string> users = {"admin"};
  std::string servers;
  std::string nodes_at;
  bool dry_run = false;
};

// "2=kafka-2,10.0.0.2"
absl::StatusOr<SecuredNode> ParseNode(const std::string& text) {
  const size_t equals = text.find('=');
  const auto id = ParseInteger(text.substr(0, equals));
  SecuredNode node;
  if (equals != std::string::npos) node.hosts = SplitList(text.substr(equals + 1));
  if (!id || *id < 0 || *id > INT32_MAX || node.hosts.empty()) {
    return absl::InvalidArgumentError(
        absl::StrFormat("--node %s: ID=HOST[,HOST...] is expected, as 1=kafka-1", text));
  }
  node.id = NodeId(static_cast<int32_t>(*id));
  return node;
}

// Without --node: node 1 on this machine.
SecuredNode ThisMachine() {
  SecuredNode node{NodeId(1), {"localhost", "127.0.0.1"}};
  const std::string own = LookUpOwnHost().name;
  if (!absl::c_linear_search(node.hosts, own)) {
    node.hosts.push_back(own);
  }
  return node;
}

absl::StatusOr<SecurityRequest> RequestOf(const InitOptions& options, PosixFileSystem& files) {
  SecurityRequest request;
  request.directory = std::filesystem::absolute(options.directory + "/").parent_path();
  request.users = options.users;
  request.nodes_at = options.nodes_at;
  request.dry_run = options.dry_run;
  for (const std::string& node : options.nodes) {
    Q_ASSIGN_OR_RETURN(request.nodes.emplace_back(), ParseNode(node));
  }
  const bool is_first = !files.Exists(request.directory + "/authority");
  if (request.nodes.empty() && is_first) request.nodes.push_back(ThisMachine());
  request.servers = options.servers;
  if (!request.servers.empty()) return request;
  for (const SecuredNode& node : request.nodes) {
    request.servers +=
        (request.servers.empty() ? "" : ",") + Endpoint{node.hosts.front(), kClientPort}.ToString();
  }
  return request;
}

int Init(const InitOptions& options) {
  PosixFileSystem files;
  const absl::StatusOr<SecurityRequest> request = RequestOf(options, files);
  if (!request.ok()) return ReportUsage("no certificates made", request.status());
  for (const char* name : {"/authority/clients.pem", "/authority/nodes.pem"}) {
    if (!files.Exists(request->directory + "/users") || files.Exists(request->directory + name))
      continue;
    SayOnStderr("warning: " + Printable(request->directory) + name +
                " is missing, so a new CA is made, which the existing nodes do not trust");
  }
  const auto made = MakeSecurityFolder(files, *request, PosixClock().WallNow());
  if (!made.ok()) return ReportError("no certificates made", made.status());
  for (const std::string& user : request->users) {
    // A subject escapes these characters, and `acl add` takes a colon for the end of a type.
    if (user.find_first_of(",+\"\\<>;=#:") == std::string::npos && user == TrimBlanks(user))
      continue;
    SayOnStderr(absl::StrFormat(
        "warning: an ACL for '%s' will not match this certificate, whose principal is spelt "
        "differently: use the principal in the broker's log, or a name without special characters",
        Printable(user)));
  }
  for (const std::string& folder : made->made)
    PrintLine((options.dry_run ? "would make  " : "made  ") + folder);
  for (const std::string& folder : made->kept) PrintLine("kept  " + folder);
  if (options.dry_run) return kExitDone;
  PrintLine("");
  if (!request->nodes.empty()) {
    PrintLine(
        "Copy each node's directory to it, and add the lines of the server.properties there to its "
        "settings,");
    PrintLine("with listeners like SSL://:9092 for clients.");
  }
  PrintLine(absl::StrFormat(
      "Keep %s/authority safe, and off the servers: this CA can issue a certificate for any user.",
      request->directory));
  PrintLine(absl::StrFormat(
      "Commands authenticate with --command-config %s",
      ShellWord(FolderOfUser(request->directory, request->users.front()) + "/client.properties")));
  return kExitDone;
}

}  // namespace

void RegisterSecurityCommands(Command app) {
  Command security =
      app.AddCommand("security", "Create TLS certificates and check the cluster's security");
  auto options = std::make_shared<InitOptions>();
  Command init = security.AddCommand(
      "init",
      "Create certificates for nodes and users; existing ones are kept, so you can add more later");
  init.Add("directory,--dir", &options->directory, "Output directory").ShowDefault();
  init.Add("--node", &options->nodes,
           "A node and the names by which clients reach it, ID=HOST[,HOST...]; may be repeated "
           "(default: node 1 on this machine)");
  init.Add("--user", &options->users, "A user; may be repeated (default: admin)");
  init.Add("--servers", &options->servers,
           "Bootstrap servers for the client files, host:port[,host:port...] (default: each node's "
           "first host name, port 9092)");
  init.Add("--nodes-at", &options->nodes_at,
           "Where the node directories will be installed (default: where they are created)");
  init.AddFlag("--dry-run", &options->dry_run, "Only show what would be created");
  init.OnRun([options] { return Init(*options); });
  init.Footer(
      "Examples:\n  quorate security init\n"
      "  quorate security init --node 1=kafka-1 --node 2=kafka-2 --node 3=kafka-3 "
      "--nodes-at /etc/quorate\n"
      "  quorate security init --user billing");
  Command status = security.AddCommand(
      "status", "Show certificate expiry dates, unsecured access and unauthenticated clients");
  const auto client = std::make_shared<ClientOptions>();
  AddClientOptions(status, client.get());
  status.OnRun([client] { return ShowSecurityStatus(*client); });
}

}  // namespace quorate
