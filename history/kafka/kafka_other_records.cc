// Records of Apache Kafka that have no counterpart here, in words. Of users and tokens only whose
// they are: what proves who somebody is stays in the log.
#include <bit>
#include <cstddef>
#include <iterator>
#include <map>
#include <nlohmann/json.hpp>
#include <vector>

#include "history/kafka/kafka_translation.h"

namespace quorate {
namespace {

using kafka::Reader;
using nlohmann::ordered_json;

constexpr const char* kResourceTypes[] = {
    "UNKNOWN", "ANY", "TOPIC", "GROUP", "CLUSTER", "TRANSACTIONAL_ID", "DELEGATION_TOKEN", "USER"};
constexpr const char* kPatternTypes[] = {"UNKNOWN", "ANY", "MATCH", "LITERAL", "PREFIXED"};
constexpr const char* kOperations[] = {"UNKNOWN",
                                       "ANY",
                                       "ALL",
                                       "READ",
                                       "WRITE",
                                       "CREATE",
                                       "DELETE",
                                       "ALTER",
                                       "DESCRIBE",
                                       "CLUSTER_ACTION",
                                       "DESCRIBE_CONFIGS",
                                       "ALTER_CONFIGS",
                                       "IDEMPOTENT_WRITE",
                                       "CREATE_TOKENS",
                                       "DESCRIBE_TOKENS",
                                       "TWO_PHASE_COMMIT"};
constexpr const char* kPermissions[] = {"UNKNOWN", "ANY", "DENY", "ALLOW"};
constexpr const char* kScramMechanisms[] = {"UNKNOWN", "SCRAM-SHA-256", "SCRAM-SHA-512"};

// The name of a number, or the number if it has none.
template <size_t N>
ordered_json Named(const char* const (&names)[N], int8_t number) {
  if (number >= 0 && static_cast<size_t>(number) < N) return names[number];
  return number;
}

void SetFields(const char* name, const ordered_json& fields, KafkaTranslation* out) {
  SetText(name, fields.dump(-1, ' ', false, ordered_json::error_handler_t::replace), out);
}

void ReadQuota(Reader& in, uint32_t /*version*/, KafkaTranslation* out) {
  ordered_json entity = ordered_json::object();
  for (int64_t count = in.Count(true, 3, false); count > 0; --count) {
    const std::string type = in.String(true);
    entity[type] = in.NullableString(true, /*null_ok=*/true).value_or("(default)");
    in.SkipTags();
  }
  const std::string key = in.String(true);
  const auto value = std::bit_cast<double>(in.Int64());
  const bool remove = in.Bool();
  in.SkipTags();
  SetFields(
      "ClientQuotaRecord",
      {{"entity", entity}, {"key", key}, {"value", remove ? ordered_json() : ordered_json(value)}},
      out);
}

void ReadAccessRule(Reader& in, uint32_t /*version*/, KafkaTranslation* out) {
  ordered_json fields;
  fields["id"] = in.Uuid128().ToString();
  fields["resource_type"] = Named(kResourceTypes, in.Int8());
  fields["resource_name"] = in.String(true);
  fields["pattern_type"] = Named(kPatternTypes, in.Int8());
  fields["principal"] = in.String(true);
  fields["host"] = in.String(true);
  fields["operation"] = Named(kOperations, in.Int8());
  fields["permission"] = Named(kPermissions, in.Int8());
  in.SkipTags();
  SetFields("AccessControlEntryRecord", fields, out);
}

void ReadRemoveAccessRule(Reader& in, uint32_t /*version*/, KafkaTranslation* out) {
  const std::string id = in.Uuid128().ToString();
  in.SkipTags();
  SetFields("RemoveAccessControlEntryRecord", ordered_json::object({{"id", id}}), out);
}

void ReadUser(Reader& in, uint32_t /*version*/, KafkaTranslation* out) {
  const std::string name = in.String(true);
  const ordered_json mechanism = Named(kScramMechanisms, in.Int8());
  for (int i = 0; i < 3; ++i) in.Bytes(true);  // salt and keys
  in.Int32();
  in.SkipTags();
  SetFields("UserScramCredentialRecord", {{"name", name}, {"mechanism", mechanism}}, out);
}

void ReadRemoveUser(Reader& in, uint32_t /*version*/, KafkaTranslation* out) {
  const std::string name = in.String(true);
  const ordered_json mechanism = Named(kScramMechanisms, in.Int8());
  in.SkipTags();
  SetFields("RemoveUserScramCredentialRecord", {{"name", name}, {"mechanism", mechanism}}, out);
}

void ReadToken(Reader& in, uint32_t /*version*/, KafkaTranslation* out) {
  const std::string owner = in.String(true);
  const std::string requester = in.String(true);
  std::vector<std::string> renewers;
  in.Array(renewers, true);
  in.Int64();  // issued
  in.Int64();  // never renewed beyond
  const int64_t expires = in.Int64();
  in.String(true);  // its id, from which the token is made
  in.SkipTags();
  SetFields("DelegationTokenRecord",
            {{"owner", owner}, {"requester", requester}, {"expires_ms", expires}}, out);
}

void ReadRemoveToken(Reader& in, uint32_t /*version*/, KafkaTranslation* out) {
  in.String(true);
  in.SkipTags();
  SetFields("RemoveDelegationTokenRecord", ordered_json::object(), out);
}

void ReadController(Reader& in, uint32_t /*version*/, KafkaTranslation* out) {
  const int32_t id = in.Int32();
  in.Uuid128();  // incarnation
  in.Bool();     // ready to migrate from ZooKeeper
  ordered_json listeners = ordered_json::array();
  for (int64_t count = in.Count(true, kMinKafkaEndpointBytes, false); count > 0; --count) {
    const KafkaEndpoint endpoint = TakeKafkaEndpoint(in);
    in.Int16();  // security protocol
    in.SkipTags();
    listeners.push_back(endpoint.name + "://" + endpoint.host + ":" +
                        std::to_string(endpoint.port));
  }
  for (int64_t count = in.Count(true, 6, false); count > 0; --count) {  // features
    in.String(true);
    in.Int32();
    in.SkipTags();
  }
  in.SkipTags();
  SetFields("RegisterControllerRecord", {{"controller_id", id}, {"listeners", listeners}}, out);
}

void ReadUnregisterController(Reader& in, uint32_t /*version*/, KafkaTranslation* out) {
  const int32_t id = in.Int32();
  in.SkipTags();
  SetFields("UnregisterControllerRecord", ordered_json::object({{"controller_id", id}}), out);
}

void ReadClearElr(Reader& in, uint32_t /*version*/, KafkaTranslation* out) {
  const std::string topic = in.String(true);
  in.SkipTags();
  SetFields("ClearElrRecord", ordered_json::object({{"topic", topic}}), out);
}

void ReadMigration(Reader& in, uint32_t /*version*/, KafkaTranslation* out) {
  const int8_t state = in.Int8();
  in.SkipTags();
  SetFields("ZkMigrationStateRecord", ordered_json::object({{"state", state}}), out);
}

// A record that has nothing but, maybe, a sentence.
template <const char* name, const char* word>
void ReadSentence(Reader& in, uint32_t /*version*/, KafkaTranslation* out) {
  ordered_json fields = ordered_json::object();
  TakeKafkaTags(in, [&](uint32_t tag) {
    if (tag != 0) return false;
    if (const auto text = in.NullableString(true, /*null_ok=*/true)) fields[word] = *text;
    return true;
  });
  SetFields(name, fields, out);
}

constexpr char kNoOp[] = "NoOpRecord";
constexpr char kBegin[] = "BeginTransactionRecord";
constexpr char kEnd[] = "EndTransactionRecord";
constexpr char kAbort[] = "AbortTransactionRecord";
constexpr char kName[] = "name";
constexpr char kReason[] = "reason";

}  // namespace

KafkaEndpoint TakeKafkaEndpoint(Reader& in) {
  KafkaEndpoint endpoint;
  endpoint.name = in.String(true);
  endpoint.host = in.String(true);
  endpoint.port = in.Uint16();
  return endpoint;
}

void SetText(const std::string& name, const std::string& fields, KafkaTranslation* out) {
  const bool none = fields == "{}";
  out->text = "{\"type\":\"" + name + "\"" + (none ? "" : ",") + fields.substr(1);
}

const KafkaRecordType* FindOtherKafkaRecord(uint32_t type) {
  static const std::map<uint32_t, KafkaRecordType> kTypes = {
      {10, {"DelegationTokenRecord", 0, ReadToken}},
      {11, {"UserScramCredentialRecord", 0, ReadUser}},
      {14, {"ClientQuotaRecord", 0, ReadQuota}},
      {18, {"AccessControlEntryRecord", 0, ReadAccessRule}},
      {19, {"RemoveAccessControlEntryRecord", 0, ReadRemoveAccessRule}},
      {20, {kNoOp, 0, ReadSentence<kNoOp, kName>}},
      {21, {"ZkMigrationStateRecord", 0, ReadMigration}},
      {22, {"RemoveUserScramCredentialRecord", 0, ReadRemoveUser}},
      {23, {kBegin, 0, ReadSentence<kBegin, kName>}},
      {24, {kEnd, 0, ReadSentence<kEnd, kName>}},
      {25, {kAbort, 0, ReadSentence<kAbort, kReason>}},
      {26, {"RemoveDelegationTokenRecord", 0, ReadRemoveToken}},
      {27, {"RegisterControllerRecord", 0, ReadController}},
      {28, {"ClearElrRecord", 0, ReadClearElr}},
      {29, {"UnregisterControllerRecord", 0, ReadUnregisterController}},
  };
  const auto it = kTypes.find(type);
  return it == kTypes.end() ? nullptr : &it->second;
}

}  // namespace quorate
