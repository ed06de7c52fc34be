#include "console/web/topic_pages.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "console/cluster_health.h"
#include "console/web/frame.h"
#include "metadata/internal_topics.h"
#include "metadata/partition_health.h"
#include "metadata/topic_config.h"

namespace quorate {
namespace {

constexpr char kOpenTable[] =
    "<div class=\"scroll\" tabindex=\"0\" role=\"region\" aria-label=\"Table\"><table>";

std::string Ids(const ReplicaList& ids) {
  return ids.empty() ? "none" : absl::StrJoin(ids, ", ", [](std::string* out, NodeId id) {
    out->append(std::to_string(id.value()));
  });
}

// Of a topic's partitions: how many are in trouble. The troubled ones are few, or it is no time for
// niceties.
int64_t TroubledOf(const ClusterHealth& cluster, const Uuid& topic) {
  const auto& troubled = cluster.troubled();
  int64_t count = 0;
  for (auto it = troubled.lower_bound({topic, PartitionIndex(0)});
       it != troubled.end() && it->first.topic_id == topic; ++it) {
    ++count;
  }
  return count;
}

void AddTopicRow(const ClusterHealth& cluster, const std::string& name, const Uuid& id, Html* out) {
  const TopicImage* const topic = cluster.image()->FindTopic(id);
  if (topic == nullptr) return;
  const PartitionState* const first = topic->FindPartition(PartitionIndex(0));
  *out << "<tr><td><a href=\"" << UrlOf({"topics", name}) << "\">" << name << "</a>";
  if (IsInternalTopic(name)) *out << " <span class=\"dim\">internal</span>";
  *out << "<td class=\"n\">" << Grouped(static_cast<int64_t>(topic->partitions.size()))
       << "<td class=\"n\">" << (first == nullptr ? 0 : first->replicas.size()) << "<td>";
  const int64_t troubled = TroubledOf(cluster, id);
  if (troubled > 0) {
    *out << "<span class=\"bad\">" << Grouped(troubled) << " in trouble</span>";
  } else {
    *out << "well";
  }
  *out << "</tr>";
}

Html StateOf(const PartitionState& partition, const PartitionHealth& health) {
  Html out;
  if (health.offline) return out << "<span class=\"bad\">no leader</span>";
  if (health.under_min_isr) return out << "<span class=\"bad\">refuses acks=all</span>";
  if (health.under_replicated) return out << "<span class=\"soon\">a copy is missing</span>";
  if (partition.leader != partition.replicas.front()) return out << "led by another than usual";
  return out << "well";
}

Html PartitionsOf(const TopicImage& topic, int32_t min_isr, int64_t page) {
  Html out;
  out << kOpenTable
      << "<thead><tr><th class=\"n\">Partition<th class=\"n\">Leader<th>In sync<th "
         "class=\"wide\">Replicas"
         "<th>State<th>More</tr></thead><tbody>";
  const int64_t first = (page - 1) * TopicPages::kPageSize;
  const auto size = static_cast<int64_t>(topic.partitions.size());
  for (int64_t i = first; i < std::min(first + TopicPages::kPageSize, size); ++i) {
    const PartitionState* const one = topic.FindPartition(PartitionIndex(static_cast<int32_t>(i)));
    if (one == nullptr) continue;
    const std::string number = std::to_string(i);
    out << "<tr><td class=\"n\">" << i << "<td class=\"n\">"
        << (one->leader == kNoNode ? "none" : std::to_string(one->leader.value())) << "<td>"
        << Ids(one->isr) << "<td class=\"wide\">" << Ids(one->replicas) << "<td>"
        << StateOf(*one, HealthOf(*one, min_isr)) << "<td><a href=\""
        << UrlOf({"topics", topic.name, "messages"}, {{"partition", number}})
        << "\">messages</a> <a href=\""
        << UrlOf({"metadata", "blame", "topics", topic.name, number}) << "\">history</a></tr>";
  }
  return out << "</tbody></table></div>";
}

// Those that somebody set first; what is left as it came is behind a click.
Html SettingsOf(const WebEnv& env, const std::string& topic) {
  if (!env.Shows(AclOperation::kDescribeConfigs, ResourceType::kTopic, topic)) {
    return Html() << "<h2>Settings</h2><p class=\"dim\">" << env.visitor.principal
                  << " lacks the right describe-configs for this topic.</p>";
  }
  Html set;
  Html untouched;
  for (const TopicConfigKey& key : TopicConfigKeys()) {
    const ResolvedConfig found =
        ResolveTopicConfigKey(*env.cluster->image(), topic, env.node, env.static_broker, key);
    Html& rows = found.source == ConfigSource::kDefault ? untouched : set;
    rows << "<tr><td><code>" << key.name << "</code><td><code>"
         << (found.value.empty() ? "-" : found.value) << "</code><td>" << SetFor(found.source)
         << "<td class=\"wide\">" << key.documentation << "</tr>";
  }
  Html out;
  out << "<h2>Settings</h2>";
  const auto add_table = [&out](const Html& rows) {
    out << kOpenTable
        << "<thead><tr><th>Name<th>Value<th>Set for<th class=\"wide\">Meaning</tr></thead><tbody>"
        << rows << "</tbody></table></div>";
  };
  if (set.empty()) {
    out << "<p>All as they came.</p>";
  } else {
    add_table(set);
  }
  out << "<details><summary>Defaults</summary>";
  add_table(untouched);
  return out << "</details>";
}

}  // namespace

absl::Status NoSuchTopic(const std::string& name) {
  return absl::NotFoundError(absl::StrFormat("There is no topic '%s'.", name));
}

Html TopicTabs(const std::string& topic, std::string_view here) {
  Html out;
  out << "<nav class=\"tabs\" aria-label=\"Topic\">";
  const auto add = [&](std::string_view name, const std::string& url, std::string_view title) {
    out << "<a href=\"" << url << "\"";
    if (name == here) out << " aria-current=\"page\"";
    out << ">" << title << "</a>";
  };
  add("partitions", UrlOf({"topics", topic}), "Partitions and settings");
  add("messages", UrlOf({"topics", topic, "messages"}), "Messages");
  add("history", UrlOf({"metadata", "blame", "topics", topic}), "History");
  return out << "</nav>";
}

HttpResponse TopicPages::List(const WebRequest& request) const {
  const std::string filter = request.Word("filter");
  const int64_t page = request.PageNumber();
  const int64_t first = (page - 1) * kPageSize;
  Html rows;
  int64_t count = 0;
  int64_t shown = 0;  // without the filter
  for (const auto& [name, id] : env_->cluster->image()->topic_ids()) {
    if (!env_->Shows(AclOperation::kDescribe, ResourceType::kTopic, name)) continue;
    ++shown;
    if (name.find(filter) == std::string::npos) continue;
    if (count >= first && count < first + kPageSize) {
      AddTopicRow(*env_->cluster, name, id, &rows);
    }
    ++count;
  }
  WebPage out;
  out.title = "Topics";
  out.section = "topics";
  out.follows = true;
  out.body << "<h1>Topics</h1><form role=\"search\"><label class=\"long\">Name contains"
              "<input type=\"search\" name=\"filter\" value=\""
           << filter
           << "\" autocomplete=\"off\" spellcheck=\"false\"></label>"
              "<button>Show</button></form><p class=\"dim\">"
           << Grouped(count) << std::string_view(count == 1 ? " topic" : " topics");
  if (!filter.empty()) out.body << " of " << Grouped(shown);
  if (env_->visitor != Visitor()) out.body << " that " << env_->visitor.principal << " may see";
  out.body << "</p>";
  if (!rows.empty()) {
    out.body << kOpenTable
             << "<thead><tr><th>Name<th class=\"n\">Partitions<th class=\"n\">Copies<th>State</tr>"
                "</thead><tbody>"
             << rows << "</tbody></table></div>";
  }
  out.body << Pager(page, kPageSize, count, [&filter](int64_t number) {
    return UrlOf({"topics"}, {{"filter", filter}, {"page", std::to_string(number)}});
  });
  return Framed(out);
}

HttpResponse TopicPages::Topic(const WebRequest& request) const {
  const std::string& name = request.part(1);
  const TopicImage* const topic = env_->cluster->image()->FindTopicByName(name);
  if (topic == nullptr) return Refused("topics", NoSuchTopic(name));
  const int64_t page = request.PageNumber();
  const int32_t min_isr = MinInsyncReplicas(*env_->cluster->image(), name, env_->static_broker);
  WebPage out;
  out.title = name;
  out.section = "topics";
  out.follows = true;
  out.body << "<h1>" << name << "</h1>" << TopicTabs(name, "partitions")
           << "<p class=\"dim\">Id <code>" << topic->id.ToString()
           << "</code></p><h2>Partitions</h2>" << PartitionsOf(*topic, min_isr, page)
           << Pager(page, kPageSize, static_cast<int64_t>(topic->partitions.size()),
                    [&name](int64_t number) {
                      return UrlOf({"topics", name}, {{"page", std::to_string(number)}});
                    })
           << SettingsOf(*env_, name);
  return Framed(out);
}

}  // namespace quorate
