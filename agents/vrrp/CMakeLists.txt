# The agents that run keepalived's track and notify scripts, and its preempt_delay, in an imported cluster.
foreach(type vrrp-track vrrp-notify vrrp-preempt Route)
  configure_file(${type} ${CMAKE_BINARY_DIR}/resource.d/systole/${type} COPYONLY)
  install(PROGRAMS ${type} DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/systole/agents/systole COMPONENT systole)
  install(PROGRAMS ${type} DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/systole/agents/systole COMPONENT remote EXCLUDE_FROM_ALL)
endforeach()

# The keeper of a vrrp-notify that has a name.
component(vrrp_keeper DIRECTORIES . USES agents ipc pengine)
program(systole-vrrp SOURCES vrrp_main.cc USES vrrp_keeper)
add_dependencies(programs systole-vrrp)
