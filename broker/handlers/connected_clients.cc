#include "broker/handlers/connected_clients.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "proto/quorate/question.pb.h"

namespace quorate {
namespace {

constexpr size_t kMostText = 200;  // of what a client may send
constexpr size_t kMostGroupBytes = 1000;
constexpr int kMostNames = 32;  // for all connections of a client

void AddOnce(const std::string& name, google::protobuf::RepeatedPtrField<std::string>* names) {
  if (name.empty() || names->size() == kMostNames || std::ranges::count(*names, name) > 0) return;
  *names->Add() = name;
}

}  // namespace

void ConnectedClients::Turn(MonoTime now, Entry* entry) {
  if (now < entry->until) return;
  const int64_t turns = (now - entry->until) / kWindow + 1;
  entry->counts = {Count(), turns == 1 ? entry->counts[0] : Count()};
  entry->until = entry->until + turns * kWindow;
}

void ConnectedClients::OnRequest(const ConnectionInfo& connection,
                                 const kafka::RequestHeader& header, size_t bytes, MonoTime now) {
  const auto [found, is_new] = connections_.try_emplace(connection.id);
  Entry& entry = found->second;
  if (is_new) {
    entry.since = now;
    entry.until = now + kWindow;
    entry.host = connection.peer.host;
  }
  if (!entry.is_named) {
    entry.is_named = connection.logged_in;
    entry.client_id = header.client_id.value_or("").substr(0, kMostText);
    entry.principal = connection.principal;
  }
  Turn(now, &entry);
  ++entry.counts[0].requests;
  entry.counts[0].bytes += static_cast<int64_t>(bytes);
  entry.writes |= header.key() == kafka::ApiKey::kProduce;
  entry.reads |= header.key() == kafka::ApiKey::kFetch;
  entry.describes_groups |= header.key() == kafka::ApiKey::kDescribeGroups ||
                            header.key() == kafka::ApiKey::kConsumerGroupDescribe;
}

void ConnectedClients::OnLibrary(uint64_t connection, const std::string& name,
                                 const std::string& version) {
  const auto found = connections_.find(connection);
  if (found == connections_.end()) return;
  found->second.library = name.substr(0, kMostText) + " " + version.substr(0, kMostText);
}

void ConnectedClients::OnTopic(uint64_t connection, const Uuid& topic) {
  const auto found = connections_.find(connection);
  if (found == connections_.end()) return;
  std::vector<Uuid>& topics = found->second.topics;
  if (std::ranges::find(topics, topic) != topics.end()) return;
  if (topics.size() == kMostTopics) topics.erase(topics.begin());
  topics.push_back(topic);
}

void ConnectedClients::OnGroup(uint64_t connection, const std::string& group) {
  const auto found = connections_.find(connection);
  if (found == connections_.end() || found->second.group == group) return;
  found->second.has_committed = false;
  if (group.size() <= kMostGroupBytes) found->second.group = group;
}

void ConnectedClients::OnCommitted(uint64_t connection) {
  const auto found = connections_.find(connection);
  if (found != connections_.end()) found->second.has_committed = true;
}

bool ConnectedClients::IsConsumer(uint64_t connection, bool has_epoch,
                                  const TopicPartition& partition, Offset next) const {
  const auto found = connections_.find(connection);
  if (found == connections_.end() || found->second.describes_groups) return false;
  const Entry& entry = found->second;
  // The default client id of Java's Admin.
  if (entry.client_id.starts_with("adminclient-")) return false;
  if (has_epoch || entry.has_committed) return true;
  // Unrelated clients of librdkafka share this default id.
  if (entry.client_id == "rdkafka") return false;
  return std::ranges::any_of(positions_.connections(), [&](const auto& other) {
    const auto position = other.second.find(partition);
    const auto fetcher = connections_.find(other.first);
    return position != other.second.end() && position->second.response_end >= next &&
           fetcher != connections_.end() && fetcher->second.client_id == entry.client_id &&
           fetcher->second.host == entry.host;
  });
}

void ConnectedClients::DescribePositions(const std::map<Uuid, std::string>& topics, MonoTime now,
                                         pb::FetchPositions* out) const {
  for (const auto& [connection, positions] : positions_.connections()) {
    const auto client = connections_.find(connection);
    if (client == connections_.end()) continue;
    for (const auto& [partition, position] : positions) {
      const auto topic = topics.find(partition.topic_id);
      if (topic == topics.end()) continue;
      pb::FetchPositions::Position& one = *out->add_positions();
      one.set_topic(topic->second);
      one.set_partition(partition.partition.value());
      one.set_client_id(client->second.client_id);
      one.set_host(client->second.host);
      one.set_library(client->second.library);
      one.set_offset(position.offset.value());
      one.set_asked_ago_ms((now - position.asked) / Millis(1));
      for (const FetchPositions::Delivery& delivery : position.deliveries) {
        pb::FetchPositions::Delivery& sent = *one.add_deliveries();
        sent.set_offset(delivery.end.value());
        sent.set_ago_ms((now - delivery.time) / Millis(1));
      }
      if (position.repeats == 0) continue;
      one.set_repeats(position.repeats);
      one.set_repeated_offset(position.repeated_offset.value());
      one.set_repeated_ago_ms((now - position.repeated) / Millis(1));
    }
  }
}

void ConnectedClients::Tell(MonoTime now, pb::Clients* out) const {
  using Key = std::tuple<std::string, std::string, std::string, std::string>;
  std::map<Key, pb::Clients::Client> clients;
  for (const auto& [id, kept] : connections_) {
    Entry entry = kept;
    Turn(now, &entry);
    const Micros counted = std::min(now - entry.since, 2 * kWindow - (entry.until - now));
    const float seconds = std::max(std::chrono::duration<float>(counted).count(), 1.0F);
    pb::Clients::Client& one =
        clients[{entry.client_id, entry.host, entry.principal, entry.library}];
    one.set_client_id(entry.client_id);
    one.set_host(entry.host);
    one.set_principal(entry.principal);
    one.set_library(entry.library);
    one.set_connections(one.connections() + 1);
    one.set_writes(one.writes() || entry.writes);
    one.set_reads(one.reads() || entry.reads);
    for (const Uuid& topic : entry.topics) AddOnce(topic.ToBytes(), one.mutable_topics());
    AddOnce(entry.group, one.mutable_groups());
    for (const Count& count : entry.counts) {
      one.set_requests(one.requests() + static_cast<float>(count.requests) / seconds);
      one.set_request_bytes(one.request_bytes() + static_cast<float>(count.bytes) / seconds);
    }
  }
  for (const auto& [key, client] : clients) *out->add_clients() = client;
}

}  // namespace quorate
