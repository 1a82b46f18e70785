// systole-fence-ipmi: stonith:ipmi.
#include "agents/fence/ipmi/bmc.h"
#include "agents/fence/protocol/bmc_address.h"
#include "agents/fence/protocol/plugin.h"

namespace {

using namespace systole::fence;

Description describe() {
  using enum ValueType;
  const std::string no_program = "this plugin speaks IPMI itself and runs no other program";
  return {
      "ipmi",
      "Fences a node through its BMC, with IPMI over LAN",
      "Switches one node's power through its baseboard management controller (BMC), with IPMI 2.0 or 1.5.\n"
      "It reports success only after the BMC has reported the power as off. Name the node in pcmk_host_list.",
      with_common_parameters({
          {"ip", "ipaddr", 'a', kString, "", "Address or host name of the BMC. Required without port_as_ip"},
          {"ipport", "", 'u', kInteger, "623", "UDP port of the BMC"},
          {"username", "login", 'l', kString, "", "User on the BMC"},
          {"password", "passwd", 'p', kSecret, "", "The user's password"},
          {"password_script", "passwd_script", 'S', kString, "", "Program that prints the password"},
          {"lanplus", "", 'P', kBoolean, "",
           "True for IPMI 2.0, false for 1.5. Unset: 2.0 if the BMC has it"},
          {"cipher", "", 'C', kSelect, "", "Cipher suite of IPMI 2.0. Unset: 17, then 3", {"3", "17"}},
          {"hexadecimal_kg", "", 0, kSecret, "", "The BMC key (Kg) of IPMI 2.0, in hexadecimal"},
          {"auth",
           "",
           'A',
           kSelect,
           "",
           "Authentication of IPMI 1.5. Unset: md5",
           {"md5", "password", "none"}},
          {"privlvl",
           "",
           'L',
           kSelect,
           "administrator",
           "Privilege level. Switching needs operator or above",
           {"callback", "user", "operator", "administrator"}},
          {"method",
           "",
           'm',
           kSelect,
           "onoff",
           "Reboot by off and on, or by the BMC's power cycle",
           {"onoff", "cycle"}},
          {"port_as_ip", "", 0, kBoolean, "", "Take the BMC's address from plug, as set by pcmk_host_map"},
          {"plug", "port", 'n', kString, "", "With port_as_ip, the address or host name of the BMC"},
          {"ipmitool_timeout", "", 0, kSeconds, "2", "Longest interval between retransmissions"},
      }),
      {{"target", "requests are not bridged to other controllers"},
       {"plug_separator", "a BMC powers one node"},
       {"ipmitool_path", no_program},
       {"use_sudo", no_program},
       {"sudo", no_program},
       {"sudo_path", no_program}},
      {"on", "off", "reboot", "status", "monitor", "metadata", "validate-all"}};
}

}  // namespace

int main(int argc, char** argv) {
  try {
    return run_plugin({describe(), bmc_name, ipmi::create_bmc}, argc, argv);
  } catch (const std::exception& error) {
    fmt::print(stderr, "stonith:ipmi: {}\n", error.what());
    return kExitFailure;
  }
}
