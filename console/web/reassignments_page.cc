#include "console/web/reassignments_page.h"

#include <algorithm>

#include "absl/strings/numbers.h"
#include "admin/replica_bytes.h"
#include "admin/suggestion.h"
#include "base/printable.h"
#include "console/cluster_health.h"
#include "console/web/action_form.h"
#include "console/web/broker_caller.h"
#include "console/web/frame.h"
#include "console/web/message_reader.h"
#include "console/web/topic_pages.h"
#include "diagnosis/disk_findings.h"
#include "diagnosis/replication_findings.h"
#include "metadata/config/topic_config.h"

namespace quorate {
namespace {

constexpr int64_t kReassignmentRows = 100;  // on a page

// A partition that is being reassigned.
struct ReassignmentRow {
  PartitionName name;
  const PartitionState* state;
};

std::vector<ReassignmentRow> ReassignmentsIn(const WebEnv& env, const MetadataImage& image) {
  std::vector<ReassignmentRow> rows;
  if (env.cluster->all().moving == 0) return rows;
  for (const auto& [name, id] : image.topic_ids()) {
    for (const auto& [index, state] : image.FindTopic(id)->partitions) {
      if (!state.move.empty() && env.Shows(AclOperation::kDescribe, ResourceType::kTopic, name))
        rows.push_back({{name, index.value()}, &state});
    }
  }
  return rows;
}

Html CopyProgress(const ReassignmentRow& row, const ReplicaBytes& sizes) {
  const int64_t total = sizes.Of(row.name, row.state->leader.value());
  Html out;
  for (const NodeId broker : row.state->move.adding) {
    const int64_t copied = sizes.Of(row.name, broker.value());
    out << "<div>";
    if (total > 0 && copied >= 0)
      out << "<progress aria-label=\"Copied\" max=\"" << total << "\" value=\"" << copied
          << "\"></progress> ";
    out << SizeText(copied) << " of " << SizeText(total) << " on broker " << broker.value()
        << "</div>";
  }
  return out.empty() ? Html() << "nothing to copy" : out;
}

// The lowest rate in bytes per second that limits the copy; INT64_MAX if none does.
int64_t LowestThrottle(const MetadataImage& image, const ReassignmentRow& row) {
  const PartitionMove& move = row.state->move;
  PartitionTrouble partition;
  partition.id.partition = PartitionIndex(row.name.second);
  partition.topic = row.name.first;
  partition.state = *row.state;
  const auto configured = ThrottleOf(image, partition, {move.adding.begin(), move.adding.end()});
  return std::min(move.bytes_per_second > 0 ? move.bytes_per_second : INT64_MAX,
                  configured ? configured->bytes_per_second : INT64_MAX);
}

Html ReassignmentState(const WebEnv& env, const MetadataImage& image, const ReassignmentRow& row) {
  const PartitionState& state = *row.state;
  if (state.leader == kNoNode)
    return Html() << "<div class=\"bad\">" << WhyOffline(state) << "</div>";
  const ReplicaList copying = Without(state.move.adding, state.isr);
  for (const NodeId broker : copying.empty() ? state.Target() : copying) {
    if (!image.IsUnfenced(broker))
      return Html() << "<div class=\"bad\">waiting for broker " << broker.value()
                    << ", which is down</div>";
  }
  if (copying.empty()) return Html() << "finishing";
  const int64_t throttle = LowestThrottle(image, row);
  if (throttle == INT64_MAX || !env.ShowsCluster()) return Html() << "copying";
  return Html() << "copying, throttled to " << SizeText(throttle) << "/s";
}

WebPage ReassignmentsPage(const WebEnv& env, BrokerClients& clients, int64_t page) {
  const ImagePtr image = env.cluster->image();
  std::vector<ReassignmentRow> rows = ReassignmentsIn(env, *image);
  const int64_t count = std::ssize(rows);
  WebPage out{"Reassignments", "reassignments", {}, /*follows=*/true};
  out.body << "<h1>Reassignments</h1><p class=\"dim\">" << Counted(count, "partition reassignment")
           << " in progress";
  if (const int64_t hidden = env.cluster->all().moving - count; hidden > 0)
    out.body << ", and " << hidden << " of topics that you may not describe";
  out.body << "</p>";
  rows.erase(rows.begin() + std::min(page * kReassignmentRows, count), rows.end());
  rows.erase(rows.begin(), rows.begin() + std::min((page - 1) * kReassignmentRows, count));
  ReplicasByBroker wanted;
  for (const auto& [name, state] : rows) {
    for (const NodeId broker : state->replicas) {
      if (broker == state->leader || Contains(state->move.adding, broker))
        wanted[broker.value()].push_back(name);
    }
  }
  clients.set_timeout_ms(BrokerCaller::kPageTimeoutMs);
  Gaps gaps;
  const ReplicaBytes sizes = ReadReplicaBytes(clients, wanted).Take(&gaps);
  if (!rows.empty()) {
    out.body
        << GapsHtml(gaps)
        << "<table class=\"stack "
           "even\"><thead><tr><th>Partition<th>Replicas<th>Copied<th>State</tr></thead><tbody>";
    for (const ReassignmentRow& row : rows) {
      out.body << "<tr><td><a href=\"" << UrlOf({"topics", row.name.first}) << "\">"
               << row.name.first << "/" << row.name.second << "</a><td>from "
               << BrokerListText(row.state->Original()) << " to "
               << BrokerListText(row.state->Target()) << "<td>" << CopyProgress(row, sizes)
               << "<td>" << ReassignmentState(env, *image, row) << "</tr>";
    }
    out.body << "</tbody></table>";
  }
  out.body << Pager(page, kReassignmentRows, count, [](int64_t number) {
    return UrlOf({"reassignments"}, {{"page", std::to_string(number)}});
  });
  if (count == 0) {
    out.body << "<h2>Plan a rebalance</h2>"
             << CommandHtml(env, Suggestion("rebalance --plan").text());
  } else {
    out.body << "<h2>Cancel all reassignments except drains</h2>"
             << CommandHtml(env, Suggestion("rebalance --cancel").text());
  }
  return out;
}

}  // namespace

void ShowReassignments(const WebEnv& env, const WebRequest& request, HttpServer::Reply reply) {
  env.brokers->Run([&env, page = request.PageNumber()](
                       BrokerClients& clients) { return ReassignmentsPage(env, clients, page); },
                   [reply = std::move(reply)](const absl::StatusOr<WebPage>& page) mutable {
                     reply(page.ok() ? Framed(*page) : Refused("reassignments", page.status()));
                   });
}

}  // namespace quorate
