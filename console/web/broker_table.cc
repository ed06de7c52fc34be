#include "console/web/broker_table.h"

#include "console/web/frame.h"
#include "diagnosis/finding/wording.h"
#include "metadata/drains.h"

namespace quorate {
namespace {

constexpr size_t kMaxBrokerRows = 200;

Html ReplicaCells(const ReplicasPerBroker& all, NodeId broker) {
  const auto found = all.find(broker);
  const ReplicaCounts counts = found == all.end() ? ReplicaCounts() : found->second;
  return Html() << "<td class=\"n\">" << Grouped(counts.leaders) << "<td class=\"n wide\">"
                << Grouped(counts.replicas) << "<td class=\"n"
                << std::string_view(counts.out_of_sync > 0 ? " soon" : "") << "\">"
                << Grouped(counts.out_of_sync);
}

std::string FreeSpaceText(const CheckResults& condition, NodeId broker) {
  const auto space = condition.space.find(broker);
  if (space == condition.space.end()) return "?";
  return SizeText(space->second.free_bytes) + " of " + SizeText(space->second.total_bytes);
}

}  // namespace

void ReplicaCounts::Add(const PartitionState& partition, NodeId broker) {
  if (!Contains(partition.replicas, broker)) return;
  ++replicas;
  leaders += partition.leader == broker;
  preferred += partition.replicas.front() == broker;
  out_of_sync += !Contains(partition.isr, broker);
}

ReplicasPerBroker CountReplicas(const MetadataImage& image) {
  ReplicasPerBroker all;
  for (const auto& [name, id] : image.topic_ids()) {
    for (const auto& [index, partition] : image.FindTopic(id)->partitions) {
      for (const NodeId broker : partition.replicas) all[broker].Add(partition, broker);
    }
  }
  return all;
}

std::string BrokerUrl(NodeId broker) { return UrlOf({"brokers", std::to_string(broker.value())}); }

Html BrokerStateHtml(const BrokerImage& broker, NodeId controller) {
  if (broker.fenced) return Html() << "<span class=\"bad\">down</span>";
  if (broker.in_controlled_shutdown) return Html() << "<span class=\"soon\">shutting down</span>";
  return Html() << std::string_view(controller == kNoNode ? "unknown" : "up");
}

Html BrokerTable(const MetadataImage& image, NodeId controller, const CheckResults& condition,
                 const ReplicasPerBroker* counts) {
  Html out;
  out << OpenTable("Brokers")
      << "<thead><tr><th>Broker<th>State<th class=\"wide\">Address<th class=\"wide\">Rack";
  if (counts != nullptr)
    out << "<th class=\"n\">Leaders<th class=\"n wide\">Replicas<th class=\"n\">Out of sync";
  out << "<th class=\"n\">Free space</tr></thead><tbody>";
  size_t rows = 0;
  for (const auto& [id, broker] : image.brokers()) {
    if (++rows > kMaxBrokerRows) break;
    out << "<tr><td class=\"keep\"><a href=\"" << BrokerUrl(id) << "\">Broker " << id.value()
        << "</a><td>" << BrokerStateHtml(broker, controller);
    if (IsDrained(image, id)) out << ", gets no new replicas";
    if (id == controller) out << ", active controller";
    out << "<td class=\"wide\">";
    for (const BrokerListener& listener : broker.listeners)
      out << "<code>" << Endpoint{listener.host, listener.port}.ToString() << "</code> ";
    out << "<td class=\"wide\">" << (broker.rack.empty() ? "-" : broker.rack);
    if (counts != nullptr) out << ReplicaCells(*counts, id);
    out << "<td class=\"n\">" << FreeSpaceText(condition, id) << "</tr>";
  }
  out << "</tbody></table></div>";
  if (rows > kMaxBrokerRows)
    out << "<p class=\"dim\">and " << image.brokers().size() - kMaxBrokerRows << " more</p>";
  return out;
}

}  // namespace quorate
