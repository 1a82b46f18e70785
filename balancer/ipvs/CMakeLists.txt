# The kernel's IPVS table, and the host's settings that go with it.
pkg_check_modules(LIBNL_GENL REQUIRED IMPORTED_TARGET GLOBAL libnl-genl-3.0)
# The ledger is a library of its own, so that IPaddr2 loads none of the balancer's other libraries.
component(balancer_ledger SOURCES address_label.cc ledger.cc machine.cc USES addresses run_program)
component(balancer_ipvs DIRECTORIES . WITHOUT address_label.cc ledger.cc machine.cc USES balancer_ledger balancer_config LINKS PkgConfig::LIBNL_GENL)
