# Fence plugins: the programs systole-fence-TYPE, which speak the fence-agent protocol and serve as stonith:TYPE.
feature_libraries(SNMP netsnmp)

component(fence_plugins DIRECTORIES protocol USES run_program LINKS PkgConfig::PUGIXML)

component(fence_ipmi DIRECTORIES ipmi USES fence_plugins LINKS OpenSSL::Crypto)
program(systole-fence-ipmi SOURCES ipmi/ipmi_main.cc USES fence_ipmi)
set(mutations_ipmi_fuzz 3000 1500)
fuzzer(ipmi_fuzz SOURCES ipmi/packet_fuzz.cc USES fence_ipmi)

if(SYSTOLE_WITH_SNMP)
  component(fence_pdu DIRECTORIES pdu USES fence_plugins LINKS with_SNMP)
else()
  component(fence_pdu SOURCES pdu/models.cc USES fence_plugins)
endif()
program(systole-fence-pdu SOURCES pdu/pdu_main.cc USES fence_pdu)
compile_apart(pdu/snmp.cc)  # The headers of Net-SNMP define many short macros.

pkg_check_modules(LIBCURL REQUIRED IMPORTED_TARGET libcurl)
component(fence_redfish DIRECTORIES redfish USES fence_plugins
  LINKS PkgConfig::LIBCURL OpenSSL::Crypto nlohmann_json::nlohmann_json)
program(systole-fence-redfish SOURCES redfish/redfish_main.cc USES fence_redfish)

add_dependencies(programs systole-fence-ipmi systole-fence-pdu systole-fence-redfish)

subdirectories(glue)
