#include "storage/tail_buffer.h"

#include <gtest/gtest.h>

#include <array>
#include <atomic>
#include <memory>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "base/file_pages.h"
#include "base/posix/posix_file_system.h"
#include "storage/testing/memory_file_system.h"
#include "storage/wal/wal_arena.h"

namespace quorate {
namespace {

std::string BytesAt(const File& file, int64_t offset, size_t length) {
  std::string bytes(length, '?');
  bytes.resize(file.ReadAt(offset, bytes.data(), length).value());
  return bytes;
}

// The file has "01234" and zeros behind them, and the tail "567" and "89".
class TailBufferTest : public ::testing::Test {
 protected:
  TailBufferTest() {
    EXPECT_TRUE(file_->WriteAt(0, std::array{std::string_view("01234\0\0", 7)}).ok());
    tail_->Add(&file_, 5, SharedBytes::Copy("567"));
    tail_->Add(&file_, 8, SharedBytes::Copy("89"));
  }

  MemoryFileSystem files_;
  std::shared_ptr<File> file_ = files_.Open("/0.log", OpenMode::kCreate).value();
  const std::shared_ptr<TailBuffer> tail_ = std::make_shared<TailBuffer>();
};

TEST_F(TailBufferTest, PeekGivesTheExtentsOfARangeThatBeginsInTheTail) {
  const auto peek = [this](int64_t offset, int64_t length, size_t max_pieces) {
    std::vector<SharedBytes> pieces;
    file_->pages().Peek(offset, length, max_pieces, &pieces);
    std::string text;
    for (const SharedBytes& piece : pieces) text += std::string(piece.view()) + ";";
    return text;
  };
  EXPECT_EQ(peek(6, 3, 2), "67;8;");
  EXPECT_EQ(peek(5, 5, 1), "567;");
  EXPECT_EQ(peek(4, 6, 2), "");
  ASSERT_TRUE(tail_->WriteOut(/*starts_writeback=*/true).ok());
  EXPECT_EQ(peek(6, 3, 2), "");
}

TEST_F(TailBufferTest, EveryRangeReadsAsIfItWereWritten) {
  const std::string all = "0123456789";
  for (size_t offset = 0; offset <= 12; ++offset) {
    for (size_t length = 0; length <= 12; ++length) {
      EXPECT_EQ(BytesAt(*file_, static_cast<int64_t>(offset), length),
                all.substr(std::min(offset, all.size()), length));
    }
  }
  EXPECT_EQ(file_->Size().value(), 10);
  EXPECT_EQ(file_->written_end(), 5);
  EXPECT_EQ(file_->pages().InMemory(6, 4), 4);
}

TEST_F(TailBufferTest, AFailedWriteKeepsTheExtents) {
  files_.set_hook([](auto, const std::string&) { return absl::ResourceExhaustedError("full"); });
  EXPECT_TRUE(absl::IsResourceExhausted(tail_->WriteOut()));
  EXPECT_EQ(BytesAt(*file_, 0, 20), "0123456789");
  files_.set_hook(nullptr);
  EXPECT_TRUE(tail_->WriteOut().ok());
  EXPECT_TRUE(tail_->empty());
  EXPECT_EQ(files_.ReadFile("/0.log").value(), "0123456789");
}

TEST_F(TailBufferTest, WhatIsAddedDuringAWriteStays) {
  files_.set_hook([this](auto, const std::string&) {
    tail_->Add(&file_, 10, SharedBytes::Copy("a"));
    return absl::OkStatus();
  });
  EXPECT_TRUE(tail_->WriteOut().ok());
  EXPECT_EQ(file_->written_end(), 10);
  EXPECT_EQ(BytesAt(*file_, 8, 20), "89a");
}

TEST_F(TailBufferTest, AnEarlierSegmentDoesNotShowTheExtentsOfTheNext) {
  ASSERT_TRUE(tail_->WriteOut().ok());
  std::shared_ptr<File> next = files_.Open("/10.log", OpenMode::kCreate).value();
  tail_->Add(&next, 0, SharedBytes::Copy("ab"));
  EXPECT_EQ(BytesAt(*file_, 0, 3), "012");
  tail_->Discard();
  EXPECT_EQ(BytesAt(*next, 0, 3), "");
}

TEST(TailBufferThreadsTest, AReaderMissesNothingWhileAnotherThreadWritesOut) {
  PosixFileSystem files;
  std::shared_ptr<File> file =
      files.Open(::testing::TempDir() + "/tail.log", OpenMode::kCreateFresh).value();
  const auto tail = std::make_shared<TailBuffer>();
  std::atomic<bool> has_ended = false;
  std::thread sweeper([&] {
    while (!has_ended) EXPECT_TRUE(tail->WriteOut().ok());
  });
  std::string all;
  for (int i = 0; i < 3000; ++i) {
    tail->Add(&file, std::ssize(all), SharedBytes::Copy(std::to_string(i)));
    all += std::to_string(i);
    EXPECT_TRUE(BytesAt(*file, 0, all.size()) == all);
  }
  has_ended = true;
  sweeper.join();
}

TEST(WalArenaTest, ABlockCountsUntilItsLastUserIsGone) {
  WalArena arena;
  SharedBytes first = arena.Take(10).bytes;
  EXPECT_TRUE(arena.Take(WalArena::kBlockBytes - 10).is_adjacent);
  EXPECT_FALSE(arena.Take(1).is_adjacent);
  EXPECT_EQ(arena.held_bytes(), 2 << 20);
  arena.Close();
  EXPECT_EQ(arena.held_bytes(), 1 << 20);
  first = SharedBytes();
  EXPECT_EQ(arena.held_bytes(), 0);
}

}  // namespace
}  // namespace quorate
