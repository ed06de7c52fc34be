#include "backup/kafka/kafka_metadata.h"

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "history/kafka/kafka_record.h"
#include "metadata/image_records.h"
#include "metadata/replay.h"
#include "proto/kafka/reader.h"
#include "proto/quorate/metadata.pb.h"
#include "raft/snapshot_file.h"
#include "storage/batch_reader.h"
#include "storage/records/record_iterator.h"

namespace quorate {
namespace {

// Types of Kafka's metadata records.
enum KafkaType : uint32_t {
  kKafkaToken = 10,
  kKafkaUser = 11,
  kKafkaQuota = 14,
  kKafkaAcl = 18,
  kKafkaAclRemoval = 19,
  kKafkaUserRemoval = 22,
  kKafkaClearElr = 28
};

class KafkaFold {
 public:
  absl::Status AddBatches(std::string_view batches, Offset from) {
    return ForEachBatch(batches, [&](const RecordBatchView& batch) -> absl::Status {
      if (!batch.VerifyCrc()) return absl::DataLossError("Kafka's metadata snapshot is corrupt");
      metadata_.time = std::max(metadata_.time, batch.max_timestamp());
      if (batch.is_control() || batch.next_offset() <= from) return absl::OkStatus();
      Q_ASSIGN_OR_RETURN(RecordIterator records, RecordIterator::Open(batch));
      absl::Status status;
      Q_RETURN_IF_ERROR(ForEachRecord(records, [&](const Record& record) {
        if (status.ok() && record.offset >= from)
          status = AddInTransaction(record.value.value_or(""));
      }));
      return status;
    });
  }

  absl::StatusOr<KafkaMetadata> Finish() && {
    for (const auto& [key, record] : access_)
      Q_RETURN_IF_ERROR(builder_.Add(record.SerializeAsString()));
    metadata_.image = std::move(builder_).Take();
    return std::move(metadata_);
  }

 private:
  absl::Status AddInTransaction(std::string_view value) {
    if (IsKafkaNoOp(value)) return absl::OkStatus();
    const KafkaTransactionStep step = KafkaTransactionStepOf(value);
    if (step == KafkaTransactionStep::kNone) {
      if (!is_in_transaction_) return Add(value);
      held_.emplace_back(value);
      return absl::OkStatus();
    }
    is_in_transaction_ = step == KafkaTransactionStep::kBegin;
    for (const std::string& held : std::exchange(held_, {})) {
      if (step == KafkaTransactionStep::kEnd) Q_RETURN_IF_ERROR(Add(held));
    }
    return absl::OkStatus();
  }

  absl::Status Add(std::string_view value) {
    Q_ASSIGN_OR_RETURN(const KafkaRecord translated, TranslateKafkaRecord(value));  // checks it
    if (!translated.record.empty()) return builder_.Add(translated.record);
    kafka::Reader in(SharedBytes(nullptr, value));
    in.Varint();  // the frame's version
    const uint32_t type = in.Varint();
    in.Varint();  // the record's
    if (type == kKafkaToken) metadata_.left_out.insert("delegation tokens");
    if (type == kKafkaQuota) metadata_.left_out.insert("quotas");
    if (type == kKafkaAcl || type == kKafkaAclRemoval) AddAcl(in, type == kKafkaAcl);
    if (type == kKafkaUser || type == kKafkaUserRemoval) AddUser(in, type == kKafkaUser);
    return type == kKafkaClearElr ? ClearElr(in.String(true)) : in.status();
  }

  // Of all topics if `name` is empty.
  absl::Status ClearElr(const std::string& name) {
    const MetadataImage before = builder_.image();
    for (const auto& [id, topic] : before.topics()) {
      if (!name.empty() && topic.name != name) continue;
      for (const auto& [index, state] : topic.partitions) {
        if (state.elr.empty() && state.last_known_elr.empty()) continue;
        pb::MetadataRecord record;
        pb::PartitionChangeRecord& change = *record.mutable_partition_change();
        change.set_topic_id(id.ToBytes());
        change.set_partition(index.value());
        change.mutable_elr();
        change.mutable_last_known_elr();
        Q_RETURN_IF_ERROR(builder_.Add(record.SerializeAsString()));
      }
    }
    return absl::OkStatus();
  }

  void AddAcl(kafka::Reader& in, bool exists) {
    const std::string key = "acl " + in.Uuid128().ToString();
    access_.erase(key);
    if (!exists) return;
    pb::AclRecord& acl = *access_[key].mutable_acl();
    acl.set_resource_type(static_cast<pb::AclRecord::ResourceType>(in.Int8()));
    acl.set_resource_name(in.String(true));
    acl.set_pattern_type(static_cast<pb::AclRecord::PatternType>(in.Int8()));
    acl.set_principal(in.String(true));
    acl.set_host(in.String(true));
    acl.set_operation(static_cast<pb::AclRecord::Operation>(in.Int8()));
    acl.set_permission(static_cast<pb::AclRecord::Permission>(in.Int8()));
    acl.set_normalized(acl.host().find('/') != std::string::npos);
  }

  void AddUser(kafka::Reader& in, bool exists) {
    const std::string name = in.String(true);
    const auto mechanism = static_cast<pb::UserCredentialRecord::Mechanism>(in.Int8());
    const std::string key = absl::StrFormat("user %d %s", mechanism, name);
    access_.erase(key);
    if (!exists) return;
    pb::UserCredentialRecord& user = *access_[key].mutable_user_credential();
    user.set_user(name);
    user.set_mechanism(mechanism);
    user.set_salt(std::string(in.Bytes(true).view()));
    user.set_stored_key(std::string(in.Bytes(true).view()));
    user.set_server_key(std::string(in.Bytes(true).view()));
    user.set_iterations(in.Int32());
  }

  ImageBuilder builder_{LogIndex(INT64_MAX), Term(1)};
  KafkaMetadata metadata_;
  std::map<std::string, pb::MetadataRecord> access_;
  bool is_in_transaction_ = false;
  std::vector<std::string> held_;
};

}  // namespace

absl::StatusOr<KafkaMetadata> ReadKafkaMetadata(FileSystem& files, const KafkaReplica& log) {
  Q_ASSIGN_OR_RETURN(const std::vector<std::string> names, files.List(log.log.path));
  std::string snapshot;
  Offset from{0};
  for (const std::string& name : names) {
    const auto id = ParseSnapshotFileName(name);
    if (!id || id->end.value() <= from.value()) continue;
    from = Offset(id->end.value());
    snapshot = log.log.PathOf(name);
  }
  if (from < log.log.start)
    return absl::DataLossError(log.log.path + " lacks the snapshot with which it begins");
  Q_ASSIGN_OR_RETURN(const Offset last_gap, log.FindLastGap(files));
  if (last_gap > from || log.log.segments.upper_bound(log.end) != log.log.segments.end())
    return absl::DataLossError(
        log.log.path + " has a missing or corrupt segment; move it away to use another node's");
  KafkaFold fold;
  if (!snapshot.empty()) {
    Q_ASSIGN_OR_RETURN(const std::string bytes,
                       files.ReadFile(snapshot, ObjectStore::kMaxObjectBytes));
    Q_RETURN_IF_ERROR(fold.AddBatches(bytes, Offset(0)));
  }
  Q_RETURN_IF_ERROR(log.Read(
      files, [&](const SharedBytes& batches) { return fold.AddBatches(batches.view(), from); }));
  return std::move(fold).Finish();
}

}  // namespace quorate
