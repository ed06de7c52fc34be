#include "metadata/owed_markers.h"

#include "absl/strings/str_format.h"
#include "metadata/kinds.h"

namespace quorate {
namespace {

constexpr int kOwedMarkerKind = pb::MetadataRecord::kOwedMarker;

std::string KeyOf(const Uuid& topic, int32_t partition, int64_t producer) {
  return absl::StrFormat("%s %d %d", topic.ToString(), partition, producer);
}

// The first entry whose name is `name` or a later one; the end if this kind has none.
auto First(const MetadataImage& image, const std::string& name) {
  const auto found = image.entries().LowerBound(EntryKey{kOwedMarkerKind, name});
  const auto end = image.entries().end();
  return found != end && found->first.kind == kOwedMarkerKind ? found : end;
}

template <typename Visit>
void ForEachOf(const MetadataImage& image, const Uuid& topic, Visit visit) {
  const std::string prefix = topic.ToString() + " ";
  for (auto it = First(image, prefix);
       it != image.entries().end() && it->first.kind == kOwedMarkerKind &&
       it->first.name.starts_with(prefix);
       ++it) {
    visit(it->second);
  }
}

}  // namespace

std::string KeyOfMarker(const pb::OwedMarkerRecord& marker) {
  if (marker.topic_id().size() != 16) return {};
  return KeyOf(Uuid::FromBytes(marker.topic_id()), marker.partition(), marker.producer_id());
}

bool IsMarkerOwed(const MetadataImage& image, const TopicPartition& partition,
                  ProducerId producer) {
  if (First(image, "") == image.entries().end()) return false;  // asked for each batch
  return image.entries().contains(EntryKey{
      kOwedMarkerKind, KeyOf(partition.topic_id, partition.partition.value(), producer.value())});
}

std::vector<Uuid> TopicsWithOwedMarkers(const MetadataImage& image) {
  std::vector<Uuid> topics;
  // '!' is the character after the blank that follows a topic id.
  for (auto it = First(image, ""); it != image.entries().end();
       it = First(image, topics.back().ToString() + "!")) {
    topics.push_back(Uuid::FromBytes(ParseEntry(it->second).owed_marker().topic_id()));
  }
  return topics;
}

std::vector<pb::OwedMarkerRecord> MarkersOwedTo(const MetadataImage& image, const Uuid& topic) {
  std::vector<pb::OwedMarkerRecord> markers;
  ForEachOf(image, topic,
            [&](const std::string& bytes) { markers.push_back(ParseEntry(bytes).owed_marker()); });
  return markers;
}

size_t CountMarkersOwedTo(const MetadataImage& image, const Uuid& topic) {
  size_t count = 0;
  ForEachOf(image, topic, [&count](const std::string&) { ++count; });
  return count;
}

}  // namespace quorate
