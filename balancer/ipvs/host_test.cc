#include "balancer/ipvs/host.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <random>

#include "balancer/ipvs/fake_table.h"
#include "balancer/ipvs/ledger.h"
#include "balancer/ipvs/machine.h"
#include "tests/fixtures/fixtures.h"

namespace systole::balancer {
namespace {

using ::testing::HasSubstr;

constexpr const char* kForward = "net/ipv4/ip_forward";

class FakeMachine : public Machine {
 public:
  std::map<std::string, std::string> sysctls{{kForward, "0"},
                                             {"net/ipv4/conf/eth0.7/forwarding", "1"},
                                             {"net/ipv4/conf/eth0.7/send_redirects", "1"},
                                             {"net/ipv4/vs/conntrack", "0"},
                                             {"net/ipv4/vs/expire_nodest_conn", "0"},
                                             {"net/ipv4/vs/sync_refresh_period", "0"},
                                             {"net/ipv4/vs/sync_threshold", "3 50"}};
  std::map<std::string, std::uint32_t> labels;
  bool has_nft = true, nft_prints = true;
  std::string rules;  // The last script that nft ran.

  Result<std::string> read_sysctl(const std::string& name) override {
    if (!sysctls.contains(name)) return fail(Errc::kNotFound, "no sysctl {}", name);
    return sysctls[name];
  }
  Result<void> write_sysctl(const std::string& name, const std::string& value) override {
    if (!sysctls.contains(name)) return fail(Errc::kNotFound, "no sysctl {}", name);
    if (name == kForward && sysctls[name] != value) sysctls["net/ipv4/conf/eth0.7/forwarding"] = value;
    sysctls[name] = value;
    return {};
  }
  std::vector<std::string> list_sysctls(const std::string& /*directory*/) override { return {"eth0.7"}; }
  Result<std::optional<std::uint32_t>> read_label(const Address& address) override {
    return labels.contains(to_string(address)) ? std::optional(labels[to_string(address)]) : std::nullopt;
  }
  Result<void> write_label(const Address& address, std::optional<std::uint32_t> label) override {
    labels.erase(to_string(address));
    if (label) labels[to_string(address)] = *label;
    return {};
  }
  Result<std::string> run(const std::vector<std::string>& words, const std::string& input) override {
    if (!has_nft) return fail(Errc::kUnsupported, "The program nft is not installed");
    if (words[1] == "-f") rules = input;
    return nft_prints ? rules : "";
  }
};

Config one_service(std::uint16_t port, Method method) {
  Config config;
  VirtualService& service = config.services.emplace_back();
  service.id.endpoint = {*parse_address("10.0.0.1"), port};
  service.servers.emplace_back().destination = {{*parse_address("10.0.1.2"), 80}, {method}};
  return config;
}

class HostTest : public ::testing::Test {
 protected:
  HostTest() { EXPECT_NE(::mkdtemp(directory_.data()), nullptr); }
  ~HostTest() override { std::filesystem::remove_all(directory_); }
  Host host(const std::string& owner) { return {owner, table_, Logger(), machine_, directory_}; }

  std::string directory_ = ::testing::TempDir() + "systole-host-XXXXXX";
  FakeTable table_;
  FakeMachine machine_;
  const std::map<std::string, std::string> original_ = machine_.sysctls;
};

TEST_F(HostTest, AnotherProcessUndoesEverythingAfterACrash) {
  Config config = one_service(0, Method::kFullNat);
  config.sync = ConnectionSync{"eth1"};
  config.timeouts.udp = 5;
  config.services.emplace_back().id = {Protocol::kMark, {Address{Family::kIpv6}}, 8};
  ASSERT_TRUE(host("web \"1\"").apply(config));
  for (const VirtualService& service : config.services) table_.contents[service.id] = {};
  const ServiceId foreign{Protocol::kMark, {}, 8};
  table_.contents[foreign] = {};
  EXPECT_EQ(table_.daemons.size(), 2U);
  EXPECT_THAT(machine_.rules, HasSubstr("masquerade"));

  ASSERT_TRUE(host("web \"1\"").undo());
  EXPECT_EQ(table_.contents, (TableContents{{foreign, {}}}));
  EXPECT_EQ(machine_.sysctls, original_);
  EXPECT_EQ(table_.current_timeouts.udp, 300U);
  EXPECT_TRUE(table_.daemons.empty());
  EXPECT_THAT(machine_.rules, ::testing::EndsWith("delete table inet systole-lvs-web_20_221_22\n"));
}

TEST_F(HostTest, SharedSettingsHoldUntilTheLastOwnerStopsInAnyOrder) {
  std::mt19937 random(1);
  std::map<std::uint16_t, std::uint32_t> running;  // Each owner's port and TCP timeout.
  for (std::uint32_t step = 1; step <= 200; ++step) {
    const auto port = static_cast<std::uint16_t>(1 + random() % 3);
    Config config = one_service(port, Method::kNat);
    config.timeouts.tcp = running[port] = step;
    const bool starts = random() % 2 == 0;
    ASSERT_TRUE(starts ? host(std::to_string(port)).apply(config) : host(std::to_string(port)).undo());
    if (!starts) running.erase(port);
    std::uint32_t latest = 0;
    for (const auto& entry : running) latest = std::max(latest, entry.second);
    ASSERT_EQ(table_.current_timeouts.tcp, running.empty() ? 900 : latest);
    ASSERT_EQ(machine_.sysctls[kForward], running.empty() ? "0" : "1");
    ASSERT_EQ(machine_.sysctls == original_, running.empty());
  }
}

TEST_F(HostTest, AnIpv6AddressThatRealServersHaveIsNoSourceUntilItsLastDirectorStops) {
  using Labels = std::map<std::string, std::uint32_t>;
  const auto config = [](const char* address, std::uint16_t port, Method method) {
    Config made = one_service(port, method);
    made.services[0].id.endpoint.address = *parse_address(address);
    return made;
  };
  machine_.sysctls["net/ipv6/conf/all/forwarding"] = "0";
  machine_.labels = {{"fd77::2", 42}};
  ASSERT_TRUE(host("direct").apply(config("fd77::1", 80, Method::kDirect)));
  ASSERT_TRUE(host("again").apply(config("fd77::1", 443, Method::kDirect)));
  ASSERT_TRUE(host("tunnel").apply(config("fd77::2", 80, Method::kTunnel)));
  ASSERT_TRUE(host("nat").apply(config("fd77::3", 80, Method::kNat)));
  ASSERT_TRUE(host("old").apply(config("10.0.0.1", 80, Method::kDirect)));
  EXPECT_EQ(machine_.labels, (Labels{{"fd77::1", 99}, {"fd77::2", 99}}));
  machine_.labels.erase("fd77::1");
  ASSERT_TRUE(host("direct").repair());
  ASSERT_TRUE(host("direct").undo());
  ASSERT_TRUE(host("tunnel").undo());
  EXPECT_EQ(machine_.labels, (Labels{{"fd77::1", 99}, {"fd77::2", 42}}));
  ASSERT_TRUE(host("again").undo());
  EXPECT_EQ(machine_.labels, (Labels{{"fd77::2", 42}}));
}

TEST_F(HostTest, AFailedChangeKeepsThePreviousSettings) {
  Host web = host("web");
  ASSERT_TRUE(web.apply(one_service(80, Method::kDirect)));
  const auto before = machine_.sysctls;
  machine_.has_nft = false;
  const auto applied = web.apply(one_service(80, Method::kFullNat));
  ASSERT_FALSE(applied);
  EXPECT_EQ(applied.error().code, Errc::kUnsupported);
  EXPECT_EQ(machine_.sysctls, before);
  EXPECT_TRUE(web.undo());
  EXPECT_EQ(machine_.sysctls, original_);
}

TEST_F(HostTest, RulesThatAreNotListedAfterTheyWereWrittenFailTheChange) {
  machine_.nft_prints = false;
  const auto applied = host("web").apply(one_service(80, Method::kFullNat));
  ASSERT_FALSE(applied);
  EXPECT_NE(applied.error().message.find("nft printed nothing"), std::string::npos)
      << applied.error().message;
  EXPECT_EQ(machine_.sysctls, original_);
}

TEST_F(HostTest, AServiceIsTakenOverOnlyFromADirectorThatHasEnded) {
  const Config config = one_service(80, Method::kDirect);
  {
    Host web = host("web");
    ASSERT_TRUE(web.apply(config));
    const auto refused = host("twin").apply(config);
    ASSERT_FALSE(refused);
    EXPECT_THAT(refused.error().message, HasSubstr("belongs to web"));
  }
  table_.contents[config.services[0].id] = {};
  ASSERT_TRUE(host("twin").apply(config));
  ASSERT_TRUE(host("web").undo());
  EXPECT_EQ(table_.contents.size(), 1U);
}

TEST_F(HostTest, RepairAndReloadTouchOnlyWhatDiffers) {
  Config config = one_service(80, Method::kFullNat);
  config.sync = ConnectionSync{"eth1"};
  Host web = host("web");
  ASSERT_TRUE(web.apply(config));
  const int changes = table_.changes;
  const std::string rules = std::exchange(machine_.rules, "");
  machine_.sysctls[kForward] = "0";
  ASSERT_TRUE(web.repair());
  EXPECT_EQ(machine_.rules, rules);
  EXPECT_EQ(machine_.sysctls[kForward], "1");
  ASSERT_TRUE(web.apply(config));
  EXPECT_EQ(table_.changes, changes);
}

TEST_F(HostTest, TheLedgerOfRelease030OpensWholeAndItsSettingsAreRestored) {
  struct Written : Settings {
    Result<std::string> read(const std::string& key) override { return values[key]; }
    Result<void> write(const Setting& setting) override {
      values[setting.key] = setting.value;
      return {};
    }
    std::map<std::string, std::string> values;
  } settings;
  fixtures::write_file(directory_ + "/ledger", fixtures::of_release_030("lvs-ledger"));
  auto ledger = Ledger::open(directory_);
  ASSERT_TRUE(ledger) << ledger.error().message;
  const std::string arp_ignore = "sysctl net/ipv4/conf/all/arp_ignore";
  const std::vector<std::string> owners{"LVSRealServer 10.77.0.100", "LVSRealServer 10.77.0.101"};
  EXPECT_EQ(ledger->owners_of(arp_ignore), owners);
  for (const std::string& owner : owners) {
    EXPECT_EQ(ledger->in_force(owner).size(), 6U);
    ASSERT_TRUE(ledger->claim(owner, {}, settings, Logger()));
  }
  EXPECT_EQ(settings.values.size(), 7U);
  EXPECT_EQ(settings.values[arp_ignore], "0");
  EXPECT_EQ(settings.values["address 10.77.0.100 on lo"], "no");
}

TEST_F(HostTest, ALedgerOfAnotherVersionIsRefusedAndKept) {
  std::ofstream(directory_ + "/ledger") << "systole-lvs-ledger 2\n";
  const auto applied = host("web").apply(one_service(80, Method::kNat));
  ASSERT_FALSE(applied);
  EXPECT_EQ(applied.error().code, Errc::kCorrupt);
  EXPECT_EQ(machine_.sysctls, original_);
}

}  // namespace
}  // namespace systole::balancer
