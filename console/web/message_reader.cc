#include "console/web/message_reader.h"

#include <algorithm>
#include <utility>

#include "admin/outages.h"
#include "admin/records.h"
#include "base/blocking_pool.h"
#include "base/event_loop.h"
#include "client/broker_channel.h"
#include "console/web/broker_caller.h"
#include "proto/kafka/messages/fetch.h"

namespace quorate {
namespace {

constexpr int32_t kPieceBytes = 1 << 20;

StretchTransactions TransactionsIn(const kafka::fetch_response::PartitionData& told) {
  StretchTransactions transactions = {Offset(told.last_stable_offset)};
  if (!told.aborted_transactions) return transactions;
  for (const auto& aborted : *told.aborted_transactions) {
    transactions.aborted.emplace(aborted.first_offset, aborted.producer_id);
  }
  return transactions;
}

// Finds the offsets of the log, and the stretch to read in it.
absl::StatusOr<MessageAnswer> Locate(BrokerClients& clients, const MessageQuestion& question) {
  using From = MessageQuestion::From;
  BrokerChannel& leader = clients.At(question.leader.value());
  const PartitionName name(question.topic, question.partition.value());
  Q_ASSIGN_OR_RETURN(const int64_t begin, OffsetAt(leader, name, kEarliest));
  Q_ASSIGN_OR_RETURN(const int64_t end, OffsetAt(leader, name, kLatest));
  int64_t from = question.from == From::kOffset ? question.at : begin;
  if (question.from == From::kEnd) from = end - static_cast<int64_t>(question.most);
  if (question.from == From::kTime) {
    Q_ASSIGN_OR_RETURN(from, OffsetAt(leader, name, question.at));
    if (from < 0) from = end;  // no record is as late
  }
  from = std::clamp(from, begin, std::max(begin, end));
  return MessageAnswer{
      Offset(begin), Offset(end),
      MessageStretch(Offset(from), Offset(end), question.most, question.key, question.text)};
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
  env_->brokers->Run([question](BrokerClients& clients) { return Locate(clients, question); },
                     guard_.Wrap([this, reading](absl::StatusOr<MessageAnswer> located) {
                       if (!located.ok()) return Finish(reading, located.status());
                       reading->answer = *std::move(located);
                       Fetch(reading);
                     }));
}

void MessageReader::Fetch(const std::shared_ptr<Reading>& reading) {
  const MessageStretch& stretch = reading->answer.stretch;
  if (stretch.full() || reading->answer.bytes >= reading->question.most_bytes ||
      env_->loop->Now() >= reading->until) {
    return Finish(reading, absl::OkStatus());
  }
  const auto fetch = [reading, offset = stretch.next().value()](BrokerClients& clients) {
    const MessageQuestion& at = reading->question;
    return FetchRecords(clients.At(at.leader.value()), {at.topic, at.partition.value()}, offset,
                        kPieceBytes, reading->committed);
  };
  env_->brokers->Run(
      fetch, guard_.Wrap([this, reading](const absl::StatusOr<FetchedPartition>& found) {
        if (!found.ok()) return Finish(reading, found.status());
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

std::string WhyOffline(const PartitionState& partition) {
  const std::vector<int32_t> replicas = NumbersOf(partition.replicas);
  return NoLeaderText({replicas.begin(), replicas.end()});
}

}  // namespace quorate
