#include "chaos/advice.h"

#include <algorithm>
#include <array>
#include <iterator>

namespace quorate::chaos {
namespace {

constexpr size_t kRemedies = static_cast<size_t>(Remedy::kOwnPlace) + 1;

constexpr std::string_view kTakePart =
    "let the application read the topic of --input in a consumer group, and write to that of "
    "--results";

constexpr std::string_view kOwnPlace =
    "save the place in the log only after the results are stored, or both in one transaction";

// For kDeliveryTime a row has the setting alone.
struct Row {
  std::string_view software;  // begins with
  std::array<std::string_view, kRemedies> advice;
};

constexpr Row kJava = {
    "apache-kafka-java",
    {"", "acks=all", "enable.idempotence=true", "delivery.timeout.ms", "auto.offset.reset=earliest",
     "commit only once the results are acknowledged (flush()), "
     "and those of all inputs before",
     "a longer max.poll.interval.ms, or a smaller max.poll.records",
     "a ConsumerRebalanceListener that drops what is left of partitions in onPartitionsRevoked() "
     "and onPartitionsLost()",
     "transactions, with sendOffsetsToTransaction() in place of commits",
     "sendOffsetsToTransaction() with consumer.groupMetadata()",
     "an exception ended the loop around poll(): catch it, or let the process end",
     "after abortTransaction() go back to the offsets that are committed: committed(), seek()",
     kTakePart,
     "commit offset + 1 of the last record that is done: new OffsetAndMetadata(record.offset() + "
     "1)",
     kOwnPlace}};

// Python, .NET, Go and Node clients that are made of librdkafka name it or themselves.
constexpr Row kLibrdkafka = {
    "librdkafka",
    {"", "acks=all", "enable.idempotence=true", "delivery.timeout.ms", "auto.offset.reset=earliest",
     "commit only once the results are delivered (flush()), and "
     "those of all inputs before",
     "a longer max.poll.interval.ms",
     "a rebalance callback that drops what is left of partitions that are revoked or lost",
     "transactions, with send_offsets_to_transaction() in place of commits",
     "send_offsets_to_transaction() with consumer_group_metadata()",
     "the loop around poll() has ended or hangs: continue after an error, or let the process exit",
     "after abort_transaction() go back to the offsets that are committed: committed(), seek()",
     kTakePart,
     "commit offset + 1 of the last message that is done, or commit(message=...), which does so",
     kOwnPlace}};

constexpr Row kRows[] = {
    kJava,
    kLibrdkafka,
    {"confluent-kafka", kLibrdkafka.advice},
    {"kgo",
     {"", "leave out kgo.RequiredAcks, or give it kgo.AllISRAcks()",
      "leave out kgo.DisableIdempotentWrite()", "kgo.RecordDeliveryTimeout()",
      "kgo.ConsumeResetOffset(kgo.NewOffset().AtStart())",
      "commit only once ProduceSync() returned, also for all "
      "inputs before",
      "a longer kgo.SessionTimeout and kgo.RebalanceTimeout",
      "kgo.OnPartitionsRevoked() and kgo.OnPartitionsLost() that drop what is left of partitions",
      "kgo.NewGroupTransactSession() in place of CommitRecords()",
      "kgo.NewGroupTransactSession() in place of offsets of your own",
      "an error ended the loop around PollFetches(): continue after it, or exit the process",
      "kgo.NewGroupTransactSession(), which reads the inputs again after an abort", kTakePart,
      "CommitRecords(), which commits what comes behind them, or an offset + 1 of your own",
      kOwnPlace}},
    {"sarama",
     {"", "Producer.RequiredAcks = sarama.WaitForAll",
      "Producer.Idempotent = true with Net.MaxOpenRequests = 1", "Net.ReadTimeout",
      "Consumer.Offsets.Initial = sarama.OffsetOldest",
      "MarkMessage() only once SendMessage() returned, also for all inputs before",
      "a longer Consumer.Group.Session.Timeout",
      "a ConsumeClaim() that returns when session.Context() is done",
      "transactions (Producer.Transaction.ID), with AddMessageToTxn() in place of MarkMessage()",
      "AddMessageToTxn() with the session's group",
      "a loop around Consume(), which returns at each rebalance and error",
      "after AbortTxn() go back to the first input of the transaction: ResetOffset()", kTakePart,
      "MarkMessage(), which counts on by itself, or MarkOffset() with offset + 1", kOwnPlace}},
    {"kafka-python",
     {"", "acks='all'", "enable_idempotence=True", "delivery_timeout_ms",
      "auto_offset_reset='earliest'",
      "commit only once the results are acknowledged (flush()), "
      "and those of all inputs before",
      "a longer max_poll_interval_ms, or a smaller max_poll_records",
      "a ConsumerRebalanceListener that drops what is left of partitions in "
      "on_partitions_revoked()",
      "transactions, with send_offsets_to_transaction() in place of commits",
      "a transactional_id that stays the same when another instance takes the partition over",
      "an exception ended the loop around the consumer: catch it, or let the process end",
      "after abort_transaction() go back to the offsets that are committed: committed(), seek()",
      kTakePart, "commit offset + 1 of the last record that is done, in OffsetAndMetadata",
      kOwnPlace}},
};

// kafkajs, for one, does not say who it is.
constexpr Row kUnknown = {
    "",
    {"", "acks=all",
     "an idempotent producer (enable.idempotence=true, idempotent: true); where the library has "
     "none, consumers that drop duplicates",
     "delivery.timeout.ms", "a start at the earliest offset (auto.offset.reset=earliest)",
     "commit an input only once its result is acknowledged, and those of all inputs before",
     "more time between two polls (max.poll.interval.ms, session.timeout.ms)",
     "drop what is left of partitions that are revoked or lost",
     "transactions, with the offsets of the inputs among what they commit",
     "say in the transaction which member commits, or use one transactional.id for a partition",
     "an error ended the loop around the consumer: continue after it, or exit the process",
     "after a transaction was aborted, read its inputs again, from the offsets that are committed",
     kTakePart, "commit the offset behind the last input that is done, offset + 1, not its own",
     kOwnPlace}};

// The remedies from kRemedies on are the same in every library.
constexpr std::string_view kGeneralAdvice[] = {
    "the write was rejected, and the application continued: check the delivery result "
    "of each record (a flush alone does not). On an error, retry or exit before the offset is "
    "committed, "
    "or write to a dead-letter topic (--results A+B)",
    "commit an offset only after the database has committed its result and those of all earlier "
    "inputs; a failed database write must not be skipped",
    "Kafka delivers an input again after a failure: give the result a unique key that stays the "
    "same, as for an upsert or an idempotency header, or "
    "store and check the offset in the same database transaction",
    "the consumer resumed beyond its committed offset: check where it seeks after an assignment",
    "a transaction committed the result without its input's offset: send the next offset of every "
    "partition that the transaction has processed",
    "the input was processed again after its transaction had committed: after an error or a "
    "rebalance, drop buffered records and resume at the committed offsets",
    "catch errors for each record: skip this input or write it to a dead-letter topic, and "
    "continue with the rest of its batch",
    "--poison sent this value twice: if that must not count twice, deduplicate by an id in the "
    "record, not by offset",
    "report success, or mark an input as sent, only after the broker has acknowledged its record "
    "or "
    "the database has committed it; after an error, retry or report the error",
    "the service rejects inputs after this failure: replace a failed client or connection, or let "
    "the process exit",
    "a call of --input-command failed and was repeated: if that must not count twice, deduplicate "
    "by an id in the request",
    "a call to a dependency failed, and the application continued: retry it, exit before the "
    "offset "
    "is committed, or write to a dead-letter topic (--results A+B)",
    "an input was probably applied twice or not at all: store state and offsets in one transaction "
    "(Kafka Streams: processing.guarantee=exactly_once_v2), or make the update idempotent",
    "acknowledge a record only after its result is stored, and release it if that fails; with "
    "implicit acknowledgement, the next poll or commit accepts all records of the previous poll",
    "no broker acknowledged these results. Either the library gave up during the fault, which only "
    "the "
    "delivery result of each record shows (a flush does not), or the application dropped the "
    "inputs, "
    "for example as too late",
    "the application wrote no result from then on, but kept committing: its writing task or "
    "producer "
    "has ended. Restart it after an error, or let the process exit",
    // AdviceFor adds it to that for kRestart.
    ". A broker also returned at a new address then, so check that the client looks it up again "
    "(Java: "
    "metadata.recovery.strategy=rebootstrap)"};
static_assert(kRemedies + std::size(kGeneralAdvice) ==
              static_cast<size_t>(Remedy::kFollowAddress) + 1);

}  // namespace

std::string AdviceFor(Remedy remedy, std::string_view software) {
  if (remedy == Remedy::kFollowAddress)
    return AdviceFor(Remedy::kRestart, software) + std::string(std::end(kGeneralAdvice)[-1]);
  if (remedy > Remedy::kOwnPlace)
    return std::string(kGeneralAdvice[static_cast<size_t>(remedy) - kRemedies]);
  const auto* row = std::find_if(std::begin(kRows), std::end(kRows), [software](const Row& one) {
    return software.starts_with(one.software);
  });
  if (row == std::end(kRows)) row = &kUnknown;
  const std::string advice(row->advice[static_cast<size_t>(remedy)]);
  // Automatic and manual commits are the same request, so this names no setting.
  if (remedy == Remedy::kCommitLater)
    return advice +
           "; a commit by a timer does not wait for that. Check each delivery result too, because "
           "a flush also returns after a failed write";
  // The traffic does not show what has stopped inside the application.
  if (remedy == Remedy::kRestart) {
    return "most often, " + advice +
           ". If it still polls, look for a worker that has ended, or partitions that stay paused";
  }
  if (remedy != Remedy::kDeliveryTime) return advice;
  return "the application, or its library after a timeout, sent them again as new records, which "
         "no idempotence covers: a longer " +
         advice + ", transactions, or a key by which consumers drop duplicates";
}

}  // namespace quorate::chaos
