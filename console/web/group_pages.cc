#include "console/web/group_pages.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "admin/suggestion.h"
#include "console/cluster_health.h"
#include "console/web/action_form.h"
#include "console/web/actions.h"
#include "console/web/broker_caller.h"
#include "console/web/charts.h"
#include "console/web/flow_reader.h"
#include "console/web/frame.h"
#include "console/web/overview_page.h"
#include "diagnosis/reconciliation_findings.h"

namespace quorate {
namespace {

constexpr size_t kMostMembers = 200;

Html PartitionLink(const PartitionName& name) {
  Html out;
  return out << "<a href=\""
             << UrlOf({"topics", name.first, "messages"},
                      {{"partition", std::to_string(name.second)}})
             << "\">" << name.first << "/" << name.second << "</a>";
}

Html MembersOf(const GroupView& group) {
  Html out;
  out << "<h2>Members</h2>";
  if (group.members.empty()) return out << "<p>The group has no active consumers.</p>";
  out << OpenTable("Members") << "<thead><tr><th>Client id<th>Host<th class=\"n\">Partitions";
  if (group.epochs)
    out << "<th class=\"n\">Target<th class=\"n wide\">Epoch<th class=\"wide\">Protocol";
  if (group.is_streams()) out << "<th>Active tasks<th class=\"wide\">Standby tasks";
  out << "<th class=\"wide\">Member id</tr></thead><tbody>";
  for (size_t i = 0; i < std::min(group.members.size(), kMostMembers); ++i) {
    const GroupMemberView& member = group.members[i];
    out << "<tr><td class=\"name\">" << member.client_id << "<td>" << member.host
        << "<td class=\"n\">" << member.partitions.size();
    if (group.epochs) {
      out << "<td class=\"n\">" << member.target.size() << "<td class=\"n wide\">"
          << (member.is_away() ? std::string("away") : std::to_string(member.epoch))
          << "<td class=\"wide\">" << group.TypeOf(member);
    }
    if (group.is_streams()) {
      out << "<td>" << absl::StrJoin(member.active_tasks, " ") << "<td class=\"wide\">"
          << absl::StrJoin(member.standby_tasks, " ");
    }
    out << "<td class=\"wide\"><code>" << member.id << "</code></tr>";
  }
  out << "</tbody></table></div>";
  if (group.members.size() > kMostMembers) {
    out << "<p class=\"dim\">and " << group.members.size() - kMostMembers << " more</p>";
  }
  return out;
}

// What was deleted before the group read it.
Html LostText(const GroupPlace& position) {
  Html out;
  if (position.lost() == 0) return out;
  return out << " <span class=\"tag bad\" title=\"Retention or a trim was faster than the group\">"
             << Grouped(position.lost()) << " deleted unread</span>";
}

Html PositionsOf(const GroupView& group, int64_t page) {
  Html out;
  out << "<h2>Offsets</h2>";
  if (group.positions.empty()) {
    return out << "<p>The group has no committed offsets and no assigned partitions.</p>";
  }
  std::map<PartitionName, std::string> readers;
  std::map<PartitionName, int64_t> sharers;
  for (const GroupMemberView& member : group.members) {
    for (const PartitionName& name : member.partitions) {
      const bool is_shared = group.is_share() && ++sharers[name] > 1;
      readers[name] = is_shared ? Grouped(sharers[name]) + " members" : member.client_id;
    }
  }
  const std::set<PartitionName> moving = group.MovingPartitions();
  for (const GroupMemberView& member : group.members) {
    for (const PartitionName& name : member.target) {
      if (moving.contains(name))
        readers.try_emplace(name, "unassigned").first->second += ", moving to " + member.client_id;
    }
  }
  // Who waits longest comes first.
  std::vector<std::pair<PartitionName, GroupPlace>> rows(group.positions.begin(),
                                                         group.positions.end());
  std::stable_sort(rows.begin(), rows.end(),
                   [](const auto& a, const auto& b) { return a.second.lag() > b.second.lag(); });
  out << OpenTable("Offsets") << "<thead><tr><th>Partition<th class=\"n\">Lag<th class=\"n\">"
      << std::string_view(group.is_share() ? "Start offset" : "Committed")
      << "<th class=\"n\">End<th>Consumer</tr></thead><tbody>";
  const auto size = static_cast<int64_t>(rows.size());
  const int64_t first = (page - 1) * GroupPages::kPageSize;
  for (int64_t i = first; i < std::min(first + GroupPages::kPageSize, size); ++i) {
    const auto& [name, position] = rows[static_cast<size_t>(i)];
    const auto reader = readers.find(name);
    out << "<tr><td class=\"name\">" << PartitionLink(name) << "<td class=\"n\">"
        << (position.end < 0 ? std::string("?") : Grouped(position.lag())) << LostText(position)
        << "<td class=\"n\">"
        << (position.committed < 0 ? std::string("none") : Grouped(position.committed))
        << "<td class=\"n\">" << (position.end < 0 ? std::string("?") : Grouped(position.end))
        << "<td>" << (reader == readers.end() ? std::string("unassigned") : reader->second)
        << "</tr>";
  }
  return out << "</tbody></table></div>"
             << Pager(page, GroupPages::kPageSize, size, [&group](int64_t number) {
                  return GroupUrl(group.id, std::to_string(number));
                });
}

Html GroupNumbers(const GroupView& group, const SeenFlow& flow, bool is_partial) {
  Html out;
  out << "<dl class=\"numbers\"><div><dt>Lag</dt><dd>"
      << std::string_view(is_partial ? "\u2265" : "") << Grouped(group.lag());
  if (is_partial) out << "<small>some partitions are not counted</small>";
  if (const auto told = flow.groups.find(group.id); told != flow.groups.end()) {
    if (!is_partial) out << "<small>" << OutlookHtml(told->second) << "</small>";
    out << "</dd></div><div><dt>Reads a second</dt><dd>" << GroupedRate(told->second.reads())
        << "<small>" << GroupedRate(told->second.writes()) << " writes a second</small>";
  }
  out << "</dd></div><div><dt>Type</dt><dd>" << group.type();
  if (group.epochs) {
    out << "<small>epoch " << group.epochs->group << ", target epoch " << group.epochs->target
        << "</small>";
  }
  return out << "</dd></div><div><dt>Members</dt><dd>" << group.members.size() << "<small>"
             << group.state << "</small></dd></div><div><dt>Coordinator</dt><dd>node "
             << group.coordinator << "</dd></div></dl>";
}

struct GroupRow {
  const std::string* name;
  const GroupLine* listed;
  const pb::Flow::Group* flow;  // null: not known, or not for this visitor
};

HttpResponse ComposeList(const WebEnv& env, const WebRequest& request, const GroupList& list,
                         const SeenFlow& flow, Gaps gaps) {
  const std::string filter = request.Word("filter");
  const int64_t page = request.PageNumber();
  std::vector<GroupRow> rows;
  for (const GroupLine& group : list.groups) {
    const std::string& name = group.id;
    if (name.find(filter) == std::string::npos) continue;
    const auto told = flow.groups.find(name);
    const bool shows =
        told != flow.groups.end() && env.Shows(AclOperation::kDescribe, ResourceType::kGroup, name);
    rows.push_back({&name, &group, shows ? &told->second : nullptr});
  }
  std::ranges::stable_sort(rows, {},
                           [](const GroupRow& row) { return row.flow ? -row.flow->lag() : 0; });
  const auto count = static_cast<int64_t>(rows.size());
  WebPage out;
  out.title = "Consumer groups";
  out.section = "groups";
  out.follows = true;
  out.body << "<h1>Consumer groups</h1>" << FilterForm(filter) << "<p class=\"dim\">"
           << Grouped(count)
           << std::string_view(count == 1 ? " group" : " groups, those with most lag first")
           << "</p>";
  const bool lacks_lag = std::ranges::any_of(
      rows, [](const GroupRow& row) { return row.flow == nullptr || row.flow->lag_is_partial(); });
  if (lacks_lag) AddGaps(env.BrokerGaps("offsets", flow.missing), &gaps);
  out.body << GapsHtml(gaps);
  const int64_t first = (page - 1) * GroupPages::kPageSize;
  if (first < count) {
    out.body << OpenTable("Groups")
             << "<thead><tr><th>Name<th class=\"n\">Lag<th>Trend<th class=\"n wide\">Reads/s"
                "<th class=\"n wide\">Members<th class=\"wide\">Type<th>State</tr></thead><tbody>";
    for (int64_t i = first; i < std::min(first + GroupPages::kPageSize, count); ++i) {
      const auto& [name, listed, told] = rows[static_cast<size_t>(i)];
      out.body << "<tr><td class=\"name\"><a href=\"" << GroupUrl(*name) << "\">" << *name
               << "</a><td class=\"n\">" << (told ? LagText(*told) : "?") << "<td>"
               << (told ? OutlookHtml(*told) : Html() << "unknown") << "<td class=\"n wide\">"
               << GroupedRate(told ? told->reads() : NAN) << "<td class=\"n wide\">"
               << (told ? Grouped(told->members()) : "?") << "<td class=\"wide\">"
               << absl::AsciiStrToLower(listed->type) << "<td class=\"name\">" << listed->state
               << "</tr>";
    }
    out.body << "</tbody></table></div>";
  }
  out.body << Pager(page, GroupPages::kPageSize, count, [&filter](int64_t number) {
    return UrlOf({"groups"}, {{"filter", filter}, {"page", std::to_string(number)}});
  });
  return Framed(out);
}

HttpResponse ComposeGroup(const WebEnv& env, const GroupView& group, int64_t page, SeenFlow flow,
                          const Gaps& gaps, const WhyFindings& findings) {
  // Several brokers each measure a part of a share group's lag.
  if (group.is_share()) flow.missing_samples.OmitFrom(&flow);
  std::set<const TopicImage*> topics;
  for (const auto& [name, position] : group.positions)
    topics.insert(env.cluster->image()->FindTopicByName(name.first));
  topics.erase(nullptr);
  WebPage out;
  out.title = group.id;
  out.section = "groups";
  out.follows = true;
  out.body << "<h1>" << group.id << "</h1>" << GroupNumbers(group, flow, !gaps.empty())
           << GapsHtml(gaps) << ListOf(findings, env.loop->clock().WallNow())
           << ChartsOf(flow, {{{"Consumer lag", "records", {{"lag", 0}}}},
                              GroupUrl(group.id),
                              env.ShowsCluster(),
                              {topics.begin(), topics.end()},
                              group.id})
           << PositionsOf(group, page) << MembersOf(group) << "<h2>Find out why it lags</h2>"
           << CommandHtml(env, Suggestion("why group {group}", group.id).text())
           << OfferToSetBack(env, group);
  return Framed(out);
}

}  // namespace

std::string GroupUrl(const std::string& group, const std::string& page) {
  if (group == "." || group == ".." || group.empty()) {
    return UrlOf({"groups", ""}, {{"name", group.empty() ? "" : group}, {"page", page}});
  }
  return UrlOf({"groups", group}, {{"page", page}});
}

const std::string& GroupIn(const WebRequest& request) {
  return request.path().size() >= 2 ? request.part(1) : request.Exact("name");
}

void GroupPages::AddTo(Router* router) {
  const auto answer = [this](const HttpMessage& request, HttpServer::Reply reply) {
    const WebRequest wanted(request.target);
    if (wanted.path().size() > 2) {
      return reply(Refused("groups", absl::NotFoundError("There is no such page about a group.")));
    }
    const std::string& name = GroupIn(wanted);
    if (name.empty()) return AnswerList(wanted, std::move(reply));
    AnswerGroup(wanted, std::move(reply));
  };
  router->Add("/groups", answer);
  router->Add("/groups/", answer);
}

void GroupPages::AnswerList(const WebRequest& request, HttpServer::Reply reply) {
  const auto gaps = std::make_shared<Gaps>();
  const auto list_all = [gaps](BrokerClients& clients) -> absl::StatusOr<GroupList> {
    GroupList list = ListGroups(clients).Take(gaps.get());
    if (clients.brokers().empty()) gaps->emplace_back("all groups: no broker is up");
    return list;
  };
  env_->brokers->Run(list_all, guard_.Wrap([this, request, gaps, reply = std::move(reply)](
                                               absl::StatusOr<GroupList> list) mutable {
    if (!list.ok()) return reply(Refused("groups", list.status()));
    pb::ReadFlow wanted;
    wanted.set_groups(true);
    env_->flow->Read(env_->visitor, wanted, request,
                     guard_.Wrap([this, request, gaps, list = *std::move(list),
                                  reply = std::move(reply)](const SeenFlow& flow) mutable {
                       reply(ComposeList(*env_, request, list, flow, *gaps));
                     }));
  }));
}

void GroupPages::ShowGroup(const WebRequest& request, GroupView group, const Gaps& gaps,
                           const WhyFindings& revocations, HttpServer::Reply reply) {
  // The page's own revocations are newer than the overview's.
  const auto is_own = [id = group.id](const WhyFinding& one) {
    return one.scope.group == id && one.problem != Problem::kGroupNotRevoked;
  };
  pb::ReadFlow wanted;
  wanted.set_groups(true);
  wanted.set_of_group(group.id);
  env_->overview->ReadFindings(
      is_own, guard_.Wrap([=, this, group = std::move(group),
                           reply = std::move(reply)](WhyFindings findings) mutable {
        AddFindings(revocations, &findings);
        env_->flow->Read(
            env_->visitor, wanted, request,
            guard_.Wrap([=, this, group = std::move(group),
                         reply = std::move(reply)](const SeenFlow& flow) mutable {
              reply(ComposeGroup(*env_, group, request.PageNumber(), flow, gaps, findings));
            }));
      }));
}

void GroupPages::AnswerGroup(const WebRequest& request, HttpServer::Reply reply) {
  const auto gaps = std::make_shared<Gaps>();
  const auto revocations = std::make_shared<WhyFindings>();
  auto described = [this, request, gaps, revocations,
                    reply = std::move(reply)](absl::StatusOr<GroupView> found) mutable {
    if (absl::IsUnavailable(found.status())) {
      const std::string& id = GroupIn(request);
      return reply(Refused(
          {id, "groups", Html() << "<h1>" << id << "</h1>" << GapsHtml(env_->BrokerGaps("groups"))},
          found.status()));
    }
    if (!found.ok()) return reply(Refused("groups", found.status()));
    ShowGroup(request, *std::move(found), *gaps, *revocations, std::move(reply));
  };
  const bool may_ask = env_->Shows(AclOperation::kDescribe, ResourceType::kCluster, kClusterName);
  env_->brokers->Run(
      [id = GroupIn(request), gaps, revocations, may_ask](BrokerClients& clients) {
        absl::StatusOr<GroupView> view = ViewGroup(clients, id).Take(gaps.get());
        if (view.ok() && may_ask)
          *revocations = FindSlowRevocations(clients, *view).Take(gaps.get());
        return view;
      },
      guard_.Wrap(std::move(described)));
}

}  // namespace quorate
