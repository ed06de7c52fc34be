#include "chaos/verify/logged_incidents.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "chaos/plan.h"
#include "history/testing/written_log.h"
#include "metadata/testing/records.h"
#include "proto/quorate/metadata.pb.h"
#include "storage/testing/memory_file_system.h"

namespace quorate::verify {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

// Brokers 101 to 103 have their number as their first epoch, and 101 leads the only partition.
class LoggedIncidentsTest : public ::testing::Test {
 protected:
  LoggedIncidentsTest() {
    for (const int id : {101, 102, 103}) At(0, {testing::RegisterRecord(id, id - 101)});
    At(0, {testing::TopicRecord("t", topic_), testing::PartitionRecord(topic_, 0, {101, 102, 103}),
           testing::TopicConfigRecord("t", "min.insync.replicas", "2")});
  }

  // Returns the offset of the first one.
  int64_t At(int second, const std::vector<std::string>& records, const Cause& cause = {}) {
    log_.Add(records, kStart + second * WallMillis{1000}, cause, term_);
    return std::exchange(next_, next_ + std::ssize(records));
  }
  void Register(int second, int id, int port = 9092) {
    pb::MetadataRecord record;
    record.ParseFromString(testing::RegisterRecord(id, next_));
    record.mutable_register_broker()->mutable_listeners(0)->set_port(port);
    At(second, {record.SerializeAsString()});
  }
  static std::string Fence(int id, bool is_fenced = true) {
    return testing::FenceRecord(id, id - 101, is_fenced);
  }
  std::vector<std::string> Steps(bool is_kafka = true) {
    log_.Write();
    const auto past = MetadataPast::Open(&files_, "/m").value();
    const Millis timeout = is_kafka ? kKafkaSessionTimeout : kQuorateSessionTimeout;
    script_ = chaos::IncidentPlan(
        ReadIncidents(*past, {begin_, {}, is_kafka, timeout, begin_time_}).value());
    std::vector<std::string> steps;
    for (const auto& step :
         chaos::ParsePlan(script_.lines).value_or(std::vector<chaos::PlanStep>()))
      steps.push_back(step.line);
    return steps;
  }

  static constexpr WallMillis kStart = 1'800'000'000'000;
  const Uuid topic_ = testing::TestUuid(1000);
  MemoryFileSystem files_;
  testing::WrittenLog log_{&files_, "/m/__cluster_metadata-0"};
  int64_t next_ = 0;
  Term term_{1};
  std::optional<LogIndex> begin_;
  WallMillis begin_time_ = 0;
  chaos::IncidentScript script_;
};

TEST_F(LoggedIncidentsTest, ACrashPrecedesItsRecordAndQuietTimeIsSkipped) {
  At(109, {Fence(101), testing::IsrRecord(topic_, 0, {102, 103}, 102)});
  Register(140, 101, /*port=*/9093);
  At(145, {testing::IsrRecord(topic_, 0, {101, 102, 103}, 101)});
  At(5009, {Fence(102)});
  At(5020, {Fence(102, false)});
  At(9000, {testing::IsrRecord(topic_, 0, {101, 102, 103}, 103)});
  EXPECT_THAT(Steps(), ElementsAre("do kill 1 --for 40.0s --linger 9.0s --new-address refuse",
                                   "wait 60.0s", "do pause 2 --for 20.0s --linger 9.0s",
                                   "wait 40.0s", "do move-leader {topic}/0", "wait 20.0s"));
  EXPECT_THAT(script_.lines, Contains("# offset 6: broker 101 was fenced; offset 8: it returned"));
  EXPECT_EQ(script_.length, Millis(120'000));
  const auto later = chaos::CutScript(script_.lines, kStart + 200'000, kStart + 6'000'000).lines;
  EXPECT_EQ(chaos::ParsePlan(later)->size(), 2U);
}

TEST_F(LoggedIncidentsTest, QuorateNoticesACrashAtOnce) {
  At(100, {Fence(101)}, {.trigger = "broker-session-broken"});
  Register(104, 101);
  At(110, {Fence(102)}, {.trigger = "broker-lease-expired"});
  EXPECT_THAT(Steps(/*is_kafka=*/false),
              ElementsAre("do kill 1 --for 4.0s", "wait 8.5s", "do kill 2 --for 1.5s --linger 1.5s",
                          "wait 21.5s"));
}

TEST_F(LoggedIncidentsTest, AnAbsenceThatBeganBeforeTheRangeCountsFromItsStart) {
  At(100, {Fence(102)});
  begin_ = LogIndex(next_);
  begin_time_ = kStart + 110'000;
  Register(140, 102);
  EXPECT_THAT(Steps(), ElementsAre("do stop 2 --for 30.0s", "wait 50.0s"));
}

TEST_F(LoggedIncidentsTest, WritesFailWhileTooFewReplicasAreInSync) {
  At(100, {testing::IsrRecord(topic_, 0, {101})});
  At(130, {testing::IsrRecord(topic_, 0, {101, 103})});
  EXPECT_THAT(Steps(), ElementsAre("do reject-writes all --for 30.0s", "wait 50.0s"));
}

TEST_F(LoggedIncidentsTest, AGapBeforeANewControllerIsAnOutageIfTheBrokersAreGone) {
  At(100, {testing::ProducerIdsRecord(1000)});
  term_ = Term(2);
  At(200, {testing::ProducerIdsRecord(2000)});
  EXPECT_THAT(Steps(), ElementsAre());
  EXPECT_THAT(script_.not_reproduced, ElementsAre(HasSubstr("had no quorum")));
  At(209, {Fence(101), Fence(102), Fence(103)});
  for (const int id : {101, 102, 103}) Register(210, id);
  EXPECT_THAT(Steps(), ElementsAre("do kill 1 --for 110.0s", "do kill 2 --for 110.0s",
                                   "do kill 3 --for 110.0s", "wait 130.0s"));
}

}  // namespace
}  // namespace quorate::verify
