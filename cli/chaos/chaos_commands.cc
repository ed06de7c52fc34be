// quorate chaos proxy, add, list, remove, clear: failures for the clients of a cluster, on command.
#include "cli/chaos/chaos_commands.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/json_parse.h"
#include "base/posix/posix_random.h"
#include "base/status_macros.h"
#include "chaos/runner/chaos_host.h"
#include "cli/chaos/chaos_options.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/terminal/terminal.h"
#include "cli/terminal/text.h"
#include "cli/terminal/text_file.h"
#include "client/blocking/admin_client.h"
#include "client/blocking/client_settings.h"
#include "node/config/config_keys.h"
#include "node/config/server_config.h"
#include "node/stop_signal.h"
#include "security/keys/key_store.h"

namespace quorate {
namespace {

using nlohmann::json;

constexpr size_t kMostKeyStoreBytes = 16 << 20;

struct ProxyCommandOptions {
  ClientOptions client;
  std::string listen = "127.0.0.1:0";
  std::string control = "127.0.0.1:0";
  uint64_t seed = 0;
  std::string keystore;
  std::string keystore_password_file;
};

// What the proxy shows to clients; nothing before a cluster without TLS.
absl::StatusOr<TlsKeys> ShownKeys(const ProxyCommandOptions& options) {
  const ClientSecurity& login = options.client.access.security();
  Q_RETURN_IF_ERROR(CheckPassesProxy(login));
  if (!login.uses_tls()) {
    if (options.keystore.empty()) return TlsKeys();
    return absl::InvalidArgumentError(
        "--keystore is for a cluster with TLS: name its settings with --command-config");
  }
  if (options.keystore.empty()) {
    return absl::InvalidArgumentError(
        absl::StrFormat("%s: security.protocol=%s: the proxy needs a certificate that clients "
                        "trust; give --keystore",
                        login.file, login.protocol));
  }
  KeyStorePasswords passwords;
  if (!options.keystore_password_file.empty()) {
    Q_ASSIGN_OR_RETURN(const auto lines, ReadLines(options.keystore_password_file));
    if (!lines.empty()) passwords.store = lines.front();
  }
  Q_ASSIGN_OR_RETURN(const std::string bytes, ReadWhole(options.keystore, kMostKeyStoreBytes));
  const absl::StatusOr<KeyStore> store = ReadKeyStore(bytes, passwords);
  const absl::StatusOr<KeyEntry> entry = store.ok() ? KeyOf(*store) : store.status();
  if (entry.ok()) return TlsKeys{entry->key, entry->chain, {}};
  return absl::InvalidArgumentError(absl::StrFormat("--keystore %s: %s", options.keystore,
                                                    std::string(entry.status().message())));
}

// A login that the cluster refuses would else show only with the verdict, when all is over. A
// cluster that is not up yet may come later.
absl::Status CheckOwnLogin(const ClientOptions& client) {
  const ClientSecurity& login = client.access.security();
  const bool has_credentials = login.is_by_password() ? !login.user.empty()
                                                      : login.sasl.bearer_tokens != nullptr ||
                                                            !login.sasl.kerberos.keytab.empty();
  const bool can_try = login.uses_sasl() ? has_credentials : login.uses_tls();
  if (!can_try) return absl::OkStatus();
  const absl::Status tried = AdminClient::Connect(client.access, client.timeout_ms).status();
  return absl::IsInvalidArgument(tried) ? tried : absl::OkStatus();
}

int RunProxy(const ProxyCommandOptions& options) {
  LogErrors();
  const ClusterAccess& access = options.client.access;
  const absl::StatusOr<TlsKeys> shown = ShownKeys(options);
  if (!shown.ok()) return ReportUsage("no proxy started", shown.status());
  if (const absl::Status known = CheckOwnLogin(options.client); !known.ok()) {
    return ReportError("no proxy started", known);
  }
  ChaosHost::Options host_options;
  host_options.login = access;
  host_options.shown = *shown;
  for (const std::string& server : SplitList(access.servers())) {
    const std::optional<Endpoint> broker = ParseServer(server);
    if (!broker) {
      return ReportError("no proxy started",
                         absl::InvalidArgumentError(absl::StrFormat(
                             "--bootstrap-server %s: HOST:PORT is expected", Printable(server))));
    }
    host_options.proxy.brokers.push_back(*broker);
  }
  for (const auto& [text, to] : {std::pair(&options.listen, &host_options.proxy.listen),
                                 std::pair(&options.control, &host_options.control)}) {
    const std::optional<Endpoint> at = ParseEndpoint(*text);
    if (!at) {
      return ReportError("no proxy started", absl::InvalidArgumentError(absl::StrFormat(
                                                 "%s: HOST:PORT is expected", Printable(*text))));
    }
    *to = *at;
  }
  host_options.proxy.seed = options.seed != 0 ? options.seed : PosixRandom().Next();
  StopSignal signals(StopSignal::Kind::kProcess);
  const auto host = ChaosHost::Start(host_options);
  if (!host.ok()) return ReportError("no proxy started", host.status());
  PrintLine(absl::StrFormat("export BOOTSTRAP_SERVERS=%s", (*host)->bootstrap()));
  PrintLine(absl::StrFormat("export %s=%s", kChaosVariable, (*host)->url()));
  FlushOutput();
  signals.Wait(-1);
  return kExitDone;
}

std::string Left(const json& rule) {
  if (rule.value("spent", false)) return "spent";
  return absl::StrFormat("%d s", rule.value("ends_in_ms", int64_t{0}) / 1000);
}

int ListChaosRules(const ChaosOptions& options) {
  const absl::StatusOr<std::string> answer = options.control.Ask("GET", "/v1/rules");
  if (!answer.ok()) return ReportChaos("rules not listed", answer.status());
  if (options.output == "json") {
    Print(*answer);
    return kExitDone;
  }
  std::vector<std::vector<std::string>> rows;
  for (const json& rule : ParseOwnJson(*answer).value("rules", json::array())) {
    const std::string client = rule.value("last_client", "");
    rows.push_back({std::to_string(rule.value("id", 0)), Left(rule),
                    std::to_string(rule.value("struck", 0)),
                    client.empty() ? "-" : Printable(client), Printable(rule.value("rule", ""))});
  }
  PrintTable({"ID", "LEFT", "STRUCK", "LAST-CLIENT", "RULE"}, rows);
  return kExitDone;
}

struct AddOptions {
  ChaosOptions chaos;
  std::vector<std::string> words;
  std::string life = "10m";
};

int AddChaosRule(const AddOptions& options) {
  const absl::StatusOr<std::string> answer = options.chaos.control.Ask(
      "POST", "/v1/rules?for=" + options.life, absl::StrJoin(options.words, " "));
  if (!answer.ok()) return ReportChaos("rule not added", answer.status());
  if (options.chaos.output == "json") {
    Print(*answer);
  } else {
    const json rule = ParseOwnJson(*answer);
    PrintLine(absl::StrFormat("Rule %d is on for %s", rule.value("id", 0), Left(rule)));
  }
  return kExitDone;
}

int RemoveChaosRules(const ChaosOptions& options, const std::vector<std::string>& rules) {
  for (const std::string& rule : rules) {
    const bool is_number = std::ranges::all_of(rule, [](char c) { return c >= '0' && c <= '9'; });
    const absl::StatusOr<std::string> answer =
        is_number ? options.control.Ask("DELETE", "/v1/rules/" + rule)
                  : absl::InvalidArgumentError(
                        absl::StrFormat("'%s': rules are named by their numbers", Printable(rule)));
    if (!answer.ok()) return ReportChaos("rule not removed", answer.status(), "quorate chaos list");
  }
  return kExitDone;
}

int Clear(const ChaosOptions& options) {
  const absl::StatusOr<std::string> answer = options.control.Ask("DELETE", "/v1/rules");
  return answer.ok() ? +kExitDone : ReportChaos("rules not removed", answer.status());
}

void AddProxy(Command chaos) {
  auto options = std::make_shared<ProxyCommandOptions>();
  Command proxy = chaos.AddCommand(
      "proxy",
      "Run a fault injection proxy in front of a Quorate or Apache Kafka cluster, until Ctrl-C");
  AddServerOptions(proxy, &options->client);
  proxy.Add("--listen", &options->listen, "Bootstrap address for clients; port 0 picks a free port")
      .ShowDefault();
  proxy.Add("--control", &options->control, "Control address for `quorate chaos` commands")
      .ShowDefault();
  proxy.Add("--seed", &options->seed, "Random seed for rules with share=");
  Option keystore = proxy.Add(
      "--keystore", &options->keystore,
      "For a cluster with TLS: keystore that the proxy presents to clients (PEM, PKCS12 or JKS)");
  proxy
      .Add("--keystore-password-file", &options->keystore_password_file,
           "File containing the keystore password")
      .Needs(keystore);
  proxy.OnRun([options] { return RunProxy(*options); });
  proxy.Footer(
      "Each broker gets an address on the same host, with a free port.\n"
      "Clients use their own credentials; --command-config is used to read the logs for a "
      "verdict.\n"
      "Examples:\n"
      "  quorate chaos proxy --bootstrap-server kafka:9092 --listen 127.0.0.1:19092\n"
      "  quorate chaos proxy --command-config client.properties --keystore proxy.pem");
}

}  // namespace

void AddChaosOptions(Command command, ChaosOptions* options) {
  const char* const known = std::getenv(kChaosVariable);
  if (known != nullptr) options->control.url = known;
  command.Add("--control", &options->control.url,
              absl::StrFormat("Control URL of the proxy (default: $%s)", kChaosVariable));
}

void LogErrors() {
  FLAGS_logtostderr = true;
  FLAGS_minloglevel = google::GLOG_ERROR;
  google::InitGoogleLogging("quorate");
}

int ReportChaos(const std::string& what, const absl::Status& status, const std::string& next) {
  return ReportError(
      what, status,
      IsUnreached(status) ? "eval \"$(quorate cluster up --chaos --owner $$)\"" : next);
}

void RegisterChaosCommands(Command app) {
  Command chaos = app.AddCommand("chaos", "Test a cluster or your application by injecting faults");
  RegisterChaosVerify(chaos);
  AddProxy(chaos);

  auto add_options = std::make_shared<AddOptions>();
  Command add = chaos.AddCommand("add", "Add a fault rule: REQUEST [CONDITION...] -> EFFECT");
  add.Add("rule", &add_options->words, "The rule; quote it, because it contains >").Required();
  add.Add("--for", &add_options->life, "How long the rule is active, up to 24h").ShowDefault();
  AddChaosOptions(add, &add_options->chaos);
  AddTableOutput(add, &add_options->chaos.output);
  add.OnRun([add_options] { return AddChaosRule(*add_options); });
  add.Footer(
      "REQUEST: any, or Kafka API names: produce, fetch, offset-commit, ...\n"
      "CONDITION: topic= client= group= transactional-id= (with * and ?; client=\"a name with "
      "blanks\"),\n"
      "  partition=, nth=5, share=2%\n"
      "EFFECT: an error name, delay 2s, slow 2s, throttle 2s, close, silence, half; then x3 or "
      "once.\n"
      "  Add `after` to an error, close or silence to let the broker process the request first.\n"
      "Examples:\n"
      "  quorate chaos add 'produce topic=orders -> NOT_ENOUGH_REPLICAS x3'\n"
      "  quorate chaos add 'produce client=billing* -> close after once' --for 30s");

  auto list_options = std::make_shared<ChaosOptions>();
  Command list = chaos.AddCommand("list", "List the active rules and their matches");
  AddChaosOptions(list, list_options.get());
  AddTableOutput(list, &list_options->output);
  list.OnRun([list_options] { return ListChaosRules(*list_options); });

  auto remove_options = std::make_shared<ChaosOptions>();
  auto removed = std::make_shared<std::vector<std::string>>();
  Command remove = chaos.AddCommand("remove", "Remove rules before they expire");
  remove.Add("id", removed.get(), "Rule numbers, as shown by `list`").Required();
  AddChaosOptions(remove, remove_options.get());
  remove.OnRun([remove_options, removed] { return RemoveChaosRules(*remove_options, *removed); });

  auto clear_options = std::make_shared<ChaosOptions>();
  Command clear = chaos.AddCommand("clear", "Remove all rules");
  AddChaosOptions(clear, clear_options.get());
  clear.OnRun([clear_options] { return Clear(*clear_options); });

  RegisterChaosEvents(chaos);
  RegisterChaosVerdict(chaos);
  RegisterChaosRun(chaos);
  RegisterChaosSweep(chaos);
}

}  // namespace quorate
