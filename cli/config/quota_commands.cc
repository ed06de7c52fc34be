// quorate quota list, set, unset
#include <array>
#include <cmath>
#include <memory>
#include <nlohmann/json.hpp>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "admin/quotas.h"
#include "base/printable.h"
#include "cli/config/config_commands.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"

namespace quorate {
namespace {

struct QuotaOptions {
  ClientOptions client;
  // By QuotaEntityPart.
  std::array<std::string, kQuotaEntityTypes.size()> names;
  std::array<bool, kQuotaEntityTypes.size()> defaults = {};
  std::vector<std::string> settings;
  bool dry_run = false;

  QuotaEntity entity() const {
    QuotaEntity out;
    for (size_t part = 0; part < names.size(); ++part) {
      if (defaults[part] || !names[part].empty()) out.names[part] = names[part];
    }
    constexpr std::string_view kPrefix = "User:";
    if (names[kUserPart].starts_with(kPrefix) && names[kUserPart] != kPrefix)
      out.names[kUserPart]->erase(0, kPrefix.size());
    return out;
  }
};

nlohmann::json QuotaEntityJson(const QuotaEntity& entity) {
  nlohmann::json out = nlohmann::json::object();
  for (size_t part = 0; part < entity.names.size(); ++part) {
    const auto& name = entity.names[part];
    if (name)
      out[std::string(kQuotaEntityTypes[part])] =
          name->empty() ? nlohmann::json() : nlohmann::json(*name);
  }
  return out;
}

int ListQuotas(const QuotaOptions& options) {
  const auto all = RunOnce(options.client, DescribeQuotas, options.entity());
  if (!all.ok()) return ReportRejected("quotas not listed", all.status(), options.client);
  std::vector<std::vector<std::string>> rows;
  nlohmann::json list = nlohmann::json::array();
  for (const auto& [entity, values] : *all) {
    for (size_t type = 0; type < values.size(); ++type) {
      if (values[type] <= 0) continue;
      rows.push_back({entity.Text(), std::string(kQuotaKeys[type]), QuotaValueText(values[type])});
      list.push_back(
          {{"entity", QuotaEntityJson(entity)}, {"key", rows.back()[1]}, {"value", values[type]}});
    }
  }
  if (options.client.json()) {
    PrintJson(nlohmann::json{{"schema", "quorate.quota.list/1"}, {"quotas", list}});
  } else if (rows.empty()) {
    PrintLine(options.entity().Key().empty() ? "No quotas are set."
                                             : "No quotas are set for " + options.entity().Text() +
                                                   "; a default may still apply.");
  } else {
    PrintTable({"ENTITY", "QUOTA", "LIMIT"}, rows);
  }
  return kExitDone;
}

// "10MB" is for byte rates only.
absl::StatusOr<double> ParseQuotaValue(const std::string& key, std::string text) {
  constexpr std::pair<const char*, double> kUnits[] = {
      {"KB", 1e3}, {"MB", 1e6}, {"GB", 1e9}, {"KiB", 0x1p10}, {"MiB", 0x1p20}, {"GiB", 0x1p30}};
  double factor = 1;
  for (const auto& [unit, bytes] : kUnits) {
    if (!key.ends_with("_byte_rate") || !absl::EndsWithIgnoreCase(text, unit)) continue;
    text.resize(text.size() - std::string_view(unit).size());
    factor = bytes;
    break;
  }
  double value = 0;
  if (!absl::SimpleAtod(text, &value))
    return absl::InvalidArgumentError(
        Printable(key) + " needs a number, as in producer_byte_rate=10MB or request_percentage=20");
  return factor == 1 ? value : std::round(value * factor);
}

absl::StatusOr<QuotaEdits> QuotaEditsOf(const QuotaOptions& options, bool removes) {
  const QuotaEntity entity = options.entity();
  if (entity.Key().empty())
    return absl::InvalidArgumentError("give --user, --client-id or --ip, or one of their defaults");
  Q_RETURN_IF_ERROR(entity.Validate());
  QuotaEdits edits;
  for (const std::string& setting : options.settings) {
    const std::string key = removes ? setting : setting.substr(0, setting.find('='));
    std::optional<double>& value = edits[key];
    if (!removes) {
      Q_ASSIGN_OR_RETURN(value, ParseQuotaValue(key, setting.substr(setting.find('=') + 1)));
    }
    Q_RETURN_IF_ERROR(entity.ValidateQuota(key, value.value_or(1)));
  }
  return edits;
}

int ChangeQuotas(const QuotaOptions& options, bool removes) {
  constexpr char kWhat[] = "quotas not changed";
  const absl::StatusOr<QuotaEdits> edits = QuotaEditsOf(options, removes);
  if (!edits.ok()) return ReportUsage(kWhat, edits.status());
  const QuotaEntity entity = options.entity();
  for (size_t part = 0; part < entity.names.size(); ++part) {
    const std::string name = entity.names[part].value_or("");
    if (!removes && (name.ends_with('*') || name == "<default>"))
      SayOnStderr(
          absl::StrFormat("warning: %s is a name, not a pattern; --default-%s applies to all",
                          Printable(name), kQuotaEntityTypes[part]));
  }
  const auto known = RunOnce(options.client, DescribeQuotas, entity);
  const absl::Status status =
      known.ok() ? RunOnce(options.client, AlterQuotas, entity, *edits, options.dry_run)
                 : known.status();
  if (!status.ok()) return ReportRejected(kWhat, status, options.client);
  QuotaValues before = {};
  for (const EntityQuotas& one : *known) {
    if (one.entity.Key() == entity.Key()) before = one.values;
  }
  const auto text = [](double value) { return value > 0 ? QuotaValueText(value) : "unset"; };
  const auto number = [](double value) {
    return value > 0 ? nlohmann::json(value) : nlohmann::json();
  };
  nlohmann::json changes = nlohmann::json::array();
  for (const auto& [key, value] : *edits) {
    const double old = before[*QuotaTypeNamed(key)];
    const double now = value.value_or(0);
    changes.push_back({{"key", key}, {"before", number(old)}, {"after", number(now)}});
    if (options.client.json()) continue;
    PrintLine(old == now ? absl::StrFormat("%s of %s is already %s.", key, entity.Text(), text(now))
                         : absl::StrFormat("%s %s of %s from %s to %s.",
                                           options.dry_run ? "Would change" : "Changed", key,
                                           entity.Text(), text(old), text(now)));
  }
  if (options.client.json())
    PrintJson(nlohmann::json{{"schema", "quorate.quota.change/1"},
                             {"dry_run", options.dry_run},
                             {"entity", QuotaEntityJson(entity)},
                             {"changes", changes}});
  return kExitDone;
}

Command AddQuotaVerb(Command noun, const std::string& verb, const std::string& sentence,
                     QuotaOptions* options) {
  constexpr const char* kNouns[] = {"user", "client id", "IP address"};
  Command command = noun.AddCommand(verb, sentence);
  for (size_t part = 0; part < kQuotaEntityTypes.size(); ++part) {
    const std::string type(kQuotaEntityTypes[part]);
    const Option named =
        command.Add("--" + type, &options->names[part], absl::StrFormat("This %s", kNouns[part]));
    command
        .AddFlag("--default-" + type, &options->defaults[part],
                 absl::StrFormat("Each %s without a quota of its own", kNouns[part]))
        .Excludes(named)
        .OnlyTrue();
  }
  AddClientOptions(command, &options->client);
  if (verb != "list")
    command.AddFlag("--dry-run", &options->dry_run, "Only check, and show what would change");
  return command;
}

}  // namespace

void RegisterQuotaCommands(Command app) {
  Command noun = app.AddCommand("quota", "Limit the rates of users, client ids and addresses");
  const auto options = std::make_shared<QuotaOptions>();
  Command list = AddQuotaVerb(noun, "list", "List the quotas that are set", options.get());
  list.Footer("Examples:\n  quorate quota list\n  quorate quota list --user alice -o json");
  list.OnRun([options] { return ListQuotas(*options); });

  Command set = AddQuotaVerb(noun, "set", "Set quotas", options.get());
  set.Add("quota", &options->settings, "key=value; may be repeated").TakesWords().Required();
  set.Footer(
      "Users and client ids have producer_byte_rate, consumer_byte_rate, request_percentage and\n"
      "controller_mutation_rate. Addresses have connection_creation_rate. See docs/quotas.md.\n"
      "Examples:\n  quorate quota set --user alice producer_byte_rate=10MB\n"
      "  quorate quota set --default-client-id request_percentage=50 --dry-run");
  set.OnRun([options] { return ChangeQuotas(*options, /*removes=*/false); });

  Command unset = AddQuotaVerb(noun, "unset", "Remove quotas", options.get());
  unset.Add("quota", &options->settings, "One or more keys").TakesWords().Required();
  unset.Footer("Example:\n  quorate quota unset --user alice producer_byte_rate");
  unset.OnRun([options] { return ChangeQuotas(*options, /*removes=*/true); });
}

}  // namespace quorate
