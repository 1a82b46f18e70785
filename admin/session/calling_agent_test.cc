#include "admin/session/calling_agent.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

namespace systole::cli {
namespace {

class CallingAgentTest : public testing::Test {
 protected:
  void TearDown() override { std::filesystem::remove_all(proc_); }

  void process(const std::string& id, const std::string& name, const std::string& parent,
               const std::string& variable = "", const std::string& login = "4294967295") {
    std::filesystem::create_directories(proc_ / id);
    std::ofstream(proc_ / id / "status") << "Name:\t" << name << "\nPPid:\t" << parent << '\n';
    std::ofstream(proc_ / id / "environ") << "PATH=/bin" << '\0' << variable << '\0';
    std::ofstream(proc_ / id / "sessionid") << login;
  }

  std::filesystem::path proc_ =
      std::filesystem::temp_directory_path() / ("proc-" + std::to_string(::getpid()));
};

TEST_F(CallingAgentTest, TheNearestAncestorThatIsAnAgentNamesIt) {
  process("7", "systole-execd", "1");
  process("8", "pgsql", "7", "OCF_RESOURCE_INSTANCE=db:1");
  process("self", "crm_attribute", "8");
  EXPECT_EQ(agent_behind(proc_), "db");
  process("self", "crm_attribute", "7");
  EXPECT_EQ(agent_behind(proc_), "(unknown)");
  process("self", "cibadmin", "2", "DRBD_RESOURCE=r0");
  EXPECT_EQ(agent_behind(proc_), "(drbd)");
}

TEST_F(CallingAgentTest, CrmshIsKnownByItsInterpreterAndScript) {
  using namespace std::string_literals;
  process("8", "crm", "1");
  process("9", "sh", "8");
  process("self", "cibadmin", "9");
  std::ofstream(proc_ / "8/cmdline") << "/usr/bin/python3\0-s\0/usr/sbin/crm\0configure\0"s;
  EXPECT_EQ(calling_crmsh(proc_).value_or(std::vector<std::string>(1)).back(), "configure");
  std::ofstream(proc_ / "8/cmdline") << "/usr/bin/python3\0/usr/sbin/pcs\0crm\0"s;
  EXPECT_EQ(calling_crmsh(proc_), std::nullopt);
}

TEST_F(CallingAgentTest, WhoLogsInThroughAServiceOfTheClusterIsAPerson) {
  process("8", "sshd", "1", "OCF_RESOURCE_INSTANCE=ssh");
  process("self", "crm", "8", "", "12");
  EXPECT_EQ(agent_behind(proc_), std::nullopt);
}

TEST_F(CallingAgentTest, ADaemonThatHasOutlivedTheExecutorIsKnownByItsUnit) {
  process("1", "systemd", "0");
  process("self", "crm_attribute", "1");
  std::ofstream(proc_ / "self/cgroup") << "0::/system.slice/systole-web.service\n";
  EXPECT_EQ(agent_behind(proc_), std::nullopt);
  std::ofstream(proc_ / "self/cgroup") << "0::/system.slice/systole.service\n";
  EXPECT_EQ(agent_behind(proc_), "(unknown)");
}

}  // namespace
}  // namespace systole::cli
