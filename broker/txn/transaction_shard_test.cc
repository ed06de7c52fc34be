#include "broker/txn/transaction_shard.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "broker/txn/transaction_record.h"

namespace quorate {
namespace {

class TransactionShardTest : public ::testing::Test {
 protected:
  void Apply(const std::string& id, const std::optional<Transaction>& value) {
    CoordinatorBatch batch;
    batch.records.push_back(EncodeRecord(TransactionRecord{id, value}));
    shard.Apply(batch);
  }
  static Transaction OfProducer(ProducerId current, ProducerId previous = kNoProducerId) {
    Transaction value;
    value.producer_id = current;
    value.previous_producer_id = previous;
    value.epoch = ProducerEpoch(0);
    value.epoch_per_transaction = true;
    return value;
  }
  std::string IdFor(ProducerId producer) const {
    const std::string* const id = shard.IdFor(producer);
    return id == nullptr ? "none" : *id;
  }

  TransactionShard shard{PartitionIndex(0), [](TransactionShard&) {}};
};

TEST_F(TransactionShardTest, AnIdIsFoundByItsCurrentAndItsPreviousProducer) {
  Apply("a", OfProducer(ProducerId(1)));
  Apply("b", OfProducer(ProducerId(2)));
  Apply("a", OfProducer(ProducerId(3), ProducerId(1)));
  EXPECT_EQ(IdFor(ProducerId(1)), "a");
  EXPECT_EQ(IdFor(ProducerId(2)), "b");
  EXPECT_EQ(IdFor(ProducerId(3)), "a");
  EXPECT_EQ(IdFor(kNoProducerId), "none");

  Apply("a", OfProducer(ProducerId(4), ProducerId(3)));
  EXPECT_EQ(IdFor(ProducerId(1)), "none");
  EXPECT_EQ(IdFor(ProducerId(3)), "a");
}

TEST_F(TransactionShardTest, AnExpiredIdIsNotFoundByItsProducers) {
  Apply("a", OfProducer(ProducerId(2), ProducerId(1)));
  Apply("a", std::nullopt);
  EXPECT_EQ(IdFor(ProducerId(1)), "none");
  EXPECT_EQ(IdFor(ProducerId(2)), "none");
}

}  // namespace
}  // namespace quorate
