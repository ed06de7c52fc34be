#include "client/blocking/blocking_stream.h"

#include <gtest/gtest.h>

#include <array>
#include <optional>
#include <span>
#include <string>

#include "absl/strings/match.h"
#include "client/blocking/testing/strange_servers.h"

namespace quorate {
namespace {

constexpr int kTimeoutMs = 20'000;
constexpr int kSoonMs = 50;

// Remembers what happened to a stream.
struct Hearing final : Connection::Handler {
  std::span<char> ReadBuffer() override { return buffer; }
  void OnRead(size_t length) override { heard.append(buffer.data(), length); }
  void OnClosed(const absl::Status& why) override { ended = why; }

  std::array<char, 4> buffer{};
  std::string heard;
  std::optional<absl::Status> ended;
};

TEST(BlockingStream, TellsWithinWaitWhatCameAndThatItEnded) {
  SayingServer server("in pieces");
  const auto stream = BlockingStream::Connect(server.endpoint(), kTimeoutMs);
  ASSERT_TRUE(stream.ok()) << stream.status();
  EXPECT_EQ((*stream)->peer(), server.endpoint());
  Hearing hearing;
  (*stream)->Start(&hearing);
  (*stream)->Send({SharedBytes::FromString("hello")});
  EXPECT_EQ(hearing.heard, "");
  (*stream)->Wait();
  EXPECT_EQ(hearing.heard, "in p");
  while (!hearing.ended) (*stream)->Wait();
  EXPECT_EQ(hearing.heard, "in pieces");
  EXPECT_TRUE(hearing.ended->ok()) << *hearing.ended;
}

TEST(BlockingStream, WaitsNoLongerThanItsTimeout) {
  const Door silent(Door::Kind::kSilent);
  const auto stream = BlockingStream::Connect(silent.endpoint(), kTimeoutMs);
  ASSERT_TRUE(stream.ok()) << stream.status();
  // A timeout of zero is one that has passed, not none.
  for (const int timeout : {kSoonMs, 0, -1}) {
    Hearing hearing;
    (*stream)->Start(&hearing);
    (*stream)->SetTimeout(timeout);
    (*stream)->Wait();
    ASSERT_TRUE(hearing.ended.has_value()) << timeout;
    EXPECT_TRUE(absl::IsDeadlineExceeded(*hearing.ended)) << *hearing.ended;
  }
}

TEST(BlockingStream, GivesUpSendingToWhoTakesNothing) {
  const Door silent(Door::Kind::kSilent);
  const auto stream = BlockingStream::Connect(silent.endpoint(), kTimeoutMs);
  ASSERT_TRUE(stream.ok()) << stream.status();
  Hearing hearing;
  (*stream)->Start(&hearing);
  (*stream)->SetTimeout(kSoonMs);
  (*stream)->Send({SharedBytes::FromString(std::string(64 << 20, 'x'))});
  EXPECT_FALSE(hearing.ended.has_value());  // told within Wait
  (*stream)->Wait();
  ASSERT_TRUE(hearing.ended.has_value());
  EXPECT_TRUE(absl::IsDeadlineExceeded(*hearing.ended)) << *hearing.ended;
}

TEST(BlockingStream, NamesTheServerThatRefuses) {
  const Door shut(Door::Kind::kShut);
  const absl::Status status = BlockingStream::Connect(shut.endpoint(), kTimeoutMs).status();
  EXPECT_TRUE(absl::IsUnavailable(status)) << status;
  EXPECT_TRUE(absl::StartsWith(status.message(), shut.address() + ": ")) << status;
}

}  // namespace
}  // namespace quorate
