// cli/terminal/terminal.h
//
// What commands share to talk to a person: exit codes, global options, errors for people. Output
// goes through output.h, tables through table.h.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "admin/suggestion.h"
#include "cli/terminal/command_line.h"
#include "client/blocking/client_settings.h"
#include "client/blocking/cluster_access.h"

namespace quorate {

// Exit codes of the native commands.
enum ExitCode : int {
  kExitDone = 0,
  kExitFailed = 1,
  kExitUsage = 2,
  kExitNoAnswer = 3,
  kExitProblemsFound = 4,
  kExitPartly = 5,
  kExitInterrupted = 130,
  kExitReaderGone = 141,  // as shells show the death by SIGPIPE that `| head` brings to others
};

// Options that every command that talks to a cluster takes.
struct ClientOptions {
  // Once the command runs. Each connection is made from `access`.
  ClusterAccess access;
  ClientSettings settings;      // of --command-config, also those that have nothing to do with that
  std::string default_servers;  // would be asked without --bootstrap-server

  std::string output = "table";
  int timeout_ms = 15000;
  bool json() const { return output == "json"; }
};

// They add options to a command; `options` and `output` outlive the parse.
//
// --bootstrap-server, --command-config and --timeout-ms. What is typed counts before the variables
// QUORATE_BOOTSTRAP_SERVER and QUORATE_COMMAND_CONFIG, these before the servers that the file
// names, and those before localhost:9092 or, while that is down, another node of its quickstart
// cluster. A command whose file cannot be used does not run.
// `config_names`: of the option, where Kafka has more of them.
void AddServerOptions(Command command, ClientOptions* options,
                      const std::string& config_names = "--command-config");
// --command-config alone, for commands that find the servers in another way.
Option AddConfigOption(Command command, std::string* file, const std::string& sentence);
// " --command-config <file>" for a command to copy; nothing if the environment names that file.
std::string ConfigToRepeat(const std::string& file);
// -o/--output of what is shown at once, and of records as they come.
void AddTableOutput(Command command, std::string* output);
void AddRecordOutput(Command command, std::string* output);
// The options of AddServerOptions and AddTableOutput.
void AddClientOptions(Command command, ClientOptions* options,
                      const std::string& config_names = "--command-config");

// "quorate <command>" for a person to copy: with --bootstrap-server and --command-config if the
// same cluster is not asked without them, and with `why` as a comment behind it.
std::string Suggest(const ClientOptions& options, const Suggestion& command,
                    std::string_view why = "");
// Those options, as arguments.
std::vector<std::string> ArgumentsToRepeat(const ClientOptions& options);
// The same as they are typed, each after a blank.
std::string OptionsToRepeat(const ClientOptions& options);

// Prints
//
//   error: <what>: <status>
//     code  <the Kafka error that the status carries, if any>
//     next  <a command that helps, if there is one>
//
// and returns the exit code that fits the status.
int ReportError(std::string_view what, const absl::Status& status, std::string_view next = "");

// ReportError for what is wrong with the command line. Returns kExitUsage.
int ReportUsage(std::string_view what, const absl::Status& status, std::string_view next = "");

// ReportError for a server that was not reached, or not found in --bootstrap-server at all
// (kInvalidArgument, kExitUsage).
int ReportUnreached(std::string_view what, const absl::Status& status,
                    const ClientOptions& options);
// From now on, ReportUnreached suggests a diagnosis instead of starting a cluster.
void NoteClusterReached();

// ReportUnreached, but every Kafka error gives kExitFailed, even a timeout.
int ReportRejected(std::string_view what, const absl::Status& status, const ClientOptions& options);

// Whether the person says yes to `question`; without one at the terminal, whether `yes` was given.
bool Confirmed(bool yes, std::string_view question);
// The reason why nothing was done when Confirmed returned false.
absl::Status NotConfirmed();

// "1,2,3", or "-" if empty.
std::string JoinIds(const std::vector<int32_t>& ids);

}  // namespace quorate
