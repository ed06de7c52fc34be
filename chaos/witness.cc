#include "chaos/witness.h"

#include <algorithm>
#include <chrono>

#include "absl/strings/str_format.h"
#include "chaos/message_reading.h"
#include "chaos/record_hash.h"
#include "chaos/share_traffic.h"
#include "proto/kafka/messages/api_versions.h"
#include "proto/kafka/messages/create_topics.h"
#include "proto/kafka/messages/delete_topics.h"
#include "proto/kafka/messages/fetch.h"
#include "proto/kafka/messages/list_offsets.h"
#include "proto/kafka/messages/metadata.h"
#include "proto/kafka/messages/offset_fetch.h"
#include "proto/kafka/messages/produce.h"

namespace quorate::chaos {
namespace {

using kafka::ApiKey;
using kafka::KafkaError;

constexpr size_t kMaxSeconds = 24 * 3600;  // what comes later is added to the last one

// Producer epoch and sequence number; -1 if its producer is not idempotent.
int64_t NumberOf(const RecordBatchView& batch, const Record& record) {
  if (!batch.has_producer_id()) return -1;
  const int64_t sequence = batch.base_sequence() + (record.offset - batch.base_offset());
  return int64_t{batch.producer_epoch().value()} << 32 | (sequence & INT32_MAX);  // it goes round
}

}  // namespace

std::string Client::ToString() const {
  const std::string library = software.empty() ? "" : absl::StrFormat("%s %s, ", software, version);
  return absl::StrFormat("%s%s (%s%s)", id.empty() ? "a client without an id" : id,
                         service.empty() ? "" : " of service " + service, library, host);
}

int32_t Witness::ClientOf(const ConnectionInfo& connection, const kafka::RequestHeader& header) {
  Client client{header.client_id.value_or(""), connection.peer.host, "", ""};
  if (const auto it = services_.find(connection.id); it != services_.end())
    client.service = it->second;
  if (const auto it = software_.find(connection.id); it != software_.end()) {
    std::tie(client.software, client.version) = it->second;
  }
  const auto [it, is_new] =
      clients_.try_emplace(client, static_cast<int32_t>(evidence_.clients.size()));
  if (is_new) evidence_.clients.push_back(std::move(client));
  return it->second;
}

std::string Witness::ReaderOf(int32_t client, const std::string& topic) const {
  const auto groups = groups_.find(client);
  if (groups == groups_.end()) return evidence_.clients[static_cast<size_t>(client)].id;
  // Of several, as clients may share an id, the one that has most to do with the topic.
  std::string reader;
  int best = -1;
  for (const auto& [group, membership] : groups->second) {
    const int fits = (membership.topics.contains(topic) ? 2 : 0) + (membership.is_member ? 1 : 0);
    if (fits == best) reader.clear();
    if (fits > best) reader = group;
    best = std::max(best, fits);
  }
  return reader;
}

Second& Witness::ThisSecond() {
  const MonoTime now = clock_->Now();
  if (evidence_.timeline.empty()) evidence_.begin = now;
  const auto second = static_cast<size_t>((now - evidence_.begin) / std::chrono::seconds(1));
  if (second >= evidence_.timeline.size()) {
    evidence_.timeline.resize(std::min(second + 1, kMaxSeconds));
  }
  return evidence_.timeline[std::min(second, kMaxSeconds - 1)];
}

std::set<PartitionKey> Witness::Partitions() const {
  std::set<PartitionKey> partitions;
  for (const auto& [partition, records] : evidence_.sent) partitions.insert(partition);
  for (const Jump& jump : evidence_.jumps) partitions.insert(jump.partition);
  return partitions;
}

std::set<std::string> Witness::Groups() const {
  std::set<std::string> all;
  for (const auto& [client, groups] : groups_) {
    for (const auto& [group, membership] : groups) all.insert(group);
  }
  return all;
}

void Witness::OnRequest(uint64_t number, const ConnectionInfo& connection,
                        const kafka::RequestHeader& header, const SharedBytes& body) {
  if (header.key() == ApiKey::kApiVersions) {
    const auto request = ReadBody<kafka::ApiVersionsRequest>(body, header.api_version);
    if (request && !request->client_software_name.empty()) {
      software_[connection.id] = {request->client_software_name, request->client_software_version};
    }
    return;
  }
  Pending pending;
  pending.connection = connection.id;
  pending.client = ClientOf(connection, header);
  pending.api = header.api_key;
  pending.version = header.api_version;
  pending.at = clock_->Now();
  pending.commits = groups_seen_.OnRequest(connection.id, pending.client, header, body);
  if (!pending.commits.group.empty()) {
    Membership& membership = groups_[pending.client][pending.commits.group];
    membership.is_member = true;
    for (const auto& [partition, next] : pending.commits.offsets) {
      membership.topics.insert(partition.first);
    }
  }
  switch (header.key()) {
    case ApiKey::kProduce:
      TakeProduce(header, body, &pending);
      break;
    case ApiKey::kFetch:
      evidence_.has_consumers = true;
      TakeFetch(header, body, &pending);
      break;
    case ApiKey::kOffsetFetch:
      TakeOffsetFetch(header, body, &pending);
      break;
    case ApiKey::kListOffsets:
      TakeListOffsets(header, body);
      break;
    default:
      break;
  }
  const bool tells = !pending.writes.empty() || IsAboutTopics(header, body) ||
                     pending.api == kafka::FetchRequest::kApiKey ||
                     header.key() == ApiKey::kShareFetch ||
                     pending.api == kafka::OffsetFetchRequest::kApiKey || !pending.commits.empty();
  if (tells) pending_[number] = std::move(pending);
}

void Witness::TakeProduce(const kafka::RequestHeader& header, const SharedBytes& body,
                          Pending* pending) {
  const auto request = ReadBody<kafka::ProduceRequest>(body, header.api_version);
  if (!request) return;
  if (request->transactional_id) {
    evidence_.transactional_ids.insert(*request->transactional_id);
    evidence_.transactional_clients[*request->transactional_id] = pending->client;
  }
  if (request->acks == 0) return TakeUnanswered(*request, pending->client);
  for (const auto& topic : request->topic_data) {
    const std::string name = NameOf(topic.name, topic.topic_id);
    if (name.empty()) continue;
    for (const auto& partition : topic.partition_data) {
      const PartitionKey key{name, partition.index};
      auto& sent = evidence_.sent[key];
      auto& writes = pending->writes[key];
      const auto take = [&](const RecordBatchView& batch, const Record& record) {
        if (sendings_ >= kMaxRecords) {
          ++evidence_.forgotten;
          return;
        }
        ++sendings_;
        const uint64_t hash = HashOfContent(record);
        SentRecord& one = sent[hash];
        if (one.sendings.empty() && record.key.has_value()) one.key = HashOfName(*record.key);
        writes.push_back({hash, one.sendings.size()});
        one.sendings.push_back(
            {.copy = HashOfCopy(hash, record.timestamp),
             .producer = batch.has_producer_id() ? batch.producer_id().value() : unnamed_producer_,
             .number = NumberOf(batch, record),
             .at = pending->at,
             .client = pending->client,
             .acks = request->acks,
             .transactional = batch.is_transactional()});
      };
      // The broker refuses what cannot be read.
      const absl::Status status = ForEachRecord(partition.records.bytes().view(), take);
      if (!status.ok()) writes.clear();
    }
  }
}

void Witness::TakeListOffsets(const kafka::RequestHeader& header, const SharedBytes& body) {
  constexpr int64_t kLatest = -1;
  constexpr int64_t kEarliest = -2;
  const auto request = ReadBody<kafka::ListOffsetsRequest>(body, header.api_version);
  if (!request) return;
  for (const auto& topic : request->topics) {
    for (const auto& partition : topic.partitions) {
      const PartitionKey key{topic.name, partition.partition_index};
      if (partition.timestamp == kEarliest) evidence_.start_lookups.insert(key);
      if (partition.timestamp != kLatest) continue;
      evidence_.end_lookups[key] = clock_->Now();
      evidence_.first_end_lookups.try_emplace(key, clock_->Now());
    }
  }
}

void Witness::TakeUnanswered(const kafka::ProduceRequest& request, int32_t client) {
  for (const auto& topic : request.topic_data) {
    const std::string name = NameOf(topic.name, topic.topic_id);
    if (name.empty()) continue;
    Unanswered& unanswered = evidence_.unanswered[name];
    unanswered.clients.insert(client);
    for (const auto& partition : topic.partition_data) {
      std::string_view batches = partition.records.bytes().view();
      while (const auto batch = TakeBatch(&batches)) unanswered.records += batch->record_count();
    }
  }
}

void Witness::EndProduce(const Pending& pending, const SharedBytes& frame) {
  const auto answer = ReadAnswer<kafka::ProduceResponse>(frame, pending.version);
  if (!answer) return;
  Second& second = ThisSecond();
  second.slowest = std::max(second.slowest, clock_->Now() - pending.at);
  for (const auto& topic : answer->responses) {
    const std::string name = NameOf(topic.name, topic.topic_id);
    for (const auto& partition : topic.partition_responses) {
      const auto written = pending.writes.find({name, partition.index});
      if (written == pending.writes.end()) continue;
      const bool taken = partition.error_code == 0;
      if (taken) second.written += static_cast<int64_t>(written->second.size());
      if (taken && partition.log_append_time_ms >= 0) evidence_.broker_times.insert(written->first);
      EndWrites(written->first, written->second, taken ? partition.base_offset : -1, !taken);
    }
  }
}

void Witness::EndWrites(const PartitionKey& partition, const std::vector<Sent>& writes,
                        int64_t offset, bool rejected) {
  auto& sent = evidence_.sent[partition];
  for (const Sent& one : writes) {
    Sending& sending = sent[one.hash].sendings[one.sending];
    sending.ended = clock_->Now();
    sending.rejected = rejected;
    if (offset >= 0) sending.offset = offset++;
  }
}

bool Witness::IsAboutTopics(const kafka::RequestHeader& header, const SharedBytes& body) {
  if (header.key() == ApiKey::kMetadata || header.key() == ApiKey::kDeleteTopics) return true;
  if (header.key() != ApiKey::kCreateTopics) return false;
  const auto request = ReadBody<kafka::CreateTopicsRequest>(body, header.api_version);
  return request && !request->validate_only;
}

void Witness::EndAboutTopics(const Pending& pending, const SharedBytes& frame) {
  const auto api = static_cast<ApiKey>(pending.api);
  if (api == ApiKey::kMetadata) {
    const auto answer = ReadAnswer<kafka::MetadataResponse>(frame, pending.version);
    if (!answer) return;
    for (const auto& topic : answer->topics) {
      if (topic.error_code == 0) LearnTopic(topic.name.value_or(""), topic.topic_id);
    }
  } else if (api == ApiKey::kCreateTopics) {
    const auto answer = ReadAnswer<kafka::CreateTopicsResponse>(frame, pending.version);
    if (!answer) return;
    for (const auto& topic : answer->topics) {
      if (topic.error_code != 0) continue;
      if (topic.topic_id.is_zero()) ForgetTopic(topic.name);
      LearnTopic(topic.name, topic.topic_id);
    }
  } else {
    const auto answer = ReadAnswer<kafka::DeleteTopicsResponse>(frame, pending.version);
    if (!answer) return;
    for (const auto& topic : answer->responses) {
      if (topic.error_code == 0) ForgetTopic(NameOf(topic.name.value_or(""), topic.topic_id));
    }
  }
}

void Witness::LearnTopic(const std::string& name, const Uuid& id) {
  // A broker that lags behind may still know the former one.
  if (name.empty() || id.is_zero() || former_topics_.contains(id)) return;
  const auto known = topics_.find(name);
  if (known != topics_.end() && known->second == id) return;
  if (known != topics_.end()) ForgetTopic(name);
  topics_[name] = id;
}

void Witness::ForgetTopic(const std::string& name) {
  const auto is_it = [&name](const PartitionKey& partition) { return partition.first == name; };
  if (const auto node = topics_.extract(name)) former_topics_.insert(node.mapped());
  std::erase_if(evidence_.sent, [&](const auto& one) {
    if (!is_it(one.first)) return false;
    evidence_.deleted += static_cast<int64_t>(one.second.size());
    for (const auto& [hash, sent] : one.second) sendings_ -= sent.sendings.size();
    return true;
  });
  if (const auto node = evidence_.unanswered.extract(name)) {
    evidence_.deleted += node.mapped().records;
  }
  std::erase_if(evidence_.broker_times, is_it);
  std::erase_if(evidence_.fetched, [&](const auto& one) { return is_it(one.first); });
  std::erase_if(evidence_.jumps, [&](const Jump& jump) { return is_it(jump.partition); });
  std::erase_if(progress_, [&](const auto& one) { return is_it(one.first.second); });
  for (auto& [number, pending] : pending_) {
    std::erase_if(pending.writes, [&](const auto& one) { return is_it(one.first); });
    std::erase_if(pending.reads, [&](const auto& one) { return is_it(one.first); });
  }
  groups_seen_.ForgetTopic(name);
}

void Witness::TakeOffsetFetch(const kafka::RequestHeader& header, const SharedBytes& body,
                              Pending* pending) {
  const auto request = ReadBody<kafka::OffsetFetchRequest>(body, header.api_version);
  if (!request) return;
  const auto take = [this, pending](const std::string& group) -> std::set<std::string>& {
    return groups_[pending->client][group].topics;
  };
  if (request->groups.empty()) {
    pending->group = request->group_id;
    std::set<std::string>& topics = take(request->group_id);
    if (!request->topics) return;  // all that there are
    for (const auto& topic : *request->topics) topics.insert(topic.name);
  }
  for (const auto& group : request->groups) {
    std::set<std::string>& topics = take(group.group_id);
    if (!group.topics) continue;
    for (const auto& topic : *group.topics) topics.insert(NameOf(topic.name, topic.topic_id));
  }
}

void Witness::TakeFetch(const kafka::RequestHeader& header, const SharedBytes& body,
                        Pending* pending) {
  const auto request = ReadBody<kafka::FetchRequest>(body, header.api_version);
  if (!request) return;
  for (const auto& topic : request->topics) {
    const std::string name = NameOf(topic.topic, topic.topic_id);
    const std::string reader = ReaderOf(pending->client, name);
    if (name.empty() || reader.empty()) continue;
    for (const auto& partition : topic.partitions) {
      const PartitionKey key{name, partition.partition};
      pending->reads[key] = partition.fetch_offset;
      Progress& progress = progress_[{reader, key}];
      if (progress.reached >= 0 && partition.fetch_offset > progress.reached) {
        evidence_.jumps.push_back({reader, key, progress.reached, partition.fetch_offset,
                                   pending->client, progress.out_of_range, clock_->Now()});
      }
      const bool goes_back = progress.out_of_range && partition.fetch_offset < progress.reached;
      groups_seen_.OnRead(reader, pending->client, key, partition.fetch_offset,
                          goes_back ? progress.reached : partition.fetch_offset);
      progress.reached = std::max(progress.reached, partition.fetch_offset);
      progress.out_of_range = false;
    }
  }
}

void Witness::EndFetch(const Pending& pending, const SharedBytes& frame) {
  const auto answer = ReadAnswer<kafka::FetchResponse>(frame, pending.version);
  if (!answer) return;
  Second& second = ThisSecond();
  for (const auto& topic : answer->responses) {
    const std::string name = NameOf(topic.topic, topic.topic_id);
    const std::string reader = ReaderOf(pending.client, name);
    for (const auto& partition : topic.partitions) {
      const PartitionKey key{name, partition.partition_index};
      if (!pending.reads.contains(key)) continue;
      Progress& progress = progress_[{reader, key}];
      progress.out_of_range = partition.error_code == Code(KafkaError::kOffsetOutOfRange);
      // Headers tell how far whole batches go; what is in them is the reader's affair.
      std::string_view batches = partition.records.bytes().view();
      while (const auto batch = TakeBatch(&batches)) {
        if (!batch->is_control()) second.read += batch->record_count();
        progress.reached = std::max(progress.reached, batch->next_offset().value());
      }
      evidence_.fetched[key] = std::max(evidence_.fetched[key], progress.reached);
    }
  }
}

void Witness::EndShareFetch(const Pending& pending, const SharedBytes& frame) {
  Second& second = ThisSecond();
  const auto take = [&](const PartitionKey& partition, const Record& record) {
    ++second.read;
    groups_seen_.OnDelivery(pending.commits.group, partition, record.offset.value());
    int64_t& fetched = evidence_.fetched[partition];
    fetched = std::max(fetched, record.offset.value() + 1);
  };
  for (const PartitionKey& partition : ForEachAcquired(frame, pending.version, *names_, take))
    evidence_.fetched.try_emplace(partition, 0);
}

// A group that has committed before goes on there.
void Witness::EndOffsetFetch(const Pending& pending, const SharedBytes& frame) {
  const auto answer = ReadAnswer<kafka::OffsetFetchResponse>(frame, pending.version);
  if (!answer) return;
  const auto begin = [this](const std::string& group, const std::string& topic, int32_t partition,
                            int64_t offset) {
    if (topic.empty() || offset < 0) return;
    Progress& progress = progress_[{group, {topic, partition}}];
    progress.reached = std::max(progress.reached, offset);
  };
  for (const auto& topic : answer->topics) {
    for (const auto& partition : topic.partitions) {
      begin(pending.group, topic.name, partition.partition_index, partition.committed_offset);
    }
  }
  for (const auto& group : answer->groups) {
    for (const auto& topic : group.topics) {
      for (const auto& partition : topic.partitions) {
        begin(group.group_id, NameOf(topic.name, topic.topic_id), partition.partition_index,
              partition.committed_offset);
      }
    }
  }
}

void Witness::OnDone(uint64_t number, const SharedBytes& frame) {
  const auto found = pending_.find(number);
  if (found == pending_.end() || found->second.commits.empty()) return;
  const Pending& pending = found->second;
  groups_seen_.OnAnswer(pending.client, pending.commits, static_cast<ApiKey>(pending.api),
                        pending.version, frame);
}

void Witness::OnAnswer(uint64_t number, const SharedBytes& frame) {
  const auto node = pending_.extract(number);
  if (node.empty()) return;
  const Pending& pending = node.mapped();
  switch (static_cast<ApiKey>(pending.api)) {
    case ApiKey::kProduce:
      return EndProduce(pending, frame);
    case ApiKey::kFetch:
      return EndFetch(pending, frame);
    case ApiKey::kShareFetch:
      return EndShareFetch(pending, frame);
    case ApiKey::kOffsetFetch:
      return EndOffsetFetch(pending, frame);
    case ApiKey::kMetadata:
    case ApiKey::kCreateTopics:
    case ApiKey::kDeleteTopics:
      return EndAboutTopics(pending, frame);
    default:
      return;
  }
}

void Witness::OnConnectionEnd(uint64_t connection) {
  software_.erase(connection);
  services_.erase(connection);
  groups_seen_.OnConnectionEnd(connection);
  std::erase_if(pending_, [this, connection](const auto& one) {
    if (one.second.connection != connection) return false;
    for (const auto& [partition, writes] : one.second.writes) EndWrites(partition, writes, -1);
    return true;
  });
}

void Witness::OnFailure(const std::string& what, Micros duration, bool changes_address) {
  constexpr Micros kPause = std::chrono::seconds(5);
  if (what == kProgramKilled || what == kProgramExited) --unnamed_producer_;
  if (what == kProgramExited) return;
  const MonoTime now = clock_->Now();
  const auto latest = latest_failures_.find(what);
  if (latest != latest_failures_.end()) {
    Failure& failure = evidence_.failures[latest->second];
    if (now - failure.until <= kPause) {
      failure.until = std::max(failure.until, now + duration);
      ++failure.times;
      return;
    }
  }
  ThisSecond();  // times count from the first thing that happened
  latest_failures_[what] = evidence_.failures.size();
  evidence_.failures.push_back(
      {.at = now, .what = what, .until = now + duration, .changes_address = changes_address});
}

}  // namespace quorate::chaos
