#include "storage/first_batches.h"

#include "gtest/gtest.h"
#include "storage/log_test_util.h"

namespace quorate {
namespace {

class FirstBatchesTest : public ::testing::Test {
 protected:
  bool Take(int32_t sequence, int64_t producer = 1, int16_t epoch = 0, uint64_t connection = 0) {
    const std::string bytes = ProducerBatchOf(producer, epoch, sequence);
    return batches_.Take(*RecordBatchView::Parse(bytes), connection);
  }
  FirstBatches batches_;
};

TEST_F(FirstBatchesTest, ABatchThatComesAgainIsTheFirst) {
  EXPECT_FALSE(Take(7));
  EXPECT_TRUE(Take(7));
  EXPECT_TRUE(batches_.empty());
}

TEST_F(FirstBatchesTest, OfSeveralUnderWayTheEarliestIsTaken) {
  for (int32_t sequence : {7, 8, 9}) EXPECT_FALSE(Take(sequence));
  EXPECT_TRUE(Take(7));
}

// The earlier one went to another leader, or was lost with its connection, and comes now.
TEST_F(FirstBatchesTest, AnEarlierBatchThatComesMeanwhileGoesFirst) {
  EXPECT_FALSE(Take(7));
  EXPECT_FALSE(Take(5));
  EXPECT_FALSE(Take(7));
  EXPECT_TRUE(Take(5));
}

TEST_F(FirstBatchesTest, AnEarlierBatchThatWasRefusedForAnotherReasonGoesFirst) {
  EXPECT_FALSE(Take(7));
  batches_.NoteRefused(ProducerId(1), ProducerEpoch(0), 0, 0);
  EXPECT_FALSE(Take(7));
  EXPECT_TRUE(Take(7)) << "its client has given up the other one";
}

// Its client sent it before it heard of the refusal, as it had given up the other connection.
TEST_F(FirstBatchesTest, ACopyOnAnotherConnectionIsNoRepetition) {
  for (uint64_t connection : {1, 2}) {
    for (int32_t sequence : {2, 6}) EXPECT_FALSE(Take(sequence, 1, 0, connection));
  }
  EXPECT_TRUE(Take(2, 1, 0, 2)) << "it has given up what was before";
}

TEST_F(FirstBatchesTest, SequencesWrap) {
  EXPECT_FALSE(Take(INT32_MAX));
  EXPECT_FALSE(Take(0));
  EXPECT_FALSE(Take(1));
  EXPECT_TRUE(Take(INT32_MAX));
}

TEST_F(FirstBatchesTest, ProducersAndEpochsAreJudgedApart) {
  EXPECT_FALSE(Take(7, 1));
  EXPECT_FALSE(Take(7, 2));
  EXPECT_FALSE(Take(7, 1, 1));
  EXPECT_TRUE(Take(7, 2));
  EXPECT_TRUE(Take(7, 1, 1));
}

TEST_F(FirstBatchesTest, MemoryIsBounded) {
  for (size_t i = 0; i <= FirstBatches::kMostProducers; ++i) Take(7, static_cast<int64_t>(i));
  EXPECT_FALSE(Take(7, 0)) << "forgotten";
  EXPECT_TRUE(Take(7, 0)) << "it comes once more";
}

}  // namespace
}  // namespace quorate
