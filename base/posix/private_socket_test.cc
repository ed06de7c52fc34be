#include "base/posix/private_socket.h"

#include <sys/stat.h>

#include <chrono>
#include <future>
#include <string>

#include "base/posix/posix_file_system.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

// In a directory whose path is too long for a socket address.
std::string LongSocketPath(const std::string& name) {
  const std::string directory = ::testing::TempDir() + "/" + std::string(120, 'd');
  EXPECT_TRUE(PosixFileSystem().CreateDirectories(directory).ok());
  return directory + "/" + name;
}

TEST(PrivateSocketTest, ServesItsOwnerAloneUntilItIsDestroyed) {
  const std::string path = LongSocketPath("served");
  auto server = PrivateSocket::Listen(path);
  ASSERT_TRUE(server.ok()) << server.status();
  struct stat found = {};
  ASSERT_EQ(stat(path.c_str(), &found), 0);
  EXPECT_EQ(found.st_mode & 0777U, 0600U);
  auto response = std::async([&path] { return CallPrivateSocket(path, "ping", 60'000); });
  while (response.wait_for(std::chrono::milliseconds(1)) != std::future_status::ready) {
    (*server)->Serve([](const std::string& request) { return request + " pong"; });
  }
  EXPECT_EQ(response.get().value_or(""), "ping pong");
  server->reset();
  EXPECT_TRUE(absl::IsNotFound(CallPrivateSocket(path, "ping", 0).status()));
}

TEST(PrivateSocketTest, DropsARequestThatTimedOut) {
  const std::string path = LongSocketPath("late");
  const auto server = PrivateSocket::Listen(path);
  ASSERT_TRUE(server.ok()) << server.status();
  EXPECT_TRUE(absl::IsDeadlineExceeded(CallPrivateSocket(path, "kill", 0).status()));
  (*server)->Serve([](const std::string& request) {
    ADD_FAILURE() << request;
    return request;
  });
}

}  // namespace
}  // namespace quorate
