# cmake -DBUILD=DIRECTORY -DROOT=DESTDIR -P set_directories.cmake
# The manual pages are made from text that names Debian's directories. This puts those of the build in BUILD in their place, in the
# pages that it has installed below ROOT. Run it once, before the pages are compressed.
cmake_minimum_required(VERSION 4.4)

if(NOT BUILD OR NOT ROOT)
  message(FATAL_ERROR "usage: cmake -DBUILD=DIRECTORY -DROOT=DESTDIR -P ${CMAKE_CURRENT_LIST_FILE}")
endif()
load_cache("${BUILD}" READ_WITH_PREFIX "" CMAKE_INSTALL_PREFIX CMAKE_INSTALL_SYSCONFDIR CMAKE_INSTALL_LIBEXECDIR
  CMAKE_INSTALL_DATAROOTDIR CMAKE_INSTALL_MANDIR CMAKE_INSTALL_DOCDIR SYSTOLE_ENVIRONMENT_DIR SYSTOLE_GLUE_PLUGIN_DIR)

# The cache leaves these two empty while they have their defaults.
if(NOT CMAKE_INSTALL_MANDIR)
  set(CMAKE_INSTALL_MANDIR "${CMAKE_INSTALL_DATAROOTDIR}/man")
endif()
if(NOT CMAKE_INSTALL_DOCDIR)
  set(CMAKE_INSTALL_DOCDIR "${CMAKE_INSTALL_DATAROOTDIR}/doc/systole")
endif()
foreach(name SYSCONFDIR LIBEXECDIR MANDIR DOCDIR)
  cmake_path(ABSOLUTE_PATH CMAKE_INSTALL_${name} BASE_DIRECTORY "${CMAKE_INSTALL_PREFIX}" OUTPUT_VARIABLE ${name})
endforeach()
cmake_path(ABSOLUTE_PATH SYSTOLE_ENVIRONMENT_DIR BASE_DIRECTORY "${SYSCONFDIR}")

function(replace_directory debians ours)
  string(REPLACE "-" "\\-" ours "${ours}")  # roff would print a typographic hyphen.
  string(REPLACE "${debians}" "${ours}" text "${text}")
  return(PROPAGATE text)
endfunction()

file(GLOB pages "${ROOT}${MANDIR}/man[578]/systole*.[578]")
if(NOT pages)
  message(FATAL_ERROR "There is no manual page of Systole in ${ROOT}${MANDIR}.")
endif()
foreach(page IN LISTS pages)
  if(NOT IS_SYMLINK "${page}")
    file(READ "${page}" text)
    replace_directory(/etc/default "${SYSTOLE_ENVIRONMENT_DIR}")
    replace_directory(/usr/lib/systole "${LIBEXECDIR}/systole")
    replace_directory(/usr/lib/pacemaker "${LIBEXECDIR}/pacemaker")
    replace_directory(/usr/lib/stonith/plugins "${SYSTOLE_GLUE_PLUGIN_DIR}")
    replace_directory(/usr/share/doc/systole "${DOCDIR}")
    file(WRITE "${page}" "${text}")
  endif()
endforeach()
