#include "cli/config/quota_configs.h"

#include <algorithm>
#include <array>
#include <charconv>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "admin/quotas.h"
#include "base/printable.h"
#include "cli/terminal/output.h"

namespace quorate {
namespace {

// By QuotaEntityPart.
constexpr std::array<std::string_view, 3> kToolEntityTypes = {"users", "clients", "ips"};

// The entity types of a command line in their order, and the names of those that have one.
struct QuotaSelection {
  std::vector<size_t> parts;
  QuotaEntity named;
};

absl::StatusOr<QuotaSelection> SelectQuotas(const ConfigOptions& options) {
  if (!options.topic.empty() || !options.group.empty() || !options.broker.empty() ||
      options.broker_defaults)
    return absl::InvalidArgumentError(
        "select either users and clients, a group, a topic or a broker");
  std::vector<std::string> words = options.quota_entity;
  if (words.empty())
    words.push_back(options.entity_name.empty() ? "users" : "users=" + options.entity_name);
  QuotaSelection selection;
  for (const std::string& word : words) {
    const std::string type = word.substr(0, word.find_first_of("=:"));
    const size_t part = std::ranges::find(kToolEntityTypes, type) - kToolEntityTypes.begin();
    if (part == kToolEntityTypes.size() || std::ranges::count(selection.parts, part) > 0 ||
        (part == kIpPart && words.size() > 1))
      return absl::InvalidArgumentError(
          "only users and clients can be combined, each with one name");
    if (word == type + "=") return absl::InvalidArgumentError("--entity-name is empty");
    selection.parts.push_back(part);
    if (word != type)
      selection.named.names[part] = word == type + ":default" ? "" : word.substr(type.size() + 1);
  }
  return selection;
}

// "2048.0", "1.048576E7".
std::string JavaDoubleText(double value) {
  const bool is_plain = value >= 1e-3 && value < 1e7;
  char buffer[64];
  const std::string text(
      buffer, std::to_chars(buffer, std::end(buffer), value,
                            is_plain ? std::chars_format::fixed : std::chars_format::scientific)
                  .ptr);
  std::string digits = text.substr(0, text.find('e'));
  if (digits.find('.') == std::string::npos) digits += ".0";
  int exponent = 0;
  if (!is_plain && absl::SimpleAtoi(text.substr(text.find('e') + 1), &exponent))
    digits += "E" + std::to_string(exponent);
  return digits;
}

}  // namespace

absl::Status PrintQuotaConfigs(BrokerChannel& broker, const ConfigOptions& options) {
  constexpr const char* kNouns[] = {"user-principal", "client-id", "ip"};
  Q_ASSIGN_OR_RETURN(const QuotaSelection selection, SelectQuotas(options));
  Q_ASSIGN_OR_RETURN(const auto all, DescribeQuotas(broker, selection.named));
  for (const auto& [entity, values] : all) {
    std::vector<std::string> parts, quotas;
    bool matches = true;
    for (size_t part = 0; part < entity.names.size(); ++part) {
      const auto& name = entity.names[part];
      matches &= name.has_value() == (std::ranges::count(selection.parts, part) > 0);
      if (name)
        parts.push_back(name->empty() ? absl::StrFormat("the default %s", kNouns[part])
                                      : absl::StrFormat("%s '%s'", kNouns[part], Printable(*name)));
    }
    for (const QuotaType type :
         {kProduceQuota, kFetchQuota, kMutationQuota, kRequestQuota, kConnectionQuota}) {
      if (values[type] > 0)
        quotas.push_back(absl::StrFormat("%s=%s", kQuotaKeys[type], JavaDoubleText(values[type])));
    }
    if (matches)
      PrintLine("Quota configs for " + absl::StrJoin(parts, ", ") + " are " +
                absl::StrJoin(quotas, ", "));
  }
  return absl::OkStatus();
}

absl::Status AlterQuotaConfigs(BrokerChannel& broker, const ConfigOptions& options,
                               const std::vector<ConfigEdit>& edits) {
  Q_ASSIGN_OR_RETURN(const QuotaSelection selection, SelectQuotas(options));
  const QuotaEntity& entity = selection.named;
  for (const size_t part : selection.parts) {
    if (!entity.names[part])
      return absl::InvalidArgumentError("--entity-name or --entity-default is missing");
  }
  Q_ASSIGN_OR_RETURN(const auto known, DescribeQuotas(broker, entity));
  QuotaEdits changes;
  for (const ConfigEdit& edit : edits) {
    const std::optional<QuotaType> type = QuotaTypeNamed(edit.key);
    // An unknown key may be a part of a password.
    if (!type)
      return absl::InvalidArgumentError("change either quotas (" +
                                        absl::StrJoin(kQuotaKeys, ", ", absl::StreamFormatter()) +
                                        ") or the SCRAM credentials of one named user");
    const auto has_it = [&](const EntityQuotas& one) {
      return one.entity.Key() == entity.Key() && one.values[*type] > 0;
    };
    std::optional<double>& value = changes[edit.key];
    if (!edit.value && std::ranges::none_of(known, has_it))
      return absl::InvalidArgumentError("Invalid config(s): " + edit.key);
    if (edit.value && !absl::SimpleAtod(*edit.value, &value.emplace()))
      return absl::InvalidArgumentError(edit.key + " needs a number");
  }
  Q_RETURN_IF_ERROR(AlterQuotas(broker, entity, changes, options.dry_run));
  const std::string& name = *entity.names[selection.parts[0]];
  const std::string_view type = kToolEntityTypes[selection.parts[0]];
  PrintLine((options.dry_run ? "Would update " : "Completed updating ") +
            (name.empty() ? absl::StrFormat("default config for %s in the cluster.", type)
                          : absl::StrFormat("config for %s %s.", type.substr(0, type.size() - 1),
                                            Printable(name))));
  return absl::OkStatus();
}

}  // namespace quorate
