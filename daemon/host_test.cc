#include "daemon/host.h"

#include <gtest/gtest.h>

namespace systole::daemon {
namespace {

TEST(ResolveHost, TakesTheOtherFamilyOnlyIfTheIpVersionNamesBoth) {
  EXPECT_EQ(resolve_host("localhost", "ipv4-6").value(), "127.0.0.1");
  EXPECT_EQ(resolve_host("127.0.0.1", "ipv6-4").value(), "127.0.0.1");
  EXPECT_EQ(resolve_host("fe80::1%lo", "ipv4-6").value(), "fe80::1%lo");
  const auto refused = resolve_host("::1", "ipv4");
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, Errc::kInvalidConfig);
}

}  // namespace
}  // namespace systole::daemon
