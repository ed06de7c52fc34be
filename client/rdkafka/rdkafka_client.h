// client/rdkafka/rdkafka_client.h
//
// Producer and Consumer: thin, blocking owners of librdkafka handles, for the command line tools
// and the demo. librdkafka is an independent witness: of Quorate's own protocol code only the names
// of errors are used here. What a broker answered is a KafkaStatus.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/blocking/cluster_access.h"

struct rd_kafka_s;
struct rd_kafka_message_s;
struct rd_kafka_topic_partition_list_s;

namespace quorate {

// librdkafka's own configuration keys and values.
using ClientProperties = std::map<std::string, std::string>;

// Takes out what the library has no such setting for, or no such value, and returns the names:
// files for Java's clients have more than it knows.
std::vector<std::string> DropUnknown(ClientProperties* properties);

struct ClientHeader {
  std::string name;
  std::optional<std::string> value;
};

// One delivered or failed record; `opaque` is what Produce was given.
struct DeliveryReport {
  absl::Status status;
  int32_t partition = -1;
  int64_t offset = -1;
  uint64_t opaque = 0;
  size_t bytes = 0;  // of key and value
};

// Produces records. Owned by one thread, which also gets the reports (inside Poll and Flush).
class Producer {
 public:
  using ReportHandler = std::function<void(const DeliveryReport&)>;

  // Of what `access` says `properties` may say something else. Keys choose partitions as in Kafka's
  // own producer, unless a partitioner is named.
  // `watch_retries` enables TakeRetriedError, unless the property "debug" is set.
  // ERRORS: kInvalidArgument for a property librdkafka refuses.
  static absl::StatusOr<std::unique_ptr<Producer>> Create(const ClusterAccess& access,
                                                          const ClientProperties& properties,
                                                          ReportHandler on_report,
                                                          bool watch_retries = false);
  ~Producer();
  Producer(const Producer&) = delete;
  Producer& operator=(const Producer&) = delete;

  // Returns once a server has let the client in. Else that shows by records that time out.
  // BLOCKS. ERRORS: kPermissionDenied, with the reason: TLS or the login failed; kDeadlineExceeded.
  absl::Status WaitForLogin(int timeout_ms);

  // Queues one record; waits while the queue is full. nullopt = null key or value.
  // ERRORS: kInternal with librdkafka's reason, also if the queue stays full for `max_block_ms`.
  absl::Status Produce(const std::string& topic, std::optional<std::string_view> key,
                       std::optional<std::string_view> value,
                       const std::vector<ClientHeader>& headers, uint64_t opaque,
                       int64_t max_block_ms = INT64_MAX);

  // Delivers reports that are due, waiting for one at most `timeout_ms`.
  void Poll(int timeout_ms);

  // Waits until every record is reported, at most `timeout_ms`.
  // ERRORS: kDeadlineExceeded with how many are left.
  absl::Status Flush(int timeout_ms);

 private:
  Producer() = default;
  static void OnReport(rd_kafka_s* handle, const rd_kafka_message_s* message, void* self);
  rd_kafka_s* handle_ = nullptr;
  std::shared_ptr<BearerTokenSource> tokens_;  // null without OAUTHBEARER
  ReportHandler on_report_;
  absl::Status refused_;  // why TLS or a login failed last
};

// A consumed record; the views hold until the next Poll.
struct ConsumedRecord {
  std::string_view topic;
  int32_t partition = -1;
  int64_t offset = -1;
  int64_t timestamp_ms = -1;
  bool append_time = false;
  std::optional<std::string_view> key;
  std::optional<std::string_view> value;
  std::vector<ClientHeader> headers;
};

// Consumes records, as a group member or from assigned partitions. Owned by one thread.
class Consumer {
 public:
  // As Producer::Create.
  static absl::StatusOr<std::unique_ptr<Consumer>> Create(const ClusterAccess& access,
                                                          const ClientProperties& properties);
  ~Consumer();  // closes; leaves the group
  Consumer(const Consumer&) = delete;
  Consumer& operator=(const Consumer&) = delete;

  // As of a Producer. REQUIRES: before Subscribe and Assign.
  absl::Status WaitForLogin(int timeout_ms);

  absl::Status Subscribe(const std::vector<std::string>& topics);
  // Reads given partitions, by topic and number, from an offset (or librdkafka's -2 beginning, -1
  // end). `known` has the offsets that those stand for, as far as the caller has looked them up.
  absl::Status Assign(const std::vector<std::pair<std::string, int32_t>>& partitions,
                      int64_t offset,
                      const std::map<std::pair<std::string, int32_t>, int64_t>& known);

  struct Polled {
    std::optional<ConsumedRecord> record;
    std::optional<int32_t> end_of_partition;  // with enable.partition.eof
    bool all_brokers_down = false;            // since now; it ends without a word
  };
  // Waits at most `timeout_ms` for something.
  // ERRORS: kUnavailable and others for errors that polling on does not cure (unknown topic, ...);
  // temporary ones (broker down) are not errors here.
  absl::StatusOr<Polled> Poll(int timeout_ms);

  // How many partitions are read at present; nullopt while the group has not said yet.
  std::optional<size_t> partitions_given() const;
  // True once each of them was read to the end it had then. Needs enable.partition.eof.
  bool AtEnd() const;
  // The library reports an end only after an empty fetch, which a busy partition never has. If this
  // is called for each record, a partition also ends at the high watermark that it had at its first
  // record. Returns true for the record that ends it.
  bool NoteRead(const ConsumedRecord& record);

  // By topic and partition: the offset that comes next.
  using Positions = std::map<std::pair<std::string, int32_t>, int64_t>;
  // Where the group goes on in these partitions; committed now and then, before another member gets
  // them and by Close. Only with enable.auto.offset.store=false: else what was polled counts. Where
  // nothing was committed, the place at which the group begins is stored by itself once a partition
  // is given: who reads on later finds also what this consumer did not come to.
  absl::Status StorePositions(const Positions& positions);
  // Called, inside Poll and Close, before the group takes partitions away.
  void BeforeRevocation(std::function<void()> handler) { before_revocation_ = std::move(handler); }

  // Commits what was polled so far, and waits for the answer.
  absl::Status Commit();
  // Leaves the group; no other call after it.
  void Close();

  // First and next offset of a partition.
  absl::StatusOr<std::pair<int64_t, int64_t>> QueryWatermarks(const std::string& topic,
                                                              int32_t partition, int timeout_ms);
  // Number of partitions of `topic`. ERRORS: kNotFound; kUnavailable.
  absl::StatusOr<int32_t> PartitionCount(const std::string& topic, int timeout_ms);

 private:
  Consumer() = default;
  static void OnRebalance(rd_kafka_s* handle, int error, rd_kafka_topic_partition_list_s* list,
                          void* self);
  // Gives the partitions without committed offset the one where they begin, and returns those; none
  // if the brokers do not say it in time.
  Positions FixBeginnings(rd_kafka_topic_partition_list_s* list);
  bool MayRetryOffsetLookup();
  void DropMessage();
  rd_kafka_s* handle_ = nullptr;
  std::shared_ptr<BearerTokenSource> tokens_;  // null without OAUTHBEARER
  bool closed_ = false;
  bool starts_at_reset_ = true;  // false if Assign named another offset than auto.offset.reset
  std::map<std::pair<std::string, int32_t>, int> failed_lookups_;  // of offsets, by partition
  bool subscribed_ = false;
  rd_kafka_message_s* message_ = nullptr;
  struct Progress {
    int64_t end = -1;  // see NoteRead; negative: unknown
    bool is_at_end = false;
  };
  // By topic and partition.
  std::optional<std::map<std::pair<std::string, int32_t>, Progress>> given_;
  std::function<void()> before_revocation_;
  absl::Status refused_;  // why TLS or a login failed last
  // Where reading begins without a committed offset: librdkafka's -2 and -1; nullopt: nowhere.
  std::optional<int64_t> reset_;
};

}  // namespace quorate
