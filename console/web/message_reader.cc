#include "console/web/message_reader.h"

#include <algorithm>
#include <utility>

#include "base/blocking_pool.h"
#include "base/event_loop.h"
#include "client/check_code.h"
#include "console/web/broker_caller.h"
#include "console/web/list_offsets.h"
#include "proto/kafka/messages/fetch.h"
#include "proto/kafka/messages/list_offsets.h"

namespace quorate {
namespace {

constexpr int16_t kFetchVersion = 12;  // the last that names topics
constexpr int32_t kPieceBytes = 1 << 20;
constexpr int8_t kReadUncommitted = 0;
constexpr int8_t kReadCommitted = 1;

// The one partition of an answer.
template <typename Topics>
auto OnlyPartition(const Topics& topics) -> decltype(&topics[0].partitions[0]) {
  return topics.size() == 1 && topics[0].partitions.size() == 1 ? &topics[0].partitions[0]
                                                                : nullptr;
}

StretchTransactions TransactionsIn(const kafka::fetch_response::PartitionData& told) {
  StretchTransactions transactions = {Offset(told.last_stable_offset)};
  if (!told.aborted_transactions) return transactions;
  for (const auto& aborted : *told.aborted_transactions) {
    transactions.aborted.emplace(aborted.first_offset, aborted.producer_id);
  }
  return transactions;
}

absl::Status NoAnswer() {
  return absl::DataLossError("the leader's answer is about another thing");
}

}  // namespace

struct MessageReader::Reading {
  MessageQuestion question;
  Done done;  // null once it was called
  MonoTime until;
  // Read up to the first open transaction, as then the leader tells which ones were aborted. What
  // is behind it is read as it is.
  bool committed = true;
  MessageAnswer answer;
};

void MessageReader::Read(const MessageQuestion& question, Done done) {
  if (reading_ >= kMostAtOnce) {
    return done(absl::ResourceExhaustedError("others read messages just now; try again"));
  }
  ++reading_;
  const auto reading = std::make_shared<Reading>(
      Reading{question,
              std::move(done),
              env_->loop->Now() + question.patience,
              true,
              {Offset(0), Offset(0), MessageStretch(Offset(0), Offset(0), 0, std::nullopt)}});
  AskOffset(reading, kEarliestOffset, [this, reading](Offset begin) {
    reading->answer.log_begin = begin;
    AskOffset(reading, kLatestOffset, [this, reading](Offset end) {
      reading->answer.log_end = end;
      const MessageQuestion& asked = reading->question;
      switch (asked.from) {
        case MessageQuestion::From::kStart:
          return Begin(reading, reading->answer.log_begin);
        case MessageQuestion::From::kEnd:
          return Begin(reading, end - static_cast<int64_t>(asked.most));
        case MessageQuestion::From::kOffset:
          return Begin(reading, Offset(asked.at));
        case MessageQuestion::From::kTime:
          return AskOffset(reading, asked.at, [this, reading, end](Offset found) {
            Begin(reading, found == kNoOffset ? end : found);  // none is as late
          });
      }
    });
  });
}

void MessageReader::AskOffset(const std::shared_ptr<Reading>& reading, int64_t timestamp,
                              absl::AnyInvocable<void(Offset)> done) {
  kafka::ListOffsetsRequest request;
  AskForOffset(reading->question.topic, reading->question.partition.value(), timestamp, &request);
  env_->brokers->Call(
      reading->question.leader, request, kListOffsetsVersion,
      guard_.Wrap([this, reading, done = std::move(done)](
                      const absl::StatusOr<kafka::ListOffsetsResponse>& response) mutable {
        if (!response.ok()) return Finish(reading, response.status());
        const auto* const found = OnlyPartition(response->topics);
        if (found == nullptr) return Finish(reading, NoAnswer());
        const absl::Status status = CheckCode(found->error_code);
        status.ok() ? done(Offset(found->offset)) : Finish(reading, status);
      }));
}

void MessageReader::Begin(const std::shared_ptr<Reading>& reading, Offset from) {
  MessageAnswer& answer = reading->answer;
  from = std::clamp(from, answer.log_begin, std::max(answer.log_begin, answer.log_end));
  answer.stretch = MessageStretch(from, answer.log_end, reading->question.most,
                                  reading->question.key, reading->question.text);
  Fetch(reading);
}

void MessageReader::Fetch(const std::shared_ptr<Reading>& reading) {
  const MessageStretch& stretch = reading->answer.stretch;
  if (stretch.full() || reading->answer.bytes >= reading->question.most_bytes ||
      env_->loop->Now() >= reading->until) {
    return Finish(reading, absl::OkStatus());
  }
  kafka::FetchRequest request;
  request.replica_id = -1;
  request.max_wait_ms = 0;
  request.min_bytes = 0;
  request.max_bytes = kPieceBytes;
  request.isolation_level = reading->committed ? kReadCommitted : kReadUncommitted;
  request.session_id = 0;
  request.session_epoch = -1;  // without a session
  request.topics.emplace_back().topic = reading->question.topic;
  auto& partition = request.topics.back().partitions.emplace_back();
  partition.partition = reading->question.partition.value();
  partition.fetch_offset = stretch.next().value();
  partition.partition_max_bytes = kPieceBytes;
  env_->brokers->Call(
      reading->question.leader, request, kFetchVersion,
      guard_.Wrap([this, reading](const absl::StatusOr<kafka::FetchResponse>& response) {
        if (!response.ok()) return Finish(reading, response.status());
        const auto* const found = OnlyPartition(response->responses);
        absl::Status status = CheckCode(response->error_code);
        if (status.ok() && found == nullptr) status = NoAnswer();
        if (status.ok()) status = CheckCode(found->error_code);
        if (!status.ok()) return Finish(reading, status);
        const SharedBytes batches = found->records.bytes();
        const bool stable = reading->answer.stretch.next() < Offset(found->last_stable_offset);
        if (stable != reading->committed) {  // it came to the open one, or that has ended
          reading->committed = stable;
          return Fetch(reading);
        }
        if (batches.empty()) return Finish(reading, absl::OkStatus());
        reading->answer.bytes += static_cast<int64_t>(batches.size());
        const Offset before = reading->answer.stretch.next();
        env_->pool->RunThen(
            env_->loop,
            [batches, transactions = TransactionsIn(*found),
             stretch = reading->answer.stretch]() mutable {
              const absl::Status taken = stretch.Take(batches.view(), transactions);
              return std::pair(std::move(stretch), taken);
            },
            guard_.Wrap([this, reading, before](std::pair<MessageStretch, absl::Status> result) {
              reading->answer.stretch = std::move(result.first);
              const bool moved = reading->answer.stretch.next() > before;
              if (!result.second.ok() || !moved) return Finish(reading, result.second);
              Fetch(reading);
            }));
      }));
}

void MessageReader::Finish(const std::shared_ptr<Reading>& reading, const absl::Status& status) {
  if (!reading->done) return;
  --reading_;
  auto done = std::exchange(reading->done, nullptr);
  status.ok() ? done(std::move(reading->answer)) : done(status);
}

}  // namespace quorate
