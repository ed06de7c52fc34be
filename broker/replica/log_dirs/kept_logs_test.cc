#include "broker/replica/log_dirs/kept_logs.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

#include "base/testing/test_loop.h"
#include "broker/replica/log_dirs/log_manager.h"
#include "storage/records/record_batch_builder.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

TEST(KeptLogsTest, ADirectorysNameSaysWhoseLogItIs) {
  const TopicPartition partition{Uuid({1, 2, 3}), PartitionIndex(17)};
  const std::string name = KeptDirectoryName(partition);
  EXPECT_EQ(ParseKeptDirectory(name), partition);
  for (const std::string& other :
       {std::string("orders-0"), std::string(".kept"), name + "x", name.substr(1),
        name.substr(0, 23) + ".kept", name.substr(0, 23) + "-1.kept"}) {
    EXPECT_EQ(ParseKeptDirectory(other), std::nullopt) << other;
  }
}

// Logs of a topic that is deleted and comes back.
class KeepTest : public ::testing::Test {
 protected:
  KeepTest() {
    EXPECT_TRUE(files_.CreateDirectories("/d").ok());
    Begin();
  }
  // A new process on the same disk.
  void Begin() {
    manager_.reset();
    loop_.RunPosted();
    LogDirsEnv env{{&loop_, &pool_, &files_, &random_}};
    env.is_assigned = [this](const TopicPartition& id) { return existing_.contains(id.topic_id); };
    env.on_space_needed = [this] { ++asked_for_space_; };
    manager_ = std::make_unique<LogManager>(env, std::vector<std::string>{"/d"}, Millis(5000));
    ASSERT_TRUE(manager_->Start().ok());
  }
  LogOpener::Opened Open(const LogName& name) {
    absl::StatusOr<LogOpener::Opened> result = absl::UnknownError("not opened");
    manager_->opener().Open(
        name, LogConfig(), Uuid(),
        [&](absl::StatusOr<LogOpener::Opened> opened) { result = std::move(opened); });
    loop_.RunPosted();
    EXPECT_TRUE(result.ok()) << result.status();
    return *std::move(result);
  }
  // A log with `records` records.
  std::unique_ptr<Log> Filled(const LogName& name, int records) {
    std::unique_ptr<Log> log = Open(name).log;
    for (int i = 0; i < records; ++i) {
      RecordBatchBuilder batch(BatchOptions{});
      batch.Add(1000, std::nullopt, name.topic_id.ToString());
      const auto appended = log->AppendAsLeader(
          {SharedBytes::FromString(batch.Build()), AppendOrigin::kClient, false}, LeaderEpoch(1),
          1000);
      EXPECT_TRUE(appended.ok()) << appended.status();
    }
    return log;
  }
  void Delete(const LogName& name, std::unique_ptr<Log> log, int high_watermark) {
    manager_->restorable().SetDeletedTopics({name.topic_id});
    manager_->remover().Keep(name, std::move(log), Offset(high_watermark));
    loop_.RunPosted();
  }

  void RejectRenames() {
    files_.set_hook([](MemoryFileSystem::Op op, const std::string&) {
      return op == MemoryFileSystem::Op::kRename ? absl::ResourceExhaustedError("full")
                                                 : absl::OkStatus();
    });
  }

  const LogName old_{"t", PartitionIndex(0), Uuid({1})};
  const LogName new_{"t", PartitionIndex(0), Uuid({2})};
  std::set<Uuid> existing_;
  int asked_for_space_ = 0;
  TestLoop loop_;
  TestPool pool_{&loop_};
  MemoryFileSystem files_;
  SeededRandom random_{1};
  std::unique_ptr<LogManager> manager_;
};

TEST_F(KeepTest, ALogComesBackWithItsRecordsAndPositions) {
  std::unique_ptr<Log> log = Filled(old_, 5);
  ASSERT_TRUE(log->Flush().ok());
  ASSERT_TRUE(log->IncrementLogStartOffset(Offset(2)).ok());
  Delete(old_, std::move(log), 4);
  EXPECT_FALSE(files_.IsDirectory("/d/t-0"));
  EXPECT_EQ(manager_->restorable().All().size(), 1u);
  const LogOpener::Opened back = Open(old_);
  EXPECT_EQ(back.log->end_offset(), Offset(5));
  EXPECT_EQ(back.log->log_start_offset(), Offset(2)) << "what was deleted stays deleted";
  EXPECT_EQ(back.high_watermark, Offset(4));
  EXPECT_EQ(manager_->restorable().All().size(), 0u);
  EXPECT_FALSE(files_.Exists("/d/t-0/kept-offsets")) << "the checkpoints have it";
}

TEST_F(KeepTest, ATopicOfTheSameNameInBetweenChangesNothing) {
  Delete(old_, Filled(old_, 5), 5);
  std::unique_ptr<Log> log = Filled(new_, 2);
  EXPECT_EQ(log->end_offset(), Offset(2)) << "it begins anew";
  manager_->remover().Remove(new_, std::move(log));
  loop_.RunPosted();
  EXPECT_EQ(Open(old_).log->end_offset(), Offset(5));
}

TEST_F(KeepTest, ItOutlivesAKillWithAllItsPositions) {
  Delete(old_, Filled(old_, 5), 4);
  files_.Kill();
  Begin();
  manager_->restorable().SetDeletedTopics({old_.topic_id});
  const LogOpener::Opened back = Open(old_);
  EXPECT_EQ(back.log->end_offset(), Offset(5));
  EXPECT_EQ(back.high_watermark, Offset(4));
}

TEST_F(KeepTest, WhatARescueMayHaveForgottenIsQuarantined) {
  Delete(old_, Filled(old_, 5), 5);
  manager_->restorable().SetDeletedTopics({}, [](const TopicPartition&) { return true; });
  loop_.RunPosted();
  Begin();
  EXPECT_EQ(manager_->restorable().All().size(), 0u);
  EXPECT_EQ(manager_->stray_count(), 1);
}

TEST_F(KeepTest, WhatCannotComeBackIsRemoved) {
  Delete(old_, Filled(old_, 5), 5);
  manager_->restorable().SetDeletedTopics({});
  loop_.RunPosted();
  EXPECT_EQ(manager_->restorable().All().size(), 0u);
  EXPECT_FALSE(files_.IsDirectory("/d/" + KeptDirectoryName({old_.topic_id, old_.partition})));
}

TEST_F(KeepTest, WhatHasComeBackStaysUntilItIsOpened) {
  Delete(old_, Filled(old_, 5), 5);
  existing_.insert(old_.topic_id);
  manager_->restorable().SetDeletedTopics({});
  loop_.RunPosted();
  EXPECT_EQ(Open(old_).log->end_offset(), Offset(5));
}

// The broker was down when the topic was deleted, and another one of the name was made.
TEST_F(KeepTest, ALogInTheWayOfANewTopicIsKept) {
  std::unique_ptr<Log> log = Filled(old_, 5);
  ASSERT_TRUE(log->Flush().ok());
  log.reset();
  Begin();
  manager_->restorable().SetDeletedTopics({old_.topic_id});
  std::unique_ptr<Log> fresh = Open(new_).log;
  EXPECT_EQ(fresh->end_offset(), Offset(0));
  EXPECT_EQ(manager_->restorable().All().size(), 1u);
  EXPECT_EQ(manager_->stray_count(), 0);
  manager_->remover().Remove(new_, std::move(fresh));
  EXPECT_EQ(Open(old_).log->end_offset(), Offset(5));
}

TEST_F(KeepTest, ALogOfADeletedTopicThatIsFoundAtTheStartIsKept) {
  std::unique_ptr<Log> log = Filled(old_, 5);
  ASSERT_TRUE(log->Flush().ok());
  log.reset();
  Begin();
  manager_->restorable().SetDeletedTopics({old_.topic_id});
  manager_->remover().SetAsideUnassigned([](const std::string&) { return false; });
  loop_.RunPosted();
  EXPECT_EQ(manager_->restorable().All().size(), 1u);
  EXPECT_EQ(Open(old_).log->end_offset(), Offset(5));
}

TEST_F(KeepTest, ALogThatCannotBeMovedStaysWholeForItsTopic) {
  std::unique_ptr<Log> log = Filled(old_, 5);
  RejectRenames();
  Delete(old_, std::move(log), 5);
  files_.set_hook(nullptr);
  loop_.Advance(kRemoveAgain);
  EXPECT_EQ(Open(new_).log->end_offset(), Offset(0));
  manager_->remover().Remove(new_, nullptr);
  EXPECT_EQ(Open(old_).log->end_offset(), Offset(5));
}

TEST_F(KeepTest, ALogThatCannotBeKeptNowIsKeptLaterAndCanBePurged) {
  std::unique_ptr<Log> log = Filled(old_, 5);
  RejectRenames();
  Delete(old_, std::move(log), 5);
  loop_.Advance(std::chrono::seconds(3));
  files_.set_hook(nullptr);
  loop_.Advance(std::chrono::seconds(3));
  EXPECT_EQ(manager_->restorable().All().size(), 1U);
  manager_->restorable().SetDeletedTopics({});
  loop_.RunPosted();
  EXPECT_FALSE(files_.Exists("/d/" + KeptDirectoryName(old_.id())));
}

TEST_F(KeepTest, ARestoreUnderAnotherNameWaitsUntilTheLogIsKept) {
  std::unique_ptr<Log> log = Filled(old_, 5);
  RejectRenames();
  Delete(old_, std::move(log), 5);
  Offset end = kNoOffset;
  manager_->opener().Open({"u", old_.partition, old_.topic_id}, LogConfig(), Uuid(),
                          [&](const auto& opened) { end = opened.value().log->end_offset(); });
  loop_.Advance(std::chrono::seconds(3));
  EXPECT_EQ(end, kNoOffset);
  files_.set_hook(nullptr);
  loop_.Advance(std::chrono::seconds(3));
  EXPECT_EQ(end, Offset(5));
}

TEST_F(KeepTest, ALogThatCannotBeRemovedNowIsRemovedLater) {
  std::unique_ptr<Log> log = Filled(old_, 5);
  RejectRenames();
  manager_->remover().Remove(old_, std::move(log));
  loop_.Advance(std::chrono::seconds(3));
  EXPECT_TRUE(files_.Exists("/d/" + old_.DirectoryName()));
  files_.set_hook(nullptr);
  loop_.Advance(std::chrono::seconds(3));
  EXPECT_FALSE(files_.Exists("/d/" + old_.DirectoryName()));
}

TEST_F(KeepTest, ALogThatCannotComeBackNowDoesLater) {
  Delete(old_, Filled(old_, 5), 5);
  files_.set_hook([](MemoryFileSystem::Op op, const std::string&) {
    return op == MemoryFileSystem::Op::kSyncDir ? absl::ResourceExhaustedError("no descriptors")
                                                : absl::OkStatus();
  });
  absl::Status refused;
  manager_->opener().Open(old_, LogConfig(), Uuid(),
                          [&](const auto& opened) { refused = opened.status(); });
  loop_.RunPosted();
  EXPECT_TRUE(absl::IsResourceExhausted(refused)) << refused;
  files_.set_hook(nullptr);
  EXPECT_EQ(Open(old_).log->end_offset(), Offset(5));
}

TEST_F(KeepTest, SpaceIsAskedForWhileSomethingIsKept) {
  manager_->restorable().AskForSpace();
  EXPECT_EQ(asked_for_space_, 0) << "there is nothing to give";
  Delete(old_, Filled(old_, 5), 5);
  manager_->restorable().AskForSpace();
  manager_->restorable().AskForSpace();
  EXPECT_EQ(asked_for_space_, 1) << "the answer takes a moment";
  loop_.Advance(std::chrono::seconds(3));
  manager_->restorable().AskForSpace();
  EXPECT_EQ(asked_for_space_, 2);
}

}  // namespace
}  // namespace quorate
