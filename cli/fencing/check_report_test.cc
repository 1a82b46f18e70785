#include "cli/fencing/check_report.h"

#include <gmock/gmock.h>

namespace systole::cli {
namespace {

// Two hypervisors that each name both guests. Each guest runs on the one with its number.
class MigratingGuests : public testing::Test {
 protected:
  using Reading = ipc::FenceCheck::Reading;

  std::vector<Finding> check(const std::string& agent, const std::string& more = "") {
    ipc::FenceCheck check;
    check.set_enabled(true);
    std::string devices;
    for (const std::string number : {"1", "2"}) {
      devices += fmt::format(
          R"(<primitive id="hv{0}" class="stonith" type="{1}"><instance_attributes id="a{0}">)"
          R"(<nvpair id="m{0}" name="pcmk_host_map" value="n1:vm1;n2:vm2"/></instance_attributes></primitive>)",
          number, agent);
      ipc::FenceCheck::Target& target = *check.add_targets();
      target.set_node("n" + number);
      target.set_member(true);
      for (const std::string host : {"1", "2"}) {
        ipc::FenceCheck::Device& device = *target.add_levels()->add_devices();
        device.set_id("hv" + host);
        device.set_agent(agent);
        device.set_outlet("vm" + number);
        for (const std::string from : {"n1", "n2"}) {
          Reading& reading = *device.add_readings();
          reading.set_from(from);
          reading.set_state(host == number && (host != "2" || from != locked_out_) ? Reading::ON
                                                                                   : Reading::FAILED);
          reading.set_message("no such domain\ngiving up");
        }
      }
    }
    const auto document = cib::Document::parse("<cib><configuration><resources>" + devices + "</resources>" +
                                               more + "</configuration><status/></cib>");
    return check_findings(check, &document.value());
  }

  std::string locked_out_;  // Of hv2.
};

TEST_F(MigratingGuests, AHypervisorThatLacksAGuestIsANote) {
  const std::vector<Finding> findings = check("fence_virsh");
  EXPECT_FALSE(any_wrong(findings));
  EXPECT_THAT(health_text(findings),
              testing::HasSubstr("note   n1       hv2 fails from n2: no such domain giving up\n"));
}

TEST_F(MigratingGuests, OtherFailuresAreWrong) {
  EXPECT_THAT(
      health_text(check("pdu")),
      testing::AllOf(testing::StartsWith("WRONG"), testing::HasSubstr("knows n1 as vm1; pcmk_host_map")));
  EXPECT_TRUE(any_wrong(
      check("fence_virsh", R"(<fencing-topology><fencing-level id="l" target="n1" index="1" devices="hv2"/>)"
                           "</fencing-topology>")));
  locked_out_ = "n2";
  EXPECT_TRUE(any_wrong(check("fence_virsh")));
}

}  // namespace
}  // namespace systole::cli
