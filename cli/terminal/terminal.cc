#include "cli/terminal/terminal.h"

#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/terminal/output.h"
#include "client/blocking/listener_hint.h"
#include "cluster/quickstart/quickstart_client.h"
#include "proto/kafka/error.h"
#include "proto/kafka/status_to_error.h"
#include "security/login/hide_secrets.h"

namespace quorate {
namespace {

constexpr char kConfigVariable[] = "QUORATE_COMMAND_CONFIG";

// An empty variable is none.
std::string Variable(const char* name, const char* otherwise) {
  const char* const value = std::getenv(name);
  return value == nullptr || *value == '\0' ? otherwise : value;
}

bool has_reached_cluster = false;

std::string DefaultBootstrap() { return Variable("QUORATE_BOOTSTRAP_SERVER", "localhost:9092"); }

// What a command line says of the cluster, or the environment.
struct NamedAccess {
  std::string servers = DefaultBootstrap();
  std::string config = Variable(kConfigVariable, "");
};

absl::Status Resolve(const NamedAccess& named, bool servers_typed, ClientOptions* options) {
  Q_ASSIGN_OR_RETURN(options->settings, ReadClientSettings(named.config));
  Q_ASSIGN_OR_RETURN(ClientSecurity security, SecurityIn(options->settings));
  for (const std::string& one : OverriddenIn(options->settings)) SayOnStderr("warning: " + one);
  options->default_servers = Variable("QUORATE_BOOTSTRAP_SERVER", "");
  if (options->default_servers.empty()) {
    options->default_servers =
        options->settings.Value({"bootstrap.servers", "metadata.broker.list"});
  }
  if (options->default_servers.empty()) {
    options->default_servers = DefaultBootstrap();
    if (!servers_typed) {
      options->default_servers = SubstituteQuickstartNode({options->default_servers, security})
                                     .value_or(options->default_servers);
    }
  }
  options->access =
      ClusterAccess(servers_typed ? named.servers : options->default_servers, std::move(security));
  return absl::OkStatus();
}

int CodeFor(const absl::Status& status) {
  switch (status.code()) {
    case absl::StatusCode::kDeadlineExceeded:
    case absl::StatusCode::kUnavailable:
      return kExitNoAnswer;
    default:
      return kExitFailed;
  }
}

void Explain(std::string_view what, std::string_view why, std::optional<kafka::KafkaError> error,
             std::string_view next) {
  const std::string without_secrets = HideSecrets(std::string(why));
  why = without_secrets;
  std::string text = absl::StrFormat("error: %s: ", Printable(what));
  // A reason of several lines stays apart from what follows it.
  for (size_t end = 0; (end = why.find('\n')) != std::string_view::npos;) {
    text += Printable(why.substr(0, end)) + "\n    ";
    why.remove_prefix(end + 1);
  }
  text += Printable(why) + "\n";
  if (error) text += absl::StrFormat("  code  %s (%d)\n", kafka::Name(*error), Code(*error));
  if (error == kafka::KafkaError::kRequestTimedOut)
    text += "  note  a change may still take effect after a timeout\n";
  if (!next.empty()) text += absl::StrFormat("  next  %s\n", Printable(next));
  std::fputs(text.c_str(), stderr);
}

}  // namespace

void AddServerOptions(Command command, ClientOptions* options, const std::string& config_names) {
  const auto named = std::make_shared<NamedAccess>();
  const Option servers =
      command
          .Add("--bootstrap-server", &named->servers,
               "Bootstrap servers, host:port[,host:port...] (also $QUORATE_BOOTSTRAP_SERVER)")
          .ShowDefault();
  const Option config = command.Add(config_names, &named->config,
                                    "Client properties file, as for Kafka's tools: servers and "
                                    "authentication (also $QUORATE_COMMAND_CONFIG)");
  command.BeforeRun([=] {
    const absl::Status resolved = Resolve(*named, servers.given(), options);
    if (resolved.ok()) return +kExitDone;
    return ReportUsage(
        config.given() ? "--command-config" : absl::StrFormat("$%s", kConfigVariable), resolved);
  });
  command.Add("--timeout-ms", &options->timeout_ms, "How long to wait for a response")
      .Between(1, 3600000)
      .ShowDefault();
}

Option AddConfigOption(Command command, std::string* file, const std::string& sentence) {
  *file = Variable(kConfigVariable, "");
  return command.Add("--command-config", file,
                     sentence + absl::StrFormat(" (also $%s)", kConfigVariable));
}

std::string ConfigToRepeat(const std::string& file) {
  return file == Variable(kConfigVariable, "") ? "" : " --command-config " + ShellWord(file);
}

void AddTableOutput(Command command, std::string* output) {
  command.Add("-o,--output", output, "table or json").OneOf({"table", "json"}).ShowDefault();
}

void AddRecordOutput(Command command, std::string* output) {
  command.Add("-o,--output", output, "text, or jsonl for one JSON object per line")
      .OneOf({"text", "jsonl", "json"})
      .ShowDefault();
}

void AddClientOptions(Command command, ClientOptions* options, const std::string& config_names) {
  AddServerOptions(command, options, config_names);
  AddTableOutput(command, &options->output);
}

std::vector<std::string> ArgumentsToRepeat(const ClientOptions& options) {
  std::vector<std::string> arguments;
  if (options.access.servers() != options.default_servers)
    arguments = {"--bootstrap-server", options.access.servers()};
  if (!ConfigToRepeat(options.settings.file).empty())
    arguments.insert(arguments.end(), {"--command-config", options.settings.file});
  return arguments;
}

std::string OptionsToRepeat(const ClientOptions& options) {
  std::string words;
  for (const std::string& argument : ArgumentsToRepeat(options)) words += " " + ShellWord(argument);
  return words;
}

std::string Suggest(const ClientOptions& options, const Suggestion& command, std::string_view why) {
  const std::string line = command.text() + OptionsToRepeat(options);
  return why.empty() ? line : absl::StrFormat("%s   # %s", line, why);
}

int ReportError(std::string_view what, const absl::Status& status, std::string_view next) {
  Explain(what, std::string(status.message()), kafka::CarriedError(status), next);
  return CodeFor(status);
}

int ReportUsage(std::string_view what, const absl::Status& status, std::string_view next) {
  ReportError(what, status, next);
  return kExitUsage;
}

void NoteClusterReached() { has_reached_cluster = true; }

int ReportUnreached(std::string_view what, const absl::Status& status,
                    const ClientOptions& options) {
  const bool refused =
      kafka::CarriedError(status) || absl::IsPermissionDenied(status) || HasListenerHint(status);
  if (refused) return ReportError(what, status);  // it was reached
  if (absl::IsInvalidArgument(status)) return ReportUsage(what, status);
  if (has_reached_cluster && absl::IsUnavailable(status))
    return ReportError(what, status, Suggest(options, Suggestion("why")));
  // Who named a server knows of it; who did not may have none.
  return ReportError(what, status,
                     options.access.servers() == DefaultBootstrap() && absl::IsUnavailable(status)
                         ? "quorate quickstart   # starts a cluster here; or give "
                           "--bootstrap-server host:port"
                         : "");
}

int ReportRejected(std::string_view what, const absl::Status& status,
                   const ClientOptions& options) {
  const int code = ReportUnreached(what, status, options);
  return kafka::CarriedError(status) ? +kExitFailed : code;
}

bool Confirmed(bool yes, std::string_view question) {
  if (yes || !isatty(STDIN_FILENO)) return yes;
  FlushOutput();
  std::fputs(absl::StrFormat("%s [y/N] ", question).c_str(), stderr);
  const int answer = std::getchar();
  return answer == 'y' || answer == 'Y';
}

absl::Status NotConfirmed() {
  return absl::FailedPreconditionError("not confirmed; --yes confirms");
}

std::string JoinIds(const std::vector<int32_t>& ids) {
  return ids.empty() ? "-" : absl::StrJoin(ids, ",");
}

}  // namespace quorate
