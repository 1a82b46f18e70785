# The agent that watches a node's routing daemon.
configure_file(bgp ${CMAKE_BINARY_DIR}/resource.d/systole/bgp COPYONLY)
install(PROGRAMS bgp DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/systole/agents/systole COMPONENT systole)
install(PROGRAMS bgp DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/systole/agents/systole COMPONENT remote EXCLUDE_FROM_ALL)
