#include "cli/config/user_configs.h"

#include <algorithm>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "admin/acls.h"
#include "admin/users.h"
#include "base/printable.h"
#include "cli/config/quota_configs.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "metadata/quotas.h"

namespace quorate {
namespace {

// nullopt: all users.
absl::StatusOr<std::optional<std::string>> SelectedUser(const ConfigOptions& options) {
  if (options.entity_default) {
    return absl::InvalidArgumentError("the default user has only quotas; see `quorate quota list`");
  }
  if (!options.topic.empty() || !options.group.empty() || !options.broker.empty() ||
      options.broker_defaults)
    return absl::InvalidArgumentError("select either users, a group, a topic or a broker");
  return options.entity_name.empty() ? std::nullopt : std::optional(options.entity_name);
}

absl::StatusOr<ScramPassword> ParseScramConfig(ScramMechanism mechanism, absl::string_view text) {
  ScramPassword parsed{mechanism, ""};
  if (absl::ConsumePrefix(&text, "[")) absl::ConsumeSuffix(&text, "]");  // from a file
  if (absl::ConsumePrefix(&text, "iterations=")) {
    const absl::string_view number = text.substr(0, text.find(','));
    if (number != "-1" && !absl::SimpleAtoi(number, &parsed.iterations)) parsed.iterations = 0;
    text = absl::StripPrefix(text.substr(number.size()), ",");
  }
  // Kafka would take iterations that follow the password for a part of it.
  if (!absl::ConsumePrefix(&text, "password=") || text.empty() ||
      absl::StrContains(text, ",iterations=")) {
    return absl::InvalidArgumentError(absl::StrFormat(
        "%s needs [iterations=N,password=PASSWORD], in this order, or [password=PASSWORD]",
        NameOf(mechanism)));
  }
  if (parsed.iterations < kLeastScramIterations || parsed.iterations > kMostScramIterations) {
    return absl::InvalidArgumentError(absl::StrFormat("%s needs %d to %d iterations",
                                                      NameOf(mechanism), kLeastScramIterations,
                                                      kMostScramIterations));
  }
  parsed.password = std::string(text);
  return parsed;
}

absl::Status ApplyUserEdits(BrokerChannel& broker, const ConfigOptions& options,
                            const std::vector<ConfigEdit>& edits) {
  Q_ASSIGN_OR_RETURN(const std::optional<std::string> user, SelectedUser(options));
  if (!user) return absl::InvalidArgumentError("--entity-name is missing");
  std::vector<ScramPassword> passwords;
  ScramUsers deleted;
  for (const auto& [key, value] : edits) {
    const std::optional<ScramMechanism> mechanism = ScramMechanismOf(key);
    if (!mechanism) {
      return absl::InvalidArgumentError(
          "the configs of a user are SCRAM-SHA-256, SCRAM-SHA-512, and quotas such as "
          "producer_byte_rate");
    }
    if (value) {
      Q_ASSIGN_OR_RETURN(ScramPassword password, ParseScramConfig(*mechanism, *value));
      passwords.push_back(std::move(password));
    } else {
      deleted[*user].push_back(static_cast<int8_t>(*mechanism));
    }
  }
  if (options.dry_run) return CheckMayAlterCluster(broker);
  if (!deleted.empty()) Q_RETURN_IF_ERROR(DeleteUsers(broker, deleted));
  OpenSslSecretSource secrets;
  absl::Status set = SetCredentials(broker, *user, passwords, secrets);
  if (!set.ok() && !deleted.empty()) SayOnStderr("warning: --delete-config has been applied");
  return set;
}

absl::Status PrintUserConfigs(BrokerChannel& broker, const ConfigOptions& options) {
  Q_ASSIGN_OR_RETURN(const std::optional<std::string> name, SelectedUser(options));
  const absl::Status quotas = PrintQuotaConfigs(broker, options);
  if (!options.quota_entity.empty()) return quotas;
  // Credentials need another ACL than quotas do.
  if (!quotas.ok()) CommandGaps()->push_back("quotas: " + std::string(quotas.message()));
  const absl::StatusOr<ScramIterations> users = DescribeCredentials(broker, name);
  if (kafka::CarriedError(users.status()) == kafka::KafkaError::kResourceNotFound)
    return absl::OkStatus();
  Q_RETURN_IF_ERROR(users.status());
  for (const auto& [user, credentials] : *users) {
    std::vector<std::string> parts;
    for (const auto& [number, iterations] : credentials) {
      const std::optional<ScramMechanism> mechanism = ScramMechanismOf(number);
      parts.push_back(absl::StrFormat("%s=iterations=%d",
                                      mechanism ? NameOf(*mechanism) : "UNKNOWN", iterations));
    }
    PrintLine(absl::StrFormat("SCRAM credential configs for user-principal '%s' are %s",
                              Printable(user), absl::StrJoin(parts, ", ")));
  }
  return absl::OkStatus();
}

}  // namespace

bool SelectsUsers(const ConfigOptions& options) {
  return options.kafka_output && (options.entity_type == "users" || !options.quota_entity.empty());
}

int DescribeUserConfigs(const ConfigOptions& options) {
  const absl::Status status = RunOnce(options.client, PrintUserConfigs, options);
  return status.ok() ? +kExitDone : ReportConfigError(options, "users not described", status);
}

int AlterUserConfigs(const ConfigOptions& options,
                     const absl::StatusOr<std::vector<ConfigEdit>>& edits) {
  const auto is_quota = [](const ConfigEdit& edit) { return QuotaTypeNamed(edit.key).has_value(); };
  if (edits.ok() && (!options.quota_entity.empty() || std::ranges::any_of(*edits, is_quota))) {
    const absl::Status changed = RunOnce(options.client, AlterQuotaConfigs, options, *edits);
    return changed.ok() ? +kExitDone : ReportConfigError(options, "quotas not changed", changed);
  }
  const absl::Status status =
      edits.ok() ? RunOnce(options.client, ApplyUserEdits, options, *edits) : edits.status();
  if (!status.ok()) return ReportConfigError(options, "user not changed", status);
  PrintLine(absl::StrFormat("%s config for user %s.",
                            options.dry_run ? "Would update" : "Completed updating",
                            Printable(options.entity_name)));
  return kExitDone;
}

}  // namespace quorate
