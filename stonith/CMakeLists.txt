compile_apart(agent_test.cc)
component(stonith
  SOURCES agent.cc device_runner.cc fencer.cc fencer_devices.cc fencer_order.cc fencer_origin.cc guard.cc messages.cc
          registry.cc shot.cc
  TESTS agent_test.cc fencer_devices_test.cc fencer_test.cc fencer_views_test.cc messages_test.cc real_agent_test.cc registry_test.cc ../lrmd/testing/test_world.cc
  DIRECTORIES devices history power requests watchdog
  USES lrmd cib base
  LINKS PkgConfig::PUGIXML)

fuzzer(stonith_fuzz SOURCES messages_fuzz.cc USES stonith)
