#include "chaos/work.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "chaos/record_hash.h"
#include "chaos/verdict.h"
#include "chaos/verdict_json.h"

namespace quorate::chaos {
namespace {

using std::chrono::seconds;
using Kind = Finding::Kind;

const PartitionKey kOrders{"orders", 0};
const PartitionKey kInvoices{"invoices", 0};

MonoTime At(int second) { return MonoTime(seconds(second)); }

// One application: client 0 of group "billing" reads orders and writes invoices; client 1 is
// another member.
class JudgeWorkTest : public testing::Test {
 protected:
  void SetUp() override {
    evidence.clients = {{"billing-1", "10.0.0.7", "apache-kafka-java", "4.3.1"},
                        {"billing-2", "10.0.0.8", "apache-kafka-java", "4.3.1"}};
    group.clients = {0, 1};
    group.begun[kOrders] = 0;
    group.commits[kOrders] = {{10, 0, At(10)}, {20, 0, At(20)}};
    Write(1, "other", 0, 5);
  }

  Sending& Write(uint64_t hash, const std::string& name, int32_t client, int second) {
    SentRecord& sent = evidence.sent[kInvoices][hash];
    sent.key = HashOfName(name);
    sent.sendings.push_back({.copy = hash,
                             .producer = 77,
                             .number = second,
                             .offset = second,
                             .at = At(second),
                             .ended = At(second),
                             .client = client});
    return sent.sendings.back();
  }
  void Miss(int64_t offset) { work.items.push_back({kOrders, offset, "5", {}}); }
  // Two results with the same bytes.
  void Repeat(int64_t offset) { work.items.push_back({kOrders, offset, "5", {{0, 7}, {0, 7}}}); }
  Finding Only() {
    const std::vector<Finding> findings = Judge(evidence, {}, {work}).findings;
    EXPECT_EQ(findings.size(), 1u);
    return findings.empty() ? Finding() : findings[0];
  }
  bool None() { return Judge(evidence, {}, {work}).findings.empty(); }

  Evidence evidence;
  GroupEvidence& group = evidence.groups["billing"];
  Work work{"invoices", true, {}};
};

TEST_F(JudgeWorkTest, WhatWasCommittedWithoutAResultWasNotProcessed) {
  Miss(15);
  const Finding finding = Only();
  EXPECT_EQ(finding.kind, Kind::kUnprocessed);
  EXPECT_EQ(finding.remedy, Remedy::kCommitLater);
  EXPECT_EQ(finding.at, At(20));
  EXPECT_TRUE(
      finding.ToString().starts_with("Data loss: group billing committed orders-0 offset 15 (key "
                                     "5), but invoices has no output for it"));
  EXPECT_EQ(finding.advice.find("auto.commit"), std::string::npos) << "it may have that setting";
}

TEST_F(JudgeWorkTest, OnlyWhatCanHaveLostAResultIsNamed) {
  Miss(15);  // committed in second 20
  evidence.failures = {{At(12), "pause the program", At(12)}};
  EXPECT_EQ(Only().beside, "");
  evidence.failures.push_back({At(22), kProgramKilled, At(22)});
  EXPECT_EQ(Only().beside, kProgramKilled);
  evidence.failures = {{At(20), "produce -> NOT_ENOUGH_REPLICAS", At(20)},
                       {At(21), kProgramKilled, At(21)}};
  Write(3, "5", 0, 19).offset = -1;  // it was refused
  EXPECT_EQ(Only().beside, "produce -> NOT_ENOUGH_REPLICAS");
}

TEST_F(JudgeWorkTest, AnInputThatWaitsInALaterStageIsPendingUntilThatCommitsIt) {
  const PartitionKey middle{"priced", 0};
  Miss(15);
  evidence.sent[middle][9] = {HashOfName("5"), {{.offset = 3, .at = At(19)}}};
  GroupEvidence& second = evidence.groups["invoicing"];
  second.clients = {1};
  second.begun[middle] = 0;
  second.commits[middle] = {{3, 1, At(18)}};
  FinalLogs logs;
  logs[middle].offsets = {0, 1, 2, 3};
  logs[middle].records[0] = 1;
  Verdict verdict = Judge(evidence, logs, {work});
  ASSERT_EQ(verdict.findings.size(), 1u);
  EXPECT_TRUE(verdict.findings[0].ToString().starts_with(
      "Stalled: group invoicing does not process priced-0 offset 3"));
  EXPECT_EQ(verdict.pending, 1);
  second.commits[middle].push_back({4, 1, At(21)});
  verdict = Judge(evidence, logs, {work});
  ASSERT_EQ(verdict.findings.size(), 1u);
  EXPECT_TRUE(verdict.findings[0].ToString().starts_with(
      "Data loss: group invoicing committed priced-0 offset 3"));
  EXPECT_EQ(verdict.pending, 0);
}

TEST_F(JudgeWorkTest, AnAcceptedInputNeedsItsResultAndARetriedOneMayHaveTwo) {
  work.items = {{.input = {"", -1}, .offset = -1, .name = "5", .results = {}, .number = 5}};
  EXPECT_TRUE(Only().ToString().starts_with("Data loss: the application accepted input 5, but"));
  work.results = kResultStore;
  work.items[0].results = {{0, 0}, {0, 0}};
  EXPECT_FALSE(Only().is_note);
  work.items[0].is_retried = true;
  EXPECT_TRUE(Only().is_note);
}

TEST_F(JudgeWorkTest, TheExpectedNumberOfResultsDecides) {
  Write(7, "5", 0, 6);
  Write(8, "5", 0, 7);
  Repeat(15);
  work.items[0].expected = 3;
  EXPECT_EQ(Only().kind, Kind::kUnprocessed);
  work.items[0].expected = 0;
  EXPECT_EQ(Only().kind, Kind::kViolated);
  work = {.results = kInvariant, .items = {}, .violation = "--verify-command exited with 1: 13"};
  EXPECT_EQ(Only().ToString(), "Wrong results: --verify-command exited with 1: 13");
}

TEST_F(JudgeWorkTest, WhatNobodyCommittedWaits) {
  Miss(20);
  EXPECT_EQ(Only().kind, Kind::kStopped);
  EXPECT_EQ(Only().remedy, Remedy::kRestart);
  group.dropouts[0] = {At(30)};
  EXPECT_EQ(Only().remedy, Remedy::kPollInterval);
}

TEST_F(JudgeWorkTest, InputsThatNoGroupReadHaveNoResultAllTheSame) {
  Miss(20);
  Repeat(3);
  evidence.groups.clear();
  evidence.sent.clear();
  EXPECT_EQ(Only().kind, Kind::kStopped);
  EXPECT_EQ(Only().client, Client());
  EXPECT_EQ(Only().records, 1);
  evidence.failures = {{evidence.begin, "kill node 1"}};
  EXPECT_EQ(Only().beside, "");
  EXPECT_EQ(Only().remedy, Remedy::kTakePart);
  EXPECT_NE(Only().ToString().find("does not process orders-0 offset 20"), std::string::npos);
}

TEST_F(JudgeWorkTest, AProgramThatKeepsItsPlaceItselfIsToldWhichInputItLost) {
  Miss(20);
  evidence.groups.clear();
  evidence.failures = {{At(12), kProgramKilled, At(12)}};
  EXPECT_EQ(Only().kind, Kind::kUnprocessed);
  EXPECT_EQ(Only().remedy, Remedy::kOwnPlace);
  EXPECT_EQ(Only().ToString(),
            "Data loss: the application moved past orders-0 offset 20 (key 5), but invoices has no "
            "output for it; client: billing-1 (apache-kafka-java 4.3.1, 10.0.0.7), after: kill the "
            "program");
}

TEST_F(JudgeWorkTest, TheAdviceFitsHowResultsAreWritten) {
  Miss(15);
  group.in_transactions = true;
  EXPECT_EQ(Only().remedy, Remedy::kRewind);
  evidence.unanswered["invoices"] = {.clients = {0}, .records = 20};
  EXPECT_EQ(Only().remedy, Remedy::kAllReplicas);
}

TEST_F(JudgeWorkTest, ResultsOfOneKindMayBeInSeveralTopics) {
  work.results = "done+invoices";
  Miss(15);
  EXPECT_EQ(Only().kind, Kind::kUnprocessed);
  Write(3, "5", 0, 12);  // it was acknowledged, and lost
  EXPECT_TRUE(None());
}

TEST_F(JudgeWorkTest, WhatWasGonePastOrLostElsewhereIsNoFindingOfTheWork) {
  group.begun[kOrders] = 16;  // it began behind it
  Miss(15);
  EXPECT_TRUE(None());
  group.begun[kOrders] = 0;
  evidence.jumps = {{"billing", kOrders, 12, 18, 0, true, At(9)}};
  EXPECT_TRUE(None());
  evidence.jumps.clear();
  Write(3, "5", 0, 12);  // its result was acknowledged
  EXPECT_TRUE(None());
}

TEST_F(JudgeWorkTest, WhoCommitsTheOffsetOfWhatIsDoneDoesItAgain) {
  Write(7, "5", 0, 18);
  Write(7, "5", 0, 25);
  Repeat(20);
  EXPECT_EQ(Only().remedy, Remedy::kCommitNext) << "committed in second 20, done in second 18";
  EXPECT_FALSE(Only().is_note);
  EXPECT_NE(Only().advice.find("record.offset() + 1"), std::string::npos);
  evidence.sent[kInvoices][7].sendings[0].ended = At(21);  // it was not done yet
  EXPECT_TRUE(Only().is_note);
}

TEST_F(JudgeWorkTest, WhoDoesABatchAgainInSmallerOnesHasCommittedRightly) {
  for (const int second : {17, 19}) Write(6, "4", 0, second);
  for (const int second : {18, 25}) Write(7, "5", 0, second);
  work.items.push_back({kOrders, 19, "4", {{0, 6}, {0, 6}}});
  Repeat(20);  // 20 was committed in second 20, as 19 was done again
  EXPECT_TRUE(Only().is_note);
}

TEST_F(JudgeWorkTest, InputsOfAPartitionThatNobodyReadsWait) {
  work.items.push_back({{"orders", 3}, 7, "5", {}});
  EXPECT_EQ(Only().kind, Kind::kStopped);
}

TEST_F(JudgeWorkTest, WhatATransactionTookBackIsNoResult) {
  Miss(15);
  Write(3, "5", 0, 12).transactional = true;  // it was acknowledged, and aborted
  group.in_transactions = true;
  EXPECT_EQ(Only().remedy, Remedy::kRewind);
}

TEST_F(JudgeWorkTest, ALostResultIsOneFindingAlsoWhereNamesAreNotKnown) {
  work.by_key = false;
  Miss(15);
  Write(3, "5", 0, 12).acks = 1;
  FinalLogs logs;
  logs[kInvoices].records[1] = 1;  // it lacks the second
  const std::vector<Finding> findings = Judge(evidence, logs, {work}).findings;
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_EQ(findings[0].kind, Kind::kLost);
  Miss(16);
  EXPECT_EQ(Judge(evidence, logs, {work}).findings.size(), 2u);
}

TEST_F(JudgeWorkTest, AmongSeveralReadersWhoCommitsIsMeant) {
  Miss(15);
  evidence.sent.clear();  // nobody is known to have written results
  evidence.groups["audit"].clients = {1};
  evidence.groups["audit"].begun[kOrders] = 0;
  EXPECT_EQ(Only().reader, "billing");
}

TEST_F(JudgeWorkTest, WorkTravelsAsJson) {
  Miss(15);
  Repeat(16);
  const auto works = ParseWorks(WorksJson({work}));
  ASSERT_TRUE(works.ok()) << works.status();
  ASSERT_EQ(works->size(), 1u);
  EXPECT_EQ(WorksJson(*works), WorksJson({work}));
  EXPECT_EQ((*works)[0].items[1].results, work.items[1].results);
  EXPECT_FALSE(ParseWorks("{\"works\": 1").ok());
}

TEST_F(JudgeWorkTest, AtLeastOnceIsANote) {
  Write(7, "5", 1, 12);
  Repeat(15);
  EXPECT_TRUE(Only().is_note);
}

TEST_F(JudgeWorkTest, WhoWorksOnAfterItLostThePartitionRepeats) {
  Write(7, "5", 0, 12);
  Repeat(15);
  group.owners[kOrders] = {{0, At(1)}, {1, At(4)}};
  group.joins[0] = {At(0)};  // its program has not been told yet
  EXPECT_TRUE(Only().is_note);
  group.joins[0].push_back(At(5));
  EXPECT_EQ(Only().remedy, Remedy::kRevocation);
  group.owners[kOrders] = {{0, At(1)}, {1, At(9)}};  // it cannot have heard of it yet
  EXPECT_TRUE(Only().is_note);
  group.owners[kOrders] = {{0, At(1)}, {1, At(4)}, {0, At(11)}};  // it has it again
  EXPECT_TRUE(Only().is_note);
}

TEST_F(JudgeWorkTest, AnInvariantIsNotCheckedAfterAFalseOffsetReset) {
  const std::vector<Work> works = {
      {.results = kInvariant, .items = {}, .violation = "11 too many"}};
  group.commits[kOrders] = {{18, 0, At(1)}};
  EXPECT_FALSE(Judge(evidence, {}, works).findings.at(0).is_note);
  group.rewound[kOrders] = {7, 18};
  const Verdict verdict = Judge(evidence, {}, works);
  EXPECT_TRUE(verdict.findings.at(0).is_note);
  EXPECT_FALSE(verdict.coverage.covers_results);
}

TEST_F(JudgeWorkTest, WhoWasSentBackToTheBeginningRepeatsNothing) {
  Write(7, "5", 0, 12).transactional = true;
  Repeat(15);
  group.rewound[kOrders] = {15, 18};
  EXPECT_TRUE(None());
  Repeat(14);
  EXPECT_EQ(Only().records, 1);
  Repeat(18);  // it was written later
  EXPECT_EQ(Only().records, 2);
  EXPECT_NE(Only().ToString().find("1 more"), std::string::npos);
}

TEST_F(JudgeWorkTest, WhoPollsTooSeldomRepeats) {
  Write(7, "5", 0, 12);
  Write(7, "5", 0, 40);
  Repeat(15);
  group.dropouts[0] = {At(30)};
  EXPECT_EQ(Only().remedy, Remedy::kPollInterval);
}

TEST_F(JudgeWorkTest, TransactionsThatRepeatLackTheirOffsets) {
  Write(7, "5", 0, 12).transactional = true;
  Repeat(15);
  EXPECT_EQ(Only().remedy, Remedy::kOffsetsInTransaction);
  group.in_transactions = group.without_member = true;
  EXPECT_EQ(Only().remedy, Remedy::kGroupMetadata);
  group.without_member = false;
  EXPECT_TRUE(Only().settings_were_right());
}

TEST_F(JudgeWorkTest, WhatAProducerDoubledIsItsFindingAlone) {
  Write(7, "5", 0, 12).offset = -1;
  Write(7, "5", 0, 13);
  for (Sending& one : evidence.sent[kInvoices][7].sendings) one.producer = -1;
  Repeat(15);
  EXPECT_TRUE(None());
}

TEST_F(JudgeWorkTest, ASeekPastInputsIsALoss) {
  Miss(15);
  evidence.jumps = {{"billing", kOrders, 12, 18, 0, false, At(11)}};
  EXPECT_EQ(Only().kind, Kind::kSkipped);
  EXPECT_EQ(Only().remedy, Remedy::kNoSeek);
  evidence.jumps[0].at = At(9);  // before the first commit
  EXPECT_EQ(Only().remedy, Remedy::kNoSeek) << "a reset would have looked up the end";
  evidence.first_end_lookups[kOrders] = evidence.end_lookups[kOrders] = At(9);
  EXPECT_EQ(Only().remedy, Remedy::kEarliest);
  group.begun[{"orders", 1}] = 0;
  evidence.start_lookups = {{"orders", 1}};
  EXPECT_EQ(Only().remedy, Remedy::kNoSeek) << "it already begins at the earliest offset";
}

TEST_F(JudgeWorkTest, ASeekIsANoteOnlyIfTheResultsAreRight) {
  const PartitionKey changelog{"changelog", 0};
  FinalLogs logs;
  logs[changelog].offsets = {0, 1, 2};
  evidence.failures = {{At(6), kProgramKilled}};
  evidence.jumps = {{"billing", changelog, 0, 3, 0, false, At(7)}};
  const auto is_note = [&](const std::vector<Work>& works) {
    const std::vector<Finding> findings = Judge(evidence, logs, works).findings;
    const auto skip = std::ranges::find(findings, Kind::kSkipped, &Finding::kind);
    return skip != findings.end() && skip->is_note;
  };
  EXPECT_TRUE(is_note({work}));
  EXPECT_FALSE(is_note({}));
  EXPECT_FALSE(is_note({work, {.results = kInvariant, .items = {}, .violation = "7 is not 10"}}));
  evidence.jumps[0].out_of_range = true;
  EXPECT_FALSE(is_note({work}));
  evidence.jumps[0].out_of_range = false;
  Miss(15);
  EXPECT_FALSE(is_note({work}));
  // The restore of a changelog is not to blame for a wrong state.
  evidence.sent[changelog];
  logs[changelog].is_compacted = true;
  evidence.jumps[0].out_of_range = true;
  EXPECT_TRUE(is_note({{.results = kInvariant, .items = {}, .violation = "7 is not 10"}}));
}

TEST_F(JudgeWorkTest, AResultThatWasNeverSentIsDatedByItsNeighbours) {
  work.items.push_back({.input = {}, .offset = -1, .name = "5", .results = {}, .number = 5});
  Write(3, "3", 0, 30);
  Write(4, "6", 0, 100);
  evidence.failures = {
      {At(6), kProgramKilled}, {At(29), "writes fail", At(32)}, {At(31), "outage", At(99)}};
  EXPECT_EQ(Only().beside, "outage");
  evidence.failures.push_back({At(50), kProgramKilled});
  EXPECT_EQ(Only().beside, kProgramKilled);
}

TEST_F(JudgeWorkTest, LossesAfterTheLastWriteAreOneFindingWithItsCause) {
  group.commits[kOrders].push_back({30, 0, At(60)});
  evidence.failures = {{At(5), "a rejection"}, {At(50), "outage", At(60)}};
  Miss(15);
  Miss(25);
  EXPECT_EQ(Only().remedy, Remedy::kWatchWriter);
  EXPECT_EQ(Only().beside, "a rejection");
}

TEST_F(JudgeWorkTest, AStallIsOneFindingThatNamesEachFaultAroundTheLastCommit) {
  const PartitionKey other{"orders", 1};
  group.begun[other] = 0;
  group.commits[other] = {{3, 1, At(2)}};
  Miss(25);
  work.items.push_back({other, 3, "6", {}});
  evidence.failures = {{At(1), "earlier"},
                       {.at = At(15), .what = "stop", .until = At(19), .changes_address = true},
                       {At(25), "outage", At(90)},
                       {At(50), "later"}};
  EXPECT_EQ(Only().beside, "stop, or outage");
  EXPECT_EQ(Only().remedy, Remedy::kFollowAddress);
}

TEST_F(JudgeWorkTest, AChangelogIsNeverPending) {
  const PartitionKey changelog{"changelog", 0};
  group.begun[changelog] = 0;
  evidence.sent[changelog];
  FinalLogs logs;
  logs[changelog].offsets = {0, 1};
  Miss(15);
  EXPECT_EQ(Judge(evidence, logs, {work}).findings.at(0).kind, Kind::kStopped);
  logs[changelog].is_compacted = true;
  EXPECT_EQ(Judge(evidence, logs, {work}).findings.at(0).kind, Kind::kUnprocessed);
  evidence.failures = {{At(1), kProgramKilled}};
  evidence.jumps = {{"billing", changelog, 0, 2, 0, false, At(2)}};
  EXPECT_TRUE(Judge(evidence, logs, {work}).findings.at(0).is_note) << "another bug has lost it";
}

TEST_F(JudgeWorkTest, ACommitInAnOutageFollowsATimeoutOrADrop) {
  Miss(15);
  evidence.failures = {{At(11), "outage all nodes", At(60)}};
  Write(3, "6", 0, 61);
  EXPECT_EQ(Only().remedy, Remedy::kNeverSent);
  EXPECT_EQ(Only().beside, "outage all nodes");
  evidence.failures.push_back({At(21), kProgramKilled});
  EXPECT_EQ(Only().remedy, Remedy::kCommitLater);
}

TEST_F(JudgeWorkTest, ARestartAtTheEndIsNotBlamedOnTheCommit) {
  Miss(5);
  evidence.failures = {{At(6), kProgramKilled}};
  evidence.first_end_lookups[kOrders] = evidence.end_lookups[kOrders] = At(7);
  EXPECT_EQ(Only().remedy, Remedy::kEarliest);
  evidence.end_lookups[kOrders] = At(11);  // it had an offset by then
  EXPECT_EQ(Only().remedy, Remedy::kCommitLater);
}

TEST_F(JudgeWorkTest, ACommitAfterARejectionHasIgnoredTheError) {
  Miss(15);
  Sending& write = Write(3, "5", 0, 19);
  write.offset = -1;
  write.rejected = true;
  EXPECT_EQ(Only().remedy, Remedy::kCheckDelivery);
  write.ended = At(21);
  EXPECT_EQ(Only().remedy, Remedy::kCommitLater);
}

TEST_F(JudgeWorkTest, AnExternalStoreNeedsExactlyOneResult) {
  work.results = kResultStore;
  Miss(15);
  EXPECT_EQ(Only().remedy, Remedy::kStoreFirst);
  work.items.clear();
  Repeat(15);
  EXPECT_EQ(Only().remedy, Remedy::kIdempotentStore);
  EXPECT_FALSE(Only().is_note);
  work.allows_duplicates = true;
  EXPECT_TRUE(Only().is_note);
}

TEST_F(JudgeWorkTest, AGapInAStoreThatHoldsTheOffsetsIsALoss) {
  work.results = kResultStore;
  group.commits.clear();
  Miss(15);
  EXPECT_EQ(Only().kind, Kind::kStopped);
  work.items[0].is_overtaken = true;
  EXPECT_EQ(Only().remedy, Remedy::kOwnPlace);
  evidence.groups.clear();
  EXPECT_EQ(Only().remedy, Remedy::kOwnPlace);
}

TEST_F(JudgeWorkTest, WithoutResultsOnlyUnfetchedInputsAreAFinding) {
  work.results.clear();
  Miss(15);
  evidence.fetched[kOrders] = 15;
  EXPECT_EQ(Only().kind, Kind::kStopped);
  evidence.fetched[kOrders] = 16;
  EXPECT_TRUE(None());
}

TEST_F(JudgeWorkTest, ACommitThatOnlyLagsIsNotOffByOne) {
  Write(7, "5", 0, 18);
  Write(7, "5", 0, 25);
  Repeat(20);
  evidence.fetched[kOrders] = 30;
  group.commits[kOrders].push_back({29, 0, At(30)});
  EXPECT_EQ(Only().remedy, Remedy::kCommitNext);
  group.commits[kOrders].back().next = 30;
  EXPECT_TRUE(Only().is_note);
}

TEST_F(JudgeWorkTest, ARetryAfterARevocationIsNoNewWork) {
  Write(7, "5", 0, 3).offset = -1;
  Write(7, "5", 0, 12);
  Repeat(15);
  group.owners[kOrders] = {{0, At(1)}, {1, At(4)}};
  group.joins[0] = {At(5)};
  EXPECT_TRUE(Only().is_note);
}

TEST_F(JudgeWorkTest, TwoTransactionsForOneInputAreNotBlamedOnTheLibrary) {
  group.in_transactions = true;
  Write(7, "5", 0, 12).transactional = true;
  Sending& second = Write(8, "5", 0, 19);
  second.transactional = true;
  work.items.push_back({kOrders, 15, "5", {{0, 7}, {0, 8}}});
  EXPECT_EQ(Only().remedy, Remedy::kAllOffsets);
  second.at = At(21);
  EXPECT_EQ(Only().remedy, Remedy::kNoReplay);
}

TEST_F(JudgeWorkTest, ResultsThatEndAtAnUnusualInputNameThatInput) {
  evidence.failures = {{At(19), "input tombstone", At(19)}, {At(20), "input null-key", At(20)}};
  work.poison_at_gap = "tombstone";
  Miss(20);
  work = ParseWorks(WorksJson({work})).value().front();
  EXPECT_EQ(Only().kind, Kind::kStopped);
  EXPECT_EQ(Only().beside, "input tombstone");
  EXPECT_EQ(Only().at, At(19));
  EXPECT_NE(Only().advice.find("dead-letter"), std::string::npos);
  work.items[0].offset = 15;
  EXPECT_EQ(Only().kind, Kind::kUnprocessed);
}

TEST_F(JudgeWorkTest, TwoResultsOfAnInputThatWasSentTwiceAreANote) {
  work.results = kResultStore;
  Repeat(15);
  EXPECT_FALSE(Only().is_note);
  work.items[0].is_sent_twice = true;
  work = ParseWorks(WorksJson({work})).value().front();
  EXPECT_TRUE(Only().is_note);
  EXPECT_NE(Only().advice.find("deduplicate"), std::string::npos);
  work.items[0].results.clear();
  EXPECT_FALSE(Only().is_note);
}

}  // namespace
}  // namespace quorate::chaos
