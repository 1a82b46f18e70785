# The tools. `cli` is what they and the crm shell share; `systole` is the one program with many names.
compile_apart(ring_view_test.cc status_test.cc tools_test.cc)
component(cli
  DIRECTORIES . tool fencing pacemaker corosync agent
  WITHOUT late_crypto.cc main.cc
  USES admin membership
  LINKS ncurses)
if(TARGET cli_test)
  add_dependencies(cli_test agent_Process)  # A new agent runs it.
endif()
add_subdirectory(crm)

compile_apart(late_crypto.cc)
program(systole SOURCES late_crypto.cc main.cc USES crm_shell cli shared_library)
# The loader searches the libraries in this order, and most symbols are in libstdc++.
if(CMAKE_EXE_LINKER_FLAGS MATCHES "mold" AND NOT SYSTOLE_PORTABLE)
  target_link_options(systole PRIVATE -lstdc++)
endif()
set(names attrd_updater cibadmin cibsecret corosync-cfgtool corosync-cmapctl corosync-quorumtool crm crm_attribute crm_diff
    crm_error crm_failcount crm_master crm_mon crm_node crm_report crm_resource crm_rule crm_shadow crm_simulate crm_standby
    crm_ticket crm_verify crmadmin dlm_stonith iso8601 pacemakerd stonith_admin systole-agent systole-ring)
other_names(systole ${names})
