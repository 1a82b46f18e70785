# Translates the configurations of keepalived, Heartbeat and cman into crm text and a corosync.conf.
component(importers DIRECTORIES . output keepalived heartbeat cman USES balancer_config cib LINKS PkgConfig::PUGIXML)
set(mutations_import_fuzz 2000 150)
fuzzer(import_fuzz SOURCES import_fuzz.cc USES importers)
