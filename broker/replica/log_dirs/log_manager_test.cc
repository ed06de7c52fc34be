// What a clean-shutdown mark vouches for.
#include "broker/replica/log_dirs/log_manager.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/testing/test_loop.h"
#include "storage/log_test_util.h"
#include "storage/records/record_batch_builder.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

class LogManagerTest : public ::testing::Test {
 protected:
  LogManagerTest() {
    EXPECT_TRUE(files_.CreateDirectories("/d").ok());
    Begin();
  }

  // A new process on the same disk. Returns the epoch that the last one's mark had.
  BrokerEpoch Begin() {
    manager_.reset();
    loop_.RunPosted();
    LogDirsEnv env{{&loop_, &pool_, &files_, &random_}};
    manager_ = std::make_unique<LogManager>(env, std::vector<std::string>{"/d"}, Millis(5000));
    const auto epoch = manager_->Start();
    EXPECT_TRUE(epoch.ok()) << epoch.status();
    return epoch.value_or(kNoBrokerEpoch);
  }
  std::unique_ptr<Log> Open() {
    std::unique_ptr<Log> log;
    manager_->opener().Open(name_, LogConfig(), Uuid(),
                            [&](absl::StatusOr<LogOpener::Opened> opened) {
                              ASSERT_TRUE(opened.ok()) << opened.status();
                              log = std::move(opened->log);
                            });
    loop_.RunPosted();
    return log;
  }
  void CloseCleanly(std::unique_ptr<Log> log) {
    std::vector<LogToClose> logs;
    if (log != nullptr) logs.push_back({name_, std::move(log), Offset(0)});
    bool done = false;
    manager_->CloseAll(std::move(logs), /*clean=*/true, BrokerEpoch(7), [&] { done = true; });
    loop_.RunPosted();
    EXPECT_TRUE(done);
  }

  const LogName name_{"t", PartitionIndex(0), Uuid({1})};
  TestLoop loop_;
  TestPool pool_{&loop_};
  MemoryFileSystem files_;
  SeededRandom random_{1};
  std::unique_ptr<LogManager> manager_;
};

TEST_F(LogManagerTest, AnOrderlyStopLeavesAMarkForTheNextStart) {
  CloseCleanly(Open());
  EXPECT_EQ(Begin(), BrokerEpoch(7));
}

TEST_F(LogManagerTest, AnyLogThatFailsToClosePreventsTheMark) {
  constexpr int kLogs = 6;
  for (int failing = 0; failing <= kLogs; ++failing) {
    std::vector<LogToClose> logs;
    for (int i = 0; i < kLogs; ++i) {
      const LogName name{"many", PartitionIndex(i), Uuid({2})};
      manager_->opener().Open(name, LogConfig(), Uuid(),
                              [&](absl::StatusOr<LogOpener::Opened> opened) {
                                ASSERT_TRUE(opened.ok()) << opened.status();
                                ASSERT_TRUE(AppendAt(*opened->log, BatchOf({"v"})).ok());
                                logs.push_back({name, std::move(opened->log), Offset(0)});
                              });
      loop_.RunPosted();
    }
    const std::string directory = "/d/many-" + std::to_string(failing) + "/";
    files_.set_hook([&](MemoryFileSystem::Op, const std::string& path) {
      return path.starts_with(directory) ? absl::DataLossError("I/O error") : absl::OkStatus();
    });
    manager_->CloseAll(std::move(logs), /*clean=*/true, BrokerEpoch(7), [] {});
    loop_.RunPosted();
    files_.set_hook(nullptr);
    EXPECT_EQ(Begin(), failing < kLogs ? kNoBrokerEpoch : BrokerEpoch(7)) << failing;
  }
}

TEST_F(LogManagerTest, AnErrorThatTheSyncOfTheWholeDiskHidesPreventsTheMark) {
  std::vector<LogToClose> logs;
  for (int i = 0; i < 40; ++i) {  // so many close together
    const LogName name{"many", PartitionIndex(i), Uuid({2})};
    manager_->opener().Open(name, LogConfig(), Uuid(),
                            [&](absl::StatusOr<LogOpener::Opened> opened) {
                              ASSERT_TRUE(opened.ok()) << opened.status();
                              ASSERT_TRUE(AppendAt(*opened->log, BatchOf({"v"})).ok());
                              logs.push_back({name, std::move(opened->log), Offset(0)});
                            });
    loop_.RunPosted();
  }
  files_.faults().is_unwritable = [](std::string_view path) {
    return path.starts_with("/d/many-7/") && path.ends_with(".snapshot.tmp");
  };
  manager_->CloseAll(std::move(logs), /*clean=*/true, BrokerEpoch(7), [] {});
  loop_.RunPosted();
  EXPECT_EQ(Begin(), kNoBrokerEpoch);
}

TEST_F(LogManagerTest, ALogThatWasCopiedInAfterTheStartIsFoundAmongManyEmptyOnes) {
  for (const std::string topic : {"first", "second"}) {
    const Uuid id({static_cast<uint8_t>(topic.size())});
    LogOpenOptions options;
    options.topic_id = id;
    const auto copied = Log::Open(&files_, "/d/" + topic + "-499", options);
    ASSERT_TRUE(copied.ok() && AppendAt(**copied, BatchOf({"v"})).ok());
    ASSERT_TRUE((*copied)->Close(true).ok());
    std::vector<int> with_records;
    for (int i = 0; i < 500; ++i) {
      manager_->opener().Open({topic, PartitionIndex(i), id}, LogConfig(), Uuid(),
                              [&, i](const absl::StatusOr<LogOpener::Opened>& opened) {
                                ASSERT_TRUE(opened.ok()) << opened.status();
                                if (opened->log->end_offset() > Offset(0))
                                  with_records.push_back(i);
                              });
    }
    loop_.RunPosted();
    EXPECT_EQ(with_records, std::vector<int>{499});
  }
}

TEST_F(LogManagerTest, AMarkDoesNotVouchForTheFilesOfAnEarlierShutdown) {
  CloseCleanly(Open());
  const std::string path = std::string("/d/") + kRecoveryPointCheckpointName;
  const std::string earlier = *files_.ReadFile(path);
  Begin();
  std::unique_ptr<Log> log = Open();
  ASSERT_TRUE(AppendAt(*log, BatchOf({"v"})).ok());
  CloseCleanly(std::move(log));
  ASSERT_TRUE(files_.RemoveTree("/d/t-0").ok());
  ASSERT_TRUE(files_.WriteFileAtomically(path, earlier).ok());
  EXPECT_EQ(Begin(), kNoBrokerEpoch);
  EXPECT_FALSE(manager_->directories().ByPath("/d")->is_clean());
}

TEST_F(LogManagerTest, TheMarkOfAnEarlierReleaseCounts) {
  CloseCleanly(Open());
  const std::string path = std::string("/d/") + kCleanMarkName;
  ASSERT_TRUE(files_.WriteFileAtomically(path, R"({"version":0,"brokerEpoch":5})").ok());
  EXPECT_EQ(Begin(), BrokerEpoch(5));
}

TEST_F(LogManagerTest, TheMarkIsTakenAwayAtTheStart) {
  CloseCleanly(Open());
  Begin();
  EXPECT_EQ(Begin(), kNoBrokerEpoch);
}

TEST_F(LogManagerTest, AProcessThatNeverRegisteredOnlyKeepsTheMarkThatItFound) {
  const auto stop_unregistered = [this] {
    manager_->CloseAll({}, /*clean=*/true, kNoBrokerEpoch, [] {});
    loop_.RunPosted();
    Begin();
  };
  stop_unregistered();  // The directory may be a copy from before its logs were created.
  EXPECT_FALSE(manager_->directories().ByPath("/d")->is_clean());
  CloseCleanly(Open());
  Begin();
  stop_unregistered();
  EXPECT_TRUE(manager_->directories().ByPath("/d")->is_clean());
}

TEST_F(LogManagerTest, AMarkDoesNotVouchForALogThatWasNotRecovered) {
  ASSERT_TRUE(files_.CreateDirectories("/d/t-0").ok());  // left by a crash
  Begin();
  CloseCleanly(nullptr);
  EXPECT_EQ(Begin(), kNoBrokerEpoch);
}

TEST_F(LogManagerTest, AMarkDoesNotVouchForALogThatWasPutAsideUnrecovered) {
  ASSERT_TRUE(AppendAt(*Open(), BatchOf({"v"})).ok());
  ASSERT_TRUE(files_.Rename("/d/t-0", "/d/t-0.00000001.stray").ok());
  CloseCleanly(nullptr);
  Begin();
  manager_->opener().BringBack(name_);
  const std::string segment = "/d/t-0/00000000000000000000.log";
  files_.FailReads(segment);
  manager_->opener().Open(name_, LogConfig(), Uuid(),
                          [](auto opened) { EXPECT_FALSE(opened.ok()); });
  loop_.RunPosted();
  files_.MendReads(segment);
  EXPECT_EQ(Open()->recovery().segments_scanned, 1);
}

TEST_F(LogManagerTest, AfterACleanStartLogsNeedNotBeOpenedForTheNextMark) {
  CloseCleanly(Open());
  EXPECT_EQ(Begin(), BrokerEpoch(7));
  CloseCleanly(nullptr);
  EXPECT_EQ(Begin(), BrokerEpoch(7));
}

// Nobody can write checkpoints while the old log leaves, and then the process ends.
TEST_F(LogManagerTest, ANewLogIsNotJudgedByTheRecoveryPointOfAnOlderOne) {
  std::unique_ptr<Log> log = Open();
  RecordBatchBuilder batch(BatchOptions{});
  batch.Add(1000, std::nullopt, "v");
  ASSERT_TRUE(
      log->AppendAsLeader({SharedBytes::FromString(batch.Build()), AppendOrigin::kClient, false},
                          LeaderEpoch(1), 1000)
          .ok());
  CloseCleanly(std::move(log));
  Begin();
  log = Open();
  files_.set_hook([](MemoryFileSystem::Op, const std::string& path) {
    return path.ends_with("checkpoint.tmp") ? absl::ResourceExhaustedError("no space")
                                            : absl::OkStatus();
  });
  manager_->remover().Remove(name_, std::move(log));
  loop_.RunPosted();
  const LogName newer{"t", PartitionIndex(0), Uuid({2})};
  const auto open = [&] {
    absl::Status opened;
    manager_->opener().Open(newer, LogConfig(), Uuid(),
                            [&](const auto& log) { opened = log.status(); });
    loop_.RunPosted();
    return opened;
  };
  EXPECT_TRUE(open().ok());
  files_.set_hook(nullptr);
  Begin();
  EXPECT_TRUE(open().ok()) << open();
}

TEST_F(LogManagerTest, ANewLogInheritsNoOffsetsOfAnotherTopic) {
  // With the other topic's id, and as an earlier release left them during a deletion.
  for (const Uuid& other : {Uuid({2}), Uuid()}) {
    CheckpointedOffsets left;
    left.Set({"t", PartitionIndex(0), other}, {Offset(600), Offset(600), Offset(500)});
    if (other.is_zero()) left.recovery_points.clear();
    ASSERT_TRUE(files_.RemoveTree("/d").ok() && files_.CreateDirectories("/d").ok());
    ASSERT_TRUE(left.Write(&files_, "/d").ok());
    for (const int64_t end : {0, 600}) {  // The second start follows a crash.
      Begin();
      const std::unique_ptr<Log> log = Open();
      ASSERT_NE(log, nullptr);
      EXPECT_EQ(log->log_start_offset(), Offset(0));
      EXPECT_EQ(log->end_offset(), Offset(end));
      ASSERT_TRUE(AppendAt(*log, BatchOf(std::vector<std::string>(600, "v"))).ok());
      ASSERT_TRUE(log->Flush().ok());
    }
  }
}

TEST_F(LogManagerTest, TheMetadataLogBesideThePartitionsIsNoneOfThem) {
  ASSERT_TRUE(files_.CreateDirectories("/d/__cluster_metadata-0").ok());
  Begin();
  CloseCleanly(Open());
  EXPECT_EQ(Begin(), BrokerEpoch(7));
}

// Under d7dbe44 a topic could be made with that name; its partition 0 must neither open nor remove
// what is Raft's.
TEST_F(LogManagerTest, APartitionWithTheMetadataLogsNameNeverTouchesItsDirectory) {
  const std::string file = "/d/__cluster_metadata-0/00000000000000000000.log";
  ASSERT_TRUE(files_.CreateDirectories("/d/__cluster_metadata-0").ok());
  ASSERT_TRUE(files_.WriteFileAtomically(file, "raft").ok());
  Begin();
  const LogName name{"__cluster_metadata", PartitionIndex(0), Uuid({9})};
  bool refused = false;
  manager_->opener().Open(
      name, LogConfig(), Uuid(),
      [&](const absl::StatusOr<LogOpener::Opened>& log) { refused = !log.ok(); });
  loop_.RunPosted();
  EXPECT_TRUE(refused);
  manager_->remover().SetAsideDamaged(name);
  manager_->remover().SetAsideUnassigned([](const std::string&) { return false; });
  manager_->remover().Remove(name, nullptr);
  loop_.RunPosted();
  EXPECT_EQ(files_.ReadFile(file).value_or("gone"), "raft");
}

TEST_F(LogManagerTest, ManyOpeningsLeaveThreadsToOthers) {
  TestPool pool(&loop_);
  pool.hold = true;
  LogDirsEnv env{{&loop_, &pool, &files_, &random_}};
  LogManager manager(env, {"/d"}, Millis(5000));
  ASSERT_TRUE(manager.Start().ok());
  std::vector<int> opened;
  for (int i = 1; i <= 5; ++i) {
    manager.opener().Open(
        {"many", PartitionIndex(i), Uuid({1})}, LogConfig(), Uuid(),
        [&opened, i](const absl::StatusOr<LogOpener::Opened>&) { opened.push_back(i); });
  }
  EXPECT_EQ(pool.held.size(), 2u);
  while (!pool.held.empty()) {
    EXPECT_LE(pool.held.size(), 2u);
    Task work = std::move(pool.held.front());
    pool.held.pop_front();
    work();
    loop_.RunPosted();
  }
  EXPECT_EQ(opened, (std::vector<int>{1, 2, 3, 4, 5}));
}

TEST_F(LogManagerTest, WhatIsNoLongerAssignedIsSetAsideAndTheRestStays) {
  CloseCleanly(Open());
  ASSERT_TRUE(files_.CreateDirectories("/d/gone-3").ok());
  ASSERT_TRUE(files_.Open("/d/gone-3/partition.metadata", OpenMode::kCreate).ok());
  ASSERT_TRUE(files_.CreateDirectories("/d/t-0").ok());
  ASSERT_TRUE(files_.CreateDirectories("/d/backup-2026").ok());  // somebody else's
  Begin();
  manager_->remover().SetAsideUnassigned([](const std::string& name) { return name == "t-0"; });
  loop_.RunPosted();
  EXPECT_TRUE(files_.IsDirectory("/d/t-0"));
  const auto names = files_.List("/d");
  ASSERT_TRUE(names.ok());
  EXPECT_TRUE(files_.IsDirectory("/d/backup-2026"));
  int strays = 0;
  for (const std::string& name : *names) {
    if (name.substr(0, 4) != "gone") continue;
    EXPECT_TRUE(name.ends_with(".stray")) << name;
    ++strays;
  }
  EXPECT_EQ(strays, 1);
  EXPECT_EQ(manager_->stray_count(), 1);
  CloseCleanly(Open());
  EXPECT_EQ(Begin(), BrokerEpoch(7)) << "it no longer withholds the mark";
}

}  // namespace
}  // namespace quorate
