#include "broker/group/classic_payloads.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "proto/kafka/reader.h"
#include "proto/kafka/writer.h"

namespace quorate {
namespace {

PartitionSet ReadNamedPartitions(kafka::Reader& in, const MetadataImage& image) {
  PartitionSet partitions;
  for (int64_t left = in.Count(false, 6, false); left > 0 && in.ok(); --left) {
    const TopicImage* const topic = image.FindTopicByName(in.String(false));
    std::vector<int32_t> indexes;
    in.Array(indexes, false);
    if (topic == nullptr) continue;
    for (const int32_t index : indexes) partitions.push_back({topic->id, PartitionIndex(index)});
  }
  return SortedSet(std::move(partitions));
}

}  // namespace

std::optional<ClassicSubscription> ReadClassicSubscription(const SharedBytes& bytes,
                                                           const MetadataImage& image) {
  ClassicSubscription subscription;
  kafka::Reader in(bytes);
  const int16_t version = in.Int16();
  in.Array(subscription.topics, false);
  in.NullableBytes(false, true);  // user data
  if (version >= 1) subscription.owned = ReadNamedPartitions(in, image);
  if (version >= 2) in.Int32();  // generation
  if (version >= 3) subscription.rack = in.NullableString(false, true);
  if (!in.ok() || version < 0) return std::nullopt;
  subscription.topics = SortedSet(std::move(subscription.topics));
  if (subscription.rack == "") subscription.rack.reset();
  return subscription;
}

std::optional<PartitionSet> ReadClassicAssignment(const SharedBytes& bytes,
                                                  std::string_view protocol,
                                                  const MetadataImage& image) {
  if (bytes.empty()) return PartitionSet();
  kafka::Reader in(bytes);
  const int16_t version = in.Int16();
  PartitionSet partitions = ReadNamedPartitions(in, image);
  const std::optional<SharedBytes> user_data = in.NullableBytes(false, true);
  // The stock sticky assignors of librdkafka and sarama put only the member's partitions there.
  const bool is_custom =
      user_data && !user_data->empty() && protocol != "sticky" && protocol != "cooperative-sticky";
  if (!in.ok() || version < 0 || is_custom) return std::nullopt;
  return partitions;
}

SharedBytes WriteClassicAssignment(const PartitionSet& partitions, const MemberProfile& profile,
                                   const MetadataImage& image) {
  std::map<std::string_view, std::vector<int32_t>> topics;
  for (const auto& [id, index] : partitions) {
    if (const TopicImage* topic = image.FindTopic(id)) topics[topic->name].push_back(index.value());
  }
  kafka::Writer out;
  out.Int16(
      std::clamp<int16_t>(kafka::Reader(profile.classic_protocols.at(0).metadata).Int16(), 0, 3));
  out.Count(topics.size(), false);
  for (const auto& [name, indexes] : topics) {
    out.String(name, false);
    out.Array(indexes, false);
  }
  out.NullableBytes(std::nullopt, false, true);
  return SharedBytes::FromString(out.ToString());
}

}  // namespace quorate
