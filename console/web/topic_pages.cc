#include "console/web/topic_pages.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/printable.h"
#include "console/cluster_health.h"
#include "console/flow/flow_book.h"
#include "console/web/broker_caller.h"
#include "console/web/broker_table.h"
#include "console/web/charts.h"
#include "console/web/frame.h"
#include "console/web/group_pages.h"
#include "console/web/overview_page.h"
#include "diagnosis/disk_findings.h"
#include "metadata/config/topic_config.h"
#include "metadata/internal_topics.h"
#include "metadata/partition_health.h"

namespace quorate {
namespace {

constexpr size_t kMostReaders = 2;  // that are named in a row

// The groups that the visitor may see, by topic.
using Readers = std::map<std::string_view, std::vector<const pb::Flow::Group*>>;
Readers ReadersIn(const WebEnv& env, const SeenFlow& flow) {
  Readers readers;
  for (const auto& [id, group] : flow.groups) {
    if (!env.Shows(AclOperation::kDescribe, ResourceType::kGroup, id)) continue;
    for (const std::string& topic : group.topics()) readers[topic].push_back(&group);
  }
  return readers;
}

Html ReadersOf(const Readers& all, const std::string& topic, size_t most) {
  const auto readers = all.find(topic);
  if (readers == all.end()) return Html() << "-";
  Html out;
  for (size_t i = 0; i < std::min(readers->second.size(), most); ++i) {
    const std::string& id = readers->second[i]->id();
    out << std::string_view(i == 0 ? "" : ", ") << "<a href=\"" << GroupUrl(id) << "\">" << id
        << "</a>";
  }
  if (readers->second.size() > most) out << " and " << readers->second.size() - most << " more";
  return out;
}

// Null: no broker has told of it.
const TopicFlow* FlowOf(const SeenFlow& flow, const Uuid& topic) {
  const auto found = flow.topics.find(topic);
  return found == flow.topics.end() ? nullptr : &found->second;
}

struct TopicRow {
  Uuid id;
  const TopicFlow* flow;
};

double WeightOf(const TopicRow& row, const std::string& sort) {
  if (row.flow == nullptr) return 0;
  if (sort == "writes") return std::isnan(row.flow->writes) ? 0 : row.flow->writes;
  return static_cast<double>(sort == "size" ? row.flow->bytes : row.flow->records);
}

void AddTopicRow(const ClusterHealth& cluster, const TopicRow& row, const Readers& readers,
                 Html* out) {
  const TopicImage* const topic = cluster.image()->FindTopic(row.id);
  const PartitionState* const first = topic->FindPartition(PartitionIndex(0));
  *out << "<tr><td class=\"name\"><a href=\"" << UrlOf({"topics", topic->name}) << "\">"
       << topic->name << "</a>";
  if (IsInternalTopic(topic->name)) *out << " <span class=\"dim\">internal</span>";
  const Html trouble = TroubleOf(cluster, row.id);
  const TopicFlow* const flow = row.flow;
  *out << "<td>" << (trouble.empty() ? Html() << "healthy" : trouble) << "<td class=\"n\">"
       << GroupedRate(flow ? flow->writes : NAN) << "<td class=\"n\">"
       << (flow ? Grouped(flow->records) : "?") << "<td class=\"n wide\">"
       << (flow ? SizeText(flow->bytes) : "?") << "<td class=\"n wide\">"
       << topic->partitions.size() << " &times; " << (first == nullptr ? 0 : first->replicas.size())
       << "<td class=\"name wide\">" << ReadersOf(readers, topic->name, kMostReaders) << "</tr>";
}

Html NumbersOf(const TopicFlow* flow) {
  if (flow == nullptr) return {};
  return Html() << "<dl class=\"numbers\"><div><dt>Records</dt><dd>" << Grouped(flow->records)
                << "</dd></div><div><dt>Writes a second</dt><dd>" << GroupedRate(flow->writes)
                << "</dd></div><div><dt>Size of all replicas</dt><dd>" << SizeText(flow->bytes)
                << "</dd></div></dl>";
}

Html StateOf(const PartitionState& partition, const PartitionHealth& health) {
  Html out;
  if (health.offline) return out << "<span class=\"bad\">offline</span>";
  if (health.under_min_isr) return out << "<span class=\"bad\">rejects acks=all</span>";
  if (health.under_replicated) return out << "<span class=\"soon\">under-replicated</span>";
  if (partition.leader != partition.replicas.front()) return out << "not on its preferred leader";
  return out << "healthy";
}

Html OffsetCells(const PartitionNumbers& numbers, const PartitionName& name, NodeId leader) {
  const auto found = numbers.offsets.find(name);
  const GroupPlace place = found == numbers.offsets.end() ? GroupPlace() : found->second;
  Html out;
  for (const int64_t offset : {place.begin, place.end})
    out << "<td class=\"n\">" << (offset < 0 ? "?" : Grouped(offset));
  if (numbers.sizes) out << "<td class=\"n\">" << SizeText(numbers.sizes->Of(name, leader.value()));
  return out;
}

Html LeaderHtml(NodeId leader, bool as_link) {
  if (leader == kNoNode) return Html() << "none";
  if (!as_link) return Html() << leader.value();
  return Html() << "<a href=\"" << BrokerUrl(leader) << "\">" << leader.value() << "</a>";
}

Html PartitionsOf(const TopicImage& topic, int32_t min_isr, int64_t page,
                  const PartitionNumbers& numbers, bool links_brokers) {
  Html out;
  out << OpenTable("Partitions")
      << "<thead><tr><th class=\"n\">Partition<th>State<th class=\"n\">Start offset<th "
         "class=\"n\">End offset";
  if (numbers.sizes) out << "<th class=\"n\">Size";
  out << "<th class=\"n\">Leader<th>In sync<th class=\"wide\">Replicas<th>More</tr></thead><tbody>";
  const int64_t first = (page - 1) * TopicPages::kPageSize;
  const auto size = static_cast<int64_t>(topic.partitions.size());
  for (int64_t i = first; i < std::min(first + TopicPages::kPageSize, size); ++i) {
    const PartitionState* const one = topic.FindPartition(PartitionIndex(static_cast<int32_t>(i)));
    if (one == nullptr) continue;
    const std::string number = std::to_string(i);
    out << "<tr><td class=\"n\">" << i << "<td>" << StateOf(*one, HealthOf(*one, min_isr))
        << OffsetCells(numbers, {topic.name, static_cast<int32_t>(i)}, one->leader)
        << "<td class=\"n\">" << LeaderHtml(one->leader, links_brokers) << "<td class=\"keep\">"
        << BrokerListText(one->isr) << "<td class=\"wide\">" << BrokerListText(one->replicas)
        << "<td class=\"keep\"><a href=\""
        << UrlOf({"topics", topic.name, "messages"}, {{"partition", number}})
        << "\">messages</a> <a href=\""
        << UrlOf({"metadata", "blame", "topics", topic.name, number}) << "\">history</a></tr>";
  }
  return out << "</tbody></table></div>";
}

PartitionNumbers ReadPartitionNumbers(const WebEnv& env, BrokerClients& clients,
                                      const TopicImage& topic, int64_t page) {
  clients.set_timeout_ms(BrokerCaller::kPageTimeoutMs);
  PartitionNumbers numbers;
  ReplicasByBroker leaders;
  const auto end =
      std::min(page * TopicPages::kPageSize, static_cast<int64_t>(topic.partitions.size()));
  for (int64_t i = (page - 1) * TopicPages::kPageSize; i < end; ++i) {
    const PartitionName name(topic.name, static_cast<int32_t>(i));
    const PartitionState* const state = topic.FindPartition(PartitionIndex(name.second));
    numbers.offsets[name];
    if (state != nullptr && state->leader != kNoNode)
      leaders[state->leader.value()].push_back(name);
  }
  const absl::Status read = ReadEnds(clients, &numbers.offsets).Take(&numbers.gaps);
  if (!read.ok()) numbers.gaps.push_back("offsets: " + std::string(read.message()));
  if (env.Shows(AclOperation::kDescribe, ResourceType::kCluster, kClusterName))
    numbers.sizes = ReadReplicaBytes(clients, leaders).Take(&numbers.gaps);
  return numbers;
}

}  // namespace

std::string BrokerListText(const ReplicaList& ids) {
  return ids.empty() ? "none" : absl::StrJoin(ids, ", ", absl::StreamFormatter());
}

// Those that somebody set first; what is left as it came is behind a click.
Html SettingsOf(const WebEnv& env, const std::string& topic) {
  if (!env.Shows(AclOperation::kDescribeConfigs, ResourceType::kTopic, topic)) {
    return Html() << "<h2>Configs</h2><p class=\"dim\">" << env.visitor.principal
                  << " lacks the permission describe-configs on this topic.</p>";
  }
  Html set;
  Html untouched;
  for (const TopicConfigKey& key : TopicConfigKeys()) {
    const ResolvedConfig found =
        ResolveTopicConfigKey(*env.cluster->image(), topic, env.node, env.static_broker, key);
    Html& rows = found.source == ConfigSource::kDefault ? untouched : set;
    rows << "<tr><td><a href=\""
         << UrlOf({"topics", topic, "configs"}, {{"key", std::string(key.name)}}) << "\"><code>"
         << key.name << "</code></a><td><code>" << (found.value.empty() ? "-" : found.value)
         << "</code><td>" << SetFor(found.source) << "<td class=\"wide\">" << key.documentation
         << "</tr>";
  }
  Html out;
  out << "<h2>Configs</h2>";
  const auto add_table = [&out](std::string_view name, const Html& rows) {
    out << OpenTable(name)
        << "<thead><tr><th>Name<th>Value<th>Set for<th class=\"wide\">Meaning</tr></thead><tbody>"
        << rows << "</tbody></table></div>";
  };
  if (set.empty()) {
    out << "<p>All configs have their default values.</p>";
  } else {
    add_table("Configs", set);
  }
  out << "<details><summary>Defaults</summary>";
  add_table("Defaults", untouched);
  return out << "</details>";
}

Html TroubleOf(const ClusterHealth& cluster, const Uuid& topic) {
  const auto& troubled = cluster.troubled();
  ClusterHealth::Counts counts;
  for (auto it = troubled.lower_bound({topic, PartitionIndex(0)});
       it != troubled.end() && it->first.topic_id == topic; ++it) {
    ++counts.partitions;
    counts.offline += it->second.health.offline;
    counts.under_min_isr += it->second.health.under_min_isr;
  }
  const auto say = [](std::string_view tone, int64_t count, std::string_view what) {
    return Html() << "<span class=\"" << tone << "\">" << Counted(count, "partition") << " " << what
                  << "</span>";
  };
  if (counts.offline > 0) return say("bad", counts.offline, "offline");
  if (const int64_t count = counts.under_min_isr; count > 0)
    return say("bad", count, count == 1 ? "rejects acks=all" : "reject acks=all");
  return counts.partitions == 0 ? Html() : say("soon", counts.partitions, "under-replicated");
}

absl::Status NoSuchTopic(const std::string& name) {
  return absl::NotFoundError(absl::StrFormat("There is no topic '%s'.", name));
}

Html TopicTabs(const std::string& topic, std::string_view here) {
  return Html() << "<nav class=\"tabs\" aria-label=\"Topic\">"
                << TabLink(UrlOf({"topics", topic}), "Partitions", here == "partitions")
                << TabLink(UrlOf({"topics", topic, "messages"}), "Messages", here == "messages")
                << TabLink(UrlOf({"topics", topic, "produce"}), "Produce", here == "produce")
                << TabLink(UrlOf({"topics", topic, "configs"}), "Configs", here == "configs")
                << TabLink(UrlOf({"acls"}, {{"topic", topic}}), "Access", here == "acls")
                << TabLink(UrlOf({"metadata", "blame", "topics", topic}), "History",
                           here == "history")
                << "</nav>";
}

void TopicPages::List(const WebRequest& request, HttpServer::Reply reply) {
  pb::ReadFlow wanted;
  wanted.set_topics(true);
  wanted.set_groups(true);
  wanted.set_without_lag(true);
  env_->flow->Read(
      env_->visitor, wanted, request,
      guard_.Wrap([this, request, reply = std::move(reply)](const SeenFlow& flow) mutable {
        reply(ComposeList(request, flow));
      }));
}

HttpResponse TopicPages::ComposeList(const WebRequest& request, const SeenFlow& flow) const {
  const std::string filter = request.Word("filter");
  const std::string trouble = request.Word("trouble");
  const std::string sort = request.Word("sort");
  const int64_t page = request.PageNumber();
  std::vector<TopicRow> rows;
  int64_t shown = 0;  // without the filter
  for (const auto& [name, id] : env_->cluster->image()->topic_ids()) {
    if (!env_->Shows(AclOperation::kDescribe, ResourceType::kTopic, name)) continue;
    ++shown;
    if (name.find(filter) == std::string::npos) continue;
    if (!trouble.empty() && TroubleOf(*env_->cluster, id).empty()) continue;
    rows.push_back({id, FlowOf(flow, id)});
  }
  if (!sort.empty()) {
    std::ranges::stable_sort(rows, {},
                             [&sort](const TopicRow& row) { return -WeightOf(row, sort); });
  }
  const auto count = static_cast<int64_t>(rows.size());
  const auto url = [&](const std::string& by, const std::string& number) {
    return UrlOf({"topics"},
                 {{"filter", filter}, {"trouble", trouble}, {"sort", by}, {"page", number}});
  };
  WebPage out;
  out.title = "Topics";
  out.section = "topics";
  out.follows = true;
  out.body << "<div class=\"title\"><h1>Topics</h1><a class=\"button\" "
              "href=\"/create-topic\">Create a topic</a></div>"
           << FilterForm(filter, Checkbox("Only unhealthy", "trouble", !trouble.empty()))
           << GapsHtml(env_->BrokerGaps("rates and sizes", flow.missing)) << "<p class=\"dim\">"
           << Grouped(count) << std::string_view(count == 1 ? " topic" : " topics");
  if (!filter.empty() || !trouble.empty()) out.body << " of " << Grouped(shown);
  if (env_->visitor != Visitor()) out.body << " that " << env_->visitor.principal << " may see";
  out.body << "</p>";
  const int64_t first = (page - 1) * kPageSize;
  if (first < count) {
    const auto heading = [&](const std::string& by, std::string_view title) {
      if (by == sort) return Html() << title;
      return Html() << "<a href=\"" << url(by, "") << "\">" << title << "</a>";
    };
    out.body
        << OpenTable("Topics") << "<thead><tr><th>" << heading("", "Name")
        << "<th>State<th class=\"n\">" << heading("writes", "Writes/s") << "<th class=\"n\">"
        << heading("records", "Records") << "<th class=\"n wide\">" << heading("size", "Size")
        << "<th class=\"n wide\">Partitions &times; replicas<th class=\"wide\">Consumer groups</tr>"
           "</thead><tbody>";
    const Readers readers = ReadersIn(*env_, flow);
    for (int64_t i = first; i < std::min(first + kPageSize, count); ++i) {
      AddTopicRow(*env_->cluster, rows[static_cast<size_t>(i)], readers, &out.body);
    }
    out.body << "</tbody></table></div>";
  }
  out.body << Pager(page, kPageSize, count,
                    [&](int64_t number) { return url(sort, std::to_string(number)); });
  return Framed(out);
}

void TopicPages::Topic(const WebRequest& request, HttpServer::Reply reply) {
  const TopicImage* const topic = env_->cluster->image()->FindTopicByName(request.part(1));
  if (topic == nullptr) return reply(Refused("topics", NoSuchTopic(request.part(1))));
  pb::ReadFlow wanted;
  wanted.set_topics(true);
  wanted.set_groups(true);
  wanted.set_without_lag(true);
  wanted.set_of_topic(topic->id.ToBytes());
  // Both are read at once, because each may have to wait for the same broker.
  struct Parts {
    std::optional<SeenFlow> flow;
    std::optional<PartitionNumbers> numbers;
    std::optional<WhyFindings> findings;
    HttpServer::Reply reply;
  };
  const auto parts = std::make_shared<Parts>(Parts{{}, {}, {}, std::move(reply)});
  const auto maybe_reply = [this, request, parts] {
    if (parts->flow && parts->numbers && parts->findings)
      parts->reply(ComposeTopic(request, *parts->flow, *parts->numbers, *parts->findings));
  };
  env_->overview->ReadFindings(
      [name = topic->name](const WhyFinding& one) {
        return std::ranges::count(one.scope.AllTopics(), name) > 0;
      },
      guard_.Wrap([parts, maybe_reply](WhyFindings findings) {
        parts->findings = std::move(findings);
        maybe_reply();
      }));
  env_->brokers->Run(
      [env = env_, topic = *topic, page = request.PageNumber()](BrokerClients& clients) {
        return ReadPartitionNumbers(*env, clients, topic, page);
      },
      guard_.Wrap([parts, maybe_reply](const absl::StatusOr<PartitionNumbers>& numbers) {
        parts->numbers = numbers.value_or(
            PartitionNumbers{{}, {}, {"offsets: " + std::string(numbers.status().message())}});
        maybe_reply();
      }));
  env_->flow->Read(env_->visitor, wanted, request,
                   guard_.Wrap([parts, maybe_reply](const SeenFlow& flow) {
                     parts->flow = flow;
                     maybe_reply();
                   }));
}

HttpResponse TopicPages::ComposeTopic(const WebRequest& request, const SeenFlow& flow,
                                      const PartitionNumbers& numbers,
                                      const WhyFindings& findings) const {
  const std::string& name = request.part(1);
  const TopicImage* const topic = env_->cluster->image()->FindTopicByName(name);
  if (topic == nullptr) return Refused("topics", NoSuchTopic(name));
  const int64_t page = request.PageNumber();
  const int32_t min_isr = MinInsyncReplicas(*env_->cluster->image(), name, env_->static_broker);
  WebPage out;
  out.title = name;
  out.section = "topics";
  out.follows = true;
  out.body << "<h1>" << name << "</h1>" << TopicTabs(name, "partitions");
  if (const Html trouble = TroubleOf(*env_->cluster, topic->id); !trouble.empty())
    out.body << "<p class=\"card next\">" << trouble << "</p>";
  out.body << ListOf(findings, env_->loop->clock().WallNow(), topic);
  Gaps gaps = env_->BrokerGaps("rates and sizes", flow.missing);
  AddGaps(numbers.gaps, &gaps);
  out.body << NumbersOf(FlowOf(flow, topic->id)) << GapsHtml(gaps)
           << "<p class=\"said\">Consumer groups: " << ReadersOf(ReadersIn(*env_, flow), name, 20)
           << "</p><h2>" << Counted(static_cast<int64_t>(topic->partitions.size()), "partition")
           << "</h2>" << PartitionsOf(*topic, min_isr, page, numbers, env_->ShowsCluster())
           << Pager(page, kPageSize, static_cast<int64_t>(topic->partitions.size()),
                    [&name](int64_t number) {
                      return UrlOf({"topics", name}, {{"page", std::to_string(number)}});
                    })
           << ChartsOf(flow, {{{"Records a second",
                                "records/s",
                                {{"written", kRecordsIn}, {"read", kRecordsOut}}}},
                              UrlOf({"topics", name}),
                              env_->ShowsCluster(),
                              {topic}})
           << SettingsOf(*env_, name) << "<p class=\"dim\">Topic ID <code>" << topic->id.ToString()
           << "</code></p>";
  return Framed(out);
}

}  // namespace quorate
