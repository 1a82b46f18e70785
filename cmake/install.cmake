# What `cmake --install` installs; docs/guide/install.md has the layout. The components are the Debian packages:
# systole, qnetd and compat. compat takes the names of Pacemaker's tools, so it is installed only when asked for.

set(private_dir lib/systole/bin)  # Programs find each other and ../agents here (base/paths.cc).
set(completion_dir share/bash-completion/completions)
set(packaging_dir ${PROJECT_SOURCE_DIR}/packaging)

install(CODE "include([[${packaging_dir}/install_steps.cmake]])" ALL_COMPONENTS)

# Runs a function of packaging/install_steps.cmake while installing, when the prefix is known.
function(install_step component step)
  list(JOIN ARGN "]] [[" arguments)
  if(component STREQUAL compat)
    set(optional EXCLUDE_FROM_ALL)
  endif()
  install(CODE "${step}([[${arguments}]])" COMPONENT ${component} ${optional})
endfunction()

# Appends to the list `result` the executables that `target` depends on by add_dependencies(), at any depth.
function(collect_programs result target)
  get_property(dependencies TARGET ${target} PROPERTY MANUALLY_ADDED_DEPENDENCIES)
  foreach(dependency ${dependencies})
    get_target_property(type ${dependency} TYPE)
    if(type STREQUAL EXECUTABLE)
      list(APPEND ${result} ${dependency})
    endif()
    collect_programs(${result} ${dependency})
  endforeach()
  list(REMOVE_DUPLICATES ${result})
  set(${result} ${${result}} PARENT_SCOPE)
endfunction()

# Makes `program` of the private directory a command in PREFIX/sbin, with its manual page and completion.
function(install_command component command program)
  install_step(${component} install_link sbin/${command} ../${private_dir}/${program})
  install_step(${component} install_manual ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/${program} ${command})
  install(FILES ${packaging_dir}/completion/systole.bash DESTINATION ${completion_dir} RENAME ${command}
          COMPONENT ${component})
endfunction()

# Offers `program` under the name `command` that Pacemaker, Corosync or crmsh uses. `page` is its manual page.
function(install_compat_command command program page)
  install_step(compat install_link sbin/${command} ../${private_dir}/${program})
  install_step(compat install_link share/man/man8/${command}.8 ${page}.8)
  install_step(compat install_link ${completion_dir}/${command} systole)
endfunction()

function(install_service component name)
  install_step(${component} install_configured ${packaging_dir}/systemd/${name}.service.in lib/systemd/system/${name}.service)
  install(FILES ${packaging_dir}/systemd/${name}.sysusers DESTINATION lib/sysusers.d RENAME ${name}.conf COMPONENT ${component})
endfunction()

# The tools in the build directory contain their libraries, to start faster. The installed ones are the same objects
# linked with the system's shared libraries, so that security updates reach them. Sanitizer builds link that way anyhow.
if(CMAKE_CXX_FLAGS MATCHES "-fsanitize")
  set(installed_tools systole)
else()
  set(installed_tools systole_shared)
  add_executable(systole_shared $<TARGET_OBJECTS:systole>)
  target_link_libraries(systole_shared PRIVATE crm_shell cli)
  target_link_options(systole_shared PRIVATE -Wl,--as-needed -Wl,--gc-sections)
  set_target_properties(systole_shared PROPERTIES OUTPUT_NAME systole RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/shared)
  add_dependencies(programs systole_shared)
endif()

# systole: a cluster node.
collect_programs(node_programs programs)
list(REMOVE_ITEM node_programs systole-qnetd systole systole_shared)
list(APPEND node_programs ${installed_tools})
foreach(program ${node_programs})
  if(program MATCHES "^agent_")
    install(TARGETS ${program} RUNTIME DESTINATION lib/systole/agents/systole COMPONENT systole)
  else()
    install(TARGETS ${program} RUNTIME DESTINATION ${private_dir} COMPONENT systole)
  endif()
endforeach()
file(GLOB agent_scripts ${PROJECT_SOURCE_DIR}/agents/scripts/*)
foreach(provider pacemaker systole)
  install(PROGRAMS ${agent_scripts} DESTINATION lib/systole/agents/${provider} COMPONENT systole)
endforeach()

file(GLOB alert_agents ${PROJECT_SOURCE_DIR}/agents/alerts/alert_*)
install(PROGRAMS ${alert_agents} DESTINATION share/systole/alerts COMPONENT systole)

get_directory_property(tools DIRECTORY cli DEFINITION names)
foreach(tool ${tools})
  install_step(systole install_link ${private_dir}/${tool} systole)
  if(tool MATCHES "^systole-")
    install_command(systole ${tool} ${tool})
  else()
    install_compat_command(${tool} ${tool} systole-${tool})
    if(NOT tool STREQUAL crm)
      install_step(systole install_manual ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/${tool} systole-${tool})
    endif()
  endif()
endforeach()
install_step(systole install_link ${private_dir}/corosync-keygen systole-keygen)
install_command(systole systoled systoled)
install_command(systole systole-keygen systole-keygen)
install_command(systole systole-web systole-web)
install_command(systole systole-mkqdisk mkqdisk)
install_compat_command(corosync-keygen corosync-keygen systole-keygen)
install_compat_command(mkqdisk mkqdisk systole-mkqdisk)
install_step(compat install_link sbin/ldirectord ../${private_dir}/ldirectord)
install(FILES ${packaging_dir}/man/ldirectord.8 DESTINATION share/man/man8 COMPONENT compat EXCLUDE_FROM_ALL)

# crmsh and pcs ask Pacemaker's daemons for the cluster's options, and crmsh reads the CIB's schema.
foreach(daemon based controld fenced schedulerd)
  install_step(compat install_link lib/pacemaker/pacemaker-${daemon} ../systole/bin/systole)
endforeach()
# crmsh finds providers by their directories. Empty, it leaves room for Pacemaker's agents that we lack.
install(DIRECTORY DESTINATION lib/ocf/resource.d/pacemaker COMPONENT compat EXCLUDE_FROM_ALL)
install_step(compat install_schemas ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/cibadmin)

install_step(systole install_link sbin/systole ../${private_dir}/systole)
install(FILES ${packaging_dir}/completion/systole.bash DESTINATION ${completion_dir} RENAME systole COMPONENT systole)
install(FILES ${packaging_dir}/man/systole.8 ${packaging_dir}/man/systole-crm.8 DESTINATION share/man/man8 COMPONENT systole)
install_service(systole systole)
install_step(systole install_configured ${packaging_dir}/systemd/systole-web.service.in lib/systemd/system/systole-web.service)
install(FILES ${packaging_dir}/systemd/systole.tmpfiles DESTINATION lib/tmpfiles.d RENAME systole.conf COMPONENT systole)
install(DIRECTORY ${packaging_dir}/examples ${PROJECT_SOURCE_DIR}/docs/guide ${PROJECT_SOURCE_DIR}/docs/reference
        DESTINATION share/doc/systole COMPONENT systole)
install(FILES ${PROJECT_SOURCE_DIR}/LICENSE ${PROJECT_SOURCE_DIR}/NOTICE DESTINATION share/doc/systole COMPONENT systole)

# qnetd: the arbitrator, for a host that is not a node.
install(TARGETS systole-qnetd RUNTIME DESTINATION ${private_dir} COMPONENT qnetd)
install_step(qnetd install_link ${private_dir}/systole-qnetd-tool systole-qnetd)
install_step(qnetd install_link ${private_dir}/corosync-qnetd-tool systole-qnetd)
install_command(qnetd systole-qnetd systole-qnetd)
install_command(qnetd systole-qnetd-tool systole-qnetd-tool)
install_service(qnetd systole-qnetd)
