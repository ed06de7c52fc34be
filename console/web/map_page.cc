#include "console/web/map_page.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "console/cluster_health.h"
#include "console/web/broker_table.h"
#include "console/web/frame.h"
#include "console/web/topic_pages.h"
#include "metadata/internal_topics.h"

namespace quorate {
namespace {

constexpr int64_t kMostSquares = 600;
constexpr size_t kMostCells = 150;

enum Role : size_t { kLeader, kFollower, kMissing, kRoles };
constexpr std::array<std::string_view, kRoles> kClasses = {"l", "f", "x"};
constexpr std::array<std::string_view, kRoles> kWords = {"lead", "follow", "missing"};

using Counts = std::array<int64_t, kRoles>;

// Calls `take(broker, role, partition)` for each replica.
template <typename Take>
void ForEachReplica(const TopicImage& topic, Take take) {
  for (const auto& [index, state] : topic.partitions) {
    for (const NodeId id : state.replicas) {
      take(id,
           id == state.leader        ? kLeader
           : Contains(state.isr, id) ? kFollower
                                     : kMissing,
           index);
    }
  }
}

// Lower comes first: who lacks a replica, then who refuses clients; internal topics last of each.
using Rank = std::array<bool, 3>;
Rank RankOf(const ClusterHealth& cluster, const TopicImage& topic, bool lacks) {
  const auto first = cluster.troubled().lower_bound({topic.id, PartitionIndex(0)});
  const bool refuses = first != cluster.troubled().end() && first->first.topic_id == topic.id &&
                       (first->second.health.offline || first->second.health.under_min_isr);
  return {!lacks, !refuses, IsInternalTopic(topic.name)};
}

Html SumsOf(const Counts& counts) {
  Html out;
  for (size_t role = 0; role < kRoles; ++role) {
    if (counts[role] == 0) continue;
    out << "<span class=\"keep\"><i class=\"" << kClasses[role] << "\" role=\"img\" aria-label=\""
        << kWords[role] << "\"></i>" << Grouped(counts[role]) << "</span> ";
  }
  return out;
}

void AddMapRow(const ClusterHealth& cluster, const TopicImage& topic, bool as_squares, Html* out) {
  std::map<NodeId, Counts> counts;
  std::map<NodeId, Html> squares;
  ForEachReplica(topic, [&](NodeId id, Role role, PartitionIndex index) {
    ++counts[id][role];
    if (!as_squares) return;
    squares[id] << "<i class=\"" << kClasses[role] << "\" title=\"" << index.value() << "\"></i>";
  });
  *out << "<tr><td class=\"name\"><a href=\"" << UrlOf({"topics", topic.name}) << "\">"
       << topic.name << "</a> " << TroubleOf(cluster, topic.id);
  for (const auto& [id, broker] : cluster.image()->brokers()) {
    const Counts& here = counts[id];
    *out << "<td>";
    if (squares[id].empty()) {
      *out << SumsOf(here);
      continue;
    }
    *out << "<span role=\"img\" aria-label=\""
         << absl::StrFormat("%d lead, %d follow, %d missing", here[kLeader], here[kFollower],
                            here[kMissing])
         << "\">" << squares[id] << "</span>";
  }
  *out << "</tr>";
}

}  // namespace

HttpResponse MapPage(const WebEnv& env, const WebRequest& request) {
  const MetadataImage& image = *env.cluster->image();
  const std::string filter = request.Word("filter");
  std::vector<std::pair<Rank, const TopicImage*>> topics;
  std::map<NodeId, Counts> all;
  int64_t replicas = 0;
  for (const auto& [name, id] : image.topic_ids()) {
    if (name.find(filter) == std::string::npos) continue;
    if (!env.Shows(AclOperation::kDescribe, ResourceType::kTopic, name)) continue;
    const TopicImage* const topic = image.FindTopic(id);
    bool lacks = false;
    ForEachReplica(*topic, [&](NodeId broker, Role role, PartitionIndex) {
      ++all[broker][role];
      ++replicas;
      lacks = lacks || role == kMissing;
    });
    topics.emplace_back(RankOf(*env.cluster, *topic, lacks), topic);
  }
  std::ranges::stable_sort(topics, {}, [](const auto& one) { return one.first; });
  const auto size = static_cast<int64_t>(
      std::max<size_t>(kMostCells / std::max<size_t>(image.brokers().size(), 3), 1));
  const auto count = static_cast<int64_t>(topics.size());
  const int64_t page = request.PageNumber();
  WebPage out;
  out.title = "Partition map";
  out.section = "map";
  out.follows = true;
  out.body
      << "<h1>Partition map</h1>" << FilterForm(filter)
      << "<div class=\"map\"><p class=\"facts\"><span><i></i> leader</span><span><i "
         "class=\"f\"></i> "
         "follower in sync</span><span><i class=\"x\"></i> missing: down or out of sync</span></p>";
  if (replicas > kMostSquares) {
    out.body << "<p class=\"dim\">Sums of " << Grouped(replicas) << " replicas; of up to "
             << kMostSquares << " each one is drawn.</p>";
  }
  out.body << OpenTable("Replicas") << "<thead><tr><th>Topic";
  for (const auto& [id, broker] : image.brokers()) {
    if (env.ShowsCluster()) {
      out.body << "<th><a href=\"" << BrokerUrl(id) << "\">Broker " << id.value() << "</a>";
    } else {
      out.body << "<th>Broker " << id.value();
    }
    if (broker.fenced) out.body << " <span class=\"bad\">down</span>";
  }
  out.body << "</tr></thead><tbody><tr><td><b>All " << Grouped(count) << "</b>";
  for (const auto& [id, broker] : image.brokers()) out.body << "<td>" << SumsOf(all[id]);
  out.body << "</tr>";
  for (int64_t i = (page - 1) * size; i < std::min(page * size, count); ++i) {
    AddMapRow(*env.cluster, *topics[static_cast<size_t>(i)].second, replicas <= kMostSquares,
              &out.body);
  }
  out.body << "</tbody></table></div></div>" << Pager(page, size, count, [&filter](int64_t number) {
    return UrlOf({"map"}, {{"filter", filter}, {"page", std::to_string(number)}});
  });
  return Framed(out);
}

}  // namespace quorate
