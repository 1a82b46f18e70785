#include "agents/shared_address/share_rules.h"

#include <gtest/gtest.h>

namespace systole::agents {
namespace {

TEST(ShareRules, TheMacAddressIsMulticastAndDiffersByAddress) {
  const Address address = parse_address("10.77.0.100").value();
  EXPECT_EQ(to_string(shared_mac("", address).value()), "03:53:0a:4d:00:64");
  EXPECT_EQ(to_string(shared_mac("01-00-5E-00-00-20", address).value()), "01:00:5e:00:00:20");
  for (const char* bad : {"02:00:00:00:00:01", "01:00:5e", "01:00:5e:00:00:zz", "01:00:5e:00:00:20; drop"})
    EXPECT_FALSE(shared_mac(bad, address)) << bad;
}

TEST(ShareRules, InstancesAreReadFromAListingThatWraps) {
  const Shares shares = read_shares(
      "table ip t {\n set instances {\n elements = { 0, 2,\n\t\t 11 }\n }\n"
      " chain share {\n jhash ip saddr mod 12 seed 0x53595354 { 0, 2, 11 } accept\n }\n}\n");
  EXPECT_EQ(shares.here, (std::set<unsigned>{0, 2, 11}));
  EXPECT_EQ(shares.total, 12U);
  EXPECT_TRUE(read_shares("table ip t {\n set instances {\n elements = { 0 }\n }\n}\n").here.empty());
}

}  // namespace
}  // namespace systole::agents
