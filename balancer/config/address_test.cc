#include "balancer/config/address.h"

#include <gtest/gtest.h>

#include "balancer/config/system.h"

namespace systole::balancer {
namespace {

TEST(DirectorAddress, MayBeIpv6InBracketsAndHasNoScope) {
  EXPECT_EQ(to_string(parse_address("[fd00::1]").value()), "fd00::1");
  for (const char* text : {"[10.0.0.1]", "[fd00::1", "[]", "fe80::1%lo", "[fe80::1%lo]", "010.0.0.1"})
    EXPECT_FALSE(parse_address(text)) << text;
}

TEST(DirectorAddress, IsResolvedInOneFamilyAndWithoutAScope) {
  EXPECT_EQ(to_string(real_system().resolve_host("localhost", Family::kIpv4).value()), "127.0.0.1");
  EXPECT_FALSE(real_system().resolve_host("::1", Family::kIpv4));
  EXPECT_FALSE(real_system().resolve_host("fe80::1%lo", Family::kIpv6));
}

}  // namespace
}  // namespace systole::balancer
