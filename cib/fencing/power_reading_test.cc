#include "cib/fencing/power_reading.h"

#include <gtest/gtest.h>

#include "cib/document.h"

namespace systole::cib::fencing {
namespace {

Device device_with(const std::string& type, const std::map<std::string, std::string>& parameters) {
  std::string pairs;
  for (const auto& [name, value] : parameters)
    pairs += fmt::format(R"(<nvpair id="{0}" name="{0}" value="{1}"/>)", name, value);
  const auto document = Document::parse(fmt::format(
      R"(<cib><configuration><resources><primitive id="d" class="stonith" type="{}"><instance_attributes id="a">)"
      "{}</instance_attributes></primitive></resources></configuration><status/></cib>",
      type, pairs));
  return parse_registry(document.value().root()).devices.at("d");
}

TEST(PowerReadings, TheEarlyQueryAsksKnownAgentsAndThoseThatAreAllowed) {
  struct Case {
    std::string type;
    std::map<std::string, std::string> parameters;
    bool asked;
  };
  const std::pair<const std::string, std::string> allowed{"pcmk_early_query", "true"};
  const std::vector<Case> cases{{"redfish", {}, true},
                                {"fence_ipmilan", {}, true},
                                {"fence_aws", {}, true},
                                {"redfish", {{"pcmk_early_query", "false"}}, false},
                                {"fence_vmware_rest", {}, false},
                                {"fence_nutanix_ahv", {}, false},
                                {"fence_rhevm", {}, false},
                                {"fence_of_our_own", {}, false},
                                {"fence_of_our_own", {allowed}, true},
                                {"fence_virsh", {}, false},
                                {"fence_virsh", {allowed}, true},
                                {"fence_pve", {{"missing_as_off", "1"}}, false},
                                {"fence_pve", {{"missing_as_off", "false"}}, true},
                                {"fence_scsi", {allowed}, false},
                                {"external/ipmi", {allowed}, false},
                                {"fence_ipmilan", {allowed, {"pcmk_status_action", "reboot"}}, false}};
  for (const Case& each : cases) {
    EXPECT_EQ(allows_early_query(device_with(each.type, each.parameters)), each.asked)
        << each.type << " " << testing::PrintToString(each.parameters);
  }
}

}  // namespace
}  // namespace systole::cib::fencing
