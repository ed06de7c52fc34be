#include "node/service_manager.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <string>

#include "gtest/gtest.h"

namespace quorate {
namespace {

// A service manager that listens at `name`, as $NOTIFY_SOCKET gives it.
class Listener {
 public:
  explicit Listener(const std::string& name) : descriptor_(socket(AF_UNIX, SOCK_DGRAM, 0)) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    std::copy(name.begin(), name.end(), address.sun_path);
    if (name.front() == '@') address.sun_path[0] = '\0';
    const auto length = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + name.size());
    EXPECT_EQ(bind(descriptor_, reinterpret_cast<sockaddr*>(&address), length), 0);
  }
  ~Listener() { close(descriptor_); }

  // What has arrived; "" if nothing has.
  std::string Heard() const {
    char text[100];
    const ssize_t length = recv(descriptor_, text, sizeof(text), MSG_DONTWAIT);
    return length < 0 ? "" : std::string(text, static_cast<size_t>(length));
  }

 private:
  const int descriptor_;
};

TEST(ServiceManagerTest, HearsAtAPath) {
  // A socket's whole path has to be short, which that of the directory may not be.
  ASSERT_EQ(chdir(::testing::TempDir().c_str()), 0);
  const std::string path = "./notify";
  unlink(path.c_str());
  const Listener listener(path);
  NotifyServiceManager(path, "READY=1");
  EXPECT_EQ(listener.Heard(), "READY=1");
}

TEST(ServiceManagerTest, HearsAtAnAbstractAddress) {
  const std::string name = "@quorate-notify-" + std::to_string(getpid());
  const Listener listener(name);
  NotifyServiceManager(name, "READY=1");
  EXPECT_EQ(listener.Heard(), "READY=1");
}

TEST(ServiceManagerTest, NobodyThereIsNoFailure) {
  NotifyServiceManager("", "READY=1");
  NotifyServiceManager("./nobody", "READY=1");
  NotifyServiceManager(std::string(200, 'x'), "READY=1");
}

}  // namespace
}  // namespace quorate
