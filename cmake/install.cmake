# What `cmake --install` installs; packaging/README.md has the layout. The components are the packages: systole, qnetd,
# compat and remote. compat takes the names of Pacemaker's tools and remote is a part of systole, so both must be asked for.

set(private_dir ${CMAKE_INSTALL_LIBEXECDIR}/systole/bin)  # Programs find each other and ../agents here (base/paths.cc).
set(agents_dir ${CMAKE_INSTALL_LIBEXECDIR}/systole/agents)
set(runtime_dir ${CMAKE_INSTALL_LIBEXECDIR}/systole/lib)
set(sbin_dir ${CMAKE_INSTALL_SBINDIR})
set(man_dir ${CMAKE_INSTALL_MANDIR}/man8)
set(completion_dir ${CMAKE_INSTALL_DATAROOTDIR}/bash-completion/completions)
set(packaging_dir ${PROJECT_SOURCE_DIR}/packaging)
set(in_systole COMPONENT systole)
set(in_qnetd COMPONENT qnetd)
set(in_compat COMPONENT compat EXCLUDE_FROM_ALL)
set(in_remote COMPONENT remote EXCLUDE_FROM_ALL)

install(CODE "
  set(PROGRAMS [[${private_dir}]])
  set(ENVIRONMENT [[${environment_dir}]])
  set(SYSCONFDIR [[${CMAKE_INSTALL_FULL_SYSCONFDIR}]])
  set(LOCALSTATEDIR [[${CMAKE_INSTALL_FULL_LOCALSTATEDIR}]])
  include([[${packaging_dir}/install_steps.cmake]])" ALL_COMPONENTS)

# Runs a function of packaging/install_steps.cmake while installing, when the prefix is known.
function(install_step component step)
  list(JOIN ARGN "]] [[" arguments)
  install(CODE "${step}([[${arguments}]])" ${in_${component}})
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
collect_programs(all_programs programs)

# The programs print their manual pages and the CIB's schema. That is part of the build, so installing runs none of them.
set(can_print ON)
if(CMAKE_CROSSCOMPILING AND NOT CMAKE_CROSSCOMPILING_EMULATOR)
  set(can_print OFF)
  message(WARNING "Most manual pages, and the schema that crmsh reads, are left out: set CMAKE_CROSSCOMPILING_EMULATOR.")
endif()
add_custom_target(man ALL)
add_dependencies(programs man)
file(MAKE_DIRECTORY ${CMAKE_BINARY_DIR}/man)

# install_printed(component path program option [link...]): installs what `program option` prints, and compat's links to it.
# `option` may be a list. The program runs again when a file of the caller's `inputs` changes.
function(install_printed component path program option)
  if(NOT can_print)
    return()
  endif()
  cmake_path(GET path FILENAME name)
  cmake_path(GET path PARENT_PATH directory)
  set(file ${CMAKE_BINARY_DIR}/man/${name})
  get_target_property(printed man SOURCES)
  if(NOT file IN_LIST printed)
    add_custom_command(OUTPUT ${file}
      COMMAND ${CMAKE_CROSSCOMPILING_EMULATOR} ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/${program} ${option} > ${file}
      DEPENDS ${all_programs} ${inputs} VERBATIM)
    target_sources(man PRIVATE ${file})
  endif()
  install(FILES ${file} DESTINATION ${directory} ${in_${component}})
  foreach(link ${ARGN})
    install_step(compat install_link ${directory}/${link} ${path})
  endforeach()
endfunction()

# install_command(component command program [page...]): makes `program` of the private directory a command, with its manual
# page and completion. compat gives the page the further names.
function(install_command component command program)
  install_step(${component} install_link ${sbin_dir}/${command} ${private_dir}/${program})
  install_printed(${component} ${man_dir}/${command}.8 ${program} --man ${ARGN})
  install(FILES ${packaging_dir}/completion/systole.bash DESTINATION ${completion_dir} RENAME ${command} ${in_${component}})
endfunction()

program(systole-man-page SOURCES ${packaging_dir}/man/page_main.cc ${PROJECT_SOURCE_DIR}/base/roff.cc)

# install_reference(page name summary [link...]): installs a page of docs/reference/ as the manual page `name`, such as x.5.
function(install_reference page name summary)
  set(source ${PROJECT_SOURCE_DIR}/docs/reference/${page}.md)
  set(inputs systole-man-page ${source})
  string(REGEX MATCH "[0-9]$" section ${name})
  install_printed(systole ${CMAKE_INSTALL_MANDIR}/man${section}/${name} systole-man-page "${name};${summary};${source}" ${ARGN})
endfunction()

# Offers a program of the private directory under the name that Pacemaker, Corosync or crmsh uses.
function(install_compat_command command)
  install_step(compat install_link ${sbin_dir}/${command} ${private_dir}/${command})
  install_step(compat install_link ${completion_dir}/${command} ${completion_dir}/systole)
endfunction()

function(install_service component name)
  install_step(${component} install_configured ${packaging_dir}/systemd/${name}.service.in ${SYSTOLE_UNIT_DIR}/${name}.service)
  install(FILES ${packaging_dir}/systemd/${name}.sysusers DESTINATION lib/sysusers.d RENAME ${name}.conf OPTIONAL ${in_${component}})
  install(FILES ${packaging_dir}/firewalld/${name}.xml DESTINATION lib/firewalld/services OPTIONAL ${in_${component}})
endfunction()

# The SELinux module, for each package that has a service. A host can have two of them, so each has its own copy.
foreach(package systole systole-qnetd systole-remote)
  string(REPLACE "systole-" "" component ${package})
  set(selinux_dir ${CMAKE_INSTALL_DATADIR}/${package}/selinux)
  install_step(${component} install_configured ${packaging_dir}/selinux/systole.cil.in ${selinux_dir}/systole.cil)
  install_step(${component} install_configured ${packaging_dir}/selinux/module.in ${selinux_dir}/module)
endforeach()

# systole: a cluster node.
foreach(program ${all_programs})
  set(components systole)
  if(program MATCHES "^(agent_(IPaddr2|LVSRealServer|Process)|systole|systole-(bundle|check|execd|remote|unit))$")
    list(APPEND components remote)
  endif()
  foreach(component ${components})
    if(program MATCHES "^agent_")
      install(TARGETS ${program} RUNTIME DESTINATION ${agents_dir}/systole ${in_${component}})
    elseif(NOT program STREQUAL systole-qnetd)
      install(TARGETS ${program} RUNTIME DESTINATION ${private_dir} ${in_${component}})
    endif()
  endforeach()
endforeach()

# If the compiler is not the system's, other hosts lack its C++ library. So the programs are installed with a copy of it.
execute_process(COMMAND ${CMAKE_CXX_COMPILER} -print-file-name=libstdc++.so.6
  OUTPUT_VARIABLE runtime OUTPUT_STRIP_TRAILING_WHITESPACE)
file(REAL_PATH "${runtime}" runtime)
if(EXISTS ${runtime} AND NOT runtime MATCHES "^(/usr)?/lib" AND NOT SYSTOLE_PORTABLE AND NOT CMAKE_CROSSCOMPILING)
  foreach(component systole remote)
    install(FILES ${runtime} DESTINATION ${runtime_dir} RENAME libstdc++.so.6 ${in_${component}})
  endforeach()
  install(FILES ${runtime} DESTINATION ${runtime_dir}-qnetd RENAME libstdc++.so.6 ${in_qnetd})
  foreach(program ${all_programs})
    set(path $ORIGIN/../lib)
    if(program MATCHES "^agent_")
      set(path $ORIGIN/../../lib)
    elseif(program STREQUAL systole-qnetd)
      set(path $ORIGIN/../lib-qnetd)
    elseif(program STREQUAL systole-execd AND SYSTOLE_STATIC_HELPER)
      continue()
    endif()
    set_target_properties(${program} PROPERTIES INSTALL_RPATH ${path} BUILD_WITH_INSTALL_RPATH ON)
  endforeach()
endif()

# What a member and a remote node both have.
get_directory_property(tools DIRECTORY cli DEFINITION names)
foreach(component systole remote)
  file(GLOB agent_scripts ${PROJECT_SOURCE_DIR}/agents/scripts/*)
  foreach(provider pacemaker systole)
    install(PROGRAMS ${agent_scripts} DESTINATION ${agents_dir}/${provider} ${in_${component}})
    list(FILTER agent_scripts EXCLUDE REGEX "/remote$")  # The daemon knows it only as ocf:pacemaker:remote.
  endforeach()
  foreach(tool ${tools})
    install_step(${component} install_link ${private_dir}/${tool} ${private_dir}/systole)
  endforeach()
  install(PROGRAMS ${PROJECT_SOURCE_DIR}/daemon/remote/systole-in-bundle DESTINATION ${private_dir} ${in_${component}})
  install(PROGRAMS ${packaging_dir}/steps/systole-keep-environment DESTINATION ${private_dir} ${in_${component}})
  install(PROGRAMS ${PROJECT_SOURCE_DIR}/agents/shims/systemctl DESTINATION ${private_dir}/shims ${in_${component}})
  install_step(${component} install_link ${sbin_dir}/systole ${private_dir}/systole)
  install(FILES ${packaging_dir}/man/systole.8 DESTINATION ${man_dir} ${in_${component}})
  install_command(${component} systole-remote systole-remote)
  install_service(${component} systole-remote)
endforeach()

file(GLOB alert_agents ${PROJECT_SOURCE_DIR}/agents/alerts/alert_*)
install(PROGRAMS ${alert_agents} DESTINATION ${CMAKE_INSTALL_DATADIR}/systole/alerts ${in_systole})
install(FILES ${PROJECT_SOURCE_DIR}/agents/alerts/SYSTOLE-MIB.txt ${packaging_dir}/prometheus/systole.rules.yml
  DESTINATION ${CMAKE_INSTALL_DATADIR}/systole ${in_systole})

foreach(tool ${tools})
  if(tool MATCHES "^systole-")
    install_command(systole ${tool} ${tool})
  elseif(tool STREQUAL dlm_stonith)  # DLM's own package has that name in the public directory.
    install_printed(systole ${man_dir}/systole-${tool}.8 ${tool} --man)
  else()
    install_compat_command(${tool})
    if(NOT tool STREQUAL crm)
      install_printed(systole ${man_dir}/systole-${tool}.8 ${tool} --man ${tool}.8)
    endif()
  endif()
endforeach()
install_step(systole install_link ${private_dir}/corosync-keygen ${private_dir}/systole-keygen)
install_command(systole systoled systoled)
install_command(systole systole-keygen systole-keygen corosync-keygen.8)
install_command(systole systole-mkqdisk mkqdisk mkqdisk.8)
install_compat_command(corosync-keygen)
install_compat_command(mkqdisk)
install_step(compat install_link ${sbin_dir}/ldirectord ${private_dir}/ldirectord)
install(FILES ${packaging_dir}/man/ldirectord.8 DESTINATION ${man_dir} RENAME systole-ldirectord.8 ${in_systole})
install_step(compat install_link ${man_dir}/ldirectord.8 ${man_dir}/systole-ldirectord.8)

# Without the console, its command and its unit remain, and say that it was left out.
install_service(systole systole-web)
if(SYSTOLE_WITH_WEB)
  install_command(systole systole-web systole-web)
else()
  install_step(systole install_link ${sbin_dir}/systole-web ${private_dir}/systole-web)
endif()

# The import asks these scripts too, so they are not a part of compat.
foreach(step systole-keep-files systole-unit-alias)
  configure_file(${packaging_dir}/steps/${step} ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/${step} COPYONLY)
  install(PROGRAMS ${packaging_dir}/steps/${step} DESTINATION ${private_dir} ${in_systole})
endforeach()
install(FILES ${packaging_dir}/systemd/systole-compat.tmpfiles DESTINATION lib/tmpfiles.d RENAME systole-compat.conf ${in_compat})
# crmsh and pcs ask Pacemaker's daemons for the cluster's options.
foreach(daemon based controld fenced schedulerd)
  install_step(compat install_link ${CMAKE_INSTALL_LIBEXECDIR}/pacemaker/pacemaker-${daemon} ${private_dir}/systole)
endforeach()
# crmsh finds providers by their directories. Empty, it leaves room for Pacemaker's agents that we lack.
install(DIRECTORY DESTINATION lib/ocf/resource.d/pacemaker ${in_compat})
# crmsh reads the CIB's grammar under the name that validate-with has: one grammar serves them all.
set(schemas 1.0 1.1 1.2 1.3 2.0 2.1 2.2 2.3 2.4 2.5 2.6 2.7 2.8 2.9 2.10 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 3.10 4.0 next)
list(TRANSFORM schemas REPLACE ".+" "pacemaker-\\0.rng")
install_printed(compat ${CMAKE_INSTALL_DATADIR}/pacemaker/systole.rng cibadmin --print-schema ${schemas})

install(FILES ${packaging_dir}/completion/systole.bash DESTINATION ${completion_dir} RENAME systole ${in_systole})
install_reference(crm systole-crm.8 "the cluster shell and its configuration language" crm.8)
install_reference(corosync-conf systole-corosync.conf.5 "the nodes, links and quorum of a cluster" corosync.conf.5)
install_reference(agents systole-agents.7 "the resource agents that Systole ships")
install_reference(fence-plugins systole-fence-plugins.7 "fencing through IPMI, Redfish or a PDU")
install_reference(lvs-agents systole-lvs-agents.7 "the resource agents of the load balancer")
install_reference(options systole-options.7 "cluster properties, meta attributes and attributes of operations")
install_reference(ports-and-files systole-ports-and-files.7 "the ports, accounts and files of a node")
install_reference(quorum systole-quorum.7 "votes, arbitrators and quorum disks")
if(can_print)  # Earlier releases had a page of this name.
  install_step(systole install_link ${CMAKE_INSTALL_MANDIR}/man7/systole-quorum-devices.7
    ${CMAKE_INSTALL_MANDIR}/man7/systole-quorum.7)
endif()
install_service(systole systole)
install_service(systole systole-roll)
install_step(systole install_configured ${packaging_dir}/systemd/systole.tmpfiles.in lib/tmpfiles.d/systole.conf)
install(DIRECTORY ${packaging_dir}/examples DESTINATION ${CMAKE_INSTALL_DOCDIR} ${in_systole})
install(DIRECTORY ${PROJECT_SOURCE_DIR}/docs/ DESTINATION ${CMAKE_INSTALL_DOCDIR} ${in_systole} PATTERN *.md EXCLUDE)
install_step(systole install_pages ${PROJECT_SOURCE_DIR} ${CMAKE_INSTALL_DOCDIR})
install(DIRECTORY ${packaging_dir}/environment ${packaging_dir}/pam ${packaging_dir}/sos
  DESTINATION ${CMAKE_INSTALL_DOCDIR}/examples ${in_systole})
install(FILES ${PROJECT_SOURCE_DIR}/LICENSE ${PROJECT_SOURCE_DIR}/NOTICE DESTINATION ${CMAKE_INSTALL_DOCDIR} ${in_systole})

# qnetd: the arbitrator, for a host that is not a node.
install(TARGETS systole-qnetd RUNTIME DESTINATION ${private_dir} ${in_qnetd})
install_step(qnetd install_link ${private_dir}/systole-qnetd-tool ${private_dir}/systole-qnetd)
install_step(qnetd install_link ${private_dir}/corosync-qnetd-tool ${private_dir}/systole-qnetd)
install_command(qnetd systole-qnetd systole-qnetd)
install_command(qnetd systole-qnetd-tool systole-qnetd-tool)
install_service(qnetd systole-qnetd)
