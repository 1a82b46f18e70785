#include "daemon/service_notifier.h"

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <array>
#include <cstddef>
#include <cstdlib>

namespace systole::daemon {
namespace {

TEST(ServiceNotifierTest, SendsEachChangeOnceAndHidesTheSocketFromChildren) {
  const std::string name = "systole-notify-test-" + std::to_string(::getpid());
  const Fd systemd(::socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0));
  const auto received = [&] {
    std::array<char, 256> buffer{};
    ::recv(systemd.get(), buffer.data(), buffer.size() - 1, 0);
    return std::string(buffer.data());
  };
  ::setenv("NOTIFY_SOCKET", ("@" + name).c_str(), 1);
  ServiceNotifier notifier = ServiceNotifier::take_from_environment();
  EXPECT_EQ(std::getenv("NOTIFY_SOCKET"), nullptr);
  EXPECT_FALSE(ServiceNotifier::take_from_environment().enabled());
  notifier.update({});  // Nobody listens yet: it is sent again.

  sockaddr_un address{.sun_family = AF_UNIX};
  name.copy(&address.sun_path[1], name.size());
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + name.size());
  ASSERT_EQ(::bind(systemd.get(), reinterpret_cast<const sockaddr*>(&address), size), 0);
  notifier.update({});
  EXPECT_EQ(received(), "READY=1\nSTATUS=Looking for the other nodes\n");
  notifier.update({});
  EXPECT_EQ(received(), "");
  notifier.update({.members = 2, .quorate = true, .dc = "n1"});
  EXPECT_EQ(received(), "STATUS=2 members, with quorum, DC n1\n");
  notifier.update({.stopping = true});
  EXPECT_TRUE(received().starts_with("STOPPING=1\nSTATUS=Stopping"));
}

}  // namespace
}  // namespace systole::daemon
