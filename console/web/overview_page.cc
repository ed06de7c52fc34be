#include "console/web/overview_page.h"

#include <algorithm>
#include <cstdint>
#include <memory>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/event_loop.h"
#include "console/cluster_health.h"
#include "console/web/frame.h"
#include "console/web/loss_reader.h"
#include "console/web/past_reader.h"
#include "history/disk_findings.h"

namespace quorate {
namespace {

constexpr size_t kMostBrokers = 200;

bool IsWell(const ClusterHealth& cluster) {
  const auto& brokers = cluster.image()->brokers();
  return cluster.troubled().empty() &&
         std::all_of(brokers.begin(), brokers.end(),
                     [](const auto& entry) { return entry.second.IsActive(); });
}

// One number with its name and what else is to say.
void AddNumber(Html* out, std::string_view name, const std::string& number, const Html& more) {
  *out << "<div><dt>" << name << "</dt><dd>" << number << "<small>" << more
       << "</small></dd></div>";
}

Html Plain(std::string_view text) { return Html() << text; }

std::string NodesText(const std::vector<NodeId>& ids) {
  return "node " + absl::StrJoin(ids, ", ", [](std::string* out, NodeId id) {
           out->append(std::to_string(id.value()));
         });
}

Html PartitionTroubles(const ClusterHealth::Counts& all) {
  Html out;
  if (all.offline == 0 && all.under_min_isr == 0 && all.under_replicated == 0) {
    return out << "all replicas in sync";
  }
  const auto add = [&out](int64_t count, std::string_view what) {
    if (count == 0) return;
    if (!out.empty()) out << ", ";
    out << Grouped(count) << " " << what;
  };
  add(all.offline, "without leader");
  add(all.under_min_isr, "refuse acks=all");
  add(all.under_replicated, "with a copy missing");
  return out;
}

Html NumbersOf(const ClusterHealth& cluster, const NodeReadings& readings,
               const std::optional<ControllersReading>& controllers) {
  const MetadataImage& image = *cluster.image();
  const auto up = std::count_if(image.brokers().begin(), image.brokers().end(),
                                [](const auto& entry) { return entry.second.IsActive(); });
  Html out;
  out << "<dl class=\"numbers\">";
  AddNumber(&out, "Brokers", absl::StrFormat("%d of %d", up, image.brokers().size()),
            Plain("serve clients"));
  if (readings.quorum.has_value()) {
    const QuorumReading& quorum = *readings.quorum;
    AddNumber(&out, "Active controller",
              quorum.leader == kNoNode ? "none" : absl::StrFormat("node %d", quorum.leader.value()),
              Plain(absl::StrFormat("term %d", quorum.term.value())));
  }
  if (controllers.has_value()) {
    const auto behind = static_cast<int>(controllers->behind.size());
    AddNumber(&out, "Controllers",
              absl::StrFormat("%d of %d", controllers->voters - behind, controllers->voters),
              Plain(behind == 0 ? "have all metadata"
                                : "missing or behind: " + NodesText(controllers->behind)));
  }
  AddNumber(&out, "Topics", Grouped(static_cast<int64_t>(image.topics().size())),
            Html() << "<a href=\"/topics\">all topics</a>");
  AddNumber(&out, "Partitions", Grouped(image.partition_count()), PartitionTroubles(cluster.all()));
  AddNumber(&out, "Metadata records", Grouped(image.index().value()),
            Html() << "<a href=\"/metadata\">what changed last</a>");
  return out << "</dl>";
}

Html BrokersOf(const MetadataImage& image, NodeId controller, const Condition& condition) {
  Html out;
  out << "<h2>Brokers</h2><div class=\"scroll\" tabindex=\"0\" role=\"region\" "
         "aria-label=\"Brokers\"><table><thead><tr><th>Node<th>State<th>Clients reach it at"
         "<th class=\"wide\">Rack<th class=\"n\">Free space<th>More</tr></thead><tbody>";
  size_t left = kMostBrokers;
  for (const auto& [id, broker] : image.brokers()) {
    if (left-- == 0) break;
    out << "<tr><td>" << id.value() << "<td>";
    if (broker.fenced) {
      out << "<span class=\"bad\">down</span>";
    } else if (broker.in_controlled_shutdown) {
      out << "<span class=\"soon\">shuts down</span>";
    } else {
      out << "serves";
    }
    if (id == controller) out << ", active controller";
    out << "<td>";
    for (const BrokerListener& listener : broker.listeners) {
      out << "<code>" << Endpoint{listener.host, listener.port}.ToString() << "</code> ";
    }
    out << "<td class=\"wide\">" << (broker.rack.empty() ? "-" : broker.rack) << "<td class=\"n\">";
    const auto space = condition.space.find(id);
    if (space == condition.space.end()) {
      out << "?";
    } else {
      out << SizeText(space->second.free_bytes) << " of " << SizeText(space->second.total_bytes);
    }
    out << "<td><a href=\"" << UrlOf({"metadata", "blame", "brokers", std::to_string(id.value())})
        << "\">history</a></tr>";
  }
  out << "</tbody></table></div>";
  if (image.brokers().size() > kMostBrokers) {
    out << "<p class=\"dim\">and " << image.brokers().size() - kMostBrokers << " more</p>";
  }
  return out;
}

}  // namespace

Html ListOf(const WhyFindings& findings, WallMillis now) {
  Html out;
  for (const WhyFinding& finding : findings) {
    const bool is_now = finding.weight == WhyFinding::Weight::kNow;
    if (is_now) {
      out << "<div class=\"card now\"><p><span class=\"tag bad\">now</span> ";
    } else {
      out << "<div class=\"card next\"><p><span class=\"tag soon\">next</span> ";
    }
    out << finding.what << "</p>";
    if (finding.since != 0 || !finding.because.empty()) {
      out << "<p class=\"dim\">";
      if (finding.since != 0) {
        out << "since " << TimeElement(finding.since) << ", "
            << SpanText(std::max<WallMillis>(now - finding.since, 0));
        if (!finding.because.empty()) out << ": ";
      }
      out << finding.because << "</p>";
    }
    if (!finding.next.empty()) out << "<p>&rarr; <code>" << finding.next << "</code></p>";
    out << "</div>";
  }
  return out;
}

void OverviewPage::AddTo(Router* router) {
  router->Add("/", [this](const HttpMessage& request, HttpServer::Reply reply) {
    const std::string path = request.target.substr(0, request.target.find('?'));
    if (path != "/") {
      return reply(Refused("", absl::NotFoundError("There is no page " + path)));
    }
    Answer(std::move(reply));
  });
}

void OverviewPage::Answer(HttpServer::Reply reply) {
  FindOut(guard_.Wrap([this, reply = std::move(reply)]() mutable {
    env_->condition->Read(guard_.Wrap([this, reply = std::move(reply)](
                                          std::shared_ptr<const Condition> condition) mutable {
      env_->losses->Read(guard_.Wrap([this, condition = std::move(condition),
                                      reply = std::move(reply)](const WhyFindings& losses) mutable {
        losses_ = losses;
        AskNodes(std::move(condition), std::move(reply));
      }));
    }));
  }));
}

void OverviewPage::AskNodes(std::shared_ptr<const Condition> condition, HttpServer::Reply reply) {
  env_->reader->Read(
      0, 0,
      guard_.Wrap([this, condition = std::move(condition),
                   reply = std::move(reply)](const NodeReadings& readings) mutable {
        // Without an active one nobody could answer.
        if (!readings.quorum.has_value() || readings.quorum->leader == kNoNode) {
          return reply(Compose(readings, std::nullopt, *condition));
        }
        env_->controllers->Read(guard_.Wrap(
            [this, readings, condition = std::move(condition), reply = std::move(reply)](
                const std::optional<ControllersReading>& controllers) mutable {
              reply(Compose(readings, controllers, *condition));
            }));
      }));
}

void OverviewPage::FindOut(absl::AnyInvocable<void()> done) {
  const ImagePtr image = env_->cluster->image();
  if (known_ && known_->index == image->index()) return done();
  if (IsWell(*env_->cluster)) {
    known_ = Known{image->index(), {}, ""};
    return done();
  }
  const auto troubles = std::make_shared<Troubles>();
  env_->past->Ask<Troubles>(
      [image](MetadataPast& past) -> absl::StatusOr<Troubles> {
        Troubles found = TroublesIn(*image);
        const absl::Status read = FindBeginnings(&past, *image, &found);
        if (!read.ok()) return read;
        return found;
      },
      guard_.Wrap([this, image, done = std::move(done)](absl::StatusOr<Troubles> found) mutable {
        known_ = Known{image->index(), FindingsIn(found.ok() ? *found : TroublesIn(*image), ""),
                       std::string(found.status().message())};
        done();
      }));
}

HttpResponse OverviewPage::Compose(const NodeReadings& readings,
                                   const std::optional<ControllersReading>& controllers,
                                   const Condition& condition) const {
  WhyFindings findings = condition.findings;  // mostly the reason of what follows
  findings.insert(findings.end(), known_->findings.begin(), known_->findings.end());
  findings.insert(findings.end(), losses_.begin(), losses_.end());
  const bool asked = readings.quorum.has_value();
  if (asked && readings.quorum->leader == kNoNode) {
    findings.insert(findings.begin(), NoController("this node knows of none"));
  }
  std::stable_sort(findings.begin(), findings.end(),
                   [](const WhyFinding& a, const WhyFinding& b) { return a.weight < b.weight; });
  WebPage page;
  page.section = "overview";
  page.title = findings.empty() ? "Nothing is wrong" : "What is wrong";
  page.follows = true;
  page.body << "<h1>" << page.title << "</h1>";
  const size_t forbidden = env_->losses->forbidden();
  if (findings.empty() && condition.missing.empty() && forbidden == 0) {
    page.body << "<p class=\"dim\">All brokers are up, all partitions have their leader and their "
                 "replicas, disks have space, no client is refused what it needs, no group is "
                 "rebalanced again and again, and none lost records that it had not read.</p>";
  }
  page.body << ListOf(findings, env_->loop->clock().WallNow());
  if (!known_->left_out.empty()) {
    page.body << "<p class=\"dim\">Since when is not known: " << known_->left_out << "</p>";
  }
  for (const std::string& missing : condition.missing) {
    page.body << "<p class=\"dim\">Disks and groups not looked at: " << missing << "</p>";
  }
  if (forbidden > 0) {
    page.body << "<p class=\"dim\">Groups not looked at, as " << env_->visitor.principal
              << " may not describe them: " << forbidden << "</p>";
  }
  if (!asked) {
    page.body
        << "<p class=\"soon\">This node starts, stops or does not answer itself: what follows "
           "may be old.</p>";
  }
  page.body << NumbersOf(*env_->cluster, readings, controllers)
            << BrokersOf(*env_->cluster->image(), asked ? readings.quorum->leader : kNoNode,
                         condition)
            << "<p class=\"dim\">This is node " << env_->node.value()
            << (env_->visitor.has_logged_in() ? ", and you are " + env_->visitor.principal : "")
            << ". For programs: <a href=\"/metrics\">metrics</a>, <a "
               "href=\"/readyz\">readiness</a>, <a "
               "href=\"/v1/cluster/health_overview\">health</a>.</p>";
  return Framed(page);
}

}  // namespace quorate
