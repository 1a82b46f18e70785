# The web console: docs/design/web.md.
component(web_http DIRECTORIES http USES base LINKS nlohmann_json::nlohmann_json)

set(handlers)
foreach(part api history metrics)
  file(GLOB found CONFIGURE_DEPENDS ${part}/*.cc)
  if(found)
    component(web_${part} DIRECTORIES ${part} USES ${handlers} web_http crm_shell cli LINKS nlohmann_json::nlohmann_json)
    list(APPEND handlers web_${part})
  endif()
endforeach()
