#include "admin/findings/host/lock_manager.h"

#include <gmock/gmock.h>

namespace systole::cli {
namespace {

using namespace std::string_literals;
using testing::ElementsAre;
using testing::Field;
using testing::HasSubstr;
using testing::IsEmpty;

TEST(LockManager, WhereTheDaemonLooksForItsFencingProgram) {
  const std::string plain = "dlm_controld\0-s\0"s + "0\0"s, path = "HOME=/\0PATH=/a:/b\0"s;
  EXPECT_THAT(stonith_places(plain, path, "# device x\n"), ElementsAre("/a/dlm_stonith", "/b/dlm_stonith"));
  EXPECT_THAT(stonith_places(plain, path, "fence_all /c/dlm_stonith\n"), ElementsAre("/c/dlm_stonith"));
  EXPECT_THAT(stonith_places(plain + "--fence_all\0/d/dlm_stonith\0"s, path, "fence_all other\n"),
              ElementsAre("/d/dlm_stonith"));
  for (const char* conf : {"fence_all other\n", "device bmc fence_ipmilan\n"})
    EXPECT_THAT(stonith_places(plain, path, conf), IsEmpty()) << conf;
}

TEST(LockManager, AFileSystemCannotBeStoppedWithoutQuorum) {
  const auto findings = [](const char* policy, const char* agent) {
    const std::string xml = fmt::format(
        R"(<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>
<cluster_property_set id="o"><nvpair id="p" name="no-quorum-policy" value="{}"/></cluster_property_set></crm_config>
<nodes/><resources><primitive id="r" class="ocf" provider="pacemaker" type="{}"/></resources><constraints/>
</configuration><status/></cib>)",
        policy, agent);
    return lock_policy_findings(cib::Document::parse(xml).value());
  };
  EXPECT_THAT(findings("stop", "controld"), ElementsAre(Field(&Finding::remedy, HasSubstr("freeze"))));
  EXPECT_THAT(findings("freeze", "controld"), IsEmpty());
  EXPECT_THAT(findings("stop", "Dummy"), IsEmpty());
}

TEST(LockManager, ADaemonThatDoesNotWaitForFencingIsWrong) {
  EXPECT_THAT(
      lock_fencing_findings({.settings = "enable_fencing=1\nenable_startup_fencing=0 (cli option)\n"}),
      IsEmpty());
  EXPECT_THAT(lock_fencing_findings({.settings = "enable_fencing=0 (cli option)\n"}),
              ElementsAre(Field(&Finding::text, HasSubstr("may still write"))));
  EXPECT_THAT(lock_manager_findings({.settings = fail(Errc::kTimeout, "timed out")}, {}),
              ElementsAre(Field(&Finding::grade, Finding::Grade::kWrong)));
}

// The text is that of dlm_tool 4.2.0.
TEST(LockManager, NamesTheLockspacesAndTheNodeThatTheyWaitFor) {
  ClusterInfo info;
  info.nodes = {{.id = 3, .name = "n3"}};
  LockManager manager{
      "dlm lockspaces\nname          idle\nmembers       1 2 \n\n",
      "daemon now 395 fence_pid 2235 \nfence 3 nodedown pid 2235 actor 1 fail 1798505813 fence 0\n"};
  EXPECT_THAT(lock_manager_findings(manager, info),
              ElementsAre(Field(&Finding::grade, Finding::Grade::kGood)));
  *manager.lockspaces += "name          data\nnew status    wait fencing\nnew members   1 2 \n";
  EXPECT_THAT(
      lock_manager_findings(manager, info),
      ElementsAre(Field(&Finding::text, "all locks in data are blocked: DLM waits for the fencing of n3")));
  manager.lockspaces = fail(Errc::kTimeout, "timed out");
  EXPECT_THAT(lock_manager_findings(manager, info),
              ElementsAre(Field(&Finding::text, HasSubstr("does not answer"))));
}

}  // namespace
}  // namespace systole::cli
