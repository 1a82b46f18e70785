# The crm shell. `crm_language` is its language and knows nothing but XML; `crm_shell` is the rest.
component(crm_language
  SOURCES agents.cc attributes.cc configuration.cc cursor.cc format.cc kinds.cc merge.cc parse.cc parse_constraints.cc parse_options.cc
          parse_resources.cc references.cc rsc_sets.cc rules.cc words.cc xml.cc
  TESTS configuration_test.cc language_test.cc words_test.cc
  USES cib base
  LINKS PkgConfig::PUGIXML)
fuzzer(crm_language_fuzz SOURCES language_fuzz.cc USES crm_language)

if(NOT TARGET cli)
  return()
endif()
# Each level is a table of its own with functions of the same names.
file(GLOB levels ${CMAKE_CURRENT_SOURCE_DIR}/level_*.cc)
set_source_files_properties(${levels} move.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
component(crm_shell
  SOURCES attribute_commands.cc command.cc commit.cc complete.cc configure_commands.cc configure_files.cc entry.cc explain.cc level_cib.cc level_cluster.cc
          level_configure.cc level_history.cc level_node.cc level_options.cc level_ra.cc level_resource.cc
          level_root.cc main.cc move.cc properties.cc running.cc select.cc shell.cc simulate.cc terminal.cc whatif.cc
  TESTS configure_files_test.cc merge_property_test.cc shell_test.cc terminal_test.cc
  DIRECTORIES bootstrap commands fencing lvs
  USES crm_language cli balancer_config pengine cib membership base
  LINKS PkgConfig::LIBEDIT)
