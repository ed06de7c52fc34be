#include "metadata/directory_note.h"

#include "gtest/gtest.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

class DirectoryNoteTest : public ::testing::Test {
 protected:
  DirectoryNoteTest() {
    EXPECT_TRUE(files_.CreateDirectories("/a").ok());
    EXPECT_TRUE(files_.CreateDirectories("/b").ok());
  }
  DirectoryNote OnDisk(const std::string& directory) {
    const auto note = ReadDirectoryNote(files_, directory);
    EXPECT_TRUE(note.ok()) << note.status();
    return note.ok() && *note ? **note : DirectoryNote();
  }

  MemoryFileSystem files_;
  DirectoryNotes notes_{&files_, "/meta", {{"/a", {}}, {"/b", {}}}};
};

TEST_F(DirectoryNoteTest, TextAndBack) {
  const DirectoryNote note{0xfedcba9876543210u,
                           "/odd\npath=crc32c=",
                           {Term(7), LogIndex(1234)},
                           Uuid({9, 9}),
                           Uuid({8, 8})};
  const auto back = DecodeDirectoryNote(EncodeDirectoryNote(note));
  ASSERT_TRUE(back.ok()) << back.status();
  EXPECT_EQ(*back, note);
}

TEST_F(DirectoryNoteTest, EveryFlippedBitAndEveryCutIsNoticed) {
  const std::string text = EncodeDirectoryNote({5, "/meta", {Term(1), LogIndex(10)}, {}, {}});
  for (size_t i = 0; i < text.size(); ++i) {
    EXPECT_FALSE(DecodeDirectoryNote(std::string_view(text).substr(0, i)).ok()) << i;
    for (int bit = 0; bit < 8; ++bit) {
      std::string bad = text;
      bad[i] = static_cast<char>(bad[i] ^ (1 << bit));
      const auto note = DecodeDirectoryNote(bad);
      // Upper and lower case are the same hexadecimal digit.
      if (note.ok()) {
        EXPECT_EQ(EncodeDirectoryNote(*note), text) << i;
      }
    }
  }
}

TEST_F(DirectoryNoteTest, ADirectoryWithoutANoteHasNone) {
  const auto note = ReadDirectoryNote(files_, "/a");
  ASSERT_TRUE(note.ok()) << note.status();
  EXPECT_FALSE(note->has_value());
}

TEST_F(DirectoryNoteTest, ANoteSaysAllThatIsKnownAndOnlyRises) {
  notes_.SetMetadata(3, {Term(2), LogIndex(50)});
  ASSERT_TRUE(notes_.Raise("/a", LogIndex(40), Uuid({9})).ok());
  const DirectoryNote first{3, "/meta", {Term(2), LogIndex(50)}, Uuid(), Uuid({9})};
  EXPECT_EQ(OnDisk("/a"), first);
  EXPECT_EQ(OnDisk("/b"), DirectoryNote());

  notes_.SetMetadata(3, {Term(1), LogIndex(10)});
  ASSERT_TRUE(notes_.Raise("/a", LogIndex(60)).ok());
  EXPECT_EQ(OnDisk("/a"), first);

  notes_.SetMetadata(3, {Term(3), LogIndex(70)});
  ASSERT_TRUE(notes_.RaiseAll().ok());
  EXPECT_EQ(OnDisk("/a").committed.end, LogIndex(70));
  EXPECT_EQ(OnDisk("/b").committed.end, LogIndex(70));
}

TEST_F(DirectoryNoteTest, WhatTheDiskSaysAlreadyIsNotWrittenAgain) {
  notes_.SetMetadata(3, {Term(2), LogIndex(50)});
  ASSERT_TRUE(notes_.Raise("/a", LogIndex(40)).ok());
  const int64_t before = files_.operations();
  notes_.SetMetadata(3, {Term(2), LogIndex(90)});
  ASSERT_TRUE(notes_.Raise("/a", LogIndex(50)).ok());
  EXPECT_EQ(files_.operations(), before);
}

TEST_F(DirectoryNoteTest, WhatCouldNotBeWrittenIsWrittenNextTime) {
  notes_.SetMetadata(3, {Term(2), LogIndex(50)});
  files_.set_hook([](MemoryFileSystem::Op, const std::string&) {
    return absl::ResourceExhaustedError("no space");
  });
  EXPECT_FALSE(notes_.Raise("/a", LogIndex(50)).ok());
  EXPECT_EQ(notes_.Of("/a"), DirectoryNote());
  files_.set_hook(nullptr);
  ASSERT_TRUE(notes_.Raise("/a", LogIndex(50)).ok());
  EXPECT_EQ(OnDisk("/a").committed.end, LogIndex(50));
}

}  // namespace
}  // namespace quorate
