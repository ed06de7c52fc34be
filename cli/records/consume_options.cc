#include "cli/records/consume_options.h"

#include "absl/strings/str_format.h"
#include "metadata/config/config_text.h"

namespace quorate {

absl::Status CheckTogether(const ConsumeOptions& options) {
  if (!options.group.empty() && options.has_partition) {
    return absl::InvalidArgumentError(
        "--partition and --group: in a group each member is given its partitions; without --group "
        "any partition can be read");
  }
  if (!options.group.empty() && options.has_offset) {
    return absl::InvalidArgumentError(
        "--offset and --group: a group resumes from its committed offsets (--from-beginning: from "
        "the first record where it has none); without --group any offset can be read");
  }
  if (options.from_beginning && options.has_offset && options.offset != "earliest") {
    return absl::InvalidArgumentError(absl::StrFormat(
        "--from-beginning and --offset %s conflict: give only one", options.offset));
  }
  if (options.has_partition && options.partition < 0) {
    return absl::InvalidArgumentError(
        absl::StrFormat("--partition %d: a number from 0 expected", options.partition));
  }
  return absl::OkStatus();
}

ClientProperties ConsumerPropertiesFor(const ConsumeOptions& options,
                                       const ClientProperties& given) {
  ClientProperties properties = {
      {"group.id", options.group.empty() ? "quorate-consume" : options.group},
      {"enable.auto.commit", options.group.empty() ? "false" : "true"},
      {"enable.auto.offset.store", "false"},  // A record counts once it is written.
      {"enable.partition.eof", "true"},
      {"check.crcs", "true"},  // as in Kafka's console consumer
      // librdkafka stops fetching for a second once its queue is full, so it must last that long.
      {"queued.min.messages", "500000"},
      {"queued.max.messages.kbytes", "262144"},
      {"auto.offset.reset",
       options.from_beginning || options.offset == "earliest" ? "earliest" : "latest"}};
  if (!options.isolation.empty()) properties["isolation.level"] = options.isolation;
  for (const auto& [key, value] : given) properties[key] = value;
  // Unlike Java's consumer, librdkafka rejects a fetch size below its maximum request size.
  if (const auto fetch = given.find("fetch.max.bytes");
      fetch != given.end() && ParseInteger(fetch->second) < 1'000'000)
    properties.try_emplace("message.max.bytes", fetch->second);
  // It also rejects a poll interval below the session timeout, which is 45 s by default.
  if (const auto poll = given.find("max.poll.interval.ms");
      poll != given.end() && ParseInteger(poll->second) < 45'000)
    properties.try_emplace("session.timeout.ms", poll->second);
  return properties;
}

void HeedProperties(const ClientProperties& given, ConsumeOptions* options) {
  const bool by_hand = options->has_partition || options->has_offset;
  if (const auto group = given.find("group.id"); group != given.end() && !by_hand) {
    options->group = group->second;
  }
  const auto reset = given.find("auto.offset.reset");
  if (reset != given.end() && !by_hand) {
    options->from_beginning = options->from_beginning || reset->second == "earliest" ||
                              reset->second == "smallest" || reset->second == "beginning";
  }
}

absl::StatusOr<int64_t> StartOffset(const ConsumeOptions& options) {
  constexpr int64_t kBeginning = -2;
  constexpr int64_t kEnd = -1;
  if (options.from_beginning || options.offset == "earliest") return kBeginning;
  if (options.offset == "latest") return kEnd;
  const std::optional<int64_t> number = ParseInteger(options.offset);
  if (!number || *number < 0) {
    return absl::InvalidArgumentError(absl::StrFormat(
        "--offset %s: earliest, latest or a number from 0 expected", options.offset));
  }
  return *number;
}

}  // namespace quorate
