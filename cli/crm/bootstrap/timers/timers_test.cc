#include <gmock/gmock.h>

#include "cli/crm/bootstrap/fake_site.h"

namespace systole::crm::bootstrap {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using DmiFiles = std::map<std::string, std::string>;

const std::string kDmiDirectory = "/sys/class/dmi/id/";
const DmiFiles kAzureDmi{{"sys_vendor", "Microsoft Corporation"},
                         {"chassis_asset_tag", "7783-7084-3265-9085-8269-3286-77"}};
const DmiFiles kGoogleDmi{{"sys_vendor", "Google"}, {"product_name", "Google Compute Engine"}};

void set_dmi(FakeSite& site, const std::string& node, const DmiFiles& files) {
  for (const auto& [name, text] : files) site.machines[node].files[kDmiDirectory + name] = text + "\n";
}

// Of the running daemon; 0: the file sets none.
std::int64_t loaded_token(FakeSite& site, const std::string& node) {
  const auto& loaded = site.machines[node].loaded;
  if (!loaded) return -1;
  return loaded->config().totem.token_is_default ? 0 : loaded->config().totem.token.count();
}

TEST(InitTimers, FollowThePlatform) {
  struct Row {
    DmiFiles files;
    std::int64_t token;
    std::string reason, pause;
  };
  const std::string none = "Using the default token, because no cloud";
  const std::vector<Row> rows{
      {kAzureDmi, 30000, "token: 30000, because n1 runs on Microsoft Azure, according to /sys/", "66.0 s"},
      {kGoogleDmi, 20000, "Google Compute Engine", "44.0 s"},
      {{{"sys_vendor", "Amazon EC2"}, {"product_name", "m5.large"}}, 30000, "Amazon EC2", "66.0 s"},
      {{{"sys_vendor", "Amazon EC2"}, {"product_name", "m5.metal"}}, 30000, "Amazon EC2", "66.0 s"},
      {{{"sys_vendor", "Xen"}, {"bios_version", "4.2.amazon"}}, 30000, "Amazon EC2", "66.0 s"},
      {{{"sys_vendor", "Xen"}, {"bios_version", "4.17"}}, 0, none, "8.0 s"},
      {{{"sys_vendor", "Microsoft Corporation"}, {"chassis_asset_tag", "1234-5678-9012-3456-7890-1234-56"}},
       0,
       none,
       "8.0 s"},
      {{{"sys_vendor", "Google"}, {"product_name", "Eve"}}, 0, none, "8.0 s"},
      {{}, 0, none, "8.0 s"}};
  for (const Row& row : rows) {
    FakeSite site;
    set_dmi(site, "n1", row.files);
    ASSERT_EQ(site.run("n1", {"init", "-y"}), "");
    EXPECT_EQ(loaded_token(site, "n1"), row.token) << site.output;
    EXPECT_THAT(site.output, AllOf(HasSubstr(row.reason), HasSubstr("a pause of " + row.pause),
                                   HasSubstr("--token"), Not(HasSubstr("Cannot tell"))));
  }
}

TEST(InitTimers, TheLongestOfAllHostsIsTaken) {
  FakeSite site;
  set_dmi(site, "n2", kAzureDmi);
  set_dmi(site, "n3", kGoogleDmi);
  ASSERT_EQ(site.run("n1", {"init", "-y", "-N", "n2", "-N", "n3"}), "");
  EXPECT_EQ(loaded_token(site, "n3"), 30000);
  EXPECT_THAT(site.output, AllOf(HasSubstr("because n2 runs on"), Not(HasSubstr("shorter token"))));
}

TEST(InitTimers, TheOptionWinsAndIsChecked) {
  FakeSite site;
  set_dmi(site, "n1", kAzureDmi);
  for (const char* bad : {"", "5s", "99", "3600001", "-1"})
    EXPECT_THAT(site.run("n1", {"init", "-y", "--token", bad}), HasSubstr("from 100 to 3600000")) << bad;
  ASSERT_EQ(site.run("n1", {"init", "-y", "--token", "5000"}), "");
  EXPECT_THAT(site.output, HasSubstr("a pause of 11.0 s"));
  EXPECT_EQ(site.run("n1", {"init", "-y", "--token", "5000"}), "");
  EXPECT_THAT(site.run("n1", {"init", "-y", "--token", "6000"}), HasSubstr("another token"));
  EXPECT_EQ(loaded_token(site, "n1"), 5000);
}

TEST(InitTimers, AnExistingFileIsKeptWithAWarning) {
  FakeSite site;
  ASSERT_EQ(site.run("n1", {"init", "-y"}), "");
  set_dmi(site, "n1", kAzureDmi);
  set_dmi(site, "n2", kGoogleDmi);
  ASSERT_EQ(site.run("n1", {"init", "-y"}), "");
  EXPECT_THAT(site.output, HasSubstr("WARNING: n1 runs on Microsoft Azure"));
  ASSERT_EQ(site.run("n2", {"join", "-y", "-c", "n1"}), "");
  EXPECT_THAT(site.output, AllOf(HasSubstr("WARNING: n2 runs on Google"), HasSubstr("have token: 20000"),
                                 HasSubstr("a pause of only 8.0 s")));
  EXPECT_EQ(loaded_token(site, "n1"), 0);
  EXPECT_EQ(loaded_token(site, "n2"), 0);
}

TEST(InitTimers, AnUnreadableFileMattersOnlyIfNoOtherTells) {
  for (const bool google : {false, true}) {
    FakeSite site;
    if (google) set_dmi(site, "n1", kGoogleDmi);
    site.machines["n1"].unreadable.insert(kDmiDirectory + "chassis_asset_tag");
    ASSERT_EQ(site.run("n1", {"init", "-y"}), "");
    EXPECT_EQ(loaded_token(site, "n1"), google ? 20000 : 0);
    EXPECT_EQ(site.output.find("WARNING: Cannot tell whether n1") == std::string::npos, google);
  }
}

TEST(InitTimers, OverCorosyncItsDefaultIsNamed) {
  FakeSite site;
  site.machines["n1"].units[kCorosyncUnit].installed = true;
  ASSERT_EQ(site.run("n1", {"init", "-y", "--provider", "corosync"}), "");
  EXPECT_THAT(site.output, HasSubstr("a pause of 6.6 s (longer with more than two nodes)"));
}

}  // namespace
}  // namespace systole::crm::bootstrap
