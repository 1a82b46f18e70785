# The kernel's IPVS table, and the host's settings that go with it.
pkg_check_modules(LIBNL_GENL REQUIRED IMPORTED_TARGET GLOBAL libnl-genl-3.0)
component(balancer_ipvs DIRECTORIES . USES balancer_config LINKS PkgConfig::LIBNL_GENL)
