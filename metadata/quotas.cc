#include "metadata/quotas.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "base/printable.h"
#include "metadata/kinds.h"
#include "security/rights/address_range.h"

namespace quorate {
namespace {

constexpr size_t kMaxQuotaNameBytes = 1024;

}  // namespace

std::optional<QuotaType> QuotaTypeNamed(std::string_view key) {
  const auto* const found = std::ranges::find(kQuotaKeys, key);
  if (found == kQuotaKeys.end()) return std::nullopt;
  return static_cast<QuotaType>(found - kQuotaKeys.begin());
}

std::optional<QuotaEntityPart> QuotaEntityPartNamed(std::string_view type) {
  const auto* const found = std::ranges::find(kQuotaEntityTypes, type);
  if (found == kQuotaEntityTypes.end()) return std::nullopt;
  return static_cast<QuotaEntityPart>(found - kQuotaEntityTypes.begin());
}

QuotaValues QuotaValuesOf(const pb::QuotaRecord& record) {
  return {record.producer_byte_rate(), record.consumer_byte_rate(), record.request_percentage(),
          record.controller_mutation_rate(), record.connection_creation_rate()};
}

std::string QuotaValueText(double value) {
  return value == std::floor(value) && value <= 0x1p63 ? absl::StrFormat("%.0f", value)
                                                       : absl::StrFormat("%.15g", value);
}

QuotaEntity QuotaEntity::Of(const pb::QuotaRecord& record) {
  QuotaEntity entity;
  if (record.has_user()) entity.names[kUserPart] = record.user();
  if (record.has_client_id()) entity.names[kClientPart] = record.client_id();
  if (record.has_ip()) entity.names[kIpPart] = record.ip();
  return entity;
}

std::string QuotaEntity::Key() const {
  std::string key;
  for (size_t part = 0; part < names.size(); ++part) {
    if (!names[part]) continue;
    const std::string& name = *names[part];
    key.append(key.empty() ? "" : ",")
        .append(name.empty() ? "default-" : "")
        .append(kQuotaEntityTypes[part]);
    if (name.empty()) continue;
    const auto address = part == kIpPart ? AddressRange::Parse(name) : std::nullopt;
    key += '=';
    key += address ? address->AddressText()
                   : absl::StrReplaceAll(name, {{"%", "%25"}, {",", "%2C"}, {"/", "%2F"}});
  }
  return key;
}

std::string QuotaEntity::Text() const {
  std::string text;
  for (size_t part = 0; part < names.size(); ++part) {
    if (!names[part]) continue;
    const std::string type(kQuotaEntityTypes[part]);
    text += text.empty() ? "" : ", ";
    text += names[part]->empty() ? "default " + type : type + " " + Printable(*names[part]);
  }
  return text;
}

absl::Status QuotaEntity::Validate() const {
  const auto& ip = names[kIpPart];
  if (ip.has_value() == (names[kUserPart] || names[kClientPart]))
    return absl::InvalidArgumentError(
        "a quota is for a user, a client id, both, or an address alone");
  for (const auto& name : names) {
    if (name && (name->size() > kMaxQuotaNameBytes || !IsUtf8(*name)))
      return absl::InvalidArgumentError(
          absl::StrFormat("a name must be UTF-8 of at most %d bytes", kMaxQuotaNameBytes));
  }
  if (ip && !ip->empty() && (ip->find('/') != std::string::npos || !AddressRange::Parse(*ip)))
    return absl::InvalidArgumentError(
        Printable(*ip) + " is not an IP address; host names and ranges have no quotas");
  return absl::OkStatus();
}

absl::Status QuotaEntity::ValidateQuota(std::string_view key, double value) const {
  const auto invalid = [key](std::string_view why) {
    return absl::InvalidArgumentError(absl::StrFormat("%s %s", Printable(key.substr(0, 100)), why));
  };
  const std::optional<QuotaType> type = QuotaTypeNamed(key);
  if (names[kIpPart] && type != kConnectionQuota)
    return invalid("is not a quota of addresses, which have connection_creation_rate");
  if (!names[kIpPart] && type.value_or(kConnectionQuota) == kConnectionQuota)
    return invalid(
        "is not a quota of users and client ids, which have producer_byte_rate, "
        "consumer_byte_rate, request_percentage and controller_mutation_rate");
  if (!std::isfinite(value) || value <= 0) return invalid("must be a number greater than 0");
  if (type == kRequestQuota || type == kMutationQuota) return absl::OkStatus();
  if (value < 1 || value - std::floor(value) > 1e-6) return invalid("must be a whole number");
  if (value > (type == kConnectionQuota ? INT32_MAX : 0x1p63)) return invalid("is too large");
  return absl::OkStatus();
}

pb::MetadataRecord RecordOf(const QuotaEntity& entity, const QuotaValues& values) {
  pb::MetadataRecord record;
  pb::QuotaRecord& out = *record.mutable_quota();
  if (entity.names[kUserPart]) out.set_user(*entity.names[kUserPart]);
  if (entity.names[kClientPart]) out.set_client_id(*entity.names[kClientPart]);
  if (entity.names[kIpPart]) out.set_ip(*entity.names[kIpPart]);
  out.set_producer_byte_rate(values[kProduceQuota]);
  out.set_consumer_byte_rate(values[kFetchQuota]);
  out.set_request_percentage(values[kRequestQuota]);
  out.set_controller_mutation_rate(values[kMutationQuota]);
  out.set_connection_creation_rate(values[kConnectionQuota]);
  return record;
}

QuotaValues FindQuotas(const MetadataImage& image, const QuotaEntity& entity) {
  const auto record = FindEntry(image, pb::MetadataRecord::kQuota, entity.Key());
  return record ? QuotaValuesOf(record->quota()) : QuotaValues();
}

bool HasQuotas(const MetadataImage& image) {
  return HasEntryOfKind(image, pb::MetadataRecord::kQuota);
}

std::array<AppliedQuota, kConnectionQuota> QuotasOfClient(const MetadataImage& image,
                                                          std::string_view principal,
                                                          std::string_view client_id) {
  using Name = std::optional<std::string>;
  // No entity has a longer name, and an account must not take more memory.
  const Name user(principal.substr(principal.find(':') + 1, kMaxQuotaNameBytes + 1));
  const Name client(client_id.substr(0, kMaxQuotaNameBytes + 1));
  std::array<AppliedQuota, kConnectionQuota> applied;
  for (const Name& of_user : {user, Name(""), Name()}) {
    for (const Name& of_client : {client, Name(""), Name()}) {
      const QuotaEntity entity{{of_user, of_client, Name()}};
      const QuotaValues values = FindQuotas(image, entity);
      for (size_t type = 0; type < applied.size(); ++type) {
        if (applied[type].limit > 0 || values[type] <= 0) continue;
        applied[type] = {
            values[type], entity,
            QuotaEntity{{of_user ? user : Name(), of_client ? client : Name(), Name()}}};
      }
    }
  }
  return applied;
}

double QuotaOfAddress(const MetadataImage& image, const std::string& address) {
  for (const std::string& name : {address, std::string()}) {
    const double rate =
        FindQuotas(image, QuotaEntity{{std::nullopt, std::nullopt, name}})[kConnectionQuota];
    if (rate > 0) return rate;
  }
  return 0;
}

}  // namespace quorate
