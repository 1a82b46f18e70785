# Steps that run during `cmake --install`, because they need the final prefix (cmake/install.cmake). A path is absolute, or
# relative to that prefix.

get_filename_component(PREFIX "${CMAKE_INSTALL_PREFIX}/" ABSOLUTE)
cmake_path(ABSOLUTE_PATH PROGRAMS BASE_DIRECTORY "${PREFIX}")

# Makes `path` absolute, sets `destination` to where it goes, makes room for it, and enters it in the manifest.
macro(begin_file)
  cmake_path(ABSOLUTE_PATH path BASE_DIRECTORY "${PREFIX}")
  cmake_path(GET path PARENT_PATH directory)
  set(destination "$ENV{DESTDIR}${path}")
  message(STATUS "Installing: ${destination}")
  file(MAKE_DIRECTORY "$ENV{DESTDIR}${directory}")
  file(REMOVE "${destination}")
  set(CMAKE_INSTALL_MANIFEST_FILES ${CMAKE_INSTALL_MANIFEST_FILES} "${path}" PARENT_SCOPE)
endmacro()

# The link is a relative one, so that it holds below DESTDIR too.
function(install_link path target)
  begin_file()
  cmake_path(ABSOLUTE_PATH target BASE_DIRECTORY "${PREFIX}")
  cmake_path(RELATIVE_PATH target BASE_DIRECTORY "${directory}")
  file(CREATE_LINK "${target}" "${destination}" SYMBOLIC)
endfunction()

# Installs `template` with @PROGRAMS@, @ENVIRONMENT@, @SYSCONFDIR@ and @LOCALSTATEDIR@ replaced.
function(install_configured template path)
  begin_file()
  configure_file("${template}" "${destination}" @ONLY NO_SOURCE_PERMISSIONS)
endfunction()
