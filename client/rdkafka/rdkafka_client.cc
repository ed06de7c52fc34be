#include "client/rdkafka/rdkafka_client.h"

#include <librdkafka/rdkafka.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <iterator>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/status_macros.h"
#include "client/rdkafka/rdkafka_sasl.h"
#include "client/rdkafka/rdkafka_security.h"
#include "client/rdkafka/retried_errors.h"
#include "proto/kafka/status_to_error.h"
#include "security/login/hide_secrets.h"
#include "security/tls/library_contexts.h"

namespace quorate {
namespace {

constexpr size_t kErrorText = 512;
// How long a consumer that is given partitions waits to hear where they begin.
constexpr int kBeginningMs = 5000;
constexpr int kLoginStepMs = 200;

// What a broker answered is carried as such; what the library says itself has its name in the text.
absl::Status ToStatus(rd_kafka_resp_err_t error, const std::string& text) {
  if (error == RD_KAFKA_RESP_ERR_NO_ERROR) return absl::OkStatus();
  if (error >= RD_KAFKA_RESP_ERR_UNKNOWN) {
    return kafka::KafkaStatus(kafka::ErrorFromCode(static_cast<int16_t>(error)), text);
  }
  const std::string named = absl::StrFormat("%s (%s)", text, rd_kafka_err2name(error));
  switch (error) {
    case RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC:
    case RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION:
      return absl::NotFoundError(named);
    case RD_KAFKA_RESP_ERR__TIMED_OUT:
    case RD_KAFKA_RESP_ERR__MSG_TIMED_OUT:
      return absl::DeadlineExceededError(named);
    case RD_KAFKA_RESP_ERR__TRANSPORT:
    case RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN:
      return absl::UnavailableError(named);
    default:
      return absl::InternalError(named);
  }
}

absl::Status FromError(rd_kafka_resp_err_t error, std::string_view what) {
  if (error == RD_KAFKA_RESP_ERR_NO_ERROR) return absl::OkStatus();
  return ToStatus(error, absl::StrFormat("%s: %s", what, rd_kafka_err2str(error)));
}

using ConfPtr = std::unique_ptr<rd_kafka_conf_t, void (*)(rd_kafka_conf_t*)>;

using ListPtr =
    std::unique_ptr<rd_kafka_topic_partition_list_t, void (*)(rd_kafka_topic_partition_list_t*)>;

ListPtr ListOf(const Consumer::Positions& positions) {
  ListPtr list(rd_kafka_topic_partition_list_new(static_cast<int>(positions.size())),
               rd_kafka_topic_partition_list_destroy);
  for (const auto& [partition, offset] : positions) {
    rd_kafka_topic_partition_list_add(list.get(), partition.first.c_str(), partition.second)
        ->offset = offset;
  }
  return list;
}

// What auto.offset.reset says, in the library's words for offsets.
std::optional<int64_t> ResetOf(const ClientProperties& properties) {
  const auto set = properties.find("auto.offset.reset");
  const std::string value = set == properties.end() ? "latest" : set->second;
  for (const char* word : {"earliest", "smallest", "beginning"}) {
    if (value == word) return RD_KAFKA_OFFSET_BEGINNING;
  }
  for (const char* word : {"latest", "largest", "end"}) {
    if (value == word) return RD_KAFKA_OFFSET_END;
  }
  return std::nullopt;
}

void IgnoreLog(const rd_kafka_t*, int, const char*, const char*) {}
void WatchLog(const rd_kafka_t*, int, const char*, const char* line) { NoteRetriedError(line); }

// Takes `conf` if it succeeds. With OAUTHBEARER, `refresh_token` runs on a thread of the library,
// so that it also runs while the owner does not poll.
absl::StatusOr<rd_kafka_t*> NewClient(rd_kafka_type_t type, const ClusterAccess& access,
                                      ConfPtr& conf,
                                      void (*refresh_token)(rd_kafka_t*, const char*, void*)) {
  const bool has_tokens = access.security().sasl.bearer_tokens != nullptr;
  if (has_tokens) {
    rd_kafka_conf_set_oauthbearer_token_refresh_cb(conf.get(), refresh_token);
    rd_kafka_conf_enable_sasl_queue(conf.get(), 1);
  }
  char error[kErrorText];
  rd_kafka_t* client = nullptr;
  Q_RETURN_IF_ERROR(CreateWithSettings(access.security().tls(), [&] {
    client = rd_kafka_new(type, conf.get(), error, sizeof(error));
  }));
  if (client == nullptr) return absl::InvalidArgumentError(error);
  static_cast<void>(conf.release());
  // This fails if a property has selected another mechanism, which needs no token.
  if (has_tokens) rd_kafka_error_destroy(rd_kafka_sasl_background_callbacks_enable(client));
  return client;
}

absl::StatusOr<ConfPtr> MakeConf(const ClusterAccess& access, const ClientProperties& properties) {
  ClientProperties all = properties;
  if (!access.security().ciphers.empty()) all.erase("ssl.cipher.suites");  // in Java's names
  ClientProperties loaded = PropertiesOf(access);
  for (const std::string part : {"ssl.ca.", "ssl.key.", "ssl.certificate."}) {
    if (all.contains(part + "location")) loaded.erase(part + "pem");
  }
  all.merge(loaded);  // what is there stays
  Q_RETURN_IF_ERROR(PrepareSasl(access.security(), &all));
  ConfPtr conf(rd_kafka_conf_new(), rd_kafka_conf_destroy);
  char error[kErrorText];
  for (const auto& [key, value] : all) {
    const auto result =
        rd_kafka_conf_set(conf.get(), key.c_str(), value.c_str(), error, sizeof(error));
    if (result == RD_KAFKA_CONF_OK) continue;
    // An unknown key may be a misspelt one with a secret.
    const bool is_hidden = result == RD_KAFKA_CONF_UNKNOWN || IsSecretKey(key);
    return absl::InvalidArgumentError(
        absl::StrFormat("%s%s: %s", key, is_hidden ? "" : "=" + value, error));
  }
  // Connection losses are part of life; errors that matter reach the caller by return value.
  if (!properties.contains("debug")) rd_kafka_conf_set_log_cb(conf.get(), IgnoreLog);
  rd_kafka_conf_set_throttle_cb(
      conf.get(), [](rd_kafka_t*, const char*, int32_t, int ms, void*) { NoteThrottle(ms); });
  return conf;
}

std::optional<std::string_view> Bytes(const void* data, size_t size) {
  if (data == nullptr) return std::nullopt;
  return std::string_view(static_cast<const char*>(data), size);
}

std::vector<ClientHeader> HeadersOf(const rd_kafka_message_t* message) {
  std::vector<ClientHeader> headers;
  rd_kafka_headers_t* list = nullptr;
  if (rd_kafka_message_headers(message, &list) != RD_KAFKA_RESP_ERR_NO_ERROR) return headers;
  const char* name = nullptr;
  const void* value = nullptr;
  size_t size = 0;
  for (size_t i = 0;
       rd_kafka_header_get_all(list, i, &name, &value, &size) == RD_KAFKA_RESP_ERR_NO_ERROR; ++i) {
    ClientHeader header{name, std::nullopt};
    if (value != nullptr) header.value.emplace(static_cast<const char*>(value), size);
    headers.push_back(std::move(header));
  }
  return headers;
}

// Errors that a client waits out.
bool IsTemporary(rd_kafka_resp_err_t error) {
  switch (error) {
    case RD_KAFKA_RESP_ERR__TRANSPORT:
    case RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN:
    case RD_KAFKA_RESP_ERR__RESOLVE:
    case RD_KAFKA_RESP_ERR__TIMED_OUT:
    case RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE:
    case RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION:
    case RD_KAFKA_RESP_ERR_COORDINATOR_LOAD_IN_PROGRESS:
    case RD_KAFKA_RESP_ERR_COORDINATOR_NOT_AVAILABLE:
    case RD_KAFKA_RESP_ERR_NOT_COORDINATOR:
      return true;
    default:
      return false;
  }
}

// Whether an error is that of TLS or a login.
bool IsRefusal(int error) {
  return error == RD_KAFKA_RESP_ERR__AUTHENTICATION || error == RD_KAFKA_RESP_ERR__SSL;
}

// Asks for metadata until a server answers, or `refusal` has found one.
absl::Status WaitUntilLetIn(rd_kafka_t* handle, int timeout_ms,
                            absl::FunctionRef<absl::Status()> refusal) {
  const auto end = std::chrono::steady_clock::now() + std::chrono::milliseconds(timeout_ms);
  while (std::chrono::steady_clock::now() < end) {
    const rd_kafka_metadata_t* metadata = nullptr;
    const rd_kafka_resp_err_t error =
        rd_kafka_metadata(handle, /*all_topics=*/0, nullptr, &metadata, kLoginStepMs);
    if (error == RD_KAFKA_RESP_ERR_NO_ERROR) {
      rd_kafka_metadata_destroy(metadata);
      return absl::OkStatus();
    }
    Q_RETURN_IF_ERROR(refusal());
  }
  return absl::DeadlineExceededError(absl::StrFormat("no server responded in %d ms", timeout_ms));
}

// What has made the client unusable; OK if nothing has.
absl::Status FatalErrorOf(rd_kafka_s* handle) {
  std::array<char, 256> why{};
  const rd_kafka_resp_err_t fatal = rd_kafka_fatal_error(handle, why.data(), why.size());
  return ToStatus(fatal, why.data());
}

}  // namespace

std::vector<std::string> DropUnknown(ClientProperties* properties) {
  const ConfPtr conf(rd_kafka_conf_new(), rd_kafka_conf_destroy);
  std::vector<std::string> unknown;
  char error[kErrorText];
  for (auto it = properties->begin(); it != properties->end();) {
    const bool taken = rd_kafka_conf_set(conf.get(), it->first.c_str(), it->second.c_str(), error,
                                         sizeof(error)) == RD_KAFKA_CONF_OK;
    if (!taken) unknown.push_back(it->first);
    it = taken ? std::next(it) : properties->erase(it);
  }
  return unknown;
}

absl::StatusOr<std::unique_ptr<Producer>> Producer::Create(const ClusterAccess& access,
                                                           const ClientProperties& properties,
                                                           ReportHandler on_report,
                                                           bool watch_retries) {
  ClientProperties complete = properties;
  // Keys go where Kafka's own producer puts them; the library's default is another hash.
  complete.try_emplace("partitioner", "murmur2_random");
  watch_retries = watch_retries && complete.try_emplace("debug", "msg").second;
  Q_ASSIGN_OR_RETURN(ConfPtr conf, MakeConf(access, complete));
  if (watch_retries) rd_kafka_conf_set_log_cb(conf.get(), WatchLog);
  std::unique_ptr<Producer> producer(new Producer());
  producer->on_report_ = std::move(on_report);
  rd_kafka_conf_set_opaque(conf.get(), producer.get());
  rd_kafka_conf_set_dr_msg_cb(conf.get(), &Producer::OnReport);
  rd_kafka_conf_set_error_cb(conf.get(), [](rd_kafka_t*, int error, const char* why, void* self) {
    if (error == RD_KAFKA_RESP_ERR__AUTHENTICATION) NoteFailedLogin(why);
    if (IsRefusal(error)) static_cast<Producer*>(self)->refused_ = absl::PermissionDeniedError(why);
  });
  producer->tokens_ = access.security().sasl.bearer_tokens;
  const auto refresh = [](rd_kafka_t* handle, const char*, void* self) {
    RefreshBearerToken(handle, *static_cast<Producer*>(self)->tokens_);
  };
  Q_ASSIGN_OR_RETURN(producer->handle_, NewClient(RD_KAFKA_PRODUCER, access, conf, refresh));
  return producer;
}

Producer::~Producer() {
  if (handle_ == nullptr) return;
  rd_kafka_purge(handle_, RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
  rd_kafka_destroy_flags(handle_, RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE);
}

absl::Status Producer::WaitForLogin(int timeout_ms) {
  return WaitUntilLetIn(handle_, timeout_ms, [this] {
    Poll(0);
    return refused_;
  });
}

void Producer::OnReport(rd_kafka_s* handle, const rd_kafka_message_s* message, void* self) {
  DeliveryReport report;
  report.status = ToStatus(message->err, rd_kafka_err2str(message->err));
  if (message->err == RD_KAFKA_RESP_ERR__PURGE_QUEUE) {  // A fatal error empties the queue.
    if (absl::Status fatal = FatalErrorOf(handle); !fatal.ok()) report.status = std::move(fatal);
  }
  report.partition = message->partition;
  report.offset = message->offset;
  report.opaque = reinterpret_cast<uint64_t>(message->_private);
  report.bytes = message->key_len + message->len;
  static_cast<Producer*>(self)->on_report_(report);
}

absl::Status Producer::Produce(const std::string& topic, std::optional<std::string_view> key,
                               std::optional<std::string_view> value,
                               const std::vector<ClientHeader>& headers, uint64_t opaque,
                               int64_t max_block_ms) {
  for (int64_t waited_ms = 0;;) {
    rd_kafka_headers_t* list = nullptr;
    if (!headers.empty()) {
      list = rd_kafka_headers_new(headers.size());
      for (const ClientHeader& header : headers) {
        rd_kafka_header_add(list, header.name.c_str(), -1,
                            header.value ? header.value->data() : nullptr,
                            header.value ? static_cast<ssize_t>(header.value->size()) : 0);
      }
    }
    void* key_bytes = key ? const_cast<char*>(key->data()) : nullptr;
    const size_t key_size = key ? key->size() : 0;
    void* value_bytes = value ? const_cast<char*>(value->data()) : nullptr;
    const size_t value_size = value ? value->size() : 0;
    void* tag = reinterpret_cast<void*>(opaque);
    const rd_kafka_resp_err_t error = rd_kafka_producev(
        handle_, RD_KAFKA_V_TOPIC(topic.c_str()), RD_KAFKA_V_KEY(key_bytes, key_size),
        RD_KAFKA_V_VALUE(value_bytes, value_size), RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
        RD_KAFKA_V_HEADERS(list), RD_KAFKA_V_OPAQUE(tag), RD_KAFKA_V_END);
    if (error == RD_KAFKA_RESP_ERR_NO_ERROR) return absl::OkStatus();
    if (list != nullptr) rd_kafka_headers_destroy(list);
    if (absl::Status fatal = FatalErrorOf(handle_); !fatal.ok()) return fatal;
    // A record that is larger than the empty queue never fits.
    const bool may_wait = waited_ms < max_block_ms && rd_kafka_outq_len(handle_) > 0;
    if (error != RD_KAFKA_RESP_ERR__QUEUE_FULL || !may_wait)
      return FromError(error, "record not accepted");
    if (rd_kafka_poll(handle_, 100) == 0) waited_ms += 100;
  }
}

void Producer::Poll(int timeout_ms) { rd_kafka_poll(handle_, timeout_ms); }

absl::Status Producer::Flush(int timeout_ms) {
  if (rd_kafka_flush(handle_, timeout_ms) == RD_KAFKA_RESP_ERR_NO_ERROR) return absl::OkStatus();
  return absl::DeadlineExceededError(absl::StrFormat("%d records not acknowledged within %d ms",
                                                     rd_kafka_outq_len(handle_), timeout_ms));
}

absl::StatusOr<std::unique_ptr<Consumer>> Consumer::Create(const ClusterAccess& access,
                                                           const ClientProperties& properties) {
  Q_ASSIGN_OR_RETURN(ConfPtr conf, MakeConf(access, properties));
  std::unique_ptr<Consumer> consumer(new Consumer());
  consumer->reset_ = ResetOf(properties);
  rd_kafka_conf_set_opaque(conf.get(), consumer.get());
  rd_kafka_conf_set_rebalance_cb(conf.get(), [](rd_kafka_t* handle, rd_kafka_resp_err_t error,
                                                rd_kafka_topic_partition_list_t* list, void* self) {
    OnRebalance(handle, error, list, self);
  });
  rd_kafka_conf_set_error_cb(conf.get(), [](rd_kafka_t*, int error, const char* why, void* self) {
    if (error == RD_KAFKA_RESP_ERR__AUTHENTICATION) NoteFailedLogin(why);
    if (IsRefusal(error)) static_cast<Consumer*>(self)->refused_ = absl::PermissionDeniedError(why);
  });
  consumer->tokens_ = access.security().sasl.bearer_tokens;
  const auto refresh = [](rd_kafka_t* handle, const char*, void* self) {
    RefreshBearerToken(handle, *static_cast<Consumer*>(self)->tokens_);
  };
  Q_ASSIGN_OR_RETURN(consumer->handle_, NewClient(RD_KAFKA_CONSUMER, access, conf, refresh));
  rd_kafka_poll_set_consumer(consumer->handle_);
  return consumer;
}

Consumer::~Consumer() {
  Close();
  if (handle_ != nullptr) rd_kafka_destroy(handle_);
}

void Consumer::OnRebalance(rd_kafka_s* handle, int error, rd_kafka_topic_partition_list_s* list,
                           void* self) {
  auto& consumer = *static_cast<Consumer*>(self);
  auto& given = consumer.given_;
  const auto& before_revocation = consumer.before_revocation_;
  const bool cooperative = std::string_view(rd_kafka_rebalance_protocol(handle)) == "COOPERATIVE";
  const bool assign = error == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS;
  if (!assign && before_revocation) before_revocation();
  const Positions beginnings = assign ? consumer.FixBeginnings(list) : Positions();
  if (!cooperative) {
    given.reset();
    rd_kafka_assign(handle, assign ? list : nullptr);
  } else {
    rd_kafka_error_t* refused = assign ? rd_kafka_incremental_assign(handle, list)
                                       : rd_kafka_incremental_unassign(handle, list);
    if (refused != nullptr) rd_kafka_error_destroy(refused);
  }
  IgnoreError(consumer.StorePositions(beginnings), "it is only known once records were read, then");
  if (assign && !given) given.emplace();
  for (int i = 0; given && i < list->cnt; ++i) {
    const std::pair<std::string, int32_t> partition(list->elems[i].topic, list->elems[i].partition);
    if (assign) {
      (*given)[partition] = {};
    } else {
      given->erase(partition);
    }
  }
}

void Consumer::DropMessage() {
  if (message_ != nullptr) rd_kafka_message_destroy(message_);
  message_ = nullptr;
}

void Consumer::Close() {
  if (handle_ == nullptr || std::exchange(closed_, true)) return;
  DropMessage();
  rd_kafka_consumer_close(handle_);
}

absl::Status Consumer::WaitForLogin(int timeout_ms) {
  return WaitUntilLetIn(handle_, timeout_ms, [this] {
    // Without partitions nothing comes but what is told of the connection.
    message_ = rd_kafka_consumer_poll(handle_, 0);
    DropMessage();
    return refused_;
  });
}

absl::Status Consumer::Subscribe(const std::vector<std::string>& topics) {
  rd_kafka_topic_partition_list_t* list =
      rd_kafka_topic_partition_list_new(static_cast<int>(topics.size()));
  for (const std::string& topic : topics) {
    rd_kafka_topic_partition_list_add(list, topic.c_str(), RD_KAFKA_PARTITION_UA);
  }
  subscribed_ = true;
  const rd_kafka_resp_err_t error = rd_kafka_subscribe(handle_, list);
  rd_kafka_topic_partition_list_destroy(list);
  return FromError(error, "subscribe");
}

absl::Status Consumer::Assign(const std::vector<std::pair<std::string, int32_t>>& partitions,
                              int64_t offset, const Positions& known) {
  starts_at_reset_ = offset == reset_;
  Positions positions = known;
  given_.emplace();
  for (const auto& partition : partitions) {
    positions.try_emplace(partition, offset);
    (*given_)[partition] = {};
  }
  const ListPtr list = ListOf(positions);
  return FromError(rd_kafka_assign(handle_, list.get()), "assign");
}

// The leader of a new partition may not know of it yet. librdkafka then repeats the lookup every
// 100 ms, but for the offset of auto.offset.reset, which must therefore be the wanted one.
bool Consumer::MayRetryOffsetLookup() {
  constexpr int kRetries = 10;
  return message_->err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART && starts_at_reset_ &&
         message_->rkt != nullptr &&
         std::string_view(rd_kafka_message_errstr(message_))
             .starts_with("Failed to query logical offset") &&
         ++failed_lookups_[{rd_kafka_topic_name(message_->rkt), message_->partition}] <= kRetries;
}

absl::StatusOr<Consumer::Polled> Consumer::Poll(int timeout_ms) {
  QCHECK(handle_ != nullptr);
  DropMessage();
  message_ = rd_kafka_consumer_poll(handle_, timeout_ms);
  Polled polled;
  if (message_ == nullptr) return polled;
  if (message_->err == RD_KAFKA_RESP_ERR__PARTITION_EOF) {
    polled.end_of_partition = message_->partition;
    const std::pair<std::string, int32_t> partition(rd_kafka_topic_name(message_->rkt),
                                                    message_->partition);
    if (given_ && given_->contains(partition)) (*given_)[partition].is_at_end = true;
    return polled;
  }
  if (message_->err != RD_KAFKA_RESP_ERR_NO_ERROR) {
    polled.all_brokers_down = message_->err == RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN;
    if (IsTemporary(message_->err) || MayRetryOffsetLookup()) return polled;
    // The library looks for a coordinator even if it is given its partitions.
    if (!subscribed_ && message_->err == RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED)
      return polled;
    return ToStatus(message_->err, rd_kafka_message_errstr(message_));
  }
  ConsumedRecord record;
  record.topic = rd_kafka_topic_name(message_->rkt);
  record.partition = message_->partition;
  record.offset = message_->offset;
  rd_kafka_timestamp_type_t kind = RD_KAFKA_TIMESTAMP_NOT_AVAILABLE;
  record.timestamp_ms = rd_kafka_message_timestamp(message_, &kind);
  record.append_time = kind == RD_KAFKA_TIMESTAMP_LOG_APPEND_TIME;
  record.key = Bytes(message_->key, message_->key_len);
  record.value = Bytes(message_->payload, message_->len);
  record.headers = HeadersOf(message_);
  polled.record = std::move(record);
  return polled;
}

std::optional<size_t> Consumer::partitions_given() const {
  if (!given_) return std::nullopt;
  return given_->size();
}

bool Consumer::AtEnd() const {
  return given_ && std::all_of(given_->begin(), given_->end(),
                               [](const auto& partition) { return partition.second.is_at_end; });
}

bool Consumer::NoteRead(const ConsumedRecord& record) {
  if (!given_) return false;
  const auto found = given_->find({std::string(record.topic), record.partition});
  if (found == given_->end() || found->second.is_at_end) return false;
  Progress& progress = found->second;
  if (progress.end < 0) {
    int64_t start = 0;
    rd_kafka_get_watermark_offsets(handle_, found->first.first.c_str(), record.partition, &start,
                                   &progress.end);
    if (progress.end <= record.offset) progress.end = -1;  // It is from before this fetch.
  }
  progress.is_at_end = progress.end >= 0 && record.offset + 1 >= progress.end;
  return progress.is_at_end;
}

absl::Status Consumer::StorePositions(const Positions& positions) {
  if (positions.empty()) return absl::OkStatus();
  const ListPtr list = ListOf(positions);
  return FromError(rd_kafka_offsets_store(handle_, list.get()), "offsets not stored");
}

Consumer::Positions Consumer::FixBeginnings(rd_kafka_topic_partition_list_s* list) {
  Positions beginnings;
  if (!reset_ || list->cnt == 0 ||
      rd_kafka_committed(handle_, list, kBeginningMs) != RD_KAFKA_RESP_ERR_NO_ERROR) {
    return beginnings;
  }
  for (int i = 0; i < list->cnt; ++i) {
    rd_kafka_topic_partition_t& one = list->elems[i];
    if (one.err != RD_KAFKA_RESP_ERR_NO_ERROR || one.offset >= 0) continue;
    const auto bounds = QueryWatermarks(one.topic, one.partition, kBeginningMs);
    if (!bounds.ok()) return beginnings;
    one.offset = *reset_ == RD_KAFKA_OFFSET_BEGINNING ? bounds->first : bounds->second;
    beginnings[{one.topic, one.partition}] = one.offset;
  }
  return beginnings;
}

absl::Status Consumer::Commit() {
  const rd_kafka_resp_err_t error = rd_kafka_commit(handle_, nullptr, /*async=*/0);
  if (error == RD_KAFKA_RESP_ERR__NO_OFFSET) return absl::OkStatus();
  return FromError(error, "offsets not committed");
}

absl::StatusOr<std::pair<int64_t, int64_t>> Consumer::QueryWatermarks(const std::string& topic,
                                                                      int32_t partition,
                                                                      int timeout_ms) {
  std::pair<int64_t, int64_t> bounds;
  Q_RETURN_IF_ERROR(
      FromError(rd_kafka_query_watermark_offsets(handle_, topic.c_str(), partition, &bounds.first,
                                                 &bounds.second, timeout_ms),
                absl::StrFormat("offsets of %s-%d", topic, partition)));
  return bounds;
}

absl::StatusOr<int32_t> Consumer::PartitionCount(const std::string& topic, int timeout_ms) {
  rd_kafka_topic_t* handle = rd_kafka_topic_new(handle_, topic.c_str(), nullptr);
  const rd_kafka_metadata_t* metadata = nullptr;
  const rd_kafka_resp_err_t error =
      rd_kafka_metadata(handle_, /*all_topics=*/0, handle, &metadata, timeout_ms);
  absl::StatusOr<int32_t> count = absl::NotFoundError(absl::StrFormat("no topic %s", topic));
  if (error != RD_KAFKA_RESP_ERR_NO_ERROR) {
    count = FromError(error, "metadata");
  } else {
    for (int i = 0; i < metadata->topic_cnt; ++i) {
      const rd_kafka_metadata_topic& entry = metadata->topics[i];
      if (topic != entry.topic) continue;
      count = entry.partition_cnt;
      if (entry.err != RD_KAFKA_RESP_ERR_NO_ERROR) {
        count = ToStatus(entry.err, rd_kafka_err2str(entry.err));
      }
    }
    rd_kafka_metadata_destroy(metadata);
  }
  rd_kafka_topic_destroy(handle);
  return count;
}

}  // namespace quorate
