#include "base/posix/posix_network.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/event_loop.h"
#include "base/network_contract.h"
#include "base/posix/contract_worlds.h"
#include "base/posix/loop_thread.h"
#include "base/posix/posix_blocking_pool.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_file_system.h"
#include "base/posix/posix_network_world.h"
#include "base/posix/socket_address.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

INSTANTIATE_TYPED_TEST_SUITE_P(Posix, NetworkContract, PosixNetworkWorld);

// The contract's fixture as a base for what only the real network does.
class PosixNetworkTest : public NetworkContract<PosixNetworkWorld> {
 public:
  void TestBody() override {}
};

TEST_F(PosixNetworkTest, LocalhostIsResolvedInPlace) {
  Listen();
  EXPECT_TRUE(Connect(Endpoint{"localhost", at_.port}).ok());
}

TEST_F(PosixNetworkTest, ListenOnLocalhostIsIpv4Loopback) {
  OnServer([this] {
    auto listener =
        world_.server().Listen(Endpoint{"localhost", 0}, [](std::unique_ptr<Connection>) {});
    ASSERT_TRUE(listener.ok()) << listener.status();
    EXPECT_EQ((*listener)->local().host, "127.0.0.1");
  });
}

TEST_F(PosixNetworkTest, AResetIsNoOrderlyEnd) {
  Join();
  OnServer([this] { server_end_.connection_->PauseReading(); });
  OnClient([this] { client_end_.Send("never read"); });
  Settle();
  // Closing a socket with unread bytes resets the stream.
  OnServer([this] { server_end_.connection_.reset(); });
  ASSERT_TRUE(EventuallyClient([this] { return client_end_.closed_.has_value(); }));
  EXPECT_EQ(client_end_.closed_->code(), absl::StatusCode::kUnavailable) << *client_end_.closed_;
}

TEST_F(PosixNetworkTest, AResetReachesAPausedReader) {
  Join();
  OnServer([this] { server_end_.connection_->PauseReading(); });
  OnClient([this] {
    client_end_.connection_->PauseReading();
    client_end_.Send("never read");
  });
  Settle();
  OnServer([this] { server_end_.connection_.reset(); });
  ASSERT_TRUE(EventuallyClient([this] { return client_end_.closed_.has_value(); }));
  EXPECT_FALSE(client_end_.closed_->ok());
}

TEST_F(PosixNetworkTest, AFileThatEndsBeforeItsSliceBreaksTheStream) {
  Join();
  OnServer([this] {
    auto file = world_.fs().Open(world_.directory() + "/f", OpenMode::kCreate);
    ASSERT_TRUE(file.ok());
    const std::string_view bytes = "short";
    ASSERT_TRUE((*file)->WriteAt(0, {&bytes, 1}).ok());
    std::vector<OutPiece> pieces;
    pieces.push_back(FileSlice{*file, 0, 100});
    server_end_.connection_->Send(std::move(pieces));
  });
  ASSERT_TRUE(EventuallyServer([this] { return server_end_.closed_.has_value(); }));
  EXPECT_EQ(server_end_.closed_->code(), absl::StatusCode::kDataLoss);
  EXPECT_TRUE(EventuallyClient([this] { return client_end_.closed_.has_value(); }));
  EXPECT_EQ(client_end_.received_, "short");
}

TEST_F(PosixNetworkTest, ARevokedSliceBreaksTheStreamAndIsNotSent) {
  Join();
  OnServer([this] {
    auto file = world_.fs().Open(world_.directory() + "/f", OpenMode::kCreate);
    ASSERT_TRUE(file.ok());
    const std::string_view bytes = "other records";
    ASSERT_TRUE((*file)->WriteAt(0, {&bytes, 1}).ok());
    std::vector<OutPiece> pieces;
    pieces.emplace_back(SharedBytes::Copy("head"));
    pieces.emplace_back(FileSlice{*file, 0, 5, std::make_shared<std::atomic<bool>>(true)});
    server_end_.connection_->Send(std::move(pieces));
  });
  EXPECT_TRUE(EventuallyClient([this] { return client_end_.closed_.has_value(); }));
  EXPECT_EQ(client_end_.received_, "head");
}

// A file without a descriptor, as simulated ones are.
class MemoryFile : public File {
 public:
  explicit MemoryFile(std::string bytes) : bytes_(std::move(bytes)) {}
  absl::StatusOr<size_t> ReadAt(int64_t offset, char* out, size_t length) const override {
    return bytes_.copy(out, length, static_cast<size_t>(offset));
  }
  absl::Status WriteAt(int64_t, std::span<const std::string_view>) override { return Refuse(); }
  absl::Status Preallocate(int64_t, int64_t) override { return Refuse(); }
  absl::Status Sync() override { return Refuse(); }
  absl::Status Truncate(int64_t) override { return Refuse(); }
  absl::StatusOr<int64_t> Size() const override { return Refuse(); }
  absl::StatusOr<std::shared_ptr<const FileMapping>> Map() const override { return Refuse(); }
  const std::string& path() const override { return bytes_; }
  int descriptor() const override { return -1; }

 private:
  static absl::Status Refuse() { return absl::UnimplementedError("read only"); }
  const std::string bytes_;
};

TEST_F(PosixNetworkTest, AFileWithoutADescriptorIsSentByCopy) {
  Join();
  const std::string bytes = Pattern(500'000);
  OnServer([&] {
    std::vector<OutPiece> pieces;
    pieces.push_back(FileSlice{std::make_shared<MemoryFile>(bytes), 7, 400'000});
    server_end_.connection_->Send(std::move(pieces));
  });
  EXPECT_TRUE(EventuallyClient([&] { return client_end_.received_.size() >= 400'000u; }));
  EXPECT_TRUE(client_end_.received_ == bytes.substr(7, 400'000));
}

TEST_F(PosixNetworkTest, SmallAndLargeSlicesKeepTheirOrderThroughAFullSocket) {
  Join();
  const std::string bytes = Pattern(100'000);
  std::string expected;
  OnClient([this] { client_end_.connection_->PauseReading(); });
  OnServer([&] {
    const auto file = world_.fs().Open(world_.directory() + "/f", OpenMode::kCreate);
    const std::string_view all = bytes;
    ASSERT_TRUE(file.ok() && (*file)->WriteAt(0, {&all, 1}).ok());
    std::vector<OutPiece> pieces;
    for (size_t i = 0; i < 1000; ++i) {
      const size_t length = 1 + i * 7919 % 40'000;
      pieces.push_back(FileSlice{*file, static_cast<int64_t>(i), length});
      expected += all.substr(i, length);
      if (i % 3 == 0) continue;
      pieces.push_back(SharedBytes::FromString(std::to_string(i)));
      expected += std::to_string(i);
    }
    server_end_.connection_->Send(std::move(pieces));
  });
  Settle();
  OnClient([this] { client_end_.connection_->ResumeReading(); });
  EXPECT_TRUE(EventuallyClient([&] { return client_end_.received_.size() >= expected.size(); }));
  EXPECT_TRUE(client_end_.received_ == expected);
}

// Behind its descriptor, only the first 50,000 bytes are right.
class PartlyWrittenFile final : public MemoryFile {
 public:
  PartlyWrittenFile(std::string bytes, std::shared_ptr<File> stored)
      : MemoryFile(std::move(bytes)), stored_(std::move(stored)) {}
  int descriptor() const override { return stored_->descriptor(); }
  int64_t written_end() const override { return 50'000; }

 private:
  const std::shared_ptr<File> stored_;
};

TEST_F(PosixNetworkTest, WhatAFileHasNotWrittenYetIsSentByCopy) {
  Join();
  const std::string bytes = Pattern(900'000);
  std::string expected;
  OnServer([&] {
    const auto stored = world_.fs().Open(world_.directory() + "/f", OpenMode::kCreate).value();
    const std::string written = bytes.substr(0, 50'000) + std::string(9'000, '\0');
    ASSERT_TRUE(stored->WriteAt(0, std::array{std::string_view(written)}).ok());
    const auto file = std::make_shared<PartlyWrittenFile>(bytes, stored);
    std::vector<OutPiece> pieces;
    for (const int64_t offset : {7, 49'999, 50'000, 60'000}) {
      for (const size_t length : {100U, 40'000U, 800'000U}) {
        pieces.emplace_back(FileSlice{file, offset, length});
        expected += bytes.substr(static_cast<size_t>(offset), length);
      }
    }
    server_end_.connection_->Send(std::move(pieces));
  });
  EXPECT_TRUE(EventuallyClient([&] { return client_end_.received_.size() >= expected.size(); }));
  EXPECT_TRUE(client_end_.received_ == expected);
}

TEST_F(PosixNetworkTest, ASlowStreamDoesNotHoldUpTheLoop) {
  Join();
  // More than one turn's worth each way; the timer must run in between.
  int turns = 0;
  std::function<void()> tick = [&] {
    if (!client_end_.received_.empty()) ++turns;
    world_.client_loop().Post([&] { tick(); });
  };
  int turns_at_end = 0;
  OnClient([&] { tick(); });
  OnServer([this] { server_end_.Send(Pattern(64 << 20)); });
  EXPECT_TRUE(EventuallyClient([this] { return client_end_.received_.size() == 64u << 20; }));
  OnClient([&] {
    turns_at_end = turns;
    tick = [] {};
  });
  OnClient([] {});  // The last posted tick has run now.
  EXPECT_GE(turns_at_end, (64 << 20) / (256 << 10) - 2);
}

TEST_F(PosixNetworkTest, AcceptingSurvivesTheLackOfDescriptors) {
  Listen();
  rlimit limit;
  ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &limit), 0);
  const int probe = open("/dev/null", O_RDONLY);
  close(probe);
  rlimit tight = limit;
  // One more descriptor: the client's. The accept fails until the limit is lifted.
  tight.rlim_cur = static_cast<rlim_t>(probe) + 1;
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &tight), 0);
  EXPECT_TRUE(Connect(at_).ok());
  Settle();
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &limit), 0);
  EXPECT_TRUE(EventuallyServer([this] { return accepts_ == 1; }));
}

TEST_F(PosixNetworkTest, ConnectsUnderWayAreDroppedWithTheNetwork) {
  bool done = false;
  OnClient([&] {
    PosixBlockingPool pool(1, "test-pool");
    PosixNetwork network(static_cast<PosixEventLoop*>(&world_.client_loop()), &pool);
    for (const char* host : {"127.0.0.1", "no-such-host.invalid"}) {
      network.Connect(Endpoint{host, 1}, std::chrono::seconds(1), [&](auto) { done = true; });
    }
  });
  Settle();
  EXPECT_FALSE(done);
}

}  // namespace
}  // namespace quorate
