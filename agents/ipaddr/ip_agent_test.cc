// The address agent as the executor runs it, in a network namespace of this test's own: two ends of one
// cable, "eth0" for the node and "wire" at which the test listens and answers like another host.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <sched.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <thread>

#include "agents/ipaddr/netlink.h"
#include "agents/ipaddr/packet.h"
#include "balancer/ipvs/address_label.h"
#include "places.h"

namespace systole::agents {
namespace {

constexpr const char* kAgent = SYSTOLE_AGENTS_BUILT "/systole/IPaddr2";
constexpr const char* kAddress = "10.77.0.100";

bool write_file(const char* path, const std::string& text) {
  const int fd = ::open(path, O_WRONLY | O_CLOEXEC);
  if (fd < 0) return false;
  const bool ok = ::write(fd, text.data(), text.size()) == static_cast<ssize_t>(text.size());
  ::close(fd);
  return ok;
}

// A network namespace for this process, as root or through a user namespace. Empty, or why not.
std::string enter_own_network() {
  const unsigned uid = ::geteuid(), gid = ::getegid();
  if (::unshare(CLONE_NEWNET) == 0) return "";
  if (::unshare(CLONE_NEWUSER | CLONE_NEWNET) != 0) return "the kernel permits no network namespace";
  write_file("/proc/self/setgroups", "deny");
  if (!write_file("/proc/self/uid_map", fmt::format("0 {} 1", uid)) ||
      !write_file("/proc/self/gid_map", fmt::format("0 {} 1", gid)))
    return "the kernel permits no user namespace";
  return "";
}

struct Ran {
  int code = -1;
  std::string errors;
  std::chrono::milliseconds took{};
};

class IpAgent : public ::testing::Test {
 protected:
  static void SetUpTestSuite() {
    problem_ = enter_own_network();
    if (problem_.empty() && !shell("ip link add eth0 type veth peer name wire"))
      problem_ = "the ip program is not there";
  }

  void SetUp() override {
    if (!problem_.empty()) GTEST_SKIP() << problem_;
    shell(
        "ip addr flush dev eth0; ip link set lo up; ip link set wire up; ip link set eth0 up; "
        "ip addr add 10.77.0.1/24 dev eth0; ip addr add fd77::1/64 dev eth0 nodad");
    environment_ = {{"ip", kAddress}, {"arp_count", "1"}};
    for (int i = 0; i < 200 && !link("eth0").carrier; ++i)
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }

  static bool shell(const char* command) { return std::system(command) == 0; }

  Ran run(const char* action) {
    std::array<int, 2> pipe{};
    EXPECT_EQ(::pipe2(pipe.data(), O_CLOEXEC), 0);
    const auto began = std::chrono::steady_clock::now();
    const pid_t child = ::fork();
    if (child == 0) {
      ::dup2(pipe[1], 2);
      for (const auto& [name, value] : environment_)
        ::setenv(("OCF_RESKEY_" + name).c_str(), value.c_str(), 1);
      ::setenv("OCF_RESOURCE_INSTANCE", instance_.c_str(), 1);
      ::setenv("HA_RSCTMP", "/tmp", 1);
      ::execl(kAgent, kAgent, action, nullptr);
      ::_exit(127);
    }
    ::close(pipe[1]);
    Ran ran;
    std::array<char, 4096> buffer{};
    while (true) {  // To the end of file: a child in the background must not hold the pipe.
      const ssize_t got = ::read(pipe[0], buffer.data(), buffer.size());
      if (got <= 0) break;
      ran.errors.append(buffer.data(), static_cast<std::size_t>(got));
    }
    ran.took =
        std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - began);
    ::close(pipe[0]);
    int status = 0;
    ::waitpid(child, &status, 0);
    ran.code = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
    return ran;
  }

  static Link link(const std::string& name) {
    auto netlink = Netlink::open();
    const std::vector<Link> links = netlink->links().value();
    for (const Link& each : links)
      if (each.name == name) return each;
    return {};
  }

  static std::optional<AddressEntry> entry(const char* address) {
    auto netlink = Netlink::open();
    const Address wanted = parse_address(address).value();
    const std::vector<AddressEntry> entries = netlink->addresses(wanted.v6()).value();
    for (const AddressEntry& each : entries)
      if (each.address == wanted) return each;
    return std::nullopt;
  }

  // Announcements of `address` that come out of the wire within `ms`, or until there are `enough`.
  static int heard(PacketSocket& wire, const char* address, int ms, int enough = 1000) {
    const Address wanted = parse_address(address).value();
    const auto until = std::chrono::steady_clock::now() + std::chrono::milliseconds(ms);
    int count = 0;
    while (count < enough && std::chrono::steady_clock::now() < until)
      if (const auto frame = wire.receive(10); frame && claimed_by_other(*frame, wanted, Mac{})) ++count;
    return count;
  }

  std::map<std::string, std::string> environment_;
  std::string instance_ = "ip";
  static std::string problem_;
};
std::string IpAgent::problem_;

TEST_F(IpAgent, StartsMonitorsAndStopsAndIsNotTroubledByRepetition) {
  EXPECT_EQ(run("monitor").code, 7);
  EXPECT_EQ(run("stop").code, 0);
  EXPECT_EQ(run("start").code, 0);
  ASSERT_TRUE(entry(kAddress));
  EXPECT_EQ(entry(kAddress)->prefix, 24U);
  EXPECT_EQ(entry(kAddress)->link, link("eth0").index);
  EXPECT_EQ(run("start").code, 0);
  EXPECT_EQ(run("monitor").code, 0);
  EXPECT_EQ(run("stop").code, 0);
  EXPECT_EQ(run("monitor").code, 7);
  EXPECT_FALSE(entry(kAddress));
  EXPECT_TRUE(entry("10.77.0.1"));
}

TEST_F(IpAgent, AnnouncesItselfAtOnceAndGoesOnInTheBackground) {
  auto wire = PacketSocket::open(link("wire"), false);
  ASSERT_TRUE(wire);
  environment_["arp_count"] = "3";
  environment_["arp_interval"] = "500";
  const Ran ran = run("start");
  EXPECT_EQ(ran.code, 0);
  const int at_once = heard(*wire, kAddress, 5);
  EXPECT_GE(at_once, 1) << "the first announcement precedes the end of start";
  EXPECT_LT(at_once, 6) << "start does not wait for the last one";
  // A request and a reply each time: three times two in all, however slow the end of start was.
  EXPECT_EQ(at_once + heard(*wire, kAddress, 5000, 6 - at_once), 6);
}

TEST_F(IpAgent, StopsAnnouncingOnceTheAddressIsGone) {
  environment_["arp_count"] = "100";
  environment_["arp_interval"] = "30";
  EXPECT_EQ(run("start").code, 0);
  EXPECT_EQ(run("stop").code, 0);
  std::this_thread::sleep_for(std::chrono::milliseconds(60));
  auto wire = PacketSocket::open(link("wire"), false);
  ASSERT_TRUE(wire);
  EXPECT_EQ(heard(*wire, kAddress, 200), 0);
}

TEST_F(IpAgent, RefusesAnAddressThatAnotherHostHasAndSaysWho) {
  const Mac other{2, 0, 0, 0, 0, 0x99};
  for (const char* address : {kAddress, "fd77::100"}) {
    environment_["ip"] = address;
    environment_["conflict_check"] = "500";
    const Address ip = parse_address(address).value();
    auto wire = PacketSocket::open(link("wire"), ip.v6());
    ASSERT_TRUE(wire);
    std::atomic<bool> ended = false;
    std::thread host([&] {
      while (!ended)
        if (wire->receive(20)) (void)wire->send(announcements(ip, other).back());
    });
    const Ran ran = run("start");
    ended = true;
    host.join();
    EXPECT_EQ(ran.code, 1);
    EXPECT_NE(ran.errors.find("ocf-exit-reason:"), std::string::npos);
    EXPECT_NE(ran.errors.find("already in use"), std::string::npos) << ran.errors;
    EXPECT_NE(ran.errors.find("02:00:00:00:00:99"), std::string::npos) << ran.errors;
    EXPECT_FALSE(entry(address));
  }
}

TEST_F(IpAgent, ServesIPv6WithoutWaitingForTheKernelsDuplicateDetection) {
  environment_["ip"] = "fd77::100";
  auto wire = PacketSocket::open(link("wire"), true);
  ASSERT_TRUE(wire);
  EXPECT_EQ(run("start").code, 0);
  EXPECT_GE(heard(*wire, "fd77::100", 100), 1);
  ASSERT_TRUE(entry("fd77::100"));
  EXPECT_EQ(entry("fd77::100")->prefix, 64U);
  EXPECT_EQ(run("monitor").code, 0);
  EXPECT_EQ(run("stop").code, 0);
  EXPECT_FALSE(entry("fd77::100"));
}

TEST_F(IpAgent, FailsItsMonitorOnALinkThatIsDownUnlessToldNotToLook) {
  EXPECT_EQ(run("start").code, 0);
  shell("ip link set wire down");
  const Ran ran = run("monitor");
  EXPECT_EQ(ran.code, 1);
  EXPECT_NE(ran.errors.find("carrier"), std::string::npos) << ran.errors;
  environment_["check_link_status"] = "false";
  EXPECT_EQ(run("monitor").code, 0);
  EXPECT_EQ(run("stop").code, 0);
  shell("ip link set wire up");
}

TEST_F(IpAgent, NamesWhatIsWrongWithItsParameters) {
  const auto refused = [&](std::map<std::string, std::string> parameters, int code, const char* word) {
    environment_ = std::move(parameters);
    const Ran ran = run("validate-all");
    EXPECT_EQ(ran.code, code) << word;
    EXPECT_NE(ran.errors.find(word), std::string::npos) << ran.errors;
    EXPECT_EQ(run("start").code, code) << word;
    EXPECT_EQ(run("monitor").code, 7) << word;
    EXPECT_EQ(run("stop").code, 0) << "what cannot be set is not there";
  };
  refused({}, 6, "parameter ip is missing");
  refused({{"ip", "10.77.0.999"}}, 6, "10.77.0.999");
  refused({{"ip", kAddress}, {"cidr_netmask", "99"}}, 6, "cidr_netmask");
  refused({{"ip", kAddress}, {"nic", "nosuch0"}}, 5, "nosuch0");
  refused({{"ip", "203.0.113.1"}}, 5, "no network of this host contains 203.0.113.1");
  for (const char* name :
       {"arp_count", "arp_interval", "arp_bg", "ARP_REPEAT", "ARP_INTERVAL_MS", "ARP_BACKGROUND", "broadcast",
        "check_link_status", "conflict_check", "conflict_watch", "lvs_support", "nodad", "noprefixroute",
        "preferred_lft", "routed", "unique_clone_address", "withdraw_time"})
    refused({{"ip", kAddress}, {name, "abc"}}, 6, name);
  refused({{"ip", kAddress}, {"arp_count", "1001"}}, 6, "from 0 to 1000");
  refused({{"ip", kAddress}, {"iflabel", "much-too-long-a-label"}}, 6, "iflabel");
  refused({{"ip", "fe80::77"}}, 6, "link-local");
  refused({{"ip", "fe80::77"}, {"routed", "true"}}, 6, "link-local");
  refused({{"ip", kAddress}, {"routed", "true"}, {"nic", "eth0"}}, 6, "nic cannot be used");
  refused({{"ip", kAddress}, {"routed", "true"}, {"cidr_netmask", "24"}}, 6, "must be 32");
  refused({{"ip", kAddress}, {"withdraw_time", "100"}}, 6, "needs routed=true");
  refused({{"ip", "fd77::100"}, {"lvs_ipv6_addrlabel", "true"}, {"lvs_ipv6_addrlabel_value", "x"}}, 6,
          "addrlabel_value");
  refused({{"ip", kAddress}, {"network_namespace", "a/b"}}, 6, "network namespace");
  refused({{"ip", kAddress}, {"network_namespace", "nosuch"}}, 5, "network_namespace");
  refused({{"ip", kAddress}, {"network_namespace", ".."}}, 5, "network_namespace");
  refused({{"ip", "fd77::100"}, {"CRM_meta_globally_unique", "true"}, {"CRM_meta_clone_max", "3"}}, 6,
          "unique_clone_address=true");
  for (const char* name : {"clusterip_hash", "mac"})
    refused(
        {{"ip", kAddress}, {"CRM_meta_globally_unique", "true"}, {"CRM_meta_clone_max", "3"}, {name, "abc"}},
        6, name);
  refused({{"ip", kAddress}, {"unique_clone_address", "true"}, {"CRM_meta_clone_max", "3"}}, 6,
          "globally-unique=true");
  instance_ = "ip:2";
  refused({{"ip", "255.255.255.254"}, {"unique_clone_address", "true"}}, 6, "clone instance 2");
  environment_ = {{"ip", kAddress}, {"preferred_lft", "forever"}, {"arp_bg", "No"}};
  EXPECT_EQ(run("validate-all").code, 0);
  EXPECT_EQ(run("dance").code, 3);
}

TEST_F(IpAgent, FindsAndRemovesItsAddressThoughOtherParametersAreBad) {
  ASSERT_EQ(run("start").code, 0);
  environment_["cidr_netmask"] = "99";
  environment_["arp_count"] = "abc";
  EXPECT_EQ(run("monitor").code, 0);
  EXPECT_EQ(run("stop").code, 0);
  EXPECT_FALSE(entry(kAddress));
}

TEST_F(IpAgent, GivesEachInstanceOfAUniqueCloneItsOwnAddress) {
  for (const auto& [first, third] :
       {std::pair(kAddress, "10.77.0.102"), std::pair("fd77::ff", "fd77::101")}) {
    const std::map<std::string, std::string> parameters{
        {"ip", first}, {"unique_clone_address", "true"}, {"arp_count", "1"}};
    environment_ = parameters;
    environment_.insert({{"CRM_meta_globally_unique", "true"}, {"CRM_meta_clone_max", "3"}});
    for (const char* instance : {"ip:0", "ip:2"}) {
      instance_ = instance;
      EXPECT_EQ(run("monitor").code, 7);
      EXPECT_EQ(run("start").code, 0);
      EXPECT_EQ(run("monitor").code, 0);
    }
    EXPECT_TRUE(entry(third));
    environment_ = parameters;  // The clone has been deleted.
    EXPECT_EQ(run("stop").code, 0);
    EXPECT_FALSE(entry(third));
    EXPECT_TRUE(entry(first));
  }
}

TEST_F(IpAgent, PutsARoutedAddressOnAnInterfaceOfItsOwnAndServesItWhileItIsWithdrawn) {
  for (const char* address : {"10.99.0.1", "fd99::1"}) {
    environment_ = {{"ip", address}, {"routed", "true"}, {"CRM_meta_clone_max", "2"}};
    EXPECT_EQ(run("validate-all").code, 0);
    EXPECT_EQ(run("monitor").code, 7);
    EXPECT_EQ(run("stop").code, 0);
    ASSERT_EQ(run("start").code, 0);
    EXPECT_EQ(run("monitor").code, 0);
    EXPECT_EQ(entry(address).value().link, link("routed0").index);
    EXPECT_EQ(entry(address).value().prefix, parse_address(address)->bits());
    std::atomic<bool> stopped = false;
    bool withdrawn = false;
    std::thread observer([&] {
      for (; !stopped; std::this_thread::sleep_for(std::chrono::milliseconds(20)))
        if (const auto now = entry(address)) withdrawn |= now->link == link("withdrawn0").index;
    });
    const Ran ran = run("stop");
    stopped = true;
    observer.join();
    EXPECT_EQ(ran.code, 0);
    EXPECT_GE(ran.took.count(), 1000);
    EXPECT_TRUE(withdrawn);
    EXPECT_FALSE(entry(address));
  }
  shell("ip addr add fd99::1/127 dev withdrawn0 nodad");  // By a stop that was interrupted.
  EXPECT_EQ(run("stop").code, 0);
  EXPECT_FALSE(entry("fd99::1"));
  shell("ip link delete routed0; ip link delete withdrawn0");
}

TEST_F(IpAgent, ALabelOfTheAgentOrOfADirectorKeepsAnIpv6AddressFromBeingTheSource) {
  const auto is_source = [] { return shell("ip route get fd77::101 | grep -q 'src fd77::100 '"); };
  const Address address = parse_address("fd77::100").value();
  environment_["ip"] = "fd77::100";
  ASSERT_EQ(run("start").code, 0);
  EXPECT_TRUE(is_source());
  EXPECT_EQ(balancer::read_address_label(address).value(), std::nullopt);
  ASSERT_TRUE(balancer::write_address_label(address, 99));
  EXPECT_FALSE(is_source());
  ASSERT_EQ(run("stop").code, 0);

  environment_.insert({{"lvs_ipv6_addrlabel", "true"}, {"lvs_ipv6_addrlabel_value", "77"}});
  ASSERT_EQ(run("start").code, 0);
  EXPECT_TRUE(shell("ip addrlabel | grep -q 'fd77::100/128 dev eth0 label 77'"));
  ASSERT_EQ(run("stop").code, 0);
  EXPECT_FALSE(shell("ip addrlabel | grep -q 'label 77'"));
  EXPECT_EQ(balancer::read_address_label(address).value(), 99U) << "the director has lost its label";
  ASSERT_TRUE(balancer::write_address_label(address, std::nullopt));
  ASSERT_TRUE(balancer::write_address_label(address, std::nullopt));
  EXPECT_FALSE(shell("ip addrlabel | grep -q fd77::100"));

  ASSERT_EQ(run("start").code, 0);
  EXPECT_FALSE(is_source());
  ASSERT_EQ(run("stop").code, 0);
}

// A director's real servers have it on their loopback.
TEST_F(IpAgent, CountsAnAddressOnlyWhereItIsToBe) {
  shell("ip addr add 10.77.0.100/32 dev lo");
  EXPECT_EQ(run("monitor").code, 7);
  EXPECT_EQ(run("stop").code, 0);
  ASSERT_TRUE(entry(kAddress)) << "the real server has lost its address";
  environment_["nic"] = "eth0";
  EXPECT_EQ(run("monitor").code, 7);
  environment_["nic"] = "lo";
  EXPECT_EQ(run("monitor").code, 0);
  shell("ip addr del 10.77.0.100/32 dev lo");
}

TEST_F(IpAgent, TakesTheAddressOffTheLoopbackForServiceAndPutsItBack) {
  environment_["lvs_support"] = "true";
  // Here both ends of the wire are this one host, which would answer for its loopback address.
  shell("echo 8 >/proc/sys/net/ipv4/conf/wire/arp_ignore");
  shell("ip addr add 10.77.0.100/32 dev lo");
  EXPECT_EQ(run("monitor").code, 7);
  const Ran started = run("start");
  EXPECT_EQ(started.code, 0) << started.errors;
  ASSERT_TRUE(entry(kAddress));
  EXPECT_EQ(entry(kAddress)->link, link("eth0").index);
  EXPECT_EQ(run("stop").code, 0);
  ASSERT_TRUE(entry(kAddress));
  EXPECT_EQ(entry(kAddress)->link, link("lo").index);
  shell("ip addr del 10.77.0.100/32 dev lo");
}

}  // namespace
}  // namespace systole::agents
