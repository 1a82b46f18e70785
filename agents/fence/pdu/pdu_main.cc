// systole-fence-pdu: stonith:pdu.
#include "agents/fence/pdu/models.h"
#include "agents/fence/pdu/outlets.h"
#include "agents/fence/protocol/plugin.h"
#include "base/features.h"

namespace {

using namespace systole::fence;

Description describe() {
  using enum ValueType;
  std::vector<std::string> models;
  for (const pdu::Model& model : pdu::known_models()) models.push_back(model.id);
  const std::string no_program = "this plugin speaks SNMP itself and runs no other program";
  return {
      "pdu",
      "Fences nodes through the outlets of a switched PDU, with SNMP",
      "Switches outlets of a power distribution unit (PDU) with SNMP version 1, 2c or 3. It detects APC's\n"
      "families; describe another with OIDs. It reports success only after it has read all of the node's "
      "outlets\n"
      "as off. Assign outlets with pcmk_host_map, or name them after the nodes on the PDU.",
      with_common_parameters({
          {"ip", "ipaddr", 'a', kString, "", "Address or host name of the PDU", {}, true},
          {"ipport", "", 'u', kInteger, "161", "UDP port of the PDU"},
          {"plug", "port", 'n', kString, "",
           "Numbers or names of the node's outlets. The fencer normally sets it"},
          {"plug_separator", "", 0, kString, ",", "Character between the outlets in plug"},
          {"separator", "", 'C', kString, ",", "Text between the columns that list prints"},
          {"snmp_version", "", 'd', kSelect, "1", "SNMP version", {"1", "2c", "3"}},
          {"community", "", 'c', kSecret, "private", "Community with write access, for versions 1 and 2c"},
          {"username", "login", 'l', kString, "", "SNMPv3 user"},
          {"password", "passwd", 'p', kSecret, "", "SNMPv3 authentication password"},
          {"password_script", "passwd_script", 'S', kString, "", "Program that prints that password"},
          {"snmp_auth_prot",
           "",
           'b',
           kSelect,
           "MD5",
           "SNMPv3 authentication algorithm",
           {"MD5", "SHA", "SHA-224", "SHA-256", "SHA-384", "SHA-512"}},
          {"snmp_priv_passwd", "", 'P', kSecret, "", "SNMPv3 encryption password"},
          {"snmp_priv_passwd_script", "", 'R', kString, "", "Program that prints that password"},
          {"snmp_priv_prot", "", 'B', kSelect, "DES", "SNMPv3 encryption algorithm", {"DES", "AES"}},
          {"snmp_sec_level",
           "",
           'E',
           kSelect,
           "",
           "SNMPv3 security level. Unset: follows from the passwords given",
           {"noAuthNoPriv", "authNoPriv", "authPriv"}},
          {"model", "", 0, kSelect, "", "The PDU's family. Unset: detected", models},
          {"state_oid", "", 0, kString, "",
           "Another PDU: OID of an outlet's state, without the outlet number"},
          {"state_on", "", 0, kInteger, "", "Value of state_oid that means on"},
          {"state_off", "", 0, kInteger, "", "Value of state_oid that means off"},
          {"control_oid", "", 0, kString, "",
           "Another PDU: OID that switches an outlet, without the outlet number"},
          {"control_on", "", 0, kInteger, "", "Value of control_oid that switches on"},
          {"control_off", "", 0, kInteger, "", "Value of control_oid that switches off"},
          {"name_oid", "", 0, kString, "", "Another PDU: OID of an outlet's name, without the outlet number"},
      }),
      {{"snmpget_path", no_program}, {"snmpset_path", no_program}, {"snmpwalk_path", no_program}},
      {"on", "off", "reboot", "status", "list", "list-status", "monitor", "metadata", "validate-all"}};
}

systole::Result<std::unique_ptr<PowerDevice>> create(const Options& options, Trace& trace) {
  if constexpr (systole::features::kSnmp.built) return pdu::create_outlets(options, trace);
  return systole::features::left_out(systole::features::kSnmp);
}

}  // namespace

int main(int argc, char** argv) {
  const auto name = [](const Options& options) { return "PDU " + options.text("ip"); };
  return run_plugin({describe(), name, create}, argc, argv);
}
