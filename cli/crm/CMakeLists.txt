# The crm shell. `crm_language` is its language and knows nothing but XML; `crm_shell` is the rest.
component(crm_language
  DIRECTORIES language edit
  USES cib base
  LINKS PkgConfig::PUGIXML)
fuzzer(crm_language_fuzz SOURCES testing/language_fuzz.cc USES crm_language)

# Each level is a table of its own with functions of the same names.
file(GLOB levels ${CMAKE_CURRENT_SOURCE_DIR}/commands/level_*.cc)
set_source_files_properties(${levels} commands/move.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
component(crm_shell
  DIRECTORIES . availability bootstrap changes commands fencing lvs levels import takeover
  USES crm_language cli importers balancer_config pengine cib membership base
  LINKS PkgConfig::LIBEDIT)
