#include "controller/level_gate.h"

#include <map>

#include "absl/strings/str_format.h"
#include "metadata/cleanup_pause.h"
#include "metadata/diverged_brokers.h"
#include "metadata/features.h"
#include "metadata/kinds.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

absl::Status Unsupported(const std::string& why) {
  return kafka::KafkaStatus(kafka::KafkaError::kUnsupportedVersion, why);
}

}  // namespace

std::map<NodeId, int32_t> LevelsOfNodes(const MetadataImage& image, const QuorumStatus& quorum) {
  struct Word {
    int64_t age_ms = INT64_MAX;
    int32_t level = -1;  // not heard of
  };
  std::map<NodeId, Word> words;  // of those that have to follow
  for (const auto& [id, broker] : image.brokers()) words[id] = {};
  for (const QuorumReplicaStatus& replica : quorum.replicas) {
    if (!replica.voter && !words.contains(replica.node)) continue;
    Word& word = words[replica.node];
    // A node that got a new disk is there twice for a while: its latest word counts.
    const int64_t age_ms = replica.last_fetch_age_ms;
    if (age_ms >= 0 && age_ms < word.age_ms) word = {age_ms, replica.metadata_level};
  }
  std::map<NodeId, int32_t> levels;
  for (const auto& [node, word] : words) levels[node] = word.level;
  return levels;
}

bool KnowsMoves(const MetadataImage& image) {
  return FeatureLevel(image, kMetadataLevelFeature, 0) >= kMovesLevel;
}

bool KnowsQuarantine(const MetadataImage& image) {
  return FeatureLevel(image, kMetadataLevelFeature, 0) >= kQuarantineLevel;
}

bool KnowsCandidates(const MetadataImage& image) {
  return FeatureLevel(image, kMetadataLevelFeature, 0) >= kCandidatesLevel;
}

absl::Status CheckConfigIsKnown(std::string_view name, const MetadataImage& image) {
  if (!IsCleanupPauseKey(name) || KnowsQuarantine(image)) return absl::OkStatus();
  return Unsupported(absl::StrFormat(
      "the previous version ignores %s: upgrade every node, then run `quorate upgrade finish`",
      name));
}

absl::Status CheckSavesDiverged(NodeId broker, int32_t level, const MetadataImage& image) {
  if (level >= kQuarantineLevel) return absl::OkStatus();
  const std::map<NodeId, std::string> diverged = DivergedBrokers(image);
  if (!diverged.contains(broker)) return absl::OkStatus();
  return Unsupported(absl::StrFormat(
      "%s had an unclean election, and this version would delete the records that the new leader "
      "lacks: run the newer version, which quarantines them",
      diverged.at(broker)));
}

absl::Status CheckAllFollow(int32_t level, const MetadataImage& image, const QuorumStatus& quorum) {
  for (const auto& [node, its_level] : LevelsOfNodes(image, quorum)) {
    if (its_level >= level) continue;
    return Unsupported(absl::StrFormat(
        "node %d %s", node.value(),
        its_level < 0 ? "may run a version that cannot read this: start it with this one"
                      : "runs a version that cannot read this: upgrade it first"));
  }
  return absl::OkStatus();
}

absl::Status CheckFollows(int32_t level, const MetadataImage& image) {
  const int32_t needed = FeatureLevel(image, kMetadataLevelFeature, 0);
  if (level >= needed) return absl::OkStatus();
  return Unsupported(absl::StrFormat(
      "the cluster's metadata needs a newer version than this broker runs (level %d, "
      "the broker has %d)",
      needed, level));
}

}  // namespace quorate
