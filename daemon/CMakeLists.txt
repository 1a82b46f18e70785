# The linker takes a batch of sources whole, with all that it calls. The rest of these batches would bring the ring, the
# fencer and the DC into systole-remote, which would relocate their tables and load their libraries.
compile_apart(agent_environment.cc remote/keyed_dialer.cc remote/remote_failures.cc)
component(daemon_parts
  SOURCES admission.cc agent_environment.cc config_reader.cc director_reader.cc folders.cc heap_trimmer.cc host.cc
          identity.cc last_word.cc login.cc privileges.cc node_device.cc node_services.cc resource_log.cc service_notifier.cc
          startup.cc worker_scheduler.cc
  TESTS agent_environment_test.cc config_reader_test.cc director_reader_test.cc folders_test.cc host_test.cc identity_test.cc
        last_word_test.cc privileges_test.cc service_notifier_test.cc startup_test.cc worker_scheduler_test.cc
  DIRECTORIES alerts archive invariants nodes remote watchdog
  USES qdevice controller ipc stonith lrmd pengine cib membership base
  LINKS nlohmann_json::nlohmann_json)

# systoled wires the modules to real ports, and does nothing else.
program(systoled SOURCES daemon.cc systoled_main.cc USES daemon_parts $<TARGET_NAME_IF_EXISTS:membership_corosync>)
program(systole-remote SOURCES remote/remote_main.cc USES daemon_parts)
# mold takes what a shared library needs from the first file that has it. If libstdc++ came last, a function of std::string
# that Protobuf calls would be taken from systoled's code, and all that calls would be linked too.
if(CMAKE_EXE_LINKER_FLAGS MATCHES "mold" AND NOT SYSTOLE_PORTABLE)
  target_link_options(systole-remote PRIVATE -lstdc++)
endif()
program(systole-bundle SOURCES remote/bundle_main.cc USES lrmd_agents)
configure_file(remote/systole-in-bundle ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/systole-in-bundle COPYONLY)
add_dependencies(systole-remote systole-bundle systole-execd systole-unit)
program(systole-alert SOURCES alerts/alert_main.cc USES child_process)
add_dependencies(systoled systole-alert systole-execd systole-unit)
