// Several log directories: in which of them a log is opened, and which of two copies counts.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/testing/test_loop.h"
#include "broker/replica/log_dirs/log_manager.h"
#include "storage/records/record_batch_builder.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

class LogCopiesTest : public ::testing::Test {
 protected:
  LogCopiesTest() {
    for (const char* directory : {"/a", "/b", "/c"}) {
      EXPECT_TRUE(files_.CreateDirectories(directory).ok());
    }
  }

  // A new process with these directories.
  void Begin(const std::string& names) {
    manager_.reset();
    loop_.RunPosted();
    LogDirsEnv env{{&loop_, &pool_, &files_, &random_}};
    std::vector<std::string> directories;
    for (const char name : names) {
      directories.push_back(std::string("/") + name);
      env.directory_ids.push_back(IdOf(name));
    }
    manager_ = std::make_unique<LogManager>(env, directories, Millis(5000));
    ASSERT_TRUE(manager_->Start().ok());
  }
  static Uuid IdOf(char name) { return Uuid({static_cast<uint8_t>(name)}); }

  absl::StatusOr<LogOpener::Opened> Open(const Uuid& wanted) {
    absl::StatusOr<LogOpener::Opened> result = absl::UnknownError("not opened");
    manager_->opener().Open(
        name_, LogConfig(), wanted,
        [&](absl::StatusOr<LogOpener::Opened> opened) { result = std::move(opened); });
    loop_.RunPosted();
    return result;
  }
  std::string DirectoryOf(const Uuid& wanted) {
    const auto opened = Open(wanted);
    return opened.ok() ? opened->directory->path() : opened.status().ToString();
  }
  // A process that has `directory` alone leaves a log there of `records` records in each epoch.
  void MakeCopy(char directory, const std::vector<std::pair<int, int>>& epochs) {
    Begin(std::string(1, directory));
    auto opened = Open(Uuid());
    ASSERT_TRUE(opened.ok()) << opened.status();
    for (const auto& [epoch, records] : epochs) {
      for (int i = 0; i < records; ++i) {
        RecordBatchBuilder batch(BatchOptions{});
        batch.Add(1000, std::nullopt, "v");
        const auto appended = opened->log->AppendAsLeader(
            {SharedBytes::FromString(batch.Build()), AppendOrigin::kClient, false},
            LeaderEpoch(epoch), 1000);
        ASSERT_TRUE(appended.ok()) << appended.status();
      }
    }
    std::vector<LogToClose> logs;
    logs.push_back({name_, std::move(opened->log), Offset(0)});
    manager_->CloseAll(std::move(logs), /*clean=*/true, BrokerEpoch(7), [] {});
    loop_.RunPosted();
  }
  int StraysIn(const std::string& directory) {
    int strays = 0;
    const auto names = files_.List(directory);
    for (const std::string& name : *names) strays += name.ends_with(".stray") ? 1 : 0;
    return strays;
  }

  const LogName name_{"t", PartitionIndex(0), Uuid({1})};
  TestLoop loop_;
  TestPool pool_{&loop_};
  MemoryFileSystem files_;
  SeededRandom random_{1};
  std::unique_ptr<LogManager> manager_;
};

TEST_F(LogCopiesTest, ANewLogBeginsWhereTheMetadataSays) {
  Begin("abc");
  EXPECT_EQ(DirectoryOf(IdOf('c')), "/c");
}

TEST_F(LogCopiesTest, ACleanShutdownMarkNeedsTheRecoveryPoints) {
  const std::string checkpoint = std::string("/") + kRecoveryPointCheckpointName;
  for (const char directory : {'a', 'b', 'c'}) MakeCopy(directory, {{1, 2}});
  ASSERT_TRUE(files_.Remove("/a" + checkpoint).ok());
  ASSERT_TRUE(files_.WriteFileAtomically("/b" + checkpoint, "").ok());
  Begin("abc");
  EXPECT_FALSE(manager_->directories().ByPath("/a")->is_clean());
  EXPECT_FALSE(manager_->directories().ByPath("/b")->is_clean());
  EXPECT_TRUE(manager_->directories().ByPath("/c")->is_clean());
}

TEST_F(LogCopiesTest, TheCopyThatTheMetadataNamesCountsWhateverOrderTheDirectoriesHave) {
  MakeCopy('a', {{1, 9}});
  MakeCopy('b', {{1, 2}});
  Begin("ab");
  EXPECT_EQ(DirectoryOf(IdOf('b')), "/b");
  EXPECT_EQ(StraysIn("/a"), 1);
  EXPECT_EQ(StraysIn("/b"), 0);
  Begin("ab");
  EXPECT_EQ(DirectoryOf(IdOf('b')), "/b");
}

TEST_F(LogCopiesTest, AllCopiesOfAReplicaThatHasLeftAreSetAside) {
  MakeCopy('a', {{1, 9}});
  MakeCopy('b', {{1, 2}});
  Begin("ab");
  manager_->remover().SetAsideUnassigned([](const std::string&) { return false; }, nullptr);
  loop_.RunPosted();
  EXPECT_EQ(StraysIn("/a"), 1);
  EXPECT_EQ(StraysIn("/b"), 1);
}

// As earlier versions did when they had begun another metadata log.
// A disk was away when a deleted topic came back, and its replica began anew on another one.
TEST_F(LogCopiesTest, WhatWasKeptOnADiskThatWasAwayIsNoLongerTheReplica) {
  MakeCopy('a', {{1, 5}});
  Begin("a");
  auto opened = Open(IdOf('a'));
  ASSERT_TRUE(opened.ok()) << opened.status();
  const auto keep = [&] {
    manager_->restorable().SetDeletedTopics({name_.topic_id});
    manager_->remover().Keep(name_, std::move(opened->log), Offset(5));
    loop_.RunPosted();
  };
  keep();
  MakeCopy('b', {{2, 9}});
  Begin("ab");
  Begin("ab");  // now no orderly stop vouches for the log
  files_.set_hook([](MemoryFileSystem::Op, const std::string& path) {
    return path.starts_with("/b/t-0") ? absl::ResourceExhaustedError("no descriptors")
                                      : absl::OkStatus();
  });
  EXPECT_FALSE(Open(IdOf('b')).ok());
  files_.set_hook(nullptr);
  opened = Open(IdOf('b'));
  ASSERT_TRUE(opened.ok()) << opened.status();
  EXPECT_EQ(opened->log->end_offset(), Offset(9)) << "it could not be opened for a moment";
  keep();  // deleted once more
  opened = Open(IdOf('b'));
  ASSERT_TRUE(opened.ok()) << opened.status();
  EXPECT_EQ(opened->log->end_offset(), Offset(9));
  opened->log->Close(true).IgnoreError();
  Begin("ab");
  EXPECT_EQ(Open(IdOf('b'))->log->end_offset(), Offset(9));
}

TEST_F(LogCopiesTest, ALogThatWasSetAsideComesBackIfTheReplicaIsWhole) {
  MakeCopy('a', {{1, 9}});
  const std::string place = "/a/" + name_.DirectoryName();
  ASSERT_TRUE(files_.Rename(place, place + ".1a2b3c4d.stray").ok());
  const auto end = [this](bool is_whole) {
    Begin("ba");
    if (is_whole) manager_->opener().BringBack(name_);
    const auto opened = Open(Uuid());
    return opened.ok() ? (*opened).log->end_offset() : kNoOffset;
  };
  EXPECT_EQ(end(false), Offset(0)) << "it may have been damaged";
  EXPECT_EQ(end(true), Offset(9));
  EXPECT_EQ(StraysIn("/a"), 0);
  EXPECT_EQ(end(false), Offset(9)) << "it is in its place again";
}

TEST_F(LogCopiesTest, ALogOfAnEarlierAssignmentDoesNotReplaceAnEmptyOne) {
  MakeCopy('a', {{1, 9}});
  Begin("a");
  manager_->remover().SetAside(name_, nullptr);
  loop_.RunPosted();
  manager_->opener().LeaveInQuarantine(name_);
  EXPECT_EQ(Open(Uuid())->log->end_offset(), Offset(0));
  Begin("a");
  manager_->opener().BringBack(name_);
  EXPECT_EQ(Open(Uuid())->log->end_offset(), Offset(0));
  EXPECT_EQ(StraysIn("/a"), 1);
}

TEST_F(LogCopiesTest, WhereTheMetadataSaysNothingTheFurtherCopyCounts) {
  MakeCopy('a', {{1, 9}});
  MakeCopy('b', {{1, 2}, {2, 1}});  // shorter, and of a later leader
  Begin("ab");
  EXPECT_EQ(DirectoryOf(Uuid()), "/b");
  EXPECT_EQ(StraysIn("/a"), 1);
}

TEST_F(LogCopiesTest, ALogThatSomebodyMovedIsFoundWhereItIs) {
  MakeCopy('b', {{1, 3}});
  Begin("abc");
  const auto opened = Open(IdOf('c'));
  ASSERT_TRUE(opened.ok()) << opened.status();
  EXPECT_EQ(opened->directory->path(), "/b");
  EXPECT_EQ(opened->log->end_offset(), Offset(3));
}

TEST_F(LogCopiesTest, NoLogBeginsAnewWhileItsDirectoryIsAway) {
  MakeCopy('b', {{1, 3}});
  Begin("ab");
  EXPECT_TRUE(absl::IsNotFound(Open(IdOf('c')).status()));
  EXPECT_TRUE(files_.Exists("/b/t-0"));  // what may be an old copy is not touched
  EXPECT_FALSE(files_.Exists("/a/t-0"));
}

TEST_F(LogCopiesTest, ADirectoryIsNotMarkedCleanWhileACopyInItWasNotReadBack) {
  MakeCopy('a', {{1, 1}});
  ASSERT_TRUE(files_.CreateDirectories("/b/t-0").ok());  // left by a crash
  Begin("ab");
  manager_->CloseAll({}, /*clean=*/true, BrokerEpoch(8), [] {});
  loop_.RunPosted();
  Begin("ab");
  EXPECT_TRUE(manager_->directories().ByPath("/a")->is_clean());
  EXPECT_FALSE(manager_->directories().ByPath("/b")->is_clean());
}

TEST_F(LogCopiesTest, ALogThatWasMovedOffAnAbsentDirectoryIsUsed) {
  Begin("a");
  manager_->CloseAll({}, /*clean=*/true, BrokerEpoch(7), [] {});
  loop_.RunPosted();
  MakeCopy('b', {{1, 3}});
  ASSERT_TRUE(files_.Rename("/b/t-0", "/a/t-0").ok());
  Begin("a");
  EXPECT_EQ(manager_->opener().DirectoryToOpen(name_, IdOf('b'), MovedLogRule::kUnlessCrashed),
            IdOf('a'));
  EXPECT_EQ(manager_->opener().DirectoryToOpen({"t", PartitionIndex(0), Uuid({2})}, IdOf('b'),
                                               MovedLogRule::kTrusted),
            IdOf('b'))
      << "another topic";
  Begin("a");  // after a crash
  EXPECT_EQ(manager_->opener().DirectoryToOpen(name_, IdOf('b'), MovedLogRule::kUnlessCrashed),
            IdOf('b'));
  EXPECT_EQ(manager_->opener().DirectoryToOpen(name_, IdOf('b'), MovedLogRule::kTrusted),
            IdOf('a'));
}

TEST_F(LogCopiesTest, AnIncompleteLogIsNotOpenedInTheDirectoryToWhichItWasMoved) {
  MakeCopy('c', {{1, 2}});
  MakeCopy('a', {{1, 3}});
  ASSERT_TRUE(files_.RemoveTree("/a/t-0").ok());
  ASSERT_TRUE(files_.Rename("/c/t-0", "/b/t-0").ok());
  Begin("ab");
  EXPECT_TRUE(absl::IsDataLoss(Open(IdOf('a')).status()));
}

TEST_F(LogCopiesTest, AnOutdatedCopyDoesNotCountAsMoved) {
  MakeCopy('a', {{1, 3}});
  Begin("a");
  EXPECT_EQ(manager_->opener().DirectoryToOpen(name_, IdOf('b'), MovedLogRule::kTrusted),
            IdOf('b'));
}

// The topic is deleted while its log of three records is in "/a".
class KeptCopiesTest : public LogCopiesTest {
 protected:
  KeptCopiesTest() {
    MakeCopy('a', {{1, 3}});
    Begin("a");
    manager_->restorable().SetDeletedTopics({name_.topic_id});
    manager_->remover().Keep(name_, nullptr, Offset(3));
    loop_.RunPosted();
  }
  const std::string kept_ = "/" + KeptDirectoryName({name_.topic_id, name_.partition});
};

TEST_F(KeptCopiesTest, OneThatWasMovedOffAnAbsentDirectoryIsUsed) {
  ASSERT_TRUE(files_.Rename("/a" + kept_, "/b" + kept_).ok());
  Begin("b");
  EXPECT_EQ(manager_->opener().DirectoryToOpen(name_, IdOf('a'), MovedLogRule::kUnlessCrashed),
            IdOf('b'));
  EXPECT_EQ(Open(IdOf('b'))->log->end_offset(), Offset(3));
}

TEST_F(KeptCopiesTest, AnOutdatedOneDoesNotStandInForAnAbsentDirectory) {
  MakeCopy('b', {{2, 9}});
  Begin("a");
  EXPECT_EQ(manager_->opener().DirectoryToOpen(name_, IdOf('b'), MovedLogRule::kTrusted),
            IdOf('b'));
}

TEST_F(KeptCopiesTest, AnOutdatedOneIsQuarantinedAndDoesNotReturn) {
  MakeCopy('b', {{2, 9}});
  Begin("ab");
  EXPECT_EQ(DirectoryOf(IdOf('b')), "/b");
  EXPECT_FALSE(files_.Exists("/a" + kept_));
  Begin("a");
  manager_->opener().BringBack(name_);
  loop_.RunPosted();
  EXPECT_EQ(StraysIn("/a"), 1);
}

TEST_F(LogCopiesTest, ADirectoryFailsIfALogCannotBeRemovedFromIt) {
  MakeCopy('a', {{1, 3}});
  Begin("ab");
  files_.set_hook([](MemoryFileSystem::Op op, const std::string& path) {
    const bool is_denied = op == MemoryFileSystem::Op::kRename && path.starts_with("/a/t-0");
    return is_denied ? absl::PermissionDeniedError("read-only file system") : absl::OkStatus();
  });
  manager_->remover().Remove(name_, nullptr);
  loop_.RunPosted();
  EXPECT_TRUE(manager_->directories().HasFailed("/a"));
  EXPECT_FALSE(manager_->directories().HasFailed("/b"));
}

TEST_F(LogCopiesTest, AnIoErrorWhileALogIsMovedAwayFailsItsDirectory) {
  MakeCopy('a', {{1, 3}});
  Begin("ab");
  files_.set_hook([](MemoryFileSystem::Op op, const std::string& path) {
    const bool fails = op == MemoryFileSystem::Op::kRename && path.starts_with("/a/t-0");
    return fails ? absl::DataLossError("input/output error") : absl::OkStatus();
  });
  manager_->remover().Remove(name_, nullptr);
  loop_.RunPosted();
  EXPECT_TRUE(manager_->directories().HasFailed("/a"));
}

TEST_F(LogCopiesTest, ARemovalLeavesNoCopyBehind) {
  MakeCopy('a', {{1, 3}});
  MakeCopy('b', {{1, 3}});
  Begin("ab");
  manager_->remover().Remove(name_, nullptr);
  loop_.RunPosted();
  EXPECT_FALSE(files_.Exists("/a/t-0") || files_.Exists("/b/t-0"));
}

TEST_F(LogCopiesTest, AnIncompleteCopyOfACleanLogIsNotOpened) {
  MakeCopy('a', {{1, 3}});
  ASSERT_TRUE(files_.WriteFileAtomically("/a/t-0/00000000000000000000.log", "").ok());
  Begin("a");
  EXPECT_TRUE(absl::IsDataLoss(Open(IdOf('a')).status()));
}

}  // namespace
}  // namespace quorate
