// systole-fence-redfish: stonith:redfish.
#include "agents/fence/protocol/bmc_address.h"
#include "agents/fence/protocol/plugin.h"
#include "agents/fence/redfish/system.h"

namespace {

using namespace systole::fence;

std::vector<Parameter> parameters() {
  using enum ValueType;
  auto all = with_common_parameters({
      {"ip", "ipaddr", 'a', kString, "", "Address or host name of the BMC. Required without port_as_ip"},
      {"ipport", "", 'u', kInteger, "443", "HTTPS port of the BMC"},
      {"username", "login", 'l', kString, "", "User on the BMC", {}, true},
      {"password", "passwd", 'p', kSecret, "", "The user's password"},
      {"password_script", "passwd_script", 'S', kString, "", "Program that prints the password"},
      {"redfish_uri", "redfish-uri", 0, kString, "/redfish/v1", "Path of the service root"},
      {"systems_uri", "systems-uri", 0, kString, "",
       "Path of the node's system. Unset: the BMC's only system"},
      {"ssl_ca_file", "", 0, kString, "",
       "PEM file with the certificates to trust. Unset: those of the host"},
      {"ssl_pin", "", 0, kString, "", "Trust only the public key with this SHA-256 digest, in Base64"},
      {"ssl_insecure", "", 0, kBoolean, "", "Accept any certificate"},
      {"ssl_secure", "", 0, kBoolean, "", "Verify the certificate, which is the default"},
      {"ssl", "", 'z', kBoolean, "1", "Use HTTPS. It cannot be switched off"},
      {"port_as_ip", "", 0, kBoolean, "", "Take the BMC's address from plug, as set by pcmk_host_map"},
      {"plug", "port", 'n', kString, "", "With port_as_ip, the address or host name of the BMC"},
      {"state_dir", "", 0, kString, "/run/systole-fence", "Private directory for the session and the paths"},
  });
  // A BMC's web server is much slower than its IPMI.
  for (Parameter& each : all) {
    if (each.name == "login_timeout") each = {each.name, "", 0, kSeconds, "10", "Time limit for connecting"};
    if (each.name == "shell_timeout")
      each = {each.name, "", 0, kSeconds, "20", "Time limit for each request"};
  }
  return all;
}

Description describe() {
  return {
      "redfish",
      "Fences a node through its BMC, with Redfish",
      "Switches one node's power through its baseboard management controller (BMC), with Redfish over "
      "HTTPS.\n"
      "It reports success only after the BMC has reported the power as off. Name the node in pcmk_host_list.",
      parameters(),
      {{"plug_separator", "a device powers one system"},
       {"gnutlscli_path", "this plugin speaks TLS itself and runs no other program"}},
      {"on", "off", "reboot", "status", "monitor", "metadata", "validate-all"}};
}

}  // namespace

int main(int argc, char** argv) {
  try {
    return run_plugin({describe(), bmc_name, redfish::create_system}, argc, argv);
  } catch (const std::exception& error) {
    fmt::print(stderr, "stonith:redfish: {}\n", error.what());
    return kExitFailure;
  }
}
