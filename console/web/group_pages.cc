#include "console/web/group_pages.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <utility>

#include "base/printable.h"
#include "console/web/frame.h"

namespace quorate {
namespace {

constexpr char kOpenTable[] =
    "<div class=\"scroll\" tabindex=\"0\" role=\"region\" aria-label=\"Table\"><table>";
constexpr size_t kMostMembers = 200;

Html PartitionLink(const PartitionName& name) {
  Html out;
  return out << "<a href=\""
             << UrlOf({"topics", name.first, "messages"},
                      {{"partition", std::to_string(name.second)}})
             << "\">" << name.first << "/" << name.second << "</a>";
}

Html MembersOf(const GroupDetail& group) {
  Html out;
  out << "<h2>Members</h2>";
  if (group.members.empty()) return out << "<p>Nobody reads for it now.</p>";
  out << kOpenTable
      << "<thead><tr><th>Client id<th>Host<th class=\"n\">Partitions"
         "<th class=\"wide\">Member id</tr></thead><tbody>";
  for (size_t i = 0; i < std::min(group.members.size(), kMostMembers); ++i) {
    const ShownMember& member = group.members[i];
    out << "<tr><td>" << member.client_id << "<td>" << member.host << "<td class=\"n\">"
        << member.partitions.size() << "<td class=\"wide\"><code>" << member.id << "</code></tr>";
  }
  out << "</tbody></table></div>";
  if (group.members.size() > kMostMembers) {
    out << "<p class=\"dim\">and " << group.members.size() - kMostMembers << " more</p>";
  }
  return out;
}

// What was deleted before the group read it.
Html LostText(const ShownPosition& position) {
  Html out;
  if (position.lost() == 0) return out;
  return out << " <span class=\"tag bad\" title=\"Retention or a trim was faster than the group\">"
             << Grouped(position.lost()) << " deleted unread</span>";
}

Html PositionsOf(const GroupDetail& group, int64_t page) {
  Html out;
  out << "<h2>Positions</h2>";
  if (group.positions.empty()) {
    return out << "<p>It has committed nothing, and no member has a partition.</p>";
  }
  std::map<PartitionName, std::string> readers;
  for (const ShownMember& member : group.members) {
    for (const PartitionName& name : member.partitions) readers[name] = member.client_id;
  }
  // Who waits longest comes first.
  std::vector<std::pair<PartitionName, ShownPosition>> rows(group.positions.begin(),
                                                            group.positions.end());
  std::stable_sort(rows.begin(), rows.end(),
                   [](const auto& a, const auto& b) { return a.second.lag() > b.second.lag(); });
  out << kOpenTable
      << "<thead><tr><th>Partition<th class=\"n\">Behind<th class=\"n\">Read up to"
         "<th class=\"n\">End<th>Read by</tr></thead><tbody>";
  const auto size = static_cast<int64_t>(rows.size());
  const int64_t first = (page - 1) * GroupPages::kPageSize;
  for (int64_t i = first; i < std::min(first + GroupPages::kPageSize, size); ++i) {
    const auto& [name, position] = rows[static_cast<size_t>(i)];
    const auto reader = readers.find(name);
    out << "<tr><td>" << PartitionLink(name) << "<td class=\"n\">"
        << (position.end < 0 ? std::string("?") : Grouped(position.lag())) << LostText(position)
        << "<td class=\"n\">"
        << (position.committed < 0 ? std::string("nothing") : Grouped(position.committed))
        << "<td class=\"n\">" << (position.end < 0 ? std::string("?") : Grouped(position.end))
        << "<td>" << (reader == readers.end() ? std::string("nobody") : reader->second) << "</tr>";
  }
  return out << "</tbody></table></div>"
             << Pager(page, GroupPages::kPageSize, size, [&group](int64_t number) {
                  return GroupUrl(group.id, std::to_string(number));
                });
}

Html NumbersOf(const GroupDetail& group) {
  int64_t lag = 0;
  for (const auto& [name, position] : group.positions) lag += position.lag();
  Html out;
  return out << "<dl class=\"numbers\"><div><dt>State</dt><dd>" << group.state
             << "</dd></div><div><dt>Members</dt><dd>" << group.members.size()
             << "</dd></div><div><dt>Records behind</dt><dd>" << Grouped(lag)
             << "</dd></div><div><dt>Coordinator</dt><dd>node " << group.coordinator.value()
             << "</dd></div></dl>";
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
    AnswerGroup(name, wanted.PageNumber(), std::move(reply));
  };
  router->Add("/groups", answer);
  router->Add("/groups/", answer);
}

void GroupPages::AnswerList(const WebRequest& request, HttpServer::Reply reply) {
  const std::string filter = request.Word("filter");
  const int64_t page = request.PageNumber();
  reader_.List(guard_.Wrap([filter, page, reply = std::move(reply)](const GroupList& list) mutable {
    const int64_t first = (page - 1) * kPageSize;
    int64_t count = 0;
    Html rows;
    for (const auto& [name, group] : list.groups) {
      if (name.find(filter) == std::string::npos) continue;
      if (count >= first && count < first + kPageSize) {
        rows << "<tr><td><a href=\"" << GroupUrl(name) << "\">" << name << "</a><td>" << group.state
             << "<td class=\"n\">" << group.coordinator.value() << "</tr>";
      }
      ++count;
    }
    WebPage out;
    out.title = "Consumer groups";
    out.section = "groups";
    out.follows = true;
    out.body << "<h1>Consumer groups</h1><form role=\"search\"><label class=\"long\">Name contains"
                "<input type=\"search\" name=\"filter\" value=\""
             << filter
             << "\" autocomplete=\"off\" spellcheck=\"false\"></label><button>Show</button></form>"
                "<p class=\"dim\">"
             << Grouped(count) << std::string_view(count == 1 ? " group" : " groups") << "</p>";
    for (const std::string& missing : list.missing) {
      out.body << "<p class=\"card next\">Not asked: " << missing << "</p>";
    }
    if (!rows.empty()) {
      out.body << kOpenTable
               << "<thead><tr><th>Name<th>State<th class=\"n\">Coordinator</tr></thead><tbody>"
               << rows << "</tbody></table></div>";
    }
    out.body << Pager(page, kPageSize, count, [&filter](int64_t number) {
      return UrlOf({"groups"}, {{"filter", filter}, {"page", std::to_string(number)}});
    });
    reply(Framed(out));
  }));
}

void GroupPages::AnswerGroup(const std::string& group, int64_t page, HttpServer::Reply reply) {
  reader_.Describe(group, guard_.Wrap([page, reply = std::move(reply)](
                                          const absl::StatusOr<GroupDetail>& found) mutable {
    if (!found.ok()) return reply(Refused("groups", found.status()));
    WebPage out;
    out.title = found->id;
    out.section = "groups";
    out.follows = true;
    out.body << "<h1>" << found->id << "</h1>" << NumbersOf(*found) << PositionsOf(*found, page)
             << MembersOf(*found)
             << "<p class=\"dim\">Why it does not get on: <code>quorate why group "
             << ShellWord(found->id) << "</code></p>";
    reply(Framed(out));
  }));
}

}  // namespace quorate
