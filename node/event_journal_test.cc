#include "node/event_journal.h"

#include <gtest/gtest.h>

#include "base/testing/test_loop.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

class EventJournalTest : public ::testing::Test {
 protected:
  EventJournalTest() { EXPECT_TRUE(files_.CreateDirectories("d").ok()); }

  std::unique_ptr<EventJournal> Open(int64_t max_file_bytes = EventJournal::kMaxFileBytes) {
    return std::make_unique<EventJournal>(&files_, &loop_.clock(), "d", EventJournal::kGroups,
                                          max_file_bytes);
  }
  void Note(EventJournal& journal, const std::string& group) {
    pb::NodeEvent event;
    event.mutable_group()->set_group(group);
    journal.Note(std::move(event));
    loop_.Advance(Millis(1));
  }
  // The groups of all events, oldest first.
  std::string Groups() {
    std::string groups;
    for (const pb::NodeEvent& event : EventJournal::Read(&files_, "d", EventJournal::kGroups)) {
      groups += event.group().group();
    }
    return groups;
  }

  TestLoop loop_;
  MemoryFileSystem files_;
};

TEST_F(EventJournalTest, RemembersAcrossAStart) {
  Note(*Open(), "a");
  const auto journal = Open();
  Note(*journal, "b");
  Note(*journal, "c");
  EXPECT_EQ(Groups(), "abc");
}

TEST_F(EventJournalTest, ForgetsTheOldestWhereItIsFull) {
  const auto journal = Open(/*max_file_bytes=*/100);
  std::string all;
  for (char name = 'a'; name <= 'z'; ++name) {
    Note(*journal, std::string(1, name));
    all += name;
  }
  const std::string left = Groups();
  EXPECT_GT(left.size(), 5u);  // one file full, at least
  EXPECT_LT(left.size(), all.size());
  EXPECT_EQ(left, all.substr(all.size() - left.size()));
}

TEST_F(EventJournalTest, GoesOnBehindWhatAPowerCutLeft) {
  Note(*Open(), "a");
  Note(*Open(), "b");
  const std::string whole = *files_.ReadFile("d/.events-0");
  ASSERT_TRUE(files_.WriteFileAtomically("d/.events-0", whole.substr(0, whole.size() - 1)).ok());
  EXPECT_EQ(Groups(), "a");
  Note(*Open(), "c");
  EXPECT_EQ(Groups(), "ac");
}

TEST_F(EventJournalTest, TakesNamesOfAnyBytes) {
  const auto journal = Open();
  Note(*journal, "\xff\xc0 \n");
  Note(*journal, "b");
  EXPECT_EQ(Groups(), "\xff\xc0 \nb");
}

TEST_F(EventJournalTest, ReadsWhatEarlierVersionsWrote) {
  // One event, of a group 'a' and its member 'b'.
  const std::string written(
      "\x00\x00\x00\x0f"
      "\x37\x9c\x6f\x0f"
      "\x08\x01\x10\xe8\x07\x1a\x08\x0a\x01"
      "a\x10\x01\x1a\x01"
      "b",
      23);
  ASSERT_TRUE(files_.WriteFileAtomically("d/.events-0", written).ok());
  Note(*Open(), "c");
  EXPECT_EQ(Groups(), "ac");
}

}  // namespace
}  // namespace quorate
