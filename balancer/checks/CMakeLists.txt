# Health checks. Only the director and systole-check link this.
pkg_check_modules(CHECK_LIBRARIES REQUIRED IMPORTED_TARGET GLOBAL libcares libpcre2-8)
feature_libraries(LDAP lber ldap)
feature_libraries(MYSQL libmariadb)
feature_libraries(PGSQL libpq)
foreach(feature LDAP MYSQL PGSQL)
  if(NOT SYSTOLE_WITH_${feature})
    string(TOLOWER ${feature} check)
    list(APPEND left_out ${check}_probe.cc)
  endif()
endforeach()
# The MariaDB client's headers do not mix with the others.
compile_apart(mysql_probe.cc)
component(balancer_checks
  DIRECTORIES . WITHOUT ${left_out}
  USES balancer_config base shared_library
  LINKS PkgConfig::CHECK_LIBRARIES with_LDAP with_MYSQL with_PGSQL OpenSSL::SSL OpenSSL::Crypto)
# Newer c-ares deprecates the functions that we call, and Debian 12's lacks their successors.
target_compile_definitions(balancer_checks PRIVATE CARES_NO_DEPRECATED)

program(systole-check SOURCES check_main.cc USES balancer_checks balancer_config)
add_dependencies(programs systole-check)
