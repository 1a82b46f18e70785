# Fence plugins: the programs systole-fence-TYPE, which speak the fence-agent protocol and serve as stonith:TYPE.
pkg_check_modules(NETSNMP REQUIRED IMPORTED_TARGET netsnmp)

component(fence_plugins DIRECTORIES protocol USES run_program LINKS PkgConfig::PUGIXML)

component(fence_ipmi DIRECTORIES ipmi USES fence_plugins LINKS OpenSSL::Crypto)
optimise_less(fence_ipmi)
program(systole-fence-ipmi SOURCES ipmi/ipmi_main.cc USES fence_ipmi)
set(mutations_ipmi_fuzz 3000 1500)
fuzzer(ipmi_fuzz SOURCES ipmi/packet_fuzz.cc USES fence_ipmi)

component(fence_pdu DIRECTORIES pdu USES fence_plugins LINKS PkgConfig::NETSNMP)
optimise_less(fence_pdu)
program(systole-fence-pdu SOURCES pdu/pdu_main.cc USES fence_pdu)
compile_apart(pdu/snmp.cc)  # The headers of Net-SNMP define many short macros.

add_dependencies(programs systole-fence-ipmi systole-fence-pdu)

subdirectories(glue)
