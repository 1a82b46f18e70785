# What a packager can choose. docs/guide/building.md and packaging/README.md describe each option.

option(BUILD_TESTING "Build tests, benchmarks, fuzz targets and the simulator; they need test libraries" OFF)
option(SYSTOLE_FUZZ "Build only the fuzz targets; needs clang" OFF)
option(SYSTOLE_MUTATIONS "Known mistakes can be switched on in systole-sim, the only program that links then" OFF)
option(SYSTOLE_QUICK_BUILD "Compile code without a hot path at -O1 and most tests at -Og instead of -O2, and let g++ use more memory" OFF)
option(SYSTOLE_PORTABLE "Link the libraries that differ between distributions statically; needs Debian 12" OFF)
option(SYSTOLE_UNITY "Compile several sources of a directory as one" ON)
if(SYSTOLE_PORTABLE)
  set(CMAKE_SKIP_RPATH ON)
endif()

# base/features.h.in has the message that each of these gives when it was left out.
option(SYSTOLE_WITH_COROSYNC "Membership from a running Corosync; needs its client libraries" ON)
option(SYSTOLE_WITH_LDAP "The load balancer's LDAP check; needs libldap" ON)
option(SYSTOLE_WITH_MYSQL "The load balancer's MySQL check; needs MariaDB Connector/C" ON)
option(SYSTOLE_WITH_PGSQL "The load balancer's PostgreSQL check; needs libpq" ON)
option(SYSTOLE_WITH_SNMP "Fencing through a PDU with stonith:pdu; needs Net-SNMP" ON)
option(SYSTOLE_WITH_WEB "The web console and its metrics; needs esbuild and PAM" ON)

# feature_libraries(NAME module...): the target with_NAME has the headers of these pkg-config modules, or nothing if the
# feature is off. The programs load the libraries on demand (base/os/shared_library.h).
function(feature_libraries name)
  add_library(with_${name} INTERFACE)
  if(SYSTOLE_WITH_${name})
    pkg_check_modules(${name} ${ARGN})
    if(NOT ${name}_FOUND)
      list(JOIN ARGN ", " modules)
      message(FATAL_ERROR "Install the development files of ${modules}, or configure with -DSYSTOLE_WITH_${name}=OFF.")
    endif()
    # Without their other flags: -pthread would rule out the precompiled header.
    target_include_directories(with_${name} SYSTEM INTERFACE ${${name}_INCLUDE_DIRS})
    target_link_libraries(with_${name} INTERFACE shared_library)
  endif()
endfunction()

# Whatever the prefix is, Corosync's and Pacemaker's files are below /etc and /var unless a packager says otherwise.
# The type is STRING, because PATH would make a relative value from the command line absolute.
set(CMAKE_INSTALL_SYSCONFDIR /etc CACHE STRING "Contains corosync/corosync.conf")
set(CMAKE_INSTALL_LOCALSTATEDIR /var CACHE STRING "Contains lib/systole and lib/pacemaker")
set(CMAKE_INSTALL_RUNSTATEDIR /run CACHE STRING "Must be /run")
set(CMAKE_INSTALL_LIBEXECDIR lib CACHE STRING "Contains systole/bin and systole/agents")
include(GNUInstallDirs)
if(NOT CMAKE_INSTALL_FULL_RUNSTATEDIR MATCHES "^(/var)?/run/?$")
  message(FATAL_ERROR "CMAKE_INSTALL_RUNSTATEDIR must be /run, which Systole shares with systemd and the resource agents.")
endif()

set(environment_dir default)
if(IS_DIRECTORY /etc/sysconfig AND NOT EXISTS /etc/debian_version)
  set(environment_dir sysconfig)
endif()
set(SYSTOLE_ENVIRONMENT_DIR ${environment_dir} CACHE STRING "The units' environment files, absolute or below SYSCONFDIR")
cmake_path(ABSOLUTE_PATH SYSTOLE_ENVIRONMENT_DIR BASE_DIRECTORY ${CMAKE_INSTALL_FULL_SYSCONFDIR} OUTPUT_VARIABLE environment_dir)
set(SYSTOLE_UNIT_DIR lib/systemd/system CACHE STRING "The systemd units, absolute or below the prefix")
set(SYSTOLE_GLUE_PLUGIN_DIR /usr/lib/stonith/plugins CACHE PATH "Where cluster-glue has its fencing plugins")
