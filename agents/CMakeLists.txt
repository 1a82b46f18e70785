# Our OCF agents, laid out in build/PRESET/resource.d as they are installed in /usr/lib/systole/agents: PROVIDER/TYPE.
set(agents_dir ${CMAKE_BINARY_DIR}/resource.d)

pkg_check_modules(LIBNL REQUIRED IMPORTED_TARGET GLOBAL libnl-3.0)
component(agents
  DIRECTORIES . ipaddr shared_address USES addresses balancer_ledger run_program LINKS PkgConfig::LIBNL)
program(agent_IPaddr2 SOURCES ipaddr/ip_main.cc USES agents)
set_target_properties(agent_IPaddr2 PROPERTIES OUTPUT_NAME IPaddr2 RUNTIME_OUTPUT_DIRECTORY ${agents_dir}/systole)
if(TARGET agents_test)
  add_dependencies(agents_test agent_IPaddr2)
endif()

foreach(type ClusterMon Dummy HealthCPU HealthIOWait HealthSMART Stateful SysInfo attribute controld ifspeed ping)
  foreach(provider pacemaker systole)
    configure_file(scripts/${type} ${agents_dir}/${provider}/${type} COPYONLY)
  endforeach()
endforeach()

configure_file(scripts/remote ${agents_dir}/pacemaker/remote COPYONLY)
configure_file(shims/systemctl ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/shims/systemctl COPYONLY)

subdirectories(alerts fence lvs postgresql process variables routing vrrp)
