#include "metadata/stored_image.h"

#include <charconv>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/byte_order.h"
#include "base/fault_point.h"
#include "base/status_macros.h"
#include "metadata/entry_records.h"
#include "metadata/image_loader.h"
#include "metadata/image_records.h"

namespace quorate {
namespace {

constexpr std::string_view kPositionKey = "!position";
// Raised when an older version could not read what is stored.
constexpr std::string_view kFormat = "2";
constexpr size_t kBatchBytes = 1 << 20;

// --- Keys ---

std::string TopicKey(char kind, const Uuid& id) { return kind + id.ToBytes(); }

std::string FlatKey(const EntryKey& entry) {
  std::string key = "A";
  AppendBe32(&key, entry.kind);
  return key.append(entry.name);
}
std::string BrokerKey(NodeId id) {
  std::string key = "B";
  AppendBe32(&key, id.value());
  return key;
}
std::string PartitionKey(const Uuid& topic, PartitionIndex index) {
  std::string key = TopicKey('D', topic);
  AppendBe32(&key, index.value());
  return key;
}
std::string StoredConfigKey(const ConfigResource& resource, std::string_view key) {
  std::string out = "E";
  out.push_back(static_cast<char>(resource.type));
  AppendBe16(&out, static_cast<int16_t>(resource.name.size()));
  return out.append(resource.name).append(key);
}
std::string ProducerIdsKey() { return "F"; }

// --- Values ---

std::string Framed(const std::vector<std::string>& records) {
  std::string out;
  for (const std::string& record : records) {
    AppendBe32(&out, static_cast<int32_t>(record.size()));
    out.append(record);
  }
  return out;
}

absl::Status AddFramed(std::string_view value, ImageBuilder* builder) {
  while (!value.empty()) {
    if (value.size() < 4) return absl::DataLossError("a value is cut");
    const auto size = static_cast<uint32_t>(LoadBe32(value.data()));
    value.remove_prefix(4);
    if (value.size() < size) return absl::DataLossError("a value is cut");
    Q_RETURN_IF_ERROR(builder->Add(value.substr(0, size)));
    value.remove_prefix(size);
  }
  return absl::OkStatus();
}

// --- The position: lines of format, cluster, index, term, hash ---

std::string EncodePosition(const std::string& cluster_id, const MetadataImage& image) {
  return absl::StrFormat("%s\n%s\n%d\n%d\n%s\n", std::string(kFormat), cluster_id,
                         image.index().value(), image.term().value(), image.hash().ToString());
}

std::vector<std::string_view> Lines(std::string_view text) {
  std::vector<std::string_view> lines;
  for (size_t end; (end = text.find('\n')) != std::string_view::npos;) {
    lines.push_back(text.substr(0, end));
    text.remove_prefix(end + 1);
  }
  return lines;
}

bool ParseNumber(std::string_view text, int64_t* value) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), *value);
  return error == std::errc() && end == text.data() + text.size() && *value >= 0;
}

// --- Entries into a batch ---

// Turns entries of `to` into changes of a store. What an entry's name stands for in `to` is put, or
// deleted if there is nothing.
class ChangeWriter {
 public:
  explicit ChangeWriter(const MetadataImage& to) : to_(to) {}

  void Broker(NodeId id) {
    const BrokerImage* broker = to_.FindBroker(id);
    if (broker == nullptr) return batch_.Delete(BrokerKey(id));
    batch_.Put(BrokerKey(id), Framed(RecordsOf(*broker)));
  }
  void Topic(const TopicImage& topic) {
    batch_.Put(TopicKey('C', topic.id), Framed({RecordOf(topic).SerializeAsString()}));
  }
  void Partition(const Uuid& topic, PartitionIndex index, const PartitionState& state) {
    batch_.Put(PartitionKey(topic, index),
               Framed({RecordOf(topic, index, state).SerializeAsString()}));
  }
  void PartitionGone(const TopicPartition& id) {
    batch_.Delete(PartitionKey(id.topic_id, id.partition));
  }
  void TopicGone(const TopicImage& topic) {
    batch_.Delete(TopicKey('C', topic.id));
    for (const auto& [index, state] : topic.partitions) {
      PartitionGone({topic.id, index});
    }
  }
  // `old`: what is stored of it, may be null.
  void Configs(const ConfigResource& resource, const ConfigMap* old) {
    if (old != nullptr) {
      for (const auto& [key, value] : *old) batch_.Delete(StoredConfigKey(resource, key));
    }
    const ConfigMap* configs = to_.configs().Find(resource);
    if (configs == nullptr) return;
    for (const auto& [key, value] : *configs) {
      batch_.Put(StoredConfigKey(resource, key),
                 Framed({RecordOf(resource, key, value).SerializeAsString()}));
    }
  }
  void ProducerIds() {
    if (to_.next_producer_id() == ProducerId(0)) return;
    batch_.Put(ProducerIdsKey(), Framed({RecordOfProducerIds(to_.next_producer_id())}));
  }
  void Entry(const EntryKey& key) {
    const std::string* record = to_.entries().Find(key);
    if (record == nullptr) return batch_.Delete(FlatKey(key));
    batch_.Put(FlatKey(key), Framed({*record}));
  }
  void Position(const std::string& cluster_id) {
    batch_.Put(std::string(kPositionKey), EncodePosition(cluster_id, to_));
  }

  size_t bytes() const { return batch_.bytes(); }
  StateBatch Take() { return std::exchange(batch_, StateBatch()); }

 private:
  const MetadataImage& to_;
  StateBatch batch_;
};

}  // namespace

absl::StatusOr<std::optional<StoredPosition>> ReadPosition(StateStore& store) {
  Q_ASSIGN_OR_RETURN(const auto text, store.Get(kPositionKey));
  if (!text) return std::optional<StoredPosition>();
  const std::vector<std::string_view> lines = Lines(*text);
  if (lines.empty() || lines[0] != kFormat) {
    return absl::FailedPreconditionError(
        absl::StrFormat("the stored image has format '%s', this version reads '%s'",
                        lines.empty() ? "" : std::string(lines[0]), std::string(kFormat)));
  }
  StoredPosition position;
  int64_t index = 0;
  int64_t term = 0;
  if (lines.size() != 5 || !ParseNumber(lines[2], &index) || !ParseNumber(lines[3], &term)) {
    return absl::DataLossError("the stored image's position is malformed");
  }
  return StoredPosition{std::string(lines[1]), LogIndex(index), Term(term), std::string(lines[4])};
}

absl::StatusOr<MetadataImage> ReadImage(StateStore& store, const StoredPosition& position) {
  ImageBuilder builder(position.index, position.term);
  absl::Status added;
  Q_RETURN_IF_ERROR(store.Scan("", [&](std::string_view key, std::string_view value) {
    if (key != kPositionKey) added = AddFramed(value, &builder);
    return added.ok();
  }));
  if (!added.ok()) return absl::FailedPreconditionError(added.message());
  MetadataImage image = std::move(builder).Take();
  if (image.hash().ToString() != position.hash && !MUTANT("store-index-before-image")) {
    return absl::FailedPreconditionError(
        absl::StrFormat("the stored image at index %d has the hash %s, it should be %s",
                        position.index.value(), image.hash().ToString(), position.hash));
  }
  return image;
}

absl::Status WriteImage(StateStore& store, const std::string& cluster_id,
                        const MetadataImage& image) {
  ChangeWriter out(image);
  for (const auto& [key, record] : image.entries()) {
    if (out.bytes() >= kBatchBytes) Q_RETURN_IF_ERROR(store.Write(out.Take()));
    out.Entry(key);
  }
  for (const auto& [id, broker] : image.brokers()) out.Broker(id);
  for (const auto& [id, topic] : image.topics()) {
    out.Topic(topic);
    for (const auto& [index, state] : topic.partitions) {
      if (out.bytes() >= kBatchBytes) Q_RETURN_IF_ERROR(store.Write(out.Take()));
      out.Partition(id, index, state);
    }
  }
  for (const auto& [resource, configs] : image.configs()) {
    if (out.bytes() >= kBatchBytes) Q_RETURN_IF_ERROR(store.Write(out.Take()));
    out.Configs(resource, nullptr);
  }
  out.ProducerIds();
  out.Position(cluster_id);
  return store.Write(out.Take());
}

absl::Status WriteChanges(StateStore& store, const std::string& cluster_id,
                          const MetadataImage& from, const MetadataImage& to,
                          const MetadataDelta& delta) {
  ChangeWriter out(to);
  for (NodeId id : delta.brokers) out.Broker(id);
  for (const Uuid& id : delta.topics_deleted) {
    if (const TopicImage* topic = from.FindTopic(id)) out.TopicGone(*topic);
  }
  for (const Uuid& id : delta.topics_created) {
    if (const TopicImage* topic = to.FindTopic(id)) out.Topic(*topic);
  }
  for (const TopicPartition& partition : delta.partitions) {
    const PartitionState* state = to.FindPartition(partition);
    if (state == nullptr) {
      out.PartitionGone(partition);
    } else {
      out.Partition(partition.topic_id, partition.partition, *state);
    }
  }
  for (const ConfigResource& resource : delta.configs) {
    out.Configs(resource, from.configs().Find(resource));
  }
  if (delta.producer_ids) out.ProducerIds();
  for (const EntryKey& key : delta.entries) out.Entry(key);
  out.Position(cluster_id);
  return store.Write(out.Take());
}

}  // namespace quorate
