// quorate token create, list, renew, expire
#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "admin/tokens.h"
#include "base/posix/posix_clock.h"
#include "base/printable.h"
#include "cli/security/security_commands.h"
#include "cli/shared/offset_goal.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "history/moment.h"

namespace quorate {
namespace {

struct TokenCommandOptions {
  ClientOptions client;
  std::string id;
  std::string owner;
  std::vector<std::string> renewers;
  std::string period;

  int64_t period_ms() const { return period.empty() ? -1 : ParseSpan(period).value(); }
};

std::string WithoutUserPrefix(const std::string& name) {
  return name == "User:" ? name : std::string(absl::StripPrefix(name, "User:"));
}

int ReportTokenError(std::string_view what, const absl::Status& status,
                     const ClientOptions& client) {
  using enum kafka::KafkaError;
  constexpr std::pair<kafka::KafkaError, const char*> kReasons[] = {
      {kDelegationTokenAuthDisabled, "the broker has no delegation.token.secret.key"},
      {kDelegationTokenRequestNotAllowed,
       "authenticate by SASL or a client certificate, and not with a token"},
      {kDelegationTokenAuthorizationFailed,
       "a token for another user needs the ACL CreateTokens on that user"},
      {kDelegationTokenOwnerMismatch,
       "only its owner and its renewers may do that, and no super user"},
      {kPolicyViolation, "you have requested too many tokens; revoke some"},
      {kUnsupportedVersion, "upgrade and start every node, then run `quorate upgrade finish`"}};
  for (const auto& [error, reason] : kReasons) {
    if (kafka::CarriedError(status) == error)
      return ReportRejected(what, kafka::KafkaStatus(error, reason), client);
  }
  // The request may have arrived.
  if (absl::IsDeadlineExceeded(status))
    return ReportRejected(what, kafka::KafkaStatus(kRequestTimedOut, std::string(status.message())),
                          client);
  return ReportRejected(what, status, client);
}

nlohmann::json TokenJson(const DelegationToken& token) {
  return {{"id", token.id},
          {"owner", token.owner},
          {"requester", token.requester},
          {"renewers", token.renewers},
          {"expiry_ms", token.expiry},
          {"max_expiry_ms", token.max_expiry}};
}

int RunTokenCreate(const TokenCommandOptions& options) {
  std::vector<std::string> renewers = options.renewers;
  for (std::string& name : renewers) name = WithoutUserPrefix(name);
  const auto token = RunOnce(options.client, CreateToken, WithoutUserPrefix(options.owner),
                             renewers, options.period_ms());
  if (!token.ok()) return ReportTokenError("token not created", token.status(), options.client);
  const std::string password = absl::Base64Escape(token->hmac);
  if (options.client.json()) {
    PrintJson(nlohmann::json{{"schema", "quorate.token.create/1"},
                             {"token", TokenJson(*token)},
                             {"password", password}});
    return kExitDone;
  }
  SayOnStderr(absl::StrFormat(
      "Created token %s for %s. It expires at %s, and can be renewed until %s.", token->id,
      Printable(token->owner), TimeText(token->expiry), TimeText(token->max_expiry)));
  PrintLine(
      absl::StrFormat("sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule "
                      "required username=\"%s\" password=\"%s\" tokenauth=\"true\";",
                      token->id, password));
  return kExitDone;
}

int RunTokenList(const TokenCommandOptions& options) {
  const auto tokens = RunOnce(options.client, DescribeTokens);
  if (!tokens.ok()) return ReportTokenError("tokens not listed", tokens.status(), options.client);
  std::vector<std::vector<std::string>> rows;
  nlohmann::json list = nlohmann::json::array();
  for (const DelegationToken& token : *tokens) {
    if (!options.owner.empty() && token.owner != WithoutUserPrefix(options.owner)) continue;
    list.push_back(TokenJson(token));
    rows.push_back({token.id, token.owner,
                    token.renewers.empty() ? "-" : absl::StrJoin(token.renewers, ", "),
                    TimeText(token.expiry), TimeText(token.max_expiry)});
  }
  if (options.client.json()) {
    PrintJson(nlohmann::json{{"schema", "quorate.token.list/1"}, {"tokens", list}});
  } else if (rows.empty()) {
    PrintLine("There are no tokens that you may describe.");
  } else {
    PrintTable({"ID", "OWNER", "RENEWERS", "EXPIRY", "RENEWABLE UNTIL"}, rows);
  }
  return kExitDone;
}

int RunTokenChange(const TokenCommandOptions& options, bool renews) {
  if (!renews && !options.period.empty()) {
    const auto tokens = RunOnce(options.client, DescribeTokens);
    if (!tokens.ok()) return ReportTokenError("token not changed", tokens.status(), options.client);
    const auto token = std::ranges::find(*tokens, options.id, &DelegationToken::id);
    if (token != tokens->end() && token->expiry - PosixClock().WallNow() < options.period_ms())
      return ReportError("token not changed",
                         absl::FailedPreconditionError("it already expires sooner, at " +
                                                       TimeText(token->expiry)));
  }
  const auto expiry =
      RunOnce(options.client, renews ? RenewToken : ExpireToken, options.id, options.period_ms());
  if (!expiry.ok()) return ReportTokenError("token not changed", expiry.status(), options.client);
  if (options.client.json()) {
    PrintJson(nlohmann::json{
        {"schema", "quorate.token.change/1"}, {"id", options.id}, {"expiry_ms", *expiry}});
  } else if (renews || !options.period.empty()) {
    PrintLine(absl::StrFormat("Token %s expires at %s.", options.id, TimeText(*expiry)));
  } else {
    PrintLine("Token " + options.id +
              " is revoked. Open connections last until their session ends, or until `quorate user "
              "disconnect` closes those of its owner.");
  }
  return kExitDone;
}

}  // namespace

void RegisterTokenCommands(Command app) {
  Command noun = app.AddCommand("token", "Manage delegation tokens");
  const auto options = std::make_shared<TokenCommandOptions>();
  const auto add = [&](const char* verb, const char* sentence, const std::string& footer) {
    Command command = noun.AddCommand(verb, sentence);
    AddClientOptions(command, &options->client);
    command.Footer(footer);
    return command;
  };
  const ValueCheck span = {
      "such as 30m, 12h or 7d", [](const std::string& text) {
        return ParseSpan(text).value_or(0) > 0 ? "" : "write a time such as 30m, 12h or 7d";
      }};

  Command create = add("create", "Create a token, and print its line for a client's properties",
                       "Example:\n  quorate token create --renewer admin --max-lifetime 12h");
  create.Add("--owner", &options->owner, "The user that it authenticates as; default: you");
  create
      .Add("--renewer", &options->renewers,
           "Another user who may renew or revoke it; may be repeated")
      .Check({"", [](const std::string& name) {
                // A certificate's subject has commas too.
                return name.find(',') < name.find('=') ? "repeat the option for each user" : "";
              }});
  create.Add("--max-lifetime", &options->period, "How long it can be renewed").Check(span);
  create.OnRun([options] { return RunTokenCreate(*options); });

  Command list = add("list", "List the tokens that you may describe, without their passwords",
                     "Example:\n  quorate token list --owner alice");
  list.Add("--owner", &options->owner, "Only those of this user");
  list.OnRun([options] { return RunTokenList(*options); });

  Command renew = add("renew", "Postpone a token's expiry",
                      "Example:\n  quorate token renew MkU3OEVBNTcwNTJENDM2Qg");
  renew.Add("id,--id", &options->id, "The token's id").Required();
  renew
      .Add("--for", &options->period,
           "From now; at most delegation.token.expiry.time.ms, the default")
      .Check(span);
  renew.OnRun([options] { return RunTokenChange(*options, /*renews=*/true); });

  Command expire =
      add("expire", "Revoke a token", "Example:\n  quorate token expire MkU3OEVBNTcwNTJENDM2Qg");
  expire.Add("id,--id", &options->id, "The token's id").Required();
  expire.Add("--after", &options->period, "Let it expire after this time instead of now")
      .Check(span);
  expire.OnRun([options] { return RunTokenChange(*options, /*renews=*/false); });
}

}  // namespace quorate
