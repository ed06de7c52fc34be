#include "console/web/overview_page.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/time/time.h"
#include "base/event_loop.h"
#include "base/status_macros.h"
#include "console/cluster_health.h"
#include "console/flow/flow_book.h"
#include "console/node_reader.h"
#include "console/web/broker_table.h"
#include "console/web/charts.h"
#include "console/web/flow_reader.h"
#include "console/web/frame.h"
#include "console/web/group_pages.h"
#include "console/web/past_reader.h"
#include "diagnosis/copies/running_controllers.h"
#include "diagnosis/disk_findings.h"
#include "diagnosis/finding/links.h"
#include "diagnosis/finding/severity.h"
#include "diagnosis/for_people.h"

namespace quorate {
namespace {

constexpr size_t kMostNamed = 5;  // groups

// True if no partition needs a closer look. It takes time only with the number of brokers.
bool IsWell(const ClusterHealth& cluster) {
  const auto& brokers = cluster.image()->brokers();
  return cluster.troubled().empty() && cluster.all().moving == 0 &&
         std::all_of(brokers.begin(), brokers.end(), [](const auto& entry) {
           return entry.second.IsActive() && entry.second.failed_directories.empty();
         });
}

// The class that colours a tile.
std::string_view ToneOf(bool is_critical, bool is_degraded) {
  return is_critical ? "bad" : is_degraded ? "soon" : "";
}

// One number with its name and what else is to say.
void AddNumber(Html* out, std::string_view name, const std::string& number, const Html& more,
               std::string_view tone = "") {
  *out << "<div class=\"" << tone << "\"><dt>" << name << "</dt><dd>" << number << "<small>" << more
       << "</small></dd></div>";
}

Html Plain(std::string_view text) { return Html() << text; }

std::string NodesText(const std::vector<NodeId>& ids) {
  return "node " + absl::StrJoin(ids, ", ", absl::StreamFormatter());
}

// Each by the worst that is wrong with it, as findings count them.
Html PartitionTroubles(const ClusterHealth& cluster) {
  Html out;
  if (cluster.troubled().empty()) return out << "all replicas in sync";
  ClusterHealth::Counts all;
  for (const auto& [id, trouble] : cluster.troubled()) {
    ++(trouble.health.offline         ? all.offline
       : trouble.health.under_min_isr ? all.under_min_isr
                                      : all.under_replicated);
  }
  const auto add = [&out](int64_t count, std::string_view what) {
    if (count == 0) return;
    if (!out.empty()) out << ", ";
    out << Grouped(count) << " " << what;
  };
  add(all.offline, "offline");
  add(all.under_min_isr, "reject acks=all");
  add(all.under_replicated, "under-replicated");
  return out;
}

Html ClusterNumbers(const ClusterHealth& cluster, const NodeReadings& readings,
                    const std::optional<QuorumView>& controllers) {
  const MetadataImage& image = *cluster.image();
  const auto up = std::count_if(image.brokers().begin(), image.brokers().end(),
                                [](const auto& entry) { return entry.second.IsActive(); });
  // Only an active controller records that a broker or a replica has failed.
  const bool is_stale = readings.quorum.has_value() && readings.quorum->leader == kNoNode;
  constexpr std::string_view kStale = "state unknown without a controller";
  Html out;
  out << "<dl class=\"numbers\">";
  AddNumber(
      &out, "Brokers",
      (is_stale ? "" : absl::StrFormat("%d of ", up)) + std::to_string(image.brokers().size()),
      Plain(is_stale ? kStale : "serve clients"),
      ToneOf(up == 0, is_stale || std::cmp_less(up, image.brokers().size())));
  if (readings.quorum.has_value()) {
    const QuorumReading& quorum = *readings.quorum;
    AddNumber(&out, "Active controller",
              quorum.leader == kNoNode ? "none" : absl::StrFormat("node %d", quorum.leader.value()),
              Plain(absl::StrFormat("term %d", quorum.term.value())), ToneOf(is_stale, false));
  }
  if (controllers.has_value()) {
    size_t voters = 0;
    std::vector<NodeId> behind;
    for (const QuorumReplicaView& one : controllers->replicas) {
      const int64_t age = one.last_caught_up_age_ms;
      voters += one.voter;
      if (one.voter && (age < 0 || age > kVoterSilentMs)) behind.emplace_back(one.node_id);
    }
    AddNumber(
        &out, "Controllers", absl::StrFormat("%d of %d", voters - behind.size(), voters),
        Plain(behind.empty() ? "have all metadata" : "missing or behind: " + NodesText(behind)),
        ToneOf(2 * behind.size() >= voters, !behind.empty()));
  }
  AddNumber(&out, "Topics", Grouped(static_cast<int64_t>(image.topics().size())),
            Html() << "<a href=\"/topics\">all topics</a>");
  AddNumber(&out, "Partitions", Grouped(image.partition_count()),
            is_stale ? Plain(kStale) : PartitionTroubles(cluster),
            ToneOf(cluster.all().offline + cluster.all().under_min_isr > 0,
                   is_stale || !cluster.troubled().empty()));
  AddNumber(&out, "Metadata records", Grouped(image.index().value()),
            Html() << "<a href=\"/metadata\">what changed last</a>");
  return out << "</dl>";
}

// Times in a sentence are written as all others on the page.
Html WithTimes(std::string_view text) {
  constexpr std::string_view kExample = "2026-12-19T03:14:07.120Z";
  Html out;
  for (size_t end = text.find('Z'); end != std::string_view::npos; end = text.find('Z', end)) {
    if (++end < kExample.size()) continue;
    const size_t begin = end - kExample.size();
    const std::string word(text.substr(begin, kExample.size()));
    absl::Time time;
    if (!absl::ParseTime(absl::RFC3339_full, word, &time, nullptr)) continue;
    out << text.substr(0, begin) << TimeElement(absl::ToUnixMillis(time));
    text.remove_prefix(std::exchange(end, 0));
  }
  return out << text;
}

// The page that shows the same as a command.
Html LinkFor(const std::vector<std::string>& words) {
  Html out;
  const std::string command =
      words.size() < 4 || words[3].starts_with('-') ? "" : words[1] + " " + words[2];
  const auto link = [&out](const std::string& url, std::string_view title) {
    out << " &middot; <a href=\"" << url << "\">" << title << "</a>";
  };
  if (command == "metadata undo")
    link(UrlOf({"metadata", "undo"}, {{"record", words[3]}}), "what that would do");
  if (command == "why topic") link(UrlOf({"topics", words[3]}), "the topic");
  if (command == "why group") link(GroupUrl(words[3]), "the group");
  if (command == "why client") link(UrlOf({"clients"}, {{"filter", words[3]}}), "the client");
  return out;
}

Html AdviceOf(const WhyFinding& finding) {
  Html out;
  for (const AdvicePart& part : AdviceParts(finding)) {
    if (out.empty()) out << "<p>&rarr; ";
    part.arguments.empty() ? out << part.text
                           : out << "<code>" << part.text << "</code>" << LinkFor(part.arguments);
  }
  return out.empty() ? out : out << "</p>";
}

void AddCard(const FindingEntry& entry, WallMillis now, Html* out) {
  const WhyFinding& finding = *entry.finding;
  if (entry.weight == FindingWeight::kNow) {
    *out << "<div class=\"card now\"><p><span class=\"tag bad\">";
  } else if (entry.weight == FindingWeight::kNext) {
    *out << "<div class=\"card next\"><p><span class=\"tag soon\">";
  } else {
    *out << "<div class=\"card\"><p><span class=\"tag dim\">";
  }
  *out << SeverityOf(entry) << "</span> ";
  *out << WhatText(finding) << "</p>";
  const std::string because = BecauseText(finding);
  const bool shows_since = finding.since != 0 && !finding.evidence.contains("first_time_ms");
  if (shows_since || !because.empty()) {
    *out << "<p class=\"dim\">";
    if (shows_since) {
      *out << "since " << TimeElement(finding.since) << ", "
           << SpanText(std::max<WallMillis>(now - finding.since, 0));
      if (!because.empty()) *out << ": ";
    }
    *out << WithTimes(because) << "</p>";
  }
  *out << AdviceOf(finding);
  for (const WhyFinding* const alike : entry.alike)
    *out << "<p>Also: " << WhatText(*alike) << "</p>";
  if (entry.more > 0) *out << "<p>And " << entry.more << " more like it.</p>";
  for (const FindingEntry& effect : entry.effects) AddCard(effect, now, out);
  *out << "</div>";
}

Html FurthestBehind(const WebEnv& env, const SeenFlow& flow) {
  std::vector<const pb::Flow::Group*> groups;
  for (const auto& [id, group] : flow.groups) {
    const bool shows = env.Shows(AclOperation::kDescribe, ResourceType::kGroup, id);
    if (shows && group.lag() > 0) groups.push_back(&group);
  }
  if (groups.empty()) return {};
  std::ranges::stable_sort(groups, std::greater(), &pb::Flow::Group::lag);
  groups.resize(std::min(groups.size(), kMostNamed));
  Html out;
  out << "<h2>Groups with the most lag <a href=\"/groups\">all groups</a></h2>"
      << OpenTable("Groups")
      << "<thead><tr><th>Group<th class=\"n\">Lag<th>Trend</tr></thead><tbody>";
  for (const pb::Flow::Group* const group : groups) {
    out << "<tr><td class=\"name\"><a href=\"" << GroupUrl(group->id()) << "\">" << group->id()
        << "</a><td class=\"n\">" << LagText(*group) << "<td>" << OutlookHtml(*group) << "</tr>";
  }
  return out << "</tbody></table></div>";
}

Html FlowCharts(const WebEnv& env, const SeenFlow& flow) {
  Html out = ChartsOf(
      flow, {{{"Records a second", "records/s", {{"written", kRecordsIn}, {"read", kRecordsOut}}},
              {"Bytes a second", "bytes/s", {{"written", kBytesIn}, {"read", kBytesOut}}, true},
              {"Lag of all groups", "records", {{"lag", kLag}}}},
             "/",
             true,
             {},
             {},
             /*folds_events=*/false});
  for (const std::string& missing : flow.missing) {
    out << "<p class=\"dim\">Missing: the rates of " << missing << "</p>";
  }
  return out << FurthestBehind(env, flow);
}

// Findings about partitions then name only those of `topic`. One that explains another finding
// keeps the other partitions too, because they may be the cause. REQUIRES: LinkCauses.
void FocusOn(const TopicImage& topic, WhyFindings* findings) {
  for (size_t i = 0; i < findings->size(); ++i) {
    WhyFinding& finding = (*findings)[i];
    if (!finding.evidence.contains("total")) continue;
    std::vector<PartitionName>& partitions = finding.scope.partitions;
    const auto others = std::ranges::stable_partition(
        partitions, [&topic](const PartitionName& one) { return one.first == topic.name; });
    const auto is_effect = [i](const WhyFinding& one) { return one.caused_by == i; };
    if (others.begin() == partitions.begin() || std::ranges::any_of(*findings, is_effect)) continue;
    partitions.erase(others.begin(), others.end());
    finding.evidence["total"] = topic.partitions.size();
  }
}

}  // namespace

Html ListOf(WhyFindings findings, WallMillis now, const TopicImage* topic) {
  AddFindings(TakeUnproven(&findings), &findings);
  LinkCauses(&findings);
  if (topic != nullptr) FocusOn(*topic, &findings);
  Html out;
  for (const FindingEntry& entry : EntriesOf(findings)) AddCard(entry, now, &out);
  return out;
}

void OverviewPage::ReadFindings(std::function<bool(const WhyFinding&)> wanted,
                                absl::AnyInvocable<void(WhyFindings)> done) {
  if (!env_->ShowsCluster()) return done({});
  struct Reading {
    ConditionReader::Results nodes;
    ConditionReader::Results groups;
    absl::AnyInvocable<void(WhyFindings)> done;
    int owed = 3;
  };
  const auto reading = std::make_shared<Reading>();
  reading->done = std::move(done);
  const auto count = [this, reading, wanted = std::move(wanted)] {
    if (--reading->owed == 0)
      reading->done(SelectWithCauses(
          AllFindings(known_->findings, *reading->nodes, *reading->groups), wanted));
  };
  for (const auto& [reader, results] :
       {std::pair(env_->condition, &reading->nodes), {env_->group_condition, &reading->groups}}) {
    reader->Read(guard_.Wrap([results = results, count](const ConditionReader::Results& value) {
      *results = value;
      count();
    }));
  }
  FindOut(guard_.Wrap(count));
}

void OverviewPage::AddTo(Router* router) {
  router->Add("/", [this](const HttpMessage& request, HttpServer::Reply reply) {
    const std::string path = request.target.substr(0, request.target.find('?'));
    if (path != "/") {
      return reply(Refused("", absl::NotFoundError("There is no page " + path)));
    }
    Answer(WebRequest(request.target), std::move(reply));
  });
}

void OverviewPage::Answer(const WebRequest& request, HttpServer::Reply reply) {
  const auto parts = std::make_shared<Parts>();
  parts->reply = std::move(reply);
  pb::ReadFlow wanted;
  wanted.set_groups(true);
  wanted.set_of_brokers(true);
  const auto count = [this, parts] {
    if (--parts->owed == 0) parts->reply(Compose(*parts));
  };
  const auto into = [this, &count](auto* part) {
    return guard_.Wrap([part, count](const auto& value) {
      *part = value;
      count();
    });
  };
  const auto on_flow = [this, parts, on_groups = into(&parts->groups)](const SeenFlow& flow) {
    parts->flow = flow;
    std::vector<std::string> suspects;
    for (const auto& [name, group] : flow.groups) {
      if (!group.has_lost_nothing()) suspects.push_back(name);
    }
    if (std::exchange(suspects_, suspects) != suspects) env_->group_condition->Expire();
    env_->group_condition->Read(on_groups);
  };
  env_->flow->Read(env_->visitor, wanted, request, guard_.Wrap(on_flow));
  env_->condition->Read(into(&parts->nodes));
  env_->reader->Read({}, into(&parts->readings));
  FindOut(guard_.Wrap(count));
}

void OverviewPage::FindOut(absl::AnyInvocable<void()> done) {
  const ImagePtr image = env_->cluster->image();
  if (known_ && known_->index == image->index()) return done();
  if (IsWell(*env_->cluster)) {
    Troubles none;
    none.index = image->index();
    none.image = *image;
    none.partition_count = image->partition_count();
    known_ = Known{image->index(), MetadataFindings(none), ""};
    return done();
  }
  env_->past->Ask<Troubles>(
      [image](MetadataPast& past) -> absl::StatusOr<Troubles> {
        Troubles found = TroublesIn(*image);
        Q_RETURN_IF_ERROR(FindBeginnings(&past, *image, &found));
        return found;
      },
      guard_.Wrap([this, image, done = std::move(done)](absl::StatusOr<Troubles> found) mutable {
        known_ = Known{image->index(), MetadataFindings(found.ok() ? *found : TroublesIn(*image)),
                       std::string(found.status().message())};
        done();
      }));
}

HttpResponse OverviewPage::Compose(const Parts& parts) const {
  const NodeReadings& readings = parts.readings;
  WhyFindings findings = AllFindings(known_->findings, *parts.nodes, *parts.groups);
  Gaps missing;
  AddGaps(parts.nodes->missing, &missing);
  AddGaps(parts.groups->missing, &missing);
  const bool asked = readings.quorum.has_value();
  if (asked && readings.quorum->leader == kNoNode) {
    WhyFindings leaderless = WhyNoControllerAmong(parts.nodes->controllers, "");
    for (WhyFinding& one : leaderless) {
      if (one.problem == Problem::kNoController && one.because == Because::kUsual)
        one.because = Because::kNoneKnown;
    }
    findings.insert(findings.begin(), leaderless.begin(), leaderless.end());
  } else {
    CompareSilentVoters(parts.nodes->controllers, &findings);
  }
  const WhyFindings undecided = TakeUnproven(&findings);
  AddFindings(undecided, &findings);
  std::stable_sort(findings.begin(), findings.end(),
                   [](const WhyFinding& a, const WhyFinding& b) { return a.weight < b.weight; });
  WebPage page;
  page.section = "overview";
  const bool is_well = findings.empty() || findings.front().weight == WhyFinding::Weight::kWas;
  const bool is_certain = missing.empty() && undecided.empty() && parts.groups->hidden_groups == 0;
  page.title = !is_well     ? "What is wrong"
               : is_certain ? "Nothing is wrong"
                            : "No problem was found";
  page.follows = true;
  page.body << "<h1>" << page.title << "</h1>"
            << ClusterNumbers(*env_->cluster, readings, parts.nodes->quorum);
  const size_t forbidden = parts.groups->hidden_groups;
  if (findings.empty() && missing.empty() && parts.flow.missing.empty() && forbidden == 0) {
    page.body << "<p class=\"dim\">All brokers are up, all partitions have their leader and their "
                 "replicas, disks have space, no client requests are rejected, no group rebalances "
                 "repeatedly, and none lost records that it had not read.</p>";
  }
  page.body << ListOf(findings, env_->loop->clock().WallNow());
  if (!findings.empty()) {
    page.body << "<p class=\"dim\"><b>Critical</b>: clients are affected. <b>Warning</b>: they "
                 "will be after one more failure, or in time. <b>Note</b>: it may be intended. "
                 "<b>Resolved</b>: it is over. A problem that another one explains is shown inside "
                 "it.</p>";
  }
  if (!known_->left_out.empty()) {
    page.body << "<p class=\"dim\">Since when is not known: " << known_->left_out << "</p>";
  }
  for (const std::string& line : missing)
    page.body << "<p class=\"dim\">Not checked: " << line << "</p>";
  if (forbidden > 0) {
    page.body << "<p class=\"dim\">Groups not checked, as " << env_->visitor.principal
              << " may not describe them: " << forbidden << "</p>";
  }
  if (!asked) {
    page.body << "<p class=\"soon\">This node is starting, stopping or not responding: this page "
                 "may be stale.</p>";
  }
  page.body
      << "<h2>Brokers <a href=\"/brokers\">leaders and replicas</a></h2>"
      << BrokerTable(*env_->cluster->image(), asked ? readings.quorum->leader : kNoNode,
                     *parts.nodes, /*counts=*/nullptr)
      << FlowCharts(*env_, parts.flow) << "<p class=\"dim\">This is node " << env_->node.value()
      << (env_->visitor.has_logged_in() ? ", and you are " + env_->visitor.principal : "")
      << ". For monitoring: <a href=\"/metrics\">metrics</a>, <a href=\"/readyz\">readiness</a>, "
         "<a href=\"/v1/cluster/health_overview\">health</a>.</p>";
  return Framed(page);
}

}  // namespace quorate
