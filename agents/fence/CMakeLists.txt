# Fence plugins: the programs systole-fence-TYPE, which speak the fence-agent protocol and serve as stonith:TYPE.
feature_libraries(SNMP netsnmp)

component(fence_plugins DIRECTORIES protocol USES addresses run_program LINKS PkgConfig::PUGIXML)

component(fence_ipmi DIRECTORIES ipmi USES fence_plugins LINKS OpenSSL::Crypto)
program(systole-fence-ipmi SOURCES ipmi/ipmi_main.cc USES fence_ipmi)
set(mutations_ipmi_fuzz 3000 1500)
fuzzer(ipmi_fuzz SOURCES ipmi/packet_fuzz.cc USES fence_ipmi)

if(SYSTOLE_WITH_SNMP)
  component(fence_pdu DIRECTORIES pdu USES fence_plugins LINKS with_SNMP)
  # The structures of Net-SNMP change with the number in its file name, so only the library of these headers will do.
  find_library(NET_SNMP_LIBRARY netsnmp HINTS ${SNMP_LIBRARY_DIRS} REQUIRED)
  file(REAL_PATH ${NET_SNMP_LIBRARY} net_snmp)
  string(REGEX MATCH "libnetsnmp\\.so(\\.[0-9]+)?" net_snmp ${net_snmp})
  target_compile_definitions(fence_pdu PRIVATE SYSTOLE_NET_SNMP_FILE="${net_snmp}")
else()
  component(fence_pdu SOURCES pdu/models.cc USES fence_plugins)
endif()
program(systole-fence-pdu SOURCES pdu/pdu_main.cc USES fence_pdu)
compile_apart(pdu/snmp.cc)  # The headers of Net-SNMP define many short macros.

component(fence_redfish DIRECTORIES redfish USES fence_plugins shared_library
  LINKS OpenSSL::Crypto nlohmann_json::nlohmann_json)
program(systole-fence-redfish SOURCES redfish/redfish_main.cc USES fence_redfish)

add_dependencies(programs systole-fence-ipmi systole-fence-pdu systole-fence-redfish)

subdirectories(glue)
