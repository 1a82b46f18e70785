# Our alert agents, in build/PRESET/alerts as they are installed in /usr/share/systole/alerts.
foreach(agent alert_file alert_mail alert_snmp alert_webhook)
  configure_file(${agent} ${CMAKE_BINARY_DIR}/alerts/${agent} COPYONLY)
endforeach()
