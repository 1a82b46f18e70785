# Steps that run during `cmake --install`, because they need the final prefix or a built program (cmake/install.cmake).

get_filename_component(PREFIX "${CMAKE_INSTALL_PREFIX}/" ABSOLUTE)
string(REGEX REPLACE "/$" "" PREFIX "${PREFIX}")

# Sets `destination` to where PREFIX/path goes, makes room for it, and enters it in the manifest.
macro(begin_file path)
  set(destination "$ENV{DESTDIR}${PREFIX}/${path}")
  message(STATUS "Installing: ${destination}")
  get_filename_component(directory "${destination}" DIRECTORY)
  file(MAKE_DIRECTORY "${directory}")
  file(REMOVE "${destination}")
  set(CMAKE_INSTALL_MANIFEST_FILES ${CMAKE_INSTALL_MANIFEST_FILES} "${PREFIX}/${path}" PARENT_SCOPE)
endmacro()

function(install_link path target)
  begin_file("${path}")
  file(CREATE_LINK "${target}" "${destination}" SYMBOLIC)
endfunction()

# Installs `template` with @PREFIX@ replaced.
function(install_configured template path)
  begin_file("${path}")
  configure_file("${template}" "${destination}" @ONLY NO_SOURCE_PERMISSIONS)
endfunction()

# Installs the manual page that `program` writes from its option table.
function(install_manual program page)
  begin_file("share/man/man8/${page}.8")
  execute_process(COMMAND "${program}" --man OUTPUT_FILE "${destination}" COMMAND_ERROR_IS_FATAL ANY)
  file(CHMOD "${destination}" PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ)
endfunction()

# Installs the CIB's grammar under each name that validate-with can have: one grammar serves them all.
function(install_schemas cibadmin)
  begin_file(share/pacemaker/systole.rng)
  list(APPEND CMAKE_INSTALL_MANIFEST_FILES "${PREFIX}/share/pacemaker/systole.rng")
  execute_process(COMMAND "${cibadmin}" --print-schema OUTPUT_FILE "${destination}" COMMAND_ERROR_IS_FATAL ANY)
  file(CHMOD "${destination}" PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ)
  foreach(version 1.0 1.1 1.2 1.3 2.0 2.1 2.2 2.3 2.4 2.5 2.6 2.7 2.8 2.9 2.10
                  3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 3.10 4.0 next)
    install_link(share/pacemaker/pacemaker-${version}.rng systole.rng)
  endforeach()
  set(CMAKE_INSTALL_MANIFEST_FILES ${CMAKE_INSTALL_MANIFEST_FILES} PARENT_SCOPE)
endfunction()
