// The executor with resources of the classes systemd and service. A script stands in for systole-unit.
#include "base/ocf.h"
#include "lrmd/agents.h"
#include "lrmd/metadata.h"
#include "lrmd/systemd/test_files.h"
#include "lrmd/systemd/unit_files.h"
#include "lrmd/watch/watch.h"

namespace systole::lrmd {
namespace {

class UnitResources : public testing::Test {
 protected:
  UnitResources() {
    paths.tools = world.dir + "/bin";
    paths.lsb = world.dir + "/init.d";
    paths.heartbeat = world.dir + "/ha.d";
    Ports ports = world.ports();
    ports.files = &files;
    executor = std::make_unique<Executor>(ports, Logger(), paths, "n1");
    world.write("run/systemd/system/.keep", "");
    // A unit is active while a file has its name.
    world.script("bin/systole-unit", "PATH=/usr/bin:/bin; cd " + world.dir + R"(
echo "$*" >> calls
[ $1 = watch ] || { [ -e $2 ] && exit 0 || exit 7; }
shift
while :; do for unit; do [ -e $unit ] || { echo $unit; exit 0; }; done; sleep 0.01; done
)");
  }
  void execute(const AgentId& agent, const std::string& task, Milliseconds interval = {}) {
    executor->execute({.resource = agent.type, .agent = agent, .task = task, .interval = interval},
                      [this](const OpResult& result) { results.push_back(result); });
  }
  bool wait_for_results(std::size_t count) {
    return world.wait_until([&] { return results.size() >= count; });
  }
  bool wait_for_call(const std::string& call) {
    return world.wait_until([&] { return world.read("calls").ends_with(call + "\n"); });
  }
  Result<std::string> metadata(const AgentId& agent) {
    std::optional<Result<std::string>> answer;
    executor->metadata(agent, [&](Result<std::string> xml) { answer = std::move(xml); });
    EXPECT_TRUE(world.wait_until([&] { return answer.has_value(); }));
    return answer.value_or("");
  }
  std::string class_of(const std::string& type) {
    return resolve_class({"service", "", type}, paths, files).agent_class;
  }

  TestWorld world;
  PrivateSystemdFiles files{world};
  Paths paths;
  std::unique_ptr<Executor> executor;
  std::vector<OpResult> results;
};

TEST(UnitName, AServiceNeedsNoSuffix) {
  EXPECT_EQ(unit_name("nginx"), "nginx.service");
  EXPECT_EQ(unit_name("php8.2-fpm"), "php8.2-fpm.service");
  EXPECT_EQ(unit_name("postgresql@15-main"), "postgresql@15-main.service");
  for (const char* unit : {"nginx.service", "a.timer", "a.socket", "srv-my\\x2ddata.mount", "a@b:c.path"}) {
    EXPECT_EQ(unit_name(unit), unit);
    EXPECT_TRUE(is_unit_name(unit)) << unit;
  }
  for (const char* type : {"", "getty@", "@x", "../x", "a b", "-x", "a\nb"})
    EXPECT_FALSE(is_unit_name(unit_name(type))) << type;
}

TEST_F(UnitResources, WithoutSystemdAUnitIsNotInstalled) {
  std::filesystem::remove_all(world.dir + "/run");
  world.write("lib/systemd/system/web.service", "[Unit]\n");
  execute({"systemd", "", "web"}, "monitor");
  ASSERT_TRUE(wait_for_results(1));
  EXPECT_EQ(results[0].status, OpStatus::kNotInstalled);
  EXPECT_FALSE(results[0].executed);
  EXPECT_EQ(metadata({"systemd", "", "web"}).error().code, Errc::kNotFound);
  EXPECT_EQ(executor->classes(), std::vector<std::string>{"ocf"});
  EXPECT_EQ(class_of("web"), "lsb");
}

TEST_F(UnitResources, TheClusterCannotBeItsOwnResource) {
  execute({"systemd", "", "systole"}, "stop");
  ASSERT_TRUE(wait_for_results(1));
  EXPECT_EQ(results[0].rc, ocf::kNotConfigured);
  EXPECT_EQ(world.read("calls"), "");
}

TEST_F(UnitResources, ServiceIsTheUnitUnlessAnInitScriptDoesTheWorkItself) {
  for (const char* name : {"only-unit", "redirects", "own"})
    world.write(fmt::format("lib/systemd/system/{}.service", name), "[Unit]\n");
  world.write("run/systemd/generator.late/generated.service", "[Unit]\n");
  for (const char* name : {"redirects", "generated"})
    world.script(fmt::format("init.d/{}", name), ". /lib/lsb/init-functions\n");
  world.script("init.d/own", "exit 0\n");
  EXPECT_EQ(class_of("only-unit"), "systemd");
  EXPECT_EQ(class_of("redirects"), "systemd");
  EXPECT_EQ(class_of("own"), "lsb");
  EXPECT_EQ(class_of("generated"), "lsb");
  EXPECT_EQ(class_of("absent"), "lsb");
  execute({"service", "", "redirects"}, "monitor");
  EXPECT_TRUE(wait_for_call("probe redirects.service 20000 --managed"));
}

TEST_F(UnitResources, UnitsAreListedAndDescribed) {
  world.write("lib/systemd/system/web.service", "[Unit]\nDescription=Packaged\n");
  world.write("etc/systemd/system/web.service", "[Unit]\nDescription=Shop <& blog>\n");
  for (const char* name : {"db@.service", "backup.timer", "basic.target", "systole.service"})
    world.write(fmt::format("lib/systemd/system/{}", name), "[Unit]\n");
  world.write("etc/systemd/system/masked.service", "");
  EXPECT_EQ(executor->types("systemd", ""),
            (std::vector<std::string>{"backup.timer", "db@", "masked", "web"}));
  const std::string web = metadata({"systemd", "", "web"}).value();
  EXPECT_TRUE(checked_metadata("web", web));
  EXPECT_NE(web.find(">Shop &lt;&amp; blog&gt;</shortdesc>"), std::string::npos) << web;
  EXPECT_TRUE(metadata({"systemd", "", "db@main"}));
  EXPECT_NE(metadata({"systemd", "", "masked"}).value().find("is masked"), std::string::npos);
  for (const char* type : {"absent", "db@"})
    EXPECT_EQ(metadata({"systemd", "", type}).error().code, Errc::kNotFound) << type;
}

TEST_F(UnitResources, AUnitThatDiesIsReportedBeforeItsNextMonitor) {
  for (const char* type : {"a", "b"}) {
    world.write(unit_name(type), "");
    execute({"systemd", "", type}, "monitor", Seconds(3600));
  }
  ASSERT_TRUE(wait_for_results(2));
  ASSERT_TRUE(wait_for_call("watch a.service b.service"));
  std::filesystem::remove(world.dir + "/b.service");
  ASSERT_TRUE(wait_for_results(3));
  EXPECT_EQ(results[2].resource, "b");
  EXPECT_EQ(results[2].rc, ocf::kNotRunning);
  EXPECT_EQ(results[2].interval, Seconds(3600));
  std::filesystem::remove(world.dir + "/a.service");
  ASSERT_TRUE(wait_for_results(4)) << "the other unit is still watched";
  EXPECT_EQ(results[3].resource, "a");
}

TEST_F(UnitResources, AUnitThatKeepsCrashingIsReportedAtOnce) {
  for (std::size_t crashes = 1; crashes <= Backoff::kBurst + 1; ++crashes) {
    results.clear();
    execute({"systemd", "", "a"}, "start");
    ASSERT_TRUE(wait_for_results(1));
    world.write("a.service", "");
    execute({"systemd", "", "a"}, "monitor", Seconds(3600));
    ASSERT_TRUE(wait_for_results(2));
    std::filesystem::remove(world.dir + "/a.service");
    ASSERT_TRUE(wait_for_results(3)) << crashes;
    EXPECT_EQ(results[2].rc, ocf::kNotRunning);
  }
}

TEST_F(UnitResources, ACancelledMonitorEndsTheWatchOfItsUnit) {
  for (const char* type : {"a", "b"}) {
    world.write(unit_name(type), "");
    execute({"systemd", "", type}, "monitor", Seconds(3600));
  }
  ASSERT_TRUE(wait_for_call("watch a.service b.service"));
  executor->cancel("a", "monitor", Seconds(3600), nullptr);
  EXPECT_TRUE(wait_for_call("watch b.service"));
}

}  // namespace
}  // namespace systole::lrmd
