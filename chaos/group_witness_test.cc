#include "chaos/group_witness.h"

#include <gtest/gtest.h>

#include <map>
#include <string>

#include "base/testing/test_loop.h"
#include "chaos/results/pending.h"
#include "proto/kafka/header.h"
#include "proto/kafka/messages/end_txn.h"
#include "proto/kafka/messages/share_acknowledge.h"
#include "proto/kafka/messages/txn_offset_commit.h"

namespace quorate::chaos {
namespace {

class TransactionalCommitTest : public ::testing::TestWithParam<int16_t> {
 protected:
  template <typename Request>
  GroupWitness::Asked Ask(const Request& request, int16_t version) {
    kafka::RequestHeader header;
    header.api_key = Request::kApiKey;
    header.api_version = version;
    kafka::Writer out;
    request.Encode(out, version);
    return witness.OnRequest(1, 0, header, SharedBytes::FromString(out.ToString()));
  }

  TestLoop loop;
  const Uuid topic_id = Uuid::FromBytes("0123456789abcdef");
  const TopicNames names = {{topic_id.ToBytes(), "orders"}};
  std::map<std::string, GroupEvidence> groups;
  GroupWitness witness{&loop.clock(), &names, &groups};
};

TEST_P(TransactionalCommitTest, CountsForItsTopicByNameOrId) {
  kafka::TxnOffsetCommitRequest commit;
  commit.group_id = "billing";
  commit.transactional_id = "t";
  auto& topic = commit.topics.emplace_back();
  topic.name = "orders";
  topic.topic_id = topic_id;
  topic.partitions.emplace_back().committed_offset = 7;
  Ask(commit, GetParam());
  kafka::EndTxnRequest end;
  end.transactional_id = "t";
  end.committed = true;
  std::string frame;
  for (const OutPiece& piece : kafka::ResponseFrame(1, 0, kafka::EndTxnResponse()))
    frame += std::get<SharedBytes>(piece).view();
  witness.OnAnswer(0, Ask(end, 0), kafka::ApiKey::kEndTxn, 0,
                   SharedBytes::FromString(frame.substr(4)));
  const auto& commits = groups["billing"].commits[{"orders", 0}];
  ASSERT_EQ(commits.size(), 1U);
  EXPECT_EQ(commits[0].next, 7);
}

INSTANTIATE_TEST_SUITE_P(Versions, TransactionalCommitTest,
                         ::testing::Values(int16_t{5}, int16_t{6}));

using ShareWitnessTest = TransactionalCommitTest;

TEST_F(ShareWitnessTest, ARecordIsPendingUntilItIsAcceptedOrRejected) {
  const PartitionKey partition{"orders", 0};
  for (const int64_t offset : {0, 1, 2}) witness.OnDelivery("queue", partition, offset);
  kafka::ShareAcknowledgeRequest request;
  request.group_id = "queue";
  request.topics.emplace_back().topic_id = topic_id;
  request.topics[0].partitions.emplace_back().acknowledgement_batches = {{0, 2, {1, 2, 3}}};
  Ask(request, 1);
  Evidence evidence;
  evidence.groups = groups;
  EXPECT_EQ(FindPending(evidence, {}).at(0).first, 1);
  EXPECT_EQ(FindPending(evidence, {}).at(0).records, 1);
  witness.OnDelivery("queue", partition, 0);  // the acceptance has failed
  EXPECT_EQ(groups["queue"].AcknowledgementOf(partition, 0), nullptr);
  EXPECT_NE(groups["queue"].AcknowledgementOf(partition, 2), nullptr);
}

}  // namespace
}  // namespace quorate::chaos
