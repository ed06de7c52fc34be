#include "cli/shared/cleanup_risks.h"

#include "absl/strings/str_format.h"
#include "base/posix/posix_clock.h"
#include "base/status_macros.h"
#include "cli/shared/metadata_source.h"
#include "cli/terminal/output.h"
#include "diagnosis/topic_stakes.h"
#include "metadata/internal_topics.h"
#include "metadata/metadata_image.h"

namespace quorate {
namespace {

absl::StatusOr<std::vector<std::string>> RisksOfResumedCleanup(BrokerClients& clients,
                                                               const ClientOptions& client,
                                                               const std::string& only_topic) {
  Q_ASSIGN_OR_RETURN(const MetadataImage image, ReadPresentImage(client));
  std::vector<std::string> risks;
  for (const auto& [id, topic] : image.topics()) {
    if (HoldsCoordinatorState(topic.name) || (!only_topic.empty() && topic.name != only_topic))
      continue;
    std::vector<PartitionName> partitions;
    partitions.reserve(topic.partitions.size());
    for (const auto& [index, state] : topic.partitions)
      partitions.emplace_back(topic.name, index.value());
    Q_ASSIGN_OR_RETURN(KeepConfigs configs, KeepConfigsOf(clients, topic.name));
    const KeepRules rules = KeepRules::Of(configs.values);
    Q_ASSIGN_OR_RETURN(const Excess excess,
                       ExcessOf(clients, partitions, {}, rules, PosixClock().WallNow()));
    AddGaps(excess.missing, CommandGaps());
    if (excess.any()) {
      risks.push_back(
          absl::StrFormat("retention deletes records of %s, which keeps them for %s: %s",
                          topic.name, rules.Text(), excess.Text()));
    }
    if (configs.values["cleanup.policy"].find("compact") != std::string::npos) {
      risks.push_back(absl::StrFormat(
          "compaction keeps only the last record of each key of %s, and none without a key",
          topic.name));
    }
  }
  return risks;
}

}  // namespace

std::vector<std::string> CleanupRiskLines(BrokerClients& clients, const ClientOptions& client,
                                          const std::string& only_topic) {
  const auto risks = RisksOfResumedCleanup(clients, client, only_topic);
  if (!risks.ok()) return {"at risk: not known: " + std::string(risks.status().message())};
  std::vector<std::string> lines = *risks;
  for (std::string& line : lines) line.insert(0, "at risk once cleanup resumes: ");
  return lines;
}

}  // namespace quorate
