# The administration library, below the tools and the console: docs/design/admin.md.
component(crm_language
  DIRECTORIES language edit
  USES report_status cib base
  LINKS PkgConfig::PUGIXML)
fuzzer(crm_language_fuzz SOURCES testing/language_fuzz.cc USES crm_language)

component(admin
  DIRECTORIES session state changes findings findings/causes findings/checks findings/config findings/database findings/host findings/ports findings/vrrp
              findings/routing findings/standby checks operations operations/disruption operations/roll
  USES crm_language ipc report_status report pengine balancer_config cib lrmd_agents base)
