# Health checks. Only the director links this: the protocol libraries are slow to load.
pkg_check_modules(CHECK_LIBRARIES REQUIRED IMPORTED_TARGET GLOBAL libcurl libcares libpq libmariadb lber ldap libpcre2-8)
# Beast and the MariaDB client have headers that do not mix with the others.
compile_apart(http_plain.cc mysql_probe.cc)
compile_apart(radius_probe.cc)  # In a batch, GCC 12 wrongly warns of an overread in it.
component(balancer_checks
  DIRECTORIES .
  USES base
  LINKS PkgConfig::CHECK_LIBRARIES OpenSSL::SSL OpenSSL::Crypto)
