#include "cli/metadata/blamed_offsets.h"

#include "admin/topics.h"
#include "base/posix/posix_file_system.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "node/event_journal.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

OffsetChanges ReadJournals(const MetadataAddress& place, const std::string& group,
                           const std::string& topic) {
  constexpr int kJournalTimeoutMs = 3000;
  if (!place.directory.empty()) {
    PosixFileSystem files;
    pb::ReadOffsetChanges wanted;
    wanted.set_group(group);
    wanted.set_topic(topic);
    const bool is_log = place.directory.find("__cluster_metadata-0") != std::string::npos;
    const pb::Events found =
        OffsetChangesIn(&files, place.directory + (is_log ? "/.." : ""), wanted);
    return {found.events().rbegin(), found.events().rend()};
  }
  auto clients = ConnectBrokers(place.client);
  Gaps gaps;
  OffsetChanges changes;
  if (clients.ok()) {
    clients->set_timeout_ms(std::min(place.client.timeout_ms, kJournalTimeoutMs));
    changes = ReadOffsetChanges(*clients, group, topic).Take(&gaps);
    if (changes.empty() && !topic.empty() &&
        kafka::CarriedError(MetadataOfTopic(*clients, topic).status()) ==
            kafka::KafkaError::kTopicAuthorizationFailed)
      gaps.emplace_back("they need Describe on the topic");
  } else {
    gaps.emplace_back(clients.status().message());
  }
  for (const std::string& gap : gaps)
    CommandGaps()->push_back("offset resets and record deletions (" + gap + ")");
  return changes;
}

}  // namespace

OffsetChanges OffsetChangesAt(const MetadataAddress& place, const std::string& group,
                              const StatePath& path) {
  const std::vector<std::string>& parts = path.parts();
  if (!group.empty()) return ReadJournals(place, group, "");
  if (parts.size() < 2 || parts[0] != "topics") return {};
  OffsetChanges changes = ReadJournals(place, "", parts[1]);
  if (parts.size() == 2) return changes;
  for (pb::NodeEvent& event : changes) {
    auto& all = *event.mutable_offset_change()->mutable_partitions();
    const auto is_other = [&](const auto& one) { return std::to_string(one.index()) != parts[2]; };
    all.erase(std::remove_if(all.begin(), all.end(), is_other), all.end());
  }
  std::erase_if(changes, [](const auto& one) { return one.offset_change().partitions().empty(); });
  return changes;
}

}  // namespace quorate
