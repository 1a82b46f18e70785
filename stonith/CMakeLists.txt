compile_apart(devices/agent_test.cc)
component(stonith
  TESTS ../lrmd/testing/test_world.cc
  DIRECTORIES . watchdog devices power requests
  USES lrmd cib base
  LINKS PkgConfig::PUGIXML)

fuzzer(stonith_fuzz SOURCES testing/messages_fuzz.cc USES stonith)
