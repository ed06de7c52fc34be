#include "backup/portable_metadata.h"

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_join.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "metadata/image_records.h"
#include "proto/quorate/metadata.pb.h"
#include "security/login/hide_secrets.h"

namespace quorate {
namespace {

bool IsPortableConfig(const pb::ConfigRecord& config) {
  // Throttled replicas are named by their brokers.
  if (config.name().ends_with(".throttled.replicas") || IsSecretKey(config.name())) return false;
  return config.resource_type() != pb::ConfigRecord::BROKER ||
         (config.resource_name().empty() && config.name() != "cordoned.log.dirs");
}

// Without a default, so that a new kind of record needs a decision here.
bool IsPortable(const pb::MetadataRecord& record) {
  using enum pb::MetadataRecord::RecordCase;
  switch (record.record_case()) {
    case kConfig:
      return IsPortableConfig(record.config());
    case kTopic:
    case kPartition:
    case kProducerIds:
    case kFeatureLevel:
    case kClusterTime:
    case kAcl:
    case kQuota:
    case kOwedMarker:
    case kSchemaRegistry:
      return true;
    case kRegisterBroker:
    case kUnregisterBroker:
    case kBrokerChange:
    case kRemoveTopic:
    case kPartitionChange:
    case kDeletedTopic:
    case kUserCredential:
    case kDrain:
    case kDisks:
    case kRescue:
    case kDelegationToken:
    case kClearElr:
    case kKafkaController:
    case kKafkaVoters:
    case kKafkaClientMetrics:
    case kKafkaZkMigration:
    case RECORD_NOT_SET:
      break;
  }
  return false;
}

// Finds what stays behind although a restored cluster behaves differently without it.
class LeftBehind {
 public:
  void Add(const pb::MetadataRecord& record) {
    tokens_ += record.has_delegation_token() ? 1 : 0;
    if (record.has_deleted_topic()) deleted_topics_.insert(record.deleted_topic().name());
    if (!record.register_broker().rack().empty()) racks_.insert(record.register_broker().rack());
    const pb::ConfigRecord& config = record.config();
    if (config.resource_type() != pb::ConfigRecord::BROKER ||
        config.name().ends_with(".throttled.rate"))
      return;
    if (IsPortableConfig(config)) {
      kept_[config.name()] = config.value();
    } else {
      dropped_.push_back(config);
    }
  }

  void AddTo(PortableMetadata* portable) const {
    portable->racks = static_cast<int32_t>(racks_.size());
    std::map<std::string, std::set<std::string>> keys;  // by owner
    for (const pb::ConfigRecord& config : dropped_) {
      const auto kept = kept_.find(config.name());
      if (kept == kept_.end() || kept->second != config.value())
        keys[config.resource_name().empty() ? "all brokers" : "broker " + config.resource_name()]
            .insert(config.name());
    }
    const auto add = [portable](const std::string& what) {
      portable->notices.push_back(Printable("not restored: " + what));
    };
    for (const auto& [owner, names] : keys)
      add("the dynamic configs of " + owner + ": " + absl::StrJoin(names, ", "));
    if (tokens_ > 0) add(Counted(tokens_, "delegation token"));
    if (!deleted_topics_.empty())
      add(Counted(std::ssize(deleted_topics_), "deleted topic") +
          " that the source could restore, such as " + *deleted_topics_.begin());
  }

 private:
  int64_t tokens_ = 0;
  std::set<std::string> deleted_topics_;
  std::set<std::string> racks_;
  ConfigMap kept_;
  std::vector<pb::ConfigRecord> dropped_;
};

}  // namespace

absl::StatusOr<PortableMetadata> MakePortable(const pb::ImageRecords& image) {
  PortableMetadata portable;
  LeftBehind left_behind;
  pb::MetadataRecord record;
  for (const std::string& bytes : image.records()) {
    if (!record.ParseFromString(bytes))
      return absl::DataLossError("a metadata record is malformed");
    if (record.record_case() == pb::MetadataRecord::RECORD_NOT_SET)
      return absl::FailedPreconditionError(
          "the metadata is from a newer version; upgrade this command");
    for (const std::string& id : record.register_broker().log_directory_ids())
      portable.log_directory_ids.insert(id);
    if (const auto& broker = record.register_broker();
        record.has_register_broker() && !broker.fenced())
      portable.incarnations[broker.broker_id()] = broker.incarnation_id();
    left_behind.Add(record);
    if (record.has_user_credential()) {
      portable.users.insert(record.user_credential().user());
      portable.credentials.add_records(bytes);
    } else if (IsPortable(record)) {
      portable.records.add_records(bytes);
    }
  }
  left_behind.AddTo(&portable);
  return portable;
}

absl::StatusOr<MetadataImage> ImageOf(const pb::ImageRecords& image) {
  ImageBuilder builder(LogIndex(1), Term(1));
  for (const std::string& record : image.records()) Q_RETURN_IF_ERROR(builder.Add(record));
  return std::move(builder).Take();
}

}  // namespace quorate
