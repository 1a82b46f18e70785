# SYSTOLE_PORTABLE: the programs contain the libraries whose file names or interfaces differ between distributions. Only
# linking changes, so the compiler cache serves this build from the release build. packaging/portable/inspect_build.py
# checks the result.

# Debian has no archives of fmt and spdlog, but their headers contain the whole code.
add_library(portable_text STATIC packaging/portable/fmt_and_spdlog.cc)
add_library(portable_glibc STATIC packaging/portable/newer_glibc.cc)

# use_archives(target name...): the imported target stands for the archives libNAME.a.
function(use_archives target)
  foreach(name ${ARGN})
    if(TARGET ${name})
      list(APPEND archives ${CMAKE_BINARY_DIR}/lib${name}.a)
      add_dependencies(${target} ${name})
    else()
      find_library(ARCHIVE_${name} lib${name}.a REQUIRED)
      list(APPEND archives ${ARCHIVE_${name}})
    endif()
  endforeach()
  get_target_property(type ${target} TYPE)
  if(type STREQUAL INTERFACE_LIBRARY)
    set_target_properties(${target} PROPERTIES INTERFACE_LINK_LIBRARIES "${archives}")
  else()
    set_target_properties(${target} PROPERTIES IMPORTED_CONFIGURATIONS "" IMPORTED_LOCATION ${archives})
  endif()
endfunction()

use_archives(fmt::fmt portable_text)
use_archives(spdlog::spdlog portable_text)
use_archives(protobuf::libprotobuf-lite protobuf-lite)
use_archives(SQLite3::SQLite3 sqlite3)
use_archives(BZip2::BZip2 bz2)
use_archives(PkgConfig::PUGIXML pugixml)
use_archives(ncurses ncursesw tinfo)
use_archives(PkgConfig::LIBEDIT edit tinfo bsd md)
use_archives(PkgConfig::CHECK_LIBRARIES cares pcre2-8)

# RHEL 9's libstdc++ is older than the compiler's. libgcc_s stays shared, because its archive needs glibc 2.35.
target_link_options(options INTERFACE -static-libstdc++ -shared-libgcc -Wl,--wrap=arc4random -Wl,--exclude-libs=ALL)
target_link_libraries(options INTERFACE $<LINK_LIBRARY:WHOLE_ARCHIVE,portable_glibc>)
