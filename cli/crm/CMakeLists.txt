# The crm shell.
# Each level is a table of its own with functions of the same names.
file(GLOB levels ${CMAKE_CURRENT_SOURCE_DIR}/levels/level_*.cc)
set_source_files_properties(${levels} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
component(crm_shell
  DIRECTORIES . availability bootstrap bootstrap/keys bootstrap/sbd bootstrap/timers support commands fencing lvs planned resource standby status levels import takeover
  USES cli importers balancer_config pengine stonith_disk cib membership base
  LINKS PkgConfig::LIBEDIT examination_messages)
