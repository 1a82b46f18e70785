# The tools. `cli` is what they and the crm shell share; `systole` is the one program with many names.
if(NOT TARGET ipc OR NOT TARGET cib OR NOT TARGET pengine)
  message(STATUS "cli: waits for ipc, cib and pengine")
  add_subdirectory(crm)
  return()
endif()

compile_apart(ring_view_test.cc status_test.cc tools_test.cc)
component(cli
  DIRECTORIES . session fencing findings pacemaker corosync agent
  WITHOUT main.cc
  USES ipc report_status report pengine cib lrmd_agents base
  LINKS ${NCURSES_LINK_LIBRARIES})
add_subdirectory(crm)

# A tool's start is most of its time, and loading shared libraries is most of its start: where static ones are
# there, all but the C library is linked in. Then it is the pages touched: what nobody calls is left out, and what
# runs before main() stands together. (Sanitizers bring their own runtime.)
set(archives)
set(inside)
if(NOT CMAKE_CXX_FLAGS MATCHES "-fsanitize")
  foreach(name protobuf-lite pugixml bz2 crypto ncursesw edit bsd md tinfo m)
    find_library(archive_${name} lib${name}.a)
    if(archive_${name})
      list(APPEND archives ${archive_${name}})
    endif()
  endforeach()
  set(inside ../base/fmt_impl.cc)
endif()
program(systole SOURCES main.cc ${inside} USES crm_shell cli LINKS ${archives})
if(inside)
  target_link_options(systole PRIVATE -static-libstdc++ -static-libgcc -Wl,--as-needed -Wl,--gc-sections
                      -Wl,-z,keep-text-section-prefix)
  add_test(NAME tools_load_the_c_library_alone
           COMMAND sh -c "! ldd '$<TARGET_FILE:systole>' | grep -vE 'linux-vdso|libc\\.so|ld-linux'")
endif()
set(names attrd_updater cibadmin cibsecret corosync-cfgtool corosync-cmapctl corosync-quorumtool crm crm_attribute crm_diff
    crm_error crm_failcount crm_master crm_mon crm_node crm_resource crm_rule crm_shadow crm_simulate crm_standby crm_ticket
    crm_verify crmadmin iso8601 pacemakerd stonith_admin systole-agent systole-ring)
foreach(name ${names})
  add_custom_command(TARGET systole POST_BUILD
    COMMAND ${CMAKE_COMMAND} -E create_symlink systole ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/${name})
endforeach()
add_custom_command(TARGET systole POST_BUILD
  COMMAND ${CMAKE_COMMAND} -E create_symlink systole-keygen ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/corosync-keygen)

# man pages, written by the tools themselves: build/PRESET/man/TOOL.8
set(pages)
foreach(name ${names})
  if(NOT name STREQUAL crm)
    list(APPEND pages COMMAND ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/${name} --man > ${CMAKE_BINARY_DIR}/man/${name}.8)
  endif()
endforeach()
set(daemons mkqdisk systole-keygen systole-qnetd systole-qnetd-tool systoled)
foreach(name ${daemons})
  list(APPEND pages COMMAND ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/${name} --man > ${CMAKE_BINARY_DIR}/man/${name}.8)
endforeach()
add_custom_target(man COMMAND ${CMAKE_COMMAND} -E make_directory ${CMAKE_BINARY_DIR}/man ${pages})
add_dependencies(man systole mkqdisk systole-keygen systole-qnetd systoled)
