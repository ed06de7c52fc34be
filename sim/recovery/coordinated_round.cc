#include "sim/recovery/coordinated_round.h"

#include <algorithm>
#include <functional>
#include <ranges>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "metadata/internal_topics.h"
#include "sim/recovery/stored_records.h"

namespace quorate::sim {

CoordinatedRound::CoordinatedRound(RecoveryCluster& cluster, size_t number)
    : cluster_(cluster),
      topic_{"accounts" + std::to_string(number), 2, 3, "flush-before-ack",
             cluster.scenario().topics.front().segment_ms} {
  cluster_.CreateTopics({topic_});
  TransactionHistory& transactions = *this;
  GroupHistory& groups = *this;
  for (int32_t i = 0; i < 2; ++i) {
    const std::string name = absl::StrFormat("%s-%d", topic_.name, i);
    SimClient& writer = cluster_.NewClient("transactor-" + name, {topic_.name});
    transactors_.push_back(std::make_unique<SimTransactor>(writer, i, name, PartitionsOf(topic_),
                                                           cluster_.history(), transactions));
    cluster_.RunAs(writer, [this] { transactors_.back()->Start(); });
    SimClient& member = cluster_.NewClient("member-" + name, {topic_.name});
    members_.push_back(
        std::make_unique<SimGroupMember>(member, GroupMemberOptions{.group = topic_.name},
                                         PartitionsOf(topic_), cluster_.history(), groups));
    cluster_.RunAs(member, [this] { members_.back()->Start(); });
  }
  if (cluster_.scenario().share_and_streams.members > 0)
    share_and_streams_ = std::make_unique<ShareAndStreamsRound>(cluster_, topic_, groups);
  AwaitCommits();
}

void CoordinatedRound::OnBegin(const TransactionName& name, size_t partitions) {
  transactions_.OnBegin(name, partitions);
  if (may_reuse_epochs_) may_be_deduplicated_.insert(name);
  // The producer stalls at a random step. Disasters then meet open transactions, and runs are
  // cheap.
  World& world = cluster_.world();
  Process& process = cluster_.ProcessOf(transactors_[static_cast<size_t>(name.client)]->client());
  const Millis stall_at(world.random().Between(0, 60));
  const Millis stall(world.random().Between(1, 1200));
  world.ScheduleIn(stall_at, nullptr, [&process] { process.Pause(); });
  world.ScheduleIn(stall_at + stall, nullptr, [&process] { process.Resume(); });
}

void CoordinatedRound::OnCommitted(const TransactionName& name) {
  transactions_.OnCommitted(name);
  if (!may_be_deduplicated_.contains(name)) committed_.push_back(name);
}

void CoordinatedRound::OnCommittedRead(const std::string& group, const PartitionName& name,
                                       int64_t floor, int64_t offset) {
  offsets_.OnRead(group, name, may_lack_offsets_ ? -1 : floor, offset);
}

void CoordinatedRound::OnIncomplete(const PartitionName& partition, Offset end,
                                    const LastAborts& aborts) {
  if (share_and_streams_ != nullptr) share_and_streams_->OnIncomplete(partition, end, aborts);
  const bool has_offsets = partition.topic == kOffsetsTopic;
  if (!has_offsets && partition.topic != kTransactionTopic && partition.topic != topic_.name)
    return;
  if (ends_.has_value() && (*ends_)[partition] <= end) return;
  may_lack_transactions_ = true;
  may_reuse_epochs_ = may_reuse_epochs_ || partition.topic == kTransactionTopic;
  if (may_reuse_epochs_) {
    for (const auto& transactor : transactors_) transactor->ExpectRepeatedEpochs();
  }
  may_lack_offsets_ = may_lack_offsets_ || has_offsets;
}

void CoordinatedRound::OnRestore() {
  was_restored_ = true;
  if (share_and_streams_ != nullptr) share_and_streams_->KillClients();
  for (const auto& transactor : transactors_) cluster_.Kill(transactor->client());
  for (const auto& member : members_) cluster_.Kill(member->client());
}

void CoordinatedRound::AwaitCommits() {
  std::vector<std::function<std::string()>> conditions;
  conditions.reserve(transactors_.size() + members_.size());
  for (const auto& one : transactors_) {
    conditions.emplace_back([&one, before = one->committed()] {
      return one->committed() > before ? "" : "no transaction commits: " + one->last_error();
    });
  }
  for (const auto& one : members_) {
    conditions.emplace_back([&one, before = one->commits()] {
      return one->commits() > before ? "" : "a group commits no offset: " + one->last_error();
    });
  }
  for (const auto& missing : conditions) cluster_.Await(missing);
}

void CoordinatedRound::StopClients() {
  for (const auto& member : members_) cluster_.Kill(member->client());
  for (const auto& transactor : transactors_) transactor->Stop();
  cluster_.Await([this] {
    return std::ranges::all_of(transactors_, &SimTransactor::idle) ? ""
                                                                   : "a transaction stays open";
  });
}

void CoordinatedRound::CheckCommittedAreStored() {
  const RecordSet stored = cluster_.RecordsOnAllDisks();
  for (const PartitionName& partition : PartitionsOf(topic_)) {
    for (const TransactionName& name : committed_) {
      if (stored.contains({partition, {name.client, name.number}})) continue;
      cluster_.verdict().Add("quarantine",
                             absl::StrFormat("%s: %s was committed, and is on no disk",
                                             partition.ToString(), name.ToString()),
                             {partition});
    }
  }
}

std::string CoordinatedRound::Outcome::ToString() const {
  return absl::StrFormat("%d committed records and the group offsets %s", records.size(),
                         absl::StrJoin(group_offsets | std::views::values, ", "));
}

void CoordinatedRound::ReadOutcome() {
  ConsumerOptions options;
  options.on_committed = [this](const PartitionName& partition, const Record& record) {
    const RecordName name = ParseTransactionalRecord(record).value_or(RecordName{-1, -1});
    read_.records[{partition, record.offset.value()}] = {name.producer, name.number};
  };
  SimClient& client = cluster_.NewClient(
      absl::StrFormat("reader-%s-%d", topic_.name, readers_.size()), {topic_.name});
  SimConsumer& reader = *readers_.emplace_back(
      std::make_unique<SimConsumer>(client, PartitionsOf(topic_), options, cluster_.history()));
  cluster_.RunAs(client, [&reader] { reader.Start(); });
  for (const auto& transactor : transactors_) {
    cluster_.RunAs(transactor->client(), [this, &transactor] {
      transactor->ReadGroupOffset([this, number = transactor->number()](int64_t offset) {
        read_.group_offsets[number] = offset;
      });
    });
  }
  cluster_.Await([this, &reader]() -> std::string {
    for (const PartitionName& name : PartitionsOf(topic_)) {
      // A new leader's high watermark may lag until its followers are back.
      const bool has_all = !ends_.has_value() || reader.position(name) >= (*ends_)[name].value();
      if (reader.IsAtEnd(name) && has_all) continue;
      return absl::StrFormat(
          "a read_committed consumer is stuck in %s at offset %d, high watermark %d, error %d",
          name.ToString(), reader.position(name), reader.high_watermark(name),
          reader.last_error(name));
    }
    return read_.group_offsets.size() == transactors_.size() ? "" : "an offset stays unstable";
  });
  cluster_.Kill(client);
}

void CoordinatedRound::Check() {
  if (was_restored_) return;
  const bool is_first = !ends_.has_value();
  if (is_first) {
    AwaitCommits();
    StopClients();
    if (share_and_streams_ != nullptr) share_and_streams_->Finish(may_lack_transactions_);
    cluster_.AwaitLogEnds();
  }
  const Outcome before = std::exchange(read_, {});
  if (!may_lack_transactions_) ReadOutcome();
  if (is_first) ends_ = cluster_.AwaitLogEnds();  // now with the last markers
  if (!cluster_.verdict().ok()) return;
  if (may_lack_transactions_) return CheckCommittedAreStored();
  if (is_first) {
    for (const auto& [at, name] : read_.records) {
      transactions_.OnRead(name, at.first, at.second, /*last=*/true);
    }
    for (const auto& [client, offset] : read_.group_offsets) {
      transactions_.OnGroupOffset(client, offset);
    }
    transactions_.Finish();
    cluster_.CountEffect("transactions checked after a recovery", committed_.size());
  } else if (read_ != before) {
    cluster_.verdict().Add("transactions",
                           absl::StrFormat("a later recovery has changed %s from %s to %s",
                                           topic_.name, before.ToString(), read_.ToString()));
  }
}

}  // namespace quorate::sim
