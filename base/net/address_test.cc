// Addresses as values, and what the host knows about them.
#include "base/net/address.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <net/if.h>
#include <netinet/in.h>
#include <poll.h>

#include <cstdlib>
#include <filesystem>

#include "base/os/addresses.h"

namespace systole {
namespace {

Address ip_of(std::string_view text) { return parse_ip(text).value(); }

TEST(Address, IsWrittenInItsShortestForm) {
  for (const char* text : {"0.0.0.0", "10.0.0.1", "255.255.255.255", "::", "fd00::1", "::ffff:10.0.0.1"})
    EXPECT_EQ(to_string(ip_of(text)), text);
  EXPECT_EQ(to_string(ip_of("FD00:0:0:0:0:0:0:0001")), "fd00::1");
}

TEST(Address, HasNoOtherSpellings) {
  for (const char* text : {"", "localhost", "127.1", "010.0.0.1", "0x7f.0.0.1", "10.0.0.256", " 10.0.0.1",
                           "10.0.0.1:80", "10.0.0.1/24", "[fd00::1]", "fe80::1%lo"})
    EXPECT_FALSE(parse_ip(text)) << text;
  EXPECT_FALSE(parse_ip(std::string("10.0.0.1") + '\0' + "x"));
}

TEST(Address, MayHaveAScopeWhereTheReaderAllowsIt) {
  EXPECT_EQ(parse_scoped_ip("fe80::1%absent0"), ip_of("fe80::1"));
  EXPECT_EQ(parse_scoped_ip("10.0.0.1%eth0"), ip_of("10.0.0.1"));
  EXPECT_FALSE(parse_scoped_ip("%eth0"));
}

TEST(Address, SortsByFamilyAndThenByNumber) {
  EXPECT_LT(ip_of("9.0.0.0"), ip_of("10.0.0.0"));
  EXPECT_LT(ip_of("255.255.255.255"), ip_of("::"));
  EXPECT_NE(ip_of("::ffff:10.0.0.1"), ip_of("10.0.0.1"));
}

TEST(Address, KnowsLoopbackAndLinkLocal) {
  for (const char* text : {"127.0.1.1", "::1"})
    EXPECT_TRUE(ip_of(text).loopback() && is_loopback(text)) << text;
  for (const char* text : {"128.0.0.1", "::", "7f00::1", "::ffff:127.0.0.1"})
    EXPECT_FALSE(ip_of(text).loopback() || is_loopback(text)) << text;
  EXPECT_TRUE(is_loopback("localhost"));
  EXPECT_TRUE(ip_of("febf::1").link_local());
  EXPECT_FALSE(ip_of("fec0::1").link_local());
  EXPECT_FALSE(ip_of("254.128.0.1").link_local());
}

TEST(Address, NetmasksAndPrefixesCorrespond) {
  for (const Family family : {Family::kIpv4, Family::kIpv6})
    for (unsigned prefix = 0; prefix <= host_prefix(family); ++prefix)
      EXPECT_EQ(prefix_of(netmask_of(family, prefix)), prefix);
  EXPECT_EQ(netmask_of(Family::kIpv4, 20), ip_of("255.255.240.0"));
  EXPECT_EQ(netmask_of(Family::kIpv4, 200), ip_of("255.255.255.255"));
  EXPECT_FALSE(prefix_of(ip_of("255.0.255.0")));
}

TEST(Address, IsWithinNetworksOfItsFamily) {
  EXPECT_TRUE(within(ip_of("10.0.15.255"), ip_of("10.0.0.7"), 20));
  EXPECT_FALSE(within(ip_of("10.0.16.0"), ip_of("10.0.0.7"), 20));
  EXPECT_TRUE(within(ip_of("fd00::1"), ip_of("fd00::"), 127));
  EXPECT_FALSE(within(ip_of("fd00::1"), ip_of("fd00::"), 128));
  EXPECT_TRUE(within(ip_of("10.0.0.1"), ip_of("0.0.0.0"), 0));
  EXPECT_FALSE(within(ip_of("10.0.0.1"), ip_of("::"), 0));
  EXPECT_EQ(broadcast_of(ip_of("10.0.0.7"), 20), ip_of("10.0.15.255"));
}

TEST(Address, AnOffsetCarriesAndDoesNotWrap) {
  EXPECT_EQ(offset_address(ip_of("10.0.0.255"), 257), ip_of("10.0.2.0"));
  EXPECT_EQ(offset_address(ip_of("fd00::ffff:ffff"), 1), ip_of("fd00::1:0:0"));
  EXPECT_FALSE(offset_address(ip_of("255.255.255.255"), 1));
}

TEST(SocketAddress, KeepsAddressPortAndScope) {
  const SocketAddress given(ip_of("fe80::1"), 5405, ::if_nametoindex("lo"));
  const SocketAddress read = SocketAddress::from(given.get()).value();
  EXPECT_EQ(read.family(), AF_INET6);
  EXPECT_EQ(read.size(), sizeof(sockaddr_in6));
  EXPECT_EQ(read.port(), 5405);
  EXPECT_EQ(scoped_text(read), "fe80::1%lo");
  const sockaddr local{.sa_family = AF_UNIX};
  EXPECT_FALSE(SocketAddress::from(&local));
  EXPECT_FALSE(SocketAddress::from(nullptr));
}

TEST(SocketAddress, IsUnderstoodByTheKernel) {
  const SocketAddress wanted(ip_of("127.0.0.1"), 0);
  const Fd socket(::socket(wanted.family(), SOCK_DGRAM | SOCK_CLOEXEC, 0));
  ASSERT_EQ(::bind(socket.get(), wanted.get(), wanted.size()), 0);
  const SocketAddress bound = bound_address(socket.get()).value();
  EXPECT_EQ(bound.address(), wanted.address());
  const SocketAddress to(wanted.address(), bound.port());
  ASSERT_EQ(::sendto(socket.get(), "x", 1, 0, to.get(), to.size()), 1);
  pollfd arrival{.fd = socket.get(), .events = POLLIN};
  EXPECT_EQ(::poll(&arrival, 1, 10'000), 1);
  EXPECT_FALSE(bound_address(-1));
}

TEST(Resolve, GivesTheAddressesOfTheWantedFamily) {
  const SocketAddress named = resolve("localhost", 80, Family::kIpv4).value().front();
  EXPECT_EQ(scoped_text(named), "127.0.0.1");
  EXPECT_EQ(named.port(), 80);
  EXPECT_EQ(resolve("::1").value().size(), 1U);
  const auto other = resolve("::1", 0, Family::kIpv4);
  ASSERT_FALSE(other);
  EXPECT_EQ(other.error().code, Errc::kNotFound);
}

TEST(Resolve, NumericTakesScopesAndOldSpellingsButNoName) {
  EXPECT_EQ(scoped_text(resolve_numeric("fe80::1%lo", 9).value()), "fe80::1%lo");
  EXPECT_EQ(scoped_text(resolve_numeric("127.1", 9).value()), "127.0.0.1");
  EXPECT_EQ(scoped_text(resolve_numeric("010.0.0.1", 9).value()), "8.0.0.1");
  for (const char* text : {"localhost", "", "*", "[::1]", "fe80::1%absent0"})
    EXPECT_FALSE(resolve_numeric(text, 9)) << text;
}

TEST(Resolve, PrefersTheFirstOfAFamily) {
  const std::vector<SocketAddress> all{{ip_of("fd00::1"), 0}, {ip_of("10.0.0.2"), 0}, {ip_of("10.0.0.1"), 0}};
  EXPECT_EQ(scoped_text(preferring(Family::kIpv4, all)), "10.0.0.2");
  EXPECT_EQ(scoped_text(preferring(Family::kIpv6, {all[1], all[2]})), "10.0.0.2");
}

// Each test starts this program again in a new network namespace, and its body runs there.
class OwnNetwork : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!is_inside() && !succeeds("unshare -rn ip link add type veth 2>/dev/null"))
      GTEST_SKIP() << "the kernel permits no network namespace, or the ip program is not there";
  }

  static bool is_inside() { return std::getenv("SYSTOLE_TEST_OWN_NETWORK") != nullptr; }
  // NOLINTNEXTLINE(bugprone-command-processor): the commands are this file's own shell scripts.
  static bool succeeds(const std::string& command) { return std::system(command.c_str()) == 0; }

  static void run_inside() {
    EXPECT_TRUE(succeeds(fmt::format(
        "env -u GTEST_TOTAL_SHARDS -u GTEST_SHARD_INDEX SYSTOLE_TEST_OWN_NETWORK=1 unshare -rn '{}' "
        "--gtest_brief=1 --gtest_filter=OwnNetwork.{}",
        std::filesystem::read_symlink("/proc/self/exe").string(),
        ::testing::UnitTest::GetInstance()->current_test_info()->name())));
  }

  static bool has_news(const NetworkWatch& watch) {
    pollfd news{.fd = watch.descriptor(), .events = POLLIN};
    return ::poll(&news, 1, 0) == 1;
  }
};

TEST_F(OwnNetwork, HostAddressesHaveLabelsScopesAndTheStateOfTheirInterface) {
  if (!is_inside()) return run_inside();
  ASSERT_TRUE(succeeds(
      "ip link set lo up && ip link add eth0 type veth peer name eth1 && ip link set eth0 addrgenmode none "
      "&& "
      "ip link set eth0 up && ip addr add fe80::5/64 dev eth0 nodad && ip addr add 10.0.0.9/24 dev eth0 && "
      "ip addr add 10.0.0.2/24 dev eth0 label eth0:web && ip addr add 10.1.0.1 peer 10.1.0.2 dev eth1"));
  std::vector<std::string> listed;
  for (const HostAddress& own : host_addresses().value_or(std::vector<HostAddress>()))
    listed.push_back(fmt::format("{} {}/{}{}{}{}", own.label, own.text(), own.prefix, own.up ? " up" : "",
                                 own.running ? " running" : "", own.on_loopback ? " loopback" : ""));
  EXPECT_THAT(listed, ::testing::ElementsAre("lo 127.0.0.1/8 up running loopback", "eth1 10.1.0.1/32",
                                             "eth0 10.0.0.9/24 up", "eth0:web 10.0.0.2/24 up",
                                             "lo ::1/128 up running loopback", "eth0 fe80::5%eth0/64 up"));
}

TEST_F(OwnNetwork, AWatchHearsOnlyOfItsTopics) {
  if (!is_inside()) return run_inside();
  NetworkWatch links, addresses;
  ASSERT_TRUE(links.open({.links = true}) && addresses.open({.addresses = true}));
  for (const char* address : {"10.0.0.1/24", "fd00::1/64"}) {
    ASSERT_TRUE(succeeds(fmt::format("ip addr add {0} dev lo && ip addr del {0} dev lo", address)));
    EXPECT_TRUE(has_news(addresses)) << address;
    addresses.clear();
  }
  EXPECT_FALSE(has_news(links));
  ASSERT_TRUE(succeeds("ip link set lo mtu 2000"));
  EXPECT_FALSE(has_news(addresses));
  ASSERT_TRUE(has_news(links));
  links.wait();
  EXPECT_FALSE(has_news(links));
}

TEST_F(OwnNetwork, AWatchGoesOnAfterTheKernelHasDroppedMessages) {
  if (!is_inside()) return run_inside();
  NetworkWatch watch;
  ASSERT_TRUE(watch.open({.addresses = true}));
  const int smallest = 0;
  ASSERT_EQ(::setsockopt(watch.descriptor(), SOL_SOCKET, SO_RCVBUF, &smallest, sizeof smallest), 0);
  ASSERT_TRUE(succeeds("seq -f 'addr add 10.0.0.%g dev lo' 100 | ip -batch -"));
  watch.wait();
  EXPECT_FALSE(has_news(watch));
  ASSERT_TRUE(succeeds("ip addr del 10.0.0.1/32 dev lo"));
  EXPECT_TRUE(has_news(watch));
}

}  // namespace
}  // namespace systole
