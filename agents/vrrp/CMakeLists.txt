# The agents that run keepalived's track and notify scripts, and its preempt_delay, in an imported cluster.
foreach(type vrrp-track vrrp-notify vrrp-preempt)
  configure_file(${type} ${CMAKE_BINARY_DIR}/resource.d/systole/${type} COPYONLY)
  install(PROGRAMS ${type} DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/systole/agents/systole COMPONENT systole)
  install(PROGRAMS ${type} DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/systole/agents/systole COMPONENT remote EXCLUDE_FROM_ALL)
endforeach()
