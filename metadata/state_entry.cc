#include "metadata/state_entry.h"

#include <algorithm>
#include <bit>

#include "metadata/replay.h"

namespace quorate {
namespace {

// Appends fields so that no two sequences of fields give the same bytes: numbers have a fixed
// width, strings and lists their length in front.
class EntryWriter {
 public:
  explicit EntryWriter(char kind) { Append(&kind, 1); }

  EntryWriter& Number(int64_t value) {
    static_assert(std::endian::native == std::endian::little);
    return Append(&value, sizeof(value));
  }
  EntryWriter& Text(std::string_view text) {
    return Number(static_cast<int64_t>(text.size())).Append(text.data(), text.size());
  }
  EntryWriter& Id(const Uuid& id) { return Append(id.bytes().data(), id.bytes().size()); }
  EntryWriter& Replicas(const ReplicaList& list) {
    Number(static_cast<int64_t>(list.size()));
    for (NodeId id : list) Number(id.value());
    return *this;
  }
  EntryWriter& Listener(const BrokerListener& listener) {
    return Text(listener.name)
        .Text(listener.host)
        .Number(listener.port)
        .Text(listener.security_protocol);
  }
  std::string Take() {
    out_.resize(size_);
    return std::move(out_);
  }

 private:
  // Unlike std::string::append, this is inlined.
  [[gnu::always_inline]] EntryWriter& Append(const void* bytes, size_t count) {
    if (size_ + count > out_.size()) out_.resize(2 * size_ + count);
    std::copy_n(static_cast<const char*>(bytes), count, out_.data() + size_);
    size_ += count;
    return *this;
  }

  std::string out_ = std::string(256, '\0');
  size_t size_ = 0;  // bytes of out_ that are written
};

}  // namespace

std::string StateEntry(const BrokerImage& broker) {
  EntryWriter out('b');
  out.Number(broker.id.value()).Id(broker.incarnation).Number(broker.epoch.value());
  out.Number(static_cast<int64_t>(broker.listeners.size()));
  for (const BrokerListener& listener : broker.listeners) out.Listener(listener);
  out.Listener(broker.replication_listener).Text(broker.rack);
  out.Number(broker.fenced).Number(broker.in_controlled_shutdown);
  out.Number(broker.min_insync_replicas);
  for (const Uuid& id : broker.log_directories) out.Id(id);
  // Stored images of versions that did not know it have to go on to fit.
  if (!broker.noted_by.empty()) out.Text("noted by");
  for (const Uuid& id : broker.noted_by) out.Id(id);
  if (!broker.failed_directories.empty()) out.Text("failed");
  for (const Uuid& id : broker.failed_directories) out.Id(id);
  return out.Take();
}

std::string StateEntry(const TopicImage& topic) {
  return EntryWriter('t').Id(topic.id).Text(topic.name).Take();
}

std::string StateEntry(const Uuid& topic, PartitionIndex index, const PartitionState& state) {
  EntryWriter out('p');
  out.Id(topic)
      .Number(index.value())
      .Replicas(state.replicas)
      .Replicas(state.isr)
      .Replicas(state.elr)
      .Replicas(state.last_known_elr)
      .Number(state.leader.value())
      .Number(state.leader_epoch.value())
      .Number(state.partition_epoch.value())
      .Number(state.leader_recovering);
  for (const Uuid& id : state.directories) out.Id(id);
  if (const PartitionMove& move = state.move; !move.empty()) {
    out.Text("move").Replicas(move.adding).Replicas(move.removing).Number(move.bytes_per_second);
  }
  if (const auto& kept = state.recovery; !kept.unverified.empty() || !kept.damaged.empty()) {
    out.Text("candidates").Replicas(kept.unverified).Replicas(kept.damaged);
    out.Number(kept.is_isr_unconfirmed).Number(kept.first_idle_epoch.value());
  }
  if (const LeaderEpochRange& skipped = state.recovery.skipped_epochs; !skipped.empty()) {
    out.Text("skipped").Number(skipped.begin.value()).Number(skipped.end.value());
  }
  return out.Take();
}

std::string StateEntry(const ConfigResource& resource, std::string_view key,
                       std::string_view value) {
  return EntryWriter('c')
      .Number(static_cast<int64_t>(resource.type))
      .Text(resource.name)
      .Text(key)
      .Text(value)
      .Take();
}

std::string ProducerIdsEntry(ProducerId next) {
  return EntryWriter('i').Number(next.value()).Take();
}

std::string StateEntry(const EntryKey& key, std::string_view record) {
  return EntryWriter('e').Number(key.kind).Text(key.name).Text(record).Take();
}

StateHash ComputeHash(const MetadataImage& image) {
  StateHash hash;
  for (const auto& [id, broker] : image.brokers()) hash.Add(StateEntry(broker));
  for (const auto& [id, topic] : image.topics()) {
    hash.Add(StateEntry(topic));
    for (const auto& [index, state] : topic.partitions) hash.Add(StateEntry(id, index, state));
  }
  for (const auto& [resource, configs] : image.configs()) {
    for (const auto& [key, value] : configs) hash.Add(StateEntry(resource, key, value));
  }
  if (image.next_producer_id() > ProducerId(0)) {
    hash.Add(ProducerIdsEntry(image.next_producer_id()));
  }
  for (const auto& [key, record] : image.entries()) hash.Add(StateEntry(key, record));
  return hash;
}

}  // namespace quorate
