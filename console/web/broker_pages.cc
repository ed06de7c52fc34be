#include "console/web/broker_pages.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "admin/configs.h"
#include "admin/log_dirs.h"
#include "admin/suggestion.h"
#include "base/event_loop.h"
#include "base/printable.h"
#include "console/cluster_health.h"
#include "console/flow/flow_book.h"
#include "console/node_reader.h"
#include "console/web/action_form.h"
#include "console/web/broker_table.h"
#include "console/web/charts.h"
#include "console/web/condition_reader.h"
#include "console/web/frame.h"
#include "console/web/overview_page.h"
#include "diagnosis/finding/wording.h"
#include "metadata/config/topic_config.h"
#include "metadata/drains.h"

namespace quorate {
namespace {

constexpr int64_t kBrokerTopicRows = 100;  // on a page

// What only the broker itself can report.
struct BrokerDetails {
  std::vector<DiskLoad> disks;
  std::vector<std::string> failed_directories;
  std::vector<DescribedConfig> configs;
  Gaps gaps;
};

// What the page of one broker is made of.
struct BrokerParts {
  NodeReadings readings;
  WhyFindings findings;
  SeenFlow flow;
  BrokerDetails details;
  HttpServer::Reply reply;
  int owed = 4;  // They are read side by side, because each may have to wait.
};

absl::Status NoSuchBroker(const std::string& id) {
  return absl::NotFoundError(absl::StrFormat("There is no broker '%s'.", id));
}

NodeId ActiveControllerIn(const NodeReadings& readings) {
  return readings.quorum ? readings.quorum->leader : kNoNode;
}

BrokerDetails ReadBrokerDetails(BrokerClients& clients, int32_t id) {
  BrokerDetails details;
  if (!clients.brokers().contains(id)) {
    details.gaps.push_back(
        absl::StrFormat("log directories and configs of broker %d: it is down", id));
    return details;
  }
  clients.set_timeout_ms(BrokerCaller::kPageTimeoutMs);
  const auto take = [&](std::string_view what, auto result, auto* into) {
    if (result.ok()) {
      *into = *std::move(result);
    } else {
      details.gaps.push_back(
          absl::StrFormat("%s of broker %d: %s", std::string(what), id, result.status().message()));
    }
  };
  take("log directories", DiskLoadsAt(clients.At(id), &details.failed_directories), &details.disks);
  take("configs", DescribeConfigs(clients.At(id), kBrokerResource, std::to_string(id)),
       &details.configs);
  return details;
}

Html BrokerTiles(const MetadataImage& image, const BrokerImage& broker, NodeId controller) {
  const ReplicaCounts counts = CountReplicas(image)[broker.id];
  Html out;
  out << "<dl class=\"numbers\"><div><dt>State</dt><dd>" << BrokerStateHtml(broker, controller);
  if (broker.id == controller) out << "<small>active controller</small>";
  if (IsDrained(image, broker.id)) out << "<small>drained: it gets no new replicas</small>";
  out << "</dd></div><div><dt>Leaders</dt><dd>" << Grouped(counts.leaders)
      << "<small>preferred leader of " << Grouped(counts.preferred)
      << "</small></dd></div><div class=\""
      << std::string_view(counts.out_of_sync > 0 ? "soon" : "") << "\"><dt>Replicas</dt><dd>"
      << Grouped(counts.replicas) << "<small>" << Grouped(counts.out_of_sync)
      << " out of sync</small></dd></div>";
  if (!broker.rack.empty()) out << "<div><dt>Rack</dt><dd>" << broker.rack << "</dd></div>";
  return out << "</dl>";
}

Html BrokerCharts(SeenFlow flow, NodeId id) {
  flow.curves = flow.curves_by_broker[id.value()];
  flow.missing_samples = {};  // Those of other brokers leave no gap here.
  return ChartsOf(
      flow, {{{"Records a second", "records/s", {{"written", kRecordsIn}, {"read", kRecordsOut}}},
              {"Bytes a second", "bytes/s", {{"written", kBytesIn}, {"read", kBytesOut}}, true}},
             BrokerUrl(id),
             true});
}

Html LogDirectoryTable(const BrokerDetails& details) {
  Html out;
  if (details.disks.empty() && details.failed_directories.empty()) return out;
  out << "<h2>Log directories</h2>" << OpenTable("Log directories")
      << "<thead><tr><th>Path<th>State<th class=\"n wide\">Replicas<th class=\"n wide\">Their size"
         "<th class=\"n\">Free space</tr></thead><tbody>";
  for (const std::string& path : details.failed_directories) {
    out << "<tr><td class=\"name\"><code>" << path
        << "</code><td><span class=\"bad\">offline</span><td class=\"n wide\">?"
           "<td class=\"n wide\">?<td class=\"n\">?</tr>";
  }
  for (const DiskLoad& disk : details.disks) {
    int64_t bytes = 0;
    for (const DiskLoad::Replica& replica : disk.replicas) bytes += replica.bytes;
    out << "<tr><td class=\"name\"><code>" << disk.path << "</code><td>"
        << std::string_view(disk.cordoned ? "cordoned" : "online") << "<td class=\"n wide\">"
        << Grouped(std::ssize(disk.replicas)) << "<td class=\"n wide\">" << SizeText(bytes)
        << "<td class=\"n\">" << SizeText(disk.total_bytes - disk.used_bytes) << " of "
        << SizeText(disk.total_bytes) << "</tr>";
  }
  return out << "</tbody></table></div>";
}

Html BrokerTopicTable(const WebEnv& env, NodeId id, const BrokerDetails& details, int64_t page) {
  const MetadataImage& image = *env.cluster->image();
  std::vector<std::pair<const TopicImage*, ReplicaCounts>> rows;
  for (const auto& [name, topic_id] : image.topic_ids()) {
    const TopicImage* const topic = image.FindTopic(topic_id);
    ReplicaCounts counts;
    for (const auto& [index, partition] : topic->partitions) counts.Add(partition, id);
    if (counts.replicas > 0 && env.Shows(AclOperation::kDescribe, ResourceType::kTopic, name))
      rows.emplace_back(topic, counts);
  }
  std::ranges::stable_partition(rows, [](const auto& row) { return row.second.out_of_sync > 0; });
  std::map<std::string, int64_t> bytes;
  for (const DiskLoad& disk : details.disks) {
    for (const DiskLoad::Replica& replica : disk.replicas) bytes[replica.topic] += replica.bytes;
  }
  const int64_t count = std::ssize(rows);
  Html out;
  out << "<h2>Replicas of " << Counted(count, "topic") << "</h2>";
  if (count == 0) return out;
  out << OpenTable("Topics")
      << "<thead><tr><th>Topic<th class=\"n\">Leaders<th class=\"n\">Replicas<th class=\"n\">Out "
         "of sync<th class=\"n wide\">Size</tr></thead><tbody>";
  const int64_t first = std::min(page - 1, count) * kBrokerTopicRows;
  for (int64_t i = first; i < std::min(first + kBrokerTopicRows, count); ++i) {
    const auto& [topic, counts] = rows[static_cast<size_t>(i)];
    const auto size = bytes.find(topic->name);
    out << "<tr><td class=\"name\"><a href=\"" << UrlOf({"topics", topic->name}) << "\">"
        << topic->name << "</a><td class=\"n\">" << Grouped(counts.leaders) << "<td class=\"n\">"
        << Grouped(counts.replicas) << "<td class=\"n"
        << std::string_view(counts.out_of_sync > 0 ? " soon" : "") << "\">"
        << Grouped(counts.out_of_sync) << "<td class=\"n wide\">"
        << (size == bytes.end() ? "?" : SizeText(size->second)) << "</tr>";
  }
  return out << "</tbody></table></div>"
             << Pager(page, kBrokerTopicRows, count, [id](int64_t number) {
                  return BrokerUrl(id) + "?page=" + std::to_string(number);
                });
}

Html ListenerTable(const BrokerImage& broker) {
  Html out;
  out << "<h2>Listeners</h2>" << OpenTable("Listeners")
      << "<thead><tr><th>Name<th>Advertised address<th>Security protocol</tr></thead><tbody>";
  const auto add = [&out](const Html& name, const BrokerListener& listener) {
    out << "<tr><td>" << name << "<td><code>" << Endpoint{listener.host, listener.port}.ToString()
        << "</code><td>" << listener.security_protocol << "</tr>";
  };
  for (const BrokerListener& listener : broker.listeners) add(Html() << listener.name, listener);
  add(Html() << "<span class=\"dim\">for replication</span>", broker.replication_listener);
  return out << "</tbody></table></div>";
}

Html BrokerConfigTable(const std::vector<DescribedConfig>& configs) {
  Html rows;
  for (const DescribedConfig& config : configs) {
    const auto source = static_cast<ConfigSource>(config.config_source);
    if (source == ConfigSource::kDefault) continue;
    rows << "<tr><td class=\"name\"><code>" << config.name << "</code><td class=\"name\">";
    if (config.is_sensitive) {
      rows << "<span class=\"dim\">hidden</span>";
    } else {
      rows << "<code>" << config.value.value_or("") << "</code>";
    }
    rows << "<td>" << SetFor(source) << "</tr>";
  }
  if (rows.empty()) return rows;
  return Html() << "<h2>Configs that are set</h2>" << OpenTable("Configs")
                << "<thead><tr><th>Name<th>Value<th>Set for</tr></thead><tbody>" << rows
                << "</tbody></table></div>";
}

HttpResponse ComposeBroker(const WebEnv& env, NodeId id, int64_t page_number,
                           const BrokerParts& parts) {
  const MetadataImage& image = *env.cluster->image();
  const std::string number = std::to_string(id.value());
  const BrokerImage* const broker = image.FindBroker(id);
  if (broker == nullptr) return Refused("brokers", NoSuchBroker(number));
  WebPage page{"Broker " + number, "brokers", {}, /*follows=*/true};
  page.body << "<h1>" << page.title << "</h1><nav class=\"tabs\" aria-label=\"Broker\">"
            << TabLink(BrokerUrl(id), "Status", true)
            << TabLink(UrlOf({"metadata", "blame", "brokers", number}), "History", false)
            << "</nav>" << BrokerTiles(image, *broker, ActiveControllerIn(parts.readings))
            << ListOf(parts.findings, env.loop->clock().WallNow()) << GapsHtml(parts.details.gaps)
            << BrokerCharts(parts.flow, id) << LogDirectoryTable(parts.details)
            << BrokerTopicTable(env, id, parts.details, page_number) << ListenerTable(*broker)
            << BrokerConfigTable(parts.details.configs)
            << "<h2>Check whether it is safe to restart</h2>"
            << CommandHtml(env, Suggestion("upgrade check {n}", id.value()).text());
  return Framed(page);
}

}  // namespace

void BrokerPages::AddTo(Router* router) {
  const auto answer = [this](const HttpMessage& message, HttpServer::Reply reply) {
    const WebRequest request(message.target);
    if (request.path().size() == 1) return ShowList(std::move(reply));
    if (request.path().size() > 2)
      return reply(Refused("brokers", absl::NotFoundError("A broker has no such page.")));
    int32_t id = 0;
    if (!absl::SimpleAtoi(request.part(1), &id) ||
        env_->cluster->image()->FindBroker(NodeId(id)) == nullptr)
      return reply(Refused("brokers", NoSuchBroker(request.part(1))));
    ShowBroker(NodeId(id), request, std::move(reply));
  };
  router->Add("/brokers", answer);
  router->Add("/brokers/", answer);
}

void BrokerPages::ShowList(HttpServer::Reply reply) {
  auto show = [this, reply = std::move(reply)](NodeId controller,
                                               const CheckResults& condition) mutable {
    const MetadataImage& image = *env_->cluster->image();
    const ReplicasPerBroker counts = CountReplicas(image);
    WebPage page{"Brokers", "brokers", {}, /*follows=*/true};
    page.body << "<h1>Brokers</h1>" << BrokerTable(image, controller, condition, &counts);
    reply(Framed(page));
  };
  env_->condition->Read(guard_.Wrap([this, show = std::move(show)](
                                        const ConditionReader::Results& condition) mutable {
    env_->reader->Read(
        {}, guard_.Wrap([condition, show = std::move(show)](const NodeReadings& readings) mutable {
          show(ActiveControllerIn(readings), *condition);
        }));
  }));
}

void BrokerPages::ShowBroker(NodeId id, const WebRequest& request, HttpServer::Reply reply) {
  const auto parts = std::make_shared<BrokerParts>();
  parts->reply = std::move(reply);
  const auto count = [this, id, parts, page = request.PageNumber()] {
    if (--parts->owed == 0) parts->reply(ComposeBroker(*env_, id, page, *parts));
  };
  const auto into = [this, &count](auto* part) {
    return guard_.Wrap([part, count](const auto& value) {
      *part = value;
      count();
    });
  };
  env_->reader->Read({}, into(&parts->readings));
  env_->overview->ReadFindings(
      [id](const WhyFinding& one) { return one.scope.brokers.contains(id.value()); },
      into(&parts->findings));
  pb::ReadFlow totals;
  totals.set_of_brokers(true);
  env_->flow->Read(env_->visitor, totals, request, into(&parts->flow));
  env_->brokers->Run(
      [id](BrokerClients& clients) -> absl::StatusOr<BrokerDetails> {
        return ReadBrokerDetails(clients, id.value());
      },
      guard_.Wrap([parts, count](const absl::StatusOr<BrokerDetails>& details) {
        if (details.ok()) {
          parts->details = *details;
        } else {
          parts->details.gaps.emplace_back(details.status().message());
        }
        count();
      }));
}

}  // namespace quorate
