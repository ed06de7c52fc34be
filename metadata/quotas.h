// metadata/quotas.h
//
// Client quotas: entries of a flat kind (kinds.h), one for each entity.
//
// Pure. Source: KIP-546.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "metadata/metadata_image.h"
#include "proto/quorate/metadata.pb.h"

namespace quorate {

// Indexes of kQuotaKeys and QuotaValues.
enum QuotaType : size_t {
  kProduceQuota,
  kFetchQuota,
  kRequestQuota,
  kMutationQuota,
  kConnectionQuota
};
inline constexpr std::array<std::string_view, 5> kQuotaKeys = {
    "producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate",
    "connection_creation_rate"};
using QuotaValues = std::array<double, kQuotaKeys.size()>;  // 0: not set

std::optional<QuotaType> QuotaTypeNamed(std::string_view key);
QuotaValues QuotaValuesOf(const pb::QuotaRecord& record);
// "1048576", "0.5".
std::string QuotaValueText(double value);

// Indexes of kQuotaEntityTypes and QuotaEntity::names.
enum QuotaEntityPart : size_t { kUserPart, kClientPart, kIpPart };
inline constexpr std::array<std::string_view, 3> kQuotaEntityTypes = {"user", "client-id", "ip"};
std::optional<QuotaEntityPart> QuotaEntityPartNamed(std::string_view type);

// Who has quotas: a user, a client id, both, or an address.
struct QuotaEntity {
  // nullopt: not a part of the entity. Empty: the default.
  std::array<std::optional<std::string>, kQuotaEntityTypes.size()> names;

  static QuotaEntity Of(const pb::QuotaRecord& record);
  // The name of its entry: "user=alice,default-client-id". All spellings of an address have one.
  std::string Key() const;
  // "user alice, default client-id".
  std::string Text() const;
  // ERRORS: kInvalidArgument.
  absl::Status Validate() const;
  absl::Status ValidateQuota(std::string_view key, double value) const;
};

pb::MetadataRecord RecordOf(const QuotaEntity& entity, const QuotaValues& values);
QuotaValues FindQuotas(const MetadataImage& image, const QuotaEntity& entity);
bool HasQuotas(const MetadataImage& image);

// The quota of one type that applies to a client.
struct AppliedQuota {
  double limit = 0;  // 0: none
  QuotaEntity entity;
  // Clients with the same account share the limit. It has their own names in place of defaults.
  QuotaEntity account;
};
// By QuotaType, each from the most specific entity that sets it.
std::array<AppliedQuota, kConnectionQuota> QuotasOfClient(const MetadataImage& image,
                                                          std::string_view principal,
                                                          std::string_view client_id);
// Connections per second; 0: no limit.
double QuotaOfAddress(const MetadataImage& image, const std::string& address);

}  // namespace quorate
